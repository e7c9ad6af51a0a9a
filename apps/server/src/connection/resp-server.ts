/** The TCP server for Redis clients. */
import { type AddressInfo, createServer, type Server, type Socket } from 'node:net';
import type { Logger, Membership, Replica } from '@rsl/core';
import { shareOf, type WorkShare } from '@rsl/core/internal';
import { listenError } from '@rsl/core/protocol';
import { budgetOf, type MemoryBudget } from '@rsl/client/internal';
import type { Users } from '@rsl/client';
import {
  type AcceptedConnection,
  bindOptionsOf,
  descriptorBudget,
  formatAddress,
  type HostPort,
  type TlsAcceptor,
} from '@rsl/transport-tcp';
import type { Registry } from 'prom-client';
import { registerServerMetrics } from '../admin/server-metrics.ts';
import { Waiters } from '../blocking/waiters.ts';
import type { ClientLimits } from '../client-limits.ts';
import type { KeyValueMachine } from '../key-value-machine.ts';
import { Broker } from '../pubsub/broker.ts';
import { Slab } from '../resp/slab.ts';
import {
  isGuest,
  isOutsider,
  type Principal,
  principalOf,
  plaintextConnectionFields,
} from '../security/access-level.ts';
import { RefusalLog } from '../security/refusal-log.ts';
import { allCommands } from '../server-commands/command-table.ts';
import type { ServerContext, ServerCounters } from '../server-commands/command-types.ts';
import { defaultSentinelName } from '../server-commands/discovery.ts';
import type { SnapshotTracker } from '../snapshots/snapshot-tracker.ts';
import { Connection, stalledChecksMax } from './connection.ts';
import { DiscoveringHosts } from './discovering-hosts.ts';
import { SocketPool } from './guest-pool.ts';
import { TimeRefresher } from './time-refresher.ts';
import { UnacknowledgedOutputMonitor } from './unacknowledged-output.ts';
import { RetryQueue } from './retry-queue.ts';
import { ScriptSources } from './sent-scripts.ts';
import type { SharedResources } from './shared-resources.ts';

export interface RespServerOptions {
  readonly listen: HostPort;
  /** Performs the TLS handshakes. Closing the server also closes this acceptor. */
  readonly tls?: TlsAcceptor | undefined;
  /** The user accounts. With neither accounts nor TLS, every client may run every command. */
  readonly users?: Users | undefined;
  readonly replica: Replica;
  readonly machine: KeyValueMachine;
  readonly snapshots: SnapshotTracker;
  /** Receives the server's metrics. */
  readonly registry?: Registry;
  readonly advertise?: ServerContext['advertise'];
  readonly sentinelNames?: readonly string[] | undefined;
  readonly limits: ClientLimits;
  /** These default to those of the process, which session clients use too. */
  readonly budget?: MemoryBudget;
  readonly workShare?: WorkShare;
  readonly logger: Logger;
}

/** The accept queue's length. Raised from Node's 511, since overflows delay clients by seconds. */
const backlog = 4_096;

export class RespServer {
  readonly #server: Server;
  readonly #connections = new Map<Socket, Connection>();
  /**
   * The connections that count towards `connectionsMax`. Every other connection is in a pool:
   * - `#guests`: clients that have not authenticated yet.
   * - `#surplus`: clients beyond the limit. They get a short time to qualify for `#operators`.
   * - `#operators`: clients beyond the limit that logged in as an admin or sent an admin command.
   */
  readonly #counted = new Set<Socket>();
  readonly #guests: SocketPool;
  readonly #surplus: SocketPool;
  readonly #operators: SocketPool;
  /** The connections that presented a member's certificate, with their initial principals. */
  readonly #memberConnections = new Map<Connection, Principal>();
  readonly #tls: TlsAcceptor | undefined;
  readonly #context: ServerContext;
  readonly #logger: Logger;
  readonly #shared: SharedResources;
  readonly #stallTimer: NodeJS.Timeout;
  readonly #outputMonitor: UnacknowledgedOutputMonitor | undefined;
  #nextClientId = 1;

