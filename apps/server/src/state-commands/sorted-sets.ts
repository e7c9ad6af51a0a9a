/** The commands on sorted sets, except for those that block. */
import type { Args } from '../args.ts';
import type { Keyspace } from '../state/keyspace.ts';
import { SortedSet } from '../state/collections/sorted-set.ts';
import type { Work } from '../state/work.ts';
import { removeItems } from './collections/changes.ts';
import { planCombination } from './collections/combinations.ts';
import { planScan } from './collections/listing.ts';
import { handlersFromPlanner, scoreReplyBytes, stepsTo } from './collections/plan.ts';
import { planRandomPick } from './collections/random.ts';
import {
  planRange,
  planRangeCount,
  planRangeRemoval,
  planRangeStore,
} from './collections/ranges.ts';
import { createZaddHandler, findRank, writeScore } from './collections/scores.ts';
import { sortedPopPlanner, planSortedPop } from './collections/sorted-pops.ts';
import type { StateCommand } from './command.ts';
import { parseMultiPop } from './lists/requests.ts';
import { sortedSetOf } from './values.ts';

// As in Redis, `keys` gives the positions of the key arguments as [first, last, step], and an
// `arity` of −n means at least n arguments, including the command's name.
const read = { kind: 'read', keys: [1, 1, 1], group: 'sorted-set' } as const;
const write = { ...read, kind: 'write' } as const;

/** Returns a function that estimates a command's cost as one tree update per member. */
const estimateTreeUpdates =
  (argumentsPerMember: number) =>
  (_: Keyspace, args: Args, work: Work): void => {
    work.itemSteps += Math.floor((args.count - 1) / argumentsPerMember) * stepsTo.changeTree;
  };

/** The estimate of ZADD and ZINCRBY. A hexadecimal score is parsed with bigints, which is slow. */
function estimateScoreUpdates(keyspace: Keyspace, args: Args, work: Work): void {
  estimateTreeUpdates(/* argumentsPerMember */ 2)(keyspace, args, work);
  // Scores and members alternate up to the last argument, whatever options precede them.
  for (let i = args.count - 2; i > 0; i -= 2)
    if (mayBeHex(args, i)) work.itemSteps += stepsTo.parseHexScore;
}

/** Looks for the `x` of `0x`, which may follow a sign, without creating a string. */
function mayBeHex(args: Args, index: number): boolean {
  const isX = (offset: number): boolean =>
    ((args.bytes[args.start(index) + offset] as number) | 0x20) === 0x78;
  return args.length(index) > 2 && (isX(1) || isX(2));
}

