/**
 * Makes a command's loop over many rows cheaper. Each row needs a proxy of its own, which must live
 * until the call ends. But a loop mostly reads a few primitives of a row, or stores the row again,
 * and neither needs an `ObjectView`. So the proxies of a *run* of rows share one handler, which
 * creates a row's view only when something else happens to the row.
 */
import { chargeSteps, stepCosts } from '../guards/early-steps.ts';
import type { Cell, Fields } from './cell.ts';
import { mixPlaced } from './checksum.ts';
import { createTarget, ObjectView } from './object-view.ts';
import type { View } from './view.ts';

/** A row takes four items of its run: its cell, its proxy, its key, and its `id` or its view. */
const rowItems = 4;
/** The low bits of a row's *address* are its position in its run, and the rest number the run. */
const positionBits = 8;
const runItems = 1 << positionBits;
const positionMask = runItems - 1;
/** `findNext` looks at this many items, because a filter may have left out some rows. */
const searchedItemsMax = 16 * rowItems;

const positionKey = Symbol('position');
type Target = { readonly [positionKey]: number };

/** A trap gets the target of its proxy, which tells where the row is in its run. */
const targets = Array.from({ length: runItems }, (_, value) =>
  Object.defineProperty(createTarget({}), positionKey, { value, configurable: true }),
) as Target[];

class Run {
  /** V8 searches for a trap at every access, and finds an own property sooner. */
  readonly get: unknown = Reflect.get(traps, 'readRowField');
  readonly items = new Array<unknown>(runItems);
  readonly parent: View;
  readonly #onViewNeeded: () => void;

  constructor(parent: View, onViewNeeded: () => void) {
    this.parent = parent;
    this.#onViewNeeded = onViewNeeded;
  }

  viewAt(position: number): ObjectView {
    const { items, parent } = this;
    const id = items[position + 3] as number | ObjectView;
    if (typeof id !== 'number') return id;
    this.#onViewNeeded();
    const cell = items[position] as Cell;
    const view = new ObjectView(parent.owner, cell, items[position + 1] as object);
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
    if (typeof key === 'string' && key !== 'toJSON') {
      const item = ((this.items[position] as Cell).data as Fields)[key];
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
  const forwarder = {
    forwardToRowView(this: Run, target: Target, key: unknown, value: unknown, receiver: unknown) {
      return trap.call(this.viewAt(target[positionKey]), target, key, value, receiver) as unknown;
    },
  };
  Reflect.set(Run.prototype, name, Reflect.get(forwarder, 'forwardToRowView'));
}

/** The rows of one call. The `viewIndex` of a row's cell is the complement of the row's address. */
export class DeferredViews {
  readonly #runs: Run[] = [];
  /** The address of the next row. A run that ends early leaves its other addresses unused. */
  #end = 0;
  /** Where `findNext` starts. */
  #next = 0;
  readonly #onViewNeeded: () => void;

  constructor(onViewNeeded: () => void) {
    this.#onViewNeeded = onViewNeeded;
  }

  /** Returns the proxy for a plain object, which `parent` holds at `key`. */
  add(parent: View, key: unknown, cell: Cell, id: number): object {
    let address = this.#end;
    if ((address & positionMask) === 0 || this.#runAt(address).parent !== parent)
      address = (this.#runs.push(new Run(parent, this.#onViewNeeded)) - 1) << positionBits;
    const run = this.#runAt(address);
    const { items } = run;
    const position = address & positionMask;
    const proxy = new Proxy(targets[position] as Target, run as ProxyHandler<Target>);
    items[position] = cell;
    items[position + 1] = proxy;
    items[position + 2] = key;
    items[position + 3] = id;
    cell.viewIndex = ~address;
    this.#end = address + rowItems;
    return proxy;
  }

  #runAt(address: number): Run {
    return this.#runs[address >> positionBits] as Run;
  }

  /** `cell.viewIndex` must be negative. */
  #runOf(cell: Cell): Run | undefined {
    const address = ~cell.viewIndex;
    if (address >= this.#end) return undefined;
    const run = this.#runAt(address);
    return run.items[address & positionMask] === cell ? run : undefined;
  }

  viewOf(cell: Cell): View | undefined {
    return this.#runOf(cell)?.viewAt(~cell.viewIndex & positionMask);
  }

  proxyOf(cell: Cell): object | undefined {
    return this.#runOf(cell)?.items[(~cell.viewIndex & positionMask) + 1] as object | undefined;
  }

  idOf(cell: Cell): number | undefined {
    const run = cell.viewIndex < 0 ? this.#runOf(cell) : undefined;
    return run && idAt(run, ~cell.viewIndex & positionMask);
  }

  /** Returns the cell of `value` if that is the proxy of a row soon after the last one found. */
  findNext(value: unknown): Cell | undefined {
    const start = this.#next;
    for (let at = start; at < this.#end && at < start + searchedItemsMax; at += rowItems) {
      const { items } = this.#runAt(at);
      if (items[(at & positionMask) + 1] !== value) continue;
      this.#next = at + rowItems;
      return items[at & positionMask] as Cell;
    }
    return undefined;
  }

  /**
   * Like `findNext` for the object `values[start]`, but also finds the values after it that are the
   * next rows of the same run. Returns how many it has found.
   */
  findRows(values: readonly unknown[], start: number): number {
    if (this.findNext(values[start]) === undefined) return 0;
    const first = this.#next - rowItems;
    const { items } = this.#runAt(first);
    let count = 1;
    for (let at = (first & positionMask) + rowItems; at < runItems; at += rowItems, count += 1) {
      const proxy = items[at + 1];
      if (proxy === undefined || start + count >= values.length) break;
      if (proxy !== values[start + count]) break;
    }
    this.#next = first + count * rowItems;
    return count;
  }

  /** The view that holds the rows that were found last. */
  get foundParent(): View {
    return this.#runAt(this.#next - rowItems).parent;
  }

  /** Replaces the rows that `findRows` has found with their cells, and adds them to `checksum`. */
  placeRows(values: unknown[], start: number, count: number, checksum: number): number {
    const first = this.#next - count * rowItems;
    const run = this.#runAt(first);
    let mixed = checksum;
    for (let i = 0, at = first & positionMask; i < count; i += 1, at += rowItems) {
      (values[start + i] = run.items[at] as Cell).markShared();
      mixed = mixPlaced(mixed, idAt(run, at));
    }
    return mixed;
  }

  /** Follows the discovery of a row by other means than `findNext`. */
  continueAfter(cell: Cell): void {
    this.#next = ~cell.viewIndex + rowItems;
  }
}

function idAt({ items }: Run, position: number): number {
  const id = items[position + 3] as number | View;
  return typeof id === 'number' ? id : id.id;
}
