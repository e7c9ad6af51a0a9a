/**
 * Owns a state in memory, and sees every read and write of it. It can therefore undo a command,
 * checksum its writes, wake the watches that it affects, and keep a save's view of the state. See
 * docs/decisions/0071-transactions.md.
 *
 * The state consists of cells, and a *call* of a handler reaches them through views:
 * - Objects, arrays, maps and sets have views that change their cells in place, and log an undo.
 * - A date or a binary value is copied when a call reaches it, and compared at the commit.
 * - A new object that a call stores gets an empty cell, and stays its own view until the commit
 *   copies its contents. The state thus holds nothing that other code can reach.
 * - A query gets the frozen data of a small object without cells, which is faster than a view.
 */
import { RslError } from '@rsl/core';
import { chargeSteps, countObject, stepCosts, withoutSteps } from '../guards/steps.ts';
import { keyLengthMax, longNameProblem, startsWithDigit } from '../values/argument-limits.ts';
import { type Contents, hole, readContents } from '../values/contents.ts';
import { binaryTypes, type ObjectType, typeOf } from '../values/object-types.ts';
import { tags } from '../values/tokens.ts';
import { addProperty, createStateArray, createStateObject } from '../values/value-reader.ts';
import { ArrayView } from './array-view.ts';
import { CallMeter, costBytes } from './call-meter.ts';
import { Cell, cellFlags, createTable, type Fields, toKey } from './cell.ts';
import { mix, mixLeaf, mixPrimitive } from './checksum.ts';
import { CollectionView } from './collection-view.ts';
import { ObjectView } from './object-view.ts';
import { bytesOf, hasItems, Originals } from './originals.ts';
import type { ReadSets } from './read-sets.ts';
import { OpenSaves } from './save-source.ts';
import type { Table } from './table.ts';
import type { Transactions } from './transactions.ts';
import { allKeys, EntryKey, UnsupportedValueError, View, viewOf, type ViewOwner } from './view.ts';

/** The first write after a query copies frozen data, so only a small object is frozen. */
const frozenFieldsMax = 32;
/** The view of a map or a set takes microseconds to create, so that of a large one is kept. */
const keptViewEntriesMin = 64;
/** Views keep alive what later calls replace or undo, so a slot drops them after this much. */
const retainedBytesMax = 8 * 1024 * 1024;

export class Tracker implements Transactions, ViewOwner {
  readonly saves = new OpenSaves();
  readonly undoSteps: (() => void)[] = [];
  readonly commitSteps: (() => void)[] = [];
  readonly #readSets: ReadSets;
  readonly #meter = new CallMeter();
  readonly #originals = new Originals(this.#meter);
  #root: Cell;
  #mode: 'idle' | 'read' | 'write' = 'idle';
  #isPeeking = false;
  /** The number of the current or the latest call. */
  #call = 1;
  #checksum = 0;
  /** The views that were reached since the last `#dropViews`; see `Cell.viewIndex`. */
  #views: View[] = [];
  /** The views of this call that are copies, by their values, in the order of their creation. */
  #copies: Map<object, View> | undefined;
  #newCellCount = 0;
  /** Covers the changed dates and binary values. A sum, because mere reads decide their order. */
  #leavesChecksum = 0;

  /** Copies `state`. Throws RSL_UNSUPPORTED_VALUE. */
  constructor(state: object, readSets: ReadSets) {
    this.#readSets = readSets;
    this.#root = this.#copyState(state);
  }

  get root(): Cell {
    return this.#root;
  }

  /** Replaces the state with the cell that a load has built, or with a copy of an object. */
  replace(state: object): void {
    this.#root = state instanceof Cell ? state : this.#copyState(state);
    this.#readSets.onReplaced();
  }

