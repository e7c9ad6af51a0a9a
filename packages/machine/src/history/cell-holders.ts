/**
 * Finds all paths to a *shared* cell, which is an object that the state may hold in several places.
 * A handler's view knows only the route that the handler took, and a cell has no link to its
 * holders. So this class keeps such links, but only for shared cells and their ancestors.
 *
 * A cell that has any links has one for each place that holds it. Links are not removed when their
 * place is, so each is checked before it is used.
 */
import { Cell, type Fields } from '../state/cell.ts';
import { Draft } from '../state/drafts.ts';
import { Table } from '../state/table.ts';
import type { View } from '../state/view.ts';
import { isObject } from '../values/contents.ts';
import { tags } from '../values/tokens.ts';
import { itemAt, type Path } from './stored-values.ts';

/** `key` is an object for an entry whose key is one. In an array, the cell may have moved since. */
interface Link {
  readonly holder: Cell;
  readonly key: unknown;
}

/** A cell through which a path leads to the cell in question. */
interface Ancestor {
  readonly cell: Cell;
  readonly children: { readonly key: unknown; readonly child: Ancestor }[];
  /** Counts the places in reachable ancestors. It stays above 0 in or below a cycle. */
  waiting: number;
  isReachable: boolean;
}

/** A deeper value is listed by its ancestor at this depth. */
export const pathLengthMax = 32;
/** Chains of shared cells multiply the paths. Beyond this surplus, shorter ones are listed. */
const surplusPathsMax = 1_024;
const linksBeforeRebuildMin = 4_096;

export class CellHolders {
  #links = new WeakMap<Cell, Link[]>();
  #root: Cell;
  /** Outdated links keep deleted cells alive, so a rebuild is due after this many new links. */
  #linksUntilRebuild = 0;

  constructor(root: Cell) {
    this.#root = root;
    this.rebuild(root);
  }

  get root(): Cell {
    return this.#root;
  }

  get isRebuildDue(): boolean {
    return this.#linksUntilRebuild < 0;
  }

  /** Replaces all links, in one pass over the state. */
  rebuild(root: Cell): void {
    type Place = { readonly cell: Cell; readonly key: unknown; readonly parent?: Place };
    const links = (this.#links = new WeakMap<Cell, Link[]>([[root, []]]));
    this.#root = root;
    const stack: Place[] = [{ cell: root, key: undefined }];
    let count = 0;
    for (let next; (next = stack.pop()) !== undefined;) {
      const parent = next;
      count += forEachChild(parent.cell, (cell, key) => {
        const isKnown = cell.isShared && links.has(cell);
        if (!isKnown && cell.tag >= tags.array) stack.push({ cell, key, parent });
        if (!cell.isShared) return;
        this.#append(cell, parent.cell, key);
        for (let at = parent; at.parent !== undefined && !links.has(at.cell); at = at.parent)
          this.#append(at.cell, at.parent.cell, at.key);
      });
    }
    this.#linksUntilRebuild = Math.max(linksBeforeRebuildMin, count);
  }

  #append(cell: Cell, holder: Cell, key: unknown): void {
    const links = this.#links.get(cell);
    // An object as a key would keep the views of a call alive.
    const link = { holder, key: isObject(key) ? holder : key };
    if (links === undefined) this.#links.set(cell, [link]);
    else links.push(link);
    this.#linksUntilRebuild -= 1;
  }

  /** Learns the route to a cell that has no links, and so had only one holder before the call. */
  addRoute(start: View): void {
    for (let view = start; !this.#links.has(view.cell);) {
      const { cell, key, parent } = view;
      // A new object has no route. Each of its places is added when it is known.
      const isNew = view instanceof Draft && (cell.tag >= tags.array || parent instanceof Draft);
      if (parent === undefined || isNew) return void this.#links.set(cell, []);
      this.#append(cell, parent.cell, key);
      view = parent;
    }
  }

  /** Call it for each object that a call has stored, latest first, so that holders come last. */
  addPlace(cell: Cell, holder: View, key: unknown): void {
    if (!cell.isShared && !this.#links.has(cell)) return;
    this.#append(cell, holder.cell, key);
    this.addRoute(holder);
  }

  /** Returns the present places of `cell`, and forgets the others. */
  #checkedLinksOf(cell: Cell): readonly Link[] {
    const links = this.#links.get(cell) ?? [];
    const [first] = links;
    if (first === undefined || (links.length === 1 && isAt(cell, first.holder, first.key)))
      return links;
    const keysByHolder = new Map<Cell, unknown[]>();
    for (const { holder, key } of links) {
      const keys = keysByHolder.get(holder);
      if (keys === undefined) keysByHolder.set(holder, [key]);
      else keys.push(key);
    }
    links.length = 0;
    for (const [holder, keys] of keysByHolder)
      for (const key of checkKeys(cell, holder, keys)) links.push({ holder, key });
    return links;
  }

