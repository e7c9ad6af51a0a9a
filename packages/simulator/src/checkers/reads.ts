/** Checks that a read reflects everything that was acknowledged or read before it started. */
import type { Slot } from '@rsl/core';
import { check } from './check.ts';

export class ReadChecker {
  /** The highest slot that any client has seen, in an acknowledgement or a read. */
  highestObservedSlot: Slot = 0;
  /** The highest slot in which a command was acknowledged. Reads do not raise it. */
  highestAcknowledgedSlot: Slot = 0;
  readCount = 0;

  onAcknowledged(slot: Slot): void {
    this.highestAcknowledgedSlot = Math.max(this.highestAcknowledgedSlot, slot);
    this.highestObservedSlot = Math.max(this.highestObservedSlot, slot);
  }

  /** Checks a read of the state as of `slot`. `minSlot` is the oldest state that it may return. */
  onRead(replica: number, minSlot: Slot, slot: Slot, executedThrough: Slot): void {
    check(slot >= minSlot, () => `stale read at ${replica}: slot ${slot}, expected ${minSlot}`);
    check(executedThrough >= slot, () => {
      return `replica ${replica} read slot ${slot}, past last executed slot ${executedThrough}`;
    });
    this.highestObservedSlot = Math.max(this.highestObservedSlot, slot);
    this.readCount += 1;
  }
}
