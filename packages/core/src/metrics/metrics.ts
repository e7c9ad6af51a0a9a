/**
 * Records latencies and batch sizes, and publishes those of slots as spans. Reading the clock is
 * costly, so some measurements use the cached `nowMs`. A *turn* is one pass of the protocol's loop,
 * and a *tick* is one firing of the replica's periodic timer.
 */
import type { DiagnosticSource } from '../api/diagnostics.ts';
import type { ReplicaHistograms, ReplicaMetrics } from '../api/replica-metrics.ts';
import { publishSpan, type Span, spanChannel } from '../api/spans.ts';
import type { SubBatchHeader } from '../codec/sub-batch.ts';
import type { LogRecord } from '../paxos/log-record.ts';
import type { Slot } from '../paxos/slot.ts';
import type { Clock } from '../ports/clock.ts';
import type { LogStore } from '../ports/log-store.ts';
import type { Batch, BatchResults, SlotContext, StateMachine } from '../ports/state-machine.ts';
import { type SessionId, sessionIdOf } from '../sessions/session-key.ts';
import { Histogram } from './histogram.ts';
import type { SlowWarnings } from './slow-warnings.ts';

/** Command latency is measured for one in every `commandsPerSample` commands. */
export const commandsPerSample = 64;

export class Metrics {
  readonly #clock: Clock;
  readonly #warnings: SlowWarnings;
  readonly #source: DiagnosticSource | undefined;
  readonly #histograms = {
    commandUs: new Histogram(),
    decideUs: new Histogram(),
    appendUs: new Histogram(),
    logReadUs: new Histogram(),
    logReadBytes: new Histogram(),
    executeUs: new Histogram(),
    turnUs: new Histogram(),
    turnDelayUs: new Histogram(),
    batchCommands: new Histogram(),
    batchBytes: new Histogram(),
  };
  readonly #proposalTimes: ProposalTimes;
  #tickMs: number;
  /** A cached clock reading, which `LocalEngine` updates before each input to the protocol. */
  nowMs = 0;
  /** When the last tick fired. Starts at infinity, so that the first tick is never late. */
  #lastTickMs = Infinity;
  #turnStartedMs = 0;
  #tickDelayMs = 0;
  /** The number of commands to skip before the next sample. */
  #commandsUntilSample = 0;
  #pendingAppends = 0;
  /** When the log last made progress: it completed an append, or started one after being idle. */
  #logProgressMs = 0;
  #resetAtMs: number;

  /** Without a `source`, no spans are published. */
  constructor(
    clock: Clock,
    warnings: SlowWarnings,
    slotsInFlightMax: number,
    tickMs: number,
    source?: DiagnosticSource,
  ) {
    this.#source = source;
    this.#clock = clock;
    this.#warnings = warnings;
    this.#proposalTimes = new ProposalTimes(slotsInFlightMax);
    this.#tickMs = tickMs;
    this.nowMs = clock.nowMs();
    this.#resetAtMs = this.nowMs;
  }

  /**
   * Starts timing a call that submits `count` commands. Returns undefined if none of the commands
   * is due to be sampled.
   */
  sample(count: number): CommandSample | undefined {
    if (this.#commandsUntilSample >= count) {
      this.#commandsUntilSample -= count;
      return undefined;
    }
    const first = this.#commandsUntilSample;
    const commandsAfterLastSample = (count - 1 - first) % commandsPerSample;
    this.#commandsUntilSample = commandsPerSample - 1 - commandsAfterLastSample;
    return new CommandSample(first, this.#clock, this.#histograms.commandUs);
  }

  onProposed(slot: Slot): void {
    this.#proposalTimes.add(slot, this.nowMs);
  }

  onDecided(slot: Slot): void {
    const proposedAtMs = this.#proposalTimes.take(slot);
    if (proposedAtMs !== undefined)
      this.#histograms.decideUs.record(1_000 * (this.nowMs - proposedAtMs));
    if (spanChannel.hasSubscribers) this.#publish({ step: 'decide', slot }, proposedAtMs);
  }

  /** Publishes a span that ends now. Without `startedMs`, it also starts now. */
  #publish(span: Span, startedMs: number | undefined): void {
    const durationMs = startedMs === undefined ? 0 : this.#clock.nowMs() - startedMs;
    if (this.#source !== undefined) publishSpan(this.#source, span, durationMs);
  }

  /** Publishes the span of a durable append, if it holds votes. */
  publishAppend(startedMs: number, records: readonly LogRecord[]): void {
    const slots = records.flatMap((record) => (record.kind === 'vote' ? record.slot : []));
    if (slots.length > 0) this.#publish({ step: 'append', slots }, startedMs);
  }

  publishExecution(
    startedMs: number,
    slot: Slot,
    calls: number,
    subBatches: readonly SubBatchHeader[],
  ): void {
    const runs = subBatches.flatMap(({ count, session }) =>
      session ? { session: sessionIdOf(session), firstSequence: session.firstSequence, count } : [],
    );
    this.#publish({ step: 'execute', slot, calls, runs }, startedMs);
  }

  /** Stops measuring the slots in flight, since another leader may decide them. */
  onLeadershipLost(): void {
    this.#proposalTimes.clear();
  }

  /** Returns the start time to pass to `onAppendEnd`. */
  onAppendStart(): number {
    if (this.#pendingAppends === 0) this.#logProgressMs = this.nowMs;
    this.#pendingAppends += 1;
    return this.nowMs;
  }

  onAppendEnd(startedMs: number, records: number, bytes: number): void {
    const nowMs = this.#clock.nowMs();
    this.#pendingAppends -= 1;
    this.#logProgressMs = nowMs;
    // An empty append writes nothing; it only waits for earlier appends.
    if (records === 0) return;
    this.#histograms.appendUs.record(1_000 * (nowMs - startedMs));
    this.#warnings.checkAppend(nowMs - startedMs, bytes);
  }

  /** Returns a view of `log` that records the duration and size of each read that succeeds. */
  measureReads(log: Pick<LogStore, 'read'>): Pick<LogStore, 'read'> {
    return {
      read: (from, through, bytesMax) => {
        const startedMs = this.#clock.nowMs();
        const reading = log.read(from, through, bytesMax);
        reading.then(
          (stored) => {
            this.#histograms.logReadUs.record(1_000 * (this.#clock.nowMs() - startedMs));
            this.#histograms.logReadBytes.record(
              stored.reduce((sum, s) => sum + s.value.bytes.length, 0),
            );
          },
          () => {}, // The caller handles the failure.
        );
        return reading;
      },
    };
  }

  /** Warns if a command is close to the limit at which it would be refused. */
  checkCommandSize(bytes: number, bytesMax: number): void {
    this.#warnings.checkCommandSize(bytes, bytesMax);
  }

  onExecuted(slot: Slot, ms: number, commands: number, bytes: number): void {
    this.#histograms.executeUs.record(1_000 * ms);
    this.#warnings.checkExecute(slot, ms);
    if (commands === 0) return;
    this.#histograms.batchCommands.record(commands);
    this.#histograms.batchBytes.record(bytes);
  }

  /** Called when the tick timer fires. The timer's lateness is a measure of event loop delay. */
  onTick(): void {
    const nowMs = this.#clock.nowMs();
    this.#tickDelayMs = Math.max(0, nowMs - this.#lastTickMs - this.#tickMs);
    this.#lastTickMs = nowMs;
  }

  /** Called when the tick timer is restarted. Time before the restart does not count as delay. */
  onTimerSet(periodMs: number): void {
    this.#tickMs = periodMs;
    if (this.#lastTickMs !== Infinity) this.#lastTickMs = this.#clock.nowMs();
  }

  /** Starts timing a turn. The engine calls this only for turns that handle a tick. */
  onTurnStart(nowMs: number): void {
    this.#turnStartedMs = nowMs;
    // The delay has two parts: how late the timer fired, and how long the tick has waited since.
    this.#tickDelayMs += nowMs - this.#lastTickMs;
    this.#histograms.turnDelayUs.record(1_000 * this.#tickDelayMs);
    // Warn about a stalled log without waiting for the append, which may never complete.
    if (this.#pendingAppends > 0) this.#warnings.checkPendingAppend(nowMs - this.#logProgressMs);
  }

  onTurnEnd(): void {
    const tookMs = this.#clock.nowMs() - this.#turnStartedMs;
    this.#histograms.turnUs.record(1_000 * tookMs);
    this.#warnings.checkTurn(this.#tickDelayMs, tookMs);
  }

  snapshot(counters: Readonly<Record<string, number>>, reset: boolean): ReplicaMetrics {
    const nowMs = this.#clock.nowMs();
    const distributions = this.#readAll((histogram) => histogram.distribution());
    const elapsedMs = nowMs - this.#resetAtMs;
    if (reset) {
      for (const histogram of Object.values(this.#histograms)) histogram.reset();
      this.#resetAtMs = nowMs;
    }
    return { elapsedMs, counters, ...distributions };
  }

  totals(): ReplicaHistograms {
    return this.#readAll((histogram) => histogram.totals());
  }

  #readAll<T>(read: (histogram: Histogram) => T): Record<keyof ReplicaHistograms, T> {
    const entries = Object.entries(this.#histograms).map(([name, each]) => [name, read(each)]);
    return Object.fromEntries(entries) as Record<keyof ReplicaHistograms, T>;
  }
}

/** Times the sampled commands of one call: the one at index `first`, and every 64th after it. */
export class CommandSample {
  readonly #first: number;
  readonly #clock: Clock;
  readonly #latencyUs: Histogram;
  readonly #calledAtMs: number;

  constructor(first: number, clock: Clock, latencyUs: Histogram) {
    this.#first = first;
    this.#clock = clock;
    this.#latencyUs = latencyUs;
    this.#calledAtMs = clock.nowMs();
  }

  onResult(i: number): void {
    if (i < this.#first || (i - this.#first) % commandsPerSample !== 0) return;
    this.#latencyUs.record(1_000 * (this.#clock.nowMs() - this.#calledAtMs));
  }
}

/** A ring buffer of the times at which the slots in flight were proposed. */
class ProposalTimes {
  readonly #slots: Float64Array;
  readonly #atMs: Float64Array;

  constructor(length: number) {
    this.#slots = new Float64Array(length);
    this.#atMs = new Float64Array(length);
  }

  add(slot: Slot, nowMs: number): void {
    const index = slot % this.#slots.length;
    if (this.#slots[index] === slot) return;
    this.#slots[index] = slot;
    this.#atMs[index] = nowMs;
  }

  take(slot: Slot): number | undefined {
    const index = slot % this.#slots.length;
    if (this.#slots[index] !== slot) return undefined;
    this.#slots[index] = 0;
    return this.#atMs[index];
  }

  clear(): void {
    this.#slots.fill(0);
  }
}

interface SlotStart {
  readonly readAtMs: number;
}

/**
 * Wraps the user's state machine and times each slot, from the start of `execute` to the end of
 * `endSlot`. The metrics omit the slots of a log replay.
 */
export class InstrumentedStateMachine implements Omit<StateMachine, 'load' | 'save'> {
  declare readonly takeNotes?: NonNullable<StateMachine['takeNotes']>;
  readonly #machine: StateMachine;
  readonly #clock: Clock;
  readonly #metrics: Metrics;
  readonly #timer: SlotStart;
  #startedMs = 0;
  #commands = 0;
  #bytes = 0;
  /** Returns the sub-batches (runs of commands) of the slot that is executing. */
  subBatches: () => readonly SubBatchHeader[] = () => [];
  /** The total time that all slots have taken, including those of a log replay. */
  executionMs = 0;
  readonly releases: StateMachine['releases'];

  /** `timer` has read the clock just before each call of `execute`. */
  constructor(machine: StateMachine, clock: Clock, metrics: Metrics, timer: SlotStart) {
    this.#timer = timer;
    this.releases = machine.releases;
    this.#machine = machine;
    if (machine.takeNotes !== undefined) this.takeNotes = machine.takeNotes.bind(machine);
    this.#clock = clock;
    this.#metrics = metrics;
  }

  execute(batch: Batch, results: BatchResults): void {
    this.#startedMs = this.#timer.readAtMs;
    this.#machine.execute(batch, results);
    // A state machine that packs several operations into one command reports its own count.
    this.#commands = this.#machine.lastBatchCommands ?? batch.count;
    this.#bytes = batch.bytes.length;
  }

  get version(): number {
    return this.#machine.version ?? 1;
  }

  timeReset(previousTimeMs: number, context: SlotContext): void {
    this.#machine.timeReset?.(previousTimeMs, context);
  }

  wakeAtMs(): number | undefined {
    return this.#machine.wakeAtMs?.();
  }

  slotSkipped(
    endedSessions: readonly SessionId[],
    context: SlotContext,
    commands?: readonly Uint8Array[],
  ): void {
    this.#machine.slotSkipped?.(endedSessions, context, commands);
  }

  sessionEnded(session: SessionId, context: SlotContext): void {
    this.#machine.sessionEnded?.(session, context);
  }

  endSlot(context: SlotContext): void {
    this.#machine.endSlot?.(context);
    const ms = this.#clock.nowMs() - this.#startedMs;
    this.executionMs += ms;
    if (!context.live) return;
    this.#metrics.onExecuted(context.slot, ms, this.#commands, this.#bytes);
    if (spanChannel.hasSubscribers)
      this.#metrics.publishExecution(
        this.#startedMs,
        context.slot,
        this.#commands,
        this.subBatches(),
      );
  }
}
