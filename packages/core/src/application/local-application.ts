/**
 * Runs the state machine and serves callers, while the engine runs the protocol.
 *
 * IDs such as (R8) refer to rules in docs/internals/protocol.md.
 */
import { isNativeError } from 'node:util/types';
import { requires } from '@rsl/contracts';
import type { Alarm } from '../ports/alarm.ts';
import type { CallOptions, CommandList, ResultListener } from '../api/api.ts';
import { type GroupRelease, isRetriedWith, releaseStampOf } from '../codec/group-settings.ts';
import type { RecordedOutcomes } from '../codec/recorded-outcomes.ts';
import { slotDiagnostics, type SlotMessage } from '../api/diagnostics.ts';
import { CommandExceptionError, OverloadedError, RslError } from '../errors/errors.ts';
import { argumentOf, errorForLog } from '../errors/error-for-log.ts';
import { ExceptionLogLimit } from '../errors/exception-log-limit.ts';
import { logFullError } from '../errors/log-full.ts';
import { missingReleaseError } from '../errors/missing-release.ts';
import { recordedDivergenceError } from '../errors/recorded-divergence.ts';
import type { EmitEvent } from '../api/events.ts';
import type { Limits } from '../limits.ts';
import type { ReadId } from '../paxos/input.ts';
import type { OutcomesRecord, RecordedDivergence } from '../paxos/log-record.ts';
import type { ReplicaId } from '../paxos/membership.ts';
import type { Slot } from '../paxos/slot.ts';
import type { Value } from '../paxos/value.ts';
import type { Clock } from '../ports/clock.ts';
import type { Heap } from '../ports/heap.ts';
import type {
  ConfigChangeService,
  SnapshotsService,
  SnapshotsServiceContext,
} from '../ports/optional-parts.ts';
import type { Logger } from '../ports/logger.ts';
import type { RecentOutcomes } from '../ports/recent-outcomes.ts';
import type { CommandCodec, SlotContext, StateMachine } from '../ports/state-machine.ts';
import { createVersionReader } from '../proposals/version-reader.ts';
import { describeRuntime } from '../system/runtime-text.ts';
import { AnswerGate, unconfirmedText } from './answers/answer-gate.ts';
import { closedError } from '../errors/stopped-replica.ts';
import { OutcomeJournal } from './outcome-journal.ts';
import { OverloadMonitor } from './overload-monitor.ts';
import { ReadBarriers } from './read-barriers.ts';
import type { ProposalSink } from '../proposals/proposal-api.ts';
import { StateMachineRunner } from './state-machine-runner.ts';
import type { Application, Engine, HeapNews, ServiceEffect } from '../boundary.ts';
import { HeapGuard } from './heap/heap-guard.ts';
import { SharedHeap } from './heap/shared-heap.ts';
import { CommandCosts } from '../proposals/command-costs.ts';
import { commandAt, commandCountOf } from '../proposals/command-list.ts';
import { lateCallError } from '../proposals/late-calls.ts';
import { sessionIdOf, type SessionKey } from '../sessions/session-key.ts';
import { LeadershipTracker } from './leadership-tracker.ts';
import { InstrumentedStateMachine, type Metrics } from '../metrics/metrics.ts';
import { controlMarker, type ProposalTag } from '../proposals/proposal-ring.ts';
import { deadlineError, ProposalQueue } from '../proposals/proposal-queue.ts';
import { SlotTimer } from '../proposals/slot-timer.ts';
import { type OpenedPosition, StoredState } from './stored-state.ts';
import { LocalReplicatedState } from './replicated-state.ts';

export interface LocalApplicationOptions {
  readonly group: string;
  readonly self: ReplicaId;
  /** A random number that identifies this run of the replica. It changes with every restart. */
  readonly runId: number;
  readonly limits: Limits;
  /** This replica's offer for the group's `memoryBytesMax`. */
  readonly memoryBytesMax?: number;
  /** The slots whose commands the operator has chosen to skip instead of executing. */
  readonly skip: Iterable<Slot>;
  /**
   * Set if, before the restart, this replica's state or results differed from another member's.
   * Reads and commands are rejected until the engine finds that a quorum agrees with this replica.
   */
  readonly recordedDivergence?: RecordedDivergence | undefined;
  readonly startCount?: number;
  /** What the slots in the log produced when this replica first executed them. */
  readonly outcomes?: RecordedOutcomes | undefined;
  readonly acceptMismatchAt?: Slot | undefined;
  readonly recentOutcomes?: RecentOutcomes | undefined;
  /** What the state machine's `open` has returned, if it has that method. */
  readonly position?: OpenedPosition | undefined;
  /** Commands are refused while this heap, or the heap of another voter, is full. */
  readonly heap?: Heap | undefined;
  readonly snapshots?: SnapshotsService | undefined;
  readonly configChange?: ConfigChangeService | undefined;
  readonly clock: Clock;
  readonly logger: Logger;
  readonly stateMachine: StateMachine & {
    readonly codec?: Pick<CommandCodec<never, unknown>, 'forEachCall'> | undefined;
  };
  readonly metrics: Metrics;
  readonly emit: EmitEvent;
}

