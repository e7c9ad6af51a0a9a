/** Lets a load build cells directly, so that the heap never holds the state twice. */
import { tags } from '../values/tokens.ts';
import type { ObjectBuilder } from '../values/value-reader.ts';
import { Cell, createTable } from './cell.ts';
import type { Table } from './table.ts';

export const cellBuilder: ObjectBuilder = {
  createCollection: createTable,
  addEntry: (table, key, value) => (table as Table).set(key, value),
  wrap: (tag, data) => new Cell(tag, tag === tags.date ? (data as Date).getTime() : data),
  onReferenced: (cell) => (cell as Cell).markShared(),
};
