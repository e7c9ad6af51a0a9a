/** A SQLite table with an exclusive lock, durable transactions and a checksum on every row. */
import { mkdirSync, statfsSync, statSync } from 'node:fs';
import { dirname } from 'node:path';
import { deserialize, serialize } from 'node:v8';
import { crc32 } from 'node:zlib';
import { CorruptionError, RslError } from '@rsl/core';
import Database from 'libsql';

/** Holds the lock until closed. `EXTRA` syncs the file, its journal and their directory. */
const openSql = `PRAGMA locking_mode = EXCLUSIVE; PRAGMA synchronous = EXTRA;
  BEGIN EXCLUSIVE; COMMIT;
  CREATE TABLE IF NOT EXISTS item
    (position INTEGER PRIMARY KEY, kind TEXT, slot INTEGER, bytes BLOB, checksum INTEGER);
  CREATE INDEX IF NOT EXISTS item_by_slot ON item (slot)`;
/** libsql closes the file lazily, so unlock it explicitly. The SELECT makes that take effect. */
const unlockSql = 'PRAGMA locking_mode = NORMAL; SELECT position FROM item LIMIT 1';
const reusableSql =
  'SELECT freelist_count * page_size AS bytes FROM pragma_freelist_count, pragma_page_size';

interface Row {
  readonly position: number;
  readonly kind: string;
  readonly slot: number | null;
  readonly bytes: Uint8Array;
  readonly checksum: number;
}

const checksumOf = ({ position, kind, slot, bytes }: Omit<Row, 'checksum'>): number =>
  crc32(`${position} ${kind} ${slot}`, crc32(bytes));

export class ItemTable {
  readonly path: string;
  readonly #db: Database.Database;
  readonly #statements = new Map<string, Database.Statement>();
  /** SQLite does not shrink its file. It keeps the pages of deleted rows for new ones. */
  #reusableBytes = 0;

  constructor(path: string) {
    this.path = path;
    try {
      mkdirSync(dirname(path), { recursive: true });
      this.#db = new Database(path);
      this.#db.exec(openSql);
    } catch (cause) {
      if ((cause as { code?: unknown }).code === 'SQLITE_BUSY') {
        const message = `${path} is in use by another process; stop it or use another directory`;
        throw new RslError('RSL_STORAGE_LOCKED', message, { cause });
      }
      throw new RslError('RSL_STORAGE_UNUSABLE', `cannot open ${path}`, { cause });
    }
  }

  /** Applies `change` atomically. The change is durable when this returns. */
  transact(change: () => void): void {
    this.#db.transaction(change)();
    this.#reusableBytes = (this.#prepare(reusableSql).get() as { bytes: number }).bytes;
  }

  put(position: number, kind: string, slot: number | null, content: unknown): void {
    const bytes = serialize(content);
    const checksum = checksumOf({ position, kind, slot, bytes });
    const statement = this.#prepare('REPLACE INTO item VALUES (?, ?, ?, ?, ?)');
    statement.run(position, kind, slot, bytes, checksum);
  }

  /** Deletes the items that match an SQL condition with one parameter. */
  remove(where: string, parameter: number): void {
    this.#prepare(`DELETE FROM item WHERE ${where}`).run(parameter);
  }

  /**
   * Returns the first matching item. Throws RSL_LOG_CORRUPT if its checksum is wrong, except that
   * a corrupt `outcomes` item, which is only advisory, is returned without content.
   */
  find(where: string, parameter: number) {
    const row = this.#queryRow(`SELECT * FROM item WHERE ${where} LIMIT 1`, parameter);
    if (row === undefined) return undefined;
    const { bytes, position, slot } = row;
    if (checksumOf(row) === row.checksum)
      return { position, slot, content: deserialize(bytes) as unknown };
    if (row.kind === 'outcomes') return { position, slot, content: undefined };
    throw this.corruption(`bad checksum in item ${position}`);
  }

  /** Returns the highest slot with a value, at or above `from`, or 0 if there is none. */
  lastSlot(from: number): number {
    const sql = "SELECT max(slot) AS slot FROM item WHERE slot >= ? AND kind != 'outcomes'";
    return this.#queryRow(sql, from)?.slot ?? 0;
  }

  /** Returns an ID that differs between this file and any copy of it. */
  fileId(): string {
    const { birthtimeNs, ino } = statSync(this.path, { bigint: true });
    return `${ino} ${birthtimeNs}`;
  }

  diskUsage(): { readonly bytesUsed: number; readonly bytesFree: number } {
    const { bavail, bsize } = statfsSync(this.path);
    const bytesUsed = statSync(this.path).size - this.#reusableBytes;
    return { bytesUsed, bytesFree: bavail * bsize + this.#reusableBytes };
  }

  /** Creates an RSL_LOG_CORRUPT error for this file. */
  corruption(problem: string): CorruptionError {
    return new CorruptionError(this.path, 0, problem);
  }

  close(): void {
    try {
      if (this.#db.open) this.#db.exec(unlockSql);
    } finally {
      this.#db.close();
    }
  }

  #queryRow(sql: string, parameter: number): Row | undefined {
    try {
      return this.#prepare(sql).get(parameter) as Row | undefined;
    } catch (cause) {
      throw this.corruption(String(cause));
    }
  }

  /** Caches statements, because libsql is slow to free them. */
  #prepare(sql: string): Database.Statement {
    const statement = this.#statements.get(sql) ?? this.#db.prepare(sql);
    this.#statements.set(sql, statement);
    return statement;
  }
}
