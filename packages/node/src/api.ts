/** The public interface of a node: its options, methods and events. */
import type {
  CallOptions,
  CloseOptions,
  CommandCodec,
  ElectionControls,
  ExecutedSlot,
  ExecutedStreamOptions,
  Factory,
  Heap,
  Replica,
  ReplicaEvents,
  ReplicaId,
  ReplicaMetrics,
  ReplicaOptions,
  ReplicaStatus,
  Session,
  SessionOptions,
  StateMachine,
  TypedEmitter,
} from '@rsl/core';
import type { ClientListener, LogStore, SnapshotStore, Transport } from '@rsl/core/protocol';
import type {
  Commands,
  CreateMachineOptions,
  EffectsOf,
  ExecutedCall,
  Invocation,
  Machine,
  Queries,
  FailingEffects,
  LiftedBlock,
  SetAside,
  WatchCalls,
} from '@rsl/machine';
import type { ClientServer, Users } from '@rsl/client';
import type { FileLogOptions } from '@rsl/log-file';
import type { FileSnapshotsOptions, Snapshots, SnapshotsOptions } from '@rsl/snapshot';
import type {
  AddressResolver,
  TcpListenerOptions,
  TcpOptions,
  TlsControl,
  TlsOptions,
} from '@rsl/transport-tcp';
import type { MemberAddresses } from './addresses.ts';
import type { Backup } from './storage/backup.ts';
import type { Members } from './membership/members.ts';

/** What a node runs: the result of `defineMachine`, or a byte-level state machine. */
export type NodeMachine = Machine | StateMachine;

/** The command type of a replica that runs machine `M`. */
export type CommandOf<M> = M extends Machine
  ? Invocation
  : M extends { readonly codec: CommandCodec<infer C, unknown> }
    ? C
    : Uint8Array;

/** The result type of a replica that runs machine `M`. */
export type CommandResultOf<M> = M extends Machine
  ? unknown
  : M extends { readonly codec: CommandCodec<never, infer R> }
    ? R
    : Uint8Array;

/** The options that `startNode` passes to `startReplica` as they are. */
export type SharedReplicaOptions = Omit<
  ReplicaOptions<unknown, unknown>,
  | 'configChange'
  | 'expectedAddresses'
  | 'snapshots'
  | 'group'
  | 'heap'
  | 'recentOutcomes'
  | 'log'
  | 'peers'
  | 'sharedTransport'
  | 'self'
  | 'stateMachine'
  | 'transport'
>;

/** The options of `snapshots()` from @rsl/snapshot, except that `store` is optional. */
export interface NodeSnapshotOptions extends Omit<SnapshotsOptions, 'store'> {
  /** Options for the files in `dataDir/snapshots`, or another store. */
  readonly store?: FileSnapshotsOptions | Factory<SnapshotStore>;
}

