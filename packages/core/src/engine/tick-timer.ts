/** The engine's only timer. It normally requests a *tick*, in which the periodic work runs. */
import type { Timings } from '../limits.ts';
import type { Metrics } from '../metrics/metrics.ts';
import type { Clock } from '../ports/clock.ts';
import type { Inbox } from './inbox.ts';

/**
 * The replicas that share a clock, and so an event loop, together tick about this often at most.
 * Without a limit, 500 replicas would fill the loop with ticks, and each step of their real work
 * would wait for a tick of every replica.
 */
const ticksPerMsMax = 2;
/** Ticks are slowed to at most this period. A longer gap would count as a pause of the process. */
const slowedTickMsMax = 250;
/** This many ticking replicas poll their peers at the full rate. More replicas share that rate. */
const fullRateReplicasMax = 50;
/** Keeps the status interval at 4 s or less, because a reading of a peer's clock can last 5 s. */
const slowdownMax = 8;
const tickingByClock = new WeakMap<Clock, { count: number }>();

type TickTimings = Pick<Timings, 'electionTimeoutMsMin' | 'tickMs'>;

export class TickTimer {
  readonly #clock: Clock;
  readonly #metrics: Metrics;
  readonly #inbox: Inbox;
  readonly #timings: TickTimings;
  /** Counts the timers on this clock that are ticking. */
  readonly #ticking: { count: number };
  #cancel: (() => void) | undefined;
  /** The current period of the ticks. Undefined while they are stopped. */
  periodMs: number | undefined;
  /** When the current sleep ends. Undefined if the replica is not sleeping. */
  sleepsUntilMs: number | undefined;

  constructor(clock: Clock, metrics: Metrics, inbox: Inbox, timings: TickTimings) {
    this.#clock = clock;
    this.#metrics = metrics;
    this.#inbox = inbox;
    this.#timings = timings;
    this.#ticking = tickingByClock.get(clock) ?? { count: 0 };
    tickingByClock.set(clock, this.#ticking);
  }

  /** The period for a busy replica: `timings.tickMs`, or a multiple while many replicas tick. */
  get tickMs(): number {
    const { electionTimeoutMsMin, tickMs } = this.#timings;
    const sharedMs = tickMs * Math.ceil(this.#ticking.count / (ticksPerMsMax * tickMs));
    // Heartbeats are sent on ticks, so several ticks must fit in an election timeout.
    const periodMsMax = Math.min(slowedTickMsMax, Math.floor(electionTimeoutMsMin / 6));
    return Math.max(tickMs, Math.min(sharedMs, periodMsMax));
  }

  /** While the ticks are slowed, an idle replica skips every other one, and so its heartbeat. */
  get sleepMsMin(): number {
    const { tickMs } = this;
    return tickMs > this.#timings.tickMs
      ? Math.min(2 * tickMs, this.#timings.electionTimeoutMsMin / 4)
      : 0;
  }

  /** The factor by which to lengthen the intervals of polls and their retries. Normally 1. */
  get slowdown(): number {
    return Math.min(slowdownMax, Math.ceil(this.#ticking.count / fullRateReplicasMax) || 1);
  }

  start(periodMs = this.tickMs): void {
    this.#metrics.onTimerSet(periodMs);
    this.runEvery(periodMs, this.tick);
    this.periodMs = periodMs;
    this.#ticking.count += 1;
  }

  readonly tick = (): void => {
    this.#metrics.onTick();
    this.#inbox.scheduleTick();
  };

  /** Replaces the ticks with calls of `run`. */
  runEvery(periodMs: number, run: () => void): void {
    this.stop();
    this.#cancel = this.#clock.everyMs(periodMs, run);
  }

  stop(): void {
    this.#cancel?.();
    if (this.periodMs !== undefined) this.#ticking.count -= 1;
    this.#cancel = this.periodMs = this.sleepsUntilMs = undefined;
  }
}
