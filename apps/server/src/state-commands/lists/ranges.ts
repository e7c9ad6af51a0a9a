/** The list commands that address items by index: LINDEX, LSET, LRANGE and LTRIM. */
import type { Args } from '../../args.ts';
import type { ReplySink } from '../../resp/reply-sink.ts';
import { parseInteger } from '../../state/integers.ts';
import type { Keyspace } from '../../state/keyspace.ts';
import { List } from '../../state/list.ts';
import type { Work } from '../../state/work.ts';
import { CommandError } from '../command.ts';
import { listOf, requireInteger } from '../values.ts';
import { finishChange } from './ends.ts';

/** The cost of LSET in steps (units of work). */
const lsetSteps = 8;

/** `from` and `to` are inclusive, and count from the end if they are negative. */
interface Range {
  readonly key: string;
  readonly from: number;
  readonly to: number;
}

export const parseRange = (args: Args): Range => ({
  key: args.text(0),
  from: Number(requireInteger(args.text(1))),
  to: Number(requireInteger(args.text(2))),
});

function clampRange({ from, to }: Range, length: number): [first: number, count: number] {
  const first = Math.max(0, from < 0 ? length + from : from);
  const last = Math.min(length - 1, to < 0 ? length + to : to);
  return [first, Math.max(0, last - first + 1)];
}

function resolveIndex(index: number, length: number): number | undefined {
  const resolved = index < 0 ? length + index : index;
  return resolved >= 0 && resolved < length ? resolved : undefined;
}

export function lindex(keyspace: Keyspace, args: Args, reply: ReplySink): void {
  const items = listOf(keyspace.find(args.text(0)));
  if (items === undefined) return reply.null();
  const index = resolveIndex(Number(requireInteger(args.text(1))), items.length);
  if (index === undefined) reply.null();
  else reply.bulk(items.at(index));
}

export function estimateLindex(keyspace: Keyspace, args: Args, work: Work): void {
  const items = keyspace.find(args.text(0))?.value;
  if (!(items instanceof List)) return;
  const index = resolveIndex(Number(parseInteger(args.text(1))), items.length);
  if (index !== undefined) work.addString(items.at(index));
}

export function lset(keyspace: Keyspace, args: Args, reply: ReplySink): void {
  const current = keyspace.find(args.text(0));
  const items = listOf(current);
  if (current === undefined || items === undefined) throw new CommandError('ERR no such key');
  const index = resolveIndex(Number(requireInteger(args.text(1))), items.length);
  if (index === undefined) throw new CommandError('ERR index out of range');
  const entry = keyspace.makeWritable(current);
  entry.setItem(index, args.text(2));
  finishChange(keyspace, entry, 'lset');
  reply.simple('OK');
}

export function estimateLset(_keyspace: Keyspace, _args: Args, work: Work): void {
  work.itemSteps += lsetSteps;
}

export function lrange(keyspace: Keyspace, args: Args, reply: ReplySink): void {
  const range = parseRange(args);
  const items = listOf(keyspace.find(range.key));
  if (items === undefined) return reply.array(0);
  const [first, count] = clampRange(range, items.length);
  reply.array(count);
  for (let i = first; i < first + count; i++) reply.bulk(items.at(i));
}

export function estimateLrange(keyspace: Keyspace, range: Range, work: Work): void {
  const items = keyspace.find(range.key)?.value;
  if (items instanceof List) work.addListItems(items, ...clampRange(range, items.length));
}

/** Runs LTRIM. Copies the kept items to a new list if that is less work than popping the rest. */
export function ltrim(keyspace: Keyspace, args: Args, reply: ReplySink): void {
  const range = parseRange(args);
  const current = keyspace.find(range.key);
  const items = listOf(current);
  if (current === undefined || items === undefined) return reply.simple('OK');
  const { length } = items;
  const [first, count] = clampRange(range, length);
  const keepsFew = count < length - count;
  const entry = keepsFew ? keyspace.put(range.key, new List()) : keyspace.makeWritable(current);
  if (keepsFew) {
    for (let i = first; i < first + count; i++) entry.pushItem('right', items.at(i));
  } else {
    entry.popItems('left', first);
    entry.popItems('right', length - first - count);
  }
  finishChange(keyspace, entry, 'ltrim');
  reply.simple('OK');
}

export function estimateLtrim(keyspace: Keyspace, range: Range, work: Work): void {
  const length = listOf(keyspace.find(range.key))?.length ?? 0;
  const [, count] = clampRange(range, length);
  work.itemSteps += Math.min(count, length - count);
}