export const sortedSetCommands: readonly StateCommand[] = [
  {
    ...write,
    name: 'zadd',
    id: 143,
    version: 1,
    arity: -4,
    flags: ['write', 'denyoom', 'fast'],
    differenceFromRedis:
      'A score of -0 is always stored as 0. Redis keeps the sign in large sorted sets.',
    summary: 'Sets the scores of members of a sorted set; returns how many are new.',
    estimate: estimateScoreUpdates,
    execute: createZaddHandler(),
  },
  {
    ...write,
    name: 'zincrby',
    id: 144,
    version: 1,
    arity: 4,
    flags: ['write', 'denyoom', 'fast'],
    summary: 'Adds a number to the score of a member. A missing member counts as 0.',
    estimate: estimateScoreUpdates,
    execute: createZaddHandler('INCR'),
  },
  {
    ...write,
    name: 'zrem',
    id: 145,
    version: 1,
    arity: -3,
    flags: ['write', 'fast'],
    summary: 'Removes members from a sorted set, and the key if no members remain.',
    estimate: estimateTreeUpdates(/* argumentsPerMember */ 1),
    execute: (keyspace, args, reply) =>
      reply.integer(removeItems(keyspace, args.text(0), SortedSet, args.texts(1), 'zrem')),
  },
  {
    ...read,
    name: 'zcard',
    id: 146,
    version: 1,
    arity: 2,
    flags: ['readonly', 'fast'],
    summary: 'Counts the members of a sorted set.',
    estimate: 'argument-size-only',
    execute: (keyspace, args, reply) =>
      reply.integer(sortedSetOf(keyspace.find(args.text(0)))?.size ?? 0),
  },
  {
    ...read,
    name: 'zscore',
    id: 147,
    version: 1,
    arity: 3,
    flags: ['readonly', 'fast'],
    summary: 'Returns the score of a member, or null.',
    estimate: 'argument-size-only',
    execute: (keyspace, args, reply) =>
      writeScore(reply, sortedSetOf(keyspace.find(args.text(0)))?.get(args.text(1))?.score),
  },
  {
    ...read,
    name: 'zmscore',
    id: 148,
    version: 1,
    arity: -3,
    flags: ['readonly', 'fast'],
    summary: 'Returns the scores of several members.',
    estimate(_, args, work) {
      work.itemSteps += (args.count - 1) * stepsTo.formatScore;
      work.replyBytes += (args.count - 1) * scoreReplyBytes;
    },
    execute(keyspace, args, reply) {
      const members = sortedSetOf(keyspace.find(args.text(0)));
      reply.array(args.count - 1);
      for (const name of args.texts(1)) writeScore(reply, members?.get(name)?.score);
    },
  },
  {
    ...read,
    name: 'zrank',
    id: 149,
    version: 1,
    arity: 3,
    flags: ['readonly', 'fast'],
    summary: 'Counts the members that sort before a member.',
    estimate: 'argument-size-only',
    execute: findRank('ascending'),
  },
  {
    ...read,
    name: 'zrevrank',
    id: 150,
    version: 1,
    arity: 3,
    flags: ['readonly', 'fast'],
    summary: 'Counts the members that sort after a member.',
    estimate: 'argument-size-only',
    execute: findRank('descending'),
  },
  {
    ...read,
    name: 'zcount',
    id: 151,
    version: 1,
    arity: 4,
    flags: ['readonly', 'fast'],
    summary: 'Counts the members between two scores.',
    ...handlersFromPlanner(planRangeCount('score')),
  },
  {
    ...read,
    name: 'zlexcount',
    id: 152,
    version: 1,
    arity: 4,
    flags: ['readonly', 'fast'],
    summary: 'Counts the members between two names.',
    ...handlersFromPlanner(planRangeCount('lex')),
  },
  {
    ...read,
    name: 'zrange',
    id: 153,
    version: 1,
    arity: -4,
    flags: ['readonly'],
    summary: 'Lists the members between two ranks, scores or names.',
    ...handlersFromPlanner(planRange({})),
  },
  {
    ...write,
    name: 'zrangestore',
    id: 154,
    version: 1,
    arity: -5,
    flags: ['write', 'denyoom'],
    keys: [1, 2, 1],
    summary: 'Stores the members between two ranks, scores or names.',
    ...handlersFromPlanner(planRangeStore),
  },
  {
    ...read,
    name: 'zrevrange',
    id: 155,
    version: 1,
    arity: -4,
    flags: ['readonly'],
    summary: 'Lists the members between two ranks, in descending order.',
    ...handlersFromPlanner(planRange({ kind: 'rank', isReversed: true })),
  },
  {
    ...read,
    name: 'zrangebyscore',
    id: 156,
    version: 1,
    arity: -4,
    flags: ['readonly'],
    summary: 'Lists the members between two scores, in ascending order.',
    ...handlersFromPlanner(planRange({ kind: 'score', isReversed: false })),
  },
  {
    ...read,
    name: 'zrevrangebyscore',
    id: 157,
    version: 1,
    arity: -4,
    flags: ['readonly'],
    summary: 'Lists the members between two scores, in descending order.',
    ...handlersFromPlanner(planRange({ kind: 'score', isReversed: true })),
  },
  {
    ...read,
    name: 'zrangebylex',
    id: 158,
    version: 1,
    arity: -4,
    flags: ['readonly'],
    summary: 'Lists the members between two names, in ascending order.',
    ...handlersFromPlanner(planRange({ kind: 'lex', isReversed: false })),
  },
  {
    ...read,
    name: 'zrevrangebylex',
    id: 159,
    version: 1,
    arity: -4,
    flags: ['readonly'],
    summary: 'Lists the members between two names, in descending order.',
    ...handlersFromPlanner(planRange({ kind: 'lex', isReversed: true })),
  },
  {
    ...write,
    name: 'zremrangebyrank',
    id: 160,
    version: 1,
    arity: 4,
    flags: ['write'],
    summary: 'Removes the members between two ranks.',
    ...handlersFromPlanner(planRangeRemoval('rank')),
  },
  {
    ...write,
    name: 'zremrangebyscore',
    id: 161,
    version: 1,
    arity: 4,
    flags: ['write'],
    summary: 'Removes the members between two scores.',
    ...handlersFromPlanner(planRangeRemoval('score')),
  },
  {
    ...write,
    name: 'zremrangebylex',
    id: 162,
    version: 1,
    arity: 4,
    flags: ['write'],
    summary: 'Removes the members between two names.',
    ...handlersFromPlanner(planRangeRemoval('lex')),
  },
  {
    ...write,
    name: 'zpopmin',
    id: 163,
    version: 1,
    arity: -2,
    flags: ['write', 'fast'],
    summary: 'Pops the members that sort first.',
    ...handlersFromPlanner(sortedPopPlanner(/* end */ 'left')),
  },
  {
    ...write,
    name: 'zpopmax',
    id: 164,
    version: 1,
    arity: -2,
    flags: ['write', 'fast'],
    summary: 'Pops the members that sort last.',
    ...handlersFromPlanner(sortedPopPlanner(/* end */ 'right')),
  },
  {
    ...write,
    name: 'zmpop',
    id: 165,
    version: 1,
    arity: -4,
    flags: ['write', 'movablekeys'],
    keys: [0, 0, 0],
    summary: 'Pops members from either end of the first sorted set that exists.',
    ...handlersFromPlanner((keyspace, args) =>
      planSortedPop(keyspace, parseMultiPop(args, /* first */ 0, ['MIN', 'MAX']), 'key-and-pairs'),
    ),
  },
  {
    ...read,
    name: 'zrandmember',
    id: 166,
    version: 1,
    arity: -2,
    flags: ['readonly'],
    summary: 'Chooses members of a sorted set at random.',
    ...handlersFromPlanner(planRandomPick(SortedSet, 'WITHSCORES')),
  },
  {
    ...read,
    name: 'zscan',
    id: 167,
    version: 1,
    arity: -3,
    flags: ['readonly'],
    summary: 'Returns some members and scores of a sorted set, and a cursor for the rest.',
    ...handlersFromPlanner(planScan(SortedSet)),
  },
  {
    ...read,
    name: 'zunion',
    id: 168,
    version: 1,
    arity: -3,
    flags: ['readonly', 'movablekeys'],
    keys: [0, 0, 0],
    summary: 'Returns the members that are in any of the sorted sets.',
    ...handlersFromPlanner(planCombination('zset', 'union', 'members')),
  },
  {
    ...write,
    name: 'zunionstore',
    id: 169,
    version: 1,
    arity: -4,
    flags: ['write', 'denyoom', 'movablekeys'],
    summary: 'Stores the members that are in any of the sorted sets.',
    ...handlersFromPlanner(planCombination('zset', 'union', 'store')),
  },
  {
    ...read,
    name: 'zinter',
    id: 170,
    version: 1,
    arity: -3,
    flags: ['readonly', 'movablekeys'],
    keys: [0, 0, 0],
    summary: 'Returns the members that are in all of the sorted sets.',
    ...handlersFromPlanner(planCombination('zset', 'inter', 'members')),
  },
  {
    ...write,
    name: 'zinterstore',
    id: 171,
    version: 1,
    arity: -4,
    flags: ['write', 'denyoom', 'movablekeys'],
    summary: 'Stores the members that are in all of the sorted sets.',
    ...handlersFromPlanner(planCombination('zset', 'inter', 'store')),
  },
  {
    ...read,
    name: 'zdiff',
    id: 172,
    version: 1,
    arity: -3,
    flags: ['readonly', 'movablekeys'],
    keys: [0, 0, 0],
    summary: 'Returns the members that are in only the first of the sorted sets.',
    ...handlersFromPlanner(planCombination('zset', 'diff', 'members')),
  },
  {
    ...write,
    name: 'zdiffstore',
    id: 173,
    version: 1,
    arity: -4,
    flags: ['write', 'denyoom', 'movablekeys'],
    summary: 'Stores the members that are in only the first of the sorted sets.',
    ...handlersFromPlanner(planCombination('zset', 'diff', 'store')),
  },
  {
    ...read,
    name: 'zintercard',
    id: 174,
    version: 1,
    arity: -3,
    flags: ['readonly', 'movablekeys'],
    keys: [0, 0, 0],
    summary: 'Counts the members that are in all of the sorted sets.',
    ...handlersFromPlanner(planCombination('zset', 'inter', 'count')),
  },
];
