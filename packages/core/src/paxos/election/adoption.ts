/** The result of phase 1: the values that a new leader *adopts*, and must propose before others. */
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
   * Set if the adoption is *partial*: `values` ends before slots that an acceptor reported without
   * their values. The leader must propose nothing else in this ballot. Earlier leaders may have
   * decided slots up to this one.
   */
  readonly reportedThrough?: Slot;
}
