/** Lets a load build cells directly, so that the heap never holds the state twice. */
import { tags } from '../values/tokens.ts';
import type { ObjectBuilder } from '../values/value-reader.ts';
import { Cell, createTable } from './cell.ts';
import { Table } from './table.ts';

export const cellBuilder: ObjectBuilder = {
  createCollection: createTable,
  addEntry: (table, key, value) => (table as Table).set(key, value),
  wrap: (tag, data) => new Cell(tag, tag === tags.date ? (data as Date).getTime() : data),
  onReferenced: (cell) => (cell as Cell).markShared(),
  onComplete: (cell) => dropSpareCapacity(cell as Cell),
};

/** An array that has grown by `push` has room for up to half as many items again, plus 16. */
function dropSpareCapacity(cell: Cell): void {
  const { data } = cell;
  if (data instanceof Table) data.items = data.items.slice();
  else if (Array.isArray(data)) cell.data = data.slice();
}
