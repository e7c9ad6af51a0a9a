/**
 * A block: consecutive entries of a stream. Approximate trimming removes only whole blocks, so
 * clients can see where blocks end. A block therefore ends where Redis, with its default settings,
 * ends a node: after 100 entries, or when the node's encoding (a *listpack*) would reach 4 KiB.
 */
import type { Args } from '../../args.ts';
import { memoryModel, withHeapOverhead } from '../memory-model.ts';
import { encodeEntry, type StreamEntry } from './stream-entry.ts';
import { msOf, sequenceOf, type StreamId } from './stream-id.ts';
import type { TreeItem } from './tree.ts';

export const blockEntriesMax = 100;
const listpackBytesMax = 4_096;
/** The size of a listpack without the number and the names of its first entry's fields. */
const emptyListpackBytes = 13;

/** Describes all entries that were ever added to a block, including deleted ones. */
export interface BlockHistory {
  /** The ID of the first entry. */
  readonly key: StreamId;
  /** The ID of the last entry. */
  readonly lastId: StreamId;
  readonly addedCount: number;
  readonly listpackBytes: number;
  /** A hash of the first entry's field names. A listpack omits the names of entries like it. */
  readonly fieldsHash: number;
}

export interface Block extends BlockHistory, TreeItem {
  /** In ascending order, and never empty. Each entry occupies one position in the tree. */
  readonly entries: readonly StreamEntry[];
}

const bytesOfEntry = ({ length }: StreamEntry): number =>
  memoryModel.streamEntryBytes + withHeapOverhead(length);

/** `entries` must have no spare capacity, which the estimate of memory does not cover. */
export function createBlock(history: BlockHistory, entries: readonly StreamEntry[]): Block {
  const { addedCount, fieldsHash, key, lastId, listpackBytes } = history;
  let bytes = memoryModel.streamBlockBytes;
  for (const entry of entries) bytes += bytesOfEntry(entry);
  const span = entries.length;
  return { key, lastId, addedCount, listpackBytes, fieldsHash, entries, span, bytes };
}

/**
 * Returns a block that ends with a new entry, whose fields and values are the arguments from index
 * `first` on. The block replaces `last`, or follows it if `last` is full.
 */
export function appendEntry(
  last: Block | undefined,
  id: StreamId,
  args: Args,
  first: number,
): Block {
  const entry = encodeEntry(id, args, first);
  const fieldCount = (args.count - first) / 2;
  let [textBytes, namesBytes, valuesBytes] = [0, bytesOfInteger(fieldCount), 0];
  for (let i = first; i < args.count; i += 2) {
    textBytes += args.length(i) + args.length(i + 1);
    namesBytes += bytesOfArgument(args, i);
    valuesBytes += bytesOfArgument(args, i + 1);
  }
  const fieldsHash = hashFieldNames(args, first);
  const hasRoom =
    last !== undefined &&
    last.addedCount < blockEntriesMax &&
    last.listpackBytes + textBytes < listpackBytesMax;
  const listpackBytes = emptyListpackBytes + namesBytes;
  const block = hasRoom
    ? last
    : createBlock({ key: id, lastId: id, addedCount: 0, listpackBytes, fieldsHash }, []);
  // An entry has flags, its ID relative to the block's, its strings, and a count of all these.
  const addedBytes =
    bytesOfInteger(0) +
    bytesOfInteger(Number(msOf(id)) - Number(msOf(block.key))) +
    bytesOfInteger(Number(sequenceOf(id)) - Number(sequenceOf(block.key))) +
    valuesBytes +
    (fieldsHash === block.fieldsHash
      ? bytesOfInteger(fieldCount + 3)
      : namesBytes + bytesOfInteger(2 * fieldCount + 4));
  return {
    key: block.key,
    lastId: id,
    addedCount: block.addedCount + 1,
    listpackBytes: block.listpackBytes + addedBytes,
    fieldsHash: block.fieldsHash,
    entries: block.entries.toSpliced(block.span, 0, entry),
    span: block.span + 1,
    bytes: block.bytes + bytesOfEntry(entry),
  };
}

/** FNV-1a, cut to 30 bits. A collision only moves the end of a block. */
function hashFieldNames(args: Args, first: number): number {
  let hash = 0x811c9dc5;
  for (let i = first; i < args.count; i += 2) {
    const end = Math.min(args.end(i), args.start(i) + listpackBytesMax);
    for (let at = args.start(i); at < end; at++)
      hash = Math.imul(hash ^ (args.bytes[at] as number), 0x01000193);
    hash = Math.imul(hash ^ 0x100, 0x01000193); // Marks the end of the name.
  }
  return hash >>> 2;
}

/** Returns the size of an argument in a listpack, which stores decimal integers in binary. */
function bytesOfArgument(args: Args, index: number): number {
  const length = args.length(index);
  const value = length > 20 ? NaN : readInteger(args.bytes, args.start(index), args.end(index));
  if (Math.abs(value) <= 2 ** 63) return bytesOfInteger(value);
  return length + (length < 64 ? 2 : length < 126 ? 3 : 4);
}

/** Reads an integer in its shortest decimal form, or returns NaN. Allocates no string. */
function readInteger(bytes: Buffer, start: number, end: number): number {
  const first = bytes[start] === 0x2d ? start + 1 : start; // Skips a minus sign.
  if (first >= end || (bytes[first] === 0x30 && end > start + 1)) return NaN;
  let value = 0;
  for (let i = first; i < end; i++) {
    const digit = (bytes[i] as number) - 0x30;
    if (digit < 0 || digit > 9) return NaN;
    value = 10 * value + digit;
  }
  return first > start ? -value : value;
}

function bytesOfInteger(value: number): number {
  if (value >= 0 && value < 2 ** 7) return 2;
  const magnitude = value < 0 ? -value - 1 : value;
  if (magnitude < 2 ** 15) return magnitude < 2 ** 12 ? 3 : 4;
  return magnitude < 2 ** 23 ? 5 : magnitude < 2 ** 31 ? 6 : 10;
}
