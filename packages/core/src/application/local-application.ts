/**
 * Executes slots on the state machine, while the engine runs the protocol. It is the engine's view
 * of this thread, so it passes whatever concerns the callers on to their `CallScheduler`.
 *
 * IDs such as (R8) refer to rules in docs/internals/protocol.md.
 */
import { isNativeError } from 'node:util/types';
import { requires } from '@rsl/contracts';
import { slotDiagnostics, type SlotMessage } from '../api/diagnostics.ts';
import type { EmitEvent } from '../api/events.ts';
import type { Application, Engine, HeapNews, ServiceEffect } from '../boundary.ts';
import { CallScheduler, type CallSchedulerHost } from '../calls/call-scheduler.ts';
import { CommandExceptionError, type RslError } from '../errors/errors.ts';
import { argumentOf, errorForLog } from '../errors/error-for-log.ts';
import { LogLimit } from '../errors/log-limit.ts';
import { recordedDivergenceError } from '../errors/recorded-divergence.ts';
import { AlarmList } from '../metrics/alarm-list.ts';
import type { Metrics } from '../metrics/metrics.ts';
import type { ReadId } from '../paxos/input.ts';
import type { OutcomesRecord } from '../paxos/log-record.ts';
import type { ReplicaId } from '../paxos/membership.ts';
import type { Slot } from '../paxos/slot.ts';
import type { Value } from '../paxos/value.ts';
import type { Heap } from '../ports/heap.ts';
import type {
  ConfigChangeService,
  SnapshotsService,
  SnapshotsServiceContext,
} from '../ports/optional-parts.ts';
import type { SlotContext } from '../ports/state-machine.ts';
import { createRunner, type CreateRunnerOptions } from './create-runner.ts';
import { HeapGuard } from './heap/heap-guard.ts';
import { SharedHeap } from './heap/shared-heap.ts';
import { LeadershipTracker } from './leadership-tracker.ts';
import { MachineMonitor, type MachineMonitorOptions } from './machine-monitor.ts';
import { LocalReplicatedState } from './replicated-state.ts';
import type { StateMachineRunner } from './state-machine-runner.ts';

export interface LocalApplicationOptions
  extends CreateRunnerOptions,
    Pick<MachineMonitorOptions, 'memoryBytesMax'> {
  /** Commands are refused while this heap, or the heap of another voter, is full. */
  readonly heap?: Heap | undefined;
  readonly snapshots?: SnapshotsService | undefined;
  readonly configChange?: ConfigChangeService | undefined;
  readonly emit: EmitEvent;
}

type ApplicationEngine = CallSchedulerHost['engine'] & Pick<Engine, 'call' | 'onSlowExecution'>;

