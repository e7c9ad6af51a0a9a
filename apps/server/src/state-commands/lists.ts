/** The list commands. */
import type { Args } from '../args.ts';
import type { ReplySink } from '../resp/reply-sink.ts';
import { parseInteger } from '../state/integers.ts';
import type { Keyspace } from '../state/keyspace.ts';
import { List } from '../state/list.ts';
import { notPositive, formatWrongArity } from '../state/error-messages.ts';
import { CommandError, type StateCommand } from './command.ts';
import { requireInteger, listOf, checkItemLimit, checkKeyLimit } from './values.ts';

type ListEnd = 'left' | 'right';

const listSpec = { keys: [1, 1, 1], group: 'list' } as const;
const pushSpec = {
  ...listSpec,
  kind: 'write',
  flags: ['write', 'denyoom', 'fast'],
  arity: -3,
} as const;
const popSpec = { ...listSpec, kind: 'write', flags: ['write', 'fast'], arity: -2 } as const;

export const listCommands: readonly StateCommand[] = [
  {
    ...pushSpec,
    name: 'lpush',
    id: 50,
    version: 1,
    summary: 'Prepends one or more items to a list; creates the key if it does not exist.',
    execute: (keyspace, args, reply) => push(keyspace, args, 'left', reply),
  },
  {
    ...pushSpec,
    name: 'rpush',
    id: 51,
    version: 1,
    summary: 'Appends one or more items to a list; creates the key if it does not exist.',
    execute: (keyspace, args, reply) => push(keyspace, args, 'right', reply),
  },
  {
    ...popSpec,
    name: 'lpop',
    id: 52,
    version: 1,
    summary: 'Removes and returns the first items of a list.',
    execute: (keyspace, args, reply) => pop(keyspace, args, 'left', reply),
  },
  {
    ...popSpec,
    name: 'rpop',
    id: 53,
    version: 1,
    summary: 'Removes and returns the last items of a list.',
    execute: (keyspace, args, reply) => pop(keyspace, args, 'right', reply),
  },
  {
    ...listSpec,
    name: 'llen',
    id: 54,
    version: 1,
    kind: 'read',
    arity: 2,
    flags: ['readonly', 'fast'],
    summary: 'Returns the length of a list.',
    execute: (keyspace, args, reply) =>
      reply.integer(listOf(keyspace.find(args.text(0)))?.length ?? 0),
  },
  {
    ...listSpec,
    name: 'lrange',
    id: 55,
    version: 1,
    kind: 'read',
    arity: 4,
    flags: ['readonly'],
    summary: 'Returns a range of items of a list.',
    execute: lrange,
  },
];

function push(keyspace: Keyspace, args: Args, end: ListEnd, reply: ReplySink): void {
  const current = keyspace.find(args.text(0));
  checkItemLimit((listOf(current)?.length ?? 0) + args.count - 1);
  if (current === undefined) checkKeyLimit(keyspace, 1);
  const entry =
    current === undefined ? keyspace.put(args.text(0), new List()) : keyspace.makeWritable(current);
  const items = entry.value as List;
  if (current !== undefined) keyspace.markChanged(entry);
  for (let i = 1; i < args.count; i++) {
    if (end === 'left') items.unshift(args.text(i));
    else items.push(args.text(i));
  }
  reply.integer(items.length);
}

function pop(keyspace: Keyspace, args: Args, end: ListEnd, reply: ReplySink): void {
  if (args.count > 2) throw new CommandError(formatWrongArity(end === 'left' ? 'lpop' : 'rpop'));
  const hasCount = args.count === 2;
  const count = hasCount ? parseInteger(args.text(1)) : 1;
  if (count === undefined || count < 0) throw new CommandError(notPositive);
  const current = keyspace.find(args.text(0));
  if (current === undefined || listOf(current) === undefined) {
    return hasCount ? reply.nullArray() : reply.null();
  }
  const entry = keyspace.makeWritable(current);
  const items = entry.value as List;
  const popped = Math.min(Number(count), items.length);
  if (hasCount) reply.array(popped);
  for (let i = 0; i < popped; i++) reply.bulk(end === 'left' ? items.shift() : items.pop());
  if (items.length === 0) keyspace.remove(entry);
  else if (popped > 0) keyspace.markChanged(entry);
}

function lrange(keyspace: Keyspace, args: Args, reply: ReplySink): void {
  const [from, to] = [Number(requireInteger(args.text(1))), Number(requireInteger(args.text(2)))];
  const items = listOf(keyspace.find(args.text(0)));
  const length = items?.length ?? 0;
  const first = Math.max(0, from < 0 ? length + from : from);
  const last = Math.min(length - 1, to < 0 ? length + to : to);
  if (items === undefined || first > last) return reply.array(0);
  reply.array(last - first + 1);
  for (let i = first; i <= last; i++) reply.bulk(items.at(i));
}
