/**
 * Remembers recently removed keys. WATCH could not otherwise notice that a missing key was created
 * and then removed again.
 */
import { type IndexKey, indexKeyOf } from '@rsl/bytes';
import type { Cursor } from '../../encoding.ts';

/** At least this many of the last removed keys are remembered, and at most twice as many. */
export const rememberedKeysMin = 16_384;
/** Only this many bytes at each end of a key are hashed, to bound the cost of a long key. */
const hashedBytesPerEnd = 512;

/** A map from a removed key's hash to its highest version. */
class Generation {
  /** In the order in which they were first added. */
  readonly hashes: number[] = [];
  versionMax = 0;
  /** Clients can compute the hashes, so the hashes must not be the keys of this Map. */
  readonly #versions = new Map<IndexKey, number>();

  add(hash: number, version: number): void {
    const indexKey = indexKeyOf(hash);
    const previous = this.#versions.get(indexKey);
    if (previous === undefined) this.hashes.push(hash);
    this.#versions.set(indexKey, Math.max(version, previous ?? 0));
    this.versionMax = Math.max(this.versionMax, version);
  }

  versionOf(hash: number): number {
    return this.#versions.get(indexKeyOf(hash)) ?? 0;
  }
}

/**
 * The removed keys and their versions, which are part of the replicated state. A key's *version* is
 * the sequence number of its last change.
 */
export class RemovedKeys {
  #newer = new Generation();
  #older = new Generation();
  #forgottenVersionMax = 0;

  add(key: string, version: number): void {
    this.#newer.add(hashOf(key), version);
    if (this.#newer.hashes.length < rememberedKeysMin) return;
    this.assumeAllRemovedUpTo(this.#older.versionMax);
    this.#older = this.#newer;
    this.#newer = new Generation();
  }

  /** Records that keys with versions up to `versionMax` were removed, but not which keys. */
  assumeAllRemovedUpTo(versionMax: number): void {
    this.#forgottenVersionMax = Math.max(this.#forgottenVersionMax, versionMax);
  }

  /** Returns an upper bound on the key's version at its last removal. 0 means never removed. */
  versionMaxOf(key: string): number {
    const hash = hashOf(key);
    const remembered = Math.max(this.#newer.versionOf(hash), this.#older.versionOf(hash));
    return Math.max(remembered, this.#forgottenVersionMax);
  }

  /** Returns the numbers that `load` reads, or none if no key was ever removed. */
  save(): number[] {
    const hashCount = this.#older.hashes.length + this.#newer.hashes.length;
    if (this.#forgottenVersionMax === 0 && hashCount === 0) return [];
    const numbers = [this.#forgottenVersionMax];
    for (const generation of [this.#older, this.#newer]) {
      numbers.push(generation.hashes.length);
      for (const hash of generation.hashes) numbers.push(hash, generation.versionOf(hash));
    }
    return numbers;
  }

  load(cursor: Cursor): void {
    this.#forgottenVersionMax = cursor.readVarint();
    for (const generation of [this.#older, this.#newer]) {
      for (let count = cursor.readVarint(); count > 0; count--) {
        generation.add(cursor.readVarint(), cursor.readVarint());
      }
    }
  }
}

/**
 * Returns the key's FNV-1a hash, cut to 31 bits so that V8 needs no heap object for the number.
 * These hashes are stored in snapshots.
 */
function hashOf(key: string): number {
  let hash = 0x811c9dc5;
  const tailStart = key.length - hashedBytesPerEnd;
  for (let i = 0; i < key.length; i++) {
    if (i === hashedBytesPerEnd) i = Math.max(i, tailStart); // Skip the middle of the key.
    hash = Math.imul(hash ^ key.charCodeAt(i), 0x01000193);
  }
  return hash & 0x7fffffff;
}
