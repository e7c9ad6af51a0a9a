/** Signed 64-bit arithmetic with Redis semantics, using bigints only when necessary. */

const int64Min = -(2n ** 63n);
const int64Max = 2n ** 63n - 1n;
/** Integers of up to this many characters, and the sum of any two, are exact as a `number`. */
const safeCharactersMax = 15;
const charactersMax = 20;
const integerPattern = /^(?:0|-?[1-9][0-9]{0,18})$/;

export type Integer = number | bigint;

/** Returns undefined on overflow, whitespace, a plus sign or leading zeros, as Redis does. */
export function parseInteger(text: string): Integer | undefined {
  // Check the length first, because running the regex on a huge string can be slow.
  if (text.length > charactersMax || !integerPattern.test(text)) return undefined;
  if (text.length <= safeCharactersMax) return Number(text);
  const value = BigInt(text);
  return value < int64Min || value > int64Max ? undefined : value;
}

/** Returns undefined on overflow. */
export function addInt64(a: Integer, b: Integer): Integer | undefined {
  if (typeof a === 'number' && typeof b === 'number') return a + b;
  const sum = BigInt(a) + BigInt(b);
  return sum < int64Min || sum > int64Max ? undefined : sum;
}

/** Returns undefined on overflow. */
export function negateInt64(a: Integer): Integer | undefined {
  return a === int64Min ? undefined : a === 0 ? 0 : -a; // Avoids returning -0.
}
