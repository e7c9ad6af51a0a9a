/**
 * The view of an array in the state. Every method of `Array` would work through the traps, one
 * element at a time. The common ones, and those that move elements, work on the cell directly.
 *
 * A splice changes all elements from its start on, and cannot afford to wake their watches one by
 * one. The negative keys therefore stand for blocks of elements, as in a Fenwick tree: key `-n` is
 * the block of `n & -n` elements that ends before index `n`. A query reads the blocks that make up
 * all elements through the last one that it reads, and a splice changes those that hold its start.
 */
import { chargeScan, chargeSteps } from '../guards/early-steps.ts';
import { type Contents, hole, holesMax, viewKey, withHoles } from '../values/contents.ts';
import { costBytes } from './call-meter.ts';
import { Cell } from './cell.ts';
import { createTarget, ProxyView } from './object-view.ts';
import {
  allKeys,
  iteratorResultOf,
  keyList,
  ViewIterator,
  viewOf,
  type ViewOwner,
} from './view.ts';

type Method = (this: unknown, ...args: unknown[]) => unknown;
type Move = { readonly start: number; readonly added: number; removed: number };

const arrayTarget = createTarget([]);
const nativeMethods = Array.prototype as unknown as Record<string | symbol, Method>;
/** A call can take only so many arguments. */
const spreadItemsMax = 1_024;

/** Returns the index that `key` names, or -1. */
function indexOf(key: string): number {
  const index = Number(key) >>> 0;
  return String(index) === key && index < 2 ** 32 - 1 ? index : -1;
}

/** In place of a key: the element at `indexed.index`. */
const elementKey = Symbol('element');
/** Holds the proxies of the last two arrays of which an element was read by an ordinary key. */
const indexed = { index: 0, last: arrayTarget as unknown, previous: arrayTarget as unknown };

/**
 * Returns a key for reading `object[index]` at once. V8 passes a symbol to a proxy five times as
 * fast as a number, for which it leaves compiled code.
 */
export function toElementKey(object: unknown, index: number): number | symbol {
  if (object !== indexed.last && object !== indexed.previous) return index;
  if ((index & 0x3fff_ffff) !== index) return index;
  indexed.index = index | 0;
  return elementKey;
}

export function forgetIndexedArrays(): void {
  indexed.last = indexed.previous = arrayTarget;
}

const toInteger = (value: unknown): number => Math.trunc(Number(value)) || 0;

function toStart(value: unknown, length: number): number {
  const from = toInteger(value);
  return from < 0 ? Math.max(0, length + from) : Math.min(from, length);
}

/** Like `splice`, but takes any number of items, and keeps their holes. */
function replaceRange(data: unknown[], start: number, count: number, items: unknown[]): unknown[] {
  if (items.length <= spreadItemsMax && !items.includes(undefined))
    return data.splice(start, count, ...items);
  const tail = data.splice(start + count);
  const removed = data.splice(start);
  for (const part of [items, tail]) {
    const offset = data.length;
    for (let i = 0; i < part.length; i += 1) if (i in part) data[offset + i] = part[i];
    data.length = offset + part.length;
  }
  return removed;
}

export class ArrayView extends ProxyView {
  /** The splices of this call that have moved elements, oldest first. */
  #moves: Move[] | undefined;
  /** The memory of the undo steps for this array, or `whole` once one of them restores it all. */
  #undoBytes: number | 'whole' = 0;
  /** The running query has read the blocks of the elements before this index. */
  #readBefore = 0;

  constructor(owner: ViewOwner, cell: Cell) {
    super(owner, cell, arrayTarget);
    this.value = new Proxy(arrayTarget, this);
    // V8 searches for a trap at every access, without a cache, and finds an own property sooner.
    this.get = arrayTraps.get;
  }

  /** Counts as a read of the whole array. */
  get data(): unknown[] {
    this.owner.onRead(this, allKeys);
    return this.cell.data as unknown[];
  }

