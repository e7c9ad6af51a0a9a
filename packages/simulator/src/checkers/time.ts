/**
 * Checks replicated time, the clock that state machines see. It must not exceed the highest time
 * that every wall clock in some quorum has reached. Only `resetTime` may decrease it.
 */
import type { ReplicaId, Slot } from '@rsl/core';
import type { Quorum } from '@rsl/core/internal';
import type { ExecutedBatch } from './agreement.ts';
import { check } from './check.ts';

export class TimeChecker {
  readonly #resetSlots: Slot[] = [];
  /** Replicated time in the last slot that any replica has executed. */
  timeMs = 0;
  isResetRequested = false;
  /**
   * Returns the highest time that a replica's wall clock has shown, plus a tolerance. The default
   * disables the comparison with wall clocks; `clock-faults.ts` replaces it.
   */
  wallClockPeakMsOf: (id: ReplicaId) => number = () => Infinity;

  /** Called once per slot, in order, with the quorum of that slot's configuration. */
  onExecuted({ slot, timeMs, isTimeReset }: ExecutedBatch, quorum: Quorum): void {
    if (timeMs < this.timeMs) {
      const isAllowed = isTimeReset && this.isResetRequested;
      check(isAllowed, () => `replicated time decreased in slot ${slot}`);
      this.#resetSlots.push(slot);
    } else if (timeMs > this.timeMs) {
      const aheadMs = timeMs - quorum.highestReached(this.wallClockPeakMsOf);
      check(aheadMs <= 0, () => {
        return `replicated time is ${aheadMs} ms ahead of a quorum of clocks in slot ${slot}`;
      });
    }
    this.timeMs = timeMs;
  }

  /** True if time was reset in a slot in the range (`after`, `through`]. */
  wasResetBetween(after: Slot, through: Slot): boolean {
    return this.#resetSlots.some((slot) => after < slot && slot <= through);
  }
}
