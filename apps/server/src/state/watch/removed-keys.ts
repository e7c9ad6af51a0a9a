/**
 * Remembers recently removed keys. WATCH could not otherwise notice that a missing key was created
 * and then removed again.
 */
import { type Cursor, MalformedError } from '../../encoding.ts';

/** At least this many of the last removed keys are remembered, and at most twice as many. */
export const rememberedKeysMin = 16_384;
/** Only this many bytes at each end of a key are hashed, to bound the cost of a long key. */
const hashedBytesPerEnd = 512;

/**
 * The removed keys and their versions, which are part of the replicated state. A key's *version* is
 * the sequence number of its last change.
 */
export class RemovedKeys {
  /** Two generations of a map from a removed key's hash to its highest version. */
  #newer = new Map<number, number>();
  #older = new Map<number, number>();
  #forgottenVersionMax = 0;

  add(key: string, version: number): void {
    const hash = hashOf(key);
    this.#newer.set(hash, Math.max(version, this.#newer.get(hash) ?? 0));
    if (this.#newer.size < rememberedKeysMin) return;
    for (const oldVersion of this.#older.values()) this.assumeAllRemovedUpTo(oldVersion);
    this.#older = this.#newer;
    this.#newer = new Map();
  }

  /** Records that keys with versions up to `versionMax` were removed, but not which keys. */
  assumeAllRemovedUpTo(versionMax: number): void {
    this.#forgottenVersionMax = Math.max(this.#forgottenVersionMax, versionMax);
  }

  /** Returns an upper bound on the key's version at its last removal. 0 means never removed. */
  versionMaxOf(key: string): number {
    const hash = hashOf(key);
    const remembered = Math.max(this.#newer.get(hash) ?? 0, this.#older.get(hash) ?? 0);
    return Math.max(remembered, this.#forgottenVersionMax);
  }

  /** Returns the numbers that `load` reads, or none if no key was ever removed. */
  save(): number[] {
    if (this.#forgottenVersionMax === 0 && this.#older.size + this.#newer.size === 0) return [];
    const numbers = [this.#forgottenVersionMax];
    for (const versions of [this.#older, this.#newer]) {
      numbers.push(versions.size);
      for (const [hash, version] of versions) numbers.push(hash, version);
    }
    return numbers;
  }

  load(cursor: Cursor): void {
    this.#forgottenVersionMax = cursor.readVarint();
    for (const versions of [this.#older, this.#newer]) {
      for (let count = cursor.readVarint(); count > 0; count--) {
        if (versions.size === rememberedKeysMin)
          throw new MalformedError('too many removed keys in snapshot');
        versions.set(cursor.readVarint(), cursor.readVarint());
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
