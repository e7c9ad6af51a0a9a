/**
 * Fast paths that encode and decode the most common kind of argument: a *flat* object, which is a
 * plain object with only primitive properties. The encoding is a list of scalar tokens (see
 * tokens.ts). The results match those of `ValueWriter` and `ValueReader`, which handle all other
 * values, apply the limits on arguments and report all errors.
 */
import { isOrdinaryName } from './argument-limits.ts';
import { isSingleToken, tags } from './tokens.ts';
import { writePrimitive } from './value-writer.ts';

/** An object with this many properties is still far below the limit on an argument's size. */
const propertiesMax = 1_024;
/** Longer strings are left to `ValueWriter`, which stops once a value is too large. */
const stringLengthMax = 4_096;

/** Returns `header` followed by the tokens of `value`, or undefined if `value` is not flat. */
export function flatObjectTokens(header: unknown, value: unknown): unknown[] | undefined {
  if (typeof value !== 'object' || value === null) return undefined;
  try {
    return encodeProperties(header, value);
  } catch {
    // A Proxy threw. The caller falls back to `ValueWriter`, which reports the error and its path.
    return undefined;
  }
}

function encodeProperties(header: unknown, object: object): unknown[] | undefined {
  if (Object.getPrototypeOf(object) !== Object.prototype) return undefined;
  const keys = Object.getOwnPropertyNames(object);
  if (keys.length > propertiesMax) return undefined;
  // Allocate the usual size up front. Growing the array with `push` takes about twice the memory.
  // oxlint-disable-next-line unicorn/no-new-array
  const tokens = new Array<unknown>(4 + 2 * keys.length);
  tokens[0] = header;
  tokens[1] = null; // Means that a type tag follows.
  tokens[2] = tags.object;
  tokens[3] = 2 * keys.length;
  let position = 4;
  for (let i = 0; i < keys.length; i += 1) {
    const key = keys[i] as string;
    const descriptor = Object.getOwnPropertyDescriptor(object, key) as PropertyDescriptor;
    const isAccessor = descriptor.writable === undefined;
    if (isAccessor || descriptor.enumerable !== true || !isOrdinaryName(key)) return undefined;
    const value: unknown = descriptor.value;
    if (typeof value === 'string' && value.length > stringLengthMax) return undefined;
    if (isSingleToken(key) && isSingleToken(value)) {
      tokens[position] = key;
      tokens[position + 1] = value;
      position += 2;
    } else {
      // This property needs more than two tokens. Drop the unused space, and append instead.
      tokens.length = position;
      writePrimitive(tokens, key);
      const isLargeBigint = typeof value === 'bigint' && !isSingleToken(value);
      if (isLargeBigint || !writePrimitive(tokens, value)) return undefined;
      position = tokens.length;
    }
  }
  return Object.getOwnPropertySymbols(object).length === 0 ? tokens : undefined;
}

/**
 * Returns the property values of `object`. Returns undefined unless it is flat, has exactly these
 * keys in this order, and each value is a single token.
 */
export function flatObjectValues(object: unknown, keys: readonly string[]): unknown[] | undefined {
  if (typeof object !== 'object' || object === null) return undefined;
  try {
    if (Object.getPrototypeOf(object) !== Object.prototype) return undefined;
    // To save an allocation, each name in this array is overwritten with its value.
    const items: unknown[] = Object.getOwnPropertyNames(object);
    if (items.length !== keys.length) return undefined;
    for (let i = 0; i < items.length; i += 1) {
      const key = items[i] as string;
      if (key !== keys[i]) return undefined;
      const descriptor = Object.getOwnPropertyDescriptor(object, key) as PropertyDescriptor;
      // This also refuses a getter, whose descriptor has no `value`.
      if (descriptor.enumerable !== true || !isSingleToken(descriptor.value)) return undefined;
      items[i] = descriptor.value;
    }
    return Object.getOwnPropertySymbols(object).length === 0 ? items : undefined;
  } catch {
    return undefined; // A Proxy threw.
  }
}

/** An encoded object starts with three tokens: null, the tag and the item count. */
const objectPrefixTokens = 3;

/**
 * True if the tokens from `position` to the end are a plain object in which each key and each value
 * is a single token.
 */
function isFlatObject(tokens: readonly unknown[], position: number): boolean {
  const first = position + objectPrefixTokens;
  const count = tokens.length - first;
  if (count > 2 * propertiesMax) return false;
  if (count < 0 || count % 2 !== 0 || tokens[position] !== null) return false;
  if (tokens[position + 1] !== tags.object || tokens[position + 2] !== count) return false;
  for (let i = first; i < tokens.length; i += 2) {
    const key = tokens[i];
    const value = tokens[i + 1];
    if (typeof key !== 'string' || key === '__proto__' || !isOrdinaryName(key)) return false;
    if (typeof value === 'object' || Number.isNaN(value)) return false;
  }
  return true;
}

/** Decodes the tokens from `position` to the end. Returns undefined unless `isFlatObject` holds. */
export function readFlatObject(tokens: readonly unknown[], position: number): object | undefined {
  if (!isFlatObject(tokens, position)) return undefined;
  const first = position + objectPrefixTokens;
  const object: Record<string, unknown> = {};
  for (let i = first; i < tokens.length; i += 2)
    object[recentKeyFor(tokens[i] as string, (i - first) >> 1)] = tokens[i + 1];
  return object;
}

/** Like `readFlatObject`, but returns only the keys. */
export function flatObjectKeys(tokens: readonly unknown[], position: number): string[] | undefined {
  if (!isFlatObject(tokens, position)) return undefined;
  const keys: string[] = [];
  for (let i = position + objectPrefixTokens; i < tokens.length; i += 2)
    keys.push(recentKeyFor(tokens[i] as string, keys.length));
  return keys;
}

/** The first keys of the last flat object. Consecutive commands tend to have the same keys. */
const recentKeys = Array.from({ length: 16 }, () => '');

/**
 * Returns the cached string that equals `key`, caching `key` if necessary. Reusing a string is
 * faster, because V8 must intern each new string before using it as a property name.
 */
function recentKeyFor(key: string, index: number): string {
  if (index >= recentKeys.length) return key;
  if (recentKeys[index] !== key) recentKeys[index] = key;
  return recentKeys[index] as string;
}
