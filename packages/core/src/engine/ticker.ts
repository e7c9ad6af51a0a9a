/**
 * Drives the engine's tick. A busy replica ticks every `tickMs`. An idle replica sleeps until its
 * next deadline. A *quiescent* replica, whose whole group has paused heartbeats, does not tick.
 */
import type { Timings } from '../limits.ts';
import type { Batcher } from './batcher.ts';
import type { EngineContext } from './engine-context.ts';

/** A quiescent leader checks at least this often for expired sessions and state machine timers. */
const quiescentPollMsMax = 500;
/** An idle replica ticks at least this often, to run periodic checks such as for disk space. */
const idleTickMsMax = 100;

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
  /** When the current sleep ends. Undefined if the replica is not sleeping. */
  #sleepsUntilMs: number | undefined;

  constructor(
    context: TickerContext,
    timings: Pick<Timings, 'statusIntervalMs' | 'tickMs'>,
    batcher: Batcher,
  ) {
    this.#context = context;
    this.#tickMs = timings.tickMs;
    // Limit the sleep, so that a status request is at most a quarter of `statusIntervalMs` late.
    this.#sleepMsMax = Math.min(idleTickMsMax, timings.statusIntervalMs / 4);
    this.#batcher = batcher;
  }

  start(): void {
    this.#tickEvery(this.#tickMs);
  }

  get isSleeping(): boolean {
    return this.#sleepsUntilMs !== undefined;
  }

  /**
   * Adjusts the timer after each turn of the engine's loop. Only a turn that ran a tick may start a
   * sleep. Any other turn can only shorten or end the current sleep.
   */
  onTurnEnd(wasTick: boolean): void {
    if (!this.#isTicking || !(wasTick || this.isSleeping)) return;
    const nowMs = this.#context.clock.nowMs();
    const sleepMs = this.#sleepMsAt(nowMs);
    const deadlineMs = nowMs + sleepMs;
    // Keep the current timer unless the new deadline is more than one tick earlier.
    if (!wasTick && deadlineMs + this.#tickMs >= (this.#sleepsUntilMs as number)) return;
    if (sleepMs > this.#tickMs) {
      this.#tickEvery(sleepMs);
      this.#sleepsUntilMs = deadlineMs;
    } else if (this.isSleeping) this.start();
  }

  #sleepMsAt(nowMs: number): number {
    const protocol = this.#context.protocol();
    if (protocol?.isIdle !== true || !this.#context.isIdle()) return 0;
    const { idleDeadlineMs = nowMs, role } = protocol.view;
    // Sessions expire and state machine timers fire only when a batch executes, so an idle leader
    // must wake up to propose an empty batch.
    const isLeader = role === 'phase2';
    const batchDueInMs = isLeader ? this.#batcher.emptyBatchDueInMs : undefined;
    const dueInMs = Math.min(idleDeadlineMs - nowMs, batchDueInMs ?? Infinity, this.#sleepMsMax);
    // Add 1 ms, because a timer can fire up to 1 ms early.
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
    const isLeader = this.#context.protocol()?.view.role === 'phase2';
    if (isLeader) this.#pollLeaderTimers();
  }

  onQuiescenceEnded(): void {
    this.#context.counters.increment('wakes');
    this.start();
    this.#context.metrics.onTick();
    this.#context.pushInput({ kind: 'woken' });
    this.#context.scheduleTick();
  }

  /**
   * Wakes a quiescent leader when a session expires or a state machine timer is due. Polls instead
   * of setting one long timer: `Batcher` would treat a long gap between `onTick` calls as a stall,
   * and would not count that time toward session expiry.
   */
  #pollLeaderTimers(): void {
    this.stop();
    const acceptsCommands = true;
    this.#batcher.onTick(this.#context.protocol(), acceptsCommands, this.#context.clock.nowMs());
    const { emptyBatchDueInMs } = this.#batcher;
    if (emptyBatchDueInMs === undefined) return;
    if (emptyBatchDueInMs <= 0) return this.#context.wake();
    this.#setTimer(Math.min(quiescentPollMsMax, Math.ceil(emptyBatchDueInMs)), () =>
      this.#pollLeaderTimers(),
    );
  }

  #setTimer(periodMs: number, run: () => void): void {
    this.stop();
    this.#cancelTimer = this.#context.clock.everyMs(periodMs, run);
  }
}