/** Options for `startNode`. Most programs need only `machine`, `id`, `members` and `dataDir`. */
export interface NodeOptions<M extends NodeMachine = NodeMachine> extends SharedReplicaOptions {
  /** The result of `defineMachine`, or a byte-level `StateMachine` that no other replica uses. */
  readonly machine: M;
  /**
   * One function for each side effect that the machine declares; none may be missing. For example:
   * `{ async sendEmail(email, { id }) {} }`. The leader calls the function until it resolves, so an
   * effect runs at least once, and may run again after a failure; see docs/guide/effects.md.
   */
  readonly effects?: NoInfer<EffectsOf<M>>;
  /**
   * If true, this node attempts no side effect, and needs no `effects`. Use it for a copy of
   * production, on every member: one without the option sends the effects whenever it leads. They
   * stay pending until then, timers still run, and the node has the alarm `effects-held`.
   */
  readonly holdEffects?: boolean | undefined;
  /**
   * Creates this node's store, if the machine has `state: onDisk()`. `isolation` then defaults to
   * `thread`, unless another option rules that out.
   */
  readonly store?: CreateMachineOptions['store'];
  /** The ID of this node, 1 to 65,535. Must be unique within the group. */
  readonly id: ReplicaId;
  /**
   * The members by ID, as in `{ 1: 'db1:7001', 2: 'db2:7001', 3: 'db3:7001' }`. Pass the same list
   * to every node at every start. `createGroup` creates a group of these members. Apart from that,
   * the list only tells a node where to listen and where to find the group.
   *
   * If some or all addresses change, restart the nodes with a corrected list. Each node then stores
   * its new address in the group's configuration.
   */
  readonly members: MemberAddresses;
  /**
   * The directory of this node's log, snapshots and copies of the machine's code, created if it is
   * missing. May be omitted only if you pass both a custom log and a custom snapshot store, and a
   * machine from `defineMachine` then runs only on loopback addresses or in memory.
   */
  readonly dataDir?: string;
  /** The group's name, 1 to 128 bytes, the same on all nodes and clients. Default: `default`. */
  readonly group?: string;
  /** The address to bind, such as `0.0.0.0:7001`. Defaults to this node's entry in `members`. */
  readonly listen?: string | undefined;
  /**
   * Encrypts and authenticates the connections of peers and clients, as in `{ key, cert, ca }`. Not
   * allowed if `transport` or `clients` is a custom factory. In that case, set TLS on the one that
   * is not custom: `transport: { tls }` or `clients: { tls }`.
   */
  readonly tls?: TlsOptions | undefined;
  /** Maps a peer's address to the address to connect to. By default, only DNS is used. */
  readonly resolve?: AddressResolver | undefined;
  /** Without `tls`, allows a non-loopback address, and admits the machine's other accounts. */
  readonly allowPlaintext?: boolean;
  /** Allows files in memory (tmpfs, ramfs), which a reboot erases, with a non-loopback address. */
  readonly allowMemoryStorage?: boolean;
  /**
   * If true (the default), a member that has lost its data may vote again as soon as it has caught
   * up. If false, you must call `members.renew` yourself. The leader's setting applies.
   */
  readonly renewsLostStores?: boolean;
  /** Options for the file log in `dataDir/log`, or another log, such as `nvmLog(path)`. */
  readonly log?: FileLogOptions | Factory<LogStore>;
  /** Options for TCP between the nodes, or another transport, such as `rdma(options)`. */
  readonly transport?:
    | Omit<TcpOptions, 'allowPlaintext' | 'listen' | 'resolve'>
    | Factory<Transport>;
  /** Options for serving clients over TCP, a custom listener, or `false` to serve no clients. */
  readonly clients?: Omit<TcpListenerOptions, 'allowPlaintext'> | Factory<ClientListener> | false;
  /**
   * The contents of a users file, or the result of `createUsers`. With this option, a client must
   * send a password, or present a certificate that contains its role. If neither `users` nor `tls`
   * is set, every client is an admin.
   */
  readonly users?: string | Uint8Array | Users;
  /** Options for snapshots, or the result of `snapshots()`. */
  readonly snapshots?: NodeSnapshotOptions | Snapshots;
  /**
   * If true (the default), a node that fails writes a JSON file to `dataDir/reports`, with the
   * error, the node's status and the state of the process. The file contains no environment
   * variables, arguments, keys or application data.
   */
  readonly reports?: boolean;
  /**
   * The watchdog kills the process once one call of a command, timer, hook, query or schema has run
   * for this long: at least 1,000, and 30,000 by default. A slot of many calls may take longer.
   * Migrations, slots that have finished before, and time in which the process is paused or its
   * inspector is open do not count. Only a machine with `module` has a watchdog. See "A slot stops
   * every member" in docs/guide/operations.md.
   */
  readonly slotTimeoutMs?: number;
  /**
   * A query, an evaluation of a watch or a schema fails with RSL_TIME_LIMIT once it has run for
   * this long. Defaults to 1,500. With a higher value, clients take that much longer to leave a
   * node that has fallen silent. See "The time limit" in docs/reference/machines.md.
   */
  readonly queryTimeoutMs?: number;
  /**
   * By default, commands fail with RSL_HEAP_FULL while live objects take over 40% of a voter's
   * heap, unless the machine lists them in `freesMemory`. Pass `false` on every node if the machine
   * bounds its own size, or pass a `Heap` to simulate one. See docs/guide/large-state.md.
   */
  readonly heap?: Heap | false;
}

