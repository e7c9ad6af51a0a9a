/**
 * Fast paths that encode and decode the most common kind of argument: a *flat* object, which is a
 * plain object with only primitive properties. The encoding is a list of scalar tokens (see
 * tokens.ts). The results match those of `ValueWriter` and `ValueReader`, which handle all other
 * values and report all errors.
 */
import { isSingleToken, tags } from './tokens.ts';
import { writePrimitive } from './value-writer.ts';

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
    if (isAccessor || descriptor.enumerable !== true) return undefined;
    const value: unknown = descriptor.value;
    if (isSingleToken(key) && isSingleToken(value)) {
      tokens[position] = key;
      tokens[position + 1] = value;
      position += 2;
    } else {
      // This property needs more than two tokens. Drop the unused space, and append instead.
      tokens.length = position;
      writePrimitive(tokens, key);
      if (!writePrimitive(tokens, value)) return undefined;
      position = tokens.length;
    }
  }
  return Object.getOwnPropertySymbols(object).length === 0 ? tokens : undefined;
}

/**
 * Decodes the tokens from `position` to the end. Returns undefined unless they are a plain object
 * in which each key and each value is a single token.
 */
export function readFlatObject(tokens: readonly unknown[], position: number): object | undefined {
  const first = position + 3; // Skip the null, the tag and the item count.
  const count = tokens.length - first;
  if (count < 0 || count % 2 !== 0 || tokens[position] !== null) return undefined;
  if (tokens[position + 1] !== tags.object || tokens[position + 2] !== count) return undefined;
  const object: Record<string, unknown> = {};
  for (let i = first; i < tokens.length; i += 2) {
    const key = tokens[i];
    const value = tokens[i + 1];
    if (typeof key !== 'string' || key === '__proto__') return undefined;
    if (typeof value === 'object' || Number.isNaN(value)) return undefined;
    object[recentKeyFor(key, (i - first) >> 1)] = value;
  }
  return object;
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
