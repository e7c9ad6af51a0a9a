/** Finds the writes that SQLite itself undoes after any error, and that need no savepoint. */
import type Database from 'better-sqlite3';
import { codeOf } from './errors.ts';

interface Instruction {
  readonly opcode: string;
  readonly p1: number;
  readonly p2: number;
}

/** The operands of a `Halt`: SQLITE_CONSTRAINT_TRIGGER, and the actions ABORT and FAIL. */
const [raised, abort, fail] = [1811, 2, 3];

/**
 * SQLite keeps a journal for a statement that has a trigger with RAISE(ABORT), as the store's check
 * of row IDs gives most inserts. Any error then undoes the statement, unless its action is FAIL.
 * The answer holds until the schema or `PRAGMA foreign_keys` changes.
 */
export function isUndoneOnError(
  statement: Database.Statement,
  values: readonly unknown[],
): boolean {
  // Reading the rows of RETURNING can fail after the statement has succeeded.
  if (statement.reader) return false;
  const { database, source } = statement;
  try {
    // The program includes those of the triggers.
    const program = database.prepare<unknown[], Instruction>(`EXPLAIN ${source}`).all(...values);
    const halts = program.filter(({ opcode }) => opcode.startsWith('Halt'));
    const hasJournal = halts.some(({ p1, p2 }) => p1 === raised && p2 === abort);
    return hasJournal && halts.every(({ p2 }) => p2 !== fail);
  } catch (error) {
    // EXPLAIN may exceed a limit. That must not fail the write, which other replicas just run.
    if (/^SQLITE_(ERROR|TOOBIG)/.test(codeOf(error) ?? '')) return false;
    throw error;
  }
}
