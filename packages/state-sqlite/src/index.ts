/**
 * Keeps the state of a machine in SQLite.
 *
 * @module @rsl/state-sqlite
 */
export type { SqlParameter, SqlValue } from './sql-values.ts';
export { type SqlDatabase, SqliteStore } from './sqlite-store.ts';
