import type { Protocol } from '../paxos/protocol.ts';
import type { Clock } from '../ports/clock.ts';
import type { Batcher } from './batcher.ts';
import type { Counters } from '../metrics/counters.ts';
import type { Metrics } from '../metrics/metrics.ts';

/** A leader that sleeps looks at the time at least so often, if anything is due at some time. */
const napMsMax = 500;

export interface TickerCallbacks {
  protocol(): Protocol | undefined;
  /** A turn with a tick is due. */
  scheduleTick(): void;
  /** It slept until now: the protocol is to know before it hears anything else. */
  onWake(): void;
  /** Time should pass for somebody: it is to wake. */
  onTimerDue(): void;
}

export interface TickerOptions {
  readonly clock: Clock;
  readonly tickMs: number;
  readonly batcher: Batcher;
  readonly counters: Counters;
  readonly metrics: Metrics;
}

/** When a host ticks: every `tickMs`, or not at all while it sleeps (see `Sleep`). */
export class Ticker {
  readonly #host: TickerCallbacks;
  readonly #parts: TickerOptions;
  #stop: (() => void) | undefined;

  constructor(host: TickerCallbacks, parts: TickerOptions) {
    this.#host = host;
    this.#parts = parts;
  }

  start(): void {
    const { metrics, tickMs } = this.#parts;
    this.#every(tickMs, () => {
      metrics.onTick();
      this.#host.scheduleTick();
    });
  }

  stop(): void {
    this.#stop?.();
    this.#stop = undefined;
  }

  /** From now on only what is due at a time of its own is looked at, and by the leader only. */
  onQuiesce(): void {
    this.stop();
    this.#parts.counters.increment('quiescences');
    if (this.#host.protocol()?.view.role === 'phase2') this.#nap();
  }

  onWake(): void {
    this.#parts.counters.increment('wakes');
    this.#parts.metrics.onTicksResumed();
    this.start();
    this.#host.onWake();
    this.#host.scheduleTick();
  }

  /**
   * A session that ends, a state machine that wants to be woken. Often enough that a process which
   * stood still is told from one that slept: only while clients could use it time passes for them.
   */
  #nap(): void {
    const { clock, batcher } = this.#parts;
    this.stop();
    batcher.onTick(this.#host.protocol(), true, clock.nowMs());
    const { dueInMs } = batcher;
    if (dueInMs === undefined) return;
    if (dueInMs <= 0) return this.#host.onTimerDue();
    this.#every(Math.min(napMsMax, Math.ceil(dueInMs)), () => this.#nap());
  }

  #every(periodMs: number, run: () => void): void {
    this.stop();
    this.#stop = this.#parts.clock.everyMs(periodMs, run);
  }
}
