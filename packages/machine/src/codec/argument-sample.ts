/** Shortens a large argument, so that a schema can show cheaply how wrong it is. */

/** A collection with more entries is taken for a list of rows, and not for a tuple or a record. */
const fieldsMax = 256;
const sampledRows = 16;

/** Keeps evenly spaced rows of each outermost list. The result shares them with `value`. */
export function sampleOf(value: unknown): unknown {
  if (Array.isArray(value)) return sampleEntries([...value.entries()]).map(([, item]) => item);
  if (value instanceof Set) return new Set(sampleOf([...value]) as unknown[]);
  if (value instanceof Map) return new Map(sampleEntries([...value]));
  const isObject = typeof value === 'object' && value !== null;
  return isObject && Object.getPrototypeOf(value) === Object.prototype
    ? Object.fromEntries(sampleEntries(Object.entries(value)))
    : value;
}

function sampleEntries<K>(entries: readonly (readonly [K, unknown])[]): (readonly [K, unknown])[] {
  if (entries.length <= fieldsMax) return entries.map(([key, item]) => [key, sampleOf(item)]);
  const stride = Math.ceil(entries.length / sampledRows);
  return entries.filter((_, i) => i % stride === 0);
}
