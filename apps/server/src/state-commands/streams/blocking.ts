/** Defines what XREAD and XREADGROUP wait for when they have the option BLOCK. */
import { type IndexKey, indexKeyOf } from '@rsl/bytes';
import type { Args } from '../../args.ts';
import { Stream } from '../../state/streams/stream.ts';
import { boundAfter, formatId, maxId, type StreamId } from '../../state/streams/stream-id.ts';
import { findItem } from '../../state/streams/tree.ts';
import type { BlockingRequest } from '../../state/waiter-registry.ts';
import { parseId } from './arguments.ts';
import { parseRead, type ReadRequest, resolveReadId } from './read.ts';
import { findStream } from './stream-call.ts';

/** As in Redis, a command without COUNT gets at most this many entries once it has waited. */
const defaultCountAfterWait = 1_000;

/** No stream has more entries than 2^31, and a larger number might not survive formatting. */
const countAfterWaitOf = ({ countMax }: ReadRequest): number =>
  countMax === Infinity ? defaultCountAfterWait : Math.min(countMax, 2 ** 31);

const countAfter = (stream: Stream, id: StreamId): number =>
  id >= stream.lastId ? 0 : stream.entryCount - stream.countBefore(boundAfter(id));

/** Whether a call of the stream command `name` has the option BLOCK. May throw CommandError. */
export const hasBlockOption = (name: string, args: Args): boolean =>
  (name === 'xread' || name === 'xreadgroup') && parseRead(args, name).timeoutMs !== undefined;

export function parseBlockingRead(args: Args): BlockingRequest | undefined {
  const request = parseRead(args, 'xread');
  const { timeoutMs } = request;
  // `maxId` stands for `$` and for an invalid ID.
  const parse = (text: string): StreamId => parseId(text) ?? maxId;
  return timeoutMs === undefined ? undefined : createBlockingRead(request, timeoutMs, parse);
}

function createBlockingRead(
  request: ReadRequest,
  timeoutMs: number,
  resolveId: (text: string, key: string) => StreamId,
): BlockingRequest {
  const { ids, keys } = request;
  const idByKey = new Map<IndexKey, StreamId>();
  for (const [i, key] of keys.entries()) {
    const [indexKey, id] = [indexKeyOf(key), resolveId(ids[i] as string, key)];
    if (!idByKey.has(indexKey)) idByKey.set(indexKey, id); // A repeated key's first ID counts.
  }
  const idOf = (key: string): StreamId => idByKey.get(indexKeyOf(key)) ?? maxId;
  const options = ['COUNT', String(countAfterWaitOf(request))];
  return {
    keys,
    timeoutMs,
    source: undefined,
    count: 0,
    countItems: (value, key) => (value instanceof Stream ? countAfter(value, idOf(key)) : 0),
    argumentsFor: (key) => [...options, 'STREAMS', key, formatId(idOf(key))],
    resolve: (keyspace) =>
      createBlockingRead(request, timeoutMs, (text, key) =>
        resolveReadId(text, findStream(keyspace, key)),
      ),
  };
}

export function parseBlockingGroupRead(args: Args): BlockingRequest | undefined {
  const request = parseRead(args, 'xreadgroup');
  const { consumer, group: name, ids, keys, needsAck, timeoutMs } = request;
  // A read of a consumer's pending entries always has a result.
  const wantsOnlyNewEntries = ids.every((id) => id === '>' || parseId(id) === maxId);
  if (timeoutMs === undefined || !wantsOnlyNewEntries) return undefined;
  const count = countAfterWaitOf(request);
  const options = ['GROUP', name, consumer, 'COUNT', String(count), ...(needsAck ? [] : ['NOACK'])];
  return {
    keys,
    timeoutMs,
    source: indexKeyOf(`group ${name}`),
    count,
    countSteps: Math.floor(name.length / 64), // Finding the group compares its name with others.
    isWokenByRemoval: true,
    countItems(value) {
      const group = value instanceof Stream ? findItem(value.groups, name) : undefined;
      // Without its group, the command ends with an error. That takes nothing from other waiters.
      return group === undefined ? Infinity : countAfter(value as Stream, group.lastDeliveredId);
    },
    errorFor(value) {
      if (!(value instanceof Stream)) return 'UNBLOCKED the stream key no longer exists';
      if (findItem(value.groups, name) !== undefined) return undefined;
      return 'NOGROUP the consumer group this client was blocked on no longer exists';
    },
    argumentsFor: (key) => [...options, 'STREAMS', key, '>'],
  };
}
