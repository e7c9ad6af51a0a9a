/**
 * Receives every command and read of a replica, and decides whether it may enter (`Refusals`), when
 * it goes on (`ProposalQueue`, `ReadBarriers`, `AnswerGate`) and when it has waited too long.
 */
import type { CallOptions, CommandList, ReadLevel, ResultListener } from '../api/api.ts';
import type { Engine } from '../boundary.ts';
import { type GroupSettings, releaseStampOf } from '../codec/group-settings.ts';
import { OverloadedError, RslError } from '../errors/errors.ts';
import { closedError } from '../errors/stopped-replica.ts';
import type { Limits } from '../limits.ts';
import type { AlarmList } from '../metrics/alarm-list.ts';
import type { Metrics } from '../metrics/metrics.ts';
import type { ReadId } from '../paxos/input.ts';
import type { ReplicaId } from '../paxos/membership.ts';
import type { Slot } from '../paxos/slot.ts';
import type { Clock } from '../ports/clock.ts';
import type { Logger } from '../ports/logger.ts';
import type { CommandCodec, StateMachine } from '../ports/state-machine.ts';
import { CommandCosts } from '../proposals/command-costs.ts';
import { commandAt, commandCountOf } from '../proposals/command-list.ts';
import type { ProposalSink } from '../proposals/proposal-api.ts';
import { deadlineError, ProposalQueue } from '../proposals/proposal-queue.ts';
import type { ProposalTag } from '../proposals/proposal-ring.ts';
import { createVersionReader } from '../proposals/version-reader.ts';
import { sessionIdOf, type SessionKey } from '../sessions/session-key.ts';
import type { SessionTable } from '../sessions/session-table.ts';
import { OverloadMonitor } from './overload-monitor.ts';
import { AnswerGate, unconfirmedText } from './reads/answer-gate.ts';
import { ReadBarriers } from './reads/read-barriers.ts';
import { Refusals } from './refusals.ts';

export interface CallSchedulerOptions {
  readonly self: ReplicaId;
  /** A random number that identifies this run of the replica. It changes with every restart. */
  readonly runId: number;
  readonly limits: Limits;
  readonly clock: Clock;
  readonly logger: Logger;
  readonly metrics: Metrics;
  readonly stateMachine: StateMachine & {
    readonly codec?: Pick<CommandCodec<never, unknown>, 'forEachCall'> | undefined;
  };
  /** Only its presence matters, for the advice about a full log. */
  readonly snapshots?: object | undefined;
}

/** The rest of the replica. The constructor of `CallScheduler` does not use it yet. */
export interface CallSchedulerHost {
  readonly engine: Pick<
    Engine,
    'describeConnections' | 'isBlockedByFullLog' | 'roundTripMs' | 'wake'
  >;
  /** False while the state machine's state is incomplete, or may come from another log. */
  readonly isReadable: boolean;
  readonly progress: {
    readonly executedThrough: Slot;
    readonly stateThrough: Slot;
    readonly sessions: SessionTable;
    readonly settings: GroupSettings;
    readonly stored: { readonly appliedThrough: Slot };
  };
}

export class CallScheduler implements ProposalSink {
  readonly refusals: Refusals;
  readonly costs: CommandCosts;
  readonly commands: ProposalQueue;
  readonly barriers: ReadBarriers;
  readonly answers: AnswerGate;
  /** See `ReplicaInternals.onNextCommand`. */
  onNextCommand: (() => void) | undefined;
  readonly #host: CallSchedulerHost;
  readonly #stateMachine: StateMachine;
  readonly #overload: OverloadMonitor;

  constructor(options: CallSchedulerOptions, host: CallSchedulerHost, alarms: AlarmList) {
    const { clock, limits, metrics, runId, self, snapshots, stateMachine } = options;
    this.#host = host;
    this.#stateMachine = stateMachine;
    const findSession = (key: SessionKey) => host.progress.sessions.find(sessionIdOf(key));
    const hasSnapshots = snapshots !== undefined;
    this.refusals = new Refusals({ stateMachine, findSession, hasSnapshots });
    this.costs = new CommandCosts(stateMachine.codec?.forEachCall?.bind(stateMachine.codec));
    this.commands = new ProposalQueue({
      self,
      runId,
      limits,
      costs: this.costs,
      clock,
      findSession,
      versionOf: createVersionReader(stateMachine),
      stampOf: stateMachine.releases && (() => releaseStampOf(host.progress.settings)),
      onSize: (bytes, bytesMax) => metrics.checkCommandSize(bytes, bytesMax),
    });
    this.#overload = new OverloadMonitor(options, alarms);
    this.barriers = new ReadBarriers(limits, (error) => this.onRefused(1, error));
    this.answers = new AnswerGate(this.commands.held, limits);
  }

