import type { Handshake } from './handshake.ts';

/** Whoever a connection belongs to: first the greeter or a way, then a link. */
export interface ConnectionOwner<Connection, Hello = Handshake> {
  onHandshake(connection: Connection, greeting: Hello): void;
  onFrame(frame: Uint8Array, channel: number): void;
  /** The answer to a `probe`: it lives. If it does not, it is closed. */
  onAlive(): void;
  /** Once, unless it was we who closed it. Without an error it was the other side who ended it. */
  onClose(connection: Connection, why: string, error?: Error): void;
}
