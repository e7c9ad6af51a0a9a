/** Holds each inbound connection until its first message (hello), then passes it to a handler. */
import { FrameError } from '@rsl/core';
import { Connection, type ConnectionOwner } from './connection.ts';
import type { HandshakeContext } from './context.ts';
import type { HandshakeHandler } from './transport-backend.ts';
import type { SocketLike } from './socket-like.ts';

/** Closes a connection that sends no hello within `handshakeTimeoutMs`. */
export class PendingHandshakes<Hello> implements ConnectionOwner<Hello> {
  readonly #context: HandshakeContext;
  readonly #handler: HandshakeHandler<Hello>;
  /** The handshake deadline of each pending connection. */
  readonly #deadlines = new Map<Connection<Hello>, number>();

  constructor(context: HandshakeContext, handler: HandshakeHandler<Hello>) {
    this.#context = context;
    this.#handler = handler;
  }

  /**
   * Wraps an accepted socket, or destroys it and returns undefined if the handler refuses it.
   * `waitedMs` is the time since the socket was accepted.
   */
  admit(socket: SocketLike, remote: string, waitedMs = 0): Connection<Hello> | undefined {
    const { settings, counters, time, log } = this.#context;
    const reason = this.#handler.refusalReason(this.#deadlines.size);
    if (reason !== undefined) {
      counters.increment(`refused.${reason}`);
      const { remoteAddress: host = 'unknown' } = socket;
      log.writeLimited('warn', reason, { remote: host }, `refused a connection: ${reason}`);
      socket.destroy();
      return undefined;
    }
    const connection = new Connection<Hello>(socket, remote, this.#handler, this.#context, this);
    this.#deadlines.set(connection, time.nowMs - waitedMs + settings.handshakeTimeoutMs);
    return connection;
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
    throw new FrameError('frame received before the handshake');
  }

  onAlive(): void {}

  onClose(connection: Connection<Hello>): void {
    this.#deadlines.delete(connection);
  }
}