  /**
   * Returns the paths to `cell`. Where those cannot be listed, as in a cycle, `coarse` has the path
   * of an ancestor in their place.
   */
  pathsTo(cell: Cell): { readonly exact: Path[]; readonly coarse: Path[] } {
    const paths = { exact: [] as Path[], coarse: [] as Path[] };
    const { ancestors, linkCount } = this.#findAncestors(cell);
    const root = ancestors.get(this.#root);
    if (root === undefined) return paths;
    this.#dropUnreachable(ancestors, root);
    let level = [{ at: root, path: [] as Path }];
    for (let length = 0, total = 0; level.length > 0; length += 1) {
      for (const { at } of level) total += at.children.length;
      const isLast = length === pathLengthMax || total > 4 * linkCount + surplusPathsMax;
      const next: typeof level = [];
      for (const { at, path } of level) {
        if (at.cell === cell && at.waiting === 0) paths.exact.push(path);
        else if (isLast || at.waiting > 0 || at.children.some(({ key }) => isObject(key)))
          paths.coarse.push(path);
        else
          for (const { child, key } of at.children) next.push({ at: child, path: [...path, key] });
      }
      level = next;
    }
    return paths;
  }

  #findAncestors(start: Cell) {
    const ancestors = new Map<Cell, Ancestor>();
    const add = (cell: Cell): Ancestor => {
      const ancestor = { cell, children: [], waiting: 0, isReachable: false };
      ancestors.set(cell, ancestor);
      return ancestor;
    };
    add(start);
    let linkCount = 0;
    for (const child of ancestors.values()) {
      for (const { holder, key } of this.#checkedLinksOf(child.cell)) {
        (ancestors.get(holder) ?? add(holder)).children.push({ key, child });
        linkCount += 1;
      }
    }
    return { ancestors, linkCount };
  }

  /** Forgets the links to deleted holders, and finds the cycles by a topological sort. */
  #dropUnreachable(ancestors: ReadonlyMap<Cell, Ancestor>, root: Ancestor): void {
    const reachable = [root];
    root.isReachable = true;
    for (const { children } of reachable) {
      for (const { child } of children) {
        child.waiting += 1;
        if (!child.isReachable) reachable.push(child);
        child.isReachable = true;
      }
    }
    const sorted = root.waiting === 0 ? [root] : [];
    for (const { children } of sorted)
      for (const { child } of children) if ((child.waiting -= 1) === 0) sorted.push(child);
    if (reachable.length === ancestors.size) return;
    const isLive = ({ holder }: Link): boolean => ancestors.get(holder)?.isReachable === true;
    for (const { cell } of reachable)
      this.#links.set(cell, this.#links.get(cell)?.filter(isLive) ?? []);
  }
}

const isAt = (cell: Cell, holder: Cell, key: unknown): boolean =>
  !isObject(key) && itemAt(holder, key) === cell;

/** Returns the keys at which `holder` has `cell`. `keys` has one for each time it was put there. */
function checkKeys(cell: Cell, holder: Cell, keys: readonly unknown[]): readonly unknown[] {
  const { data } = holder;
  if (keys.length === 1 && isAt(cell, holder, keys[0])) return keys;
  if (!Array.isArray(data)) {
    return [...new Set(keys)].filter((key) =>
      isObject(key)
        ? data instanceof Table && (data.find(cell) >= 0 || data.items.includes(cell))
        : itemAt(holder, key) === cell,
    );
  }
  const indexes: number[] = [];
  for (let i = data.indexOf(cell); i >= 0; i = data.indexOf(cell, i + 1)) indexes.push(i);
  return indexes;
}

/** Visits the cells that `holder` has, and returns the number of all its entries. */
function forEachChild({ data }: Cell, visit: (cell: Cell, key: unknown) => void): number {
  const visitIfCell = (item: unknown, key: unknown): void => {
    if (item instanceof Cell) visit(item, key);
  };
  if (Array.isArray(data)) {
    data.forEach(visitIfCell);
    return data.length;
  }
  if (data instanceof Table) {
    const { items, width } = data;
    for (let i = 0; i < items.length; i += 1) visitIfCell(items[i], items[i - (i % width)]);
    return data.size;
  }
  const keys = Object.keys(data as Fields);
  for (const key of keys) visitIfCell((data as Fields)[key], key);
  return keys.length;
}
