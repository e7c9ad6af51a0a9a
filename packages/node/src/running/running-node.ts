/**
 * Implements the public `RslNode` interface on top of a replica, its snapshots and its membership
 * changes.
 */
import type { ConfigChange } from '@rsl/config-change';
import type {
  CallOptions,
  Clock,
  CloseOptions,
  ExecutedSlot,
  ExecutedStreamOptions,
  Logger,
  PeerAddress,
  Replica,
  ReplicaId,
  ReplicaMetrics,
  ReplicaStatus,
  Session,
  SessionOptions,
} from '@rsl/core';
import type {
  EffectRunner,
  FailingEffects,
  Invocation,
  LiftedBlock,
  MachineInstance,
  SetAside,
} from '@rsl/machine';
import { InvalidOptionError } from '@rsl/core';
import { checkOptionNames } from '@rsl/core/protocol';
import type { ClientServer, Users } from '@rsl/client';
import { localWatches } from '@rsl/client/internal';
import type { Snapshots } from '@rsl/snapshot';
import type { TlsControl } from '@rsl/transport-tcp';
import { type Backup, BackupQueue } from '../storage/backup.ts';
import { createMembers, type Members } from '../membership/members.ts';
import { groupMonitorOf } from '../monitor/group-monitor.ts';
import { NodeEventEmitter } from './node-events.ts';

/**
 * A node's replica, typed as if its state machine came from `defineMachine`. A state machine whose
 * commands are raw bytes works too, because the node forwards commands without reading them.
 */
export type NodeReplica = Replica<Invocation, unknown>;

export interface NodeParts {
  readonly logger: Logger;
  readonly clock: Clock | undefined;
  /** The `effects` option. */
  readonly effects: object | undefined;
  readonly replica: NodeReplica;
  /** Undefined unless the state machine came from `defineMachine`. */
  readonly instance: MachineInstance | undefined;
  /** The `members` option. */
  readonly listedMembers: readonly PeerAddress[];
  /** True for a node that was started without `id` and `members`. */
  readonly isLocal: boolean;
  /** The directory in which backups are refused. On a host, that is the host's `dataDir`. */
  readonly dataDir: string | undefined;
  readonly snapshots: Snapshots;
  readonly configChange: ConfigChange;
  readonly users: Users | undefined;
  readonly network: { readonly allowPlaintext: boolean };
  readonly tls: TlsControl;
}

const noMethods = Object.freeze({});
/** Only a machine from `defineMachine` has timers and side effects. */
const noFailedWork: FailingEffects & SetAside = {
  list: async () => [],
  retry: async () => 0,
  drop: async () => 0,
};
/** Longer than the default of other calls, because the other members may still be starting. */
const createGroupTimeoutMs = 60_000;

export function reloadUsers(users: Users | undefined, contents: string | Uint8Array): void {
  if (users === undefined)
    throw new InvalidOptionError('users', 'cannot be reloaded, because none were given at start');
  users.reload(contents);
}

/** The replica checks them too, but only after the parts around it have begun to close. */
export function checkCloseOptions(options: CloseOptions): void {
  checkOptionNames(options, { transfer: true });
  const { transfer = true } = options;
  if (typeof transfer !== 'boolean')
    throw new InvalidOptionError('transfer', `expected true or false, got ${typeof transfer}`);
}

export class RunningNode extends NodeEventEmitter {
  readonly id: ReplicaId;
  readonly commands: unknown;
  readonly queries: unknown;
  readonly watch: unknown;
  readonly setAside: SetAside;
  readonly failingEffects: FailingEffects;
  readonly members: Members;
  readonly snapshots: Snapshots;
  readonly replica: NodeReplica;
  readonly users: Users | undefined;
  /** The option of the same name, which `adminHandler` follows too. */
  readonly allowPlaintext: boolean;
  readonly reloadTls: TlsControl['reloadTls'];
  readonly tlsStatus: TlsControl['tlsStatus'];
  /** The server for remote clients. Set by `startNode`, before it resolves. */
  clients: ClientServer | undefined;
  readonly #instance: MachineInstance | undefined;
  readonly #effectRunner: EffectRunner | undefined;
  readonly #listedMembers: readonly PeerAddress[];
  readonly #backups: BackupQueue;

