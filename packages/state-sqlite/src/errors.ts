/** Tells the errors of a statement, which every replica gets, from the faults of one node. */
import { ApplicationError, RslError } from '@rsl/core';
import { findLimitError } from '@rsl/machine/internal';
import Database from 'better-sqlite3';

/** Refuses SQL whose effect could differ between replicas, or could not be saved. */
export const unsupportedError = (what: string, reason: string): ApplicationError =>
  new ApplicationError('unsupported-sql', `${what} is not supported: ${reason}`);

export const largestRowIdMessage = 'the row ID 2^63 - 1, or one above 9e18 with AUTOINCREMENT,';

export const largestRowIdError = (): ApplicationError =>
  unsupportedError(largestRowIdMessage, 'SQLite would run out of IDs; use a lower ID');

/** Returns SQLite's result code, such as SQLITE_FULL, or undefined for any other exception. */
export const codeOf = (error: unknown): string | undefined =>
  error instanceof Database.SqliteError ? error.code : undefined;

/** Returns the error for the handler, or undefined if `error` may occur on only this node. */
export function toStatementError(error: unknown): unknown {
  if (error instanceof ApplicationError) return error;
  const { message } = error as Error;
  // The driver reports wrong arguments with these classes, and V8 a lack of memory.
  if (error instanceof TypeError || error instanceof RangeError)
    return message.endsWith('allocation failed') ? undefined : error;
  // A full stack is no fault of the file. It fails a query, and stops the node in a slot.
  if (findLimitError(error) !== undefined) return error;
  const code = codeOf(error) ?? '';
  if (message === largestRowIdMessage) return largestRowIdError();
  if (/^SQLITE_(CONSTRAINT|MISMATCH)/.test(code))
    return new ApplicationError('constraint', message);
  if (isDamage(error) || !/^SQLITE_(ERROR|RANGE|TOOBIG)/.test(code)) return undefined;
  // Each connection numbers its FTS5 cursors.
  return new ApplicationError('sql', message.replace(/^(no such cursor).*/, '$1'));
}

const isDamage = (error: unknown): boolean =>
  /^SQLITE_(CORRUPT|NOTADB)/.test(codeOf(error) ?? '') ||
  (codeOf(error) === 'SQLITE_ERROR' && (error as Error).message.startsWith('invalid fts5 file'));

export const isFileFault = (error: unknown): boolean =>
  isDamage(error) || codeOf(error)?.startsWith('SQLITE_IOERR') === true;

/** Describes a fault of the database in `file`. */
export function faultError(file: string, cause: unknown): RslError {
  const problem = `${file}: ${codeOf(cause) ?? 'error'}: ${(cause as Error).message}`;
  return new RslError('RSL_STORAGE_FAILED', `${problem}; ${adviceFor(cause)}`, { cause });
}

/** If the node has also lost its snapshots or its log, the file may be the last copy. */
const damageAdvice =
  'the file is damaged. Move it and its -wal file away, and restart this node, which ' +
  'rebuilds it from its snapshot and its log. Keep both files until the data is back';

function adviceFor(fault: unknown): string {
  if (codeOf(fault) === 'SQLITE_NOTADB')
    return (
      'if this is not the file of this node, give SqliteStore the path of a new file. Otherwise ' +
      damageAdvice
    );
  if (isDamage(fault)) return damageAdvice;
  if (codeOf(fault)?.startsWith('SQLITE_BUSY'))
    return 'make sure that no other program or node uses the file, and restart this node';
  return 'check the disk, the permissions, and the free space and memory, and restart this node';
}
