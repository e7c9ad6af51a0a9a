/**
 * Executes decided slots on the state machine. Also tracks the rest of the replicated state: the
 * time, the client sessions, the group's settings, and the checksums that reveal divergence.
 *
 * IDs such as (P7) refer to rules in docs/internals/protocol.md.
 */
import { ensures, old, requires } from '@rsl/contracts';
import type { DueCost } from '../boundary.ts';
import { BatchReader } from '../codec/batch.ts';
import { ChecksumHistory, type Checksums, mixHash } from '../codec/checksum-history.ts';
import {
  type GroupSettings,
  type ReleaseId,
  releaseStampOf,
  restoredReleaseOf,
  versionProblemOf,
} from '../codec/group-settings.ts';
import {
  type OverloadedError,
  RslError,
  slotSkippedError,
  StateMachineFailedError,
} from '../errors/errors.ts';
import { defaultLimits, type Limits } from '../limits.ts';
import type { SlotTimer } from '../proposals/slot-timer.ts';
import { type Ballot, compareBallots, zeroBallot } from '../paxos/ballot.ts';
import type { ReplicaId } from '../paxos/membership.ts';
import type { Slot } from '../paxos/slot.ts';
import { valueKindOf, type Value } from '../paxos/value.ts';
import type { SlotWatchdog } from '../ports/slot-watchdog.ts';
import type { Releases, SlotContext, StateMachine } from '../ports/state-machine.ts';
import type { Switch } from '../sessions/control.ts';
import type { SessionState } from '../sessions/session-state.ts';
import { SessionTable } from '../sessions/session-table.ts';
import { DueWork } from './due-work.ts';
import { ResultDispatcher } from './result-dispatcher.ts';
import { ExecutedSlots } from './executed-slots.ts';
import { OutcomeJournal, skippedSlotHash } from './outcome-journal.ts';
import type { ProposalQueue } from '../proposals/proposal-queue.ts';
import { type Caller, SlotPlan } from './slot-plan.ts';
import { StoredState } from './stored-state.ts';
import { TimerMonitor } from './timer-monitor.ts';

/** The part of a snapshot that is outside the state machine. */
export interface SnapshotExecutionState {
  readonly timeMs: number;
  readonly highestBatchBallot: Ballot;
  readonly sessions: SessionTable;
  readonly settings: GroupSettings;
  readonly checksums: Checksums | undefined;
}

/** The part of `StateMachine` that is needed to execute slots. */
export type ExecutingMachine = Pick<
  StateMachine,
  | 'endSlot'
  | 'execute'
  | 'releases'
  | 'sessionEnded'
  | 'slotSkipped'
  | 'takeNotes'
  | 'timeReset'
  | 'version'
  | 'wakeAtMs'
> & {
  /** The total time spent executing slots, if it is measured. */
  readonly executionMs?: number;
};

export interface RunnerOptions {
  /** The slots whose commands the operator has chosen to skip instead of executing. */
  readonly skip?: Iterable<Slot> | undefined;
  /** Those of `skip` that only this offline replay skips, and the group did not. */
  readonly skippedOffline?: readonly Slot[] | undefined;
  readonly watchdog?: SlotWatchdog | undefined;
  readonly limits?: Pick<Limits, 'streamBytesMax' | 'pendingCallsMax'>;
  /** What is known about the state that the state machine keeps on disk, if any. */
  readonly stored?: StoredState;
  /** Verifies and records what the slots produce. */
  readonly journal?: OutcomeJournal;
  /** True if the first slots are a starting replica's replay, which `endReplay` ends. */
  readonly startsWithReplay?: boolean;
  readonly timer?: SlotTimer;
  /** Pass it to let this replica set quotas of due work when it leads. */
  readonly dueWork?: DueWork | undefined;
  /** Receives the exceptions that the state machine has turned into command errors. */
  readonly onException?: (exception: unknown, code: string, context: SlotContext) => void;
  /** Counts the local calls that a slot has refused for overload. */
  readonly onRefused?: (count: number, error: OverloadedError) => void;
}