  constructor(parts: NodeParts) {
    const { clock, configChange, effects, instance, logger, replica, snapshots, tls, users } =
      parts;
    super(replica, logger);
    this.id = replica.id;
    this.commands = instance?.commands(replica) ?? noMethods;
    this.queries = instance?.queries(replica) ?? noMethods;
    this.watch = instance ? localWatches(replica, instance, { clock, logger }) : noMethods;
    this.#effectRunner = instance?.runEffects(replica, { handlers: effects ?? {}, clock, logger });
    this.setAside = instance?.setAside(replica) ?? noFailedWork;
    this.failingEffects = instance?.failingEffects(replica) ?? noFailedWork;
    this.members = createMembers(replica, configChange, { isLocal: parts.isLocal });
    this.snapshots = snapshots;
    this.replica = replica;
    this.reloadTls = tls.reloadTls;
    this.tlsStatus = tls.tlsStatus;
    this.#instance = instance;
    this.#listedMembers = parts.listedMembers;
    this.#backups = new BackupQueue(replica, snapshots, parts.dataDir);
    this.users = users;
    this.allowPlaintext = parts.network.allowPlaintext;
    groupMonitorOf(this);
  }

  /** Emits `retired`: this node was removed, and no member needs its log any more. */
  onRetired(): void {
    this.emitCondition('retired', []);
  }

  async createGroup(options?: CallOptions): ReturnType<Replica['createGroup']> {
    if (!this.#listedMembers.some(({ id }) => id === this.id)) {
      const reason = `does not list this node (ID ${this.id}); create the group on a listed node`;
      throw new InvalidOptionError('members', reason);
    }
    const timeoutMs = options?.timeoutMs ?? createGroupTimeoutMs;
    return this.replica.createGroup(this.#listedMembers, { ...options, timeoutMs });
  }

  backup(directory: string, options?: CallOptions): Promise<Backup> {
    return this.#backups.add(directory, options);
  }

  async unblock(name: string): Promise<LiftedBlock[]> {
    if (this.#instance !== undefined) return this.#instance.unblock(this.replica, name);
    throw new InvalidOptionError(
      'name',
      'is not blocked; only a machine from defineMachine blocks',
    );
  }

  reloadUsers(contents: string | Uint8Array): void {
    reloadUsers(this.users, contents);
  }

  async openSession(options?: SessionOptions): Promise<Session<Invocation, unknown>> {
    const session = await this.replica.openSession(options);
    return Object.assign(session, { commands: this.#instance?.commands(session) ?? noMethods });
  }

  executed(options?: ExecutedStreamOptions): AsyncIterable<ExecutedSlot<Invocation>> {
    return this.replica.executed(options);
  }

  transferLeadership(to?: ReplicaId, options?: CallOptions): Promise<ReplicaId> {
    return this.replica.transferLeadership(to, options);
  }

  campaign(options?: CallOptions): Promise<void> {
    return this.replica.campaign(options);
  }

  setLeaderCookie(cookie: string | undefined): void {
    this.replica.setLeaderCookie(cookie);
  }

  setVotePayload(payload: bigint | number): void {
    this.replica.setVotePayload(payload);
  }

  setPriority(priority: number): Promise<void> {
    return this.replica.setPriority(priority);
  }

  setCanLead(canLead: boolean): Promise<void> {
    return this.replica.setCanLead(canLead);
  }

  withholdVotes(from: readonly ReplicaId[] | 'all'): Promise<void> {
    return this.replica.withholdVotes(from);
  }

  setElectionTimeout(timeoutMs: number): Promise<void> {
    return this.replica.setElectionTimeout(timeoutMs);
  }

  status(): ReplicaStatus {
    return this.replica.status();
  }

  metrics(options?: { readonly reset?: boolean }): ReplicaMetrics {
    return this.replica.metrics(options);
  }

  async close(options: CloseOptions = {}): Promise<void> {
    checkCloseOptions(options);
    const draining = this.#effectRunner?.drain();
    if (draining !== undefined && options.transfer !== false) await draining;
    // Start closing the client server first, so that clients resend commands to another node.
    await Promise.all([this.clients?.close(), this.replica.close(options), this.#backups.close()]);
  }

  [Symbol.asyncDispose](): Promise<void> {
    return this.close();
  }
}
