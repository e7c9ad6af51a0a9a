/** Checksums for values, and the hash used for group IDs. */
import { createHash } from 'node:crypto';
import { crc32, SlabAllocator } from '@rsl/bytes';
import { frameError } from '../errors/errors.ts';
import { batchKindByte, noOpKindByte, stopKindByte, type Value } from '../paxos/value.ts';

/**
 * Creates the allocator for one replica's values. Replicas must not share one: the cached values of
 * an idle group would each keep a slab of a busy group in memory.
 */
export const createValueAllocator = (): SlabAllocator => new SlabAllocator(4_096);

/** Pairs `bytes` with their checksum to form a Paxos value. Never modify the bytes afterwards. */
export const sealValue = (bytes: Uint8Array): Value => ({ bytes, checksum: crc32(bytes) });

/** Validates the kind (first byte) and checksum of an untrusted value. Throws RSL_FRAME_INVALID. */
export function verifyValue(bytes: Uint8Array, checksum: number): Value {
  const kind = bytes[0];
  if (kind !== batchKindByte && kind !== stopKindByte && kind !== noOpKindByte) {
    throw frameError(`unknown value kind ${kind}`);
  }
  if (crc32(bytes) !== checksum) throw frameError('value checksum mismatch');
  return { bytes, checksum };
}

/** Returns the first 8 bytes of the SHA-256 hash of `text`, as 16 hexadecimal digits. */
export const digest64 = (text: string): string =>
  createHash('sha256').update(text).digest().toString('hex', 0, 8);
