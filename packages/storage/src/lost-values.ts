/**
 * Tracks lost values. A value is *lost* if it is corrupt but the header of its log record is
 * intact. A slot is *damaged* if it has a lost value and no intact value that can replace it.
 */
import type { Ballot, Slot } from '@rsl/core';
import { compareBallots, higherBallot, zeroBallot } from '@rsl/core/protocol';

interface SlotState {
  /** The highest ballot among the votes whose value is lost. */
  lostBallot?: Ballot | undefined;
  hasLostDecision?: boolean;
  /** The highest ballot among the votes whose value is intact. */
  intactBallot?: Ballot | undefined;
  hasIntactDecision?: boolean;
}

const noSlots: ReadonlyMap<Slot, Ballot> = new Map();

export class LostValues {
  readonly #bySlot = new Map<Slot, SlotState>();

  get size(): number {
    return this.#bySlot.size;
  }

  /**
   * Records a lost value. `ballot` is the vote's ballot, or undefined for a decided value. Forgets
   * the slot's intact values, because the lost value may be one of them. The caller must then call
   * `markIntact` for those that are still intact.
   */
  markLost(slot: Slot, ballot: Ballot | undefined): void {
    const { lostBallot, hasLostDecision = false } = this.#bySlot.get(slot) ?? {};
    this.#bySlot.set(slot, {
      lostBallot: ballot === undefined ? lostBallot : maxBallot(lostBallot, ballot),
      hasLostDecision: hasLostDecision || ballot === undefined,
    });
  }

  /** Records an intact value. Has no effect unless `markLost` was called for the slot first. */
  markIntact(slot: Slot, ballot: Ballot | undefined): void {
    const state = this.#bySlot.get(slot);
    if (state === undefined) return;
    if (ballot === undefined) state.hasIntactDecision = true;
    else state.intactBallot = maxBallot(state.intactBallot, ballot);
  }

  /** True if the slot has a lost value and no intact replacement. */
  isDamaged(slot: Slot): boolean {
    const state = this.#bySlot.get(slot);
    return state !== undefined && isDamaged(state);
  }

  /**
   * Maps each damaged slot from `firstSlot` on to the ballot of its highest vote, or to
   * `zeroBallot` if it has no vote.
   */
  damagedSlots(firstSlot: Slot): ReadonlyMap<Slot, Ballot> {
    if (this.#bySlot.size === 0) return noSlots;
    const damaged = new Map<Slot, Ballot>();
    for (const [slot, state] of this.#bySlot) {
      if (slot < firstSlot || !isDamaged(state)) continue;
      // If the decided value is lost, the highest vote may be either a lost or an intact one.
      const { lostBallot, intactBallot, hasLostDecision } = state;
      const ballot =
        hasLostDecision && intactBallot ? maxBallot(lostBallot, intactBallot) : lostBallot;
      damaged.set(slot, ballot ?? zeroBallot);
    }
    return damaged;
  }

  /** Forgets the votes above slot `through`. Call it when the log discards those votes. */
  dropVotesAbove(through: Slot): void {
    for (const [slot, state] of this.#bySlot) {
      if (slot <= through) continue;
      if (state.hasLostDecision)
        Object.assign(state, { lostBallot: undefined, intactBallot: undefined });
      else this.#bySlot.delete(slot);
    }
  }
}

/**
 * Returns true if no intact value can replace the slot's lost value.
 *
 * - An intact decided value replaces any lost value.
 * - An intact vote replaces a lost vote of the same or a lower ballot.
 * - An intact vote never replaces a lost decided value. If the replica voted for A but B was
 *   decided, it would then mistake A for the decided value.
 */
function isDamaged({
  lostBallot,
  hasLostDecision,
  intactBallot,
  hasIntactDecision,
}: SlotState): boolean {
  if (hasIntactDecision) return false;
  if (hasLostDecision || lostBallot === undefined) return true;
  return intactBallot === undefined || compareBallots(intactBallot, lostBallot) < 0;
}

const maxBallot = (a: Ballot | undefined, b: Ballot): Ballot =>
  a === undefined ? b : higherBallot(a, b);