export class LocalApplication<E extends ApplicationEngine = ApplicationEngine>
  implements Application, CallSchedulerHost
{
  readonly emit: EmitEvent;
  readonly leadership: LeadershipTracker;
  readonly metrics: Metrics;
  readonly alarms: AlarmList;
  readonly scheduler: CallScheduler;
  readonly commands: CallScheduler['commands'];
  readonly progress: StateMachineRunner;
  /** What a snapshot saves and loads. */
  readonly state: LocalReplicatedState;
  holdsAnswers = false;
  readonly engine: E;
  readonly #options: LocalApplicationOptions;
  readonly #monitor: MachineMonitor;
  #heapGuard: HeapGuard | undefined;
  readonly #sharedHeap: SharedHeap | undefined;
  readonly #counts = { commandExceptions: 0, divergences: 0 };
  readonly #exceptionLogLimit = new LogLimit({ intervalMs: 1_000 });

  /** The engine and the application call each other, so `createEngine` is called last. */
  constructor(
    options: LocalApplicationOptions,
    createEngine: (application: LocalApplication) => E,
  ) {
    const { heap, logger, metrics, stateMachine } = options;
    this.#options = options;
    this.emit = (event, payload) => {
      if ('membership' in payload) this.progress.journal.onMembership(payload.membership);
      options.emit(event, payload);
    };
    this.metrics = metrics;
    this.leadership = new LeadershipTracker(this.emit);
    const alarms = (this.alarms = new AlarmList('application', logger, this.emit));
    const scheduler = (this.scheduler = new CallScheduler(options, this, alarms));
    this.commands = scheduler.commands;
    const runner = (this.progress = createRunner(options, scheduler, {
      onSlowExecution: () => this.engine.onSlowExecution?.(),
      onException: (...details) => this.#onException(...details),
    }));
    this.#monitor = new MachineMonitor(options, { alarms, scheduler, runner });
    this.state = new LocalReplicatedState(runner, stateMachine, heap);
    this.#sharedHeap = heap && SharedHeap.of(heap);
    if (options.recordedDivergence !== undefined)
      this.setDivergence(recordedDivergenceError(options.recordedDivergence));
    this.engine = createEngine(this);
  }

  // ---- executing

  /** True while the replica loads a snapshot or waits for one. No slot may execute meanwhile. */
  get isLoading(): boolean {
    return this.state.isLoading;
  }

  get isReadable(): boolean {
    const { executedThrough, settings, stored } = this.progress;
    // A restored backup may have yet to be migrated.
    const awaitsRelease = executedThrough > 0 && settings.release?.id === undefined;
    if (awaitsRelease && this.#options.stateMachine.releases !== undefined) return false;
    return !this.isLoading && stored.status !== 'provisional';
  }

  /** Executes a decided slot. `live` is false while the log is replayed at startup. */
  execute(slot: Slot, value: Value, live = true): void {
    const { scheduler, progress } = this;
    scheduler.answers.beforeSlot(slot, this.holdsAnswers);
    this.#heapGuard?.beforeSlot(value.bytes.length);
    if (live && slotDiagnostics.hasSubscribers) this.#executeAndPublish(slot, value);
    else progress.execute(slot, value, live);
    this.#heapGuard?.afterSlot(value.bytes.length);
    if (progress.settings.release?.slot === slot) this.#monitor.logSwitch(slot);
    if (!this.isLoading) this.#monitor.update();
    if (this.isReadable) scheduler.barriers.onExecuted(slot);
    this.#options.snapshots?.onExecuted(slot, value);
  }

  #executeAndPublish(slot: Slot, value: Value): void {
    const { clock, group, self: replica } = this.#options;
    const startMs = clock.nowMs();
    const { commandsExecuted } = this.progress;
    this.progress.execute(slot, value, /* isNew */ true);
    const commands = this.progress.commandsExecuted - commandsExecuted;
    const durationMs = clock.nowMs() - startMs;
    slotDiagnostics.publish({ group, replica, slot, commands, durationMs } satisfies SlotMessage);
  }

  #onException(error: unknown, code: string, { live, slot }: SlotContext): void {
    const { clock, logger } = this.#options;
    const total = (this.#counts.commandExceptions += 1);
    const named = error instanceof CommandExceptionError ? error : undefined;
    const command = named?.command;
    if (!live || this.#exceptionLogLimit.tryLog(command, clock.nowMs()) === undefined) return;
    // Log the exception itself if it has a stack, because few loggers follow `cause`.
    const err = errorForLog(isNativeError(named?.cause) ? named.cause : error, argumentOf(error));
    logger.warn({ command, slot, code, err, total }, 'a command failed with an exception');
  }

  onSkipAgreed(slot: Slot): void {
    this.progress.skippedSlots.add(slot);
  }

  onPeerExecuted(through: Slot): void {
    this.progress.onFinishedElsewhere(through);
  }

  /** Call before the replica joins its group. */
  async onReplayEnded(): Promise<void> {
    await this.#options.stateMachine.releases?.store(this.state.migration?.previousId);
    this.#monitor.onReplayEnded();
    this.progress.endReplay();
    if (!this.isLoading) this.#monitor.update();
  }

  /** Resolves the reads that were waiting for slots that the snapshot covers. */
  onSnapshotInstalled(slot: Slot): void {
    requires(
      () => this.progress.executedThrough >= slot,
      'application-1: a snapshot is loaded before the engine continues after it (R8)',
    );
    if (!this.isLoading) this.#monitor.update();
    this.scheduler.barriers.resolveThrough(this.progress.executedThrough);
  }

  onReleaseMissing(id: string | undefined): void {
    this.#monitor.onReleaseMissing(id);
  }

  sendToService(effect: ServiceEffect): void {
    if (effect.kind === 'snapshot-request') this.#options.snapshots?.onRequest(effect.request);
    else this.#options.configChange?.onNotification(effect.notification);
  }

  /** What the snapshots service needs from the application. */
  get snapshotsContext(): Pick<SnapshotsServiceContext, 'divergence' | 'setAlarms' | 'state'> {
    return {
      state: this.state,
      divergence: () => this.scheduler.refusals.divergence,
      setAlarms: (alarms) => this.alarms.set(this.state, alarms),
    };
  }

  // ---- comparing with the other members

  get hasOutcomes(): boolean {
    return this.progress.journal.hasPending;
  }

  get outcomesThrough(): Slot {
    return this.progress.executedThrough;
  }

  takeOutcomes(): readonly OutcomesRecord[] {
    return this.progress.journal.take();
  }

  endProbation(): void {
    this.progress.journal.endProbation();
  }

  describeSlotsAfter(slot: Slot, through: Slot): string | undefined {
    return this.#options.stateMachine.releases?.describeSlotsAfter(slot, through);
  }

  setDivergence(error: RslError | undefined): void {
    const { self: member, snapshots } = this.#options;
    if ((error === undefined) === (this.scheduler.refusals.divergence === undefined)) return;
    // Acknowledge nothing more, so that the backup has every result that this replica has returned.
    this.scheduler.refuseAll('divergence', error);
    if (error === undefined) return this.alarms.set(this, []);
    this.#counts.divergences += 1;
    this.alarms.set(this, [{ kind: 'diverged', member, message: error.message }], error);
    snapshots?.onDiverged?.();
  }

  get condition(): Application['condition'] {
    const { divergence, release } = this.scheduler.refusals;
    const refusesCalls = divergence !== undefined || release !== undefined;
    return { alarms: this.alarms.active.map(({ kind }) => kind), isBlocked: false, refusesCalls };
  }

  // ---- the heap

  /** Starts to watch the heap, if there is one. Call once the engine runs. */
  guardHeap(): void {
    const { heap } = this.#options;
    if (heap === undefined || this.scheduler.refusals.closed !== undefined) return;
    this.#sharedHeap?.sessionTables.add(this.progress.sessions);
    const guard: HeapGuard = (this.#heapGuard = new HeapGuard({
      ...this.#options,
      heap,
      progress: this.progress,
      // Ignore errors: the call fails only if the replica has stopped.
      sendReport: (...args) => void this.engine.call('setHeapReport', ...args).catch(() => {}),
      setWindow: (bytes) => this.scheduler.setWindowBytes(bytes),
      onAlarmsChanged: () => {
        this.alarms.set(guard, guard.alarms);
        this.scheduler.setFullHeap(guard.refusal);
      },
    }));
    guard.start();
  }

  /** 0 unless `guardHeap` has been called. */
  get heapBytes(): number {
    return this.#heapGuard?.oldBytes ?? 0;
  }

  onHeapNews(member: ReplicaId, news: HeapNews): void {
    this.#heapGuard?.onNews(member, news);
  }

  /** Returns an error while the heap has no room for another session of `owner`. */
  sessionRefusal(owner: string | undefined): RslError | undefined {
    return this.#sharedHeap?.sessionRefusalOf(this.progress.sessions, owner);
  }

  // ---- the callers

  get isIdle(): boolean {
    return this.scheduler.isIdle;
  }

  get awaitsDecisions(): boolean {
    if (!this.scheduler.isIdle || this.progress.executedSlots.hasReaders) return true;
    return this.#options.stateMachine.hasWaitingClients === true;
  }

  get awaitedSlot(): Slot {
    return this.scheduler.answers.awaitedSlot;
  }

  releaseAnswers(through: Slot): void {
    this.scheduler.answers.release(through);
  }

  takeReadRequest(): ReadId | undefined {
    return this.scheduler.barriers.takeReadRequest();
  }

  onReadReady(read: ReadId): void {
    this.scheduler.onReadReady(read);
  }

  expire(nowMs: number): readonly ReadId[] {
    return this.scheduler.expire(nowMs);
  }

  /** Called after each iteration of the engine's loop. This class has nothing to flush. */
  onTurnEnd(): void {}

  /** The error that stopped the replica, if any. */
  get failure(): RslError | undefined {
    return this.scheduler.refusals.closed?.failure;
  }

  close(failure: RslError | undefined): void {
    if (this.scheduler.refusals.closed !== undefined) return;
    this.#heapGuard?.stop();
    this.progress.journal.close();
    this.#sharedHeap?.sessionTables.delete(this.progress.sessions);
    this.scheduler.close(failure);
    this.progress.executedSlots.close(failure);
  }

  /**
   * Returns event counts. `voids` counts the batches that were ignored because a newer leader's
   * batch came before them in the log.
   */
  counters(): Record<string, number> {
    const { commandsExecuted, skippedBatches, voidBatches } = this.progress;
    const batchCounts = { commands: commandsExecuted, skips: skippedBatches, voids: voidBatches };
    return { ...this.#counts, ...batchCounts, callsRefused: this.scheduler.refusedCount };
  }
}
