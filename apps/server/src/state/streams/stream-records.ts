/**
 * Converts a stream to and from a sequence of strings, for snapshots and for DUMP. Each string is
 * encoded like an entry, as an ID and some fields. Numbers are decimal.
 *
 *     stream    last ID; highest deleted ID, entries added, blocks, groups. Its blocks and then its
 *               groups follow.
 *     block     first ID; last ID, entries, and the rest of `BlockHistory`. Its entries follow.
 *     group     last delivered ID; name, entries read (empty if unknown), consumers. Its consumers
 *               follow.
 *     consumer  0-0; name, time last seen, pending entries. Its pending entries follow.
 *     pending   ID; time of delivery, deliveries
 */
import { Args } from '../../args.ts';
import { MalformedError } from '../../encoding.ts';
import { type Integer, parseInteger } from '../integers.ts';
import { type Block, blockEntriesMax, createBlock } from './block.ts';
import {
  type ConsumerGroup,
  createConsumer,
  createGroup,
  createPendingEntry,
  type PendingEntry,
  withConsumer,
} from './consumer-group.ts';
import { Stream } from './stream.ts';
import { encodeEntry, type StreamEntry, stringsOfEntry } from './stream-entry.ts';
import { boundAfter, idBytes, idOf, type StreamId, zeroId } from './stream-id.ts';
import { itemsOf, sizeOf, spanOf, type Tree, withItems } from './tree.ts';

/** Receives one record through each call of `next`, after a first call that starts it. */
type Decoder<Result> = Generator<void, Result, string>;

export const recordCountOf = ({ blocks, groups }: Stream): number =>
  1 + sizeOf(blocks) + spanOf(blocks) + spanOf(groups);

const encode = (id: StreamId, ...fields: readonly (Integer | string)[]): string =>
  encodeEntry(id, Args.of(fields.map(String)), 0);

export function* encodeStream(stream: Stream): Generator<string, void, undefined> {
  const { addedCount, blocks, groups, lastId, maxDeletedId } = stream;
  yield encode(lastId, maxDeletedId, addedCount, sizeOf(blocks), sizeOf(groups));
  for (const block of itemsOf(blocks)) {
    const counts = [block.span, block.addedCount, block.listpackBytes, block.fieldsHash];
    yield encode(block.key, block.lastId, ...counts);
    yield* block.entries;
  }
  for (const { consumers, entriesRead, key, lastDeliveredId } of itemsOf(groups)) {
    yield encode(lastDeliveredId, key, entriesRead ?? '', sizeOf(consumers));
    for (const consumer of itemsOf(consumers)) {
      yield encode(zeroId, consumer.key, consumer.seenAtMs, sizeOf(consumer.pending));
      for (const entry of itemsOf(consumer.pending))
        yield encode(entry.key, entry.deliveredAtMs, entry.deliveryCount);
    }
  }
}

/** Throws MalformedError unless the records describe a valid stream. Clients can forge them. */
export class StreamDecoder {
  readonly #decoder = decodeStream();
  #recordsLeft: number;

  constructor(recordCount: number) {
    check(recordCount > 0);
    this.#recordsLeft = recordCount;
    this.#decoder.next();
  }

  /** Returns the stream if `record` is the last record. */
  add(record: string): Stream | undefined {
    const result = this.#decoder.next(record);
    check((result.done === true) === (--this.#recordsLeft === 0));
    return result.done === true ? result.value : undefined;
  }
}

function* decodeStream(): Decoder<Stream> {
  const header = yield;
  const [maxDeletedId, addedCount, blockCount, groupCount] = fieldsOf(header, 4);
  let blocks: Tree<Block>;
  let bound = boundAfter(zeroId);
  for (let left = toCount(blockCount); left > 0; left--) {
    const block = yield* decodeBlock();
    check(block.key > bound);
    bound = boundAfter(idOf(block.entries.at(-1) as StreamEntry));
    blocks = withItems(blocks, [block]);
  }
  const lastId = idOf(header);
  check(bound <= boundAfter(lastId));
  let groups: Tree<ConsumerGroup>;
  for (let left = toCount(groupCount); left > 0; left--)
    groups = withItems(groups, [yield* decodeGroup()]);
  check(sizeOf(groups) === toCount(groupCount));
  const fields = { blocks, groups, lastId, maxDeletedId: toId(maxDeletedId) };
  return new Stream({ ...fields, addedCount: BigInt(toInteger(addedCount)) });
}

function* decodeBlock(): Decoder<Block> {
  const record = yield;
  const [lastId, ...counts] = fieldsOf(record, 5);
  const key = idOf(record);
  const [count = 0, addedCount = 0, listpackBytes = 0, fieldsHash = 0] = counts.map(toCount);
  check(count > 0 && count <= addedCount && addedCount <= blockEntriesMax);
  check(listpackBytes < 2 ** 30 && fieldsHash < 2 ** 30);
  const entries: StreamEntry[] = [];
  for (let previous = ''; entries.length < count;) {
    const entry = yield;
    const { length } = stringsOfEntry(entry);
    const id = entry.slice(0, idBytes);
    check(length > 0 && length % 2 === 0 && id > previous && id >= key);
    previous = id;
    entries.push(entry);
  }
  const history = { key, lastId: toId(lastId), addedCount, listpackBytes, fieldsHash };
  return createBlock(history, entries.slice());
}

function* decodeGroup(): Decoder<ConsumerGroup> {
  const record = yield;
  const [name = '', entriesRead, consumerCount] = fieldsOf(record, 3);
  let group = createGroup({
    key: copyOf(name),
    lastDeliveredId: idOf(record),
    entriesRead: entriesRead === '' ? undefined : BigInt(toInteger(entriesRead)),
    consumers: undefined,
    pending: undefined,
  });
  for (let left = toCount(consumerCount); left > 0; left--) {
    const [consumerName = '', seenAtMs, pendingCount] = fieldsOf(yield, 3);
    const consumer = createConsumer(copyOf(consumerName), toCount(seenAtMs), undefined);
    const pending: PendingEntry[] = [];
    for (const count = toCount(pendingCount); pending.length < count;) {
      const entry = yield;
      const [deliveredAtMs, deliveryCount] = fieldsOf(entry, 2);
      const id = idOf(entry);
      check(id > (pending.at(-1)?.key ?? zeroId));
      pending.push(
        createPendingEntry(id, consumer, toCount(deliveredAtMs), toInteger(deliveryCount)),
      );
    }
    const before = group;
    group = withConsumer(group, consumer, pending);
    check(sizeOf(group.consumers) === sizeOf(before.consumers) + 1);
    check(sizeOf(group.pending) === sizeOf(before.pending) + pending.length);
  }
  return group;
}

function check(isValid: boolean): asserts isValid {
  if (!isValid) throw new MalformedError('invalid stream record');
}

function fieldsOf(record: string, count: number): string[] {
  const fields = stringsOfEntry(record);
  check(fields.length === count);
  return fields;
}

function toId(text = ''): StreamId {
  check(text.length === idBytes);
  return idOf(text);
}

function toInteger(text = ''): Integer {
  const value = parseInteger(text);
  check(value !== undefined);
  return value;
}

function toCount(text = ''): number {
  const value = Number(toInteger(text));
  check(value >= 0 && Number.isSafeInteger(value));
  return value;
}

/** A field is a slice, which would keep its record in memory. */
const copyOf = (field: string): string => Buffer.from(field, 'latin1').toString('latin1');
