/**
 * Turns keys that clients choose into keys for a Map or Set. V8 seeds its hash of most strings, but
 * not of these keys, which a client could therefore make collide:
 * - numbers and bigints;
 * - strings such as "65536", whose hash is their value in some versions of Node, such as 20.19;
 * - very long strings, whose hash is their length.
 *
 * Every Map or Set whose keys a client can choose must use `indexKeyOf` or `SeededMap`.
 */
import { createHash, randomFillSync } from 'node:crypto';

/** Differs between processes, so it must never affect a result, an order or a snapshot. */
export type IndexKey = string | number;

/** The longest string whose contents V8 hashes. */
const hashedLengthMax = 16_383;
const arrayIndexDigitsMax = 10;
/** Below this magnitude, the arithmetic on an integer is exact. */
const integerMax = 2 ** 50;
/** Starts each string that stands for another key. A key that starts with it is replaced too. */
const marker = '\uffff';
const [secretA = 0, secretB = 0] = randomFillSync(new Int32Array(2));

/**
 * Returns the key under which to store `key`. Two results are the same key of a Map exactly if the
 * arguments are. Most strings are returned unchanged, and a small integer needs no allocation.
 */
export function indexKeyOf(key: string | number): IndexKey;
export function indexKeyOf(key: unknown): unknown;
export function indexKeyOf(key: unknown): unknown {
  if (typeof key === 'string') return indexKeyOfString(key);
  if (typeof key === 'number') {
    // Even integers stand for numbers, and odd ones for strings.
    const isSmall = Number.isInteger(key) && Math.abs(key) < integerMax;
    return isSmall ? scramble(2 * key) : `${marker}n${key}`;
  }
  if (typeof key !== 'bigint') return key;
  const text = `${marker}b${key.toString(16)}`;
  return text.length > hashedLengthMax ? digestOf('B', text.slice(1)) : text;
}

function indexKeyOfString(key: string): IndexKey {
  const { length } = key;
  if (length === 0) return key;
  const first = key.charCodeAt(0);
  if (length > hashedLengthMax || first === 0xffff) return digestOf('S', key);
  if (first > 0x39 || length > arrayIndexDigitsMax) return key;
  let value = 0;
  for (let i = 0; i < length; i += 1) {
    const digit = key.charCodeAt(i) - 0x30;
    if (digit < 0 || digit > 9 || (i > 0 && value === 0)) return key;
    value = 10 * value + digit;
  }
  return scramble(2 * value + 1);
}

function digestOf(tag: string, text: string): string {
  // UTF-8 would give all lone surrogates the same bytes.
  const encoding = /[\u0100-\uffff]/.test(text) ? 'utf16le' : 'latin1';
  const hash = createHash('sha256').update(encoding).update(text, encoding);
  return `${marker}${tag}${hash.digest('base64')}`;
}

/**
 * Permutes the low 32 bits of an integer in a way that clients cannot predict. It is a Feistel
 * network whose rounds read the same backwards, so it is its own inverse.
 */
function scramble(integer: number): number {
  const low = integer | 0;
  const high = integer - low;
  const tweak = high === 0 ? 0 : Math.imul(high / 2 ** 32, 0x9e3779b1);
  let left = (low >>> 16) ^ mix((low & 0xffff) ^ secretA, tweak);
  const right = (low & 0xffff) ^ mix(left ^ secretB, tweak);
  left ^= mix(right ^ secretA, tweak);
  const scrambled = (left << 16) | right;
  return high === 0 ? scrambled : high + scrambled;
}

/** Returns 16 bits that depend on all bits of both arguments. */
function mix(bits: number, tweak: number): number {
  const product = Math.imul(bits, 0x85ebca6b) ^ tweak;
  return Math.imul(product ^ (product >>> 15), 0xc2b2ae35) >>> 16;
}

/** A Map whose keys cannot be made to collide. Like a Map, it iterates in order of insertion. */
export class SeededMap<K, V> implements Iterable<[K, V]> {
  readonly #values = new Map<unknown, V>();
  /** The keys that cannot be computed from their index keys. */
  #replacedKeys: Map<unknown, K> | undefined;

  get size(): number {
    return this.#values.size;
  }

  get(key: K): V | undefined {
    return this.#values.get(indexKeyOf(key));
  }

  has(key: K): boolean {
    return this.#values.has(indexKeyOf(key));
  }

  set(key: K, value: V): this {
    const indexKey = indexKeyOf(key);
    if (typeof indexKey === 'string' && indexKey !== key)
      (this.#replacedKeys ??= new Map()).set(indexKey, key);
    this.#values.set(indexKey, value);
    return this;
  }

  delete(key: K): boolean {
    const indexKey = indexKeyOf(key);
    this.#replacedKeys?.delete(indexKey);
    return this.#values.delete(indexKey);
  }

  clear(): void {
    this.#values.clear();
    this.#replacedKeys = undefined;
  }

  forEach(visit: (value: V, key: K) => void): void {
    this.#values.forEach((value, indexKey) => visit(value, this.#keyOf(indexKey)));
  }

  *keys(): IterableIterator<K> {
    for (const indexKey of this.#values.keys()) yield this.#keyOf(indexKey);
  }

  values(): IterableIterator<V> {
    return this.#values.values();
  }

  *[Symbol.iterator](): IterableIterator<[K, V]> {
    for (const [indexKey, value] of this.#values) yield [this.#keyOf(indexKey), value];
  }

  #keyOf(indexKey: unknown): K {
    if (typeof indexKey !== 'number') return this.#replacedKeys?.get(indexKey) ?? (indexKey as K);
    const integer = scramble(indexKey);
    return (integer % 2 === 0 ? integer / 2 : String((integer - 1) / 2)) as K;
  }
}
