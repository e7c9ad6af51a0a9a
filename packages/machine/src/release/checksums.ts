/**
 * Cheap checksums of results and states, by which a replica verifies a replay. They are stored in
 * logs and compared between replicas, so the way in which they are computed must never change.
 * Each visits a bounded number of values, and none depends on whether a snapshot restored a value.
 */
import { types } from 'node:util';
import { crc32 } from 'node:zlib';
import type { StateChecksum } from '@rsl/core';
import { isBinary, isObject } from '../object-contents.ts';
import type { ClassTable } from '../values/class-table.ts';
import { tags } from '../values/tokens.ts';

/** Longer strings count by their length in a result, because reading one may copy all of it. */
const shortStringMax = 64;
const resultDepthMax = 2;
const resultEntriesMax = 8;
/** A collection yields to the others after this many values, so that none starves the rest. */
const valuesPerTurn = 32;
/** This many bytes or characters cost as much as one value. */
const bytesPerValue = 64;
/** A `SnapshotMap` sorts up to this many keys before it yields the first. */
const sortedKeysMax = 4_096;

const float = new DataView(new ArrayBuffer(8));

function mix(hash: number, value: number): number {
  const product = Math.imul((hash + 0x7f4a_7c15) ^ value, 0x9e37_79b1);
  return product ^ (product >>> 15);
}

function mixNumber(hash: number, value: number): number {
  if ((value | 0) === value) return mix(hash, value);
  // The bits of NaN differ between processors.
  float.setFloat64(0, Number.isNaN(value) ? 0.5 ** 1_000 : value);
  return mix(mix(hash, float.getInt32(0)), float.getInt32(4));
}

function mixPrimitive(hash: number, value: unknown): number {
  if (typeof value === 'number') return mixNumber(hash, value);
  if (typeof value === 'string') {
    let mixed = mix(hash, ~value.length);
    if (value.length > shortStringMax) return mixed;
    for (let i = 0; i < value.length; i += 1)
      mixed = Math.imul(mixed ^ value.charCodeAt(i), 0x0100_0193);
    return mixed;
  }
  if (typeof value === 'bigint') return mixNumber(mix(hash, -1), Number(BigInt.asIntN(53, value)));
  if (typeof value === 'boolean') return mix(mix(hash, -2), value ? 1 : 0);
  return mix(mix(hash, -3), value === undefined ? 0 : value === null ? 1 : 2);
}

/** Adds a command's result to `hash`. Of an object, only the first few entries count. */
export function mixResult(hash: number, result: unknown): number {
  if (!isObject(result)) return mixPrimitive(hash, result);
  try {
    return mixShallow(hash, result, resultDepthMax);
  } catch {
    return hash; // A getter threw. Encoding the result reports that to the caller.
  }
}

function mixShallow(hash: number, value: unknown, depth: number): number {
  if (!isObject(value)) return mixPrimitive(hash, value);
  if (depth === 0 || ArrayBuffer.isView(value)) return mix(hash, -4);
  let mixed = mix(hash, -5);
  if (Array.isArray(value)) {
    const count = Math.min(value.length, resultEntriesMax);
    for (let i = 0; i < count; i += 1) mixed = mixShallow(mixed, value[i], depth - 1);
    return mix(mixed, value.length);
  }
  let count = 0;
  for (const key in value) {
    // A compiler may make the methods of a class enumerable.
    if (!Object.hasOwn(value, key)) continue;
    mixed = mixShallow(mixed, (value as Record<string, unknown>)[key], depth - 1);
    count += 1;
    if (count === resultEntriesMax) break;
  }
  return mixed;
}

/** Returns a checksum of up to `valuesMax` values of `root`, nearest to the root first. */
export function checksumOf(root: unknown, classes: ClassTable, valuesMax: number): StateChecksum {
  const walk = new StateWalk(classes, valuesMax);
  try {
    walk.run(root);
  } catch {
    // The state holds something that cannot be saved either, and saving it reports that.
  } finally {
    walk.close();
  }
  const isComplete = walk.values < valuesMax && !walk.hasSkippedData;
  return { checksum: walk.hash, work: walk.values + walk.overhead, isComplete };
}

