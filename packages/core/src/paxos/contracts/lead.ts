/** Postconditions of becoming leader. IDs such as (P8) name rules in docs/internals/protocol.md. */
import type { Clauses } from '@rsl/contracts';
import type { Adoption } from '../election/adoption.ts';
import type { Slot } from '../slot.ts';

/** The state of a proposer that has just become leader. */
export interface NewLeaderState {
  /** The values that phase 1 obliges the leader to propose, starting at slot `adoption.base`. */
  readonly adoption: Adoption;
  /** The last slot passed to the state machine. */
  readonly dispatchedThrough: Slot;
  readonly nextSlot: Slot;
  /** The last slot that an earlier leader may have decided. Reads wait until it is executed. */
  readonly barrier: Slot;
  readonly inFlight: number;
  /** Whether one of the adopted values was a stop, the value that ends a configuration. */
  readonly stopProposed: boolean;
  /** For each follower, the slot through which it has acknowledged this leader's proposals. */
  readonly followerWatermarks: readonly Slot[];
}

export const leadClauses = {
  'lead-1: no dispatched slot is proposed again (P8)': {
    when: ({ adoption }) => adoption.values.length > 0,
    holds: ({ adoption, dispatchedThrough }) => adoption.base > dispatchedThrough,
  },
  'lead-2: only adopted values are proposed at first (P4)': ({ adoption, nextSlot }) =>
    nextSlot <= adoption.base + adoption.values.length,
  'lead-3: every adopted value up to a stop is proposed (P4, R9)': (leader) =>
    leader.nextSlot === leader.adoption.base + leader.adoption.values.length || leader.stopProposed,
  'lead-4: the barrier is the last inherited slot (Q1)': (leader) => {
    const lastProposed = leader.nextSlot - 1;
    if (leader.stopProposed) return leader.barrier === lastProposed;
    // `reportedThrough` is set if an acceptor reported decided slots beyond the adopted values.
    return leader.barrier === (leader.adoption.reportedThrough ?? lastProposed);
  },
  'lead-5: all adopted values are in flight (P4)': ({ adoption, inFlight, nextSlot }) =>
    inFlight === nextSlot - adoption.base,
  'lead-6: follower watermarks start just below the base (P6)': (leader) =>
    leader.followerWatermarks.every((through) => through === leader.adoption.base - 1),
} satisfies Clauses<NewLeaderState>;
