/** Accepts client connections on behalf of a replica. */
import {
  type Clock,
  type Factory,
  InvalidOptionError,
  type Logger,
  type Replica,
  type ReplicaStatus,
} from '@rsl/core';
import { checkNoDuplicateCore, shareOf, systemRandom, type WorkLane } from '@rsl/core/internal';
import {
  checkOptionNames,
  type ClientConnection,
  type ClientListener,
  type OptionNames,
  resolveLogger,
  systemClock,
} from '@rsl/core/protocol';
import {
  connectionLimitsOf,
  type LeaderHint,
  leaderCondition,
  noLeaderCondition,
} from '../protocol/client-messages.ts';
import { AccessControl } from './access/access-control.ts';
import { resolveUsers, type Users } from './access/users.ts';
import type { Administer } from './admin-requests.ts';
import { budgetOf } from './budgets/memory-budget.ts';
import { GatewayConnection, gatewayTickMs } from './connection/gateway-connection.ts';
import { Queries, type QueryMachine } from './query-machine.ts';
import { watchHubOf } from './watches/watch-hub.ts';

/** Options for `serveClients`. */
export interface ServeClientsOptions {
  /** A factory for the listener, such as `tcpListener(address)`. */
  readonly listen: Factory<ClientListener>;
  /** The state machine passed to `startReplica`. Without it, queries and watches fail. */
  readonly stateMachine?: QueryMachine;
  /**
   * The contents of a users file, or the result of `createUsers`. Clients then need either a
   * certificate that specifies a role, or a password. Without `users`, a TLS client needs such a
   * certificate, and every plaintext client is an admin.
   */
  readonly users?: string | Uint8Array | Users | undefined;
  /** Runs the operations of the `rsl` command. `startNode` supplies it. */
  readonly administer?: Administer;
  readonly logger?: Logger;
  readonly clock?: Clock | undefined;
}

/** A listener that serves the clients of one replica. */
export interface ClientServer {
  /** The address that clients connect to. */
  readonly address: string;
  /** The number of open connections. */
  readonly connections: number;
  /**
   * Replaces the users, and disconnects those that were removed or changed. Throws
   * RSL_INVALID_OPTION, and changes nothing, if `contents` is invalid or the server was started
   * without the `users` option.
   */
  reloadUsers(contents: string | Uint8Array): void;
  /** Closes the listener and all connections; clients fail over to other replicas. Idempotent. */
  close(): Promise<void>;
  /** Calls `close`, for `await using`. */
  [Symbol.asyncDispose](): Promise<void>;
}

const optionNames: OptionNames<ServeClientsOptions> = {
  listen: true,
  stateMachine: true,
  users: true,
  administer: true,
  logger: true,
  clock: true,
};

/**
 * Serves client sessions, commands and queries through the public API of a local replica, until
 * that replica stops. Set each member's `addresses.client` in `createGroup`, so that clients can be
 * redirected to the leader. Rejects with RSL_INVALID_OPTION or the listener's error.
 */
export async function serveClients<C, R>(
  replica: Replica<C, R>,
  options: ServeClientsOptions,
): Promise<ClientServer> {
  checkOptionNames(options, optionNames, '');
  checkNoDuplicateCore({ replica, ...options });
  if (typeof options.listen?.open !== 'function') {
    throw new InvalidOptionError('listen', 'expected a listener, such as tcpListener(address)');
  }
  const { clock = systemClock } = options;
  const users = resolveUsers(options.users);
  const { group } = replica.status();
  const self = replica.id;
  const limits = { ...replica.limits, ...connectionLimitsOf(replica.limits.commandBytesMax) };
  const logger = resolveLogger(options.logger, group, self);
  const context = { group, self, limits, clock, random: systemRandom, logger };
  const listener = await options.listen.open(context);
  return new Gateway(replica, listener, { ...options, clock, logger, users });
}

type GatewayOptions = ServeClientsOptions &
  Required<Omit<ServeClientsOptions, 'administer' | 'stateMachine'>> & {
    readonly clock: Clock;
    readonly users: Users | undefined;
  };

class Gateway<C, R> implements ClientServer {
  readonly #connections = new Set<GatewayConnection>();
  readonly #listener: ClientListener;
  readonly #replica: Replica<C, R>;
  readonly #users: Users | undefined;
  readonly #unsubscribe: () => void;
  /** The hint for the logins of this tick. */
  #hint: LeaderHint | undefined;
  #hintSteps: Generator<undefined, void> | undefined;
  #closing: Promise<void> | undefined;

