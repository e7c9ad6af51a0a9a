/**
 * The view of a map or a set in the state. It is a real `Map` or `Set`, so that libraries
 * recognize it, but the methods of its subclass use the cell's `Table`. view-adapters.ts hides that
 * subclass from comparisons.
 */
import { RslError } from '@rsl/core';
import { chargeScan } from '../../guards/early-steps.ts';
import { framesBelow } from '../../guards/call-sites.ts';
import { type Contents, isObject, viewKey } from '../../values/contents.ts';
import { addSubtype } from '../../values/object-types.ts';
import { tags } from '../../values/tokens.ts';
import { callOnCopy } from './added-methods.ts';
import { Cell, createTable } from '../cell.ts';
import { mix } from '../checksum.ts';
import type { Table } from '../table.ts';
import { running } from '../view-rules.ts';
import {
  allKeys,
  clearing,
  EntryKey,
  inspectKey,
  inspectView,
  iteratorResultOf,
  keyList,
  View,
  ViewIterator,
  type ViewOwner,
} from '../view.ts';

type Part = 'keys' | 'values' | 'entries';

/** The keys under which a view has the built-in `set` or `add`, and the built-in `size`. */
const nativeAdd = Symbol('native add');
const nativeSize = Symbol('native size');
type Native = { [nativeAdd](key: object, value?: 0): void; readonly [nativeSize]: number };

const deletion = Symbol('deletion');
const storedKey = new EntryKey('keys', 0);

export class CollectionView extends View {
  /** The deletions of this call, each of which changes what an iteration finds at some step. */
  deletionCount = 0;
  /** The view of a map or a set that the call reached before this one. */
  declare readonly previous: CollectionView | undefined;
  #isRead = false;

  constructor(owner: ViewOwner, cell: Cell, previous: CollectionView | undefined) {
    super(owner, cell, cell);
    this.previous = previous;
    this.value = cell.tag === tags.map ? new StoredMap(this) : new StoredSet(this);
    // A property would be lost. This also makes the view count as frozen, so that Immer skips it.
    Object.preventExtensions(this.value);
  }

  get table(): Table {
    return this.cell.data as Table;
  }

  get size(): number {
    this.owner.onRead(this, keyList);
    return this.table.size;
  }

