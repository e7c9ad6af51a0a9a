/**
 * Allocates small, short-lived buffers from a shared slab. V8 allocates every typed array larger
 * than 64 bytes outside its heap, and such an allocation takes longer than encoding a message.
 */

/** Slabs are small, because a single live allocation keeps its whole slab in memory. */
const slabBytes = 16 * 1024;
const sharedAllocationBytesMax = slabBytes / 8;

let slab = new ArrayBuffer(slabBytes);
let usedBytes = 0;

/** Returns zeroed bytes that no other allocation overlaps. */
export function allocateFromSlab(length: number): Uint8Array {
  if (length > sharedAllocationBytesMax) return new Uint8Array(length);
  if (usedBytes + length > slab.byteLength) {
    slab = new ArrayBuffer(slabBytes);
    usedBytes = 0;
  }
  const bytes = new Uint8Array(slab, usedBytes, length);
  usedBytes += length;
  return bytes;
}
