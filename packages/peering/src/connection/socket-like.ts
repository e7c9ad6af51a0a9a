/**
 * The subset of `net.Socket` that a connection needs: a reliable, ordered byte stream. The code
 * that opens the socket passes incoming bytes to `Connection.receive`.
 */
import type { DialPhase } from './dial-failure.ts';
import type { RefusalReason } from './handshake.ts';

/** The security properties of one connection, on a transport that is configured for TLS. */
export interface SocketSecurity {
  /** True for TLS, false for plaintext. */
  readonly isEncrypted: boolean;
  /** Identifies the certificate of the other end. Undefined on a plaintext connection. */
  readonly fingerprint: string | undefined;
  /** True if this end has changed its certificate or switched to TLS since the socket opened. */
  readonly isOutdated: boolean;
  /** The IDs under which the other end may act in `group`, or in any group if it is undefined. */
  memberIdsIn(group: string | undefined): readonly number[];
  /**
   * Checks that the other end may act as replica `id` of `group`, or as any of its replicas if `id`
   * is omitted. Returns the reason for refusing, or undefined if it is allowed.
   */
  checkMember(
    group: string,
    id?: number,
  ): { readonly reason: RefusalReason; readonly detail: string } | undefined;
}

export interface SocketLike {
  /** Set before any bytes are delivered, if the network is configured for TLS. */
  readonly security?: SocketSecurity | undefined;
  /** The progress of an outbound socket, if opening it takes several steps. */
  readonly dialPhase?: DialPhase;
  /** The host, without the port. May be undefined after the socket closes. */
  readonly remoteAddress?: string | undefined;
  /** Bytes written but not yet accepted by the kernel or device. */
  readonly writableLength: number;
  /** The caller must not modify `bytes` until `callback` is called. */
  write(bytes: Uint8Array, callback?: () => void): unknown;
  /** Limits the data in each TLS record. Some runtimes lack this method, or throw from it. */
  setMaxSendFragment?(bytes: number): unknown;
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
