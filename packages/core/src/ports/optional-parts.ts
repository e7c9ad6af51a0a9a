/**
 * The interfaces between core and the two optional parts of a replica: snapshots (@rsl/snapshot)
 * and membership changes (@rsl/config-change). Other implementations are not supported.
 *
 * Each part has a *wrapper*, which wraps the pure protocol on the engine's thread, and a *service*,
 * which runs with the state machine and may do I/O. What the two send each other is opaque to core,
 * and must support structured cloning.
 */
import type { Frame, FrameWriter } from '../codec/frame.ts';
import type { GroupMigration, GroupSettings } from '../codec/group-settings.ts';
import type { Capabilities } from '../codec/status-codec.ts';
import type { DivergenceFinding, RslError } from '../errors/errors.ts';
import type { Limits, Timings } from '../limits.ts';
import type { LinkView } from '../paxos/links/link-view.ts';
import type { PeerClasses } from '../paxos/peer-class.ts';
import type { ProtocolFactory } from '../paxos/protocol.ts';
import type { InitialState, GroupId, Membership, ReplicaId, StoreId } from '../paxos/membership.ts';
import type { Slot } from '../paxos/slot.ts';
import type { Value } from '../paxos/value.ts';
import type { LogInfo } from './log-store.ts';
import type { Factory, OpenContext } from './factory.ts';
import type { Lane, PeerIdentity } from './transport.ts';

/** The value of the replica option `snapshots`. Create it with `snapshots()` of @rsl/snapshot. */
export interface SnapshotsPart {
  /**
   * Resolves with the slot of the newest valid snapshot, or 0; see `OpenContext.findSnapshotSlot`.
   * Called before the wrapper and the service are opened.
   */
  findSnapshotSlot(context: OpenContext, group: GroupId): Promise<Slot>;
  readonly wrapper: Factory<ProtocolWrapper>;
  /** Opens the side that runs on the state machine's thread. */
  openService(context: OpenContext): Promise<SnapshotsService>;
}

/** The value of the replica option `configChange`. Create it with @rsl/config-change. */
export interface ConfigChangePart {
  readonly wrapper: Factory<ProtocolWrapper>;
  /** Opens the side that runs on the state machine's thread. */
  openService(context: OpenContext): ConfigChangeService;
}

/**
 * Wraps a `Protocol` in another one, which sees the inner protocol's inputs and effects as they
 * pass through. It must be deterministic and free of I/O.
 */
export interface ProtocolWrapper {
  readonly codec: WrapperCodec;
  /** Returns a factory that wraps each protocol created by `inner`. */
  wrap(inner: ProtocolFactory, context: WrapperContext): ProtocolFactory;
}

/** Describes the replica to a `ProtocolWrapper`. */
export interface WrapperContext {
  readonly self: ReplicaId;
  readonly store: StoreId; // The current random ID of the replica's log.
  /** True if the log store was created during this startup, and so holds no Paxos promise. */
  readonly isNewStore: boolean;
  readonly limits: Limits;
  readonly timings: Timings;
  /** Returns a random integer in [0, limit), for choices that may differ between replicas. */
  readonly randomInt: (limit: number) => number;
  /**
   * Returns the capabilities of this replica or a peer. Returns undefined for a peer that has not
   * reported them on its current connection, or is disconnected, because the peer may have
   * restarted with different capabilities.
   */
  readonly capabilitiesOf: (id: ReplicaId) => Capabilities | undefined;
  /**
   * Returns the first slot whose snapshot has the group's current release. Returns undefined
   * while this replica lacks that release, because it could then use no snapshot from a peer, and
   * while it differs from a member and no quorum has decided which of them is right.
   * During a `Repair`, the snapshot must also cover the slots that may differ.
   */
  readonly firstUsableSnapshotSlot?: () => Slot | undefined;
  /** True if a voter serves no snapshot because no quorum has confirmed its state. */
  readonly arePeersInDoubt?: () => boolean;
  /**
   * Says why there is no recent evidence that a member or a joining replica could vote. Returns
   * undefined if there is. Lagging, and not being a voter yet, are no reasons. If evidence is
   * missing, the call asks the peers for it, so call this on ticks and only while it matters.
   */
  readonly pollUnfitness: (id: ReplicaId) => Unfitness | undefined;
  /**
   * Returns the replicas that have yet to confirm the results of earlier slots, before the group
   * may move to `nextVoters`. There are none unless runtimes have differed. The call may pause
   * commands, so call it on ticks, and only while nothing else keeps a stop from being proposed.
   */
  readonly pollUnconfirmed?: (nextVoters: readonly ReplicaId[]) => readonly ReplicaId[];
  /** Returns the state of the connections to peers. */
  readonly links: () => LinkView;
  /**
   * Returns the group's protocol version, application version and payload size limit, as of the
   * last executed slot.
   */
  readonly groupSettings: () => GroupSettings;
  /** Returns the size and the free space of the log, as of the last tick. */
  readonly logUsage: () => LogUsage;
  /** Calls `LogStore.pollLostThrough`. */
  readonly pollLogLostThrough?: () => Slot;
}

