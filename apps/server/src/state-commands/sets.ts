/** The commands on sets. */
import type { Args } from '../args.ts';
import type { ReplySink } from '../resp/reply-sink.ts';
import type { Keyspace } from '../state/keyspace.ts';
import type { StateCommand } from './command.ts';
import { estimateAllItems, setOf, checkItemLimit, checkKeyLimit } from './values.ts';

const setDefaults = { keys: [1, 1, 1], group: 'set' } as const;
const readDefaults = { ...setDefaults, kind: 'read' } as const;

export const setCommands: readonly StateCommand[] = [
  {
    ...setDefaults,
    name: 'sadd',
    id: 70,
    version: 1,
    kind: 'write',
    arity: -3,
    flags: ['write', 'denyoom', 'fast'],
    summary: 'Adds one or more members to a set; returns how many are new.',
    estimate: 'arguments',
    execute: addMembers,
  },
  {
    ...setDefaults,
    name: 'srem',
    id: 71,
    version: 1,
    kind: 'write',
    arity: -3,
    flags: ['write', 'fast'],
    summary: 'Removes one or more members from a set, and the key if no members remain.',
    estimate: 'arguments',
    execute: removeMembers,
  },
  {
    ...readDefaults,
    name: 'smembers',
    id: 72,
    version: 1,
    arity: 2,
    flags: ['readonly'],
    summary: 'Returns all members of a set.',
    estimate: estimateAllItems,
    execute(keyspace, args, reply) {
      const members = setOf(keyspace.find(args.text(0)));
      reply.set(members?.size ?? 0);
      for (const member of members ?? []) reply.bulk(member);
    },
  },
  {
    ...readDefaults,
    name: 'scard',
    id: 73,
    version: 1,
    arity: 2,
    flags: ['readonly', 'fast'],
    summary: 'Returns the number of members of a set.',
    estimate: 'arguments',
    execute: (keyspace, args, reply) =>
      reply.integer(setOf(keyspace.find(args.text(0)))?.size ?? 0),
  },
  {
    ...readDefaults,
    name: 'sismember',
    id: 74,
    version: 1,
    arity: 3,
    flags: ['readonly', 'fast'],
    summary: 'Returns 1 if the member belongs to the set, and 0 otherwise.',
    estimate: 'arguments',
    execute: (keyspace, args, reply) =>
      reply.integer(setOf(keyspace.find(args.text(0)))?.has(args.text(1)) === true ? 1 : 0),
  },
];

function addMembers(keyspace: Keyspace, args: Args, reply: ReplySink): void {
  const current = keyspace.find(args.text(0));
  const oldSize = setOf(current)?.size ?? 0;
  checkItemLimit(oldSize + args.count - 1);
  if (current === undefined) checkKeyLimit(keyspace, 1);
  const entry =
    current === undefined ? keyspace.put(args.text(0), new Set()) : keyspace.makeWritable(current);
  let added = 0;
  for (let i = 1; i < args.count; i++) if (entry.addMember(args.text(i))) added++;
  if (added > 0) keyspace.markChanged(entry);
  reply.integer(added);
}

function removeMembers(keyspace: Keyspace, args: Args, reply: ReplySink): void {
  const current = keyspace.find(args.text(0));
  if (current === undefined) return reply.integer(0);
  const oldSize = setOf(current)?.size;
  const entry = keyspace.makeWritable(current);
  let removed = 0;
  for (let i = 1; i < args.count; i++) if (entry.deleteMember(args.text(i))) removed++;
  if (removed === oldSize) keyspace.remove(entry);
  else if (removed > 0) keyspace.markChanged(entry);
  reply.integer(removed);
}
