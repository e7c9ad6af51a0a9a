/**
 * Makes a command's loop over many rows cheaper. Each row needs a proxy of its own, which must live
 * until the call ends. But a loop mostly reads a few primitives of a row, or stores the row again,
 * and neither needs an `ObjectView`. So the proxies of a *run* of rows share one handler, which
 * creates a row's view only when something else happens to the row.
 */
import { chargeSteps, stepCosts } from '../guards/early-steps.ts';
import { viewKey } from '../values/contents.ts';
import type { Cell, Fields } from './cell.ts';
import { createTarget, ObjectView } from './object-view.ts';
import type { View } from './view.ts';

const runBits = 6;
const rowsPerRun = 2 ** runBits;
/** A row takes four items of its run: its cell, its proxy, its key, and its `id` or its view. */
const rowItems = 4;
/** `findNext` skips up to this many rows, which a filter may have left out. */
const skippedRowsMax = 16;

const positionKey = Symbol('position');
type Target = { readonly [positionKey]: number };

/** A trap gets the target of its proxy, which tells where the row is in its run. */
const targets = Array.from({ length: rowsPerRun }, (_, row) =>
  Object.defineProperty(createTarget({}), positionKey, {
    value: row * rowItems,
    configurable: true,
  }),
);

const positionOf = (row: number): number => (row & (rowsPerRun - 1)) * rowItems;

class Run {
  readonly parent: View;
  readonly items = new Array<unknown>(rowsPerRun * rowItems);
  /** V8 searches for a trap at every access, and finds an own property sooner. */
  readonly get = traps.readRowField;

  constructor(parent: View) {
    this.parent = parent;
  }

  viewAt(position: number): ObjectView {
    const { items, parent } = this;
    const id = items[position + 3] as number | ObjectView;
    if (typeof id !== 'number') return id;
    const view = new ObjectView(
      parent.owner,
      items[position] as Cell,
      items[position + 1] as object,
    );
    view.parent = parent;
    view.key = items[position + 2];
    view.id = id;
    return (items[position + 3] = view);
  }
}

/** logger-reads.ts knows the traps of a run by the names of these functions. */
const traps = {
  readRowField(this: Run, target: Target, key: string | symbol): unknown {
    const position = target[positionKey];
    if (key !== viewKey && key !== 'toJSON') {
      const item = ((this.items[position] as Cell).data as Fields)[key as string];
      // An object is a cell, and a symbol marks a deleted property.
      if (item === null || (typeof item !== 'object' && typeof item !== 'symbol')) {
        chargeSteps(stepCosts.stateRead);
        return item;
      }
    }
    return this.viewAt(position).get(target, key);
  },
};

for (const name of Object.getOwnPropertyNames(Reflect)) {
  const trap: unknown = Reflect.get(ObjectView.prototype, name);
  if (typeof trap !== 'function' || name === 'get') continue;
  const { forwardToRowView } = {
    forwardToRowView(this: Run, target: Target, key: unknown, value: unknown, receiver: unknown) {
      return trap.call(this.viewAt(target[positionKey]), target, key, value, receiver) as unknown;
    },
  };
  Reflect.set(Run.prototype, name, forwardToRowView);
}

/** The rows of one call. The `viewIndex` of a row's cell is the complement of the row's number. */
export class DeferredViews {
  readonly #runs: Run[] = [];
  /** The number of the next row. A run that ends early leaves its other numbers unused. */
  #end = 0;
  /** Where `findNext` starts. */
  #next = 0;

  /** Returns the proxy for a plain object, which `parent` holds at `key`. */
  add(parent: View, key: unknown, cell: Cell, id: number): object {
    const runs = this.#runs;
    let row = this.#end;
    let run = row >> runBits < runs.length ? runs[row >> runBits] : undefined;
    if (run?.parent !== parent) {
      row = runs.length << runBits;
      runs.push((run = new Run(parent)));
    }
    const value = new Proxy(targets[row & (rowsPerRun - 1)] as Target, run as ProxyHandler<Target>);
    const { items } = run;
    const position = positionOf(row);
    items[position] = cell;
    items[position + 1] = value;
    items[position + 2] = key;
    items[position + 3] = id;
    cell.viewIndex = ~row;
    this.#end = row + 1;
    return value;
  }

  #runOf(cell: Cell): Run | undefined {
    const row = ~cell.viewIndex;
    const run = row >= 0 && row < this.#end ? (this.#runs[row >> runBits] as Run) : undefined;
    return run?.items[positionOf(row)] === cell ? run : undefined;
  }

  viewOf(cell: Cell): View | undefined {
    return this.#runOf(cell)?.viewAt(positionOf(~cell.viewIndex));
  }

  proxyOf(cell: Cell): object | undefined {
    return this.#runOf(cell)?.items[positionOf(~cell.viewIndex) + 1] as object | undefined;
  }

  idOf(cell: Cell): number | undefined {
    const id = this.#runOf(cell)?.items[positionOf(~cell.viewIndex) + 3];
    return typeof id === 'number' ? id : (id as View | undefined)?.id;
  }

  /** Returns the cell of `value` if that is the proxy of a row soon after the last one found. */
  findNext(value: object): Cell | undefined {
    const end = Math.min(this.#end, this.#next + skippedRowsMax);
    for (let row = this.#next; row < end; row += 1) {
      const { items } = this.#runs[row >> runBits] as Run;
      if (items[positionOf(row) + 1] !== value) continue;
      this.#next = row + 1;
      return items[positionOf(row)] as Cell;
    }
    return undefined;
  }

  /** Follows the discovery of a row by other means than `findNext`. */
  continueAfter(cell: Cell): void {
    this.#next = ~cell.viewIndex + 1;
  }
}