  constructor(replica: Replica<C, R>, listener: ClientListener, options: GatewayOptions) {
    this.#replica = replica;
    this.#listener = listener;
    this.#users = options.users;
    const { administer, clock, logger, stateMachine } = options;
    const queries = stateMachine?.query && new Queries(stateMachine, logger, clock);
    const queryRole = stateMachine?.queryRole?.bind(stateMachine);
    const access = new AccessControl(options.users, logger, clock);
    const leaderHint = (): LeaderHint => {
      // A status takes longer than the rest of a login, and a failover brings thousands of logins.
      if (this.#hint === undefined) clock.defer(() => (this.#hint = undefined));
      return (this.#hint ??= this.#leaderHint());
    };
    const { group } = replica.status();
    const bounds = { budget: budgetOf(clock), share: shareOf(clock) };
    const hub = watchHubOf(replica, stateMachine, { clock, logger });
    const sharedOptions = {
      replica,
      group,
      queries,
      queryRole,
      hub,
      access,
      leaderHint,
      ...bounds,
    };
    const accept = (connection: ClientConnection): GatewayConnection => {
      const onClosed = (): void => void this.#connections.delete(gatewayConnection);
      const gatewayConnection = new GatewayConnection({
        connection,
        onClosed,
        administer,
        queryTimeoutMs: stateMachine?.queryTimeoutMs,
        ...sharedOptions,
      });
      this.#connections.add(gatewayConnection);
      return gatewayConnection;
    };
    listener.serve(accept, { requiresLogin: options.users !== undefined });
    const onChange = (): void => this.#sendLeaderHints(bounds.share.requests);
    replica.on('leading', onChange);
    replica.on('following', onChange);
    replica.on('configuration', onChange);
    // Use `ended`, not the `stopped` event. With a `stopped` listener, the replica would consider a
    // fatal error handled, and would not throw it.
    const onEnded = (): void => void this.close();
    replica.ended.addEventListener('abort', onEnded);
    const stopTicks = clock.everyMs(gatewayTickMs, () => {
      for (const connection of this.#connections) connection.onTick();
      this.#dropClientsIfUnableToServe();
    });
    this.#unsubscribe = () => {
      stopTicks();
      replica.off('leading', onChange);
      replica.off('following', onChange);
      replica.off('configuration', onChange);
      replica.ended.removeEventListener('abort', onEnded);
    };
    if (replica.ended.aborted) onEnded();
  }

  get address(): string {
    return this.#listener.address;
  }

  get connections(): number {
    return this.#connections.size;
  }

  reloadUsers(contents: string | Uint8Array): void {
    if (this.#users === undefined)
      throw new InvalidOptionError('users', 'cannot be reloaded, because none were given at start');
    this.#users.reload(contents);
  }

  close(): Promise<void> {
    this.#closing ??= this.#close();
    return this.#closing;
  }

  [Symbol.asyncDispose](): Promise<void> {
    return this.close();
  }

  async #close(): Promise<void> {
    this.#unsubscribe();
    for (const connection of this.#connections) connection.end();
    await this.#listener.close();
  }

  #leaderHint(): LeaderHint {
    const status = this.#replica.status();
    const address = status.members.find(({ id }) => id === status.leader)?.addresses.client ?? '';
    const { configuration, groupId, leader, restoredFrom } = status;
    const ids = status.members.map(({ id }) => id);
    const members = leader === undefined ? undefined : { configuration, ids };
    const condition = conditionOf(status);
    return { kind: 'leader', address, condition, groupId, restoredFrom, members };
  }

  /** Stops sending the previous hint, which would otherwise arrive after this one. */
  #sendLeaderHints(lane: WorkLane): void {
    this.#hint = undefined;
    this.#hintSteps?.return();
    this.#hintSteps = this.#sendToAll(this.#leaderHint());
    void lane.run(this, this.#hintSteps);
  }

  *#sendToAll(hint: LeaderHint): Generator<undefined, void> {
    for (const connection of this.#connections) {
      connection.sendLeaderHint(hint);
      yield;
    }
  }

  /**
   * Disconnects clients if the group does not accept this replica as a member, or runs a release
   * that it lacks, so that they try another replica instead of timing out.
   */
  #dropClientsIfUnableToServe(): void {
    if (this.#connections.size === 0) return;
    const status = this.#replica.status();
    if (!isNotAdmitted(status) && status.release?.missing === undefined) return;
    for (const connection of this.#connections) if (!connection.isForAdmin) connection.end();
  }
}

const isNotAdmitted = ({ alarms }: ReplicaStatus): boolean =>
  alarms.some(({ kind }) => kind === 'not-admitted');

/** Completes the phrase "reached replica 1, which …" in the errors of clients. */
function conditionOf(status: ReplicaStatus): string {
  const { leader, members, self } = status;
  if (isNotAdmitted(status)) return 'is not a member, and is refused by the group';
  if (status.release?.missing !== undefined) return `lacks release ${status.release.missing}`;
  if (members.length === 0) return 'has no group yet';
  if (leader === undefined) return noLeaderCondition;
  return leader === self ? leaderCondition : `follows replica ${leader}`;
}
