/** A table in a file of `v8.serialize`, as the floor of saving and loading a snapshot. */
import { readFileSync, writeFileSync } from 'node:fs';
import v8 from 'node:v8';
import { createFilledTable, type Table } from './machines/rows.ts';

export class PlainSnapshot {
  readonly file: string;
  readonly #state: Table;

  constructor(file: string, rowCount: number) {
    this.file = file;
    this.#state = createFilledTable(rowCount);
    this.save();
  }

  save(): void {
    writeFileSync(this.file, v8.serialize(this.#state));
  }

  load(): Table {
    return v8.deserialize(readFileSync(this.file)) as Table;
  }
}
