/**
 * Checks the `exclusive` and `last` options of `propose`. A command with either option must be
 * alone in its slot. With `last`, it must also be the leader's final proposal in that ballot.
 */
import type { Slot } from '@rsl/core';
import { BatchReader } from '@rsl/core/internal';
import { formatBallot, sameBallot, valueKindOf, type Vote } from '@rsl/core/protocol';
import { check } from './check.ts';

const batch = new BatchReader();

export class PlacementChecker {
  readonly #exclusiveIds = new Set<number>();
  /** The slot of each ballot's `last` command, if the ballot has one. */
  readonly #lastCommandSlots = new Map<string, Slot>();
  /** The number of `exclusive` and `last` commands that executed. */
  executedCount = 0;

  onExclusiveProposed(commandId: number): void {
    this.#exclusiveIds.add(commandId);
  }

  onExecuted(slot: Slot, commandIds: readonly number[]): void {
    if (this.#exclusiveIds.size === 0) return;
    const id = commandIds.find((commandId) => this.#exclusiveIds.has(commandId));
    if (id === undefined) return;
    check(commandIds.length === 1, () => `exclusive command ${id} shares slot ${slot}`);
    this.executedCount += 1;
  }

  onVote(slot: Slot, vote: Vote): void {
    if (this.#exclusiveIds.size === 0) return;
    const ballot = formatBallot(vote.ballot);
    const lastSlot = this.#lastCommandSlots.get(ballot) ?? Infinity;
    check(slot <= lastSlot, () => {
      return `ballot ${ballot} proposed slot ${slot} after its last command, in slot ${lastSlot}`;
    });
    if (isOriginalLastCommand(vote)) this.#lastCommandSlots.set(ballot, slot);
  }
}

/**
 * Returns true if the vote is for a `last` command whose batch was created in the vote's ballot. A
 * later leader that only re-proposes the batch may go on to propose further slots.
 */
function isOriginalLastCommand({ ballot, value }: Vote): boolean {
  if (valueKindOf(value) !== 'batch') return false;
  batch.open(value);
  return batch.subBatches[0]?.placement === 'last' && sameBallot(ballot, batch.ballot);
}
