/** Hashes and sets that are too large to copy whole when they change during a snapshot save. */
import { type FrozenMap, SnapshotMap } from '@rsl/core';

/** A hash or set with more items than this becomes a LargeHash or LargeSet. */
export const smallItemsMax = 128;

/**
 * A large hash never becomes small again, so replicas agree on which hashes are large. They must
 * agree, because replies list a hash's fields in insertion order only while the hash is small.
 */
export class LargeHash extends SnapshotMap<string, string> {
  /** A view hashes each field once, whereas the map's own iterator also looks each one up. */
  override [Symbol.iterator](): IterableIterator<[string, string]> {
    return this.freeze()[Symbol.iterator]() as IterableIterator<[string, string]>;
  }
}

/** The set counterpart of `LargeHash`. */
export class LargeSet {
  readonly #members = new SnapshotMap<string, true>();

  constructor(members: Iterable<string> = []) {
    for (const member of members) this.add(member);
  }

  get size(): number {
    return this.#members.size;
  }

  has(member: string): boolean {
    return this.#members.has(member);
  }

  add(member: string): this {
    if (!this.#members.has(member)) this.#members.set(member, true);
    return this;
  }

  delete(member: string): boolean {
    return this.#members.delete(member);
  }

  *[Symbol.iterator](): IterableIterator<string> {
    for (const item of this.freeze()) yield item[0];
  }

  /** Returns a view of the current members that later changes to the set do not affect. */
  freeze(): FrozenMap<string, true> {
    return this.#members.freeze();
  }
}