/** The errors of a state machine that need no advice on how to get past the slot. */
const selfExplanatoryCodes = [
  'RSL_STATE_MACHINE_FAILED',
  'RSL_INCOMPATIBLE',
  'RSL_RELEASE_MISSING',
  'RSL_REPLAY_MISMATCH',
  'RSL_STORAGE_FAILED',
];

const failureOf = (slot: Slot, error: unknown): RslError =>
  error instanceof RslError && selfExplanatoryCodes.includes(error.code)
    ? error
    : new StateMachineFailedError(slot, error);

export class StateMachineRunner {
  readonly #machine: ExecutingMachine;
  readonly #reader = new BatchReader();
  readonly #plan: SlotPlan;
  readonly #dispatcher: ResultDispatcher;
  readonly #proposals: ProposalQueue;
  readonly #timer: SlotTimer | undefined;
  readonly #dueWork: DueWork;
  readonly #setsQuotas: boolean;
  readonly sessions = new SessionTable();
  readonly checksums = new ChecksumHistory();
  readonly executedSlots: ExecutedSlots;
  readonly timers: TimerMonitor;
  readonly skippedSlots: Set<Slot>;
  readonly #watchdog: SlotWatchdog | undefined;
  /** The slots up to this one have finished before, here or on a peer, and have no time limit. */
  #finishedThrough: Slot;
  readonly #skippedOffline: readonly Slot[];
  readonly stored: StoredState;
  readonly journal: OutcomeJournal;
  /** The last slot that has switched to a release that hashes the store, from one that does not. */
  #hashesStoreFrom: Slot = 0;
  #isVerifyingReplay: boolean;
  #isAwaitingSnapshot = false;
  /** True if the awaited snapshot supersedes the outcomes that this replica has recorded. */
  #overrulesOutcomes = false;
  /**
   * Slots up to this one were decided before the restart, so executing them counts as log replay.
   */
  #replayThrough: Slot = 0;
  executedThrough: Slot = 0;
  /** Replicated time: the highest timestamp of any batch executed since the last time reset. */
  timeMs = 0;
  /** The highest ballot of any executed batch. Each batch carries its leader's ballot. */
  highestBatchBallot: Ballot = zeroBallot;
  commandsExecuted = 0;
  /** The number of batches ignored because they came from a superseded leader; see `execute`. */
  voidBatches = 0;
  /** The number of batches not executed because their slots are skipped. */
  skippedBatches = 0;
  /** Why the last switch of releases failed, if this replica has executed it since its start. */
  switchFailure: string | undefined;

