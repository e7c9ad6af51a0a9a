/**
 * The consumer groups of a stream, as immutable values. An entry is *pending* from its delivery to
 * a consumer until it is acknowledged. Times are on the keyspace's clock, which never goes back.
 */
import { type IndexKey, indexKeyOf } from '@rsl/bytes';
import type { Integer } from '../integers.ts';
import { memoryModel, withHeapOverhead } from '../memory-model.ts';
import type { StreamId } from './stream-id.ts';
import {
  bytesOf,
  findItem,
  itemsOf,
  spanOf,
  type Tree,
  type TreeItem,
  withItems,
  withoutItems,
} from './tree.ts';

/** Its `key` is the entry's ID. The stream may no longer have that entry. */
export interface PendingEntry extends TreeItem {
  /** The name of the consumer that owns the entry. */
  readonly consumer: string;
  readonly deliveredAtMs: number;
  readonly deliveryCount: Integer;
}

/** Its `key` is its name. Its `span` counts itself and its pending entries. */
export interface Consumer extends TreeItem {
  readonly seenAtMs: number;
  readonly pending: Tree<PendingEntry>;
}

/** Its `key` is its name. Its `span` counts itself, its consumers and its pending entries. */
export interface ConsumerGroup extends TreeItem {
  readonly lastDeliveredId: StreamId;
  /** How many of all entries ever added the group has passed, or undefined if that is unknown. */
  readonly entriesRead: bigint | undefined;
  readonly consumers: Tree<Consumer>;
  /** The pending entries of all consumers. */
  readonly pending: Tree<PendingEntry>;
}

export const createPendingEntry = (
  id: StreamId,
  consumer: Pick<Consumer, 'key'>,
  deliveredAtMs: number,
  deliveryCount: Integer,
): PendingEntry => ({
  key: id,
  consumer: consumer.key,
  deliveredAtMs,
  deliveryCount,
  span: 1,
  bytes: memoryModel.pendingEntryBytes,
});

export const createConsumer = (
  name: string,
  seenAtMs: number,
  pending: Tree<PendingEntry>,
): Consumer => ({
  key: name,
  seenAtMs,
  pending,
  span: 1 + spanOf(pending),
  bytes: memoryModel.groupOrConsumerBytes + withHeapOverhead(name.length) + bytesOf(pending),
});

export function createGroup(fields: Omit<ConsumerGroup, 'span' | 'bytes'>): ConsumerGroup {
  const { consumers, entriesRead, key, lastDeliveredId, pending } = fields;
  const bytes =
    memoryModel.groupOrConsumerBytes + withHeapOverhead(key.length) + bytesOf(consumers);
  const span = 1 + spanOf(consumers);
  return { key, lastDeliveredId, entriesRead, consumers, pending, span, bytes };
}

/** Returns the consumer `name`, or a new one, as seen at `nowMs`. The group does not change. */
export function seeConsumer(group: ConsumerGroup, name: string, nowMs: number): Consumer {
  const known = findItem(group.consumers, name);
  // Reusing the stored name avoids holding a copy of it for each delivery.
  return createConsumer(known?.key ?? name, nowMs, known?.pending);
}

/**
 * Stores `consumer`, and adds the entries `added` to those that it has. `added` must ascend, and
 * none of its IDs may be pending for another consumer.
 */
export function withConsumer(
  group: ConsumerGroup,
  { key, pending, seenAtMs }: Consumer,
  added: readonly PendingEntry[],
): ConsumerGroup {
  const consumer = createConsumer(key, seenAtMs, withItems(pending, added));
  const consumers = withItems(group.consumers, [consumer]);
  return createGroup({ ...group, consumers, pending: withItems(group.pending, added) });
}

/** Removes a consumer with its pending entries. */
export const withoutConsumer = (group: ConsumerGroup, consumer: Consumer): ConsumerGroup =>
  createGroup({
    ...group,
    consumers: withoutItems(group.consumers, [consumer]),
    pending: withoutItems(group.pending, [...itemsOf(consumer.pending)]),
  });

/** Removes pending entries of the group, which must ascend, from the group and their consumers. */
export function withoutPending(
  group: ConsumerGroup,
  removed: readonly PendingEntry[],
): ConsumerGroup {
  if (removed.length === 0) return group;
  const byConsumer = new Map<IndexKey, PendingEntry[]>();
  for (const entry of removed) {
    const indexKey = indexKeyOf(entry.consumer);
    if (byConsumer.get(indexKey)?.push(entry) === undefined) byConsumer.set(indexKey, [entry]);
  }
  let { consumers } = group;
  for (const entries of byConsumer.values()) {
    const name = (entries[0] as PendingEntry).consumer;
    const { key, pending, seenAtMs } = findItem(consumers, name) as Consumer;
    const consumer = createConsumer(key, seenAtMs, withoutItems(pending, entries));
    consumers = withItems(consumers, [consumer]);
  }
  return createGroup({ ...group, consumers, pending: withoutItems(group.pending, removed) });
}
