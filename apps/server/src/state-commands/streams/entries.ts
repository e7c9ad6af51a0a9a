/** The commands that add, remove and list the entries of a stream. */
import type { Args } from '../../args.ts';
import type { ReplySink } from '../../resp/reply-sink.ts';
import { formatWrongArity, syntaxError } from '../../state/error-messages.ts';
import type { Keyspace } from '../../state/keyspace.ts';
import { blockEntriesMax } from '../../state/streams/block.ts';
import { Stream } from '../../state/streams/stream.ts';
import {
  boundAfter,
  createId,
  formatId,
  maxId,
  msOf,
  nextId,
  type StreamId,
  zeroId,
} from '../../state/streams/stream-id.ts';
import { CommandError } from '../command.ts';
import { checkItemLimit, checkStringLimit, requireInteger } from '../values.ts';
import {
  invalidId,
  isOptionWithValue,
  noSuchKey,
  parseRangeEnd,
  parseRangeStart,
  requireId,
} from './arguments.ts';
import { findStream, storeStream, type StreamCall, streamStepsTo } from './stream-call.ts';

/** The most entries that an approximate trim removes, unless it has the option LIMIT. */
const defaultTrimLimit = 100 * blockEntriesMax;

/** The options of XADD and XTRIM. */
interface Options {
  /** A number for MAXLEN, an ID for MINID, or undefined for no trimming. */
  threshold: number | StreamId | undefined;
  isApproximate: boolean;
  limit: number | undefined;
  createsStream: boolean;
  /** The index of the first argument after the options. */
  end: number;
}

function parseOptions(args: Args, command: 'xadd' | 'xtrim'): Options {
  const options: Options = {
    threshold: undefined,
    isApproximate: false,
    limit: undefined,
    createsStream: true,
    end: 1,
  };
  for (let i = 1; i < args.count; options.end = ++i) {
    const isMaxLength = isOptionWithValue(args, i, 'MAXLEN');
    if (isMaxLength || isOptionWithValue(args, i, 'MINID')) {
      if (options.threshold !== undefined) {
        throw createSyntaxError('MAXLEN and MINID options at the same time are not compatible');
      }
      options.isApproximate = isOptionWithValue(args, ++i, '~');
      if (options.isApproximate || isOptionWithValue(args, i, '=')) i++;
      options.threshold = isMaxLength
        ? parseCount('MAXLEN', args.text(i))
        : requireId(args.text(i));
    } else if (isOptionWithValue(args, i, 'LIMIT'))
      options.limit = parseCount('LIMIT', args.text(++i));
    else if (command === 'xtrim') throw new CommandError(syntaxError);
    else if (args.is(i, 'NOMKSTREAM')) options.createsStream = false;
    else break;
  }
  return options;
}

function checkTrimOptions(options: Options, command: 'xadd' | 'xtrim'): void {
  const { isApproximate, limit, threshold } = options;
  if (threshold === undefined && (limit ?? 0) > 0)
    throw createSyntaxError('LIMIT cannot be used without specifying a trimming strategy');
  if (threshold === undefined && command === 'xtrim')
    throw createSyntaxError('XTRIM must be called with a trimming strategy');
  if (limit !== undefined && !isApproximate)
    throw createSyntaxError('LIMIT cannot be used without the special ~ option');
}

const createSyntaxError = (reason: string): CommandError =>
  new CommandError(`${syntaxError}, ${reason}`);

function parseCount(option: string, text: string): number {
  const count = Number(requireInteger(text));
  if (count < 0) throw new CommandError(`ERR The ${option} argument must be >= 0.`);
  return count;
}

function trim(stream: Stream, options: Options): Stream {
  const { isApproximate, limit = defaultTrimLimit, threshold = Infinity } = options;
  const excess =
    typeof threshold === 'number' ? stream.entryCount - threshold : stream.countBefore(threshold);
  if (excess <= 0) return stream;
  if (!isApproximate) return stream.withoutFirst(excess);
  const minId = typeof threshold === 'number' ? undefined : threshold;
  const count = stream.roundDownToBlocks(limit === 0 ? excess : Math.min(excess, limit), minId);
  return count === 0 ? stream : stream.withoutFirst(count);
}

function storeTrimmed(keyspace: Keyspace, key: string, stream: Stream): void {
  storeStream(keyspace, key, stream, 'entries');
  keyspace.notify('stream', 'xtrim', key);
}

/** The ID argument of XADD. `*` leaves the whole ID to the server, and `ms-*` the sequence. */
type IdRequest = 'any' | { readonly id: StreamId; readonly hasSequence: boolean };

function parseIdRequest(args: Args, index: number): IdRequest {
  if (index === args.count || args.is(index, '*')) return 'any';
  const text = args.text(index);
  if (!text.endsWith('-*')) return { id: requireId(text), hasSequence: true };
  if (text.indexOf('-') < text.length - 2) throw new CommandError(invalidId);
  return { id: requireId(text.slice(0, -2)), hasSequence: false };
}

function chooseId(request: IdRequest, { lastId }: Stream, unixTimeMs: number): StreamId {
  if (lastId === maxId) {
    throw new CommandError(
      'ERR The stream has exhausted the last possible ID, unable to add more items',
    );
  }
  if (request === 'any')
    return unixTimeMs > msOf(lastId) ? createId(unixTimeMs, 0) : nextId(lastId);
  if (request.id > lastId) return request.id;
  const next = nextId(lastId);
  if (!request.hasSequence && msOf(next) === msOf(request.id)) return next;
  throw new CommandError(
    'ERR The ID specified in XADD is equal or smaller than the target stream top item',
  );
}

