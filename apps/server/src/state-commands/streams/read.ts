/** XREAD and XREADGROUP, which read several streams. As defined here they never block. */
import type { Args } from '../../args.ts';
import { syntaxError } from '../../state/error-messages.ts';
import {
  createGroup,
  createPendingEntry,
  type PendingEntry,
  seeConsumer,
  withConsumer,
} from '../../state/streams/consumer-group.ts';
import type { Stream } from '../../state/streams/stream.ts';
import type { StreamEntry } from '../../state/streams/stream-entry.ts';
import { boundAfter, idOf, maxId, type StreamId, zeroId } from '../../state/streams/stream-id.ts';
import { findItem, itemsOf, sizeOf, spanBefore } from '../../state/streams/tree.ts';
import { CommandError } from '../command.ts';
import { requireInteger } from '../values.ts';
import { isOptionWithValue, requireId, requireIntegerOr } from './arguments.ts';
import { requireTarget, storeGroup, type Target } from './groups.ts';
import { countDelivery, removePending } from './pending.ts';
import { countEntriesRead } from './progress.ts';
import { type StreamCall, streamStepsTo } from './stream-call.ts';

export interface ReadRequest {
  keys: readonly string[];
  /** The ID argument for each key. */
  ids: readonly string[];
  /** The most entries to return for each key. */
  countMax: number;
  /** The value of BLOCK, if given. 0 means no timeout. */
  timeoutMs: number | undefined;
  /** The names of the group and the consumer. They are empty for XREAD. */
  group: string;
  consumer: string;
  /** False with the option NOACK: the delivered entries do not become pending. */
  needsAck: boolean;
}

/** What a read found in one stream. An ID stands for a pending entry that has been deleted. */
type Result = readonly [key: string, entries: readonly (StreamEntry | { readonly id: StreamId })[]];

export function parseRead(args: Args, command: 'xread' | 'xreadgroup'): ReadRequest {
  const request: ReadRequest = {
    keys: [],
    ids: [],
    countMax: Infinity,
    timeoutMs: undefined,
    group: '',
    consumer: '',
    needsAck: true,
  };
  const checkIsGroupRead = (option: string): void => {
    if (command === 'xreadgroup') return;
    throw new CommandError(
      `ERR The ${option} option is only supported by XREADGROUP. You called XREAD instead.`,
    );
  };
  let hasGroup = false;
  let i = 0;
  for (; !isOptionWithValue(args, i, 'STREAMS'); i++) {
    if (isOptionWithValue(args, i, 'BLOCK')) request.timeoutMs = parseTimeoutMs(args.text(++i));
    else if (isOptionWithValue(args, i, 'COUNT')) {
      request.countMax = Math.max(0, Number(requireInteger(args.text(++i)))) || Infinity;
    } else if (args.is(i, 'GROUP') && i + 2 < args.count) {
      checkIsGroupRead('GROUP');
      hasGroup = true;
      request.group = args.text(++i);
      request.consumer = args.text(++i);
    } else if (args.is(i, 'NOACK')) {
      checkIsGroupRead('NOACK');
      request.needsAck = false;
    } else throw new CommandError(syntaxError);
  }
  const words = args.texts(i + 1);
  if (words.length % 2 !== 0) {
    throw new CommandError(
      "ERR Unbalanced XREAD list of streams: for each stream key an ID or '$' must be specified.",
    );
  }
  if (command === 'xreadgroup' && !hasGroup)
    throw new CommandError('ERR Missing GROUP option for XREADGROUP');
  request.ids = words.splice(words.length / 2);
  request.keys = words;
  return request;
}

function parseTimeoutMs(text: string): number {
  const ms = Number(requireIntegerOr('ERR timeout is not an integer or out of range', text));
  if (ms < 0) throw new CommandError('ERR timeout is negative');
  return ms;
}

/** Returns the ID after which XREAD reads, given its ID argument for `stream`. */
export function resolveReadId(text: string, stream: Stream | undefined): StreamId {
  if (text === '$') return stream?.lastId ?? zeroId;
  if (text !== '>') return requireId(text);
  throw new CommandError(
    'ERR The > ID can be specified only when calling XREADGROUP using the GROUP <group> ' +
      '<consumer> option.',
  );
}

/** Returns `maxId` for `>`, which asks for new entries. Redis treats that ID itself alike. */
function resolveGroupReadId(text: string): StreamId {
  if (text !== '$') return text === '>' ? maxId : requireId(text);
  throw new CommandError(
    'ERR The $ ID is meaningless in the context of XREADGROUP: you want to read the history of ' +
      'this consumer by specifying a proper ID, or use the > ID to get new messages. The $ ID ' +
      'would just return an empty result set.',
  );
}