/** Why a replica does not count as able to vote. */
export interface Unfitness {
  /** `log-full` means that nothing else is wrong. `unproven` may only be a delay. */
  readonly kind: 'disk-stalled' | 'log-full' | 'unproven';
  /** Completes a sentence that starts with "Member 3", like `MemberHealth.problem`. */
  readonly problem: string;
}

/** The size and the free space of a log. */
export type LogUsage = Pick<LogInfo, 'bytesFree' | 'bytesUsed'>;

/** Encodes and decodes a wrapper's messages, and says which peers may exchange them. */
export interface WrapperCodec<Message extends object = object> {
  /** Returns the message's frame kind: 1 … 255. */
  kindOf(message: Message): number;
  /** Returns the lane (connection) to use. `bulk` keeps large messages from delaying votes. */
  laneOf(message: Message): Lane;
  /** Writes the message's fields and values. The caller begins and ends the frame. */
  write(message: Message, out: FrameWriter): void;
  /** Returns undefined for an unknown kind. Throws RSL_FRAME_INVALID for a malformed frame. */
  read(frame: Frame): Message | undefined;
  /**
   * Returns the classes of peers from which the wrapper accepts this message. The engine drops the
   * message if `sender` is in none of them. Frames from an unknown peer (class `guest`) never reach
   * a wrapper, whatever this method returns.
   */
  sendersOf(message: Message, sender: PeerIdentity, membership: Membership): PeerClasses;
  /** Returns the classes of peers that may receive this message. It is sent to no other peer. */
  recipientsOf(message: Message): PeerClasses;
}

/** An alarm that the snapshots service adds to the replica's status; see `Alarm`. */
export interface SnapshotAlarm {
  readonly kind: 'snapshot-failed' | 'snapshot-large' | 'snapshot-space';
  readonly member: ReplicaId;
  readonly message: string;
}

/**
 * What a replica does with its state if it starts with a recorded divergence:
 * - `replace`: it was outvoted. It discards its snapshots, and loads a peer's.
 * - `replace-if-agreed`: there was no verdict, and another runtime has recorded the differing slot.
 *   It leaves its data unused, until a quorum of others agrees and one of them sends a snapshot.
 * - `rebuild`: there was no verdict, and the differing slot has no record. It executes that slot
 *   again, even if its state is on disk.
 */
export type Repair = 'replace' | 'replace-if-agreed' | 'rebuild';

/** The replica, as the snapshots service sees it. Use it on the state machine's thread. */
export interface SnapshotsServiceContext {
  /** The replicated state, which the service can save and load. */
  readonly state: ReplicatedState;
  /** The group that the log belonged to at startup; undefined if it had no group. */
  readonly group: GroupId | undefined;
  /** The backup that the group was created from, if any. Undefined without a group. */
  readonly initialState: InitialState | undefined;
  /** The latest configuration in the log at startup; undefined if it had no group. */
  readonly membership?: Membership | undefined;
  readonly repair?: Repair | undefined;
  /** Replaces the service's alarms in the replica's status. Logging them is up to the service. */
  setAlarms(alarms: readonly SnapshotAlarm[]): void;
  /** Reports that the loaded snapshot is the group's `initialState`. Call during `start`. */
  setInitialState(initialState: InitialState): void;
  /** Reports the configuration of the loaded snapshot. Call during `start`. */
  setMembership(membership: Membership): void;
  /**
   * Passes `response` to the wrapper. If it has a `bytes` property that is a Uint8Array, the array
   * may be transferred to another thread, and the caller must not use it again.
   */
  sendToEngine(response: object): void;
  /** Stops the replica with a fatal error. */
  fail(error: Error): void;
  /**
   * Returns an error if the replica's state may be wrong. The replica then rejects reads with that
   * error, and the service must not share the state.
   */
  divergence(): RslError | undefined;
}

/**
 * The result of comparing the members' digests of their states, which core passes to
 * `SnapshotsService.onRequest` whenever it changes.
 */
export type DivergenceRequest =
  ({ readonly kind: 'diverged' } & DivergenceFinding) | { readonly kind: 'divergence-ended' };

