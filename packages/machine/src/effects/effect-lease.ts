/**
 * Says when a leader may start an attempt at an effect. A read barrier for each attempt would limit
 * the effects to `concurrencyMax` per round trip, so a barrier grants a short lease. A new leader
 * waits out its predecessor's lease before it runs the effects that it has inherited, so none of
 * those completes while the predecessor may still start it.
 */
import type { Clock } from '@rsl/core';
import { realTimers } from '@rsl/core/protocol';

/** Counts from the start of the barrier, at which no later leader can have been elected. */
const leaseMsMax = 250;
/** How long a new leader leaves inherited effects alone. Clock rates may be from 0.8 to 1.25. */
export const leaseWaitMs = 400;
const renewAfterMs = 20;
/** A lease also ends if its renewal is this late, so that a leader without a quorum stops soon. */
const graceMs = 60;

export class EffectLease {
  readonly #clock: Clock;
  readonly #barrier: () => Promise<void>;
  readonly #onRenewed: () => void;
  #untilMs = -Infinity;
  /** The monotonic clock may stand still while the computer is suspended. */
  #untilWallMs = -Infinity;
  #renewAtMs = -Infinity;
  #lastBarrierMs = 0;
  /** True in the microtasks that follow a barrier, so that effects start on the slowest network. */
  #isJustRenewed = false;

  /** `barrier` must not reject. */
  constructor(clock: Clock, barrier: () => Promise<void>, onRenewed: () => void) {
    this.#clock = clock;
    this.#barrier = barrier;
    this.#onRenewed = onRenewed;
  }

  isHeld(nowMs: number): boolean {
    if (this.#isJustRenewed) return true;
    return nowMs < this.#untilMs && this.#clock.wallMs() < this.#untilWallMs;
  }

  renewIfDue(nowMs: number): void {
    if (nowMs >= this.#renewAtMs) void this.#renew(nowMs);
  }

  async #renew(startMs: number): Promise<void> {
    const startWallMs = this.#clock.wallMs();
    this.#renewAtMs = Infinity;
    await this.#barrier();
    const barrierMs = Math.max(this.#clock.nowMs() - startMs, this.#clock.wallMs() - startWallMs);
    // Cover this barrier, and a next one that takes twice as long.
    const leaseMs = Math.min(leaseMsMax, 3 * barrierMs + graceMs);
    this.#untilMs = startMs + leaseMs;
    this.#untilWallMs = startWallMs + leaseMs;
    this.#renewAtMs = startMs + renewAfterMs;
    // An unusually slow barrier may span a pause, in which a new leader has completed the effects.
    this.#isJustRenewed = barrierMs < Math.max(leaseMsMax, 2 * this.#lastBarrierMs);
    this.#lastBarrierMs = barrierMs;
    realTimers.nextTick(() => (this.#isJustRenewed = false));
    this.#onRenewed();
  }
}
