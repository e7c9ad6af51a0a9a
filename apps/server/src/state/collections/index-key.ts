/**
 * Turns names that clients choose into keys for a Map or Set. V8 seeds its hash of most strings,
 * but not of the keys described here. A client could make those collide, so that each lookup would
 * compare the key with thousands of others.
 */
import { createHash, randomFillSync } from 'node:crypto';
import { parseDigits } from '../integers.ts';

/** Differs between processes, so it must never affect a reply or a snapshot. */
export type IndexKey = string | number;

/** The longest string whose contents V8 hashes. Longer strings of equal length all collide. */
const hashedLengthMax = 16_383;
const [secretA = 0, secretB = 0] = randomFillSync(new Int32Array(2));

/**
 * Maps distinct 32-bit integers to distinct keys, in a way that clients cannot predict. V8 hashes
 * numbers without a seed.
 */
export function indexKeyOfInteger(value: number): number {
  // Each step is reversible, because the factors are odd.
  let bits = Math.imul(value ^ secretA, 0x85ebca6b);
  bits = Math.imul((bits ^ (bits >>> 15)) + secretB, 0xc2b2ae35);
  return bits ^ (bits >>> 16);
}

/**
 * Returns the key for `name`, which is usually the name itself. A name that is too long for V8 to
 * hash yields a digest, which cannot equal a name because it starts with U+0100 and names are
 * latin1. A name such as "65536" yields a number, because some supported versions of Node, such as
 * 20.19, use the value of such a string as its hash.
 */
export function indexKeyOf(name: string): IndexKey {
  if (name.length > hashedLengthMax)
    return `\u0100${createHash('sha256').update(name, 'latin1').digest('base64')}`;
  const value = parseDigits(name);
  return value !== undefined && value < 2 ** 32 ? indexKeyOfInteger(value) : name;
}
