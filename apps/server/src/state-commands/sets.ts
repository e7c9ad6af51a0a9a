/** The commands on sets. */
import type { Args } from '../args.ts';
import type { Keyspace } from '../state/keyspace.ts';
import { SetValue } from '../state/collections/item-table.ts';
import { memoryModel } from '../state/memory-model.ts';
import { finishChange, openForAdding, removeItems } from './collections/changes.ts';
import { planCombination } from './collections/combinations.ts';
import { planScan } from './collections/listing.ts';
import { type Plan, handlersFromPlanner, zeroCostPlan } from './collections/plan.ts';
import { planRandomPick, planRandomPop } from './collections/random.ts';
import { defaultsOf, type StateCommand } from './command.ts';
import { checkItemLimit, checkRoomForKeys, estimateAllItems, setOf } from './values.ts';

const { read, fastRead, fastWrite, growingWrite, fastGrowingWrite } = defaultsOf('set');

export const setCommands: readonly StateCommand[] = [
  {
    ...fastGrowingWrite,
    name: 'sadd',
    id: 70,
    arity: -3,
    summary: 'Adds one or more members to a set; returns how many are new.',
    estimate: 'argument-size-only',
    execute: (keyspace, args, reply) =>
      reply.integer(addMembers(keyspace, args.text(0), args.texts(1))),
  },
  {
    ...fastWrite,
    name: 'srem',
    id: 71,
    arity: -3,
    summary: 'Removes one or more members from a set, and the key if no members remain.',
    estimate: 'argument-size-only',
    execute: (keyspace, args, reply) =>
      reply.integer(removeItems(keyspace, args.text(0), SetValue, args.texts(1), 'srem')),
  },
  {
    ...read,
    name: 'smembers',
    id: 72,
    arity: 2,
    differenceFromRedis: 'A small set of integers is not returned in ascending order.',
    summary: 'Returns all members of a set.',
    estimate: estimateAllItems,
    execute(keyspace, args, reply) {
      const members = setOf(keyspace.find(args.text(0)));
      if (members === undefined) return reply.set(0);
      reply.set(members.size);
      for (let i = 0; i < members.size; i++) reply.bulk(members.nameAt(i));
    },
  },
  {
    ...fastRead,
    name: 'scard',
    id: 73,
    arity: 2,
    summary: 'Returns the number of members of a set.',
    estimate: 'argument-size-only',
    execute: (keyspace, args, reply) =>
      reply.integer(setOf(keyspace.find(args.text(0)))?.size ?? 0),
  },
  {
    ...fastRead,
    name: 'sismember',
    id: 74,
    arity: 3,
    summary: 'Returns 1 if the member belongs to the set, and 0 otherwise.',
    estimate: 'argument-size-only',
    execute: (keyspace, args, reply) =>
      reply.integer(setOf(keyspace.find(args.text(0)))?.has(args.text(1)) === true ? 1 : 0),
  },
  {
    ...fastRead,
    name: 'smismember',
    id: 131,
    arity: -3,
    summary: 'For each member, returns 1 if it belongs to the set, and 0 otherwise.',
    estimate: 'argument-size-only',
    execute(keyspace, args, reply) {
      const members = setOf(keyspace.find(args.text(0)));
      reply.array(args.count - 1);
      for (const name of args.texts(1)) reply.integer(members?.has(name) === true ? 1 : 0);
    },
  },
  {
    ...fastWrite,
    name: 'smove',
    id: 132,
    arity: 4,
    keys: [1, 2, 1],
    differenceFromRedis: 'Fails if memory is full and the destination does not exist.',
    summary: 'Removes a member from one set and adds it to another.',
    ...handlersFromPlanner(planMove),
  },
  {
    ...fastWrite,
    name: 'spop',
    id: 133,
    arity: -2,
    summary: 'Removes and returns members of a set, chosen at random.',
    ...handlersFromPlanner(planRandomPop),
  },
  {
    ...read,
    name: 'srandmember',
    id: 134,
    arity: -2,
    summary: 'Chooses members of a set at random.',
    ...handlersFromPlanner(planRandomPick(SetValue)),
  },
  {
    ...read,
    name: 'sscan',
    id: 135,
    arity: -3,
    summary: 'Returns some members of a set, and a cursor for the rest.',
    ...handlersFromPlanner(planScan(SetValue)),
  },
  {
    ...read,
    name: 'sunion',
    id: 136,
    arity: -2,
    keys: [1, -1, 1],
    summary: 'Returns the members that are in any of the sets.',
    ...handlersFromPlanner(planCombination('set', 'union', 'members')),
  },
  {
    ...growingWrite,
    name: 'sunionstore',
    id: 137,
    arity: -3,
    keys: [1, -1, 1],
    summary: 'Stores the members that are in any of the sets.',
    ...handlersFromPlanner(planCombination('set', 'union', 'store')),
  },
  {
    ...read,
    name: 'sinter',
    id: 138,
    arity: -2,
    keys: [1, -1, 1],
    summary: 'Returns the members that are in all of the sets.',
    ...handlersFromPlanner(planCombination('set', 'inter', 'members')),
  },
  {
    ...growingWrite,
    name: 'sinterstore',
    id: 139,
    arity: -3,
    keys: [1, -1, 1],
    summary: 'Stores the members that are in all of the sets.',
    ...handlersFromPlanner(planCombination('set', 'inter', 'store')),
  },
  {
    ...read,
    name: 'sdiff',
    id: 140,
    arity: -2,
    keys: [1, -1, 1],
    summary: 'Returns the members that are in only the first of the sets.',
    ...handlersFromPlanner(planCombination('set', 'diff', 'members')),
  },
  {
    ...growingWrite,
    name: 'sdiffstore',
    id: 141,
    arity: -3,
    keys: [1, -1, 1],
    summary: 'Stores the members that are in only the first of the sets.',
    ...handlersFromPlanner(planCombination('set', 'diff', 'store')),
  },
  {
    ...read,
    name: 'sintercard',
    id: 142,
    arity: -3,
    keys: [0, 0, 0],
    flags: ['readonly', 'movablekeys'],
    summary: 'Counts the members that are in all of the sets.',
    ...handlersFromPlanner(planCombination('set', 'inter', 'count')),
  },
];

/** Returns the number of new members. */
function addMembers(keyspace: Keyspace, key: string, members: readonly string[]): number {
  const entry = openForAdding(keyspace, key, SetValue, members.length);
  let added = 0;
  for (const member of members) if (entry.addMember(member)) added++;
  if (added > 0) finishChange(keyspace, entry, 'sadd');
  return added;
}

function planMove(keyspace: Keyspace, args: Args): Plan {
  const [from, to, member] = [args.text(0), args.text(1), args.text(2)];
  const source = setOf(keyspace.find(from));
  // If the source is missing, reply 0 without checking the target's type.
  const target = source && setOf(keyspace.find(to));
  if (source?.has(member) !== true) return zeroCostPlan((reply) => reply.integer(0));
  if (from === to) return zeroCostPlan((reply) => reply.integer(1));
  if (target === undefined) checkRoomForKeys(keyspace, 1);
  else checkItemLimit(target.size + 1);
  return {
    estimate(work) {
      const { collectionBytes, keyBytes } = memoryModel;
      if (target === undefined) work.growthBytes += keyBytes + collectionBytes + to.length;
    },
    execute(reply) {
      removeItems(keyspace, from, SetValue, [member], 'srem');
      addMembers(keyspace, to, [member]);
      reply.integer(1);
    },
  };
}
