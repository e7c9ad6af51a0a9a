/**
 * The bytes that the keyspace counts for its keys and values. The numbers are upper estimates for a
 * 64-bit V8 heap. They decide which writes fail, so a change needs a new application version.
 */

/** A string has a 16-byte header, and is padded to a multiple of 8 bytes. */
const stringHeaderBytes = 24;
/** A Map takes 28 bytes per slot, and shrinks only when a quarter of its slots are in use. */
const mapSlotBytes = 112;
/** An item of a hash, set or sorted set: its name, its index slot, and three array slots. */
const tableItemBytes = stringHeaderBytes + mapSlotBytes + 48;

export const memoryModel = {
  /** An `Entry`, its places in the index, the table and the expiry heap, and two strings. */
  keyBytes: 192 + mapSlotBytes + 2 * stringHeaderBytes,
  /** An empty list, hash, set or sorted set. */
  collectionBytes: 768,
  /** An array takes 8 bytes per slot, and shrinks like a Map. */
  listItemBytes: 32 + stringHeaderBytes,
  setMemberBytes: tableItemBytes,
  hashFieldBytes: tableItemBytes + stringHeaderBytes,
  /** Also a tree node, and an object with a boxed score. */
  sortedSetMemberBytes: tableItemBytes + 72 + 56,
} as const;

export const itemBytesByType = {
  hash: memoryModel.hashFieldBytes,
  set: memoryModel.setMemberBytes,
  zset: memoryModel.sortedSetMemberBytes,
} as const;

/** Adds a sixteenth, for the fragments that APPEND leaves and for partly used heap pages. */
export const withSlack = (textBytes: number): number => textBytes + Math.floor(textBytes / 16);

/** V8 stores a concatenated string as a tree of fragments, each with this much overhead. */
const fragmentBytes = 32 + stringHeaderBytes;

/** False if a string of this many fragments must be copied into one piece, to fit its estimate. */
export const fitsFragments = (length: number, fragmentCount: number): boolean =>
  length + fragmentCount * fragmentBytes <= withSlack(length);
