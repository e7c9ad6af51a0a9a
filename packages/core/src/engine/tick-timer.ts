/** The engine's only timer. It normally requests a *tick*, in which the periodic work runs. */
import type { Metrics } from '../metrics/metrics.ts';
import type { Clock } from '../ports/clock.ts';
import type { Inbox } from './inbox.ts';

export class TickTimer {
  readonly #clock: Clock;
  readonly #metrics: Metrics;
  readonly #inbox: Inbox;
  readonly tickMs: number;
  #cancel: (() => void) | undefined;
  isTicking = false;
  /** When the current sleep ends. Undefined if the replica is not sleeping. */
  sleepsUntilMs: number | undefined;

  constructor(clock: Clock, metrics: Metrics, inbox: Inbox, tickMs: number) {
    this.#clock = clock;
    this.#metrics = metrics;
    this.#inbox = inbox;
    this.tickMs = tickMs;
  }

  start(periodMs = this.tickMs): void {
    this.#metrics.onTimerSet(periodMs);
    this.runEvery(periodMs, this.tick);
    this.isTicking = true;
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
    this.#cancel = this.sleepsUntilMs = undefined;
    this.isTicking = false;
  }
}
