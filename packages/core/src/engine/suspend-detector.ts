/**
 * Detects a machine suspend, which stops the monotonic clock and so makes a lease unsafe. The wall
 * clock keeps running, so a suspend increases the *offset*: wall time minus monotonic time. The
 * offset is compared with a reference, the lowest offset since the last detection, so many short
 * suspends add up and are caught too. A suspend is missed if the wall clock is set back during it
 * by at least its duration.
 */
import { leaseMsMax, suspendMarginMs } from '../paxos/reads/lease.ts';
import type { Clock } from '../ports/clock.ts';

/** The resolution of the wall clock. */
const resolutionMs = 1;
/** The relative drift allowed between the clocks, since NTP may slew only one of them. */
const driftMax = 0.0005;
/**
 * An offset that exceeds the reference by more than this indicates a suspend. `suspendMarginMs` is
 * the undetected suspend time that a lease tolerates. Drift is subtracted twice: the reference may
 * rise by that amount, and a slow wall clock can mask the same amount of suspended time.
 */
const thresholdMs = suspendMarginMs - resolutionMs - 2 * driftMax * leaseMsMax;
const readingsMax = 3;

export class SuspendDetector {
  readonly #clock: Clock;
  /** The lowest offset seen. It rises at the rate `driftMax`, so drift is not seen as a suspend. */
  #referenceOffsetMs = Infinity;
  #checkedAtMs = 0;
  #wasSuspended = false;

  constructor(clock: Clock) {
    this.#clock = clock;
  }

  /**
   * Returns the monotonic time and checks for a suspend. The wall clock is read after the monotonic
   * clock, so the check covers everything up to the returned time.
   */
  nowMs(): number {
    for (let reading = 1; ; reading += 1) {
      const nowMs = this.#clock.nowMs();
      const offsetMs = this.#clock.wallMs() - nowMs;
      const referenceMs = this.#referenceOffsetMs + driftMax * (nowMs - this.#checkedAtMs);
      const hasJumped = offsetMs - referenceMs > thresholdMs;
      // The thread may just have been preempted between the two reads, so read both again.
      if (hasJumped && reading < readingsMax) continue;
      if (hasJumped) this.#wasSuspended = true;
      this.#referenceOffsetMs = hasJumped ? offsetMs : Math.min(referenceMs, offsetMs);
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
