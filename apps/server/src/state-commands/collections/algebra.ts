/** Computes unions, intersections and differences. A member of a plain set has the score 1. */
import { type IndexKey, indexKeyOf } from '@rsl/bytes';
import type { SetValue } from '../../state/collections/item-table.ts';
import type { ScoredMember, SortedSet } from '../../state/collections/sorted-set.ts';

export type Operation = 'union' | 'inter' | 'diff';

export interface Operand {
  readonly members: SetValue | SortedSet;
  /** The total length of the members' names. */
  readonly textBytes: number;
  weight: number;
}

const zeroIfNaN = (score: number): number => (Number.isNaN(score) ? 0 : score);

/**
 * The functions for the AGGREGATE option. `next` is NaN if an infinite score has the weight 0. MIN
 * and MAX ignore a NaN.
 */
const aggregates = {
  SUM: (total: number, next: number) => zeroIfNaN(total + next),
  MIN: (total: number, next: number) => (next < total ? next : total),
  MAX: (total: number, next: number) => (next > total ? next : total),
};

export interface Combination {
  readonly operation: Operation;
  readonly operands: Operand[];
  aggregate: keyof typeof aggregates;
  /** An intersection stops at this many members. */
  limit: number;
  /** True if the reply includes the scores (WITHSCORES). */
  withScores: boolean;
}

/** `value` is `true` for a member of a plain set. */
const weightedScore = (value: true | ScoredMember, weight: number): number =>
  value === true ? weight : value.score * weight;

/** Returns the members of the result, in an order that is the same on all replicas. */
export const combine = (combination: Combination): ScoredMember[] =>
  combination.operation === 'union' ? unite(combination) : intersectOrSubtract(combination);

function unite({ aggregate, operands }: Combination): ScoredMember[] {
  const result = new Map<IndexKey, { member: string; score: number }>();
  for (const { members, weight } of operands) {
    for (let i = 0; i < members.size; i++) {
      const member = members.nameAt(i);
      const score = zeroIfNaN(weightedScore(members.valueAt(i), weight));
      const key = indexKeyOf(member);
      const item = result.get(key);
      if (item === undefined) result.set(key, { member, score });
      else item.score = aggregates[aggregate](item.score, score);
    }
  }
  return [...result.values()];
}

function intersectOrSubtract({
  aggregate,
  limit,
  operands,
  operation,
}: Combination): ScoredMember[] {
  const [first, ...others] = operands as [Operand, ...Operand[]];
  const result: ScoredMember[] = [];
  for (let i = 0; i < first.members.size && result.length < limit; i++) {
    const member = first.members.nameAt(i);
    let score = zeroIfNaN(weightedScore(first.members.valueAt(i), first.weight));
    const isIncluded = others.every(({ members, weight }) => {
      const value = members.get(member);
      if (value === undefined) return operation === 'diff';
      score = aggregates[aggregate](score, weightedScore(value, weight));
      return operation === 'inter';
    });
    if (isIncluded) result.push({ member, score });
  }
  return result;
}
