/**
 * Lists the paths that each call changes in a state in memory. It notes the writes while a handler
 * runs, and finds their paths after the commit. Only a reader of the history has one.
 */
import type { Cell } from '../state/cell.ts';
import type { Tracker, WriteListener } from '../state/tracker.ts';
import { keyList, type View } from '../state/view.ts';
import { isObject } from '../values/contents.ts';
import { tags } from '../values/tokens.ts';
import { CellHolders, pathLengthMax } from './cell-holders.ts';
import { withoutCovered } from './covered-paths.ts';
import { absent, copyItem, findPaths, itemAt, type Path } from './stored-values.ts';

/** In place of a key: all of a cell. */
const whole = Symbol('whole');

interface Write {
  readonly view: View;
  readonly key: unknown;
  /** True if all elements of the array from the index `key` on are new. */
  readonly isAppend: boolean;
}

export class ChangeRecorder implements WriteListener {
  readonly #tracker: Tracker;
  readonly #holders: CellHolders;
  #writes: Write[] = [];
  /** The objects that the call has stored. */
  #places: { readonly cell: Cell; readonly holder: View; readonly key: unknown }[] = [];
  #hasPlacedShared = false;
  /** These three spare `endCall` from repeating its work for each write. */
  #sharedPaths: Map<Cell, ReturnType<CellHolders['pathsTo']>> | undefined;
  #appendedArrays: Set<View> | undefined;
  #deepViews: Set<View> | undefined;

  constructor(tracker: Tracker) {
    this.#tracker = tracker;
    this.#holders = new CellHolders(tracker.root);
    tracker.listener = this;
  }

  onChange(view: View, key: unknown, spliceStart: number | undefined): void {
    const { data, tag } = view.cell;
    const isAppend = spliceStart !== undefined && spliceStart >= (data as unknown[]).length;
    // Except in an array, the key that is added or removed is reported too.
    if (key === keyList && tag !== tags.array) return;
    const step = typeof key === 'symbol' || isObject(key) ? whole : key;
    this.#writes.push({ view, key: isAppend ? spliceStart : step, isAppend });
  }

  onPlaced(view: View, holder: View, key: unknown): void {
    const { cell } = view;
    this.#places.push({ cell, holder, key });
    if (!cell.isShared) return;
    this.#hasPlacedShared = true;
    // The route may change later in the call; see logger-reads.ts.
    if (cell.data !== undefined) this.#holders.addRoute(view);
  }

  /**
   * Returns the paths that have changed since the previous call of this method. A `migration` may
   * consist of several transactions, and may replace the state.
   */
  endCall(outcome: 'committed' | 'migrated' | 'undone'): Path[] {
    const holders = this.#holders;
    const { root } = this.#tracker;
    const isReplaced = root !== holders.root;
    if (isReplaced || holders.isRebuildDue || (outcome === 'migrated' && this.#hasPlacedShared))
      holders.rebuild(root);
    else if (outcome !== 'undone' && this.#hasPlacedShared)
      for (const { cell, holder, key } of this.#places.reverse())
        holders.addPlace(cell, holder, key);
    const paths: Path[] = [];
    if (outcome !== 'undone' && isReplaced) paths.push([]);
    else if (outcome !== 'undone') for (const write of this.#writes) this.#addWrite(write, paths);
    if (this.#writes.length > 0) this.#writes = [];
    if (this.#places.length > 0) this.#places = [];
    this.#hasPlacedShared = false;
    this.#sharedPaths = this.#appendedArrays = this.#deepViews = undefined;
    return withoutCovered(paths);
  }

  #addWrite({ isAppend, key, view }: Write, paths: Path[]): void {
    const { data, tag } = view.cell;
    if (tag !== tags.array || key === whole) return this.#addPaths(view, key, paths);
    // A path cannot describe a hole, or that an array has become shorter.
    const array = data as unknown[];
    if (!isAppend) return this.#addPaths(view, (key as number) in array ? key : whole, paths);
    if ((this.#appendedArrays ??= new Set()).has(view)) return;
    this.#appendedArrays.add(view);
    for (let i = key as number; i < array.length; i += 1) {
      if (!(i in array)) return this.#addPaths(view, whole, paths);
      this.#addPaths(view, i, paths);
    }
  }

  /** An unshared cell has one holder, so the handler's route is exact up to a shared cell. */
  #addPaths(written: View, key: unknown, paths: Path[]): void {
    const steps = key === whole ? [] : [key];
    let view = written;
    for (let depth = 0; view.parent !== undefined && !view.cell.isShared; depth += 1) {
      if (depth >= pathLengthMax && this.#isListedAsDeep(written, view)) return;
      if (isObject(view.key)) steps.length = 0;
      else steps.push(view.key);
      view = view.parent;
    }
    steps.reverse();
    if (steps.length > pathLengthMax) steps.length = pathLengthMax;
    if (!view.cell.isShared) return void paths.push(steps);
    let shared = (this.#sharedPaths ??= new Map()).get(view.cell);
    if (shared === undefined) {
      this.#holders.addRoute(view);
      this.#sharedPaths.set(view.cell, (shared = this.#holders.pathsTo(view.cell)));
      for (const path of shared.coarse) paths.push(path);
    }
    for (const path of shared.exact) paths.push([...path, ...steps]);
  }

  /** Keeps the writes along a linked list from taking quadratic time. */
  #isListedAsDeep(written: View, ancestor: View): boolean {
    const listed = (this.#deepViews ??= new Set());
    if (listed.has(ancestor)) return true;
    listed.add(written);
    return false;
  }

  /** Returns the existing paths whose keys read as `texts`, such as 42 and "42". */
  find(texts: readonly string[]): Path[] {
    return findPaths(this.#tracker.root, texts);
  }

  has(path: Path): boolean {
    return this.#find(path) !== absent;
  }

  /** Returns a deep copy, or `absent`, or `tooLarge` if it would have over `itemsMax` items. */
  copy(path: Path, itemsMax?: number): unknown {
    return copyItem(this.#find(path), itemsMax);
  }

  #find(path: Path): unknown {
    let item: unknown = this.#tracker.root;
    for (const key of path) item = itemAt(item, key);
    return item;
  }
}
