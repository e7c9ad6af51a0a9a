/** The vote of an acceptor. */
import type { Ballot } from './ballot.ts';
import type { Value } from './value.ts';

/** The value that an acceptor accepted for a slot, and the ballot in which it did so. */
export interface Vote {
  readonly ballot: Ballot;
  readonly value: Value;
}
