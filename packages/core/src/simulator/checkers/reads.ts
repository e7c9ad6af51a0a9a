/** Checks that a read reflects everything that was acknowledged or read before it started. */
import type { Slot } from '../../paxos/slot.ts';
import { check } from './check.ts';

export class ReadChecker {
  /** The highest slot that any client has seen, in an acknowledgement or a read. */
  highestObservedSlot: Slot = 0;
  /** Unlike `highestObservedSlot`, this slot always holds commands, never a no-op. */
  highestAcknowledgedSlot: Slot = 0;
  count = 0;

  onAcknowledged(slot: Slot): void {
    this.highestAcknowledgedSlot = Math.max(this.highestAcknowledgedSlot, slot);
    this.highestObservedSlot = Math.max(this.highestObservedSlot, slot);
  }

  /** Checks a read that returned the state at `slot` and had to reflect at least `minSlot`. */
  onRead(replica: number, minSlot: Slot, slot: Slot, executedThrough: Slot): void {
    check(slot >= minSlot, () => `stale read at ${replica}: slot ${slot}, expected ${minSlot}`);
    check(executedThrough >= slot, () => {
      return `a read at ${replica} returned slot ${slot}, but only ${executedThrough} is executed`;
    });
    this.highestObservedSlot = Math.max(this.highestObservedSlot, slot);
    this.count += 1;
  }
}
