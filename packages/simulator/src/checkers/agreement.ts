/** Checks that every replica executes the same batch in each slot, at one time and release. */
import type { Slot } from '@rsl/core';
import { check } from './check.ts';

/** Summarizes one batch that a replica has executed. */
export interface ExecutedBatch {
  readonly slot: Slot;
  readonly timeMs: number;
  /** True if the state machine was told that this slot moves replicated time back. */
  readonly isTimeReset: boolean;
  /** The group's application version. */
  readonly version: number;
  /** The release whose code executed the batch, if the state machine has releases. */
  readonly release: string | undefined;
  /** The commands in whose place the batch holds a refusal, because the release rejects them. */
  readonly refusedIds: readonly number[];
  /** CRC-32 of this batch's bytes. */
  readonly checksum: number;
  /** The digest of everything the replica has executed, including this batch. */
  readonly digest: number;
}

export class AgreementChecker {
  readonly #firstExecutions = new Map<Slot, ExecutedBatch>();
  /** The highest slot in which any replica has executed a batch. */
  lastSlot: Slot = 0;

  get slotCount(): number {
    return this.#firstExecutions.size;
  }

  /** Returns the last batch in the slots up to `through`. */
  lastBatchThrough(through: Slot): ExecutedBatch | undefined {
    return [...this.#firstExecutions.values()].findLast(({ slot }) => slot <= through);
  }

  /**
   * Records and checks an executed batch. Returns true if no replica has executed the slot before.
   */
  onExecuted(replica: number, executed: ExecutedBatch, { comparesDigests = true } = {}): boolean {
    const { slot } = executed;
    const first = this.#firstExecutions.get(slot);
    if (first !== undefined) {
      check(first.release === executed.release, () => {
        const both = `under release ${executed.release} instead of ${first.release}`;
        return `agreement: replica ${replica} executed slot ${slot} ${both}`;
      });
      check(!comparesDigests || first.digest === executed.digest, () => {
        const both = `${JSON.stringify(first)} and ${JSON.stringify(executed)}`;
        return `agreement: replica ${replica} differs in slot ${slot}: ${both}`;
      });
      return false;
    }
    // Slots without a batch are not reported, so gaps are allowed, but slots must come in order.
    const { lastSlot } = this;
    check(slot > lastSlot, () => `agreement: slot ${slot} was executed after slot ${lastSlot}`);
    this.#firstExecutions.set(slot, executed);
    this.lastSlot = slot;
    return true;
  }
}
