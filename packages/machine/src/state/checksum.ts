/**
 * The steps of the 32-bit checksums of writes and results. Those are stored in logs and compared
 * between replicas, so the way in which they are computed must never change.
 */
import { crc32 } from 'node:zlib';
import { hole, readContents } from '../values/contents.ts';
import { tags } from '../values/tokens.ts';

const float = new DataView(new ArrayBuffer(8));

/** Adds an integer to `hash`. For a given hash, different integers give different results. */
export function mix(hash: number, value: number): number {
  const product = Math.imul((hash + 0x7f4a_7c15) ^ value, 0x9e37_79b1);
  return product ^ (product >>> 15);
}

/** Adds an object that a new object holds, by its `View.id`. */
export const mixPlaced = (hash: number, id: number): number => mix(~hash, id);

export function mixPrimitive(hash: number, value: unknown): number {
  if (typeof value === 'number') {
    if (Object.is(value | 0, value)) return mix(mix(hash, 1), value);
    if (Number.isNaN(value)) return mix(hash, 2); // Its bits differ between processors.
    float.setFloat64(0, value);
    return mix(mix(mix(hash, 3), float.getInt32(0)), float.getInt32(4));
  }
  if (typeof value === 'string') {
    let mixed = mix(hash, ~value.length);
    for (let i = 0; i < value.length; i += 1)
      mixed = Math.imul(mixed ^ value.charCodeAt(i), 0x0100_0193) ^ (mixed >>> 16);
    return mixed;
  }
  if (typeof value === 'bigint') return mixPrimitive(mix(hash, 4), value.toString(16));
  if (typeof value === 'boolean') return mix(hash, value ? 5 : 6);
  return mix(hash, value === undefined ? 7 : value === null ? 8 : value === hole ? 9 : 10);
}

/** Adds the time of a date, or the type and the bytes of a binary value. */
export const mixLeaf = (hash: number, name: string, item: unknown): number =>
  typeof item === 'number'
    ? mixPrimitive(hash, item)
    : mix(mixPrimitive(hash, name), crc32(item as Uint8Array));

export const mixToken = (hash: number, token: unknown): number =>
  typeof token === 'object' && token !== null
    ? mixLeaf(hash, '', token)
    : mixPrimitive(hash, token);

/** Adds all of `root` to `hash`. Never throws. */
export function mixValue(hash: number, root: unknown): number {
  if (typeof root !== 'object' || root === null) return mixPrimitive(hash, root);
  let mixed = hash;
  const numbers = new Map<object, number>().set(root, 0);
  for (const object of numbers.keys()) {
    const { items, name, problem, tag } = readContents(object);
    mixed = mix(mix(mixed, tag), problem === undefined ? items.length : -1);
    if (problem !== undefined) continue;
    if (tag < tags.array) mixed = mixLeaf(mixed, name, items[0]);
    for (let i = 0; i < items.length && tag >= tags.array; i += 1) {
      const item = items[i];
      if (typeof item !== 'object' || item === null) mixed = mixPrimitive(mixed, item);
      else {
        if (!numbers.has(item)) numbers.set(item, numbers.size);
        mixed = mix(mix(mixed, 12), numbers.get(item) as number);
      }
    }
  }
  return mixed;
}
