/** Drives a store as a node does, with the library's encoding of snapshots. */
import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { ApplicationError } from '@rsl/core';
import { defineMachine, onDisk } from '@rsl/machine';
import { type SqlDatabase, type SqlParameter, SqliteStore } from '@rsl/state-sqlite';
import { onTestFinished } from 'vitest';

export function createFolder(): string {
  const folder = mkdtempSync(join(tmpdir(), 'rsl-sqlite-'));
  onTestFinished(() => rmSync(folder, { recursive: true, force: true }));
  return folder;
}

export type Statement = string | readonly [sql: string, ...parameters: SqlParameter[]];

export const runAll = (db: SqlDatabase, statements: readonly Statement[]): unknown[] =>
  statements.map((one) => (typeof one === 'string' ? db.all(one) : db.all(...one)));

export const machine = defineMachine({
  state: onDisk<SqliteStore>(),
  commands: {
    run: (db, statements: Statement[]) => runAll(db, statements),
    runAndCatch(db, sql: string) {
      try {
        return db.all(sql);
      } catch {
        return 'caught';
      }
    },
  },
  queries: { members: (db) => Object.keys(db), all: (db, sql: string) => db.all(sql) },
});

export class TestStore {
  readonly file: string;
  db: SqliteStore;

  constructor(folder = createFolder(), name = 'state') {
    this.file = join(folder, `${name}.sqlite`);
    this.db = new SqliteStore(this.file);
    this.db.open();
    onTestFinished(() => this.db.close());
  }

  /** Executes a command in a slot of its own. Returns each statement's rows, or the error. */
  command(...statements: readonly Statement[]): unknown {
    this.db.begin();
    try {
      const results = runAll(this.db, statements);
      this.db.release();
      return results;
    } catch (error) {
      if (!(error instanceof ApplicationError)) throw error;
      this.db.rollBack();
      return { code: error.code, message: error.message };
    } finally {
      this.db.commit({ slot: 1, version: 1 });
    }
  }

  async restart(): Promise<void> {
    await this.db.close();
    this.db = new SqliteStore(this.file);
    this.db.open();
  }

  save(): unknown[] {
    return [...this.db.save()];
  }

  async load(items: readonly unknown[]): Promise<this> {
    await this.db.load(
      (async function* () {
        yield* items;
      })(),
    );
    return this;
  }
}
