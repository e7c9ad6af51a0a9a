/**
 * The stored form of a state. Each object of the state is a *cell*, which holds primitives and
 * other cells. Handlers never see a cell, but only a view of it; see tracker.ts.
 */
import { tags } from '../values/tokens.ts';
import { Table } from './table.ts';

export type Fields = Record<string, unknown>;

const tagMask = 0x1f;
const sharedFlag = 0x20;
const generationShift = 8;
/** Generations wrap around at this number, so that `bits` stays a small integer. */
export const generationCount = 2 ** 22;

export class Cell {
  /**
   * The fields of an object, the elements of an array, the `Table` of a map or a set, the time of a
   * date, or a binary value that is replaced but never changed.
   */
  data: unknown;
  /**
   * The index of the cell's view among the views of the call. If no view of this cell is at that
   * index, the cell has none. A pointer would cost more: the end of the call would have to clear
   * it, and V8 records every pointer from an old object to a new one.
   */
  viewIndex: number;
  /** Holds the tag, a flag and the generation in one field, because there are many cells. */
  bits: number;
  /** Identifies the cell in read sets. It is 0 until a watched query reads the cell. */
  number: number;
  /** Locates the cell's frozen copy; see row-cache.ts. It is 0 until a query scans the cell. */
  rowNumber: number;

  constructor(tag: number, data: unknown) {
    this.data = data;
    this.viewIndex = 0;
    this.bits = tag;
    this.number = 0;
    this.rowNumber = 0;
  }

  /** One of the `tags` of the encoding. */
  get tag(): number {
    return this.bits & tagMask;
  }

  /** No save that began in this generation or earlier needs a copy of the cell. */
  get generation(): number {
    return this.bits >> generationShift;
  }

  set generation(generation: number) {
    this.bits = (this.bits & ((1 << generationShift) - 1)) | (generation << generationShift);
  }

  /** More than one place may refer to the cell. This stays true when a reference is removed. */
  get isShared(): boolean {
    return (this.bits & sharedFlag) !== 0;
  }

  markShared(): void {
    this.bits |= sharedFlag;
  }

  /** Returns a copy of the elements, or of the alternating keys and values, or else `[data]`. */
  copyItems(): unknown[] {
    const { data, tag } = this;
    if (tag === tags.array) return (data as unknown[]).slice();
    if (data instanceof Table) return data.copyItems();
    if (tag < tags.array) return [data];
    const items: unknown[] = [];
    for (const key of Object.keys(data as Fields)) items.push(key, (data as Fields)[key]);
    return items;
  }
}

export const createTable = (tag: number): Table => new Table(tag === tags.set ? 1 : 2);