  constructor(
    machine: ExecutingMachine,
    self: ReplicaId,
    proposals: ProposalQueue,
    options: RunnerOptions = {},
  ) {
    const { limits = defaultLimits, onException, skip, timer } = options;
    this.#machine = machine;
    machine.releases?.activate(undefined);
    this.stored = options.stored ?? new StoredState();
    this.journal = options.journal ?? new OutcomeJournal(undefined);
    this.skippedSlots = new Set(skip);
    this.#watchdog = options.watchdog;
    const unfinishedSlot = this.#watchdog?.unfinished?.slot ?? 0;
    this.#finishedThrough = Math.max(this.journal.recordedThrough, unfinishedSlot - 1);
    this.#isVerifyingReplay = options.startsWithReplay === true;
    this.timers = new TimerMonitor(machine);
    this.#plan = new SlotPlan(this.#reader, this.sessions, this.timers.reportProgress, timer);
    this.#proposals = proposals;
    this.#timer = timer;
    this.#dueWork = options.dueWork ?? new DueWork();
    this.#setsQuotas = options.dueWork !== undefined;
    this.#dispatcher = new ResultDispatcher(self, this.#reader, this.#plan, proposals, {
      skippedSlots: this.skippedSlots,
      onException: (exception, code) => onException?.(exception, code, this.#plan),
      onRefused: options.onRefused,
    });
    this.#skippedOffline = options.skippedOffline ?? [];
    this.executedSlots = new ExecutedSlots(limits);
  }

  /** The total time spent executing slots that a restart would have to execute again. */
  get replayCostMs(): number {
    return this.stored.resumesAfterRestart ? 0 : (this.#machine.executionMs ?? 0);
  }

  /**
   * True if all members have the same running checksums, whenever they have restarted. A state on
   * disk does not execute old slots again, so it needs a release that stores the checksums.
   */
  get hasCommonChecksums(): boolean {
    return this.stored.status === 'in-memory' || this.#machine.releases?.hashesStore === true;
  }

  get settings(): GroupSettings {
    return this.#plan.settings;
  }

  /** Throws RSL_INCOMPATIBLE or RSL_RELEASE_MISSING if the machine cannot run with `settings`. */
  checkSettings(settings: GroupSettings): void {
    const problem = versionProblemOf(settings, this.#machine.version ?? 1);
    if (problem !== undefined) throw new RslError('RSL_INCOMPATIBLE', problem);
    if (settings.release?.id !== undefined) this.#releases.check(settings.release.id);
  }

  get #releases(): Releases {
    if (this.#machine.releases !== undefined) return this.#machine.releases;
    const message =
      'the data was written by a machine from defineMachine, so it may belong to another ' +
      'application. Check the data directory. If this state machine wraps that machine, give it ' +
      'the `releases` of that machine';
    throw new RslError('RSL_INCOMPATIBLE', message);
  }

  /** True while a replica replays its log at startup. */
  get isVerifyingReplay(): boolean {
    return this.#isVerifyingReplay;
  }

  onFinishedElsewhere(through: Slot): void {
    if (through > this.#finishedThrough) this.#finishedThrough = through;
  }

  endReplay(): void {
    this.#isVerifyingReplay = false;
  }

  /**
   * Suspends execution until a snapshot is installed, usually because the log no longer holds the
   * next slot. When execution resumes, the slots up to `replayThrough` are treated as log replay.
   */
  awaitSnapshot(replayThrough: Slot, { overrulesOutcomes = false } = {}): void {
    this.#isAwaitingSnapshot = true;
    this.#overrulesOutcomes = overrulesOutcomes;
    this.#replayThrough = replayThrough;
  }

  cancelSnapshotWait(): void {
    this.#isAwaitingSnapshot = false;
  }

  get isSnapshotRequested(): boolean {
    const isRequested = this.#plan.snapshotRequestedAt === this.executedThrough;
    return isRequested && !this.isMachineAheadOfExecution;
  }

  /** True until the slots that were decided before the restart have executed. */
  get isReplaying(): boolean {
    return this.#isVerifyingReplay || this.executedThrough < this.#replayThrough;
  }

  get isAwaitingSnapshot(): boolean {
    return this.#isAwaitingSnapshot;
  }

  /** True if the state machine's own durable state includes slots after `executedThrough`. */
  get isMachineAheadOfExecution(): boolean {
    return this.stored.appliedThrough > this.executedThrough;
  }

  /** The last slot whose effects the state machine's state includes. */
  get stateThrough(): Slot {
    return Math.max(this.stored.appliedThrough, this.executedThrough);
  }

  hasApplied(slot: Slot): boolean {
    return slot <= this.stateThrough;
  }

  /**
   * Continues after a snapshot of `slot`, which the state machine has already loaded. There is no
   * way to tell whether the snapshot includes a command that is in flight. Such a command is resent
   * if it has a session, which deduplicates it, and fails with RSL_OUTCOME_UNKNOWN otherwise.
   */
  install(slot: Slot, state: SnapshotExecutionState): void {
    const { timeMs, highestBatchBallot, sessions, settings, checksums } = state;
    requires(() => slot > this.executedThrough, 'executed-4: snapshots only move forward (P7)');
    const before = old(() => ({ ms: this.sessions.leaderTimeMs, ballot: this.highestBatchBallot }));
    if (this.#isAwaitingSnapshot && this.#overrulesOutcomes) this.journal.discard();
    this.#isAwaitingSnapshot = false;
    this.executedThrough = slot;
    this.timeMs = timeMs;
    this.highestBatchBallot = highestBatchBallot;
    // Set the limit first, so that it evicts none of the snapshot's results.
    this.sessions.setMemoryLimit(settings.memoryBytesMax);
    this.sessions.replaceWith(sessions);
    this.executedSlots.skipThrough(slot);
    const previous = this.settings;
    this.#plan.settings = settings;
    this.#machine.releases?.activate(settings.release?.id);
    this.switchFailure = undefined;
    // A stored state that includes the slot has not been replaced, so only its own checksums apply.
    if (slot <= this.stored.appliedThrough) this.#resumeChecksums(slot);
    else this.checksums.restart(slot, checksums);
    this.timers.reset();
    this.#proposals.onSnapshotInstalled();
    const hasSwitched = settings.release?.number !== previous.release?.number;
    if (hasSwitched && this.#machine.releases !== undefined) this.#resendCommands(previous);
    this.#proposals.setGroupSizeLimit(settings.payloadBytesMax);
    ensures(
      () =>
        this.sessions.leaderTimeMs >= before.ms &&
        compareBallots(highestBatchBallot, before.ballot) >= 0,
      'executed-5: a snapshot never lowers the session clock or the ballot (P10)',
    );
  }

  /** The replicated time at which the state machine's next timer is due, if it has one. */
  get wakeAtMs(): number | undefined {
    try {
      return this.timers.wakeAtMs;
    } catch (error) {
      throw failureOf(this.executedThrough, error);
    }
  }

  get dueCosts(): readonly DueCost[] | undefined {
    return this.#setsQuotas ? this.#dueWork.costs : undefined;
  }

  get timerBackoffMs(): number {
    return this.timers.backoffMs;
  }

  /**
   * Executes a slot. `isNew` is false during log replay.
   *
   * Each batch carries the ballot of the leader that created it. If an earlier slot held a batch
   * with a higher ballot, this batch is *void*: every replica ignores it. For example, slot 7 holds
   * a batch from ballot 2. The leader of ballot 3 then finds a leftover vote from ballot 1 in slot
   * 8, and gets that batch decided. Slot 8 is void.
   *
   * This rule makes resending safe: once a newer leader's batch has executed, the commands still
   * pending with the old leader can never execute.
   *
   * Throws StateMachineFailedError if the state machine throws, RSL_STORAGE_FAILED if its store
   * fails, RSL_INCOMPATIBLE if the slot needs other code, RSL_REPLAY_MISMATCH if the slot had other
   * outcomes before, and RSL_WRONG_STATE if the slot contradicts the state machine's stored state.
   * All of these errors are fatal.
   */
  execute(slot: Slot, value: Value, isNew: boolean): void {
    requires(() => slot === this.executedThrough + 1, 'executed-1: slots execute in order (P7)');
    requires(
      () => !this.#isAwaitingSnapshot,
      'executed-6: no slot executes while a snapshot is awaited (S6)',
    );
    const live = isNew && slot > this.#replayThrough;
    const before = old(() => ({ timeMs: this.timeMs, ballot: this.highestBatchBallot }));
    const isSkipped = this.#isSkipped(slot);
    const { settings: previousSettings, timeMs: previousTimeMs } = this;
    let isUsableBatch = false;
    try {
      isUsableBatch = valueKindOf(value) === 'batch' && this.#openBatch(value);
      if (isUsableBatch) {
        this.#watchdog?.beginSlot(slot, !live, slot > this.#finishedThrough);
        this.#processBatch(slot, value, live, previousTimeMs);
        this.#watchdog?.endSlot();
      }
    } catch (error) {
      const failure = failureOf(slot, error);
      if (failure instanceof StateMachineFailedError) this.#watchdog?.failSlot();
      else this.#watchdog?.abandonSlot();
      throw failure;
    }
    const wasApplied = slot <= this.stored.appliedThrough;
    if (wasApplied) this.#checkApplied(slot, value, isUsableBatch && live);
    if (wasApplied) this.#resumeChecksums(slot);
    else this.#addOutcomes(slot, value, isUsableBatch);
    this.executedThrough = slot;
    // Without executing a slot, a machine cannot say which of its calls have failed.
    if (wasApplied && this.#machine.takeNotes !== undefined) this.executedSlots.skipThrough(slot);
    else this.#recordExecuted(slot, isUsableBatch && !isSkipped ? value : undefined);
    ensures(
      () => this.timeMs >= before.timeMs,
      'executed-2: only a reset lowers replicated time (P10)',
      () => !isUsableBatch || !this.#plan.resetsTime,
    );
    ensures(
      () => compareBallots(this.highestBatchBallot, before.ballot) >= 0,
      'executed-3: the highest ballot of any executed batch never decreases',
    );
    if (live && isUsableBatch)
      this.#proposals.onExecuted(this.#reader.subBatches, this.#timer?.readAtMs ?? 0);
    if (live) this.#dispatcher.dispatch(isSkipped ? slotSkippedError(slot) : undefined);
    if (!isUsableBatch) return;
    if (this.#plan.switch !== undefined) this.#resendCommands(previousSettings);
    this.#proposals.setGroupSizeLimit(this.settings.payloadBytesMax);
  }

  /** The sub-batches (runs of commands) of the batch that was opened last. */
  get subBatches(): BatchReader['subBatches'] {
    return this.#reader.subBatches;
  }

  /** Returns who has sent command `i` of the batch that is executing. */
  callerOf(i: number): Caller {
    return this.#plan.callerOf(i);
  }

  #isSkipped(slot: Slot): boolean {
    return this.skippedSlots.size > 0 && this.skippedSlots.has(slot);
  }

  /** Attempts a switch of releases, and records its outcome in the settings. */
  #switch(control: Switch, isApplied: boolean, isSkipped: boolean): void {
    const { id, migratesFrom: previousId, number, version } = control;
    const plan = this.#plan;
    const { applicationVersion, release } = plan.settings;
    const releases = this.#releases;
    const hadCommonChecksums = this.hasCommonChecksums;
    let failure: string | undefined;
    if (id === release?.id) releases.activate(id);
    else if (isSkipped) failure = `an operator has skipped slot ${plan.slot}`;
    else if (!isApplied) failure = this.#runSwitch(id);
    // A stored state does not execute the slot again, but its version shows whether the migrations
    // ran. If a later switch has run them instead, that switch also corrects this guess.
    else if (version >= applicationVersion && version <= (this.stored.position.version ?? 1))
      releases.activate(id);
    else failure = 'see the log from before the restart';
    this.switchFailure = failure;
    if (!hadCommonChecksums && this.hasCommonChecksums) this.#hashesStoreFrom = plan.slot;
    // After this snapshot, no replica needs the previous release, or the one that has failed.
    if (release?.id !== undefined && release.id !== id && !isSkipped) plan.requestSnapshot();
    const { memoryBytesMax, slot } = plan;
    const { leaderTimeMs } = this.sessions;
    const hasMigrated = failure === undefined && previousId !== undefined;
    const migration = hasMigrated ? { slot, leaderTimeMs, previousId } : release?.migration;
    const attempt = { number: number + 1, slot, ...(migration && { migration }) };
    if (failure !== undefined) {
      // A skipped switch is not attempted again, because it may have crashed every member.
      const limit = !isSkipped && { failedMemoryBytesMax: memoryBytesMax };
      const failed = { ...attempt, id: release?.id, failedId: id, ...limit };
      plan.settings = { ...plan.settings, release: failed };
      return;
    }
    const next = { ...attempt, id, failedId: undefined };
    plan.settings = { ...plan.settings, applicationVersion: version, release: next };
  }

  #runSwitch(id: ReleaseId): string | undefined {
    // Nothing can interrupt a migration to warn of it, so let the followers start it now.
    this.#plan.warnOfSlowExecution?.();
    const savedBy = restoredReleaseOf(this.settings);
    return this.#releases.switchTo(id, { ...this.#copyContext(), savedBy });
  }

  /** Call after a switch. None of the pending commands can execute as they were sent. */
  #resendCommands(previous: GroupSettings): void {
    const releases = this.#releases;
    // While the group has no release, the replica's own checks the commands.
    const checkerOf = ({ release }: GroupSettings): string => release?.id ?? releases.own;
    const isSameCode = checkerOf(previous) === checkerOf(this.settings);
    const recheck = isSameCode ? undefined : (command: Uint8Array) => releases.recheck(command);
    this.#proposals.onSwitch(releaseStampOf(this.settings), recheck);
  }

  /**
   * Follows a slot that the machine applied before the start, and whose results are thus unknown.
   * Stored checksums are used at once, because unknown ones would pass for equal to any peer's.
   */
  #resumeChecksums(slot: Slot): void {
    const { appliedThrough, checksums } = this.stored;
    this.checksums.restart(checksums === undefined ? slot : appliedThrough, checksums);
  }

  /** Adds what a slot has produced to the journal and to the running checksums. */
  #addOutcomes(slot: Slot, value: Value, isUsableBatch: boolean): void {
    const hash = isUsableBatch ? this.#hashOutcomes(slot) : 0;
    this.journal.onExecuted(slot, hash, value.checksum);
    if (slot !== this.#hashesStoreFrom) this.checksums.add(value.checksum, hash);
    else this.checksums.restart(slot, this.#checksumsAfter(slot, value, hash));
  }

  /** The sums of a state on disk restart at its switch, because a member may lack the old ones. */
  #checksumsAfter(slot: Slot, { checksum }: Value, hash: number): Checksums | undefined {
    if (slot !== this.#hashesStoreFrom) return this.checksums.preview(checksum, hash);
    return { values: checksum >>> 0, outcomes: hash >>> 0 };
  }

  /** Returns the hash of what the current batch has produced. */
  #hashOutcomes(slot: Slot): number {
    if (this.#isSkipped(slot)) return skippedSlotHash;
    const { releases } = this.#machine;
    let hash = this.#dispatcher.outcomesHash;
    if (releases !== undefined) hash = mixHash(hash, releases.slotChecksum);
    // A switch may write nothing, but replicas that disagree on its outcome run different code.
    if (this.#plan.switch !== undefined)
      hash = mixHash(hash, Number(this.switchFailure === undefined));
    return hash;
  }

  /** Throws RSL_WRONG_STATE if the state machine cannot have applied this value in `slot`. */
  #checkApplied(slot: Slot, value: Value, isLiveBatch: boolean): void {
    if (isLiveBatch && this.#reader.subBatches.some(this.#dispatcher.isLocalSubBatch))
      throw this.stored.error(`cannot include slot ${slot}, whose commands are from this run`);
    if (slot === this.stored.appliedThrough)
      this.stored.confirm(value.checksum, this.#plan.version);
  }

  /** Records the slot for `Replica.executed` streams, which omit commands that did not execute. */
  #recordExecuted(slot: Slot, batch: Value | undefined): void {
    const { timeMs } = this;
    const plan = this.#plan;
    const value = plan.count === 0 ? undefined : batch;
    const notes = this.#machine.takeNotes?.();
    this.executedSlots.add({ slot, timeMs, value, positions: value && plan.positions, notes });
  }

  /** Opens a batch and applies its ballot and timestamp. Returns false if the batch is void. */
  #openBatch(value: Value): boolean {
    const reader = this.#reader;
    reader.open(value);
    const order = compareBallots(reader.ballot, this.highestBatchBallot);
    if (order < 0) {
      this.voidBatches += 1;
      return false;
    }
    if (order > 0) this.sessions.beginTerm();
    this.highestBatchBallot = reader.ballot;
    this.timeMs = Math.max(this.timeMs, reader.timestampMs);
    // Sessions expire by *leader time*, a clock that stops while the group has no leader.
    this.sessions.advanceTime(reader.leaderTimeMs);
    return true;
  }

  #processBatch(slot: Slot, value: Value, live: boolean, previousTimeMs: number): void {
    const isSkipped = this.#isSkipped(slot);
    const previousSettings = this.settings;
    this.#plan.begin(slot, this.timeMs, live);
    const { bytes, quotasStart } = this.#reader;
    this.#plan.quotas = quotasStart === 0 ? undefined : this.#dueWork.quotasOf(bytes, quotasStart);
    if (this.stored.status !== 'in-memory')
      this.#plan.history = this.stored.historyOf(slot, value.checksum);
    if (this.settings !== previousSettings) this.checkSettings(this.settings);
    const isApplied = slot <= this.stored.appliedThrough;
    if (this.#plan.resetsTime) this.#resetTime(isApplied);
    if (this.#plan.switch !== undefined) this.#switch(this.#plan.switch, isApplied, isSkipped);
    if (!isApplied) this.#dispatcher.begin(live, value.checksum, previousTimeMs);
    if (!isApplied && !isSkipped) return this.#executeBatch(slot, value);
    // Execute no commands, but still update sessions as every other replica does.
    const expired = this.sessions.expire();
    if (isApplied) return;
    this.skippedBatches += 1;
    const endedSessions = [...this.#plan.closedSessions, ...expired].map(({ id }) => id);
    const commands = this.#skippedOffline.includes(slot) ? undefined : this.#listCommands();
    const context = { ...this.#copyContext(), protocolVersion: this.#plan.protocolVersion };
    this.#machine.slotSkipped?.(endedSessions, context, commands);
  }

  #listCommands(): Uint8Array[] {
    const plan = this.#plan;
    return Array.from({ length: plan.count }, (_, i) =>
      plan.bytes.subarray(plan.start(i), plan.end(i)),
    );
  }

  #resetTime(isApplied: boolean): void {
    const previousMs = this.timeMs;
    this.timeMs = this.#reader.timestampMs;
    this.#plan.timeMs = this.timeMs;
    if (this.timeMs < previousMs && !isApplied)
      this.#machine.timeReset?.(previousMs, this.#copyContext());
  }

  /** A copy of the current slot's context, which the state machine may keep. */
  #copyContext(): SlotContext {
    const { history, live, memoryBytesMax, requestSnapshot, slot, timeMs, version } = this.#plan;
    const { quotas } = this.#plan;
    return { slot, timeMs, version, memoryBytesMax, history, live, requestSnapshot, quotas };
  }

  #executeBatch(slot: Slot, value: Value): void {
    const plan = this.#plan;
    this.#machine.execute(plan, this.#dispatcher);
    const { resultCount } = this.#dispatcher;
    if (resultCount !== plan.count) {
      const message = `the state machine pushed ${resultCount} results for ${plan.count} commands`;
      throw new StateMachineFailedError(slot, new Error(message));
    }
    plan.retainResults();
    this.commandsExecuted += plan.count;
    this.#notifySessionsEnded(plan.closedSessions);
    this.#notifySessionsEnded(this.sessions.expire());
    // A state on disk commits in `endSlot`, and a restart does not execute a committed slot again.
    // So verify the slot first, or else the restart would continue from the wrong state.
    if (slot <= this.journal.recordedThrough) this.journal.verify(slot, this.#hashOutcomes(slot));
    if (this.stored.status !== 'in-memory' && this.hasCommonChecksums) {
      const running = this.#checksumsAfter(slot, value, this.#hashOutcomes(slot));
      plan.history = this.stored.historyOf(slot, value.checksum, running);
    }
    this.#machine.endSlot?.(this.#copyContext());
    this.timers.onExecuted(plan);
    if (plan.quotas !== undefined) this.#dueWork.onExecuted(plan.timeMs, this.timers);
  }

  #notifySessionsEnded(sessions: readonly SessionState[]): void {
    for (const { id } of sessions) {
      this.#plan.warnIfSlow?.();
      this.#machine.sessionEnded?.(id, this.#copyContext());
    }
  }
}
