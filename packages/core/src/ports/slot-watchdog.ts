/** What a replica needs in order to recover from a slot that ends its process. */
import type { Slot } from '../paxos/slot.ts';

/** A slot in which an earlier process of this replica has ended. It has executed all before it. */
export interface UnfinishedSlot {
  readonly slot: Slot;
  /** The command or hook that was running, such as `add` or `migration 2`. Empty if unknown. */
  readonly handler: string;
  /** Where its code was, such as `parse (/app/tags.js:12:3)`. Empty if unknown. */
  readonly place: string;
  /** True if the first failed attempt was a replay. The slot may then have finished before. */
  readonly isReplay: boolean;
  /** True after two failed attempts. The replica then waits before the slot. */
  readonly isStuck: boolean;
}

/**
 * Ends a process that hangs in a slot, and tells the next process about it. Its record, the
 * *marker*, is a proof: no result of the marked slot has left the process that wrote it.
 */
export interface SlotWatchdog {
  readonly unfinished: UnfinishedSlot | undefined;
  /**
   * Called once the replica has locked its log. Throws RSL_STORAGE_LOCKED if `unfinished` is
   * outdated, because another process has used the log meanwhile.
   */
  start(): void;
  /** Without `isTimed`, the slot may take any time. */
  beginSlot(slot: Slot, isReplay: boolean, isTimed: boolean): void;
  /** Removes the slot's marker durably, if it has one. Throws RSL_STORAGE_FAILED. */
  endSlot(): void;
  /** Replaces `endSlot` if the state machine has thrown. This counts as a failed attempt. */
  failSlot(): void;
  /** Replaces `endSlot` if the replica stops for another reason, such as a full disk. */
  abandonSlot(): void;
  /** Called when the replica stops, if `start` has returned. Must not throw. */
  close?(): void;
}
