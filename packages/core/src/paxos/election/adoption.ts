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
   * Set only if the adoption is *partial*: `values` ends early, because an acceptor reported
   * decided slots without their values. The leader must then propose only `values` in this ballot.
   */
  readonly reportedThrough?: Slot;
}
