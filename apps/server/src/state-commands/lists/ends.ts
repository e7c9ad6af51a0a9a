/** Pushes, pops and moves items at the ends of lists. */
import type { Args } from '../../args.ts';
import type { ReplySink } from '../../resp/reply-sink.ts';
import type { Entry, ReadonlyEntry } from '../../state/entry.ts';
import { formatWrongArity, notPositive, syntaxError } from '../../state/error-messages.ts';
import { parseInteger } from '../../state/integers.ts';
import type { Keyspace } from '../../state/keyspace.ts';
import { List, type ListEnd } from '../../state/list.ts';
import type { Work } from '../../state/work.ts';
import { CommandError } from '../command.ts';
import { checkItemLimit, checkRoomForKeys, listOf } from '../values.ts';
import { findFirstExisting, type PopRequest } from './requests.ts';

const pushEvents = { left: 'lpush', right: 'rpush' } as const;
const popEvents = { left: 'lpop', right: 'rpop' } as const;

export function push(keyspace: Keyspace, args: Args, end: ListEnd, reply: ReplySink): void {
  const entry = openForPush(keyspace, args.text(0), args.count - 1);
  for (let i = 1; i < args.count; i++) entry.pushItem(end, args.text(i));
  finishChange(keyspace, entry, pushEvents[end]);
  reply.integer((entry.value as List).length);
}

export function pushIfExists(keyspace: Keyspace, args: Args, end: ListEnd, reply: ReplySink): void {
  if (keyspace.find(args.text(0)) === undefined) reply.integer(0);
  else push(keyspace, args, end, reply);
}

/**
 * Returns the list's writable entry, creating it if needed. Throws if there would be too many items
 * or keys.
 */
function openForPush(keyspace: Keyspace, key: string, newItems: number): Entry {
  const current = keyspace.find(key);
  checkItemLimit((listOf(current)?.length ?? 0) + newItems);
  if (current !== undefined) return keyspace.makeWritable(current);
  checkRoomForKeys(keyspace, 1);
  return keyspace.put(key, new List());
}

/** Records a change to a list, and deletes the key if the list is now empty. */
export function finishChange(keyspace: Keyspace, entry: Entry, event: string): void {
  const isEmpty = (entry.value as List).length === 0;
  if (isEmpty) keyspace.remove(entry);
  else keyspace.markChanged(entry);
  keyspace.notify('list', event, entry.key);
  if (isEmpty) keyspace.notify('generic', 'del', entry.key);
}

export function parsePop(args: Args, end: ListEnd): PopRequest {
  if (args.count > 2) throw new CommandError(formatWrongArity(popEvents[end]));
  const count = args.count === 2 ? parseInteger(args.text(1)) : 1;
  // A count of 0 is allowed, although the error says "must be positive".
  if (count === undefined || count < 0) throw new CommandError(notPositive);
  return { keys: [args.text(0)], end, count: Number(count) };
}

/** Adds the estimated cost of the pop to `work`, without changing the list. */
export function estimatePop(keyspace: Keyspace, request: PopRequest, work: Work): void {
  const items = findFirstExisting(keyspace, request.keys)?.value;
  if (!(items instanceof List)) return;
  const count = Math.min(request.count, items.length);
  work.addListItems(items, request.end === 'left' ? 0 : items.length - count, count);
}

/** LPOP and RPOP. */
export function pop(keyspace: Keyspace, args: Args, end: ListEnd, reply: ReplySink): void {
  const request = parsePop(args, end);
  const hasCount = args.count === 2;
  const current = findFirstExisting(keyspace, request.keys);
  const count = Math.min(request.count, listOf(current)?.length ?? 0);
  if (current === undefined) return hasCount ? reply.nullArray() : reply.null();
  if (hasCount) reply.array(count);
  if (count > 0) popItems(keyspace, current, end, count, reply);
}

/** Pops from the first list that exists. Replies with its key, and an item or an array of items. */
export function popFromFirstExisting(
  keyspace: Keyspace,
  request: PopRequest,
  shape: 'item' | 'array',
  reply: ReplySink,
): void {
  const current = findFirstExisting(keyspace, request.keys);
  const count = Math.min(request.count, listOf(current)?.length ?? 0);
  if (current === undefined) return reply.nullArray();
  reply.array(2);
  reply.bulk(current.key);
  if (shape === 'array') reply.array(count);
  popItems(keyspace, current, request.end, count, reply);
}

function popItems(
  keyspace: Keyspace,
  current: ReadonlyEntry,
  end: ListEnd,
  count: number,
  reply: ReplySink,
): void {
  const entry = keyspace.makeWritable(current);
  if (count === 1) reply.bulk(entry.popItem(end));
  else for (const item of entry.popItems(end, count)) reply.bulk(item);
  finishChange(keyspace, entry, popEvents[end]);
}

export interface MoveRequest extends PopRequest {
  readonly destination: string;
  readonly destinationEnd: ListEnd;
}

/** Parses `source destination [LEFT|RIGHT LEFT|RIGHT]`. The default ends are those of RPOPLPUSH. */
export function parseMove(args: Args): MoveRequest {
  const hasEnds = args.count >= 4;
  return {
    keys: [args.text(0)],
    end: hasEnds ? parseEnd(args, 2) : 'right',
    count: 1,
    destination: args.text(1),
    destinationEnd: hasEnds ? parseEnd(args, 3) : 'left',
  };
}

function parseEnd(args: Args, index: number): ListEnd {
  if (args.is(index, 'LEFT')) return 'left';
  if (args.is(index, 'RIGHT')) return 'right';
  throw new CommandError(syntaxError);
}

export function move(keyspace: Keyspace, request: MoveRequest, reply: ReplySink): void {
  const current = findFirstExisting(keyspace, request.keys);
  if (current === undefined || listOf(current) === undefined) return reply.null();
  const isRotation = current.key === request.destination;
  const newItems = isRotation ? 0 : 1;
  const destination = openForPush(keyspace, request.destination, newItems);
  const source = isRotation ? destination : keyspace.makeWritable(current);
  const item = source.popItem(request.end);
  destination.pushItem(request.destinationEnd, item);
  finishChange(keyspace, destination, pushEvents[request.destinationEnd]);
  finishChange(keyspace, source, popEvents[request.end]);
  reply.bulk(item);
}