/**
 * Options for a single local node, which has the ID 1 and listens for no peers. `startNode` creates
 * its group if needed, and resolves once the group runs the given code, or has logged why it
 * cannot. To move the data to a group with `members`, restore a backup.
 */
export interface LocalNodeOptions<M extends NodeMachine = NodeMachine>
  extends Omit<NodeOptions<M>, 'id' | 'members' | 'resolve' | 'transport'> {
  readonly id?: undefined;
  readonly members?: undefined;
  /** The directory of the node's data, created if it is missing. */
  readonly dataDir: string;
  /** The address on which to serve clients, such as `127.0.0.1:7001`. By default, there is none. */
  readonly listen?: string | undefined;
}

/**
 * Maps each event of a node to its arguments. If you add a listener for `leading`, `recovered`,
 * `retired` or `stopped` while the node is already in that state, the listener is still called,
 * once and asynchronously.
 */
export interface NodeEvents extends ReplicaEvents {
  /**
   * This node was removed from the group, and no member needs its log. The node stops 5 s later.
   */
  retired: [];
}

/** A session with the commands of machine `M`. */
export interface NodeSession<M> extends Session<CommandOf<M>, CommandResultOf<M>> {
  /** Like `RslNode.commands`, but the command handlers also receive this session's ID. */
  readonly commands: CommandsOf<M>;
}

/** The command functions of `M`. A byte-level state machine has none. */
export type CommandsOf<M> = M extends Machine ? Commands<M> : Record<never, never>;
/** The query functions of `M`. A byte-level state machine has none. */
export type QueriesOf<M> = M extends Machine ? Queries<M> : Record<never, never>;

