/** Where the only voter of a group notes each slot's outcomes before it answers. */
import type { Slot } from '../paxos/slot.ts';

/** What one slot has produced. The checksums are unsigned 32-bit integers. */
export interface RecentOutcome {
  readonly slot: Slot;
  /** Identifies the slot's value, because another log may have used the same slot. */
  readonly valueChecksum: number;
  readonly outcomesChecksum: number;
}

/**
 * The log records a slot's outcomes up to 500 ms after the answer. If the process ends in between,
 * these notes let the next one detect that its runtime gives other results. They must survive the
 * process, but need not survive a power failure. No method may throw.
 */
export interface RecentOutcomes {
  /** Returns the notes of earlier processes. Called once, while the replica has locked its log. */
  read(): { readonly runtime: string; readonly outcomes: readonly RecentOutcome[] };
  /** Notes a slot that `runtime` has executed. May replace a note that is many slots older. */
  write(outcome: RecentOutcome, runtime: string): void;
  /** Removes all notes. */
  clear(): void;
  /** Releases the storage, and keeps the notes. */
  close(): void;
}
