/**
 * The interfaces between the two sides of a replica. The *engine* runs the protocol, log and
 * transport. The *application* runs the state machine and serves callers. On one thread they call
 * each other directly. If the engine has a worker thread, each side calls a proxy in `worker/`.
 */
import type { LogExcerpt, LogRange } from './api/replica-internals.ts';
import type { ReplicaHistograms, ReplicaMetrics } from './api/replica-metrics.ts';
import type { PeerReport, ReplicaStatus } from './api/replica-status.ts';
import type { GroupHealth, PendingMigration } from './api/health.ts';
import type { SkipProgress } from './api/skips.ts';
import type { ChecksumHistory } from './codec/checksum-history.ts';
import type { ReportMessage } from './codec/engine-codec.ts';
import type { GroupSettings } from './codec/group-settings.ts';
import type { ScratchBuffer } from './codec/scratch-buffer.ts';
import type { Condition, HeapReport } from './codec/status-codec.ts';
import type { RslError, TransferErrorReason } from './errors/errors.ts';
import type { EmitEvent } from './api/events.ts';
import type { Ballot } from './paxos/ballot.ts';
import type { ElectionPolicy } from './paxos/election/policy.ts';
import type { Effect } from './paxos/effect.ts';
import type { Input, ReadId } from './paxos/input.ts';
import type { OutcomesRecord } from './paxos/log-record.ts';
import type { ReplicaId } from './paxos/membership.ts';
import type { UserData } from './paxos/settings.ts';
import type { Slot } from './paxos/slot.ts';
import type { Value } from './paxos/value.ts';
import type { PeerAddress } from './ports/transport.ts';

/** How long the handlers of one name take that no caller has sent, such as timers. */
export interface DueCost {
  /** Stands for the name; see `keyOfName`. */
  readonly key: number;
  readonly callMs: number;
  /** Twice as many as a slot of the current burst has recently run, or 0 between bursts. */
  readonly burstQuota: number;
}

/** The progress of the state machine, as last reported to the engine. */
export interface ExecutionProgress {
  readonly executedThrough: Slot;
  /** Replicated time: the highest timestamp that a leader put on any executed batch. */
  readonly timeMs: number;
  /** The highest ballot of any executed batch. Each batch records the ballot it was created in. */
  readonly highestBatchBallot: Ballot;
  /** The replicated time at which the state machine's next timer is due. */
  readonly wakeAtMs: number | undefined;
  /** The minimum time from one batch to the next batch for a timer. 0 unless a timer is stuck. */
  readonly timerBackoffMs: number;
  /** Defined if, and only if, the state machine has `hasDueWork`. */
  readonly dueCosts?: readonly DueCost[] | undefined;
  /** The time until a batch must age or expire the client sessions, if any is open. */
  readonly sessions: { readonly batchDueInMs: number | undefined };
  readonly settings: GroupSettings;
  /** The running checksums of executed slots. They may lag somewhat behind `executedThrough`. */
  readonly checksums: ChecksumHistory;
}

/** Supplies the engine with the commands of local callers. */
export interface CommandSource {
  /** A random number that identifies this run of the replica. It changes with every restart. */
  readonly runId: number;
  /** False if `takeSubBatches` has nothing to take. */
  readonly hasQueued: boolean;
  /**
   * Dequeues commands to send to the leader of `ballot`, and returns them as sub-batches (encoded
   * lists of consecutive commands). Stays within both limits and `batchMsMax`, except that the
   * first command is always taken. If `scratch` is passed, the sub-batches may be views into it.
   */
  takeSubBatches(
    ballot: Ballot,
    commandsMax: number,
    bytesMax: number,
    scratch?: ScratchBuffer,
  ): Uint8Array[];
  /**
   * Requeues the commands that were sent in lower ballots. This is safe once a batch created in
   * `ballot` has executed, because batches from lower ballots are ignored from then on.
   */
  abandonOlderBallots(ballot: Ballot): void;
}

/** Receives a call when this replica becomes the leader and when it stops leading. */
export interface LeadershipListener {
  /** `initialSlot` is the slot of the state that the group started from, or 0 if it had none. */
  begin(ballot: Ballot, initialSlot: Slot): void;
  /** Called once the state machine has executed every slot inherited from earlier leaders. */
  markRecovered(ballot: Ballot): void;
  /** Ends the leadership. Does nothing if the replica is not leading. */
  end(): void;
}

