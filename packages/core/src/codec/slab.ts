/** Whoever keeps a piece keeps so much. */
const slabBytes = 16 * 1024;

let slab = new ArrayBuffer(slabBytes);
let taken = 0;

/**
 * Zeros that are nobody else's, for what is soon forgotten. Few of them are a piece of a slab: V8
 * gives all that is longer than 64 bytes memory outside its heap, which costs more than a frame.
 */
export function allocateFromSlab(length: number): Uint8Array {
  if (length > slabBytes / 8) return new Uint8Array(length);
  if (taken + length > slab.byteLength) {
    slab = new ArrayBuffer(slabBytes);
    taken = 0;
  }
  const bytes = new Uint8Array(slab, taken, length);
  taken += length;
  return bytes;
}
