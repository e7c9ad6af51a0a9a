import { createServer, type Server, type Socket } from 'node:net';
import { ListenError, type Logger, type Replica } from '@rsl/core';
import { formatAddress, type HostPort } from '@rsl/transport-tcp';
import type { KeyValueMachine } from '../key-value-machine.ts';
import type { MembersAdmin } from '../members/members-admin.ts';
import { requireLoopback } from '../require-loopback.ts';
import { Slab } from '../resp/slab.ts';
import type { SnapshotAdmin } from '../snapshots/snapshot-admin.ts';
import { allCommands } from '../server-commands/all-commands.ts';
import type { ClientLimits } from '../client-limits.ts';
import { Connection } from './connection.ts';
import type { ServerContext, ServerCounters } from '../server-commands/command-types.ts';
import { checksPerStall } from './stall-detector.ts';

export interface RespServerOptions {
  readonly listen: HostPort;
  /** Listen beyond loopback although commands are neither encrypted nor authenticated. */
  readonly allowPlaintext: boolean;
  readonly replica: Replica;
  readonly machine: KeyValueMachine;
  readonly snapshots?: SnapshotAdmin;
  readonly members?: MembersAdmin;
  readonly limits: ClientLimits;
  readonly logger: Logger;
}

/** Listens for Redis clients. */
export class RespServer {
  readonly #server: Server;
  readonly #connections = new Map<Socket, Connection>();
  readonly #context: ServerContext;
  readonly #logger: Logger;
  readonly #slab = new Slab();
  readonly #sweeper: NodeJS.Timeout;
  #nextId = 1;

  /** RSL_LISTEN_FAILED if the address is not free, RSL_INVALID_OPTION if it is beyond loopback. */
  static async listen(options: RespServerOptions): Promise<RespServer> {
    if (!options.allowPlaintext) requireLoopback('--client', options.listen);
    const server = createServer({ allowHalfOpen: true, noDelay: true, keepAlive: true });
    await new Promise<void>((resolve, reject) => {
      server.once('error', (error) => {
        reject(new ListenError(formatAddress(options.listen), error));
      });
      server.listen(options.listen.port, options.listen.host, resolve);
    });
    return new RespServer(server, options);
  }

  private constructor(server: Server, options: RespServerOptions) {
    const { replica, machine, limits } = options;
    this.#server = server;
    this.#logger = options.logger;
    const bound = server.address();
    const port = typeof bound === 'object' && bound !== null ? bound.port : options.listen.port;
    this.#context = {
      replica,
      machine,
      snapshots: options.snapshots,
      members: options.members,
      limits,
      commands: allCommands.all,
      startedAtMs: Date.now(),
      address: formatAddress({ host: options.listen.host, port }),
      counters: {
        connections: 0,
        accepted: 0,
        rejected: 0,
        commands: 0,
        closed: 0,
        bufferedBytes: 0,
      },
      clients: { [Symbol.iterator]: () => this.#connections.values() },
    };
    server.on('connection', (socket) => this.#accept(socket));
    server.on('error', (error) => {
      this.#logger.warn({ error: error.message }, 'a client could not be accepted');
    });
    this.#sweeper = setInterval(() => this.#sweep(), limits.stallMs / checksPerStall);
    this.#sweeper.unref();
  }

  /** Where clients connect, with the port that was taken. */
  get address(): string {
    return this.#context.address;
  }

  get counters(): Readonly<ServerCounters> {
    return this.#context.counters;
  }

  /**
   * Sends clients elsewhere: takes no more of them, and closes those that are here one after the
   * other, each once it has been answered. Until its turn comes a connection works as before.
   */
  drain(withinMs: number): void {
    this.#server.close();
    const left = [...this.#connections.values()];
    const betweenMs = withinMs / Math.max(1, left.length);
    for (const [i, connection] of left.entries()) {
      setTimeout(() => connection.closeAfterReplies(), (i + 1) * betweenMs).unref();
    }
  }

  /** Takes no more clients, answers what was sent, and closes; after `withinMs` at the latest. */
  async close(withinMs: number): Promise<void> {
    clearInterval(this.#sweeper);
    const closed = new Promise<void>((resolve) => {
      this.#server.close(() => resolve());
    });
    for (const connection of this.#connections.values()) connection.closeAfterReplies();
    const cut = setTimeout(() => {
      for (const socket of this.#connections.keys()) socket.destroy();
    }, withinMs);
    await closed;
    clearTimeout(cut);
  }

  #accept(socket: Socket): void {
    const { counters, limits } = this.#context;
    // Without a listener the error of a connection that is reset would end the process.
    socket.on('error', (error) => {
      this.#logger.debug({ error: error.message }, 'a client connection failed');
    });
    if (this.#connections.size >= limits.connectionsMax) {
      counters.rejected++;
      socket.end('-ERR max number of clients reached\r\n', () => socket.destroy());
      return;
    }
    counters.accepted++;
    counters.connections++;
    const connection = new Connection(this.#nextId++, socket, this.#slab, this.#context);
    this.#connections.set(socket, connection);
    socket.on('close', () => {
      this.#connections.delete(socket);
      counters.connections--;
      connection.onSocketClosed();
    });
  }

  #sweep(): void {
    for (const connection of this.#connections.values()) connection.closeIfStalled();
  }
}
