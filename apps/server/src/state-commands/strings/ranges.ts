/** Reads and overwrites parts of a string, for commands such as GETRANGE, APPEND and SETBIT. */
import type { Args } from '../../args.ts';
import type { ReplySink } from '../../resp/reply-sink.ts';
import { parseInteger } from '../../state/integers.ts';
import type { Keyspace } from '../../state/keyspace.ts';
import { memoryModel, withHeapOverhead } from '../../state/memory-model.ts';
import { overwrite, pageBytes, PagedString } from '../../state/paged-string.ts';
import { stateLimits } from '../../state/state-limits.ts';
import type { Work } from '../../state/work.ts';
import { CommandError } from '../command.ts';
import {
  checkRoomForKeys,
  checkStringLimit,
  requireInteger,
  stringOf,
  stringOrEmpty,
} from '../values.ts';

/** A command's cost is measured in steps. Building a page costs this many steps. */
export const stepsPerPage = 8;

/**
 * Adds the cost of `writeBytes` for a write that ends at `end`. Leaves out the cost of the written
 * bytes, which is proportional to the size of the arguments.
 */
export function estimateWrite(keyspace: Keyspace, key: string, end: number, work: Work): void {
  if (end > stateLimits.stringBytesMax) return;
  const value = stringOrEmpty(keyspace, key);
  const addedBytes = Math.max(0, end - value.length);
  work.growthBytes += withHeapOverhead(addedBytes) + memoryModel.pagedStringBytes;
  work.itemSteps += Math.floor(addedBytes / pageBytes);
  // A plain string is first split into pages.
  if (typeof value === 'string')
    work.itemSteps += stepsPerPage * Math.floor(value.length / pageBytes);
}

/**
 * Overwrites the string from `offset`, and returns its length. Creates the key if it is missing,
 * and fills any gap with zero bytes. Throws before it changes anything.
 */
export function writeBytes(keyspace: Keyspace, key: string, offset: number, text: string): number {
  const current = keyspace.find(key);
  const value = stringOf(current) ?? '';
  const length = Math.max(value.length, offset + text.length);
  checkStringLimit(length);
  if (current === undefined) checkRoomForKeys(keyspace, 1);
  if (typeof value === 'string' && length <= pageBytes) {
    keyspace.put(key, overwrite(value, offset, text));
    return length;
  }
  const entry =
    current === undefined || typeof value === 'string'
      ? keyspace.put(key, PagedString.of(value.toString()))
      : keyspace.makeWritable(current);
  entry.writeBytes(offset, text);
  keyspace.markChanged(entry);
  return length;
}

export function estimateAppend(keyspace: Keyspace, args: Args, work: Work): void {
  estimateWrite(keyspace, args.text(0), /* end */ 0, work);
}

export function append(keyspace: Keyspace, args: Args, reply: ReplySink): void {
  const key = args.text(0);
  const length = writeBytes(keyspace, key, stringOrEmpty(keyspace, key).length, args.text(1));
  keyspace.notify('string', 'append', key);
  reply.integer(length);
}

export function estimateGetRange(keyspace: Keyspace, args: Args, work: Work): void {
  const { length } = stringOrEmpty(keyspace, args.text(0));
  const indexAt = (i: number): number => Number(parseInteger(args.text(i)) ?? 0);
  const [start, end] = resolveRange(indexAt(1), indexAt(2), length);
  work.replyBytes += Math.max(0, end - start);
}

export function getRange(keyspace: Keyspace, args: Args, reply: ReplySink): void {
  const first = Number(requireInteger(args.text(1)));
  const last = Number(requireInteger(args.text(2)));
  const value = stringOf(keyspace.find(args.text(0))) ?? '';
  reply.bulk(value.slice(...resolveRange(first, last, value.length)));
}

/** Like `clampRange`, but a reversed range of negative indexes, such as -1 to -5, is empty. */
export function resolveRange(first: number, last: number, length: number): [number, number] {
  return first < 0 && first > last ? [0, 0] : clampRange(first, last, length);
}

/**
 * Converts inclusive indexes, which may be negative, to a start and an exclusive end. As in Redis,
 * an index before the start of the string selects the first byte.
 */
export function clampRange(first: number, last: number, length: number): [number, number] {
  const resolve = (index: number): number => (index < 0 ? Math.max(0, length + index) : index);
  return [resolve(first), Math.min(length, resolve(last) + 1)];
}

export function estimateSetRange(keyspace: Keyspace, args: Args, work: Work): void {
  const offset = Number(parseInteger(args.text(1)) ?? -1);
  if (offset >= 0 && args.length(2) > 0) estimateWrite(keyspace, args.text(0), offset, work);
}

export function setRange(keyspace: Keyspace, args: Args, reply: ReplySink): void {
  const offset = Number(requireInteger(args.text(1)));
  if (offset < 0) throw new CommandError('ERR offset is out of range');
  const key = args.text(0);
  if (args.length(2) === 0) return reply.integer(stringOf(keyspace.find(key))?.length ?? 0);
  const length = writeBytes(keyspace, key, offset, args.text(2));
  keyspace.notify('string', 'setrange', key);
  reply.integer(length);
}
