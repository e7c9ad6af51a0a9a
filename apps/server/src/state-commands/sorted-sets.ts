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
import { defaultsOf, type StateCommand } from './command.ts';
import { parseMultiPop } from './lists/requests.ts';
import { sortedSetOf } from './values.ts';

const { read, fastRead, write, fastWrite, growingWrite, fastGrowingWrite } =
  defaultsOf('sorted-set');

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
    ...fastGrowingWrite,
    name: 'zadd',
    id: 143,
    arity: -4,
    differenceFromRedis:
      'A score of -0 is always stored as 0. Redis keeps the sign in large sorted sets.',
    summary: 'Sets the scores of members of a sorted set; returns how many are new.',
    estimate: estimateScoreUpdates,
    execute: createZaddHandler(),
  },
  {
    ...fastGrowingWrite,
    name: 'zincrby',
    id: 144,
    arity: 4,
    summary: 'Adds a number to the score of a member. A missing member counts as 0.',
    estimate: estimateScoreUpdates,
    execute: createZaddHandler('INCR'),
  },
  {
    ...fastWrite,
    name: 'zrem',
    id: 145,
    arity: -3,
    summary: 'Removes members from a sorted set, and the key if no members remain.',
    estimate: estimateTreeUpdates(/* argumentsPerMember */ 1),
    execute: (keyspace, args, reply) =>
      reply.integer(removeItems(keyspace, args.text(0), SortedSet, args.texts(1), 'zrem')),
  },
  {
    ...fastRead,
    name: 'zcard',
    id: 146,
    arity: 2,
    summary: 'Counts the members of a sorted set.',
    estimate: 'argument-size-only',
    execute: (keyspace, args, reply) =>
      reply.integer(sortedSetOf(keyspace.find(args.text(0)))?.size ?? 0),
  },
  {
    ...fastRead,
    name: 'zscore',
    id: 147,
    arity: 3,
    summary: 'Returns the score of a member, or null.',
    estimate: 'argument-size-only',
    execute: (keyspace, args, reply) =>
      writeScore(reply, sortedSetOf(keyspace.find(args.text(0)))?.get(args.text(1))?.score),
  },
  {
    ...fastRead,
    name: 'zmscore',
    id: 148,
    arity: -3,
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
    ...fastRead,
    name: 'zrank',
    id: 149,
    arity: 3,
    summary: 'Counts the members that sort before a member.',
    estimate: 'argument-size-only',
    execute: findRank('ascending'),
  },
  {
    ...fastRead,
    name: 'zrevrank',
    id: 150,
    arity: 3,
    summary: 'Counts the members that sort after a member.',
    estimate: 'argument-size-only',
    execute: findRank('descending'),
  },
  {
    ...fastRead,
    name: 'zcount',
    id: 151,
    arity: 4,
    summary: 'Counts the members between two scores.',
    ...handlersFromPlanner(planRangeCount('score')),
  },
  {
    ...fastRead,
    name: 'zlexcount',
    id: 152,
    arity: 4,
    summary: 'Counts the members between two names.',
    ...handlersFromPlanner(planRangeCount('lex')),
  },
  {
    ...read,
    name: 'zrange',
    id: 153,
    arity: -4,
    summary: 'Lists the members between two ranks, scores or names.',
    ...handlersFromPlanner(planRange({})),
  },
  {
    ...growingWrite,
    name: 'zrangestore',
    id: 154,
    arity: -5,
    keys: [1, 2, 1],
    summary: 'Stores the members between two ranks, scores or names.',
    ...handlersFromPlanner(planRangeStore),
  },
  {
    ...read,
    name: 'zrevrange',
    id: 155,
    arity: -4,
    summary: 'Lists the members between two ranks, in descending order.',
    ...handlersFromPlanner(planRange({ kind: 'rank', isReversed: true })),
  },
  {
    ...read,
    name: 'zrangebyscore',
    id: 156,
    arity: -4,
    summary: 'Lists the members between two scores, in ascending order.',
    ...handlersFromPlanner(planRange({ kind: 'score', isReversed: false })),
  },
  {
    ...read,
    name: 'zrevrangebyscore',
    id: 157,
    arity: -4,
    summary: 'Lists the members between two scores, in descending order.',
    ...handlersFromPlanner(planRange({ kind: 'score', isReversed: true })),
  },
  {
    ...read,
    name: 'zrangebylex',
    id: 158,
    arity: -4,
    summary: 'Lists the members between two names, in ascending order.',
    ...handlersFromPlanner(planRange({ kind: 'lex', isReversed: false })),
  },
  {
    ...read,
    name: 'zrevrangebylex',
    id: 159,
    arity: -4,
    summary: 'Lists the members between two names, in descending order.',
    ...handlersFromPlanner(planRange({ kind: 'lex', isReversed: true })),
  },
  {
    ...write,
    name: 'zremrangebyrank',
    id: 160,
    arity: 4,
    summary: 'Removes the members between two ranks.',
    ...handlersFromPlanner(planRangeRemoval('rank')),
  },
  {
    ...write,
    name: 'zremrangebyscore',
    id: 161,
    arity: 4,
    summary: 'Removes the members between two scores.',
    ...handlersFromPlanner(planRangeRemoval('score')),
  },
  {
    ...write,
    name: 'zremrangebylex',
    id: 162,
    arity: 4,
    summary: 'Removes the members between two names.',
    ...handlersFromPlanner(planRangeRemoval('lex')),
  },
  {
    ...fastWrite,
    name: 'zpopmin',
    id: 163,
    arity: -2,
    summary: 'Pops the members that sort first.',
    ...handlersFromPlanner(sortedPopPlanner(/* end */ 'left')),
  },
  {
    ...fastWrite,
    name: 'zpopmax',
    id: 164,
    arity: -2,
    summary: 'Pops the members that sort last.',
    ...handlersFromPlanner(sortedPopPlanner(/* end */ 'right')),
  },
  {
    ...write,
    name: 'zmpop',
    id: 165,
    arity: -4,
    keys: [0, 0, 0],
    flags: ['write', 'movablekeys'],
    summary: 'Pops members from either end of the first sorted set that exists.',
    ...handlersFromPlanner((keyspace, args) =>
      planSortedPop(keyspace, parseMultiPop(args, /* first */ 0, ['MIN', 'MAX']), 'key-and-pairs'),
    ),
  },
  {
    ...read,
    name: 'zrandmember',
    id: 166,
    arity: -2,
    summary: 'Chooses members of a sorted set at random.',
    ...handlersFromPlanner(planRandomPick(SortedSet, 'WITHSCORES')),
  },
  {
    ...read,
    name: 'zscan',
    id: 167,
    arity: -3,
    summary: 'Returns some members and scores of a sorted set, and a cursor for the rest.',
    ...handlersFromPlanner(planScan(SortedSet)),
  },
  {
    ...read,
    name: 'zunion',
    id: 168,
    arity: -3,
    keys: [0, 0, 0],
    flags: ['readonly', 'movablekeys'],
    summary: 'Returns the members that are in any of the sorted sets.',
    ...handlersFromPlanner(planCombination('zset', 'union', 'members')),
  },
  {
    ...write,
    name: 'zunionstore',
    id: 169,
    arity: -4,
    flags: ['write', 'denyoom', 'movablekeys'],
    summary: 'Stores the members that are in any of the sorted sets.',
    ...handlersFromPlanner(planCombination('zset', 'union', 'store')),
  },
  {
    ...read,
    name: 'zinter',
    id: 170,
    arity: -3,
    keys: [0, 0, 0],
    flags: ['readonly', 'movablekeys'],
    summary: 'Returns the members that are in all of the sorted sets.',
    ...handlersFromPlanner(planCombination('zset', 'inter', 'members')),
  },
  {
    ...write,
    name: 'zinterstore',
    id: 171,
    arity: -4,
    flags: ['write', 'denyoom', 'movablekeys'],
    summary: 'Stores the members that are in all of the sorted sets.',
    ...handlersFromPlanner(planCombination('zset', 'inter', 'store')),
  },
  {
    ...read,
    name: 'zdiff',
    id: 172,
    arity: -3,
    keys: [0, 0, 0],
    flags: ['readonly', 'movablekeys'],
    summary: 'Returns the members that are in only the first of the sorted sets.',
    ...handlersFromPlanner(planCombination('zset', 'diff', 'members')),
  },
  {
    ...write,
    name: 'zdiffstore',
    id: 173,
    arity: -4,
    flags: ['write', 'denyoom', 'movablekeys'],
    summary: 'Stores the members that are in only the first of the sorted sets.',
    ...handlersFromPlanner(planCombination('zset', 'diff', 'store')),
  },
  {
    ...read,
    name: 'zintercard',
    id: 174,
    arity: -3,
    keys: [0, 0, 0],
    flags: ['readonly', 'movablekeys'],
    summary: 'Counts the members that are in all of the sorted sets.',
    ...handlersFromPlanner(planCombination('zset', 'inter', 'count')),
  },
];
