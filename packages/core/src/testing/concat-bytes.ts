import { allocateFromSlab } from '../codec/slab.ts';

/** The parts of one frame, one after the other, in bytes that are nobody else's. */
export function concatBytes(parts: readonly Uint8Array[], length: number): Uint8Array {
  const bytes = allocateFromSlab(length);
  let at = 0;
  for (const part of parts) {
    bytes.set(part, at);
    at += part.length;
  }
  return bytes;
}
