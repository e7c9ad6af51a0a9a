/** Drives the engine's periodic tick, and pauses it while the group is idle (quiescent). */
import type { Batcher } from './batcher.ts';
import type { EngineContext } from './engine-context.ts';

/** The longest interval between clock checks on a quiescent leader that has a timer pending. */
const idleCheckMsMax = 500;

export type TickerContext = Pick<
  EngineContext,
  'clock' | 'counters' | 'metrics' | 'protocol' | 'pushInput' | 'scheduleTick' | 'wake'
>;

export class Ticker {
  readonly #context: TickerContext;
  readonly #tickMs: number;
  readonly #batcher: Batcher;
  #cancelTimer: (() => void) | undefined;

  constructor(context: TickerContext, tickMs: number, batcher: Batcher) {
    this.#context = context;
    this.#tickMs = tickMs;
    this.#batcher = batcher;
  }

  start(): void {
    this.#setTimer(this.#tickMs, () => {
      this.#context.metrics.onTick();
      this.#context.scheduleTick();
    });
  }

  stop(): void {
    this.#cancelTimer?.();
    this.#cancelTimer = undefined;
  }

  onQuiesce(): void {
    this.stop();
    this.#context.counters.increment('quiescences');
    if (this.#context.protocol()?.view.role === 'phase2') this.#pollLeaderTimers();
  }

  onWake(): void {
    this.#context.counters.increment('wakes');
    this.#context.metrics.onTicksResumed();
    this.start();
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
