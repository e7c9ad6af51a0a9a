/** Makes a *row*: a deeply frozen plain copy of a small tree of cells, for a query to read. */
import { realTimers } from '@rsl/core/protocol';
import { freeze } from '../guards/frozen-objects.ts';
import { tags } from '../values/tokens.ts';
import { addProperty, createStateObject } from '../values/value-reader.ts';
import { Cell, type Fields } from './cell.ts';

/** A larger tree keeps its view, so that a write does not make the next query copy all of it. */
const itemsMax = 256;
/** A cell is in no row of a cell that is further above it than this. */
export const rowDepthMax = 8;
/** The `rowNumber` of a cell that has turned out not to fit in a row. */
export const noRow = 1;

/** Freezing does not protect the time of a date, so each query first resets the dates of a row. */
export class DatedRow {
  readonly #value: object;
  /** Alternating dates and times. */
  readonly #dates: readonly (Date | number)[];
  #scanNumber = 0;

  constructor(value: object, dates: readonly (Date | number)[]) {
    this.#value = value;
    this.#dates = dates;
  }

  valueFor(scanNumber: number): object {
    if (scanNumber === this.#scanNumber) return this.#value;
    const dates = this.#dates;
    for (let i = 0; i < dates.length; i += 2) {
      const date = dates[i] as Date;
      if (date.getTime() !== dates[i + 1]) date.setTime(dates[i + 1] as number);
    }
    this.#scanNumber = scanNumber;
    return this.#value;
  }
}

/** Makes one row. */
export class RowBuilder {
  /** The objects, properties and elements that it has met. */
  itemCount = 0;
  #dates: (Date | number)[] | undefined;

  /**
   * Returns the row or its `DatedRow`. Returns undefined if the tree is too large, or holds a map,
   * a set, a binary value, or an object that another place may hold too.
   */
  build(cell: Cell): object | undefined {
    const row = this.#copy(cell, /* depth */ 0);
    return row && this.#dates ? new DatedRow(row, this.#dates.slice()) : row;
  }

  #copy(cell: Cell, depth: number): object | undefined {
    const { data, tag } = cell;
    if (cell.rowNumber === noRow || depth > rowDepthMax) return undefined;
    if (depth > 0 && cell.isShared) return undefined;
    if (tag === tags.object) return this.#copyObject(cell, depth);
    if (tag === tags.array) return this.#copyArray(data as unknown[], depth);
    if (tag !== tags.date) return undefined;
    const date = freeze(new realTimers.Date(data as number));
    (this.#dates ??= []).push(date, data as number);
    this.itemCount += 8;
    return date;
  }

  #copyObject(cell: Cell, depth: number): object | undefined {
    const data = cell.data as Fields;
    const keys = Object.keys(data);
    // The keys of a large dictionary are slow to list, so no other row must try again.
    if (keys.length > itemsMax) cell.rowNumber = noRow;
    if ((this.itemCount += keys.length + 4) > itemsMax) return undefined;
    const container = { target: createStateObject(2 * keys.length), indexCount: 0 };
    for (let i = 0; i < keys.length; i += 1) {
      const key = keys[i] as string;
      let item = data[key];
      if (item instanceof Cell && (item = this.#copy(item, depth + 1)) === undefined) return;
      addProperty(container, key, item);
    }
    return freeze(container.target);
  }

  #copyArray(data: readonly unknown[], depth: number): object | undefined {
    if ((this.itemCount += data.length + 4) > itemsMax) return undefined;
    const items = data.slice();
    for (let i = 0; i < items.length; i += 1) {
      const item = items[i];
      if (item instanceof Cell && (items[i] = this.#copy(item, depth + 1)) === undefined) return;
    }
    return freeze(items);
  }
}