  #copyState(state: object): Cell {
    this.#startCall('write', Infinity);
    try {
      const cell = this.#createCell(undefined, undefined, state);
      this.commit();
      return cell;
    } finally {
      this.#mode = 'idle';
      this.#dropViews();
    }
  }

  // ---- calls

  #startCall(mode: 'read' | 'write', memoryBytesMax: number): void {
    this.#mode = mode;
    this.#meter.begin(mode, memoryBytesMax);
    this.#call += 1;
    this.#checksum = this.#leavesChecksum = this.#newCellCount = 0;
    this.#copies = undefined;
    // This waits for the next call, because the result of the last one had to be encoded first.
    this.#originals.restore();
  }

  begin(memoryBytesMax: number): object {
    if (this.#meter.retainedBytes > retainedBytesMax) this.#dropViews();
    this.#startCall('write', memoryBytesMax);
    return this.reach(undefined, undefined, this.#root) as object;
  }

  commit(): number {
    this.#meter.check();
    // This loop also visits the new objects that are found in other new objects.
    if (this.#copies !== undefined) for (const view of this.#copies.values()) this.#copyIn(view);
    this.#mode = 'idle';
    const { commitSteps, undoSteps } = this;
    for (let step; (step = commitSteps.pop()) !== undefined; ) step();
    while (undoSteps.length > 0) undoSteps.pop();
    return this.#checksum ^ this.#leavesChecksum;
  }

  rollBack(): void {
    this.#mode = 'idle';
    for (let step; (step = this.undoSteps.pop()) !== undefined; ) step();
    this.commitSteps.length = 0;
  }

  read<T>(query: (state: object) => T, memoryBytesMax: number): T {
    // Application code may look at the state in the middle of a call.
    if (this.#mode !== 'idle') return query(this.reach(undefined, undefined, this.#root) as object);
    this.#startCall('read', memoryBytesMax);
    try {
      return query(this.reach(undefined, undefined, this.#root) as object);
    } finally {
      this.#mode = 'idle';
      this.#dropViews();
      this.#meter.check();
    }
  }

  /** Leaves no trace, so a replica that prints a view commits what the others do. */
  peek<T>(read: () => T): T {
    const wasPeeking = this.#isPeeking;
    const viewCount = this.#views.length;
    const { freeBytes, retainedBytes } = this.#meter;
    this.#isPeeking = true;
    try {
      return withoutSteps(read);
    } finally {
      this.#isPeeking = wasPeeking;
      this.#meter.freeBytes = freeBytes;
      this.#meter.retainedBytes = retainedBytes;
      for (const view of this.#views.splice(viewCount)) {
        this.#copies?.delete(view.value);
        detach(view);
      }
    }
  }

  endSlot(): void {
    this.#dropViews();
  }

  #dropViews(): void {
    for (const view of this.#views) detach(view);
    this.#views = [];
    this.#meter.retainedBytes = 0;
    this.#copies = undefined;
    this.#originals.restore();
    this.#call += 1;
  }

  // ---- reads

  onRead(view: View, key: unknown): void {
    chargeSteps(stepCosts.read);
    this.#readSets.recording?.onRead(view, key);
  }

  reach(parent: View | undefined, key: unknown, item: unknown): unknown {
    const isKept = parent !== undefined && parent.call !== this.#call;
    if (isKept && this.#mode !== 'idle' && !this.#isPeeking) this.#checkMayWrite(parent);
    const cell = item as Cell;
    let view = this.#viewOf(cell);
    if (view?.call === this.#call) return view.value;
    const isNew = view === undefined || (view.isCopy && this.#copies?.get(view.value) !== view);
    if (view === undefined && parent !== undefined && this.#mayReceiveData(cell)) return cell.data;
    const isCollection = cell.tag === tags.map || cell.tag === tags.set;
    // Between calls, only a committed result or a kept part of the state is read.
    if (this.#mode !== 'idle')
      this.#meter.add(isCollection ? costBytes.collection : costBytes.object);
    if (view === undefined || isNew) view = this.#addView(this.#createView(cell));
    view.parent = parent;
    view.key = key;
    if (view.isCopy) this.onRead(view, allKeys);
    // Logging the state must not change the path by which the checksum knows a shared object.
    if (this.#isPeeking && this.#mode === 'write') return view.value;
    view.call = this.#call;
    view.onReached();
    countObject();
    if (this.#mode === 'read') return view.value;
    updateId(view, parent?.id, parent?.originalKeyOf(key));
    const field = parent?.parent === undefined ? key : parent.field;
    const isUnderOneField = !cell.has(cellFlags.shared) && typeof field === 'string';
    view.field = isUnderOneField && this.#root.tag >= tags.object ? field : allKeys;
    return view.value;
  }

  #viewOf(cell: Cell): View | undefined {
    const views = this.#views;
    const view = cell.viewIndex < views.length ? views[cell.viewIndex] : undefined;
    return view?.cell === cell ? view : undefined;
  }

  #addView(view: View): View {
    const views = this.#views;
    view.cell.viewIndex = views.length;
    views[views.length] = view; // V8 does not inline `push` here.
    return view;
  }

  idOf(cell: Cell): number {
    return this.#viewOf(cell)?.id ?? 0;
  }

  frozenDataOf(parent: View, item: unknown): unknown {
    if (!(item instanceof Cell) || this.#viewOf(item) !== undefined) return undefined;
    return parent.call === this.#call && this.#mayReceiveData(item) ? item.data : undefined;
  }

  #mayReceiveData(cell: Cell): boolean {
    if (this.#mode !== 'read' || cell.tag !== tags.object || cell.has(cellFlags.neverFrozen))
      return false;
    // A read of the data itself is not recorded.
    if (this.#readSets.recording?.isCoarsened === false) return false;
    if (cell.has(cellFlags.frozen)) return true;
    const data = cell.data as Fields;
    const keys = Object.keys(data);
    // Integer keys come first. A copy of `{ 1000: 0 }` would hold an array of 12 KB.
    const isSmall =
      keys.length <= frozenFieldsMax &&
      !startsWithDigit(keys[0] ?? '') &&
      !keys.some((key) => data[key] instanceof Cell);
    if (isSmall) Object.freeze(data);
    cell.bits |= isSmall ? cellFlags.frozen : cellFlags.neverFrozen;
    return isSmall;
  }

  #createView(cell: Cell): View {
    const { data, tag } = cell;
    if (tag >= tags.object) return new ObjectView(this, cell);
    if (tag === tags.array) return new ArrayView(this, cell);
    if (tag > tags.array)
      return ((data as Table).keptView as View | undefined) ?? new CollectionView(this, cell);
    if (tag === tags.date) return this.#addCopy(cell, new Date(data as number));
    const { name } = typeOf(data as object) as ObjectType;
    return this.#addCopy(cell, this.#toBinary(name, bytesOf(data as object).slice()));
  }

  #addCopy(cell: Cell, value: object): View {
    const view = new View(this, cell, value);
    (this.#copies ??= new Map()).set(value, view);
    return view;
  }

  lookUp(value: unknown): unknown {
    if (typeof value !== 'object' || value === null) return value;
    const view = this.#copies?.get(value) ?? viewOf(value);
    return view?.owner === this ? view.cell : value;
  }

  // ---- writes

  beginWrite(view: View, key: unknown): void {
    this.#announceWrite(view, key);
    this.#checksum = mix(this.#checksum, view.id);
    if (key !== allKeys) this.addToChecksum(key);
  }

  chargeUndoItems(count: number): void {
    this.#meter.add(count * costBytes.item);
  }

  #announceWrite(view: View, key: unknown): void {
    this.#checkMayWrite(view);
    this.#meter.add(costBytes.write);
    this.saves.preserve(view.cell);
    this.#readSets.onWrite(view, key);
  }

  #checkMayWrite(view: View): void {
    if (this.#mode === 'write' && view.call === this.#call) return;
    const message =
      this.#mode === 'read' && view.call === this.#call
        ? `cannot change ${view.pathOf()}, because only commands and hooks may change the state`
        : 'cannot use a part of the state that an earlier call has kept; get it from `state` again';
    throw new RslError('RSL_INVALID_MACHINE', message);
  }

  addToChecksum(item: unknown): void {
    this.#checksum =
      item instanceof Cell
        ? mix(mix(this.#checksum, 0), this.idOf(item))
        : mixPrimitive(this.#checksum, item);
  }

  prepare(parent: View, key: unknown, value: unknown): unknown {
    const item = this.#toItem(parent, key, value);
    if (item instanceof Cell && item.data === undefined) this.#originals.keep(value as object);
    return item;
  }

  #toItem(parent: View, key: unknown, value: unknown): unknown {
    if (typeof value === 'function' || typeof value === 'symbol')
      parent.refuse(` is a ${typeof value}`, key);
    if (typeof value !== 'object' || value === null) return value;
    this.#checkMayWrite(parent);
    const view = this.#copies?.get(value) ?? viewOf(value);
    if (view?.owner !== this) return this.#createCell(parent, key, value);
    this.#checkMayWrite(view);
    view.cell.bits |= cellFlags.shared;
    return view.cell;
  }

  #createCell(parent: View | undefined, key: unknown, value: object): Cell {
    const type = typeOf(value);
    if (typeof type === 'string')
      throw new UnsupportedValueError((parent?.pathOf(key) ?? 'state') + type);
    this.#meter.add(costBytes.object);
    const cell = new Cell(type.tag, undefined);
    cell.generation = this.saves.generation;
    const view = this.#addView(this.#addCopy(cell, value));
    view.call = this.#call;
    view.parent = parent;
    view.key = key;
    view.id = this.#newCellCount += 1;
    return cell;
  }

  /** Copies a new object, or a changed date or binary value, into its cell. */
  #copyIn(view: View): void {
    const { cell } = view;
    const contents = readContents(view.value);
    const { items, name, problem, tag } = contents;
    if (problem !== undefined) view.refuse(problem);
    if (tag !== cell.tag) view.refuse(' has got another prototype');
    this.#originals.forgetIfEqual(view.value, contents);
    const old = cell.data;
    if (old === undefined) {
      this.#checksum = mix(mix(this.#checksum, tag), items.length);
      if (tag >= tags.array) return void (cell.data = this.#createData(view, contents));
      this.#checksum = mixLeaf(this.#checksum, name, items[0]);
    } else {
      if (hasItems(contents, [tag === tags.date ? old : bytesOf(old as object)])) return;
      this.#announceWrite(view, allKeys);
      this.undoSteps.push(() => void (cell.data = old));
      this.#leavesChecksum = (this.#leavesChecksum + mixLeaf(view.id, name, items[0])) | 0;
    }
    cell.data = tag === tags.date ? items[0] : this.#toBinary(name, items[0] as Uint8Array);
  }

  /** `bytes` must be a copy that fills its buffer. */
  #toBinary(name: string, bytes: Uint8Array): object {
    this.#meter.retainedBytes += bytes.length;
    return binaryTypes.get(name)?.(bytes.buffer as ArrayBuffer) as object;
  }

  #createData(view: View, { items, tag }: Contents): object {
    const copy = (key: unknown, value: unknown): unknown => {
      if (typeof value === 'string') this.#meter.retainedBytes += value.length;
      const item = value === hole ? hole : this.#toItem(view, key, value);
      this.addToChecksum(item);
      return item;
    };
    if (tag === tags.array) {
      const array = createStateArray(items.length);
      items.forEach((value, i) => {
        const item = copy(i, value);
        if (item === hole) array.length = Math.max(array.length, i + 1);
        else array[i] = item;
      });
      return array;
    }
    if (tag < tags.object) {
      const table = createTable(tag);
      for (let i = 0; i < items.length; i += table.width) {
        const key = toKey(copy(newKey, items[i]));
        table.set(key, tag === tags.map ? copy(key, items[i + 1]) : undefined);
      }
      return table;
    }
    const fields = tag === tags.object ? createStateObject(items.length) : Object.create(null);
    const container = { target: fields as object, indexCount: 0 };
    for (let i = 0; i < items.length; i += 2) {
      if ((items[i] as string).length > keyLengthMax) view.refuse(longNameProblem);
      this.addToChecksum(items[i]);
      addProperty(container, items[i] as string, copy(items[i], items[i + 1]));
    }
    return container.target;
  }
}

const newKey = new EntryKey('keys', 0);

/** Keeps a dropped view from holding others alive. */
function detach(view: View): void {
  view.parent = view.key = undefined;
  view.field = allKeys;
  if (view instanceof CollectionView)
    view.table.keptView = view.table.size < keptViewEntriesMin ? undefined : view;
}

/** Successive calls mostly reach a view by the same path, whose key need not be hashed again. */
function updateId(view: View, parentId: number | undefined, key: unknown): void {
  if (typeof key === 'string' && key === view.idKey && parentId === view.idOfParent) return;
  view.id = parentId === undefined ? 0 : mixKey(parentId, key);
  view.idOfParent = parentId;
  view.idKey = key;
}

const mixKey = (id: number, key: unknown): number =>
  key instanceof EntryKey
    ? mix(mix(id, key.part === 'keys' ? -1 : -2), key.number)
    : mix(mixPrimitive(id, key), 0);
