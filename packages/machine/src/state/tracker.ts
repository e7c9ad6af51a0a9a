/**
 * Owns a state in memory, and sees every read and write of it. It can therefore undo a command,
 * checksum its writes, wake the watches that it affects, and keep a save's view of the state. See
 * docs/decisions/transactions.md.
 *
 * The state consists of cells, and each *call* of a handler gets its own views of them:
 * - Objects, arrays, maps and sets have views that change their cells in place, and log an undo.
 * - A date or a binary value is copied when a call reaches it, and compared at the commit.
 * - A new object that a call stores gets an empty cell, and stays its own view. The commit copies
 *   its contents if it is still stored. The state thus holds nothing that other code can reach.
 */
import { RslError } from '@rsl/core';
import { chargeSteps, countObject, stepCosts, withoutSteps } from '../guards/early-steps.ts';
import { longNameProblem, propertyNameLengthMax } from '../values/argument-limits.ts';
import { type Contents, hole, isObject, readContents } from '../values/contents.ts';
import { binaryTypes, type ObjectType, typeOf } from '../values/object-types.ts';
import { tags } from '../values/tokens.ts';
import { addProperty, createStateArray, createStateObject } from '../values/value-reader.ts';
import { ArrayView, forgetIndexedArrays } from './array-view.ts';
import { CallMeter, costBytes, costOfItems, costOfView } from './call-meter.ts';
import { Cell, createTable } from './cell.ts';
import { mix, mixLeaf, mixPlaced, mixPrimitive } from './checksum.ts';
import { CollectionView } from './collections/collection-view.ts';
import { DeferredViews } from './deferred-views.ts';
import { bytesOf, Draft, Drafts, hasItems } from './drafts.ts';
import { LoggerReads } from './logger-reads.ts';
import { ObjectView } from './object-view.ts';
import type { ReadSets } from './read-sets.ts';
import { RowCache } from './row-cache.ts';
import { OpenSaves } from './save-source.ts';
import type { Scan } from './scan.ts';
import { shareIfShort } from './short-strings.ts';
import type { Transactions } from './transactions.ts';
import { running } from './view-rules.ts';
import {
  allKeys,
  EntryKey,
  UnsupportedValueError,
  type View,
  viewOf,
  type ViewOwner,
} from './view.ts';

/** Follows the writes of a state, including those that are undone later. */
export interface WriteListener {
  /** Precedes the change; see `ViewOwner.onChange`. */
  onChange(view: View, key: unknown, spliceStart: number | undefined): void;
  /** The object of `view` is stored at `key` of `holder`. */
  onPlaced(view: View, holder: View, key: unknown): void;
}

/** A command that reaches this many items of one parent in a row is taken to be in a loop. */
const siblingsBeforeDeferring = 128;

