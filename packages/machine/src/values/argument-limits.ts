/**
 * The limits on the argument of a call. An argument may come from an untrusted client, and every
 * replica decodes it, so it is restricted more than a result or the state:
 * - It is a tree. An object that occurs twice is written twice, so that nothing that walks the
 *   argument does more work than its size suggests.
 * - Its depth and its number of tokens are limited.
 * - Its keys do not reach the cases in which V8's tables are slow or huge.
 *
 * The writer and the reader apply the same limits. They decide which commands in a log execute, so
 * they are part of the format. See docs/decisions/0045.
 */
import { tags } from './tokens.ts';

/** With deeper nesting, a recursive handler might overflow the stack on only some replicas. */
export const argumentDepthMax = 256;

/**
 * The worst argument of this size is decoded, validated and encoded again well within the
 * default election timeout, even with a small heap.
 */
export const argumentTokensMax = 62_500;

/**
 * The tokens that are added to the count for each thing that V8 handles slowly: a binary value, a
 * name that starts with a digit, and each property of an object beyond `fastPropertiesMax`.
 */
export const surchargeTokens = 4;
const fastPropertiesMax = 16;

/** The surcharge for an object, apart from its names. `itemCount` includes names and values. */
export function surchargeOf(tag: number, itemCount: number): number {
  if (tag === tags.binary) return surchargeTokens;
  return tag < tags.object ? 0 : surchargeTokens * Math.max(0, itemCount / 2 - fastPropertiesMax);
}

/**
 * The length of a key, or of a bigint's hexadecimal digits. V8 hashes a longer string by its length
 * alone, and printing a huge bigint takes seconds.
 */
export const keyLengthMax = 16_383;

/** The number of numbers and bigints in a `Map` or `Set` that may share a hash bucket. */
export const bucketKeysMax = 64;
/**
 * How many keys like "1024" count as one. Older versions of Node hash
 * such a string by its value, so ordinary ones, such as multiples of 86,400, collide more often.
 */
const indexKeysPerNumber = 4;

/**
 * For a property whose name is an integer, V8 may allocate an array that reaches up to that index:
 * `{ 1023: 0 }` takes 12 KB. It does so if the first such name is below `firstIndexMax`, and
 * tolerates any gaps below `smallIndexMax`. The reader avoids those arrays, but a schema or a
 * handler that copies the object does not.
 */
const firstIndexMax = 1_024;
const smallIndexMax = 5_000;
/** The limit on the total length of those arrays. It amounts to 24 MB. */
const arrayLengthSumMax = 2_000_000;

/** Each `problem` completes a sentence about the value that has it. */
export const tooManyTokensProblem =
  ` has more than ${argumentTokensMax} items (some values count as several); split the call, ` +
  'or send bulk data as a string or a Buffer';
export const tooDeepProblem = ` is nested more than ${argumentDepthMax} levels deep, or is a cycle`;
export const longBigintProblem = ` is a bigint of more than ${keyLengthMax} hexadecimal digits`;
const longKeyProblem = ` has a key of more than ${keyLengthMax} characters`;
/** It also applies to the state, because V8 keeps all property names in one table of its own. */
export const longNameProblem = `${longKeyProblem}; use a Map in the state`;
const collisionProblem =
  ' has too many keys whose hashes collide; use strings that are not integers';
const smallIndexProblem = ' is one of too many objects with integers as property names; use a Map';

/** True for every name that is an array index. */
export function startsWithDigit(name: string): boolean {
  if (name.length === 0) return false;
  const code = name.charCodeAt(0);
  return code >= 0x30 && code <= 0x39;
}

/** True if a property of this name needs none of the checks in this file. */
export const isOrdinaryName = (name: string): boolean =>
  name.length <= keyLengthMax && !startsWithDigit(name);

/** What a `NameChecker` needs to remember about one object. Both numbers start at 0. */
export interface IndexRecord {
  largestSmallIndex: number;
  /** The length of the array that a copy of the object would get. */
  arrayLength: number;
}

/** Checks the property names of one argument, in any order. */
export class NameChecker {
  #arrayLengthSum = 0;

  problemOf(name: string, object: IndexRecord): string | undefined {
    if (name.length > keyLengthMax) return longKeyProblem;
    const index = Number(name);
    if (!(index < smallIndexMax)) return undefined;
    object.largestSmallIndex = Math.max(object.largestSmallIndex, index);
    if (index >= firstIndexMax && object.arrayLength === 0) return undefined;
    this.#arrayLengthSum += object.largestSmallIndex + 1 - object.arrayLength;
    object.arrayLength = object.largestSmallIndex + 1;
    return this.#arrayLengthSum > arrayLengthSumMax ? smallIndexProblem : undefined;
  }
}

/**
 * Checks the keys of a `Set` (`stride` 1), or of a `Map` whose keys and values alternate (2).
 *
 * V8 hashes numbers and bigints without a seed, so chosen keys can share a bucket, and inserting
 * them takes quadratic time. It suffices to look at the final table: if no bucket has more than b
 * of the n keys, at most sqrt(b n) share a bucket while the table grows.
 */
export function keysProblemOf(items: readonly unknown[], stride: 1 | 2): string | undefined {
  const count = items.length / stride;
  let buckets: Uint16Array | undefined;
  for (let i = 0; i < items.length; i += stride) {
    const key = items[i];
    if (typeof key === 'string' && key.length > keyLengthMax) return longKeyProblem;
    if (count <= bucketKeysMax) continue;
    const isNumber = typeof key === 'number' || typeof key === 'bigint';
    if (!isNumber && !isIndexKey(key)) continue;
    // V8 has half as many buckets as the power of two that holds the keys.
    buckets ??= new Uint16Array(1 << (31 - Math.clz32(count - 1)));
    const bucket = (isNumber ? v8HashOf(key) : Number(key)) & (buckets.length - 1);
    const weight = ((buckets[bucket] as number) += isNumber ? indexKeysPerNumber : 1);
    if (weight > bucketKeysMax * indexKeysPerNumber) return collisionProblem;
  }
  return undefined;
}

const isIndexKey = (key: unknown): boolean =>
  typeof key === 'string' && startsWithDigit(key) && `${Number(key) >>> 0}` === key;

const scratch = new DataView(new ArrayBuffer(8));

/** The hash that V8 gives a key: Thomas Wang's integer hash, of 32 or 64 bits. */
export function v8HashOf(key: number | bigint): number {
  if (typeof key === 'bigint') return hash64(BigInt.asUintN(64, key < 0n ? -key : key));
  if ((key | 0) === key) return hash32(key);
  if (Number.isNaN(key)) return 0; // Its bits vary, and a table holds it only once.
  scratch.setFloat64(0, key);
  return hash64(scratch.getBigUint64(0));
}

function hash32(key: number): number {
  let hash = Math.imul(key, 2 ** 15 - 1) - 1;
  hash = Math.imul(hash ^ (hash >>> 12), 5);
  hash = Math.imul(hash ^ (hash >>> 4), 2_057);
  return hash ^ (hash >>> 16);
}

function hash64(key: bigint): number {
  let hash = BigInt.asUintN(64, key * 0x3_ffffn - 1n);
  hash = BigInt.asUintN(64, (hash ^ (hash >> 31n)) * 21n);
  hash = BigInt.asUintN(64, (hash ^ (hash >> 11n)) * 65n);
  return Number(BigInt.asIntN(32, hash ^ (hash >> 22n)));
}
