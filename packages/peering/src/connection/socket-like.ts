/**
 * The subset of `net.Socket` that a connection needs: a reliable, ordered byte stream. The code
 * that opens the socket passes incoming bytes to `Connection.receive`.
 */

export interface SocketLike {
  /** The host, without the port. May be undefined after the socket closes. */
  readonly remoteAddress?: string | undefined;
  /** Bytes written but not yet accepted by the kernel or device. */
  readonly writableLength: number;
  /** The caller must not modify `bytes` until `callback` is called. */
  write(bytes: Uint8Array, callback?: () => void): unknown;
  /** Batches writes until `uncork`. */
  cork(): void;
  uncork(): void;
  /** Stops reading. Bytes already read may still be delivered. */
  pause(): unknown;
  resume(): unknown;
  /** Flushes pending writes, then closes the sending side. */
  end(): unknown;
  /** Closes immediately. A `close` event follows. */
  destroy(): unknown;
  on(event: 'error', listener: (error: Error) => void): unknown;
  /** The peer has closed its sending side. */
  on(event: 'end', listener: () => void): unknown;
  /** Always the last event, and emitted exactly once. */
  once(event: 'close', listener: () => void): unknown;
}