export class Tracker implements Transactions, ViewOwner {
  readonly saves = new OpenSaves();
  readonly undoSteps: (() => void)[] = [];
  readonly commitSteps: (() => void)[] = [];
  readonly #meter = new CallMeter();
  readonly #rows = new RowCache();
  /** Defined while a query runs that may get frozen copies in place of views. */
  #scan: Scan | undefined;
  writeCount = 0;
  /** Set only while the history is read. */
  listener: WriteListener | undefined;
  readonly #readSets: ReadSets;
  #root: Cell;
  #mode: 'idle' | 'read' | 'write' = 'idle';
  #isPeeking = false;
  /** True while new objects are read, which can run a getter or a proxy of the application. */
  #isReadingDrafts = false;
  #checksum = 0;
  /** The views of the current or the latest call; see `Cell.viewIndex`. */
  #views: View[] = [];
  /** Where `#findView` looks first. */
  #nextViewIndex = 0;
  /** How many views at the end of `#views` have the same parent. */
  #siblingCount = 0;
  /** That parent, if the call is taken to be in a loop over it. */
  #loopParent: View | undefined;
  #deferred: DeferredViews | undefined;
  #drafts: Drafts | undefined;
  /** By how much the call has changed the number of places that hold a stored binary value. */
  #placeChanges: Map<Cell, number> | undefined;
  #loggerReads: LoggerReads | undefined;
  /** The view whose keys were listed last. */
  #listedView: View | undefined;
  /** Starts the list of the call's views of maps and sets, which the commit checks. */
  #lastCollection: CollectionView | undefined;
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
    this.#rows.drop();
    this.#readSets.onReplaced();
  }

  #copyState(state: object): Cell {
    this.#startCall('write', Infinity);
    try {
      const cell = this.#place(this.#createNew(undefined, undefined, state));
      this.commit();
      return cell;
    } finally {
      this.#mode = 'idle';
      this.#dropViews();
    }
  }

  // ---- calls

  #startCall(mode: 'read' | 'write', memoryBytesMax: number): void {
    this.#dropViews();
    running.rules = 'imported'; // A copy sets its own.
    this.#mode = mode;
    this.#isReadingDrafts = false;
    this.#meter.begin(mode, memoryBytesMax);
    this.#checksum = this.#leavesChecksum = this.#newCellCount = this.writeCount = 0;
  }

  begin(memoryBytesMax: number): object {
    this.#startCall('write', memoryBytesMax);
    return this.reach(undefined, undefined, this.#root);
  }

  commit(): number {
    this.#meter.check();
    if (running.rules !== 'earlier-copy')
      for (let view = this.#lastCollection; view !== undefined; view = view.previous)
        view.checkNativeEntries();
    if (this.#drafts !== undefined) this.#copyAllIn(this.#drafts.all);
    this.#mode = 'idle';
    const { commitSteps, undoSteps } = this;
    for (let step; (step = commitSteps.pop()) !== undefined;) step();
    while (undoSteps.length > 0) undoSteps.pop();
    return this.#checksum ^ this.#leavesChecksum;
  }

  rollBack(): void {
    this.#mode = 'idle';
    for (let step; (step = this.undoSteps.pop()) !== undefined;) step();
    this.commitSteps.length = 0;
  }

  read<T>(query: (state: object) => T, memoryBytesMax: number, scan?: Scan): T {
    // Application code may look at the state in the middle of a call.
    if (this.#mode !== 'idle') return query(this.reach(undefined, undefined, this.#root));
    this.#startCall('read', memoryBytesMax);
    this.#scan = scan;
    try {
      return query(this.reach(undefined, undefined, this.#root));
    } finally {
      this.#mode = 'idle';
      this.#dropViews();
      this.#meter.check();
    }
  }

  endInterruptedRead(): void {
    this.#mode = 'idle';
    this.#isPeeking = false;
    this.#dropViews();
  }

  /** Leaves no trace, so a replica that prints a view commits what the others do. */
  peek<T>(read: () => T): T {
    const wasPeeking = this.#isPeeking;
    const viewCount = this.#views.length;
    const draftCount = this.#drafts?.all.length ?? 0;
    const { freeBytes } = this.#meter;
    const lastCollection = this.#lastCollection;
    this.#isPeeking = true;
    try {
      return withoutSteps(read);
    } finally {
      this.#isPeeking = wasPeeking;
      this.#meter.freeBytes = freeBytes;
      this.#views.length = viewCount;
      this.#lastCollection = lastCollection;
      this.#drafts?.truncate(draftCount);
    }
  }

  endSlot(): void {
    this.#dropViews();
  }

  #dropViews(): void {
    this.#drafts?.restoreOriginals(); // It can run a getter, which can create views.
    this.#views = [];
    this.#scan = undefined;
    this.#deferred = this.#loopParent = this.#placeChanges = undefined;
    forgetIndexedArrays();
    this.#drafts = this.#loggerReads = this.#listedView = this.#lastCollection = undefined;
  }

  // ---- reads

  get isRecording(): boolean {
    return this.#readSets.recording !== undefined;
  }

  get isInQuery(): boolean {
    return this.#mode === 'read';
  }

  onRead(view: View, key: unknown): void {
    chargeSteps(stepCosts.stateRead);
    this.#readSets.recording?.onRead(view, key);
    if (this.#scan !== undefined && key === allKeys) this.#scan.onLoop(view.cell);
  }

  reach(parent: View | undefined, key: unknown, cell: Cell): object {
    if (parent !== undefined && parent === this.#loopParent && this.#mayDefer(cell))
      return this.#reachInLoop(parent, key, cell);
    const scan = this.#scan;
    if (scan === undefined || parent === undefined || !scan.pollStart())
      return this.#reachView(parent, key, cell);
    const mayBeRow = this.#viewOf(cell) === undefined && this.#isCurrent(parent);
    return (mayBeRow && scan.rowOf(cell, this.#rows)) || this.#reachView(parent, key, cell);
  }

  cachedRowOf(cell: Cell): object | undefined {
    return this.#viewOf(cell) === undefined ? this.#scan?.cachedRowOf(cell, this.#rows) : undefined;
  }

  #reachView(parent: View | undefined, key: unknown, cell: Cell): object {
    const isInCall = this.#mode !== 'idle';
    if (parent !== undefined && !this.#isCurrent(parent) && isInCall && !this.#isPeeking)
      throw keptViewError();
    if (this.#loggerReads !== undefined && parent !== undefined && isInCall && !this.#isPeeking)
      return this.#reachAfterScan(this.#loggerReads, parent, key, cell);
    const known = this.#valueOf(cell);
    if (known !== undefined) return known;
    if (isInCall) this.#meter.add(costOfView(cell.tag));
    return this.#reachFirst(parent, key, cell).value;
  }

  #reachInLoop(parent: View, key: unknown, cell: Cell): object {
    const known = this.#valueOf(cell);
    if (known !== undefined) return known;
    this.#meter.add(costBytes.object);
    countObject();
    this.#deferred ??= new DeferredViews(this.#onViewNeeded);
    return this.#deferred.add(parent, key, cell, idAt(parent, key));
  }

  /** Deferring would only slow down a loop that needs the view of each row, as to change it. */
  readonly #onViewNeeded = (): void => {
    this.#siblingCount = 0;
    this.#loopParent = undefined;
  };

  #mayDefer(cell: Cell): boolean {
    const isHandlerReading = !this.#isPeeking && this.#loggerReads === undefined;
    return this.#mode === 'write' && isHandlerReading && cell.tag >= tags.object;
  }

  /** Returns what the call has got for `cell`, without creating a deferred view. */
  #valueOf(cell: Cell): object | undefined {
    return cell.viewIndex < 0 ? this.#deferred?.proxyOf(cell) : this.#viewOf(cell)?.value;
  }

  #reachFirst(parent: View | undefined, key: unknown, cell: Cell): View {
    const { tag } = cell;
    countObject();
    const view = tag >= tags.object ? new ObjectView(this, cell) : this.#createView(cell);
    if (parent !== undefined && this.#mode === 'write') view.id = idAt(parent, key);
    this.#addView(view, parent, key);
    if (tag < tags.array) this.onRead(view, allKeys);
    return view;
  }

  #reachAfterScan(reads: LoggerReads, parent: View, key: unknown, cell: Cell): object {
    const known = this.#viewOf(cell);
    if (known !== undefined && !reads.provisional.has(known)) return known.value;
    const bytes = costOfView(cell.tag);
    if (reads.pollReader(parent)) {
      if (known !== undefined) return known.value;
      this.#meter.checkRoomFor(reads.bytes + bytes);
      const view = this.#reachFirst(parent, key, cell);
      reads.provisional.add(view);
      reads.bytes += bytes;
      return view.value;
    }
    this.#meter.add(bytes);
    if (known === undefined) return this.#reachFirst(parent, key, cell).value;
    reads.provisional.delete(known);
    reads.bytes -= bytes;
    known.id = idAt(parent, key);
    known.parent = parent;
    known.key = key;
    return known.value;
  }

  onToJsonRead(view: View): void {
    this.#onScan(view, /* awaitsKeys */ true);
  }

  onKeysListed(view: View): void {
    this.#listedView = view;
    this.#loggerReads?.onKeysListed(view);
  }

  /** Of the ways to list keys, only `for…in` reads the prototype next. */
  onPrototypeRead(view: View): void {
    if (this.#listedView === view) this.#onScan(view, /* awaitsKeys */ false);
  }

  #onScan(view: View, awaitsKeys: boolean): void {
    if (this.#mode === 'write' && running.rules === 'copy' && !this.#isPeeking)
      (this.#loggerReads ??= new LoggerReads()).onScan(view, awaitsKeys);
  }

  #viewOf(cell: Cell): View | undefined {
    if (cell.viewIndex < 0) return this.#deferred?.viewOf(cell);
    const views = this.#views;
    const view = cell.viewIndex < views.length ? views[cell.viewIndex] : undefined;
    return view?.cell === cell ? view : undefined;
  }

  #isCurrent(view: View): boolean {
    const { viewIndex } = view.cell;
    if (viewIndex < 0) return this.#deferred?.viewOf(view.cell) === view;
    return viewIndex < this.#views.length && this.#views[viewIndex] === view;
  }

  #addView(view: View, parent: View | undefined, key: unknown): void {
    const views = this.#views;
    const isSibling = views.length > 0 && (views[views.length - 1] as View).parent === parent;
    this.#siblingCount = isSibling ? this.#siblingCount + 1 : 1;
    const isLoop = this.#siblingCount >= siblingsBeforeDeferring && !this.#isPeeking;
    this.#loopParent = isLoop ? parent : undefined;
    view.parent = parent;
    view.key = key;
    view.cell.viewIndex = views.length;
    views[views.length] = view; // V8 does not inline `push` here.
  }

  idOf(cell: Cell): number {
    return this.#deferred?.idOf(cell) ?? this.#viewOf(cell)?.id ?? 0;
  }

  #createView(cell: Cell): View {
    const { data, tag } = cell;
    if (tag === tags.array) return new ArrayView(this, cell);
    if (tag > tags.array)
      return (this.#lastCollection = new CollectionView(this, cell, this.#lastCollection));
    if (tag === tags.date) return this.#createDraft(cell, new Date(data as number));
    const { name } = typeOf(data as object) as ObjectType;
    return this.#createDraft(cell, toBinary(name, bytesOf(data as object).slice()));
  }

  #createDraft(cell: Cell, value: object): Draft {
    return (this.#drafts ??= new Drafts()).add(new Draft(this, cell, value));
  }

  /** Objects are mostly stored in the order in which they were reached, as in `[...rows, row]`. */
  #findView(value: object): View | undefined {
    const index = this.#nextViewIndex;
    const next = index < this.#views.length ? this.#views[index] : undefined;
    if (next === undefined || next.value !== value) return this.#searchView(value);
    this.#nextViewIndex = index + 1;
    return next;
  }

  #searchView(value: object): View | undefined {
    const view = this.#drafts?.find(value) ?? viewOf(value);
    if (view?.owner !== this) return undefined;
    if (view.cell.viewIndex < 0) this.#deferred?.continueAfter(view.cell);
    else this.#nextViewIndex = view.cell.viewIndex + 1;
    return view;
  }

  lookUp(value: unknown): unknown {
    if (!isObject(value)) return value;
    const cell = this.#findCell(value);
    if (cell === undefined) this.#scan?.checkKey(value);
    return cell ?? value;
  }

  #findCell(value: object): Cell | undefined {
    return this.#deferred?.findNext(value) ?? this.#findView(value)?.cell;
  }

  // ---- writes

  beginWrite(view: View, key: unknown, bytes: number = costBytes.write): void {
    this.#checkMayWrite(view);
    this.#announceWrite(view, bytes);
    this.#checksum = mix(this.#checksum, view.id);
    if (key !== allKeys) this.addToChecksum(key);
  }

  #announceWrite(view: View, bytes: number): void {
    this.#meter.add(bytes);
    this.writeCount += 1;
    this.saves.preserve(view.cell);
    this.#rows.forget(view);
  }

  onChange(view: View, key: unknown, spliceStart?: number): void {
    this.#readSets.onChange(view, key);
    this.listener?.onChange(view, key, spliceStart);
  }

  #checkMayWrite(view: View): void {
    if (this.#mode === 'idle' || !this.#isCurrent(view)) throw keptViewError();
    if (this.#mode === 'read') throw readOnlyError(view);
    if (this.#isReadingDrafts) view.refuse(' cannot be changed by a getter of a stored object');
  }

  addToChecksum(item: unknown): void {
    this.#checksum = isObject(item)
      ? mix(mix(this.#checksum, 0), this.idOf(item as Cell))
      : mixPrimitive(this.#checksum, item);
  }

  prepare(parent: View, key: unknown, value: unknown): unknown {
    if (!isObject(value)) return checkPrimitive(parent, key, value);
    this.#checkMayWrite(parent);
    this.#isReadingDrafts = true;
    try {
      const view =
        this.#findView(value) ?? this.#keepOriginals(this.#createNew(parent, key, value));
      const cell = this.#place(view);
      this.listener?.onPlaced(view, parent, key);
      return cell;
    } finally {
      this.#isReadingDrafts = false;
    }
  }

  onRemoved(item: unknown): void {
    if (!(item instanceof Cell)) return;
    if (item.data === undefined) (this.#viewOf(item) as Draft).placeCount -= 1;
    else if (item.tag === tags.binary) this.#countPlaces(item, -1);
  }

  #countPlaces(cell: Cell, change: number): void {
    const changes = (this.#placeChanges ??= new Map<Cell, number>());
    changes.set(cell, (changes.get(cell) ?? 0) + change);
  }

  /** Notes that one more place holds the cell of `view`, and returns that cell. */
  #place(view: View): Cell {
    const { cell } = view;
    if (!this.#isCurrent(view)) throw keptViewError();
    if (cell.data !== undefined && !cell.isShared) this.#rows.forget(view.parent);
    if (cell.data !== undefined || (view as Draft).placeCount++ > 0) cell.markShared();
    if (cell.data !== undefined && cell.tag === tags.binary) this.#countPlaces(cell, 1);
    return cell;
  }

  #createNew(parent: View | undefined, key: unknown, value: object, type = typeOf(value)): Draft {
    if (typeof type === 'string')
      throw new UnsupportedValueError((parent?.pathOf(key) ?? 'state') + type);
    this.#meter.add(costBytes.newObject);
    const cell = new Cell(type.tag, undefined);
    cell.generation = this.saves.generation;
    const draft = this.#createDraft(cell, value);
    draft.id = this.#newCellCount += 1;
    this.#addView(draft, parent, key);
    return draft;
  }

  /** Notes the contents of `root`, which is the latest draft, and of the new objects in it. */
  #keepOriginals(root: Draft): Draft {
    const { all } = this.#drafts as Drafts;
    for (let next = all.length - 1; next < all.length; next += 1) {
      const draft = all[next] as Draft;
      const contents = draft.keepOriginal();
      if (contents === undefined || contents.tag < tags.array) continue;
      const { items, tag } = contents;
      this.#meter.add(costOfItems(contents));
      for (let i = 0; i < items.length; i += 1) {
        const item = items[i];
        if (!isObject(item)) continue;
        const rowCount = this.#deferred?.findRows(items, i) ?? 0;
        if (rowCount > 0) i += rowCount - 1;
        if (rowCount > 0 || this.#findView(item) !== undefined) continue;
        const type = typeOf(item);
        // The handler may yet replace an object that cannot be stored.
        if (typeof type !== 'string') this.#createNew(draft, keyAt(tag, items, i), item, type);
      }
    }
    return root;
  }

  #copyAllIn(drafts: readonly Draft[]): void {
    this.#isReadingDrafts = true;
    const queue = drafts.filter((draft) => !draft.isNew || draft.placeCount > 0);
    let transferred: Draft[] | undefined;
    for (let i = 0; i < queue.length; i += 1) {
      const draft = queue[i] as Draft;
      if (this.#isTransferred(draft)) (transferred ??= []).push(draft);
      else this.#copyIn(draft, queue);
    }
    // Check again, because one of the new objects may hold such a value.
    for (const draft of transferred ?? [])
      if (!this.#isTransferred(draft)) this.#copyIn(draft, queue);
  }

  /** True if the call has detached and removed a value, as in `row.data = row.data.transfer()`. */
  #isTransferred({ cell, value }: Draft): boolean {
    if ((this.#placeChanges?.get(cell) ?? 0) >= 0 || running.rules === 'earlier-copy') return false;
    return ((ArrayBuffer.isView(value) ? value.buffer : value) as ArrayBuffer).detached;
  }

  /**
   * Copies a new object, or a changed date or binary value, into its cell. Adds the new objects
   * that have no other place to `queue`.
   */
  #copyIn(draft: Draft, queue: Draft[]): void {
    const { cell } = draft;
    const contents = readContents(draft.value);
    const { items, name, problem, tag } = contents;
    if (problem !== undefined) draft.refuse(problem);
    if (tag !== cell.tag) draft.refuse(' has got another prototype');
    draft.forgetOriginalIfEqual(contents);
    const old = cell.data;
    if (old === undefined) {
      this.#checksum = mix(mix(mix(this.#checksum, draft.id), tag), items.length);
      if (tag >= tags.array) this.#replaceWithCells(draft, contents, queue);
      else this.#checksum = mixLeaf(this.#checksum, name, items[0]);
    } else {
      if (hasItems(contents, [tag === tags.date ? old : bytesOf(old as object)])) return;
      this.#announceWrite(draft, costBytes.write);
      this.onChange(draft, allKeys);
      this.undoSteps.push(() => {
        cell.data = old;
      });
      this.#leavesChecksum = (this.#leavesChecksum + mixLeaf(draft.id, name, items[0])) | 0;
    }
    cell.data = createData(draft, contents);
  }

  #replaceWithCells(draft: Draft, { items, tag }: Contents, queue: Draft[]): void {
    // A listener needs the view of each row.
    const deferred = this.listener === undefined ? this.#deferred : undefined;
    let checksum = this.#checksum;
    for (let i = 0; i < items.length; i += 1) {
      const item = items[i];
      const rowCount = deferred !== undefined && isObject(item) ? deferred.findRows(items, i) : 0;
      if (deferred !== undefined && rowCount > 0) {
        this.#rows.forget(deferred.foundParent);
        checksum = deferred.placeRows(items, i, rowCount, checksum);
        i += rowCount - 1;
      } else if (isObject(item)) {
        const view = this.#findView(item) ?? this.#createNew(draft, keyAt(tag, items, i), item);
        const cell = (items[i] = this.#place(view));
        this.listener?.onPlaced(view, draft, keyAt(tag, items, i));
        if (cell.data === undefined && (view as Draft).placeCount === 1) queue.push(view as Draft);
        checksum = mixPlaced(checksum, view.id);
      } else {
        if (typeof item !== 'number' && item !== hole)
          checkPrimitive(draft, keyAt(tag, items, i), item);
        checksum = mixPrimitive(checksum, item);
      }
    }
    this.#checksum = checksum;
  }
}

function checkPrimitive(parent: View, key: unknown, value: unknown): unknown {
  if (typeof value === 'function' || typeof value === 'symbol')
    parent.refuse(` is a ${typeof value}`, key);
  return value;
}

const newKey = new EntryKey('keys', 0);

/** Returns the key of the item at position `i`, for the path in an error. */
function keyAt(tag: number, items: readonly unknown[], i: number): unknown {
  if (tag === tags.array) return i;
  return tag === tags.set || i % 2 === 0 ? newKey : items[i - 1];
}

/** `bytes` must be a copy that fills its buffer. */
const toBinary = (name: string, bytes: Uint8Array): object =>
  binaryTypes.get(name)?.(bytes.buffer as ArrayBuffer) as object;

/** Returns the data of a cell. The items of a container must be primitives or cells. */
function createData(view: View, { items, name, tag }: Contents): unknown {
  if (tag === tags.date) return items[0];
  if (tag === tags.binary) return toBinary(name, items[0] as Uint8Array);
  if (tag === tags.array) {
    if (isObject(items[0]) && !items.includes(hole)) return items;
    const array = createStateArray(items.length);
    if (array.length < items.length) array.length = items.length;
    // No item but `hole` is a symbol.
    for (let i = 0; i < items.length; i += 1) if (typeof items[i] !== 'symbol') array[i] = items[i];
    return array;
  }
  if (tag < tags.object) {
    const table = createTable(tag);
    for (let i = 0; i < items.length; i += table.width)
      table.set(items[i], items[i + table.width - 1]);
    return table;
  }
  const fields = tag === tags.object ? createStateObject(items.length) : Object.create(null);
  const container = { target: fields as object, indexCount: 0 };
  for (let i = 0; i < items.length; i += 2) {
    if ((items[i] as string).length > propertyNameLengthMax) view.refuse(longNameProblem);
    const item = items[i + 1];
    addProperty(
      container,
      items[i] as string,
      typeof item === 'string' ? shareIfShort(item) : item,
    );
  }
  return fields;
}

/** Returns the `View.id` of the item that is now at `key` of `parent`. */
const idAt = (parent: View, key: unknown): number => mixKey(parent.id, parent.originalKeyOf(key));

function mixKey(id: number, key: unknown): number {
  if (typeof key === 'number' && key > 0 && (key | 0) === key) return mix(mix(id, 11), key);
  if (!isObject(key)) return mix(mixPrimitive(id, key), 0);
  const { number, part } = key as EntryKey;
  return mix(mix(id, part === 'keys' ? -1 : -2), number);
}

const keptViewError = (): RslError =>
  new RslError(
    'RSL_INVALID_MACHINE',
    'cannot use a part of the state that an earlier call has kept; get it from `state` again',
  );

const readOnlyError = (view: View): RslError =>
  new RslError(
    'RSL_INVALID_MACHINE',
    `cannot change ${view.pathOf()}, because only commands and hooks may change the state`,
  );
