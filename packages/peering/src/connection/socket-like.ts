/**
 * Bytes both ways, whole and in order while it stands: what a connection needs of a socket, and no
 * more. A `net.Socket` is one. Whoever opened it hands what it reads to `Connection.received`.
 */
export interface SocketLike {
  /** Without the port; undefined once it is closed. */
  readonly remoteAddress?: string | undefined;
  /** Bytes that were written and that nobody below has taken yet. */
  readonly writableLength: number;
  /** The bytes are not written to until `taken` is called. */
  write(bytes: Uint8Array, taken?: () => void): unknown;
  /** What is written until `uncork` leaves together. */
  cork(): void;
  uncork(): void;
  /** Reads no more; what has been read by then may still come. */
  pause(): unknown;
  resume(): unknown;
  /** Sends what was written, then says that nothing follows. */
  end(): unknown;
  /** Ends it at once; `close` follows. */
  destroy(): unknown;
  on(event: 'error', hear: (error: Error) => void): unknown;
  /** The other side sends no more. */
  on(event: 'end', hear: () => void): unknown;
  /** The last event, once. */
  once(event: 'close', hear: () => void): unknown;
}