/** What the engine has learned about another member's heap. */
export type HeapNews = HeapReport | 'disconnected' | 'not-a-voter';

/** What the optional parts' wrappers and services send each other; see `optional-parts.ts`. */
export type ServiceEffect = Extract<Effect, { kind: 'snapshot-request' | 'change-notification' }>;
export type ServiceInput = Extract<Input, { kind: 'snapshot-response' | 'change-submission' }>;

/** The application, as seen by the engine. */
export interface Application {
  readonly progress: ExecutionProgress;
  readonly commands: CommandSource;
  readonly leadership: LeadershipListener;
  readonly emit: EmitEvent;
  readonly condition: Condition;
  readonly isIdle: boolean; // True if nothing needs ticks, such as a pending command or read.
  /** True if a caller or client of this replica may be waiting for another slot to execute. */
  readonly awaitsDecisions: boolean;
  /** True while no slot may execute. Absent if the engine has a thread of its own. */
  readonly isLoading?: boolean;
  /** True while an application on another thread has no room for a further slot. */
  readonly isFull?: boolean;
  /** Executes a decided slot. Called once per slot, in order. */
  execute(slot: Slot, value: Value): void;
  /** Makes the later calls of `execute` skip `slot`. */
  onSkipAgreed(slot: Slot): void;
  /** Called with each peer's progress. The slots up to there are known to finish. */
  onPeerExecuted(through: Slot): void;
  /** True if `takeOutcomes` would return records. */
  readonly hasOutcomes: boolean;
  /** Returns the records of the slots executed since the last call. */
  takeOutcomes(): readonly OutcomesRecord[];
  /** The slot through which the records that `takeOutcomes` has and had are complete. */
  readonly outcomesThrough: Slot;
  /** Makes an application on another thread pass on the records through `slot` without delay. */
  requestOutcomes?(slot: Slot): void;
  /** While true, the answers of each slot that is passed to `execute` wait for `releaseAnswers`. */
  holdsAnswers: boolean;
  /** The last slot for which an answer waits, or 0. */
  readonly awaitedSlot: Slot;
  releaseAnswers(through: Slot): void;
  /** Lets the application save snapshots again; see `Probation`. */
  endProbation(): void;
  /** See `Releases.describeSlotsAfter`. Absent if the engine has a thread of its own. */
  describeSlotsAfter?(slot: Slot, through: Slot): string | undefined;
  /** Fails all calls while this replica lacks release `id`. Pass undefined to accept them again. */
  onReleaseMissing(id: string | undefined): void;
  sendToService(effect: ServiceEffect): void;
  /** Called when a snapshot of `slot` has been installed. Execution continues at the next slot. */
  onSnapshotInstalled(slot: Slot): void;
  /** Returns one ID for all linearizable reads that have arrived since the last call, if any. */
  takeReadRequest(): ReadId | undefined;
  onReadReady(read: ReadId): void;
  /**
   * Fails reads and new commands with `error`, because this replica's state may differ from its
   * peers' states. Pass undefined to accept them again.
   */
  setDivergence(error: RslError | undefined): void;
  /** The size of the heap's long-lived objects. Absent if the engine has a heap of its own. */
  readonly heapBytes?: number;
  onHeapNews(member: ReplicaId, news: HeapNews): void;
  /** Fails overdue calls. Returns the IDs of the reads that no caller is waiting for any more. */
  expire(nowMs: number): readonly ReadId[];
  /** Called after each turn (pass of the engine's event loop), so that a proxy can flush events. */
  onTurnEnd(): void;
  /** Called once the engine has stopped. `failure` is the error that stopped it, if any. */
  close(failure: RslError | undefined): void;
}

/**
 * A call of `transferLeadership` or `campaign`. `to` is the intended leader, or undefined if the
 * current leader may choose.
 */
export interface TransferCall {
  /** A positive number that no other pending call has. */
  readonly id: number;
  readonly goal: 'transfer' | 'campaign';
  readonly to: ReplicaId | undefined;
  readonly timeoutMs: number;
}

