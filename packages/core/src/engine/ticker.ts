/**
 * Drives the engine's tick. A replica with work ticks every `tickMs`. An idle one sleeps until its
 * next deadline, and a quiescent one does not tick at all.
 */
import type { Timings } from '../limits.ts';
import type { Batcher } from './batcher.ts';
import type { EngineContext } from './engine-context.ts';

/** The longest interval between clock checks on a quiescent leader that has a timer pending. */
const idleCheckMsMax = 500;
/** Periodic checks, such as that of free disk space, report no deadline and run this often. */
const checkIntervalMs = 100;

export type TickerContext = Pick<
  EngineContext,
  'clock' | 'counters' | 'isIdle' | 'metrics' | 'protocol' | 'pushInput' | 'scheduleTick' | 'wake'
>;

export class Ticker {
  readonly #context: TickerContext;
  readonly #tickMs: number;
  readonly #sleepMsMax: number;
  readonly #batcher: Batcher;
  #cancelTimer: (() => void) | undefined;
  #isTicking = false;
  /** When the next tick is due, if that is more than `tickMs` after the last one. */
  #sleepsUntilMs: number | undefined;

  constructor(
    context: TickerContext,
    timings: Pick<Timings, 'statusIntervalMs' | 'tickMs'>,
    batcher: Batcher,
  ) {
    this.#context = context;
    this.#tickMs = timings.tickMs;
    // A sleep delays a status request by at most a quarter of its interval.
    this.#sleepMsMax = Math.min(checkIntervalMs, timings.statusIntervalMs / 4);
    this.#batcher = batcher;
  }

  start(): void {
    this.#tickEvery(this.#tickMs);
  }

  get isSleeping(): boolean {
    return this.#sleepsUntilMs !== undefined;
  }

  /** A tick may start a sleep. Any other turn can only shorten one, or end it. */
  onTurnEnd(wasTick: boolean): void {
    if (!this.#isTicking || !(wasTick || this.isSleeping)) return;
    const nowMs = this.#context.clock.nowMs();
    const sleepMs = this.#sleepMsAt(nowMs);
    if (!wasTick && nowMs + sleepMs + this.#tickMs >= (this.#sleepsUntilMs as number)) return;
    if (sleepMs > this.#tickMs) {
      this.#tickEvery(sleepMs);
      this.#sleepsUntilMs = nowMs + sleepMs;
    } else if (this.isSleeping) this.start();
  }

  #sleepMsAt(nowMs: number): number {
    const protocol = this.#context.protocol();
    if (protocol?.isIdle !== true || !this.#context.isIdle()) return 0;
    const { idleDeadlineMs = nowMs, role } = protocol.view;
    const batchDueInMs = role === 'phase2' ? this.#batcher.emptyBatchDueInMs : undefined;
    const dueInMs = Math.min(idleDeadlineMs - nowMs, batchDueInMs ?? Infinity, this.#sleepMsMax);
    // A timer can fire up to a millisecond early, which would cost another tick.
    return Math.ceil(dueInMs) + 1;
  }

  #tickEvery(periodMs: number): void {
    const { metrics } = this.#context;
    metrics.onTimerSet(periodMs);
    this.#setTimer(periodMs, () => {
      metrics.onTick();
      this.#context.scheduleTick();
    });
    this.#isTicking = true;
  }

  stop(): void {
    this.#cancelTimer?.();
    this.#cancelTimer = this.#sleepsUntilMs = undefined;
    this.#isTicking = false;
  }

  onQuiesce(): void {
    this.stop();
    this.#context.counters.increment('quiescences');
    if (this.#context.protocol()?.view.role === 'phase2') this.#pollLeaderTimers();
  }

  onWake(): void {
    this.#context.counters.increment('wakes');
    this.start();
    this.#context.metrics.onTick();
    this.#context.pushInput({ kind: 'woken' });
    this.#context.scheduleTick();
  }

  /**
   * Wakes a quiescent leader when a session expires or a state machine timer is due. It must poll,
   * because `Batcher` treats a long gap between `onTick` calls as a stall and stops aging sessions.
   */
  #pollLeaderTimers(): void {
    this.stop();
    this.#batcher.onTick(this.#context.protocol(), true, this.#context.clock.nowMs());
    const { emptyBatchDueInMs } = this.#batcher;
    if (emptyBatchDueInMs === undefined) return;
    if (emptyBatchDueInMs <= 0) return this.#context.wake();
    this.#setTimer(Math.min(idleCheckMsMax, Math.ceil(emptyBatchDueInMs)), () =>
      this.#pollLeaderTimers(),
    );
  }

  #setTimer(periodMs: number, run: () => void): void {
    this.stop();
    this.#cancelTimer = this.#context.clock.everyMs(periodMs, run);
  }
}
