/** The list commands. */
import type { Args } from '../args.ts';
import type { ReplySink } from '../resp/reply-sink.ts';
import type { ListEnd } from '../state/entry.ts';
import { parseInteger } from '../state/integers.ts';
import type { Keyspace } from '../state/keyspace.ts';
import { List } from '../state/list.ts';
import { notPositive, formatWrongArity } from '../state/error-messages.ts';
import type { Work } from '../state/work.ts';
import { CommandError, type StateCommand } from './command.ts';
import { requireInteger, listOf, checkItemLimit, checkKeyLimit } from './values.ts';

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
    estimate: 'arguments',
    execute: (keyspace, args, reply) => push(keyspace, args, 'left', reply),
  },
  {
    ...pushSpec,
    name: 'rpush',
    id: 51,
    version: 1,
    summary: 'Appends one or more items to a list; creates the key if it does not exist.',
    estimate: 'arguments',
    execute: (keyspace, args, reply) => push(keyspace, args, 'right', reply),
  },
  {
    ...popSpec,
    name: 'lpop',
    id: 52,
    version: 1,
    summary: 'Removes and returns the first items of a list.',
    estimate: (keyspace, args, work) => estimatePop(keyspace, args, 'left', work),
    execute: (keyspace, args, reply) => pop(keyspace, args, 'left', reply),
  },
  {
    ...popSpec,
    name: 'rpop',
    id: 53,
    version: 1,
    summary: 'Removes and returns the last items of a list.',
    estimate: (keyspace, args, work) => estimatePop(keyspace, args, 'right', work),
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
    estimate: 'arguments',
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
    estimate: estimateRange,
    execute: lrange,
  },
];

function push(keyspace: Keyspace, args: Args, end: ListEnd, reply: ReplySink): void {
  const current = keyspace.find(args.text(0));
  checkItemLimit((listOf(current)?.length ?? 0) + args.count - 1);
  if (current === undefined) checkKeyLimit(keyspace, 1);
  const entry =
    current === undefined ? keyspace.put(args.text(0), new List()) : keyspace.makeWritable(current);
  for (let i = 1; i < args.count; i++) entry.pushItem(end, args.text(i));
  keyspace.markChanged(entry);
  reply.integer((entry.value as List).length);
}

function estimatePop(keyspace: Keyspace, args: Args, end: ListEnd, work: Work): void {
  const items = keyspace.find(args.text(0))?.value;
  const requested = args.count > 1 ? Number(parseInteger(args.text(1)) ?? 0) : 1;
  if (!(items instanceof List) || requested < 0) return;
  const count = Math.min(requested, items.length);
  work.addListItems(items, end === 'left' ? 0 : items.length - count, count);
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
  for (let i = 0; i < popped; i++) reply.bulk(entry.popItem(end));
  if (items.length === 0) keyspace.remove(entry);
  else if (popped > 0) keyspace.markChanged(entry);
}

function lrange(keyspace: Keyspace, args: Args, reply: ReplySink): void {
  const [from, to] = [Number(requireInteger(args.text(1))), Number(requireInteger(args.text(2)))];
  const items = listOf(keyspace.find(args.text(0)));
  if (items === undefined) return reply.array(0);
  const [first, count] = clampRange(from, to, items.length);
  reply.array(count);
  for (let i = first; i < first + count; i++) reply.bulk(items.at(i));
}

function estimateRange(keyspace: Keyspace, args: Args, work: Work): void {
  const items = keyspace.find(args.text(0))?.value;
  const [from, to] = [parseInteger(args.text(1)), parseInteger(args.text(2))];
  if (!(items instanceof List) || from === undefined || to === undefined) return;
  work.addListItems(items, ...clampRange(Number(from), Number(to), items.length));
}

/** `from` and `to` are inclusive, and count from the end if they are negative. */
function clampRange(from: number, to: number, length: number): [first: number, count: number] {
  const first = Math.max(0, from < 0 ? length + from : from);
  const last = Math.min(length - 1, to < 0 ? length + to : to);
  return [first, Math.max(0, last - first + 1)];
}