  find(key: unknown): number {
    const item = this.owner.lookUp(key);
    // An object from outside the state, such as an argument, can never become one of its keys.
    if (this.owner.isRecording && (item instanceof Cell || !isObject(item))) {
      this.owner.onRead(this, item);
      if (!this.#isRead) this.owner.onRead(this, clearing);
      this.#isRead = true;
    }
    return this.table.find(item);
  }

  valueAt(position: number): unknown {
    const { items } = this.table;
    const value = items[position + 1];
    return value instanceof Cell
      ? this.owner.reach(this, this.#placeOf(items[position]), value)
      : value;
  }

  #placeOf(key: unknown): unknown {
    return key instanceof Cell ? new EntryKey('values', this.owner.idOf(key)) : key;
  }

  put(key: unknown, value: unknown): object {
    const { owner, table } = this;
    const keyItem = owner.prepare(this, storedKey, key === 0 ? 0 : key);
    const item = owner.prepare(this, this.#placeOf(keyItem), value);
    const position = table.find(keyItem);
    if (position >= 0 && table.width === 1) return this.value;
    owner.beginWrite(this, keyItem);
    owner.addToChecksum(item);
    const old = position < 0 ? undefined : table.items[position + 1];
    if (position < 0 || !Object.is(old, item)) owner.onChange(this, keyItem);
    if (position < 0) owner.onChange(this, keyList);
    table.put(position < 0 ? table.items.length : position, keyItem, item);
    owner.undoSteps.push(() =>
      position < 0 ? table.deleteLast() : table.put(position, keyItem, old),
    );
    owner.onRemoved(old);
    return this.value;
  }

  delete(key: unknown): boolean {
    const { owner, table } = this;
    const position = this.find(key);
    if (position < 0) return false;
    const keyItem = table.items[position];
    const old = table.items[position + table.width - 1];
    owner.beginWrite(this, keyItem);
    owner.addToChecksum(deletion);
    owner.onChange(this, keyItem);
    owner.onChange(this, keyList);
    table.delete(position);
    this.deletionCount += 1;
    owner.undoSteps.push(() => table.put(position, keyItem, old));
    owner.commitSteps.push(() => table.completeDeletion(keyItem));
    owner.onRemoved(old);
    return true;
  }

  clear(): void {
    const { cell, owner, table } = this;
    owner.beginWrite(this, allKeys);
    owner.onChange(this, clearing);
    owner.onChange(this, keyList);
    cell.data = createTable(cell.tag);
    owner.undoSteps.push(() => {
      cell.data = table;
    });
  }

  /** Fails a write by a method that was bound before native-methods.ts could redirect it. */
  checkNativeEntries(): void {
    if ((this.value as Native)[nativeSize] !== 1)
      this.refuse(' was changed through a bound method of its class; call its own method instead');
  }

  override readInto({ items }: Contents): void {
    const isMap = this.cell.tag === tags.map;
    for (const entry of new TableIterator(this, isMap ? 'entries' : 'keys')) {
      if (isMap) items.push((entry as unknown[])[0], (entry as unknown[])[1]);
      else items.push(entry);
    }
  }
}

/** Like the iterators of a `Map`, it sees the changes that are made while it is open. */
class TableIterator extends ViewIterator {
  readonly #view: CollectionView;
  readonly #part: Part;
  /** Undefined once the iterator has ended. */
  #table: Table | undefined;
  readonly #deletionCount: number;
  readonly #mayGetRows: boolean;
  #position = 0;
  #count = 0;

  constructor(view: CollectionView, part: Part) {
    super();
    view.owner.onRead(view, part === 'keys' ? keyList : allKeys);
    this.#view = view;
    this.#part = part;
    this.#table = view.table;
    this.#mayGetRows = part === 'values' && view.cell.tag === tags.map && view.owner.isInQuery;
    this.#deletionCount = view.deletionCount;
  }

  /** Is small, so that V8 inlines it into a loop, and then allocates no result. */
  next(): IteratorResult<unknown> {
    const value = (this.#mayGetRows && this.#takeCachedRow()) || this.#advance();
    const done = this.#table === undefined;
    return iteratorResultOf(value, done);
  }

  /** Is a shortcut for the common step of a scan, during which the table cannot change. */
  #takeCachedRow(): object | undefined {
    const items = this.#table?.items;
    const at = this.#position + 1;
    const item = items !== undefined && at < items.length ? items[at] : undefined;
    const row = item instanceof Cell ? this.#view.owner.cachedRowOf(item) : undefined;
    if (row !== undefined) this.#position = at + 1;
    return row;
  }

  #advance(): unknown {
    const view = this.#view;
    const { table } = view;
    if (this.#table !== table) this.#position = 0; // The collection was cleared.
    const position = this.#table === undefined ? -1 : table.next(this.#position);
    this.#table = position < 0 ? undefined : table;
    if (position < 0) return undefined;
    this.#position = position + table.width;
    this.#count += 1;
    chargeScan(this.#count);
    const part = this.#part;
    let key = table.items[position];
    if (key instanceof Cell) {
      const number = mix(mix(this.#count, this.#deletionCount), view.deletionCount);
      key = view.owner.reach(view, new EntryKey('keys', number), key);
    }
    const value = part === 'keys' || table.width === 1 ? key : view.valueAt(position);
    return part === 'entries' ? [key, value] : value;
  }
}

type Operation = (view: CollectionView, first: unknown, second: unknown) => unknown;

const iterate =
  (part: Part): Operation =>
  (view) =>
    new TableIterator(view, part);

function get(view: CollectionView, key: unknown): unknown {
  const position = view.find(key);
  return position < 0 ? undefined : view.valueAt(position);
}

const operations: Readonly<Record<string, Operation>> = {
  get,
  has: (view, key) => view.find(key) >= 0,
  set: (view, key, value) => view.put(key, value),
  add: (view, key) => view.put(key, undefined),
  delete: (view, key) => view.delete(key),
  clear: (view) => view.clear(),
  keys: iterate('keys'),
  values: iterate('values'),
  entries: iterate('entries'),
  forEach(view, visit, self) {
    if (typeof visit !== 'function') throw new TypeError('forEach needs a function');
    for (const [key, value] of new TableIterator(view, 'entries') as Iterable<unknown[]>)
      visit.call(self, value, key, view.value);
  },
  getOrInsert(view, key, value) {
    if (view.find(key) < 0) view.put(key, value);
    return get(view, key);
  },
  getOrInsertComputed(view, key, compute) {
    if (running.rules !== 'earlier-copy') {
      if (typeof compute !== 'function')
        throw new TypeError('getOrInsertComputed needs a function');
      if (key === 0) key = 0; // A map turns -0 into 0.
    }
    if (view.find(key) < 0) view.put(key, (compute as (key: unknown) => unknown)(key));
    return get(view, key);
  },
};

const mapOnlyKeys = new Set<unknown>(['get', 'set', 'getOrInsert', 'getOrInsertComputed']);

/** A program may give a `Map` an `add` of its own, or a `Set` a `get`. */
export const isOperation = (key: string | symbol, isMap: boolean): boolean =>
  Object.hasOwn(operations, key) && (isMap ? key !== 'add' : !mapOnlyKeys.has(key));

/** Does what `method`, the built-in method or getter `key`, does for a real collection. */
export function callOnView(
  view: CollectionView,
  key: string,
  method: CallableFunction,
  args: unknown[],
): unknown {
  if (key === 'size') return view.size;
  if (!isOperation(key, view.cell.tag === tags.map))
    return callOnCopy(view, key, method, args, /* mayWrite */ true);
  return (operations[key] as Operation)(view, args[0], args[1]);
}

/** These bind the built-in functions as they load. Only a copy gives them adapted ones. */
const bindingPackages = /node_modules[\\/](deep-equal|is-equal)[\\/]/;

/** The first thing that those packages read of a value is its tag. */
function readTag(this: Stored): string {
  const view = this[viewKey] as CollectionView | undefined;
  if (view !== undefined && running.rules === 'imported') {
    const files = framesBelow(readTag, /* framesMax */ 3).map((site) => site.getFileName());
    const [, name] = bindingPackages.exec(files.find(Boolean) ?? '') ?? [];
    if (name !== undefined)
      view.refuse(
        ` cannot be read by ${name} in testMachine or without \`module\`; pass it a ` +
          '`structuredClone` of the value, or use `isDeepStrictEqual` from node:util',
      );
  }
  return view?.cell.tag === tags.map ? 'Map' : 'Set';
}

type Stored = { readonly [viewKey]: CollectionView };

/** The result is frozen, because all views share it, and a caller's key can lead to it. */
const methodOf = (operation: Operation) =>
  Object.freeze(function (this: Stored, first?: unknown, second?: unknown) {
    return operation(this[viewKey], first, second);
  });

/** Returns a prototype that replaces each method of `base`, even one that is added later. */
function createFallback(base: object): object {
  return new Proxy(Object.freeze(Object.create(base) as object), {
    get(_, key, receiver): unknown {
      const value: unknown = Reflect.get(base, key, receiver);
      if (typeof value !== 'function' || !Object.hasOwn(base, key)) return value;
      const isBasic =
        running.rules === 'earlier-copy'
          ? Object.hasOwn(operations, key)
          : isOperation(key, base === Map.prototype);
      // This alias adds its second argument to the checksum, as in released logs.
      const isAlias = key === 'set' && value === Reflect.get(base, 'add');
      if (isBasic || isAlias) return methodOf(operations[key as string] as Operation);
      return function (this: Stored, ...args: unknown[]): unknown {
        // An added `Set.prototype.set` may write, as in released logs, so it gets the view itself.
        if (Object.hasOwn(operations, key)) return value.call(this, ...args);
        return callOnCopy(this[viewKey], key, value, args, /* mayWrite */ false);
      };
    },
  });
}

/** Makes `prototype` stand in for that of `Base`, none of whose methods would see the entries. */
function completePrototype(prototype: object, Base: MapConstructor | SetConstructor, part: Part) {
  const base: object = Base.prototype;
  const define = (key: string | symbol, value: unknown): unknown =>
    Object.defineProperty(prototype, key, { value });
  // Aliases stay identical, because Immutable.js knows a map by `entries === [Symbol.iterator]`.
  const iterator = methodOf(iterate(part));
  for (const [key, operation] of Object.entries(operations)) {
    const isIterator = Reflect.get(base, key) === Reflect.get(base, Symbol.iterator);
    if (key in base && isOperation(key, Base === Map))
      define(key, isIterator ? iterator : methodOf(operation));
  }
  define(Symbol.iterator, iterator);
  define(nativeAdd, Reflect.get(base, Base === Map ? 'set' : 'add'));
  Object.defineProperty(prototype, nativeSize, Object.getOwnPropertyDescriptor(base, 'size') ?? {});
  define(inspectKey, inspectView);
  define('constructor', Base);
  define('__proto__', base);
  Object.defineProperty(prototype, 'size', { get: methodOf((view) => view.size) });
  Object.defineProperty(prototype, Symbol.toStringTag, { get: Object.freeze(readTag) });
  Object.setPrototypeOf(prototype, createFallback(base));
  addSubtype(Object.freeze(prototype), base);
}

function refuseNativeUse(): never {
  throw new RslError(
    'RSL_INVALID_MACHINE',
    'the entries of a stored Map or Set were read without its own methods, as with ' +
      '`Set.prototype.values.call(set)`; pass a `structuredClone` of the value to that function',
  );
}

const refusingTraps = Object.fromEntries(
  Object.getOwnPropertyNames(Reflect).map((trap) => [trap, refuseNativeUse]),
);

/** Returns the only native entry of a view, which fails the code that bypasses its methods. */
const createNativeEntry = (): object => new Proxy(refusingTraps, refusingTraps);

class StoredMap extends Map {
  readonly #view: CollectionView;

  constructor(view: CollectionView) {
    super();
    this.#view = view;
    (this as unknown as Native)[nativeAdd](createNativeEntry(), 0);
  }

  get [viewKey](): CollectionView {
    return this.#view;
  }
}

class StoredSet extends Set {
  readonly #view: CollectionView;

  constructor(view: CollectionView) {
    super();
    this.#view = view;
    (this as unknown as Native)[nativeAdd](createNativeEntry());
  }

  get [viewKey](): CollectionView {
    return this.#view;
  }
}

completePrototype(StoredMap.prototype, Map, 'entries');
completePrototype(StoredSet.prototype, Set, 'values');
