/** A shortened copy of a large argument, on which a schema can show cheaply how wrong it is. */
import { copyValue } from '../values/value-codec.ts';

/** A collection with more entries counts as a list of rows, not as a record or a tuple. */
const fieldsMax = 256;
const sampledRows = 16;

type Entry<K> = readonly [K, unknown];

export class ArgumentSample {
  /** Has evenly spaced rows of each outermost list. Shares no object with the argument. */
  readonly value: unknown;
  /** The rows in `value` that are objects. */
  readonly rows = new Set<unknown>();

  /** `args` must be plain data. */
  constructor(args: unknown) {
    this.value = this.#sample(args);
  }

  /** Whether `path` leads into one of `rows`, and not, for example, to a row that was left out. */
  isInRow(path: readonly unknown[]): boolean {
    let parent = this.value;
    for (const key of path) {
      if (typeof parent !== 'object' || parent === null) return false;
      // A path has no step for the element of a set.
      if (parent instanceof Set) return [...parent].some((item) => this.rows.has(item));
      parent = parent instanceof Map ? parent.get(key) : Reflect.get(parent, key as PropertyKey);
      if (this.rows.has(parent)) return true;
    }
    return false;
  }

  #sample(value: unknown): unknown {
    if (typeof value !== 'object' || value === null) return value;
    if (Array.isArray(value)) return this.#sampleEntries([...value.entries()]).map(([, v]) => v);
    if (value instanceof Set) return new Set(this.#sample([...value]) as unknown[]);
    if (value instanceof Map)
      return new Map(this.#sampleEntries([...value]).map(([k, v]) => [copyValue(k, 'args'), v]));
    return Object.getPrototypeOf(value) === Object.prototype
      ? Object.fromEntries(this.#sampleEntries(Object.entries(value)))
      : copyValue(value, 'args');
  }

  #sampleEntries<K>(entries: readonly Entry<K>[]): Entry<K>[] {
    if (entries.length <= fieldsMax) return entries.map(([key, item]) => [key, this.#sample(item)]);
    const stride = Math.ceil(entries.length / sampledRows);
    const kept = entries.filter((_, i) => i % stride === 0);
    return kept.map(([key, item]) => {
      const row = copyValue(item, 'args');
      if (typeof row === 'object' && row !== null) this.rows.add(row);
      return [key, row];
    });
  }
}
