/** Keeps the state of a machine in SQLite. */
export type { SqlParameter, SqlValue } from './sql-values.ts';
export { type SqlDatabase, SqliteStore } from './sqlite-store.ts';
