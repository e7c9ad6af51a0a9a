/** A LogStore that stores each log record as one row of a SQLite table. */
import { randomBytes } from 'node:crypto';
import { join, resolve } from 'node:path';
import { crc32 } from 'node:zlib';
import { type Factory, LogTruncatedError, RslError, type Slot } from '@rsl/core';
import { higherBallot, zeroBallot } from '@rsl/core/protocol';
import type { LogInfo, LogRecord, LogStore, StoredValue } from '@rsl/core/protocol';
import { ItemTable } from './item-table.ts';

/** The header, at position 0, holds the store's identity and the state that survives truncation. */
function createHeader(owner: string, file: string) {
  const store = randomBytes(8).toString('hex');
  return { owner, store, file, position: 0, firstSlot: 1, decidedThrough: 0, promised: zeroBallot };
}
type Header = ReturnType<typeof createHeader>;

/** A vote implies a promise for its ballot. */
const promiseOf = (record: LogRecord) =>
  record.kind === 'vote' ? record.vote.ballot : 'ballot' in record ? record.ballot : zeroBallot;

export const sqliteLog = (directory: string): Factory<LogStore> => ({
  location: resolve(directory),
  async open({ group, self }) {
    const table = new ItemTable(join(directory, 'log.db'));
    try {
      return new SqliteLogStore(table, `replica ${self} of ${group}`);
    } catch (error) {
      table.close();
      throw error;
    }
  },
});

class SqliteLogStore implements LogStore {
  readonly #table: ItemTable;
  readonly #created: boolean;
  #header: Header;
  #lastSlot: Slot = 0;
  #failure: RslError | undefined;

  constructor(table: ItemTable, owner: string) {
    const header = table.find('position = ?', 0)?.content as Header | undefined;
    if (header !== undefined && header.owner !== owner) {
      throw new RslError('RSL_WRONG_STORE', `${table.path} belongs to ${header.owner}`);
    }
    this.#table = table;
    this.#created = header === undefined;
    this.#header = header ?? createHeader(owner, table.fileId());
    // After a crash, existing data may be only in the page cache. A transaction syncs it.
    this.#transact(() => {});
    if (this.#failure !== undefined) throw this.#failure;
  }

  /** Streams the records, followed by the promise that truncated votes implied, if it is higher. */
  async recover(visit: (record: LogRecord) => void): Promise<LogInfo> {
    const next = (after: number) => this.#table.find('position > ? ORDER BY position', after);
    let promised = zeroBallot;
    for (let item = next(0); item !== undefined; item = next(item.position)) {
      const record = item.content as LogRecord | undefined;
      if (record === undefined || (item.slot ?? Infinity) < this.#header.firstSlot) continue;
      promised = higherBallot(promised, promiseOf(record));
      visit(record);
    }
    const ballot = higherBallot(promised, this.#header.promised);
    if (ballot !== promised) visit({ kind: 'promise', ballot });
    return this.info();
  }

  /** One transaction per call is enough, because the replica already batches its records. */
  append(records: readonly LogRecord[], done: (error?: RslError) => void): void {
    if (records.length > 0) this.#transact(() => records.forEach((record) => this.#insert(record)));
    setImmediate(done, this.#failure);
  }

  /** Returns each slot's decided value or else its newest vote; 'decided' sorts before 'vote'. */
  async read(from: Slot, to: Slot, bytesMax: number): Promise<readonly StoredValue[]> {
    if (from < this.#header.firstSlot) throw new LogTruncatedError(from, this.#header.firstSlot);
    const values: StoredValue[] = [];
    for (let slot = from, totalBytes = 0; slot <= to; slot += 1) {
      const where = "slot = ? AND kind != 'outcomes' ORDER BY kind, position DESC";
      const record = this.#table.find(where, slot)?.content as LogRecord | undefined;
      if (record?.kind !== 'vote' && record?.kind !== 'decided') break;
      const { ballot, value } =
        record.kind === 'vote' ? record.vote : { ballot: undefined, value: record.value };
      totalBytes += value.bytes.length;
      if (values.length > 0 && totalBytes > bytesMax) break;
      if (crc32(value.bytes) !== value.checksum) throw this.#table.corruption(`bad slot ${slot}`);
      values.push({ slot, ballot, value });
    }
    return values;
  }

  /** Assigns a new store ID, and discards all promises and undecided votes. */
  async changeStoreId(): Promise<string> {
    const { decidedThrough, firstSlot, owner, position } = this.#header;
    this.#transact(() => {
      this.#table.remove("kind = 'promise' OR kind = 'vote' AND slot > ?", decidedThrough);
      const newHeader = createHeader(owner, this.#table.fileId());
      this.#header = { ...newHeader, decidedThrough, firstSlot, position };
    });
    if (this.#failure !== undefined) throw this.#failure;
    return this.#header.store;
  }

  /** Deletes at most 1,000 rows per call, so that it is fast however many slots are truncated. */
  truncate(before: Slot): void {
    if (before <= this.#header.firstSlot) return;
    this.#header.firstSlot = before;
    const where = 'position IN (SELECT position FROM item WHERE slot < ? LIMIT 1000)';
    this.#transact(() => this.#table.remove(where, before));
  }

  info(): LogInfo {
    const { file, firstSlot, position, store } = this.#header;
    const copyStatus = file === this.#table.fileId() ? 'original' : 'copied';
    const state = { store, created: this.#created, firstSlot, lastSlot: this.#lastSlot, position };
    return { ...state, ...this.#table.diskUsage(), copyStatus, damaged: new Map(), mode: 'SQLite' };
  }

  async close(): Promise<void> {
    await new Promise((resolve) => setImmediate(resolve)); // Let pending `done` callbacks run.
    this.#table.close();
  }

  #transact(change: () => void): void {
    if (this.#failure !== undefined) return;
    try {
      this.#table.transact(() => {
        change();
        this.#table.put(0, 'header', null, this.#header);
      });
      this.#lastSlot = this.#table.lastSlot(this.#header.firstSlot);
    } catch (cause) {
      // After a failed write the contents of the disk are unknown, so never write again.
      const message = `cannot write to ${this.#table.path}; fix the disk and restart`;
      this.#failure = new RslError('RSL_STORAGE_FAILED', message, { cause });
    }
  }

  #insert(record: LogRecord): void {
    const header = this.#header;
    header.position += 1;
    header.promised = higherBallot(header.promised, promiseOf(record));
    if (record.kind === 'decided-through') {
      header.decidedThrough = Math.max(header.decidedThrough, record.slot);
    }
    const slot = 'slot' in record && record.kind !== 'decided-through' ? record.slot : null;
    this.#table.put(header.position, record.kind, slot, record);
  }
}