export type TransferOutcome =
  { readonly leader: ReplicaId } | { readonly failure: TransferErrorReason };

/**
 * The engine's asynchronous operations. Their arguments and results must survive structured
 * cloning. A timeout is a duration, because the clocks of two threads have different origins.
 */
export interface EngineCalls {
  transfer(call: TransferCall): Promise<TransferOutcome>;
  /** Makes the `transfer` call with this ID fail now. */
  cancelTransfer(id: number): Promise<void>;
  /** Transfers leadership before the replica closes. Takes at most one second. */
  transferBeforeClose(): Promise<TransferOutcome>;
  /** Executes and records the last decided slots. Takes at most two heartbeat intervals. */
  prepareToClose(): Promise<void>;
  createGroup(
    members: readonly PeerAddress[],
    timeoutMs: number,
  ): Promise<'created' | 'already-exists'>;
  /** Sets the user-defined values that future 1a, heartbeat and 2b messages carry. */
  setUserData(values: Partial<UserData>): Promise<void>;
  /** See `ReportChannel`. */
  sendReport(to: ReplicaId, message: ReportMessage): Promise<void>;
  /** Sets the report that future status requests carry. If `isUrgent`, sends requests now. */
  setHeapReport(report: HeapReport, isUrgent: boolean): Promise<void>;
  checkHealth(): Promise<GroupHealth>;
  migrationAfterStop(member: ReplicaId): Promise<PendingMigration | undefined>;
  peerReports(): Promise<readonly PeerReport[]>;
  /** See `Replica.skipSlot`. */
  skipSlot(slot: Slot, without: readonly ReplicaId[]): Promise<SkipProgress>;
  /** Resolves with the slot's newest value in the log, if any. */
  readSlot(slot: Slot): Promise<Value | undefined>;
  /** See `ReplicaInternals.readLog`. */
  readLog(range: LogRange): Promise<LogExcerpt>;
  setElectionPolicy(policy: ElectionPolicy): Promise<void>;
  /**
   * Resolves when a leader asks this replica to take over. The caller should then poll the
   * `canLead` hook and call this method again. The engine delays the takeover until that next call,
   * but for at most one heartbeat interval.
   */
  awaitTakeoverRequest(): Promise<void>;
}

/** The engine, as seen by the application. */
export interface Engine {
  /** Signals that a command or read is waiting. */
  wake(): void;
  /** True if this replica is the leader and is low on disk space. */
  readonly isBlockedByFullLog: boolean;
  /** How long the links and disks take to decide a command of this replica, in whole ms. */
  readonly roundTripMs: number;
  /** Runs one of the `EngineCalls`. Rejects with RSL_CLOSED if the engine stops first. */
  call<Name extends keyof EngineCalls>(
    name: Name,
    ...args: Parameters<EngineCalls[Name]>
  ): ReturnType<EngineCalls[Name]>;
  sendToWrapper(input: ServiceInput): void;
  /** Handles `Batch.warnOfSlowExecution`. Absent if the engine has a thread of its own. */
  onSlowExecution?(): void;
  status(): EngineStatus;
  /** Says which members are connected and why the others are not, for an error message. */
  describeConnections(): string;
  counters(): Record<string, number>; // Event counts since the replica started.
  /** Absent if both sides share a thread, because the application then already has the metrics. */
  metrics?(reset: boolean): EngineMetrics;
  histograms?(): EngineHistograms | undefined;
  /** Stops the replica because the application cannot continue. */
  fail(error: RslError): void;
  /** Rejects all pending calls. Nothing is sent or written afterwards. */
  stop(): void;
}

/** The engine's part of `ReplicaStatus`. */
export type EngineStatus = Omit<
  ReplicaStatus,
  | 'effects'
  | 'timers'
  | 'executedThrough'
  | 'group'
  | 'pendingBytes'
  | 'pendingCommands'
  | 'self'
  | 'settings'
  | 'store'
  | 'timeMs'
>;

export type EngineMetrics = Pick<
  ReplicaMetrics,
  'appendUs' | 'decideUs' | 'logReadBytes' | 'logReadUs' | 'turnDelayUs' | 'turnUs'
>;

export type EngineHistograms = Pick<ReplicaHistograms, keyof EngineMetrics>;