/** XADD. */
export function addEntry(keyspace: Keyspace, args: Args, reply: ReplySink): void {
  const options = parseOptions(args, 'xadd');
  const request = parseIdRequest(args, options.end);
  checkTrimOptions(options, 'xadd');
  const first = options.end + 1;
  if (args.count - first < 2 || (args.count - first) % 2 !== 0)
    throw new CommandError(formatWrongArity('xadd'));
  if (request !== 'any' && request.hasSequence && request.id === zeroId)
    throw new CommandError('ERR The ID specified in XADD must be greater than 0-0');
  const key = args.text(0);
  const stream = findStream(keyspace, key) ?? (options.createsStream ? Stream.empty : undefined);
  if (stream === undefined) return reply.null();
  const id = chooseId(request, stream, keyspace.timeMs - keyspace.timeOffsetMs);
  let textBytes = 0;
  for (let i = first; i < args.count; i++) textBytes += args.length(i);
  checkStringLimit(textBytes);
  const extended = stream.withEntry(id, args, first);
  const trimmed = trim(extended, options);
  checkItemLimit(trimmed.entryCount);
  // Store both changes separately, so that an undo log counts the trimmed entries that it keeps.
  storeStream(keyspace, key, extended, 'entries');
  keyspace.notify('stream', 'xadd', key);
  if (trimmed !== extended) storeTrimmed(keyspace, key, trimmed);
  reply.bulk(formatId(id));
}

/** XTRIM. */
export function trimEntries(keyspace: Keyspace, args: Args, reply: ReplySink): void {
  const options = parseOptions(args, 'xtrim');
  checkTrimOptions(options, 'xtrim');
  const key = args.text(0);
  const stream = findStream(keyspace, key) ?? Stream.empty;
  const trimmed = trim(stream, options);
  if (trimmed !== stream) storeTrimmed(keyspace, key, trimmed);
  reply.integer(stream.entryCount - trimmed.entryCount);
}

/** XDEL. */
export function deleteEntries(call: StreamCall): void {
  const { args, reply } = call;
  const key = args.text(0);
  const stream = call.find(key);
  if (stream === undefined) return reply.integer(0);
  call.charge((args.count - 1) * (streamStepsTo.lookUp + streamStepsTo.replace));
  let rest = stream;
  for (let i = 1; i < args.count; i++) rest = rest.withoutEntry(requireId(args.text(i)));
  if (rest !== stream) {
    call.store(key, rest, 'entries');
    call.notify('xdel', key);
  }
  reply.integer(stream.entryCount - rest.entryCount);
}

/** XRANGE and XREVRANGE. */
export function listEntries(call: StreamCall, order: 'ascending' | 'descending'): void {
  const { args, reply } = call;
  const isDescending = order === 'descending';
  const start = parseRangeStart(args.text(isDescending ? 2 : 1));
  const end = parseRangeEnd(args.text(isDescending ? 1 : 2));
  let countMax = Infinity;
  for (let i = 3; i < args.count; i += 2) {
    if (!isOptionWithValue(args, i, 'COUNT')) throw new CommandError(syntaxError);
    countMax = Number(requireInteger(args.text(i + 1)));
  }
  const stream = call.find(args.text(0));
  if (stream === undefined) return reply.array(0);
  if (countMax <= 0) return reply.nullArray();
  const [first, beyond] = [stream.countBefore(start), stream.countBefore(end)];
  const count = Math.max(0, Math.min(countMax, beyond - first));
  call.charge(count * streamStepsTo.visit);
  const entries = stream.slice(isDescending ? beyond - count : first, count);
  call.writeEntries(isDescending ? entries.reverse() : entries);
}

/** XSETID. */
export function setLastId(keyspace: Keyspace, args: Args, reply: ReplySink): void {
  const lastId = requireId(args.text(1));
  const createTooSmall = (what: string, than: string): CommandError =>
    new CommandError(`ERR The ${what} specified in XSETID is smaller than the ${than}`);
  let addedCount: bigint | undefined;
  let maxDeletedId = zeroId;
  for (let i = 2; i < args.count; i += 2) {
    if (isOptionWithValue(args, i, 'ENTRIESADDED')) {
      addedCount = BigInt(requireInteger(args.text(i + 1)));
      if (addedCount < 0) throw new CommandError('ERR entries_added must be positive');
    } else if (isOptionWithValue(args, i, 'MAXDELETEDID')) {
      maxDeletedId = requireId(args.text(i + 1));
      if (lastId < maxDeletedId) throw createTooSmall('ID', 'provided max_deleted_entry_id');
    } else throw new CommandError(syntaxError);
  }
  const key = args.text(0);
  const stream = findStream(keyspace, key);
  if (stream === undefined) throw new CommandError(noSuchKey);
  if ((stream.lastEntry ?? '') > boundAfter(lastId))
    throw createTooSmall('ID', 'target stream top item');
  if (addedCount !== undefined && addedCount < stream.entryCount)
    throw createTooSmall('entries_added', 'target stream length');
  const changes = {
    lastId,
    addedCount: addedCount ?? stream.addedCount,
    maxDeletedId: maxDeletedId === zeroId ? stream.maxDeletedId : maxDeletedId,
  };
  storeStream(keyspace, key, stream.with(changes), 'metadata');
  keyspace.notify('stream', 'xsetid', key);
  reply.simple('OK');
}
