/** Majority quorums. */
import { type Membership, type ReplicaId, votersOf } from './membership.ts';

/** The size of a majority of `count` voters. Any two majorities share a voter. */
export const quorumSizeOf = (count: number): number => Math.floor(count / 2) + 1;

/** Decides whether a set of replicas includes a majority of a configuration's voters. */
export class Quorum {
  readonly voters: readonly ReplicaId[];
  readonly size: number; // How many voters form a majority.

  constructor(membership: Membership) {
    this.voters = [...new Set(votersOf(membership).map((member) => member.id))];
    this.size = quorumSizeOf(this.voters.length);
  }

  /** True if `ids` includes a quorum of voters. An empty configuration has no quorum. */
  isMetBy(ids: ReadonlySet<ReplicaId>): boolean {
    let count = 0;
    for (const voter of this.voters) if (ids.has(voter)) count += 1;
    return this.voters.length > 0 && count >= this.size;
  }

  /** Returns the highest `progressOf` value that a quorum has reached; -Infinity without voters. */
  highestReached(progressOf: (voter: ReplicaId) => number): number {
    // Insertion sort, descending: this is a hot path and there are few voters.
    const values: number[] = [];
    for (const voter of this.voters) {
      const value = progressOf(voter);
      let i = values.length;
      for (; i > 0 && (values[i - 1] as number) < value; i--) values[i] = values[i - 1] as number;
      values[i] = value;
    }
    return values[this.size - 1] ?? -Infinity;
  }
}
