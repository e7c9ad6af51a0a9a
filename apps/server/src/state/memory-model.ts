/**
 * The sizes from which the keyspace computes its memory usage. They are upper estimates for a
 * 64-bit V8 heap. All replicas must agree on which writes exceed the memory limit, so changing
 * these sizes requires a new `applicationVersion`.
 */

/** A string's 16-byte header, plus up to 8 bytes of padding. */
const stringHeaderBytes = 24;
/** The cost of a Map entry: four 28-byte slots, because a Map may be only a quarter full. */
const mapEntryBytes = 112;
/** An item of a hash, set or sorted set: a string header, a Map entry and array space. */
const tableItemBytes = stringHeaderBytes + mapEntryBytes + 48;
/** A node in one of a stream's trees, with a boxed total. */
const streamNodeBytes = 88;
const streamIdBytes = 32;

export const memoryModel = {
  /**
   * The overhead of one key: an `Entry`; one slot each in the key Map, the entry table and the
   * expiry heap; and the string headers of the key and the value.
   */
  keyBytes: 192 + mapEntryBytes + 2 * stringHeaderBytes,
  /** An empty `PagedString`, with the initial capacity of its array. */
  pagedStringBytes: 256,
  /** An empty list, hash, set, sorted set or stream. */
  collectionBytes: 768,
  /** A string header and four 8-byte array slots, because the array may be only a quarter full. */
  listItemBytes: 32 + stringHeaderBytes,
  setMemberBytes: tableItemBytes,
  hashFieldBytes: tableItemBytes + stringHeaderBytes,
  /** A table item, a tree node (72 bytes), and an object with a boxed score (56 bytes). */
  sortedSetMemberBytes: tableItemBytes + 72 + 56,
  /** A string header and one array slot. */
  streamEntryBytes: stringHeaderBytes + 8,
  /** A block of a stream's entries: a tree node, an object, two IDs and an empty array. */
  streamBlockBytes: streamNodeBytes + 88 + 2 * streamIdBytes + 64,
  /** Two tree nodes, an ID, and an object with two boxed numbers. */
  pendingEntryBytes: 2 * streamNodeBytes + streamIdBytes + 112,
  /** A tree node, an ID, the header of a name, and an object with two boxed numbers. */
  groupOrConsumerBytes: streamNodeBytes + streamIdBytes + stringHeaderBytes + 120,
} as const;

export const itemBytesByType = {
  hash: memoryModel.hashFieldBytes,
  set: memoryModel.setMemberBytes,
  zset: memoryModel.sortedSetMemberBytes,
} as const;

/** Adds 1/16 to a size, to allow for partly used heap pages and for a `PagedString`'s pages. */
export const withHeapOverhead = (textBytes: number): number =>
  textBytes + Math.floor(textBytes / 16);