  /** Returns the array, of which the caller reads only the property `key`. */
  #dataFor(key: string | symbol): unknown[] {
    if (this.owner.isRecording && typeof key === 'string') {
      const index = indexOf(key);
      if (index >= 0) this.#onReadRange(index, index + 1);
      else if (key === 'length') this.owner.onRead(this, keyList);
    }
    return this.cell.data as unknown[];
  }

  #onReadRange(start: number, end: number): void {
    const { owner } = this;
    const { length } = this.cell.data as unknown[];
    if (start === 0 && end > length) return owner.onRead(this, allKeys);
    if (end > length) owner.onRead(this, keyList);
    const before = Math.min(end, length);
    if (start >= before) return;
    for (let i = start; i < before; i += 1) owner.onRead(this, i);
    for (let n = before; n > this.#readBefore; n -= n & -n) owner.onRead(this, -n);
    this.#readBefore = Math.max(this.#readBefore, before);
  }

  /** Call it before a splice that starts at `start`, and leaves `nextLength` elements. */
  #onSplice(start: number, nextLength: number): void {
    const { cell, owner } = this;
    const { length } = cell.data as unknown[];
    owner.onChange(this, nextLength === length ? allKeys : keyList, start);
    if (cell.number === 0) return;
    for (let n = start + 1; n <= length; n += n & -n) owner.onChange(this, -n);
  }

  override originalKeyOf(key: unknown): unknown {
    const moves = this.#moves;
    if (moves === undefined) return key;
    let at = key as number;
    for (let i = moves.length - 1; i >= 0; i -= 1) {
      const { added, removed, start } = moves[i] as Move;
      if (at >= start) at += removed - added;
    }
    return at;
  }

  reach(item: unknown, index: number): unknown {
    chargeScan(index);
    return item instanceof Cell ? this.owner.reach(this, index, item) : item;
  }

  /** Returns an ordinary array with what a handler gets for these elements. */
  slice(from = 0, to = Infinity): unknown[] {
    const data = from < 0 || to < 0 ? this.#dataFor('length') : (this.cell.data as unknown[]);
    const start = toStart(from, data.length);
    const end = to < 0 ? toStart(to, data.length) : to;
    if (this.owner.isRecording) this.#onReadRange(start, end);
    const items = data.slice(start, end);
    chargeScan(start + items.length, items.length);
    for (let i = 0; i < items.length; i += 1) {
      const item = items[i];
      if (item instanceof Cell) items[i] = this.owner.reach(this, start + i, item);
    }
    return items;
  }

  get(_: object, key: string | symbol): unknown {
    // V8 compares keys faster once it knows their type.
    if (typeof key === 'symbol') {
      if (key === elementKey) return this.#elementAt(indexed.index);
      if (key === viewKey) return this;
    } else if (key === 'length') return this.#dataFor(key).length;
    const item: unknown = Reflect.get(this.#dataFor(key), key);
    if (typeof item === 'function') return methods.get(item) ?? item;
    if (item === undefined && key === 'toJSON') this.owner.onToJsonRead(this);
    if (item !== undefined && indexed.last !== this.value) {
      indexed.previous = indexed.last;
      indexed.last = this.value;
    }
    return item instanceof Cell ? this.owner.reach(this, Number(key), item) : item;
  }

  #elementAt(index: number): unknown {
    if (this.owner.isRecording) this.#onReadRange(index, index + 1);
    const item = (this.cell.data as unknown[])[index];
    return item instanceof Cell ? this.owner.reach(this, index, item) : item;
  }

  hasOwn(key: string): boolean {
    return Object.hasOwn(this.#dataFor(key), key);
  }

  ownKeys(): (string | symbol)[] {
    this.owner.onKeysListed(this);
    return Reflect.ownKeys(this.data);
  }

  override getOwnPropertyDescriptor(target: object, key: string | symbol) {
    if (key === 'length') return Reflect.getOwnPropertyDescriptor(this.#dataFor(key), key);
    return super.getOwnPropertyDescriptor(target, key);
  }

  override readInto(contents: Contents): void {
    contents.items = withHoles(this.slice());
  }

  assign(key: string, value: unknown): void {
    if (key === 'length') return this.#setLength(value);
    const { data, owner } = this;
    const index = indexOf(key);
    if (index < 0) this.refuse(' is an extra property of the Array; store it elsewhere', key);
    if (index > data.length) this.#setLength(index);
    const item = owner.prepare(this, index, value);
    this.#beginElementWrite(index);
    owner.addToChecksum(item);
    const old = data[index];
    if (!Object.is(old, item) || !(index in data)) owner.onChange(this, index);
    data[index] = item;
    owner.onRemoved(old);
  }

  deleteProperty(_: object, key: string | symbol): boolean {
    if (typeof key === 'symbol' || !this.hasOwn(key)) return true;
    if (key === 'length') return false;
    this.#checkMayHaveHoles(this.data.length);
    this.#beginElementWrite(Number(key));
    this.owner.addToChecksum(hole);
    this.owner.onChange(this, Number(key));
    return Reflect.deleteProperty(this.data, key);
  }

  /**
   * Starts a write that replaces `removed` elements by `added` others, and returns whether it needs
   * an undo step. A library may move all elements once for each that it removes, so a copy of the
   * array takes the place of further steps as soon as that is smaller.
   */
  #beginWrite(removed: number, added: number): boolean {
    const { data, owner } = this;
    const growthBytes = added > removed ? costBytes.write + costBytes.item * added : 0;
    if (this.#undoBytes === 'whole') {
      owner.beginWrite(this, allKeys, growthBytes);
      return false;
    }
    const wholeBytes = costBytes.write + costBytes.item * data.length;
    if (this.#undoBytes <= wholeBytes) {
      const bytes = costBytes.write + costBytes.item * (removed + added);
      owner.beginWrite(this, allKeys, bytes);
      this.#undoBytes += bytes;
      return true;
    }
    owner.beginWrite(this, allKeys, growthBytes + wholeBytes);
    const copy = data.slice();
    owner.undoSteps.push(() => void replaceRange(data, 0, data.length, copy));
    this.#undoBytes = 'whole';
    return false;
  }

  #beginElementWrite(index: number): void {
    const { data, owner } = this;
    const { length } = data;
    const old = data[index];
    const needsUndo = this.#beginWrite(index < length ? 1 : 0, 1);
    owner.addToChecksum(index);
    if (index >= length) owner.onChange(this, keyList, length);
    if (!needsUndo) return;
    if (index >= length)
      owner.undoSteps.push(() => {
        data.length = length;
      });
    else if (index in data)
      owner.undoSteps.push(() => {
        data[index] = old;
      });
    else owner.undoSteps.push(() => void Reflect.deleteProperty(data, index));
  }

  /** Holes are saved one by one, but take no memory, so a client could otherwise add billions. */
  #checkMayHaveHoles(length: number): void {
    if (length > holesMax)
      this.refuse(` would have holes and more than ${holesMax} elements; use a Map`);
  }

  #setLength(value: unknown): void {
    const { data, owner } = this;
    const next = Number(value); // A `valueOf` can change the length.
    const { length } = data;
    if (next >>> 0 !== next) throw new RangeError('Invalid array length');
    if (next <= length) {
      this.replace(next, length - next, [], /* isWanted */ false);
      return;
    }
    this.#checkMayHaveHoles(next);
    this.#beginElementWrite(length);
    owner.addToChecksum(`length ${next}`);
    data.length = next;
  }

  /** Does the work of `splice`. If `isWanted`, returns the removed elements. */
  replace(start: number, count: number, values: unknown[], isWanted = true): unknown[] {
    const { data, owner } = this;
    if (count === 0 && values.length === 0) return [];
    const items = values.map((value, i) => owner.prepare(this, start + i, value));
    const needsUndo = this.#beginWrite(count, items.length);
    owner.addToChecksum(~start);
    owner.addToChecksum(count);
    for (const item of items) owner.addToChecksum(item);
    this.#onSplice(start, data.length - count + items.length);
    const end = start + count;
    const movesElements = end < data.length && count !== items.length;
    let removed: unknown[];
    // V8 has faster ways to change the ends of an array than `splice`.
    if (count === 0 && end === data.length && items.length === 1) {
      removed = [];
      data.push(items[0]);
    } else if (
      count === 1 &&
      items.length === 0 &&
      start in data &&
      (start === 0 || !movesElements)
    )
      removed = [start === 0 ? data.shift() : data.pop()];
    else removed = replaceRange(data, start, count, items);
    if (needsUndo)
      owner.undoSteps.push(() => void replaceRange(data, start, items.length, removed));
    const result = isWanted ? removed.map((item, i) => this.reach(item, start + i)) : [];
    if (movesElements) this.#addMove(start, count, items.length);
    for (const item of removed) owner.onRemoved(item);
    return result;
  }

  #addMove(start: number, removed: number, added: number): void {
    const last = this.#moves?.at(-1);
    if (last?.start === start && last.added + added === 0) last.removed += removed;
    else (this.#moves ??= []).push({ start, removed, added });
  }

  /** Runs `sort` or `reverse` on a copy, and then puts the elements in the copy's order. */
  reorder(method: Method, args: unknown[]): object {
    const { data, owner } = this;
    const copy = this.slice();
    const { writeCount } = owner;
    method.apply(copy, args);
    // A query learns that it cannot sort the state even if the elements are in order. But sorting
    // fewer than two elements writes nothing, so a frozen copy of the array could not refuse it.
    if (data.length < 2 && owner.isInQuery) return this.value;
    const needsUndo = this.#beginWrite(data.length, copy.length);
    owner.addToChecksum('reorder');
    // A comparison that writes may have moved an element, which then ends up in two places.
    const hasWritten = owner.writeCount > writeCount + 1;
    const items = copy.map((v, i) => (hasWritten ? owner.prepare(this, i, v) : owner.lookUp(v)));
    for (let i = 0; i < items.length; i += 1) owner.addToChecksum(i in items ? items[i] : hole);
    const count = Math.min(items.length, data.length); // The comparison may have removed some.
    this.#onSplice(0, data.length - count + items.length);
    const removed = replaceRange(data, 0, count, items);
    if (needsUndo) owner.undoSteps.push(() => void replaceRange(data, 0, items.length, removed));
    return this.value;
  }
}