/** A running member of a group, as in `RslNode<typeof bank>`. */
export interface RslNode<M extends NodeMachine = NodeMachine>
  extends ElectionControls,
    TypedEmitter<NodeEvents>,
    TlsControl {
  readonly id: ReplicaId;
  /**
   * One function for each command of the machine. A call works on any node, and waits for a leader
   * for up to `timeoutMs`. It rejects with the handler's ApplicationError, or with an RslError.
   */
  readonly commands: CommandsOf<M>;
  /** One function for each query. Queries run on this node, and are linearizable by default. */
  readonly queries: QueriesOf<M>;
  /**
   * One function for each query, which yields its current result and then each changed one:
   * `for await (const seats of node.watch.seats(show, { signal }))`. See `Watch`.
   */
  readonly watch: WatchCalls<QueriesOf<M>>;
  /** Lists, retries and drops the timers and side effects that have failed and are set aside. */
  readonly setAside: SetAside;
  /** Lists and drops the side effects that have failed, and that the leader keeps trying. */
  readonly failingEffects: FailingEffects;
  /** Lists and changes the members of the group. */
  readonly members: Members;
  /** Saves, fetches, lists and reads the snapshots of this node. */
  readonly snapshots: Snapshots;
  /** The listener for remote clients. Undefined if this node serves none. */
  readonly clients: ClientServer | undefined;
  /** Verifies passwords against the `users` option. Undefined without that option. */
  readonly users: Users | undefined;
  /** The underlying replica, for everything else, such as `proposeMany` and `barrier`. */
  readonly replica: Replica<CommandOf<M>, CommandResultOf<M>>;
  /**
   * Creates a group of the nodes in the `members` option. Call it once in the life of a group, on
   * one of those nodes, and never as part of a normal start: a node cannot tell a lost disk from a
   * new one, so it would create a second group if the other members were out of reach.
   *
   * Waits until all of the members are up, for 60 s by default, and resolves with `created`.
   * If the node finds that the group exists, it joins the group and resolves with
   * `already-exists`. Either way, a majority has stored the group by then, so the group
   * survives the loss of any minority. The exception is a node that a member refuses to admit, as
   * after the loss of its data: it resolves with `already-exists` on that one member's word,
   * without having joined. Rejects with:
   *
   * - RSL_CREATION_INCOMPLETE on timeout. The call may be repeated.
   * - RSL_GROUP_EXISTS if this node was already in the group when it started, or if a
   *   member has agreed to a different member list. Nothing changes.
   * - RSL_INVALID_OPTION if `members` does not list this node.
   */
  createGroup(options?: CallOptions): Promise<'created' | 'already-exists'>;
  /**
   * Writes a backup for `restoreBackup` to `directory`, which is created if needed. It works on any
   * node, and includes every command that any node had acknowledged before the call. Resolves once
   * the backup is durable and matches its digest. Earlier backups and other files are left alone,
   * and a failed call leaves no backup. A node runs its calls one at a time.
   *
   * `timeoutMs` limits only the wait for the group, and `signal` stops the whole call. Rejects with
   * the errors of a linearizable query, with those of `snapshots.saveNow`, and with:
   *
   * - RSL_INVALID_OPTION if `directory` is within the `dataDir` of the node or of its host.
   * - RSL_WRONG_STORE if it holds another group's backups.
   * - RSL_STORAGE_LOCKED if another node is using it, and RSL_STORAGE_UNUSABLE if it is unusable.
   * - RSL_OVERLOADED if 1,024 calls are pending.
   */
  backup(directory: string, options?: CallOptions): Promise<Backup>;
  /**
   * Replaces this node's users with the contents of a users file, and disconnects the clients of
   * removed or changed users. Throws RSL_INVALID_OPTION and changes nothing if the file is invalid
   * or the node was started without `users`.
   */
  reloadUsers(contents: string | Uint8Array): void;
  /**
   * Lifts the blocks that skipped slots have put on a command or timer, for the whole group, and
   * resolves with them. A handler that still has its bug then stops the group again. Timers that
   * are set aside stay so. Rejects with RSL_INVALID_OPTION if `name` is not blocked.
   */
  unblock(name: string): Promise<LiftedBlock[]>;
  /** Opens a session, which lasts until it is closed or this node stops. */
  openSession(options?: SessionOptions): Promise<NodeSession<M>>;
  /** Streams the executed commands in order; see `Replica.executed`. */
  executed(
    options?: ExecutedStreamOptions,
  ): AsyncIterable<ExecutedSlot<M extends Machine ? ExecutedCall : CommandOf<M>>>;
  /**
   * Transfers leadership to `to`, or to any other voter if `to` is omitted; see
   * `Replica.transferLeadership`.
   */
  transferLeadership(to?: ReplicaId, options?: CallOptions): Promise<ReplicaId>;
  /** Tries to make this node the leader, and resolves once it leads; see `Replica.campaign`. */
  campaign(options?: CallOptions): Promise<void>;
  /** Sets the text that other members see while this node leads; see `Replica.setLeaderCookie`. */
  setLeaderCookie(cookie: string | undefined): void;
  /**
   * Sets an application-defined number that the leader's status shows for this node; see
   * `Replica.setVotePayload`.
   */
  setVotePayload(payload: bigint | number): void;
  /** Returns the current status. Also works after the node has stopped. */
  status(): ReplicaStatus;
  /** Returns the measurements since the start, or since the last call with `reset`. */
  metrics(options?: { readonly reset?: boolean }): ReplicaMetrics;
  /**
   * Transfers leadership if this node leads, fails pending calls, flushes the log, and releases the
   * port and `dataDir`. Side effects that are running first get up to 1 s to finish. Watches and
   * streams end without an error. Idempotent. See `Replica.close`.
   */
  close(options?: CloseOptions): Promise<void>;
  /** Calls `close`, for `await using`. */
  [Symbol.asyncDispose](): Promise<void>;
}
