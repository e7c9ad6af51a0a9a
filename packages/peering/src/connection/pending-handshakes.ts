import { FrameError } from '@rsl/core';
import { Connection } from './connection.ts';
import type { ConnectionOwner } from './connection-owner.ts';
import type { ListenerContext } from './context.ts';
import type { HandshakeHandler } from './transport-backend.ts';
import type { SocketLike } from './socket-like.ts';

/** Where whoever has dialed us waits until it has said hello, and is handed on to the greeter. */
export class PendingHandshakes<Hello> implements ConnectionOwner<Connection<Hello>, Hello> {
  readonly #around: ListenerContext;
  readonly #greeter: HandshakeHandler<Hello>;
  /** Connections without a hello, and until when they may have none. */
  readonly #silent = new Map<Connection<Hello>, number>();

  constructor(around: ListenerContext, greeter: HandshakeHandler<Hello>) {
    this.#around = around;
    this.#greeter = greeter;
  }

  /** A connection for it, or undefined if nobody is let in: then it is closed already. */
  admit(wire: SocketLike, remote: string): Connection<Hello> | undefined {
    const { settings, counters, time, log } = this.#around;
    counters.increment('accepts');
    const full = this.#greeter.refusalReason(this.#silent.size);
    if (full !== undefined) {
      counters.increment(`refused.${full}`);
      const { remoteAddress: host = 'unknown' } = wire;
      log.rateLimited('warn', full, { remote: host }, `refused a connection: ${full}`);
      wire.destroy();
      return undefined;
    }
    const connection = new Connection<Hello>(wire, remote, this.#greeter, this.#around, this);
    this.#silent.set(connection, time.nowMs + settings.handshakeTimeoutMs);
    return connection;
  }

  tick(): void {
    const { nowMs } = this.#around.time;
    for (const [connection, deadlineMs] of this.#silent) {
      if (nowMs < deadlineMs) continue;
      this.#silent.delete(connection);
      this.#around.counters.increment('handshakesTimedOut');
      connection.close();
    }
  }

  /** Ends all that are still in it. */
  close(): void {
    for (const connection of this.#silent.keys()) connection.close();
    this.#silent.clear();
  }

  // What a connection says to its owner.

  onHandshake(connection: Connection<Hello>, hello: Hello): void {
    this.#silent.delete(connection);
    this.#greeter.onHandshake(connection, hello);
  }

  onFrame(): void {
    throw new FrameError('handshake: a frame before it');
  }

  onAlive(): void {}

  onClose(connection: Connection<Hello>): void {
    this.#silent.delete(connection);
  }
}
