/** Limits the rate at which a snapshot is written to disk. */
import type { Clock } from '@rsl/core';

/** A writer that falls behind may make up at most this much lost time, which limits bursts. */
const catchUpMsMax = 20;

export class WriteThrottle {
  readonly #bytesPerMs: number;
  /** The earliest time at which another write stays within the rate limit. */
  #nextWriteAtMs = -Infinity;

  /** A rate of 0 means unlimited. */
  constructor(bytesPerSecondMax: number) {
    this.#bytesPerMs = bytesPerSecondMax === 0 ? Infinity : bytesPerSecondMax / 1_000;
  }

  recordWrite(bytes: number, nowMs: number): void {
    this.#nextWriteAtMs =
      Math.max(this.#nextWriteAtMs, nowMs - catchUpMsMax) + bytes / this.#bytesPerMs;
  }

  waitMs(nowMs: number): number {
    return Math.max(0, this.#nextWriteAtMs - nowMs);
  }
}

/** A throttled save sleeps at most this long at a time, so that it notices an abort quickly. */
const sleepMsMax = 50;

/** Records a write and waits as the rate limit requires. Always yields to the event loop. */
export async function waitForThrottle(
  throttle: WriteThrottle,
  bytes: number,
  clock: Clock,
  isAborted: () => boolean,
): Promise<void> {
  throttle.recordWrite(bytes, clock.nowMs());
  do {
    const waitMs = Math.min(Math.ceil(throttle.waitMs(clock.nowMs())), sleepMsMax);
    await (waitMs === 0 ? yieldToEventLoop(clock) : sleep(clock, waitMs));
  } while (throttle.waitMs(clock.nowMs()) > 0 && !isAborted());
}

export const yieldToEventLoop = (clock: Clock): Promise<void> =>
  new Promise((resolve) => clock.defer(resolve));

const sleep = (clock: Clock, ms: number): Promise<void> =>
  new Promise((resolve) => {
    const stop = clock.everyMs(ms, () => {
      stop();
      resolve();
    });
  });
