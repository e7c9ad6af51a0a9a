/**
 * Makes equal strings and bigints share their memory while a snapshot is loaded. A running state
 * often has many references to one string, such as an ID in a key, a row and an index, but a
 * snapshot has a copy for each reference.
 *
 * A `Map` would take more heap than the short strings in it, and so double the peak of a load. The
 * pool takes one pointer of heap per distinct value, because its hash tables are typed arrays.
 */
import { randomInt } from 'node:crypto';

type Pooled = string | bigint;

/** The values and the tables are split up, because growing one huge array blocks the event loop. */
const valuesPerPage = 1_024;
const tableBits = 6;
/** A search ends after this many entries, so that collisions cannot make a load quadratic. */
const probesMax = 256;
/** Keeps clients from choosing values that collide. It never affects a result. */
const seed = randomInt(2 ** 30);

function seededHashOf(value: Pooled): number {
  const text = typeof value === 'string' ? value : value.toString(16);
  let hash = seed;
  for (let i = 0; i < text.length; i += 1) {
    hash = Math.imul(hash ^ text.charCodeAt(i), 0x85ebca6b);
    hash ^= hash >>> 15;
  }
  return hash;
}

/** A hash table with linear probing. */
interface HashTable {
  /** Pairs of a hash and the number of a value. The number 0 marks a free entry. */
  entries: Int32Array;
  size: number;
}

export class PrimitivePool {
  readonly #hashOf: (value: Pooled) => number;
  readonly #tables: HashTable[] = [];
  readonly #pages: Pooled[][] = [];
  #count = 0;

  /** `hashOf` returns a signed 32-bit integer. */
  constructor(hashOf = seededHashOf) {
    this.#hashOf = hashOf;
  }

  /** Returns `value`, or an equal string or bigint from an earlier call. */
  share<T>(value: T): T {
    if (typeof value !== 'string' && typeof value !== 'bigint') return value;
    const hash = this.#hashOf(value);
    const table = (this.#tables[hash >>> (32 - tableBits)] ??= createTable());
    const { entries } = table;
    const mask = entries.length - 1;
    let at = (hash << 1) & mask;
    for (let probes = 1; entries[at + 1] !== 0; probes += 1) {
      const known = entries[at] === hash ? this.#valueAt(entries[at + 1] as number) : undefined;
      if (known === value) return known as T;
      if (probes === probesMax) break; // Replace this entry.
      at = (at + 2) & mask;
    }
    if (entries[at + 1] === 0) table.size += 1;
    entries[at] = hash;
    entries[at + 1] = this.#add(value);
    if (2 * table.size > 0.75 * entries.length) table.entries = grow(entries);
    return value;
  }

  #valueAt(number: number): Pooled | undefined {
    return this.#pages[Math.floor(number / valuesPerPage)]?.[number % valuesPerPage];
  }

  /** Returns the number of the value. */
  #add(value: Pooled): number {
    const number = (this.#count += 1);
    // oxlint-disable-next-line unicorn/no-new-array
    const page = (this.#pages[Math.floor(number / valuesPerPage)] ??= new Array(valuesPerPage));
    page[number % valuesPerPage] = value;
    return number;
  }
}

const createTable = (): HashTable => ({ entries: new Int32Array(16), size: 0 });

function grow(old: Int32Array): Int32Array {
  const entries = new Int32Array(2 * old.length);
  const mask = entries.length - 1;
  for (let from = 0; from < old.length; from += 2) {
    if (old[from + 1] === 0) continue;
    let at = ((old[from] as number) << 1) & mask;
    while (entries[at + 1] !== 0) at = (at + 2) & mask;
    entries[at] = old[from] as number;
    entries[at + 1] = old[from + 1] as number;
  }
  return entries;
}
