/**
 * Allocates small buffers from a larger one, the *slab*. V8 allocates every typed array larger than
 * 64 bytes outside its heap, and such an allocation takes longer than encoding a message.
 *
 * A single live allocation keeps its whole slab in memory. Slabs are therefore small, and only
 * buffers with similar lifetimes should share an allocator.
 */

export class SlabAllocator {
  readonly #slabBytes: number;
  #slab = new ArrayBuffer(0);
  /** A view of `#slab`. Its length is faster to read, and is also 0 if the slab is transferred. */
  #slabView = new Uint8Array(0);
  #usedBytes = 0;

  constructor(slabBytes: number) {
    this.#slabBytes = slabBytes;
  }

  /** Returns zeroed bytes that no other allocation overlaps. */
  allocate(length: number): Uint8Array {
    if (length > this.#slabBytes / 8) return new Uint8Array(length);
    if (this.#usedBytes + length > this.#slabView.length) {
      this.#slab = new ArrayBuffer(this.#slabBytes);
      this.#slabView = new Uint8Array(this.#slab);
      this.#usedBytes = 0;
    }
    const bytes = new Uint8Array(this.#slab, this.#usedBytes, length);
    this.#usedBytes += length;
    return bytes;
  }

  /** Returns a copy of `source` as a plain Uint8Array. */
  copy(source: Uint8Array): Uint8Array {
    // Unlike `allocate`, this does not zero a large buffer first.
    if (source.length > this.#slabBytes / 8) return new Uint8Array(source);
    const bytes = this.allocate(source.length);
    bytes.set(source);
    return bytes;
  }
}

const shared = new SlabAllocator(16 * 1024);

/** Allocates a short-lived buffer. See `SlabAllocator.allocate`. */
export const allocateFromSlab = (length: number): Uint8Array => shared.allocate(length);
