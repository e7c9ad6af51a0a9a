/**
 * Checks that an exclusive command executes alone in its slot, and that the leader which proposes a
 * last command proposes nothing after it in its ballot.
 */
import { batchHeaderBytes } from '../../codec/batch.ts';
import { ByteReader } from '../../codec/bytes.ts';
import { placementOf } from '../../codec/segment.ts';
import { formatBallot, sameBallot } from '../../paxos/ballot.ts';
import type { Slot } from '../../paxos/slot.ts';
import { valueKindOf } from '../../paxos/value.ts';
import type { Vote } from '../../paxos/vote.ts';
import { check } from './check.ts';

/** Where a batch records the ballot in which it was created. */
const batchBallotOffset = 16;

export class PlacementChecker {
  readonly #exclusiveIds = new Set<number>();
  /** For each ballot that has a last command, the slot of that command. */
  readonly #lastSlots = new Map<string, Slot>();
  /** The number of exclusive and last commands that executed. */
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
    const lastSlot = this.#lastSlots.get(ballot) ?? Infinity;
    check(slot <= lastSlot, () => {
      return `ballot ${ballot} proposed slot ${slot} after its last command, in slot ${lastSlot}`;
    });
    if (isNewLastCommand(vote)) this.#lastSlots.set(ballot, slot);
  }
}

/** A later leader that adopts the batch in phase 1 is free to continue. */
function isNewLastCommand({ ballot, value }: Vote): boolean {
  const { bytes } = value;
  if (valueKindOf(value) !== 'batch' || bytes.length === batchHeaderBytes) return false;
  if (placementOf(bytes.subarray(batchHeaderBytes)) !== 'last') return false;
  return sameBallot(ballot, new ByteReader(bytes, batchBallotOffset).ballot());
}
