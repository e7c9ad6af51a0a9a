/** The parts that excerpts of state machines leave out, which the conformance suite has to run. */
import type { Store, StoredPosition } from '@rsl/node';

type Row = [key: string, value: string];

/** Stands for the reader's database. The suite never crashes it, so it needs only savepoints. */
export class MyStore implements Store {
  readonly work = new Map<string, Uint8Array>();
  #rows = new Map<string, string>();
  #rowsAtSavepoint = this.#rows;
  #position: StoredPosition = { slot: 0, version: 1 };

  put(key: string, value: string): void {
    this.#rows.set(key, value);
  }
  open(): StoredPosition {
    return this.#position;
  }
  begin(): void {
    this.#rowsAtSavepoint = new Map(this.#rows);
  }
  release(): void {}
  rollBack(): void {
    this.#rows = this.#rowsAtSavepoint;
  }
  isStoreFault(): boolean {
    return false;
  }
  commit(position: StoredPosition): void {
    this.#position = position;
  }
  save(): Row[] {
    return [...this.#rows].toSorted(([a], [b]) => (a < b ? -1 : 1));
  }
  async load(rows: AsyncIterable<Row>): Promise<void> {
    this.#rows = new Map();
    for await (const [key, value] of rows) this.put(key, value);
  }
}