const arrayTraps: { readonly get: ArrayView['get'] } = ArrayView.prototype;

/** Unlike a generator, and like the iterator of an array, it stays open when a loop leaves it. */
class ElementIterator extends ViewIterator {
  readonly #view: ArrayView;
  readonly #data: unknown[];
  #index = 0;

  constructor(view: ArrayView) {
    super();
    this.#view = view;
    this.#data = view.data;
  }

  next(): IteratorResult<unknown> {
    const index = this.#index;
    const done = index >= this.#data.length;
    this.#index = done ? Infinity : index + 1;
    return iteratorResultOf(done ? undefined : this.#view.reach(this.#data[index], index), done);
  }
}

/** Maps a method of `Array` to its replacement. */
const methods = new Map<unknown, Method>();

function define(names: string, run: (view: ArrayView, args: unknown[], native: Method) => unknown) {
  for (const name of names.split(' ')) {
    const native = nativeMethods[name] as Method;
    methods.set(native, function (...args) {
      const view = typeof this === 'object' && this !== null ? viewOf(this) : undefined;
      return view instanceof ArrayView ? run(view, args, native) : native.apply(this, args);
    });
    Object.freeze(methods.get(native)); // All views share it, and a caller's key can lead to it.
  }
}

define('values', (view) => new ElementIterator(view));
define('push', (view, args) => (view.replace(view.data.length, 0, args), view.data.length));
define('unshift', (view, args) => (view.replace(0, 0, args), view.data.length));
define('shift', (view) => view.replace(0, Math.min(1, view.data.length), [])[0]);
define('pop', (view) => view.replace(view.data.length - 1, Math.min(1, view.data.length), [])[0]);
define('sort reverse', (view, args, native) => view.reorder(native, args));

define('slice', (view, [from, to]) =>
  view.slice(toInteger(from), to === undefined ? Infinity : toInteger(to)),
);

define('concat flat toReversed toSorted toSpliced with', (view, args, native) =>
  native.apply(view.slice(), args),
);

define('reduce reduceRight', (view, args, native) => {
  const [visit, initial] = args;
  if (typeof visit !== 'function' || args.length < 2) return native.apply(view.value, args);
  const add = (sum: unknown, item: unknown, i: number) =>
    visit(sum, view.reach(item, i), i, view.value);
  return native.call(view.data, add, initial);
});

define('splice', (view, args) => {
  const from = toInteger(args[0]); // A `valueOf` can change the length.
  const count = args.length === 1 ? Infinity : Math.max(0, toInteger(args[1]));
  const { length } = view.data;
  const start = toStart(from, length);
  return view.replace(start, Math.min(count, length - start), args.slice(2));
});

define('includes indexOf lastIndexOf', ({ data, owner }, [value, ...rest], native) => {
  chargeSteps(data.length >> 2);
  return native.call(data, owner.lookUp(value), ...rest);
});

const visitors = 'forEach map flatMap some every findIndex findLastIndex find findLast filter';
define(visitors, (view, [visit, self], native) => {
  if (typeof visit !== 'function') return native.call(view.value, visit);
  const filters = native.name === 'filter';
  const selects = filters || native.name === 'find' || native.name === 'findLast';
  const { data } = view;
  const selected = new Array<unknown>(filters ? data.length : 0); // Growing would take longer.
  let count = 0;
  const result = native.call(data, (item: unknown, i: number) => {
    const value = view.reach(item, i);
    const outcome: unknown = visit.call(self, value, i, view.value);
    if (selects && outcome) selected[count++] = value;
    return filters ? false : outcome; // The native `filter` would collect the cells.
  });
  if (!selects) return result;
  selected.length = count;
  return filters ? selected : selected[0];
});
