/** Lets a load build cells directly, so that the heap never holds the state twice. */
import { tags } from '../values/tokens.ts';
import type { ObjectBuilder } from '../values/value-reader.ts';
import { Cell, cellFlags, createTable, toKey } from './cell.ts';
import type { Table } from './table.ts';

export const cellBuilder: ObjectBuilder = {
  createCollection: createTable,
  addEntry: (table, key, value) => (table as Table).set(toKey(key), value),
  wrap: (tag, data) => new Cell(tag, tag === tags.date ? (data as Date).getTime() : data),
  onReferenced: (cell) => void ((cell as Cell).bits |= cellFlags.shared),
};
