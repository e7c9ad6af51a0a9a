/**
 * Computes how far a consumer group has read, by the rules of Redis 7.0. A group counts the entries
 * that it reads. A deleted entry ahead of the group makes that count unreliable, and the count can
 * then be recovered only at either end of the stream.
 */
import type { ConsumerGroup } from '../../state/streams/consumer-group.ts';
import type { Stream } from '../../state/streams/stream.ts';
import { type StreamId, zeroId } from '../../state/streams/stream-id.ts';

/** Returns the group's `entriesRead` after it has read the entries `ids`, in order. */
export function countEntriesRead(
  stream: Stream,
  group: ConsumerGroup,
  ids: readonly StreamId[],
): bigint | undefined {
  const { firstId } = stream;
  let count = group.entriesRead;
  for (const id of ids) {
    if (count !== undefined && !hasGapFrom(stream, firstId, id)) count++;
    else if (stream.addedCount !== 0n) count = countAddedThrough(stream, firstId, id);
  }
  return count === undefined ? undefined : BigInt.asIntN(64, count);
}

/** Returns the number of entries that the group has yet to read, or undefined if it is unknown. */
export function lagOf(stream: Stream, group: ConsumerGroup): bigint | undefined {
  const { addedCount, firstId } = stream;
  const { entriesRead, lastDeliveredId } = group;
  if (addedCount === 0n) return 0n;
  const isReliable = entriesRead !== undefined && !hasGapFrom(stream, firstId, lastDeliveredId);
  const count = isReliable ? entriesRead : countAddedThrough(stream, firstId, lastDeliveredId);
  return count === undefined ? undefined : BigInt.asIntN(64, addedCount - count);
}

/** Whether XDEL has deleted an entry that is neither before `id` nor before the first entry. */
const hasGapFrom = (stream: Stream, firstId: StreamId, id: StreamId): boolean =>
  firstId !== zeroId && stream.maxDeletedId >= firstId && stream.maxDeletedId >= id;

/** Returns the number of entries ever added with IDs up to `id`, or undefined if it is unknown. */
function countAddedThrough(stream: Stream, firstId: StreamId, id: StreamId): bigint | undefined {
  const { addedCount, entryCount, lastId } = stream;
  if (id > lastId) return undefined;
  if (id === lastId || entryCount === 0) return addedCount;
  if (id > firstId || hasGapFrom(stream, firstId, firstId)) return undefined;
  return addedCount - BigInt(entryCount) + (id === firstId ? 1n : 0n);
}
