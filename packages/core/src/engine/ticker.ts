/**
 * Paces the engine's ticks. A busy replica ticks every `tickMs`. An idle replica sleeps until its
 * next deadline. A *quiescent* replica, whose whole group has paused heartbeats, does not tick.
 */
import type { Clock } from '../ports/clock.ts';
import type { Batcher } from './batcher.ts';
import type { Lifecycle } from './lifecycle.ts';
import type { Quiescence } from './quiescence.ts';
import type { TickTimer } from './tick-timer.ts';

/** A quiescent leader checks at least this often for expired sessions and state machine timers. */
const quiescentPollMsMax = 500;
/** An idle replica ticks at least this often, to run periodic checks such as for disk space. */
const idleTickMsMax = 100;

interface TickerDeps {
  readonly clock: Clock;
  readonly statusIntervalMs: number;
  readonly lifecycle: Pick<Lifecycle, 'protocol'>;
  readonly timer: TickTimer;
  readonly quiescence: Pick<Quiescence, 'wake'>;
  readonly batcher: Pick<Batcher, 'emptyBatchDueInMs' | 'advanceLeaderTime'>;
}

export class Ticker {
  readonly #deps: TickerDeps;

  constructor(deps: TickerDeps) {
    this.#deps = deps;
  }

  /**
   * Adjusts the timer after each turn of the engine's loop. Only a turn that ran a tick may start a
   * sleep. Any other turn can only shorten or end the current sleep.
   */
  onTurnEnd(wasTick: boolean, isIdle: boolean): void {
    const { clock, timer } = this.#deps;
    const { periodMs, sleepsUntilMs, tickMs } = timer;
    if (periodMs === undefined || (!wasTick && sleepsUntilMs === undefined)) return;
    const nowMs = clock.nowMs();
    const sleepMs = isIdle ? this.#sleepMsAt(nowMs) : 0;
    const deadlineMs = nowMs + sleepMs;
    // Keep the current timer unless the new deadline is more than one tick earlier.
    if (!wasTick && deadlineMs + tickMs >= (sleepsUntilMs as number)) return;
    if (sleepMs > tickMs) {
      timer.start(sleepMs);
      timer.sleepsUntilMs = deadlineMs;
    } else if (sleepsUntilMs !== undefined || periodMs !== tickMs) timer.start();
  }

  #sleepMsAt(nowMs: number): number {
    const { batcher, lifecycle, statusIntervalMs, timer } = this.#deps;
    const { idleDeadlineMs = nowMs, role } = lifecycle.protocol?.view ?? {};
    // Sessions expire and state machine timers fire only when a batch executes, so an idle leader
    // must wake up to propose an empty batch.
    const isLeader = role === 'phase2';
    const batchDueInMs = isLeader ? batcher.emptyBatchDueInMs : undefined;
    // Limit the sleep, so that a status request is at most a quarter of `statusIntervalMs` late.
    const sleepMsMax = Math.min(idleTickMsMax, statusIntervalMs / 4);
    const sleepMs = Math.max(timer.sleepMsMin, Math.min(idleDeadlineMs - nowMs, sleepMsMax));
    const dueInMs = Math.min(sleepMs, batchDueInMs ?? Infinity);
    // Add 1 ms, because a timer can fire up to 1 ms early.
    return Math.ceil(dueInMs) + 1;
  }

  close(): void {
    this.#deps.timer.stop();
  }

  onQuiesce(): void {
    this.#deps.timer.stop();
    const isLeader = this.#deps.lifecycle.protocol?.view.role === 'phase2';
    if (isLeader) this.#pollLeaderTimers();
  }

  /**
   * Wakes a quiescent leader when the sessions or a state machine timer need a batch. Polls instead
   * of setting one long timer: `Batcher` would treat a long gap between its calls as a stall,
   * and would not count that time toward session expiry.
   */
  #pollLeaderTimers(): void {
    const { batcher, clock, lifecycle, quiescence, timer } = this.#deps;
    timer.stop();
    batcher.advanceLeaderTime(lifecycle.protocol, /* acceptsCommands */ true, clock.nowMs());
    const { emptyBatchDueInMs } = batcher;
    if (emptyBatchDueInMs === undefined) return;
    if (emptyBatchDueInMs <= 0) return quiescence.wake();
    const periodMs = Math.min(quiescentPollMsMax, Math.ceil(emptyBatchDueInMs));
    timer.runEvery(periodMs, () => this.#pollLeaderTimers());
  }
}