type ApplicationEngine = Pick<
  Engine,
  'call' | 'describeConnections' | 'isBlockedByFullLog' | 'onSlowExecution' | 'roundTripMs' | 'wake'
>;

export class LocalApplication<E extends ApplicationEngine = ApplicationEngine>
  implements Application, ProposalSink
{
  readonly emit: EmitEvent;
  readonly leadership: LeadershipTracker;
  readonly metrics: Metrics;
  readonly costs: CommandCosts;
  /** What a snapshot saves and loads. */
  readonly state: LocalReplicatedState;
  readonly answers: AnswerGate;
  holdsAnswers = false;
  readonly engine: E;
  readonly #options: LocalApplicationOptions;
  readonly #runner: StateMachineRunner;
  readonly #proposals: ProposalQueue;
  readonly #barriers: ReadBarriers;
  readonly #overload: OverloadMonitor;
  #heapGuard: HeapGuard | undefined;
  readonly #sharedHeap: SharedHeap | undefined;
  /** The error for all calls, while the engine has found that the state may be wrong. */
  #divergence: RslError | undefined;
  #snapshotAlarms: readonly Alarm[] = [];
  readonly #counts = { commandExceptions: 0, divergences: 0 };
  readonly #exceptionLogLimit = new ExceptionLogLimit();
  /** The state machine's own alarms and `timer-stuck`, and the inputs that they were made from. */
  #machineAlarms: readonly Alarm[] = [];
  #alarmsLastRead: StateMachine['alarms'];
  #wasTimerStuck = false;
  #releaseAtStart: GroupRelease | undefined;
  #releaseLastRead: GroupRelease | undefined;
  /** Set while this replica lacks the group's release, or the group's first release has failed. */
  #releaseError: RslError | undefined;
  #isReleaseMissing = false;
  #isClosing = false;
  /** Set once the replica has stopped. `failure` is undefined after a normal close. */
  #closed: { readonly failure: RslError | undefined } | undefined;

  /** The engine and the application call each other, so `createEngine` is called last. */
  constructor(
    options: LocalApplicationOptions,
    createEngine: (application: LocalApplication) => E,
  ) {
    const { self, runId, limits, skip, clock, heap, stateMachine, metrics } = options;
    this.#options = options;
    this.emit = (event, payload) => {
      if ('membership' in payload) this.#runner.journal.onMembership(payload.membership);
      options.emit(event, payload);
    };
    this.metrics = metrics;
    this.leadership = new LeadershipTracker(this.emit);
    this.costs = new CommandCosts(stateMachine.codec?.forEachCall?.bind(stateMachine.codec));
    this.#proposals = new ProposalQueue({
      self,
      runId,
      limits,
      costs: this.costs,
      clock,
      findSession: (key) => this.#runner.sessions.find(sessionIdOf(key)),
      versionOf: createVersionReader(stateMachine),
      stampOf: stateMachine.releases && (() => releaseStampOf(this.#runner.settings)),
      onSize: (bytes, bytesMax) => metrics.checkCommandSize(bytes, bytesMax),
    });
    this.#overload = new OverloadMonitor(options, () => this.#reportAlarms());
    this.#barriers = new ReadBarriers(limits, (error) => this.onRefused(1, error));
    this.answers = new AnswerGate(this.#proposals.held, limits);
    const timer = new SlotTimer(clock, this.costs, () => this.engine.onSlowExecution?.());
    const instrumented = new InstrumentedStateMachine(stateMachine, clock, metrics, timer);
    this.#runner = new StateMachineRunner(instrumented, self, this.#proposals, {
      skip,
      limits,
      stored: new StoredState(options.group, options.position),
      journal: createJournal(options),
      watchdog: stateMachine.watchdog,
      startsWithReplay: true,
      timer,
      onException: (...details) => this.#onException(...details),
    });
    instrumented.subBatches = () => this.#runner.subBatches;
    this.state = new LocalReplicatedState(this.#runner, stateMachine, heap);
    this.#sharedHeap = heap && SharedHeap.of(heap);
    if (options.recordedDivergence !== undefined)
      this.setDivergence(recordedDivergenceError(options.recordedDivergence));
    this.engine = createEngine(this);
  }

  get progress(): StateMachineRunner {
    return this.#runner;
  }

  get commands(): ProposalQueue {
    return this.#proposals;
  }

  get freeWeight(): number {
    return this.#proposals.pending.freeWeight;
  }

  get pending(): { readonly commands: number; readonly bytes: number } {
    return { commands: this.#proposals.pending.count, bytes: this.#proposals.pending.bytes };
  }

  /** True while the replica loads a snapshot or waits for one. No slot may execute meanwhile. */
  get isLoading(): boolean {
    return this.state.isLoading;
  }

  /** False while the state machine's state is incomplete, or may come from another log. */
  get isReadable(): boolean {
    const { executedThrough, settings, stored } = this.#runner;
    // A restored backup may have yet to be migrated.
    const awaitsRelease = executedThrough > 0 && settings.release?.id === undefined;
    if (awaitsRelease && this.#options.stateMachine.releases !== undefined) return false;
    return !this.isLoading && stored.status !== 'provisional';
  }

  /** The error that stopped the replica, if any. */
  get failure(): RslError | undefined {
    return this.#closed?.failure;
  }

  get isIdle(): boolean {
    if (this.#overload.isOverloaded || this.answers.awaitedSlot > 0) return false;
    return this.#proposals.pending.count === 0 && this.#barriers.waiterCount === 0;
  }

  get awaitsDecisions(): boolean {
    if (!this.isIdle || this.#runner.executedSlots.hasReaders) return true;
    return this.#options.stateMachine.hasWaitingClients === true;
  }

  /** Queues the commands and returns the sequence number of the first. */
  propose(
    commands: CommandList,
    listener: ResultListener,
    deadlineMs: number,
    tag?: ProposalTag,
  ): number {
    this.throwIfClosed();
    // The library's own control commands are allowed even after a divergence.
    if (tag?.session !== controlMarker) this.throwIfDiverged();
    if (this.#releaseError !== undefined) throw this.#releaseError;
    const refusal = this.#heapGuard?.refusal;
    if (refusal !== undefined && !this.#areAllAllowedWhileFull(commands, tag)) throw refusal;
    if (this.engine.isBlockedByFullLog) throw logFullError(this.#options.snapshots !== undefined);
    try {
      const first = this.#proposals.add(
        commands,
        listener,
        deadlineMs,
        tag ?? this.#tagOf(commands),
      );
      this.engine.wake();
      return first;
    } catch (error) {
      if (error instanceof OverloadedError)
        this.onRefused(tag?.weight ?? commandCountOf(commands), error);
      throw error;
    }
  }

  #tagOf(commands: CommandList): ProposalTag | undefined {
    const { stateMachine } = this.#options;
    if (stateMachine.isUrgent === undefined || commandCountOf(commands) !== 1) return undefined;
    try {
      return stateMachine.isUrgent(commandAt(commands, 0)) ? { isUrgent: true } : undefined;
    } catch {
      return undefined;
    }
  }

  /** Starts to watch the heap, if there is one. Call once the engine runs. */
  guardHeap(): void {
    const { heap } = this.#options;
    if (heap === undefined || this.#closed !== undefined) return;
    this.#sharedHeap?.sessionTables.add(this.#runner.sessions);
    this.#heapGuard = new HeapGuard({
      ...this.#options,
      heap,
      progress: this.#runner,
      // Ignore errors: the call fails only if the replica has stopped.
      sendReport: (...args) => void this.engine.call('setHeapReport', ...args).catch(() => {}),
      setWindow: (bytes) => {
        this.#proposals.window.bytesMax = bytes;
        if (this.#proposals.pending.queuedCount > 0) this.engine.wake();
      },
      onAlarmsChanged: () => {
        this.#reportAlarms();
        this.#refuseQueuedCommands();
      },
    });
    this.#heapGuard.start();
  }

  /** 0 unless `guardHeap` has been called. */
  get heapBytes(): number {
    return this.#heapGuard?.oldBytes ?? 0;
  }

  onHeapNews(member: ReplicaId, news: HeapNews): void {
    this.#heapGuard?.onNews(member, news);
  }

  #areAllAllowedWhileFull(commands: CommandList, tag: ProposalTag | undefined): boolean {
    for (let i = 0, count = commandCountOf(commands); i < count; i += 1) {
      const sequence = (tag?.firstSessionSequence ?? 0) + i;
      if (!this.#isAllowedWhileFull(commandAt(commands, i), tag?.session, sequence)) return false;
    }
    return true;
  }

  /** True for the library's own commands, retries that only get a result, and freeing commands. */
  #isAllowedWhileFull(
    command: Uint8Array,
    session: ProposalTag['session'],
    sequence: number,
  ): boolean {
    if (session === controlMarker) return true;
    if (session !== undefined && this.#hasExecuted(session, sequence)) return true;
    try {
      return this.#options.stateMachine.freesMemory?.(command) === true;
    } catch {
      return false;
    }
  }

  #hasExecuted(session: SessionKey, sequence: number): boolean {
    const status = this.#runner.sessions.find(sessionIdOf(session))?.statusOf(sequence);
    return status === 'executed' || status === 'gone';
  }

  /** Returns the error for this command of a session if it does not free memory, if any. */
  heapRefusalOf(session: SessionKey, sequence: number): RslError | undefined {
    const refusal = this.#heapGuard?.refusal;
    return refusal === undefined || this.#hasExecuted(session, sequence) ? undefined : refusal;
  }

  /** Returns an error while the heap has no room for another session of `owner`. */
  sessionRefusal(owner: string | undefined): RslError | undefined {
    return this.#sharedHeap?.sessionRefusalOf(this.#runner.sessions, owner);
  }

  #refuseQueuedCommands(): void {
    const refusal = this.#heapGuard?.refusal;
    if (refusal === undefined) return;
    const { pending } = this.#proposals;
    pending.rejectEach((mayExecute, sequence) => {
      const { session, sessionSequenceDelta } = pending.ring.callOf(sequence);
      const command = pending.ring.commandAt(sequence);
      const isKept =
        mayExecute || this.#isAllowedWhileFull(command, session, sequence + sessionSequenceDelta);
      return isKept ? undefined : refusal;
    });
  }

  /** Records that `count` calls were refused with `error`, here or by a client of this replica. */
  onRefused(count: number, error: OverloadedError): void {
    this.#overload.onRefused(count, error);
    this.engine.wake();
  }

  cancel(sequence: number, reason: unknown, call?: number): void {
    this.#proposals.pending.cancel(sequence, reason, call);
  }

  /** Resolves when reading the local state machine is linearizable. */
  barrier(deadlineMs: number, options: CallOptions): Promise<Slot> {
    this.throwIfClosed();
    const promise = this.#barriers.waitForRead(deadlineMs, options.signal);
    this.engine.wake();
    return promise;
  }

  /** Waits until the local state machine has executed `slot`. This works without a leader. */
  async barrierAtLeast(slot: Slot, deadlineMs: number, options: CallOptions): Promise<Slot> {
    this.throwIfClosed();
    const { executedThrough } = this.#runner;
    // A partly loaded snapshot must not be read. `executedThrough` cannot advance until the load
    // has finished, so waiting for a later slot also waits for the load. A provisional stored state
    // must not be read either, until its last slot has executed.
    const readableAt = Math.max(executedThrough + 1, this.#runner.stored.appliedThrough);
    const target = this.isReadable ? slot : Math.max(slot, readableAt);
    if (executedThrough >= target) return executedThrough;
    this.engine.wake();
    return this.#barriers.waitForSlot(target, deadlineMs, options.signal);
  }

  /** See `Replica.confirm`. The last executed slot must not be released yet. */
  async confirm(deadlineMs: number, { signal }: CallOptions): Promise<void> {
    this.throwIfClosed();
    this.throwIfDiverged();
    this.engine.wake();
    return this.answers.wait(this.#runner.stateThrough, deadlineMs, signal);
  }

  get awaitedSlot(): Slot {
    return this.answers.awaitedSlot;
  }

  releaseAnswers(through: Slot): void {
    this.answers.release(through);
  }

  endProbation(): void {
    this.#runner.journal.endProbation();
  }

  throwIfClosed(): void {
    if (this.#closed !== undefined) throw closedError(this.#closed.failure);
    if (this.#isClosing) throw closedError(undefined);
  }

  /**
   * Throws if this replica's state may have diverged, or no release can run on it. Commands are
   * rejected as well as reads, because their results also expose the state.
   */
  throwIfDiverged(): void {
    if (this.#divergence !== undefined) throw this.#divergence;
    if (this.#releaseError !== undefined) throw this.#releaseError;
  }

  setDivergence(error: RslError | undefined): void {
    const { logger, self: member } = this.#options;
    if ((error === undefined) === (this.#divergence === undefined)) return;
    this.#divergence = error;
    if (error === undefined) {
      logger.info({ alarm: 'diverged', member }, 'alarm ended');
      return this.#reportAlarms();
    }
    this.#counts.divergences += 1;
    logger.error({ alarm: 'diverged', member, code: error.code, err: error }, error.message);
    // Acknowledge nothing more, so that the backup has every result that this replica has returned.
    this.#rejectCalls(error);
    this.#options.snapshots?.onDiverged?.();
    this.#reportAlarms();
  }

  #reportAlarms(): void {
    this.emit('alarms', { side: 'application', alarms: this.alarms });
  }

  get alarms(): readonly Alarm[] {
    const error = this.#divergence;
    const member = this.#options.self;
    const otherAlarms = [...this.#snapshotAlarms, ...this.#machineAlarms];
    otherAlarms.push(...(this.#heapGuard?.alarms ?? []), ...this.#overload.alarms);
    if (error === undefined) return otherAlarms;
    return [{ kind: 'diverged', member, message: error.message }, ...otherAlarms];
  }

  get condition(): Application['condition'] {
    const refusesCalls = this.#divergence !== undefined || this.#releaseError !== undefined;
    return { alarms: this.alarms.map(({ kind }) => kind), isBlocked: false, refusesCalls };
  }

  /** What the snapshots service needs from the application. */
  get snapshotsContext(): Pick<SnapshotsServiceContext, 'divergence' | 'setAlarms' | 'state'> {
    return {
      state: this.state,
      divergence: () => this.#divergence,
      setAlarms: (alarms) => {
        this.#snapshotAlarms = alarms;
        this.#reportAlarms();
      },
    };
  }

  #onException(error: unknown, code: string, { live, slot }: SlotContext): void {
    const { clock, logger } = this.#options;
    const total = (this.#counts.commandExceptions += 1);
    const named = error instanceof CommandExceptionError ? error : undefined;
    const command = named?.command;
    if (!live || !this.#exceptionLogLimit.tryLog(command, clock.nowMs())) return;
    // Log the exception itself if it has a stack, because few loggers follow `cause`.
    const err = errorForLog(isNativeError(named?.cause) ? named.cause : error, argumentOf(error));
    logger.warn({ command, slot, code, err, total }, 'a command failed with an exception');
  }

  /** Executes a decided slot. `live` is false while the log is replayed at startup. */
  execute(slot: Slot, value: Value, live = true): void {
    this.answers.beforeSlot(slot, this.holdsAnswers);
    this.#heapGuard?.beforeSlot(value.bytes.length);
    if (live && slotDiagnostics.hasSubscribers) this.#executeAndPublish(slot, value);
    else this.#runner.execute(slot, value, live);
    this.#heapGuard?.afterSlot(value.bytes.length);
    if (this.#runner.settings.release?.slot === slot) this.#logSwitch(slot);
    this.#updateMachineAlarms();
    if (this.isReadable) this.#barriers.onExecuted(slot);
    this.#options.snapshots?.onExecuted(slot, value);
  }

  onSkipAgreed(slot: Slot): void {
    this.#runner.skippedSlots.add(slot);
  }

  onPeerExecuted(through: Slot): void {
    this.#runner.onFinishedElsewhere(through);
  }

  #logSwitch(slot: Slot): void {
    const { logger, stateMachine } = this.#options;
    const { settings, stored, switchFailure } = this.#runner;
    if (switchFailure !== undefined || slot <= stored.appliedThrough) return;
    const { applicationVersion: version, release } = settings;
    if (release?.migration?.slot === slot) logger.info({ slot, version }, 'migrated the state');
    const fields = stateMachine.releases?.unusedFields ?? [];
    if (fields.length === 0) return;
    const message =
      'the state has data in fields that state() no longer has; the data is kept, so if a field ' +
      'was renamed, merge it into the new one in a migration';
    logger.warn({ slot, release: release?.id, fields }, message);
  }

  #updateMachineAlarms(): void {
    const { isReplaying, settings, switchFailure, timers } = this.#runner;
    // A replay passes through old states, whose alarms may have ended long ago.
    if (isReplaying || this.isLoading) return;
    const { logger, self: member, stateMachine } = this.#options;
    const own = stateMachine.alarms;
    const isSame = own === this.#alarmsLastRead && timers.isStuck === this.#wasTimerStuck;
    if (isSame && settings.release === this.#releaseLastRead) return;
    this.#releaseLastRead = settings.release;
    this.#alarmsLastRead = own;
    this.#wasTimerStuck = timers.isStuck;
    const previous = this.#machineAlarms;
    const alarms = (own ?? []).map((alarm): Alarm => ({ ...alarm, member }));
    if (timers.isStuck)
      alarms.push({ kind: 'timer-stuck', member, message: timers.describeProblem() });
    const { release } = settings;
    // Raise no alarm on a member that has restarted with yet another release, such as the fix.
    const isAffected = [release?.id, release?.failedId].includes(stateMachine.releases?.own);
    const failure = isAffected && release?.failedId && describeFailure(release, switchFailure);
    if (failure) alarms.push({ kind: 'release-failed', message: failure });
    // After a restart with a larger heap, calls wait for the next attempt.
    const awaitsRetry =
      release === this.#releaseAtStart && isRetriedWith(release, this.#options.memoryBytesMax ?? 0);
    const isStopped = failure && release.id === undefined && !awaitsRetry;
    if (!this.#isReleaseMissing)
      this.#setReleaseError(isStopped ? new RslError('RSL_UPGRADE_FAILED', failure) : undefined);
    this.#machineAlarms = alarms;
    for (const { kind, message } of withoutKindsOf(alarms, previous))
      logger.warn({ alarm: kind, member }, message);
    for (const { kind } of withoutKindsOf(previous, alarms))
      logger.info({ alarm: kind, member }, 'alarm ended');
    this.#reportAlarms();
  }

  #executeAndPublish(slot: Slot, value: Value): void {
    const { clock, group, self: replica } = this.#options;
    const startMs = clock.nowMs();
    const { commandsExecuted } = this.#runner;
    this.#runner.execute(slot, value, /* isNew */ true);
    const commands = this.#runner.commandsExecuted - commandsExecuted;
    const durationMs = clock.nowMs() - startMs;
    slotDiagnostics.publish({ group, replica, slot, commands, durationMs } satisfies SlotMessage);
  }

  /** Call before the replica joins its group. */
  async onReplayEnded(): Promise<void> {
    await this.#options.stateMachine.releases?.store(this.state.migration?.previousId);
    this.#releaseAtStart = this.#runner.settings.release;
    this.#runner.endReplay();
    this.#updateMachineAlarms();
  }

  onReleaseMissing(id: string | undefined): void {
    this.#isReleaseMissing = id !== undefined;
    this.#setReleaseError(id === undefined ? undefined : missingReleaseError(id));
  }

  #setReleaseError(error: RslError | undefined): void {
    this.#releaseError = error;
    if (error !== undefined) this.#rejectCalls(error);
  }

  #rejectCalls(error: RslError): void {
    const unknown = new RslError('RSL_OUTCOME_UNKNOWN', error.message, { cause: error });
    this.#proposals.pending.rejectEach((mayExecute) => (mayExecute ? unknown : error));
    this.#barriers.rejectAll(error);
    this.answers.rejectReads(error);
  }

  describeSlotsAfter(slot: Slot, through: Slot): string | undefined {
    return this.#options.stateMachine.releases?.describeSlotsAfter(slot, through);
  }

  get hasOutcomes(): boolean {
    return this.#runner.journal.hasPending;
  }

  get outcomesThrough(): Slot {
    return this.#runner.executedThrough;
  }

  takeOutcomes(): readonly OutcomesRecord[] {
    return this.#runner.journal.take();
  }

  sendToService(effect: ServiceEffect): void {
    if (effect.kind === 'snapshot-request') this.#options.snapshots?.onRequest(effect.request);
    else this.#options.configChange?.onNotification(effect.notification);
  }

  /** Resolves the reads that were waiting for slots that the snapshot covers. */
  onSnapshotInstalled(slot: Slot): void {
    requires(
      () => this.#runner.executedThrough >= slot,
      'application-1: a snapshot is loaded before the engine continues after it (R8)',
    );
    this.#updateMachineAlarms();
    this.#barriers.resolveThrough(this.#runner.executedThrough);
  }

  takeReadRequest(): ReadId | undefined {
    return this.#barriers.takeReadRequest();
  }

  onReadReady(read: ReadId): void {
    // Defer the read until the state is valid. For example, a snapshot load may have begun while
    // the read was waiting in the engine.
    if (!this.isReadable) this.#barriers.deferRead(read);
    else this.#barriers.onReadReady(read, this.#runner.executedThrough);
  }

  expire(nowMs: number): readonly ReadId[] {
    // Describe the connections at most once, because thousands of calls may expire together.
    let connections: string | undefined;
    const explain = (): string =>
      (connections ??= this.awaitedSlot > 0 ? unconfirmedText : this.engine.describeConnections());
    this.#proposals.window.roundTripMs = this.engine.roundTripMs;
    const refusedCount = this.#proposals.onTick(nowMs);
    if (refusedCount > 0) this.onRefused(refusedCount, lateCallError());
    this.#overload.onTick(nowMs);
    this.#proposals.pending.expire(nowMs, (mayExecute) => deadlineError(mayExecute, explain()));
    this.answers.expire(nowMs);
    return this.#barriers.expire(nowMs, explain);
  }

  /** Called after each iteration of the engine's loop. This class has nothing to flush. */
  onTurnEnd(): void {}

  /** Rejects new calls and unsent commands. Commands that were sent may still get their results. */
  beginClosing(): void {
    this.#isClosing = true;
    const error = closedError(undefined);
    this.#proposals.pending.rejectEach((mayExecute) => (mayExecute ? undefined : error));
  }

  close(failure: RslError | undefined): void {
    if (this.#closed !== undefined) return;
    this.#closed = { failure };
    this.#heapGuard?.stop();
    this.#runner.journal.close();
    this.#sharedHeap?.sessionTables.delete(this.#runner.sessions);
    this.#proposals.pending.rejectEach((mayExecute) => closedError(failure, mayExecute));
    this.#barriers.rejectAll(closedError(failure));
    this.answers.rejectReads(closedError(failure));
    this.#runner.executedSlots.close(failure);
  }

  /**
   * Returns event counts. `voids` counts the batches that were ignored because a newer leader's
   * batch came before them in the log.
   */
  counters(): Record<string, number> {
    const { commandsExecuted, skippedBatches, voidBatches } = this.#runner;
    const batchCounts = { commands: commandsExecuted, skips: skippedBatches, voids: voidBatches };
    return { ...this.#counts, ...batchCounts, callsRefused: this.#overload.refusedCount };
  }
}

const withoutKindsOf = (alarms: readonly Alarm[], others: readonly Alarm[]): readonly Alarm[] =>
  alarms.filter(({ kind }) => !others.some((other) => other.kind === kind));

const describeFailure = ({ failedId, id, slot }: GroupRelease, reason = "see the members' logs") =>
  `the switch to release ${failedId} failed in slot ${slot}, and was undone: ${reason}. The ` +
  `group ${id === undefined ? 'cannot run' : `still runs release ${id}`}; deploy corrected code`;

function createJournal(options: LocalApplicationOptions): OutcomeJournal {
  const { acceptMismatchAt, logger, outcomes, recordedDivergence, stateMachine } = options;
  const journal = new OutcomeJournal(stateMachine.releases, {
    recorded: outcomes,
    isRestart: (options.startCount ?? 0) > 0,
    recent: options.recentOutcomes,
    runtime: describeRuntime(stateMachine.runtimeParts),
    unfinishedSlot: stateMachine.watchdog?.unfinished?.slot,
    divergence: recordedDivergence,
    acceptMismatchAt,
    onMismatchAccepted: ({ code, slot }) =>
      logger.warn({ code, slot }, 'accepting a replay that differs from the original execution'),
  });
  // A quorum verifies the replay of an outvoted replica. Any other keeps its records, or else a
  // restart of all members could make them agree on results that no caller has received.
  if (recordedDivergence?.isOutvoted === true) journal.discard();
  return journal;
}
