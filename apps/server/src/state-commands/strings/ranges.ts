/** GETRANGE and SETRANGE, which read and overwrite a part of a string. */
import type { Args } from '../../args.ts';
import type { ReplySink } from '../../resp/reply-sink.ts';
import { parseInteger } from '../../state/integers.ts';
import type { Keyspace } from '../../state/keyspace.ts';
import { withHeapOverhead } from '../../state/memory-model.ts';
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

/** A command's cost is measured in steps. Copying this many bytes of a value costs one step. */
const copiedBytesPerStep = 192;

export function estimateGetRange(keyspace: Keyspace, args: Args, work: Work): void {
  const { length } = stringOrEmpty(keyspace, args.text(0));
  const indexAt = (i: number): number => Number(parseInteger(args.text(i)) ?? 0);
  const [start, end] = resolveRange(indexAt(1), indexAt(2), length);
  // Charge for the whole string, because V8 copies it if APPEND has left it in fragments.
  work.itemSteps += Math.floor(length / copiedBytesPerStep);
  work.replyBytes += Math.max(0, end - start);
}

export function getRange(keyspace: Keyspace, args: Args, reply: ReplySink): void {
  const first = Number(requireInteger(args.text(1)));
  const last = Number(requireInteger(args.text(2)));
  const value = stringOf(keyspace.find(args.text(0))) ?? '';
  reply.bulk(value.slice(...resolveRange(first, last, value.length)));
}

/**
 * Converts inclusive indexes, which may be negative, to arguments for `slice`. As in Redis, an
 * index before the start of the string selects the first byte.
 */
function resolveRange(first: number, last: number, length: number): [start: number, end: number] {
  if (first < 0 && first > last) return [0, 0]; // A reversed range, such as -1 to -5.
  const resolve = (index: number): number => (index < 0 ? Math.max(0, length + index) : index);
  return [resolve(first), Math.min(length, resolve(last) + 1)];
}

export function estimateSetRange(keyspace: Keyspace, args: Args, work: Work): void {
  const offset = Number(parseInteger(args.text(1)) ?? -1);
  const end = offset + args.length(2);
  const writesNothing = end === offset;
  if (offset < 0 || writesNothing || end > stateLimits.stringBytesMax) return;
  const { length } = stringOrEmpty(keyspace, args.text(0));
  // `setRange` makes three passes over the value: it allocates a buffer, fills it, and decodes it.
  work.itemSteps += Math.floor((3 * Math.max(length, end)) / copiedBytesPerStep);
  // Count only the zero padding. The caller counts the bytes of the arguments.
  work.growthBytes += withHeapOverhead(Math.max(0, offset - length));
}

export function setRange(keyspace: Keyspace, args: Args, reply: ReplySink): void {
  const offset = Number(requireInteger(args.text(1)));
  if (offset < 0) throw new CommandError('ERR offset is out of range');
  const key = args.text(0);
  const existing = keyspace.find(key);
  const oldValue = stringOf(existing) ?? '';
  if (args.length(2) === 0) return reply.integer(oldValue.length);
  const length = Math.max(oldValue.length, offset + args.length(2));
  checkStringLimit(length);
  if (existing === undefined) checkRoomForKeys(keyspace, 1);
  // Build the value in a buffer. Concatenating string slices would keep the old value in memory.
  const bytes = Buffer.alloc(length);
  bytes.write(oldValue, 'latin1');
  args.bytes.copy(bytes, offset, args.start(2), args.end(2));
  keyspace.put(key, bytes.toString('latin1'));
  keyspace.notify('string', 'setrange', key);
  reply.integer(length);
}
