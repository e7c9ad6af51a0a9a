/**
 * Fast paths that encode and decode the most common kind of argument: a *flat* object, which is a
 * plain object with only primitive properties. The encoding is a list of scalar tokens (see
 * tokens.ts). The results match those of `ValueWriter` and `ValueReader`, which handle all other
 * values and report all errors.
 */
import { tags } from './tokens.ts';
import { writePrimitive } from './value-writer.ts';

/** Appends the tokens of a flat object. For any other value, appends nothing and returns false. */
export function writeFlatObject(tokens: unknown[], value: unknown): boolean {
  const { length } = tokens;
  try {
    if (typeof value === 'object' && value !== null && writeProperties(tokens, value)) return true;
  } catch {
    // A Proxy threw. The caller falls back to `ValueWriter`, which reports the error and its path.
  }
  tokens.length = length;
  return false;
}

function writeProperties(tokens: unknown[], object: object): boolean {
  if (Object.getPrototypeOf(object) !== Object.prototype) return false;
  const keys = Object.getOwnPropertyNames(object);
  tokens.push(null, tags.object, 2 * keys.length);
  for (const key of keys) {
    const descriptor = Object.getOwnPropertyDescriptor(object, key) as PropertyDescriptor;
    const isAccessor = descriptor.writable === undefined;
    if (isAccessor || descriptor.enumerable !== true) return false;
    writePrimitive(tokens, key);
    if (!writePrimitive(tokens, descriptor.value)) return false;
  }
  return Object.getOwnPropertySymbols(object).length === 0;
}

/**
 * Decodes the tokens from `position` to the end. Returns undefined unless they are a plain object
 * in which each key and each value is a single token.
 */
export function readFlatObject(tokens: readonly unknown[], position: number): object | undefined {
  const first = position + 3; // Skip the header: null, the tag and the item count.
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
