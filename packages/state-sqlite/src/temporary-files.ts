/**
 * Keeps SQLite's temporary files, for large sorts and savepoints, in the folder of the database,
 * which may be the only writable one. Keeping them in memory would put no bound on its use.
 */
import { dirname } from 'node:path';
import Database from 'better-sqlite3';
import { codeOf } from './errors.ts';
import { isWritable } from './ownership.ts';

/** The pragma would drop the temporary triggers of a store's own connection. */
let connection: Database.Database | undefined;

/**
 * Returns a function that directs the temporary files to the folder of `file`, or to SQLITE_TMPDIR.
 * The setting is shared by all threads of the process, and another store's folder may be deleted.
 * So call the function before each slot and each query.
 */
export function temporaryFolderSetter(file: string): () => void {
  const chosen = process.env['SQLITE_TMPDIR'];
  const folder = chosen && isWritable(chosen) ? chosen : dirname(file);
  const pragma = `PRAGMA temp_store_directory = '${folder.replaceAll("'", "''")}'`;
  return () => {
    try {
      (connection ??= new Database(':memory:')).exec(pragma);
    } catch (error) {
      // The folder is gone or read-only. A statement that needs it will report that.
      if (codeOf(error) !== 'SQLITE_ERROR') throw error;
    }
  };
}
