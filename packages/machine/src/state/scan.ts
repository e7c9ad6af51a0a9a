/**
 * Lets a query that reads many objects get *rows* in place of views. A row is a frozen plain copy
 * of a small tree of cells, and is much faster to read. If the query may have noticed the
 * difference, its outcome must be discarded, and it must run again with views.
 *
 * Invariant: within a query, a cell has a view or a row, but never both, so `===` stays right.
 */
import { frozenUses, isFrozen } from '../guards/frozen-objects.ts';
import type { Cell } from './cell.ts';
import { DatedRow, noRow, RowBuilder } from './frozen-row.ts';
import type { RowCache } from './row-cache.ts';
import { Table } from './table.ts';

/** A scan starts after this many views, or with a loop over a collection of this size. */
const objectsMin = 128;
/** A row with up to this many items takes not much longer to make than its view. */
const cheapItemsMax = 16;

export interface ScanOptions {
  /** True while a watch needs each read, which a row could not report. */
  isRecordingReads(): boolean;
  /** False if the query's code could write to a row without getting an error. */
  isAllowed(): boolean;
  /** Receives the time that it has taken to make a row. */
  onCopied(ms: number): void;
}

let scanCount = 0;

/** Belongs to one run of a query. */
export class Scan {
  hasStarted = false;
  readonly #options: ScanOptions;
  #viewsLeft = objectsMin;
  #number = 0;
  #frozenUses = 0;
  readonly #copyingMsMax: number;
  #isCopying: boolean;
  #copiedMs = 0;

  /** Makes rows for `copyingMsMax`, or for twice as long while they are cheap. */
  constructor(options: ScanOptions, copyingMsMax: number) {
    this.#options = options;
    this.#copyingMsMax = copyingMsMax;
    this.#isCopying = copyingMsMax > 0;
  }

  /** True if views might have given the query another outcome. */
  get needsViews(): boolean {
    return this.hasStarted && frozenUses.count !== this.#frozenUses;
  }

  /** The query is about to read all of `cell`. A loop that never meets a view is the fastest. */
  onLoop({ data }: Cell): void {
    const size = data instanceof Table ? data.size : Array.isArray(data) ? data.length : 0;
    if (size >= objectsMin) this.#viewsLeft = 0;
  }

  /** Counts an object that the query reaches, and returns whether the scan has started. */
  pollStart(): boolean {
    return this.hasStarted || ((this.#viewsLeft -= 1) < 0 && this.#tryStart());
  }

  /** The scan must have started, and `cell` have no view. Returns undefined if it must get one. */
  rowOf(cell: Cell, cache: RowCache): object | undefined {
    return this.#valueOf(cache.get(cell) ?? this.#copy(cell, cache));
  }

  /** Like `rowOf`, but neither starts the scan nor makes a row. */
  cachedRowOf(cell: Cell, cache: RowCache): object | undefined {
    return this.hasStarted ? this.#valueOf(cache.get(cell)) : undefined;
  }

  #valueOf(row: object | undefined): object | undefined {
    return row instanceof DatedRow ? row.valueFor(this.#number) : row;
  }

  #tryStart(): boolean {
    if (this.#options.isRecordingReads()) return false;
    if (!this.#options.isAllowed()) {
      this.#viewsLeft = 2 ** 30 - 1; // Infinity would make the field slower.
      return false;
    }
    this.#number = scanCount += 1;
    this.#frozenUses = frozenUses.count;
    return (this.hasStarted = true);
  }

  #copy(cell: Cell, cache: RowCache): object | undefined {
    if (cell.rowNumber === noRow || !(this.#isCopying &&= cache.pollRoom())) return undefined;
    const startMs = performance.now();
    const builder = new RowBuilder();
    const row = builder.build(cell);
    if (row === undefined) cell.rowNumber = noRow;
    else cache.set(cell, row, builder.itemCount);
    const ms = performance.now() - startMs;
    this.#options.onCopied(ms);
    this.#copiedMs += ms;
    const factor = builder.itemCount <= cheapItemsMax ? 2 : 1;
    this.#isCopying = this.#copiedMs < factor * this.#copyingMsMax;
    return row;
  }

  /** Throws if `object` may be a row, because a search in a view would need the row's cell. */
  checkKey(object: object): void {
    if (!this.hasStarted || !isFrozen(object)) return;
    frozenUses.count += 1;
    throw new Error('the query must run again, with views of the state');
  }
}
