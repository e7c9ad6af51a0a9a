import type { Membership, ReplicaId } from './membership.ts';
import { votersOf } from './membership.ts';

/** Any majority of `count` voters: two of them always share a voter. */
export const quorumSizeOf = (count: number): number => Math.floor(count / 2) + 1;

/** Who votes in one configuration, and how many of them decide. Counts each voter once (P5). */
export class Quorum {
  readonly voters: readonly ReplicaId[];
  readonly size: number;

  constructor(membership: Membership) {
    this.voters = [...new Set(votersOf(membership).map((m) => m.id))];
    this.size = quorumSizeOf(this.voters.length);
  }

  /** True if a quorum of distinct voters is among `ids`. An empty configuration has no quorum. */
  isMetBy(ids: ReadonlySet<ReplicaId>): boolean {
    let count = 0;
    for (const voter of this.voters) if (ids.has(voter)) count += 1;
    return this.voters.length > 0 && count >= this.size;
  }

  /** The highest value that a quorum of voters has reached; who reported nothing counts lowest. */
  highestReached(reported: (voter: ReplicaId) => number): number {
    // In order as they come: this is asked all the time, and of few.
    const values: number[] = [];
    for (const voter of this.voters) {
      const value = reported(voter);
      let at = values.length;
      for (; at > 0 && (values[at - 1] as number) < value; at -= 1)
        values[at] = values[at - 1] as number;
      values[at] = value;
    }
    return values[this.size - 1] ?? -Infinity;
  }
}
