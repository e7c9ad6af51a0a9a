/**
 * The subset of `net.Socket` that a connection needs: a reliable, ordered byte stream. The code
 * that opens the socket passes incoming bytes to `Connection.receive`.
 */
import type { DialPhase } from './dial-failure.ts';
import type { RefusalReason } from './handshake.ts';

/** What a network with TLS knows about one connection. */
export interface SocketSecurity {
  /** An encrypted socket completes every write asynchronously, even if the kernel has room. */
  readonly isEncrypted: boolean;
  /** Identifies the certificate of the other end. Undefined on a plaintext connection. */
  readonly fingerprint: string | undefined;
  /** A new connection would use another certificate of ours, or TLS instead of plaintext. */
  readonly isOutdated: boolean;
  /** Says why the other end may not act as replica `id` (or any) of `group`, if it may not. */
  checkMember(
    group: string,
    id?: number,
  ): { readonly reason: RefusalReason; readonly detail: string } | undefined;
}

export interface SocketLike {
  /** Set before any bytes are delivered, if the network is configured for TLS. */
  readonly security?: SocketSecurity | undefined;
  /** How far an outbound socket has come, if opening it takes several steps. */
  readonly dialPhase?: DialPhase;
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
