/**
 * Pauses a client's sending after a replica has refused a call that will be retried.
 *
 * IDs such as (L6) refer to rules in docs/internals/protocol.md.
 */
import { requires } from '@rsl/contracts';
import type { Clock, Random } from '@rsl/core';

const backoffMsMin = 10;
const backoffMsMax = 1_000;

export class SendBackoff {
  pausedUntilMs = 0;
  readonly #clock: Clock;
  readonly #random: Random;
  #backoffMs = backoffMsMin;

  constructor(clock: Clock, random: Random) {
    this.#clock = clock;
    this.#random = random;
  }

  /** True if there has been a pause since the last result. */
  get hasPaused(): boolean {
    return this.#backoffMs > backoffMsMin;
  }

  pause(): void {
    const nowMs = this.#clock.nowMs();
    if (nowMs < this.pausedUntilMs) return;
    const half = Math.ceil(this.#backoffMs / 2);
    this.pausedUntilMs = nowMs + half + this.#random.nextInt(half);
    this.#backoffMs = Math.min(backoffMsMax, 2 * this.#backoffMs);
    requires(() => this.pausedUntilMs > nowMs, 'dispatcher-1: a backoff ends in the future (L6)');
  }

  reset(): void {
    this.#backoffMs = backoffMsMin;
  }
}
