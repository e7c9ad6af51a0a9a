/**
 * Delays the end of a stream or watch, because callers commonly reopen one in a loop. If streams
 * ended at once, that loop would run on microtasks alone and starve the event loop. The replica
 * could then neither recover from the cause nor finish closing.
 */
import type { Clock } from '../ports/clock.ts';
import { realTimers } from './real-timers.ts';

const reopenDelayMs = 20;
/**
 * After this many delays, about 2 s, a loop that still reopens no longer keeps the process alive.
 */
const keptAliveDelaysMax = 100;

/** Paces the ends of all streams or watches of one replica or client. */
export class StreamEndPacer {
  readonly #clock: Clock;
  /** The current pause, which all streams share. */
  #pause: Promise<void> | undefined;
  #pausesSinceClose = 0;

  constructor(clock: Clock) {
    this.#clock = clock;
  }

  /**
   * Resolves when a stream may end or fail. `isClosed` is true if no stream can ever work again.
   */
  pause(isClosed: boolean): Promise<void> {
    this.#pause ??= new Promise((resolve) => {
      const resume = (): void => {
        this.#pause = undefined;
        resolve();
      };
      if (isClosed) this.#pausesSinceClose += 1;
      this.#schedule(resume);
    });
    return this.#pause;
  }

  #schedule(resume: () => void): void {
    if (this.#pausesSinceClose <= 1) return this.#clock.defer(resume);
    if (this.#pausesSinceClose > keptAliveDelaysMax) {
      realTimers.setTimeout(resume, reopenDelayMs).unref();
      return;
    }
    const cancel = this.#clock.everyMs(reopenDelayMs, () => {
      cancel();
      resume();
    });
  }
}
