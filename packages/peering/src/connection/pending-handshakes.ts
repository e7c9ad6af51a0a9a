/** Holds each inbound connection until its first message (hello), then passes it to a handler. */
import { frameError } from '@rsl/core/protocol';
import { Connection, type ConnectionOwner } from './connection.ts';
import type { HandshakeContext } from './context.ts';
import { chooseConnectionToEvict } from './eviction.ts';
import type { HandshakeHandler } from './transport-backend.ts';
import type { SocketLike } from './socket-like.ts';

/**
 * Closes a connection that sends no hello within `handshakeTimeoutMs`. If `pendingMax` connections
 * are already waiting, a new connection evicts one of them, so that stalled handshakes cannot keep
 * a peer out.
 */
export class PendingHandshakes<Hello> implements ConnectionOwner<Hello> {
  readonly #context: HandshakeContext;
  readonly #handler: HandshakeHandler<Hello>;
  readonly #pendingMax: number;
  /** The handshake deadline of each pending connection. */
  readonly #deadlines = new Map<Connection<Hello>, number>();

  constructor(context: HandshakeContext, handler: HandshakeHandler<Hello>, pendingMax = Infinity) {
    this.#pendingMax = pendingMax;
    this.#context = context;
    this.#handler = handler;
  }

  /** Wraps an accepted socket. `waitedMs` is the time since the socket was accepted. */
  accept(socket: SocketLike, remote: string, waitedMs = 0): Connection<Hello> {
    this.evictConnectionIfMoreThan(this.#pendingMax - 1);
    const connection = new Connection<Hello>(socket, remote, this.#handler, this.#context, this);
    connection.openedAtMs -= waitedMs;
    this.#deadlines.set(
      connection,
      connection.openedAtMs + this.#context.settings.handshakeTimeoutMs,
    );
    return connection;
  }

  /** Closes one pending connection if there are more than `keepCount`. Returns whether it did. */
  evictConnectionIfMoreThan(keepCount: number): boolean {
    if (this.#deadlines.size <= keepCount) return false;
    chooseConnectionToEvict(this.#deadlines.keys())?.evict('too-many-handshakes');
    return true;
  }

  tick(): void {
    const { nowMs } = this.#context.time;
    for (const [connection, deadlineMs] of this.#deadlines) {
      if (nowMs < deadlineMs) continue;
      this.#deadlines.delete(connection);
      this.#context.counters.increment('handshakesTimedOut');
      connection.close();
    }
  }

  close(): void {
    for (const connection of this.#deadlines.keys()) connection.close();
    this.#deadlines.clear();
  }

  onHandshake(connection: Connection<Hello>, hello: Hello): void {
    this.#deadlines.delete(connection);
    this.#handler.onHandshake(connection, hello);
  }

  onFrame(): void {
    throw frameError('frame received before the handshake');
  }

  onProbeAnswered(): void {}

  onClose(connection: Connection<Hello>): void {
    this.#deadlines.delete(connection);
  }
}
