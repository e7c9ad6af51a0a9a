/**
 * Detects that the host was suspended, which stops the monotonic clock and so makes a lease unsafe.
 * The wall clock keeps running, so a suspend increases the *offset*: wall time minus monotonic
 * time.
 *
 * The detector compares the offset with a *reference*: the lowest offset since the last detection,
 * plus an allowance for clock drift. It therefore also catches many short suspends that add up. It
 * misses a suspend if the wall clock is set back in the meantime by at least the duration of the
 * suspend.
 */
import { leaseMsMax, suspendMarginMs } from '../paxos/reads/lease.ts';
import type { Clock } from '../ports/clock.ts';

/** The resolution of the wall clock. */
const resolutionMs = 1;
/** The rate at which the two clocks may drift apart, since NTP may adjust only one of them. */
const driftMax = 0.0005;
/**
 * An offset more than this far (5 ms) above the reference indicates a suspend. A lease tolerates a
 * suspend of 10 ms, but such a suspend can appear up to 5 ms shorter than it was:
 * - 1 ms, because of the wall clock's resolution.
 * - 2 ms, because the allowance for drift raises the reference during the longest lease (4 s).
 * - 2 ms, because a slow wall clock lowers the offset during the same 4 s.
 */
const thresholdMs = suspendMarginMs - resolutionMs - 2 * driftMax * leaseMsMax;
/** How many consecutive clock readings must show a jump before it counts as a suspend. */
const attemptsMax = 3;

export class SuspendDetector {
  readonly #clock: Clock;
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
    for (let attempt = 1; ; attempt += 1) {
      const nowMs = this.#clock.nowMs();
      const offsetMs = this.#clock.wallMs() - nowMs;
      const referenceMs = this.#referenceOffsetMs + driftMax * (nowMs - this.#checkedAtMs);
      const hasJumped = offsetMs - referenceMs > thresholdMs;
      // Preemption between the two clock reads also looks like a jump, so read both clocks again.
      if (hasJumped && attempt < attemptsMax) continue;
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
