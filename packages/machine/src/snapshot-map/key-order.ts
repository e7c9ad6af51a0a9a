/**
 * Defines the hash and the order of the keys of a `SnapshotMap`. Never change either. Command
 * handlers and snapshots depend on the order, so replicas with different orders would diverge.
 */

export type Key = string | number;

export const hashBits = 30;

const scratch = new DataView(new ArrayBuffer(8));

/**
 * Hashes a key. Keys that a `Map` treats as equal, such as 0 and -0, have the same hash. Strings
 * are hashed with FNV-1a, followed by `mix`.
 */
export function hashOf(key: Key): number {
  let hash = 0x811c9dc5;
  if (typeof key === 'string') {
    for (let i = 0; i < key.length; i += 1) hash = Math.imul(hash ^ key.charCodeAt(i), 0x01000193);
  } else if (typeof key !== 'number' || Number.isNaN(key)) return 0;
  else if ((key | 0) === key) hash ^= key;
  else {
    scratch.setFloat64(0, key);
    hash = mix(hash ^ scratch.getInt32(0)) ^ scratch.getInt32(4);
  }
  return mix(hash) >>> (32 - hashBits);
}

/** The finalizer of MurmurHash3. */
function mix(bits: number): number {
  let out = Math.imul(bits ^ (bits >>> 16), 0x85ebca6b);
  out = Math.imul(out ^ (out >>> 13), 0xc2b2ae35);
  return out ^ (out >>> 16);
}

/** An array position below this limit can be packed into one double together with a hash. */
const positionsMax = 2 ** (53 - hashBits);

/** Returns the positions in `keys`, sorted by hash and then by key. The keys must be distinct. */
export function sortedPositions(keys: readonly Key[]): number[] {
  const compare = (a: number, b: number): number => compareKeys(keys[a] as Key, keys[b] as Key);
  if (keys.length < 2 || keys.length > positionsMax) return [...keys.keys()].sort(compare);
  // Pack each hash and position into one number, because numbers sort 10x faster than keys.
  const packed = new Float64Array(keys.length);
  for (let i = 0; i < keys.length; i += 1) packed[i] = hashOf(keys[i] as Key) * positionsMax + i;
  packed.sort();
  const hashAt = (i: number): number => Math.floor((packed[i] as number) / positionsMax);
  const positions = keys.map((_, i) => (packed[i] as number) & (positionsMax - 1));
  // Sort each run of equal hashes by key.
  for (let from = 0, to = 1; to <= keys.length; to += 1) {
    if (to < keys.length && hashAt(to) === hashAt(from)) continue;
    if (to - from > 1) {
      const ties = positions.slice(from, to).sort(compare);
      for (const [i, position] of ties.entries()) positions[from + i] = position;
    }
    from = to;
  }
  return positions;
}

/** Compares by hash. If the hashes are equal, NaN is first, then other numbers, then strings. */
function compareKeys(a: Key, b: Key): number {
  const kindOf = (key: Key): number => (typeof key === 'string' ? 2 : Number.isNaN(key) ? 0 : 1);
  return hashOf(a) - hashOf(b) || kindOf(a) - kindOf(b) || (a < b ? -1 : 1);
}
