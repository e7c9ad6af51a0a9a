/**
 * Tracks lost values. A value is *lost* if it is corrupt but the header of its log record is
 * intact. A slot is *damaged* if it has a lost value and no intact value that can replace it.
 */
import type { Ballot, Slot } from '@rsl/core/protocol';
import { compareBallots, higherBallot, zeroBallot } from '@rsl/core/protocol';

interface SlotState {
  /** The highest ballot among the votes whose value is lost. */
  lostVote?: Ballot | undefined;
  isDecidedLost?: boolean;
  /** The highest ballot among the votes whose value is intact. */
  intactVote?: Ballot | undefined;
  isDecidedIntact?: boolean;
}

export class LostValues {
  readonly #bySlot = new Map<Slot, SlotState>();

  get size(): number {
    return this.#bySlot.size;
  }

  /** `ballot` is undefined for a decided value. */
  markLost(slot: Slot, ballot: Ballot | undefined): void {
    const state = this.#bySlot.get(slot) ?? {};
    this.#bySlot.set(slot, state);
    if (ballot === undefined) state.isDecidedLost = true;
    else state.lostVote = maxBallot(state.lostVote, ballot);
  }

  /** Records an intact value. Has no effect unless `markLost` was called for the slot first. */
  markIntact(slot: Slot, ballot: Ballot | undefined): void {
    const state = this.#bySlot.get(slot);
    if (state === undefined) return;
    if (ballot === undefined) state.isDecidedIntact = true;
    else state.intactVote = maxBallot(state.intactVote, ballot);
  }

  /** True if the slot has a lost value and no intact replacement. */
  isDamaged(slot: Slot): boolean {
    const state = this.#bySlot.get(slot);
    return state !== undefined && isDamaged(state);
  }

  /** Maps each damaged slot (≥ `firstSlot`) to its highest vote's ballot, or to `zeroBallot`. */
  damagedSlots(firstSlot: Slot): ReadonlyMap<Slot, Ballot> {
    const damaged = new Map<Slot, Ballot>();
    for (const [slot, state] of this.#bySlot) {
      if (slot < firstSlot || !isDamaged(state)) continue;
      // Even if the decided value is lost, the ballot of an intact vote must still be reported.
      const { lostVote, intactVote, isDecidedLost } = state;
      const vote = isDecidedLost && intactVote ? maxBallot(lostVote, intactVote) : lostVote;
      damaged.set(slot, vote ?? zeroBallot);
    }
    return damaged;
  }

  /** Forgets the votes above slot `through`. Called when the replica becomes a new acceptor. */
  dropVotesAbove(through: Slot): void {
    for (const [slot, state] of this.#bySlot) {
      if (slot <= through) continue;
      if (state.isDecidedLost) Object.assign(state, { lostVote: undefined, intactVote: undefined });
      else this.#bySlot.delete(slot);
    }
  }
}

/**
 * An intact vote cannot replace a lost decided value: the vote may be for another value, which the
 * log's `decided-through` record would then present as decided. A lost vote can be replaced by a
 * vote in the same ballot (which has the same value) or in a higher one (which supersedes it).
 */
function isDamaged({ lostVote, isDecidedLost, intactVote, isDecidedIntact }: SlotState): boolean {
  if (isDecidedIntact) return false;
  if (isDecidedLost || lostVote === undefined) return true;
  return intactVote === undefined || compareBallots(intactVote, lostVote) < 0;
}

const maxBallot = (a: Ballot | undefined, b: Ballot): Ballot =>
  a === undefined ? b : higherBallot(a, b);
