/** Checks that a read reflects everything that was acknowledged or read before it started. */
import type { Slot } from '../../paxos/slot.ts';
import { check } from './check.ts';

export class ReadChecker {
  highestObservedSlot: Slot = 0;
  /** Unlike the slot of a read, this slot always contains a batch. */
  highestAcknowledgedSlot: Slot = 0;
  count = 0;

  onAcknowledged(slot: Slot): void {
    this.highestAcknowledgedSlot = Math.max(this.highestAcknowledgedSlot, slot);
    this.highestObservedSlot = Math.max(this.highestObservedSlot, slot);
  }

  /** `minSlot` is what the read had to reflect, and `slot` is what it claims to reflect. */
  onRead(replica: number, minSlot: Slot, slot: Slot, executedThrough: Slot): void {
    check(slot >= minSlot, () => `stale read at ${replica}: slot ${slot}, expected ${minSlot}`);
    check(executedThrough >= slot, () => {
      return `a read at ${replica} returned slot ${slot}, but only ${executedThrough} is executed`;
    });
    this.highestObservedSlot = Math.max(this.highestObservedSlot, slot);
    this.count += 1;
  }
}
