/**
 * Detects a machine suspend, which stops the monotonic clock but not the wall clock and so makes a
 * lease unsafe. It compares the clocks' offset with the lowest offset since the last detection, so
 * many short suspends are caught too. It misses a suspend if the wall clock is set back by at least
 * as much during that suspend.
 */
import { leaseMsMax, suspendMarginMs } from '../paxos/reads/lease.ts';
import type { Clock } from '../ports/clock.ts';

/** The resolution of the wall clock. */
const resolutionMs = 1;
/** The relative drift allowed between the clocks, since NTP may slew only one of them. */
const driftMax = 0.0005;
/**
 * The detection threshold: the lease margin, less the resolution and twice the drift over a lease.
 * Drift counts twice because the baseline rises by it, and a slow wall clock can hide as much.
 */
const aheadMsMax = suspendMarginMs - resolutionMs - 2 * driftMax * leaseMsMax;
const readingsMax = 3;

export class SuspendDetector {
  readonly #clock: Clock;
  /** The baseline: the lowest offset of the wall clock from the monotonic clock, plus drift. */
  #aheadMsMin = Infinity;
  #checkedAtMs = 0;
  #wasSuspended = false;

  constructor(clock: Clock) {
    this.#clock = clock;
  }

  /**
   * Returns the monotonic time. The wall clock is read second, so any suspend before the returned
   * time is detected.
   */
  nowMs(): number {
    for (let reading = 1; ; reading += 1) {
      const nowMs = this.#clock.nowMs();
      const aheadMs = this.#clock.wallMs() - nowMs;
      const aheadMsMin = this.#aheadMsMin + driftMax * (nowMs - this.#checkedAtMs);
      const isAhead = aheadMs - aheadMsMin > aheadMsMax;
      // The thread may just have been preempted between the two reads, so read both again.
      if (isAhead && reading < readingsMax) continue;
      if (isAhead) this.#wasSuspended = true;
      this.#aheadMsMin = isAhead ? aheadMs : Math.min(aheadMsMin, aheadMs);
      this.#checkedAtMs = nowMs;
      return nowMs;
    }
  }

  /** Returns whether a suspend was detected since the last call. */
  consumeSuspend(): boolean {
    const wasSuspended = this.#wasSuspended;
    this.#wasSuspended = false;
    return wasSuspended;
  }
}
