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
   * Set only if the adoption is *partial*: `values` stops before the highest slot that any acceptor
   * reported. Holds that highest slot. Earlier leaders decided nothing after it.
   *
   * For example, `base` is 8, and an acceptor reports slots 12-15 as decided without sending their
   * values. Then `values` holds slots 8-11, and this field is 15. The leader must run phase 1 again
   * before it proposes anything else.
   */
  readonly reportedThrough?: Slot;
}
