/**
 * Fast helpers for bytes and keys. This package is private, and is bundled into its users.
 *
 * @module @rsl/bytes
 */
export { copyBytes, copyTo, plainViewOf } from './copy.ts';
export { crc32 } from './crc32.ts';
export { type IndexKey, indexKeyOf, SeededMap } from './index-key.ts';
export { put16, put32, put64, u16At, u32At } from './little-endian.ts';
export { allocateFromSlab, SlabAllocator } from './slab.ts';
