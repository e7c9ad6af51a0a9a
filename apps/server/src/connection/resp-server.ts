/** The TCP server for Redis clients. */
import { createServer, type Server, type Socket } from 'node:net';
import { ListenError, type Logger, type Replica } from '@rsl/core';
import type { Users } from '@rsl/core/client';
import {
  type AcceptedConnection,
  formatAddress,
  type HostPort,
  type TlsAcceptor,
} from '@rsl/transport-tcp';
import type { ClientLimits } from '../client-limits.ts';
import type { KeyValueMachine } from '../key-value-machine.ts';
import type { MembersAdmin } from '../members/members-admin.ts';
import { Slab } from '../resp/slab.ts';
import {
  anonymous,
  isGuest,
  member,
  type Principal,
  unrestricted,
} from '../security/access-level.ts';
import { RefusalLog } from '../security/refusal-log.ts';
import { allCommands } from '../server-commands/command-table.ts';
import type { ServerContext, ServerCounters } from '../server-commands/command-types.ts';
import type { SnapshotAdmin } from '../snapshots/snapshot-admin.ts';
import { Connection, checksPerStall, serverFullMessage } from './connection.ts';
import { GuestPool } from './guest-pool.ts';

export interface RespServerOptions {
  readonly listen: HostPort;
  /** Closing the server also closes the acceptor. */
  readonly tls?: TlsAcceptor | undefined;
  /** Without users, a client that connects in plaintext may run every command. */
  readonly users?: Users | undefined;
  readonly replica: Replica;
  readonly machine: KeyValueMachine;
  readonly snapshots?: SnapshotAdmin;
  readonly members?: MembersAdmin;
  readonly limits: ClientLimits;
  readonly logger: Logger;
}

const plaintext = { identity: undefined, isEncrypted: false, isMember: false };

export class RespServer {
  readonly #server: Server;
  readonly #connections = new Map<Socket, Connection>();
  /** Each connection is either admitted or a guest, which is a client without a role. */
  readonly #admitted = new Set<Socket>();
  readonly #guests: GuestPool;
  readonly #tls: TlsAcceptor | undefined;
  readonly #context: ServerContext;
  readonly #logger: Logger;
  /** Allocates reply buffers for all connections. */
  readonly #slab = new Slab();
  readonly #stallTimer: NodeJS.Timeout;
  #nextClientId = 1;

  /** Rejects with RSL_LISTEN_FAILED. */
  static async listen(options: RespServerOptions): Promise<RespServer> {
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
    const { replica, machine, limits, tls, users } = options;
    this.#server = server;
    this.#logger = options.logger;
    this.#tls = tls;
    const refusals = new RefusalLog(options.logger);
    this.#guests = new GuestPool(limits, (socket, reason) => {
      refusals.add('guest-closed', { remote: this.#connections.get(socket)?.address, reason });
      // An error reply would be taken for the reply to the client's next command.
      socket.destroy();
    });
    const bound = server.address();
    const port = typeof bound === 'object' && bound !== null ? bound.port : options.listen.port;
    this.#context = {
      replica,
      machine,
      snapshots: options.snapshots,
      members: options.members,
      users,
      tls,
      refusals,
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
    server.on('connection', (socket) => {
      if (tls === undefined) this.#accept({ socket, ...plaintext });
      else tls.accept(socket, (accepted) => this.#accept(accepted));
    });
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
    this.#tls?.close();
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

  #accept(accepted: AcceptedConnection): void {
    const { socket } = accepted;
    // Without an 'error' handler, a connection reset would crash the process.
    socket.on('error', (error) => {
      this.#logger.debug({ error: error.message }, 'client connection failed');
    });
    const principal = this.#identify(accepted);
    if (isGuest(principal)) this.#guests.add(socket);
    else if (!this.#admit(socket)) {
      socket.end(`-${serverFullMessage}\r\n`, () => socket.destroy());
      return;
    }
    this.#context.counters.accepted++;
    const connection = new Connection(this.#nextClientId++, socket, this.#slab, this.#context, {
      principal,
      admit: () => this.#admit(socket),
      demote: () => {
        this.#release(socket);
        this.#guests.add(socket);
      },
    });
    this.#connections.set(socket, connection);
    socket.on('close', () => {
      this.#connections.delete(socket);
      this.#guests.delete(socket);
      this.#release(socket);
      connection.onSocketClosed();
    });
  }

  /** Returns who a client is before it sends a password. */
  #identify({ identity, isEncrypted, isMember }: AcceptedConnection): Principal {
    if (identity?.role !== undefined) return { name: identity.name, level: identity.role };
    if (isMember) return member;
    return isEncrypted || this.#context.users !== undefined ? anonymous : unrestricted;
  }

  #admit(socket: Socket): boolean {
    const { counters, limits } = this.#context;
    if (!this.#admitted.has(socket) && this.#admitted.size >= limits.connectionsMax) {
      counters.rejected++;
      return false;
    }
    this.#guests.delete(socket);
    counters.connections = this.#admitted.add(socket).size;
    return true;
  }

  #release(socket: Socket): void {
    this.#admitted.delete(socket);
    this.#context.counters.connections = this.#admitted.size;
  }

  #closeStalled(): void {
    for (const connection of this.#connections.values()) connection.closeIfStalled();
  }
}
