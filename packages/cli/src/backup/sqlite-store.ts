/** Loads `@rsl/state-sqlite`, which the command line does not depend on. */
import { createRequire } from 'node:module';
import { join, resolve } from 'node:path';
import { pathToFileURL } from 'node:url';
import { InvalidOptionError } from '@rsl/core';
import type { Store } from '@rsl/machine';

export const sqliteFileIn = (directory: string): string => join(directory, 'state.sqlite');

/**
 * Uses the application's own copy of the package, as the copies of its code do. Throws
 * RSL_INVALID_OPTION, which names `flag`, if there is none.
 */
export async function importSqliteStore(flag: string): Promise<(directory: string) => Store> {
  let path: string;
  try {
    path = createRequire(resolve('package.json')).resolve('@rsl/state-sqlite');
  } catch (cause) {
    const problem = `needs @rsl/state-sqlite, which is not installed in ${process.cwd()}`;
    const advice = "run this in the application's folder, or `npm install @rsl/state-sqlite`";
    throw new InvalidOptionError(flag, `${problem}; ${advice}`, { cause });
  }
  const { SqliteStore } = await import(pathToFileURL(path).href);
  return (directory) => new SqliteStore(sqliteFileIn(directory));
}