  /** True if no call needs ticks. */
  get isIdle(): boolean {
    if (this.#overload.isOverloaded || this.answers.awaitedSlot > 0) return false;
    return this.commands.pending.count === 0 && this.barriers.waiterCount === 0;
  }

  get isReadable(): boolean {
    return this.#host.isReadable;
  }

  get refusedCount(): number {
    return this.#overload.refusedCount;
  }

  /** Queues the commands and returns the sequence number of the first. */
  propose(
    commands: CommandList,
    listener: ResultListener,
    deadlineMs: number,
    tag?: ProposalTag,
  ): number {
    const { engine } = this.#host;
    this.refusals.checkCommands(commands, tag, engine.isBlockedByFullLog);
    try {
      const first = this.commands.add(commands, listener, deadlineMs, tag ?? this.#tagOf(commands));
      engine.wake();
      this.onNextCommand?.();
      this.onNextCommand = undefined;
      return first;
    } catch (error) {
      if (error instanceof OverloadedError)
        this.onRefused(tag?.weight ?? commandCountOf(commands), error);
      throw error;
    }
  }

  #tagOf(commands: CommandList): ProposalTag | undefined {
    const stateMachine = this.#stateMachine;
    if (stateMachine.isUrgent === undefined || commandCountOf(commands) !== 1) return undefined;
    try {
      return stateMachine.isUrgent(commandAt(commands, 0)) ? { isUrgent: true } : undefined;
    } catch {
      return undefined;
    }
  }

  cancel(sequence: number, reason: unknown, call?: number): void {
    this.commands.pending.cancel(sequence, reason, call);
  }

  /** Returns the last executed slot once the state may be read at `level`. */
  barrier(level: ReadLevel, deadlineMs: number, { signal }: CallOptions): Slot | Promise<Slot> {
    this.refusals.checkRead();
    const { engine, isReadable, progress } = this.#host;
    if (level === 'linearizable') {
      const read = this.barriers.waitForRead(deadlineMs, signal);
      engine.wake();
      return read;
    }
    const { executedThrough, stored } = progress;
    const slot = level === 'local' ? 0 : level.atLeast;
    // A partly loaded snapshot must not be read. `executedThrough` cannot advance until the load
    // has finished, so waiting for a later slot also waits for the load. A provisional stored state
    // must not be read either, until its last slot has executed.
    const target = isReadable ? slot : Math.max(slot, executedThrough + 1, stored.appliedThrough);
    if (executedThrough >= target) return executedThrough;
    engine.wake();
    return this.barriers.waitForSlot(target, deadlineMs, signal);
  }

  /** The leader has confirmed these linearizable reads. */
  onReadReady(read: ReadId): void {
    const { isReadable, progress } = this.#host;
    // Defer the read until the state is valid. For example, a snapshot load may have begun while
    // the read was waiting in the engine.
    if (isReadable) this.barriers.onReadReady(read, progress.executedThrough);
    else this.barriers.deferRead(read);
  }

  /** See `Replica.confirm`. The last executed slot must not be released yet. */
  async confirm(deadlineMs: number, { signal }: CallOptions): Promise<void> {
    this.refusals.checkRead();
    this.#host.engine.wake();
    return this.answers.wait(this.#host.progress.stateThrough, deadlineMs, signal);
  }

  /** See `RelayLoad.onRefused`. */
  readonly onRefused = (count: number, error?: OverloadedError): void => {
    this.#overload.onRefused(count, error);
    this.#host.engine.wake();
  };

  /** Fails late and overdue calls. Returns the reads that no caller is waiting for any more. */
  expire(nowMs: number): readonly ReadId[] {
    const { answers, commands } = this;
    const { engine } = this.#host;
    // Describe the connections at most once, because thousands of calls may expire together.
    let connections: string | undefined;
    const explain = (): string =>
      (connections ??= answers.awaitedSlot > 0 ? unconfirmedText : engine.describeConnections());
    commands.window.roundTripMs = engine.roundTripMs;
    const refusedCount = commands.onTick(nowMs);
    if (refusedCount > 0) this.onRefused(refusedCount);
    this.#overload.onTick(nowMs);
    commands.pending.expire(nowMs, (mayExecute) => deadlineError(mayExecute, explain()));
    answers.expire(nowMs);
    return this.barriers.expire(nowMs, explain);
  }

  /** While `error` is set, it fails all pending and new calls. */
  refuseAll(reason: 'divergence' | 'release', error: RslError | undefined): void {
    this.refusals[reason] = error;
    if (error === undefined) return;
    const unknown = new RslError('RSL_OUTCOME_UNKNOWN', error.message, { cause: error });
    this.#rejectAll(error, (mayExecute) => (mayExecute ? unknown : error));
  }

  /** While `error` is set, it fails the unsent and new commands that a full heap cannot take. */
  setFullHeap(error: RslError | undefined): void {
    this.refusals.fullHeap = error;
    if (error === undefined) return;
    const { pending } = this.commands;
    pending.rejectEach((mayExecute, sequence) => {
      if (mayExecute) return undefined;
      const { session, sessionSequenceDelta } = pending.ring.callOf(sequence);
      const command = pending.ring.commandAt(sequence);
      const fits = this.refusals.fitsFullHeap(command, session, sequence + sessionSequenceDelta);
      return fits ? undefined : error;
    });
  }

  /** Limits the bytes in flight to what the heaps have room for. */
  setWindowBytes(bytes: number): void {
    this.commands.window.bytesMax = bytes;
    if (this.commands.hasQueued) this.#host.engine.wake();
  }

  /** Rejects new calls and unsent commands. Commands that were sent may still get their results. */
  beginClosing(): void {
    this.refusals.isClosing = true;
    const error = closedError(undefined);
    this.commands.pending.rejectEach((mayExecute) => (mayExecute ? undefined : error));
  }

  close(failure: RslError | undefined): void {
    this.refusals.closed = { failure };
    this.#rejectAll(closedError(failure), (mayExecute) => closedError(failure, mayExecute));
  }

  #rejectAll(readError: RslError, commandErrorOf: (mayExecute: boolean) => RslError): void {
    this.commands.pending.rejectEach(commandErrorOf);
    this.barriers.rejectAll(readError);
    this.answers.rejectReads(readError);
  }
}
