/** Signed 64-bit arithmetic with Redis semantics, using bigints only when necessary. */

const int64Min = -(2n ** 63n);
const int64Max = 2n ** 63n - 1n;
/** Integers of up to this many characters, and the sum of any two, are exact as a `number`. */
const safeCharactersMax = 15;
const charactersMax = 20;
const integerPattern = /^(?:0|-?[1-9][0-9]{0,18})$/;

export type Integer = number | bigint;

/**
 * Returns the value of plain digits without leading zeros, or undefined for any other text, or if
 * the value could be inexact. This is much faster than a regular expression and `Number`.
 */
export function parseDigits(text: string): number | undefined {
  if (text.length === 0 || text.length > charactersMax) return undefined;
  let value = 0;
  for (let i = 0; i < text.length; i++) {
    const digit = text.charCodeAt(i) - 0x30;
    if (digit < 0 || digit > 9 || (i > 0 && value === 0)) return undefined;
    value = 10 * value + digit;
  }
  return value <= Number.MAX_SAFE_INTEGER ? value : undefined;
}

/** Returns undefined on overflow, whitespace, a plus sign or leading zeros, as Redis does. */
export function parseInteger(text: string): Integer | undefined {
  const value = parseDigits(text);
  if (value !== undefined && text.length <= safeCharactersMax) return value;
  // Check the length first, because running the regex on a huge string can be slow.
  if (text.length > charactersMax || !integerPattern.test(text)) return undefined;
  if (text.length <= safeCharactersMax) return Number(text);
  const wide = BigInt(text);
  return wide < int64Min || wide > int64Max ? undefined : wide;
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