/** XREAD. */
export function readStreams(call: StreamCall): void {
  const { countMax, ids, keys, timeoutMs } = parseRead(call.args, 'xread');
  if (timeoutMs !== undefined) call.charge(keys.length * streamStepsTo.waitFor);
  const results: Result[] = [];
  for (const [i, key] of keys.entries()) {
    const stream = call.find(key);
    const id = resolveReadId(ids[i] as string, stream);
    const entries = stream === undefined ? [] : readAfter(call, stream, id, countMax);
    if (entries.length > 0) results.push([key, entries]);
  }
  writeResults(call, results);
}

/** XREADGROUP. */
export function readAsGroup(call: StreamCall): void {
  const request = parseRead(call.args, 'xreadgroup');
  const targetOf = (key: string): Target =>
    requireTarget(call, key, request.group, ' in XREADGROUP with GROUP option');
  // The names may be long, and are compared once more for each key.
  call.charge(request.keys.length * ((request.group.length + request.consumer.length) >> 6));
  // Check all arguments before changing any group.
  const ids = request.keys.map((key, i) => {
    targetOf(key);
    return resolveGroupReadId(request.ids[i] as string);
  });
  const results: Result[] = [];
  for (const [i, key] of request.keys.entries()) {
    const id = ids[i] as StreamId;
    if (id !== maxId) results.push([key, deliverAgain(call, targetOf(key), request, id)]);
    else {
      const entries = deliverNew(call, targetOf(key), request);
      if (entries.length > 0) results.push([key, entries]);
    }
  }
  writeResults(call, results);
}

function readAfter(
  call: StreamCall,
  stream: Stream,
  id: StreamId,
  countMax: number,
): StreamEntry[] {
  const first = stream.countBefore(boundAfter(id));
  const count = Math.min(countMax, stream.entryCount - first);
  call.charge(streamStepsTo.lookUp + count * streamStepsTo.visit);
  return stream.slice(first, count);
}

/** Delivers entries that follow the group's last delivered ID. */
function deliverNew(call: StreamCall, target: Target, request: ReadRequest): StreamEntry[] {
  const { stream } = target;
  const { timeMs } = call.clock;
  const entries = readAfter(call, stream, target.group.lastDeliveredId, request.countMax);
  if (entries.length === 0) return entries;
  call.charge(2 * streamStepsTo.replace + entries.length * streamStepsTo.changePending);
  const ids = entries.map(idOf);
  const entriesRead = countEntriesRead(stream, target.group, ids);
  let group = createGroup({
    ...target.group,
    lastDeliveredId: ids.at(-1) as StreamId,
    entriesRead,
  });
  const added = request.needsAck ? ids : [];
  // New entries can be pending already, for example after XGROUP SETID has moved the group back.
  if (spanBefore(group.pending, added[0] ?? boundAfter(maxId)) < sizeOf(group.pending)) {
    call.charge(added.length * streamStepsTo.lookUp);
    const { pending } = group;
    group = removePending(
      call,
      group,
      added.flatMap((id) => findItem(pending, id) ?? []),
    );
  }
  const consumer = seeConsumer(group, request.consumer, timeMs);
  const pending = added.map((id) => createPendingEntry(id, consumer, timeMs, 1));
  storeGroup(call, target, withConsumer(group, consumer, pending));
  return entries;
}

/** Delivers the consumer's pending entries that follow `id`. */
function deliverAgain(
  call: StreamCall,
  target: Target,
  request: ReadRequest,
  id: StreamId,
): Result[1] {
  const { timeMs } = call.clock;
  const { changePending, lookUp, replace, visit } = streamStepsTo;
  const consumer = seeConsumer(target.group, request.consumer, timeMs);
  const available = sizeOf(consumer.pending) - spanBefore(consumer.pending, boundAfter(id));
  const count = Math.min(request.countMax, available);
  call.charge(2 * replace + count * (lookUp + changePending + visit));
  const entries: Result[1][number][] = [];
  const updated: PendingEntry[] = [];
  for (const { deliveryCount, key } of itemsOf(consumer.pending, boundAfter(id))) {
    if (entries.length === count) break;
    const entry = target.stream.find(key);
    entries.push(entry ?? { id: key });
    if (entry !== undefined)
      updated.push(createPendingEntry(key, consumer, timeMs, countDelivery(deliveryCount)));
  }
  storeGroup(call, target, withConsumer(target.group, consumer, updated));
  return entries;
}

function writeResults(call: StreamCall, results: readonly Result[]): void {
  const { reply } = call;
  if (results.length === 0) return reply.nullArray();
  if (reply.version === 3) reply.map(results.length);
  else reply.array(results.length);
  for (const [key, entries] of results) {
    if (reply.version === 2) reply.array(2);
    reply.bulk(key);
    reply.array(entries.length);
    for (const entry of entries) {
      if (typeof entry === 'string') call.writeEntry(entry);
      else {
        reply.array(2);
        call.writeId(entry.id);
        reply.nullArray();
      }
    }
  }
}
