/**
 * The stream value type. A stream is immutable, like a string: each change returns a new stream
 * that shares most of its memory with the old one. An entry's *position* is the number of entries
 * before it.
 */
import type { Args } from '../../args.ts';
import { appendEntry, type Block, createBlock } from './block.ts';
import type { ConsumerGroup } from './consumer-group.ts';
import type { StreamEntry } from './stream-entry.ts';
import { boundAfter, idOf, type StreamId, zeroId } from './stream-id.ts';
import {
  bytesOf,
  itemAt,
  itemsOf,
  spanBefore,
  spanOf,
  type Tree,
  withItems,
  withoutItems,
  withoutItemsBefore,
} from './tree.ts';

type StreamFields = Pick<Stream, 'blocks' | 'groups' | 'lastId' | 'maxDeletedId' | 'addedCount'>;

export class Stream {
  static readonly empty = new Stream({
    blocks: undefined,
    groups: undefined,
    lastId: zeroId,
    maxDeletedId: zeroId,
    addedCount: 0n,
  });

  /** As reported by TYPE. */
  readonly type = 'stream';
  readonly blocks: Tree<Block>;
  readonly groups: Tree<ConsumerGroup>;
  /** No entry has a higher ID, and each new entry must have one. */
  readonly lastId: StreamId;
  /** The highest ID that XDEL has deleted. */
  readonly maxDeletedId: StreamId;
  /** The number of entries ever added. XSETID can set it to any 64-bit integer. */
  readonly addedCount: bigint;

  constructor({ addedCount, blocks, groups, lastId, maxDeletedId }: StreamFields) {
    this.blocks = blocks;
    this.groups = groups;
    this.lastId = lastId;
    this.maxDeletedId = maxDeletedId;
    this.addedCount = addedCount;
  }

  get entryCount(): number {
    return spanOf(this.blocks);
  }

  /** An upper estimate of the heap that the entries and the groups take. */
  get bytes(): number {
    return bytesOf(this.blocks) + bytesOf(this.groups);
  }

  get firstEntry(): StreamEntry | undefined {
    return itemAt(this.blocks, 0)?.entries[0];
  }

  get lastEntry(): StreamEntry | undefined {
    return itemAt(this.blocks, this.entryCount - 1)?.entries.at(-1);
  }

  /** The ID of the first entry, or 0-0 if there is none. */
  get firstId(): StreamId {
    return idOf(this.firstEntry ?? zeroId);
  }

  /** Returns the number of entries that sort before `bound`: an ID or a result of `boundAfter`. */
  countBefore(bound: string): number {
    const end = spanBefore(this.blocks, bound);
    const entries = itemAt(this.blocks, end - 1)?.entries ?? [];
    return end - entries.length + countBelow(entries, bound);
  }

  find(id: StreamId): StreamEntry | undefined {
    const entries = this.#blockOf(id)?.entries ?? [];
    const entry = entries[countBelow(entries, id)];
    return entry?.startsWith(id) === true ? entry : undefined;
  }

  /** Returns `count` entries, starting at position `first`. They must exist. */
  slice(first: number, count: number): StreamEntry[] {
    const found: StreamEntry[] = [];
    if (count === 0) return found;
    const { key } = itemAt(this.blocks, first) as Block;
    let index = first - spanBefore(this.blocks, key);
    for (const { entries } of itemsOf(this.blocks, key)) {
      while (index < entries.length) {
        if (found.push(entries[index++] as StreamEntry) === count) return found;
      }
      index = 0;
    }
    return found;
  }

  /**
   * Rounds `count` down to a number of entries that fill whole blocks. If `bound` is given, leaves
   * out a last block that has had an entry with at least that ID, even if the entry is deleted.
   */
  roundDownToBlocks(count: number, bound?: StreamId): number {
    const next = itemAt(this.blocks, count);
    const end = next === undefined ? this.entryCount : spanBefore(this.blocks, next.key);
    if (bound === undefined) return end;
    const last = itemAt(this.blocks, end - 1);
    return last !== undefined && last.lastId >= bound ? end - last.span : end;
  }

  with(changes: Partial<StreamFields>): Stream {
    const { addedCount, blocks, groups, lastId, maxDeletedId } = this;
    return new Stream({ addedCount, blocks, groups, lastId, maxDeletedId, ...changes });
  }

  withGroup(group: ConsumerGroup): Stream {
    return this.with({ groups: withItems(this.groups, [group]) });
  }

  /** Appends the arguments from index `first` on as an entry. Requires `id` > `lastId`. */
  withEntry(id: StreamId, args: Args, first: number): Stream {
    const block = appendEntry(itemAt(this.blocks, this.entryCount - 1), id, args, first);
    return new Stream({
      blocks: withItems(this.blocks, [block]),
      groups: this.groups,
      lastId: id,
      maxDeletedId: this.maxDeletedId,
      addedCount: BigInt.asIntN(64, this.addedCount + 1n),
    });
  }

  /** Removes the first `count` entries, in logarithmic time. */
  withoutFirst(count: number): Stream {
    const block = itemAt(this.blocks, count);
    if (block === undefined) return this.with({ blocks: undefined });
    const rest = createBlock(
      block,
      block.entries.slice(count - spanBefore(this.blocks, block.key)),
    );
    return this.with({ blocks: withItems(withoutItemsBefore(this.blocks, block.key), [rest]) });
  }

  /** Removes the entry `id`, if it exists. */
  withoutEntry(id: StreamId): Stream {
    const block = this.#blockOf(id);
    const index = countBelow(block?.entries ?? [], id);
    if (block?.entries[index]?.startsWith(id) !== true) return this;
    const blocks =
      block.span === 1
        ? withoutItems(this.blocks, [block])
        : withItems(this.blocks, [createBlock(block, block.entries.toSpliced(index, 1))]);
    return this.with({ blocks, maxDeletedId: id > this.maxDeletedId ? id : this.maxDeletedId });
  }

  #blockOf(id: StreamId): Block | undefined {
    return itemAt(this.blocks, spanBefore(this.blocks, boundAfter(id)) - 1);
  }
}

function countBelow(entries: readonly StreamEntry[], bound: string): number {
  let low = 0;
  for (let high = entries.length; low < high;) {
    const middle = (low + high) >> 1;
    if ((entries[middle] as StreamEntry) < bound) low = middle + 1;
    else high = middle;
  }
  return low;
}
