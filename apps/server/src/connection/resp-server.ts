/** The TCP server for Redis clients. */
import { createServer, type Server, type Socket } from 'node:net';
import { ListenError, type Logger, type Replica } from '@rsl/core';
import { formatAddress, type HostPort } from '@rsl/transport-tcp';
import type { ClientLimits } from '../client-limits.ts';
import type { KeyValueMachine } from '../key-value-machine.ts';
import type { MembersAdmin } from '../members/members-admin.ts';
import { requireLoopback } from '../require-loopback.ts';
import { Slab } from '../resp/slab.ts';
import { allCommands } from '../server-commands/command-table.ts';
import type { ServerContext, ServerCounters } from '../server-commands/command-types.ts';
import type { SnapshotAdmin } from '../snapshots/snapshot-admin.ts';
import { Connection, checksPerStall } from './connection.ts';

export interface RespServerOptions {
  readonly listen: HostPort;
  /** Allows a non-loopback address, although commands are neither encrypted nor authenticated. */
  readonly allowPlaintext: boolean;
  readonly replica: Replica;
  readonly machine: KeyValueMachine;
  readonly snapshots?: SnapshotAdmin;
  readonly members?: MembersAdmin;
  readonly limits: ClientLimits;
  readonly logger: Logger;
}

export class RespServer {
  readonly #server: Server;
  readonly #connections = new Map<Socket, Connection>();
  readonly #context: ServerContext;
  readonly #logger: Logger;
  /** Allocates reply buffers for all connections. */
  readonly #slab = new Slab();
  readonly #stallTimer: NodeJS.Timeout;
  #nextClientId = 1;

  /** Rejects with RSL_LISTEN_FAILED, or RSL_INVALID_OPTION for a disallowed address. */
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
        closedByServer: 0,
        bufferedBytes: 0,
      },
      clients: { [Symbol.iterator]: () => this.#connections.values() },
    };
    server.on('connection', (socket) => this.#accept(socket));
    server.on('error', (error) => {
      this.#logger.warn({ error: error.message }, 'failed to accept a client');
    });
    this.#stallTimer = setInterval(() => this.#closeStalled(), limits.stallMs / checksPerStall);
    this.#stallTimer.unref();
  }

  /** The listen address, with the port that was actually bound. */
  get address(): string {
    return this.#context.address;
  }

  get counters(): Readonly<ServerCounters> {
    return this.#context.counters;
  }

  /**
   * Stops accepting clients and closes the connections one by one, spread over `withinMs`. Each
   * connection works normally until its turn comes, and closes after sending its pending replies.
   */
  drain(withinMs: number): void {
    this.#server.close();
    const connections = [...this.#connections.values()];
    const intervalMs = withinMs / Math.max(1, connections.length);
    for (const [i, connection] of connections.entries()) {
      setTimeout(() => connection.closeAfterReplies(), (i + 1) * intervalMs).unref();
    }
  }

  /** Stops accepting clients, answers pending commands, and disconnects all within `withinMs`. */
  async close(withinMs: number): Promise<void> {
    clearInterval(this.#stallTimer);
    const closed = new Promise<void>((resolve) => {
      this.#server.close(() => resolve());
    });
    for (const connection of this.#connections.values()) connection.closeAfterReplies();
    const deadline = setTimeout(() => {
      for (const socket of this.#connections.keys()) socket.destroy();
    }, withinMs);
    await closed;
    clearTimeout(deadline);
  }

  #accept(socket: Socket): void {
    const { counters, limits } = this.#context;
    // Without an 'error' handler, a connection reset would crash the process.
    socket.on('error', (error) => {
      this.#logger.debug({ error: error.message }, 'client connection failed');
    });
    if (this.#connections.size >= limits.connectionsMax) {
      counters.rejected++;
      socket.end('-ERR max number of clients reached\r\n', () => socket.destroy());
      return;
    }
    counters.accepted++;
    counters.connections++;
    const connection = new Connection(this.#nextClientId++, socket, this.#slab, this.#context);
    this.#connections.set(socket, connection);
    socket.on('close', () => {
      this.#connections.delete(socket);
      counters.connections--;
      connection.onSocketClosed();
    });
  }

  #closeStalled(): void {
    for (const connection of this.#connections.values()) connection.closeIfStalled();
  }
}