/** Saves and loads snapshots. Calls to it are ordered relative to slot execution. */
export interface SnapshotsService {
  /**
   * Called at startup, before any slot is executed. `firstSlot` is the first slot in the log, so
   * this method must restore the state through at least `firstSlot - 1`. It must also replace an
   * `untrusted` stored state. If no local snapshot will do, resolves to `awaiting-snapshot`. The
   * wrapper must then fetch a snapshot from other replicas, and let no slot execute until that
   * snapshot is loaded. After a divergence, the service may wait even if the log is complete.
   */
  start(context: SnapshotsServiceContext, firstSlot: Slot): Promise<'awaiting-snapshot' | void>;
  /** Handles a request from the wrapper. Requests arrive in the order they were sent. */
  onRequest(request: object): void;
  /** Called synchronously after each slot is executed, before the next one. */
  onExecuted(slot: Slot, value: Value): void;
  /**
   * Called between slots when the replica begins to refuse calls because its state may be wrong.
   * For a divergence from before the restart, the call precedes `start`.
   */
  onDiverged?(): void;
  /** Resolves when all work has ended. `failure` is the error that stopped the replica. */
  close(failure?: RslError): Promise<void>;
}

/** The replica, as the service for membership changes sees it. */
export interface ConfigChangeServiceContext {
  readonly state: Pick<ReplicatedState, 'executedThrough'>;
  /** The group that the log belonged to at startup; undefined if it had no group. */
  readonly group: GroupId | undefined;
  /** Passes a request for a change to the wrapper. */
  submit(submission: object): void;
  /** Stops the replica with a fatal error. */
  fail(error: Error): void;
}

/** Tracks the pending calls that request membership changes. */
export interface ConfigChangeService {
  /** Called at startup, before any slot is executed. */
  start(context: ConfigChangeServiceContext): void;
  /** Handles a notification from the wrapper. They arrive in the order they were sent. */
  onNotification(notification: object): void;
  /** Called when the replica stops. */
  close(): void;
}

/** The complete state of a replica: its state machine, sessions and replicated time. */
export interface ReplicatedState {
  readonly executedThrough: Slot;
  /** The replicated time (the highest timestamp of any executed batch), in Unix milliseconds. */
  readonly timeMs: number;
  /**
   * The total time for which the group has had a working leader. It is independent of wall clocks,
   * and never decreases.
   */
  readonly leaderTimeMs: number;
  /** The slot of the latest switch of releases, if any, whether or not it succeeded. */
  readonly switchSlot?: Slot | undefined;
  /** The latest migration that the state has been through, if any. */
  readonly migration?: GroupMigration | undefined;
  /**
   * The time that the state machine has spent executing slots since this replica started, including
   * the log replay. It differs between replicas, and never decreases. It stays 0 for a state
   * machine that resumes from its own stored state, because a restart does not repeat that work.
   */
  readonly replayCostMs: number;
  /**
   * False while the state does not correspond to `executedThrough`. That happens during a load, and
   * while a state machine that persists its own state has already applied later slots.
   */
  readonly canSave: boolean;
  /** Like `canSave`, but also true on probation, because no replica loads a backup by itself. */
  readonly canBackUp: boolean;
  /**
   * Describes, during `SnapshotsService.start`, the state that the state machine keeps on disk:
   * - `empty`: it reflects no slot. The service can save it, to reset the state machine later.
   * - `untrusted`: it may come from another log, and `load` must replace it.
   * - Undefined: there is no such state, or it can be used.
   */
  readonly storedState: 'empty' | 'untrusted' | undefined;
  /** The slot of an `untrusted` stored state, if its history shows that it executed that slot. */
  readonly untrustedSlot?: Slot | undefined;
  /** True if the state machine called `requestSnapshot` in the slot `executedThrough`. */
  readonly isSnapshotRequested: boolean;
  /**
   * True if the output of `save` can be compared across replicas. False while this replica lacks a
   * part of that output: a command result that a client has not acknowledged yet.
   */
  readonly isComparable: boolean;
  /**
   * Serializes the state as of this call, unaffected by later execution. Yields chunks of bounded
   * size, which the caller owns. Requires `canBackUp`. To stop early, call `return`.
   *
   * With the purpose `comparison`, all replicas save the same bytes, provided that `isComparable`
   * is true and the state machine saves deterministically.
   */
  save(
    purpose?: 'snapshot' | 'comparison',
  ): AsyncIterableIterator<Uint8Array, undefined, undefined>;
  /**
   * Replaces the state with one that was saved at `slot`, which must be above `executedThrough`, or
   * may be 0 if `storedState` is defined. Reads `chunks` on demand; no slot executes meanwhile.
   *
   * A failure in the saved state's header leaves the state unchanged. The error is then a read
   * error, RSL_FRAME_INVALID (invalid header) or RSL_INCOMPATIBLE (too new). A later failure
   * rejects with RSL_LOAD_FAILED: the state is then indeterminate, and nothing more may be
   * executed.
   */
  load(slot: Slot, chunks: AsyncIterable<Uint8Array>): Promise<void>;
  /**
   * Lets slots execute without the snapshot that `SnapshotsService.start` chose to wait for. The
   * log must start at slot 1, and `storedState` must not be `untrusted`.
   */
  cancelSnapshotWait(): void;
  /** Calls `Releases.replaceDeleted`, because a restart needs the code as well as the state. */
  replaceDeletedReleases?(): void;
}