class StateWalk {
  readonly #classes: ClassTable;
  readonly #valuesMax: number;
  /** The number of each object that was reached. */
  readonly #numbers = new Map<object, number>();
  /** The items of the objects that have yet to be read to the end. */
  #open: Iterator<unknown>[] = [];
  #nextRound: Iterator<unknown>[] = [];
  hash = 0;
  values = 0;
  /** The work that no limit can avoid, such as listing the keys of an object. */
  overhead = 0;
  hasSkippedData = false;

  constructor(classes: ClassTable, valuesMax: number) {
    this.#classes = classes;
    this.#valuesMax = valuesMax;
  }

  run(root: unknown): void {
    this.#visit(root);
    while (this.#nextRound.length > 0) {
      [this.#open, this.#nextRound] = [this.#nextRound, []];
      for (const items of this.#open) {
        if (this.values >= this.#valuesMax) return;
        if (this.#takeTurn(items)) this.#nextRound.push(items);
      }
    }
  }

  /** A `SnapshotMap` tracks added keys for as long as one of its iterators is open. */
  close(): void {
    for (const items of this.#open.concat(this.#nextRound)) items.return?.();
  }

  /** Returns false once `items` has ended. */
  #takeTurn(items: Iterator<unknown>): boolean {
    for (let i = 0; i < valuesPerTurn; i += 1) {
      const { done, value } = items.next();
      if (done === true) return false;
      this.#visit(value);
    }
    return true;
  }

  #visit(value: unknown): void {
    this.values += 1;
    if (isObject(value)) return this.#visitObject(value);
    this.hash = mixPrimitive(this.hash, value);
    if (typeof value === 'string' && value.length > shortStringMax) this.#visitData(value);
  }

  #visitData(data: string | Uint8Array): void {
    const cost = Math.floor(data.length / bytesPerValue);
    if (this.values + cost <= this.#valuesMax) {
      this.values += cost;
      this.hash = mix(this.hash, crc32(data));
    } else this.hasSkippedData = true;
  }

  #visitObject(object: object): void {
    const number = this.#numbers.get(object);
    if (number !== undefined) return void (this.hash = mix(mix(this.hash, -6), number));
    if (types.isProxy(object)) return;
    // A frozen object may be a constant in the code, of which a restored state holds a copy.
    if (!Object.isFrozen(object)) this.#numbers.set(object, this.#numbers.size);
    // An instance counts the same whether or not its class is listed, so a release can list it.
    const type = this.#classes.typeOf(Object.getPrototypeOf(object) as object | null);
    const { name, tag } = type ?? { name: '', tag: tags.instance };
    this.hash = mix(this.hash, tag);
    if (tag === tags.binary) this.hash = mixPrimitive(this.hash, name);
    if (tag === tags.date) this.hash = mixNumber(this.hash, (object as Date).getTime());
    else if (isBinary(object)) {
      const { buffer, byteOffset } = ArrayBuffer.isView(object) ? object : new DataView(object);
      this.hash = mix(this.hash, object.byteLength);
      this.#visitData(new Uint8Array(buffer, byteOffset, object.byteLength));
    } else this.#nextRound.push(this.#itemsOf(object, tag));
  }

  #itemsOf(object: object, tag: number): Iterator<unknown> {
    if (tag >= tags.object) return this.#fieldsOf(object as Record<string, unknown>);
    const size = Array.isArray(object) ? object.length : (object as Set<unknown>).size;
    this.hash = mix(this.hash, size);
    if (tag === tags.array || tag === tags.set) return (object as Set<unknown>).values();
    return this.#entriesOf(object as Map<unknown, unknown>, tag === tags.snapshotMap);
  }

  *#fieldsOf(object: Record<string, unknown>): Iterator<unknown> {
    const keys = Object.keys(object);
    this.overhead += keys.length > valuesPerTurn ? keys.length : 0;
    yield keys.length;
    for (const key of keys) {
      yield key;
      yield object[key];
    }
  }

  *#entriesOf(map: Map<unknown, unknown>, isSorted: boolean): Iterator<unknown> {
    if (isSorted) this.overhead += Math.min(map.size, sortedKeysMax) >> 1;
    for (const [key, value] of map) {
      yield key;
      yield value;
    }
  }
}
