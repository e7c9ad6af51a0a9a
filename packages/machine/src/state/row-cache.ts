/**
 * Keeps the frozen copies of a state's cells, the *rows*, from one query to the next. No command,
 * checksum or save reads a row, so what the cache holds may differ between replicas.
 *
 * A cell has only the number of its row, so all rows can be dropped at once. That happens when the
 * heap is short of room, and when the cells of half of the rows have been garbage collected.
 */
import { processHeap } from '@rsl/core';
import type { Cell } from './cell.ts';
import { noRow, rowDepthMax } from './frozen-row.ts';
import type { View } from './view.ts';

/** No rows are added once this share of the heap is in use. The heap counts as full from 0.4 on. */
const usedShareMax = 0.35;
/** The heap is measured again after this many items, which take less than 1 MiB. */
const itemsPerMeasurement = 16_384;
const rowsMax = 2 ** 24;
/** The collection of one in this many cells is noticed. */
const rowsPerSample = 251;

export class RowCache {
  #rows: (object | undefined)[] = [];
  /** The `rowNumber` of the first row. The rows of lower numbers have been dropped. */
  #firstNumber = noRow + 1;
  #samples: FinalizationRegistry<undefined> | undefined;
  #itemsUntilMeasurement = 0;

  get(cell: Cell): object | undefined {
    const index = cell.rowNumber - this.#firstNumber;
    return index >= 0 ? this.#rows[index] : undefined;
  }

  /** Returns whether another row may be added. */
  pollRoom(): boolean {
    if (this.#itemsUntilMeasurement > 0) return true;
    const heap = processHeap();
    if (heap === undefined || this.#rows.length >= rowsMax) return false;
    const { oldBytes, youngBytes } = heap.measure();
    if (oldBytes + youngBytes > usedShareMax * heap.sizeBytes) return false;
    this.#itemsUntilMeasurement = itemsPerMeasurement;
    return true;
  }

  /** A timeout may interrupt this anywhere, so the cell gets its number last. */
  set(cell: Cell, row: object, itemCount: number): void {
    this.#itemsUntilMeasurement -= itemCount;
    let index = cell.rowNumber - this.#firstNumber;
    if (index < 0) {
      index = this.#rows.length;
      if (index % rowsPerSample === 0) (this.#samples ??= this.#start()).register(cell, undefined);
    }
    this.#rows[index] = row;
    cell.rowNumber = this.#firstNumber + index;
  }

  #start(): FinalizationRegistry<undefined> {
    processHeap()?.caches?.add(this);
    const firstNumber = this.#firstNumber;
    let unusedCount = 0;
    return new FinalizationRegistry(() => {
      unusedCount += rowsPerSample;
      if (firstNumber === this.#firstNumber && 2 * unusedCount > this.#rows.length) this.drop();
    });
  }

  /**
   * Removes the rows that hold the cell of `view`. A row holds no shared cell but its own, so the
   * path by which the call has reached the cell leads through the cells of all those rows.
   */
  forget(view: View | undefined): void {
    if (this.#samples === undefined) return;
    for (let depth = 0, at = view; at !== undefined && depth <= rowDepthMax; depth += 1) {
      const index = at.cell.rowNumber - this.#firstNumber;
      if (index >= 0) this.#rows[index] = undefined;
      at = at.parent;
    }
  }

  /** Must not be called during a query. */
  drop(): void {
    this.#firstNumber += this.#rows.length;
    this.#rows = [];
    this.#samples = undefined;
    this.#itemsUntilMeasurement = 0;
    processHeap()?.caches?.delete(this);
  }
}
