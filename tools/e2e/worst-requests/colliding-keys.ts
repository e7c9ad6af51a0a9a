/** Finds keys that would fall into one bucket of a hash table whose hash function has no seed. */

/** Some versions of V8 use the value of such a string as its hash. */
export const collidingIntegers = (count: number): string[] =>
  Array.from({ length: count }, (_, i) => String(i * 65_536));

/** V8 hashes a string of more than 16,383 characters by its length alone. */
export const collidingLongKeys = (count: number): string[] =>
  Array.from({ length: count }, (_, i) => String(i).padStart(16_384, 'k'));

const fnvStep = (hash: number, byte: number): number => Math.imul(hash ^ byte, 0x01000193);

/** V8's hash of a small integer in a Map, which is that of T. Wang. */
function integerHashOf(value: number): number {
  let hash = ~value + (value << 15);
  hash ^= hash >>> 12;
  hash = Math.imul(hash, 5);
  hash ^= hash >>> 4;
  hash = Math.imul(hash, 2_057);
  return hash ^ (hash >>> 16);
}

/** Returns keys whose 31-bit FNV-1a hashes collide as the keys of a Map with 8,192 buckets. */
export function keysWithCollidingFnvHashes(count: number): string[] {
  const keys: string[] = [];
  for (let i = 0; keys.length < count; i++) {
    const prefix = i.toString(36);
    const prefixHash = Buffer.from(prefix).reduce(fnvStep, 0x811c9dc5);
    for (let last = 33; last < 127; last++) {
      const hash = integerHashOf(fnvStep(prefixHash, last) & 0x7fffffff);
      if (hash % 8_192 === 0) keys.push(prefix + String.fromCharCode(last));
    }
  }
  return keys;
}
