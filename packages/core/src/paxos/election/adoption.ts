/**
 * The result of phase 1: the values that a new leader *adopts* and must propose before new values.
 */
import type { Slot } from '../slot.ts';
import type { Value } from '../value.ts';

export interface Adoption {
  /** The first slot to propose in. Earlier slots are decided, so the leader only learns them. */
  readonly base: Slot;
  /** The values for consecutive slots, starting at `base`. */
  readonly values: readonly Value[];
  /** The values that some acceptor reported as already decided. */
  readonly decided: ReadonlyMap<Slot, Value>;
  /**
   * The highest slot that any acceptor reported. Earlier leaders decided nothing after it.
   *
   * Set only if the adoption is *partial*, which means that `values` ends before this slot. For
   * example, if `base` is 8 and an acceptor reports slots 12-15 as decided but omits their values,
   * `values` holds only slots 8-11. The leader must then propose nothing else in this ballot.
   */
  readonly reportedThrough?: Slot;
}