  /** Starts a server. Rejects with RSL_LISTEN_FAILED if it cannot listen on the address. */
  static async listen(options: RespServerOptions): Promise<RespServer> {
    const { keepAliveMs } = options.limits;
    const keepAlive = { keepAlive: keepAliveMs > 0, keepAliveInitialDelay: keepAliveMs };
    const server = createServer({ allowHalfOpen: true, noDelay: true, ...keepAlive });
    await new Promise<void>((resolve, reject) => {
      server.once('error', (error) => {
        reject(listenError(formatAddress(options.listen), error));
      });
      const { host, port } = options.listen;
      // `exclusive` keeps `node:cluster` from sharing or closing the port.
      server.listen({ ...bindOptionsOf(host), port, backlog, exclusive: true }, resolve);
    });
    return new RespServer(server, options);
  }

  private constructor(server: Server, options: RespServerOptions) {
    const { replica, machine, limits, tls, users } = options;
    const { budget = budgetOf(), workShare = shareOf() } = options;
    // A queued command can keep a whole Buffer pool alive, and its client is charged for that.
    // Node's default of 64 KiB would soon use up the clients' memory budget.
    Buffer.poolSize = 8 * 1_024;
    this.#server = server;
    this.#logger = options.logger;
    this.#tls = tls;
    const refusals = new RefusalLog(options.logger);
    this.#guests = new SocketPool(limits, (socket, reason) => {
      refusals.add('unauthenticated-client-closed', {
        remote: this.#connections.get(socket)?.address,
        reason,
      });
      // Send no error, because the client would mistake it for the reply to its next command.
      socket.destroy();
    });
    this.#surplus = this.#createOverLimitPool(limits.surplusConnectionsMax, limits.surplusMsMax);
    this.#operators = this.#createOverLimitPool(limits.operatorConnectionsMax, limits.stallMs);
    const [retries, scriptSources] = [new RetryQueue(), new ScriptSources(budget)];
    this.#shared = { slab: new Slab(), budget, lane: workShare.requests, retries, scriptSources };
    const { port } = server.address() as AddressInfo;
    this.#context = {
      replica,
      machine,
      broker: new Broker(replica, machine, limits, { budget, lane: workShare.background }),
      snapshots: options.snapshots,
      users,
      tls,
      refusals,
      discoveringHosts: new DiscoveringHosts(),
      timeRefresher: new TimeRefresher(replica, limits.timeoutMs),
      waiters: new Waiters(replica, machine, limits.timeoutMs, workShare.background),
      workShare,
      limits,
      commands: allCommands.all,
      startedAtMs: Date.now(),
      address: formatAddress({ host: options.listen.host, port }),
      advertise: options.advertise ?? ((address) => address),
      sentinelNames: options.sentinelNames ?? [defaultSentinelName],
      counters: createCounters(budget),
      clients: { [Symbol.iterator]: () => this.#connections.values() },
    };
    if (options.registry !== undefined) registerServerMetrics(options.registry, this.#context);
    server.on('connection', (socket) => {
      const remote = socket.remoteAddress;
      descriptorBudget.track(socket, () => refusals.add('too-many-open-files', { remote }));
      if (tls === undefined) this.#accept({ socket, ...plaintextConnectionFields });
      else tls.accept(socket, (accepted) => this.#accept(accepted));
    });
    server.on('error', (error) => refusals.add('accept-failed', { error: error.message }));
    replica.on('configuration', this.#onConfiguration);
    this.#stallTimer = setInterval(() => this.#closeStalled(), limits.stallMs / stalledChecksMax);
    this.#stallTimer.unref();
    if (limits.keepAliveMs > 0) this.#outputMonitor = this.#monitorOutput(limits.keepAliveMs);
    warnOfOpenFilesLimit(limits.connectionsMax, options.logger);
  }

  #monitorOutput(timeoutMs: number): UnacknowledgedOutputMonitor {
    return new UnacknowledgedOutputMonitor({
      sockets: () => this.#connections.keys(),
      timeoutMs,
      onTimeout: (socket) => socket.destroy(new Error('the client acknowledges no output')),
    });
  }

  #createOverLimitPool(socketsMax: number, timeoutMs: number): SocketPool {
    return new SocketPool({ guestsMax: socketsMax, guestMsMax: timeoutMs }, (socket) =>
      this.#connections.get(socket)?.refuse(),
    );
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

  /** Stops listening, answers pending commands, and closes every connection within `withinMs`. */
  async close(withinMs: number): Promise<void> {
    clearInterval(this.#stallTimer);
    this.#outputMonitor?.close();
    this.#context.replica.off('configuration', this.#onConfiguration);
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
    this.#context.broker.close();
  }

  #accept(accepted: AcceptedConnection): void {
    const { socket } = accepted;
    // Without an 'error' handler, a connection reset would crash the process.
    socket.on('error', (error) => {
      this.#logger.debug({ error: error.message }, 'client connection failed');
    });
    const principal = principalOf(accepted, this.#context.users);
    this.#context.counters.accepted++;
    const connection: Connection = new Connection(
      this.#nextClientId++,
      socket,
      this.#shared,
      this.#context,
      {
        principal,
        tryCount: (reserve) => this.#tryCount(socket, reserve),
        countAsOperator: () => {
          this.#leavePools(socket);
          this.#operators.add(socket);
          descriptorBudget.protect(socket);
        },
        markLoggingIn: () => this.#guests.markLoggingIn(socket),
        onRefused: () => this.#onRefused(socket, connection.address),
        countAsGuest: () => {
          this.#uncount(socket);
          this.#operators.delete(socket);
          this.#guests.add(socket);
        },
      },
    );
    this.#connections.set(socket, connection);
    if (principal.memberIds !== undefined) this.#memberConnections.set(connection, principal);
    socket.on('close', () => {
      this.#connections.delete(socket);
      this.#memberConnections.delete(connection);
      this.#leavePools(socket);
      this.#uncount(socket);
      connection.onSocketClosed();
    });
    if (isGuest(principal)) this.#guests.add(socket);
    else if (!connection.tryAdmit()) this.#surplus.add(socket);
  }

  /** Ends the logins that rest on the certificate of a member that has just been removed. */
  readonly #onConfiguration = ({ membership }: { readonly membership: Membership }): void => {
    const { refusals, replica } = this.#context;
    const view = { members: membership.members, self: replica.id };
    for (const [connection, initial] of this.#memberConnections) {
      if (isGuest(connection.principal) || !isOutsider(initial, view)) continue;
      refusals.add('not-a-member', { remote: connection.address, memberIds: initial.memberIds });
      connection.closeAfterReplies();
    }
  };

  /** Moves `socket` from its pool to `#counted`. Returns false if there is no room. */
  #tryCount(socket: Socket, reserve: () => void): boolean {
    const { counters, limits } = this.#context;
    // The server is also full if only the file descriptors reserved for the replica are left.
    const isFull =
      this.#counted.size >= limits.connectionsMax || descriptorBudget.isInReserve(socket);
    if (isFull && !this.#counted.has(socket)) return false;
    reserve();
    this.#leavePools(socket);
    descriptorBudget.protect(socket); // Never close this socket to free a file descriptor.
    counters.connections = this.#counted.add(socket).size;
    return true;
  }

  #onRefused(socket: Socket, remote: string): void {
    const { counters, refusals } = this.#context;
    counters.rejected++;
    const fields = { remote, connections: counters.connections };
    if (!descriptorBudget.isInReserve(socket)) refusals.add('too-many-connections', fields);
    else refusals.add('too-many-open-files', { ...fields, limit: descriptorBudget.limit });
  }

  #leavePools(socket: Socket): void {
    for (const pool of [this.#guests, this.#surplus, this.#operators]) pool.delete(socket);
  }

  #uncount(socket: Socket): void {
    this.#counted.delete(socket);
    this.#context.counters.connections = this.#counted.size;
  }

  #closeStalled(): void {
    for (const connection of this.#connections.values()) connection.closeIfStalled();
  }
}

const createCounters = (budget: MemoryBudget): ServerCounters => ({
  connections: 0,
  accepted: 0,
  rejected: 0,
  commands: 0,
  closedByServer: 0,
  get bufferedBytes() {
    return budget.bytes;
  },
});

function warnOfOpenFilesLimit(connectionsMax: number, logger: Logger): void {
  const { limit, reserve } = descriptorBudget;
  if (connectionsMax <= limit - reserve) return;
  logger.warn(
    { event: 'open-files-limit', limit, reserve, connectionsMax },
    'the limit on open files allows fewer clients than --max-connections; raise it (ulimit -n)',
  );
}
