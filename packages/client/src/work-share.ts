/**
 * Limits the work that clients cause: the total number of unanswered commands, and the time for
 * which their requests occupy the event loop. Excess work waits unread in the sockets, where it
 * costs nothing and its timeouts have not started.
 */
import type { Clock } from '@rsl/core';
import { systemClock } from '@rsl/core/internal';

/** This many connections can each use the whole per-connection limit. */
const fullShareConnectionsMax = 8;
/** The smallest share of the limit, which leaves each connection enough commands for batching. */
const fractionMin = 1 / 256;

/** After this much work for clients, the replica gets a turn to vote and to send heartbeats. */
export const workSliceMs = 10;

/** Divides one listener's time, and its capacity for pending commands, among its connections. */
export class WorkShare {
  /** The number of connections with pending work. The connections update this count themselves. */
  busyCount = 0;
  readonly clock: Pick<Clock, 'defer' | 'nowMs'>;
  /** The time that has been charged to the current slice. */
  #spentMs = 0;
  #chargedAtMs = 0;
  readonly #waiting: (() => void)[] = [];
  #isSliceScheduled = false;

  constructor(clock: Pick<Clock, 'defer' | 'nowMs'> = systemClock) {
    this.clock = clock;
  }

  /**
   * The fraction of the per-connection limits that each connection may use now. It is 1 with up to
   * 8 busy connections, 1/2 with 16, and 1/4 with 32.
   */
  get fraction(): number {
    const { busyCount } = this;
    return busyCount <= fullShareConnectionsMax
      ? 1
      : Math.max(fractionMin, fullShareConnectionsMax / busyCount);
  }

  /** True if work must first wait for its `turn`. */
  get mustWait(): boolean {
    return this.#spentMs >= workSliceMs || this.#waiting.length > 0;
  }

  /** Resolves when the caller may do one piece of work. Callers get their turns in order. */
  turn(): Promise<void> {
    this.#scheduleSlice();
    return new Promise((resolve) => void this.#waiting.push(resolve));
  }

  /** Records work that ran from `startMs` until now. Gives the next turn if time is left. */
  charge(startMs: number): void {
    // Deduct the time since the last work, so that a moderate load never has to wait.
    const earlierMs = Math.max(0, this.#spentMs - (startMs - this.#chargedAtMs));
    this.#chargedAtMs = this.clock.nowMs();
    this.#spentMs = earlierMs + this.#chargedAtMs - startMs;
    if (this.#spentMs < workSliceMs) this.#waiting.shift()?.();
  }

  #scheduleSlice(): void {
    if (this.#isSliceScheduled) return;
    this.#isSliceScheduled = true;
    // Defer twice, because the first callback can run before any timer or socket has had a turn.
    this.clock.defer(() => this.clock.defer(this.#startSlice));
  }

  readonly #startSlice = (): void => {
    this.#isSliceScheduled = false;
    this.#spentMs = 0;
    this.#waiting.shift()?.();
    // Do not rely on `charge`, which a caller skips if its connection has closed.
    if (this.#waiting.length > 0) this.#scheduleSlice();
  };
}
