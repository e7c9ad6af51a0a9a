/**
 * Exponential backoff with jitter. Each delay is a random 50% to 100% of its nominal value, so that
 * peers that were disconnected together do not all reconnect at the same moment.
 *
 * IDs such as (L6) refer to rules in docs/internals/protocol.md.
 */
import type { Random } from '@rsl/core';
import { ensures, requires } from '@rsl/contracts';

/** Doubles the delay after each call, from `delayMsMin` up to `delayMsMax`. */
export class Backoff {
  readonly #delayMsMin: number;
  readonly #delayMsMax: number;
  readonly #random: Random;
  #delayMs: number;

  constructor(delayMsMin: number, delayMsMax: number, random: Random) {
    requires(() => 0 < delayMsMin && delayMsMin <= delayMsMax, 'peering-1: delay bounds are valid');
    this.#delayMsMin = delayMsMin;
    this.#delayMsMax = delayMsMax;
    this.#random = random;
    this.#delayMs = delayMsMin;
  }

  nextDelayMs(): number {
    const half = Math.floor(this.#delayMs / 2);
    const delay = this.#delayMs - this.#random.nextInt(half + 1);
    this.#delayMs = Math.min(this.#delayMs * 2, this.#delayMsMax);
    ensures(() => delay > 0 && delay <= this.#delayMsMax, 'peering-2: a delay is in bounds (L6)');
    return delay;
  }

  reset(): void {
    this.#delayMs = this.#delayMsMin;
  }
}
