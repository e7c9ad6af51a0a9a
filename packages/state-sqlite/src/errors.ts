/** Tells the errors of a statement, which every replica gets, from the faults of one node. */
import { ApplicationError } from '@rsl/core';
import Database from 'better-sqlite3';

/** Refuses SQL whose effect could differ between replicas, or could not be saved. */
export const unsupportedError = (what: string, reason: string): ApplicationError =>
  new ApplicationError('unsupported-sql', `${what} is not supported: ${reason}`);

export const largestRowIdMessage = 'the row ID 9223372036854775807';

export const largestRowIdError = (): ApplicationError =>
  unsupportedError(largestRowIdMessage, 'SQLite would choose later IDs at random; use a lower ID');

/** Returns SQLite's result code, such as SQLITE_FULL, or undefined for any other exception. */
export const codeOf = (error: unknown): string | undefined =>
  error instanceof Database.SqliteError ? error.code : undefined;

/**
 * Returns the error for the handler, or undefined if `error` may occur on only this node.
 *
 * FTS5 reports SQLITE_CORRUPT_VTAB if the application has let an index differ from its external
 * content. That happens on all replicas, so treating it as a fault would stop the group for good.
 */
export function toStatementError(error: unknown, schema: { hasExternalContent: boolean }): unknown {
  const code = codeOf(error);
  if (code === undefined) return error;
  const { message } = error as Error;
  if (message === largestRowIdMessage) return largestRowIdError();
  if (/^SQLITE_(CONSTRAINT|MISMATCH)/.test(code))
    return new ApplicationError('constraint', message);
  if (/^SQLITE_(ERROR|RANGE|TOOBIG)/.test(code)) return new ApplicationError('sql', message);
  if (code !== 'SQLITE_CORRUPT_VTAB' || !schema.hasExternalContent) return undefined;
  const advice = "update both together, or repair it with FTS5's 'rebuild' command";
  return new ApplicationError('sql', `a full-text index does not match its content; ${advice}`);
}

export const isDamage = (error: unknown): boolean =>
  /^SQLITE_(CORRUPT|NOTADB|IOERR)/.test(codeOf(error) ?? '');

/** Describes a fault of the database in `file`. */
export function faultError(file: string, cause: unknown): Error {
  const problem = `${file}: ${codeOf(cause) ?? 'error'}: ${(cause as Error).message}`;
  const advice = '. If the file is damaged, delete it: the node rebuilds it from a snapshot';
  return new Error(isDamage(cause) ? problem + advice : problem, { cause });
}
