/** Pops the members with the lowest or highest scores, for blocking and non-blocking commands. */
import { notPositive, syntaxError } from '../../state/error-messages.ts';
import type { Keyspace } from '../../state/keyspace.ts';
import type { ListEnd } from '../../state/list.ts';
import { CommandError } from '../command.ts';
import { findFirstExisting, type PopRequest, requireAtLeast } from '../lists/requests.ts';
import { formatDouble } from '../parsing/floats.ts';
import { sortedSetOf } from '../values.ts';
import { estimateScore } from './listing.ts';
import { type Plan, type Planner, zeroCostPlan } from './plan.ts';
import {
  estimateRemoval,
  selectedItemsOf,
  removeRange,
  itemsForEstimate,
  writeMembers,
} from './ranges.ts';

/**
 * The format of the reply:
 * - `flat`: `[member, score]`, for ZPOPMIN or ZPOPMAX without a count.
 * - `with-scores`: as with WITHSCORES, for ZPOPMIN or ZPOPMAX with a count.
 * - `key-and-pairs`: `[key, [[member, score], …]]`, for ZMPOP or BZMPOP.
 * - `key-member-score`: `[key, member, score]`, for BZPOPMIN or BZPOPMAX.
 */
type ReplyShape = 'flat' | 'with-scores' | 'key-and-pairs' | 'key-member-score';

export function planSortedPop(keyspace: Keyspace, request: PopRequest, shape: ReplyShape): Plan {
  const entry = findFirstExisting(keyspace, request.keys);
  const members = sortedSetOf(entry);
  const replyIncludesKey = shape === 'key-and-pairs' || shape === 'key-member-score';
  if (entry === undefined || members === undefined) {
    return zeroCostPlan((reply) => (replyIncludesKey ? reply.nullArray() : reply.array(0)));
  }
  // The request type is shared with lists. The left end has the lowest scores.
  const isMin = request.end === 'left';
  const count = Math.min(request.count, members.size);
  const selection = { members, first: isMin ? 0 : members.size - count, count };
  return {
    estimate(work) {
      if (replyIncludesKey) work.addString(entry.key);
      estimateRemoval(work, selection);
      for (const { member, score } of itemsForEstimate(work, selection)) {
        work.addString(member);
        estimateScore(work, score);
      }
    },
    execute(reply) {
      const items = isMin ? selectedItemsOf(selection) : selectedItemsOf(selection).reverse();
      removeRange(keyspace, entry.key, selection, isMin ? 'zpopmin' : 'zpopmax');
      if (!replyIncludesKey) return writeMembers(reply, items, shape);
      reply.array(shape === 'key-and-pairs' ? 2 : 3);
      reply.bulk(entry.key);
      if (shape === 'key-and-pairs') return writeMembers(reply, items, 'pairs');
      for (const { member, score } of items) {
        reply.bulk(member);
        reply.double(formatDouble(score));
      }
    },
  };
}

export const sortedPopPlanner =
  (end: ListEnd): Planner =>
  (keyspace, args) => {
    if (args.count > 2) throw new CommandError(syntaxError);
    // As in Redis, a count of 0 is allowed, although the error says "must be positive".
    const count = args.count === 2 ? requireAtLeast(0, args.text(1), notPositive) : 1;
    const request = { keys: [args.text(0)], end, count };
    return planSortedPop(keyspace, request, args.count === 2 ? 'with-scores' : 'flat');
  };
