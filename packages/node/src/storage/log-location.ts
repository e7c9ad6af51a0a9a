/**
 * Records the location of a node's log in `dataDir`. This detects a `log` option that was changed
 * by mistake, which would otherwise start the node with an empty log.
 */
import fs from 'node:fs';
import { isAbsolute, join, resolve, sep } from 'node:path';
import { type Factory, RslError } from '@rsl/core';
import { createOpenContext, type LogStore, type OpenContext } from '@rsl/core/protocol';
import { replaceFile } from '@rsl/platform';
import { withStorageErrors } from '@rsl/storage/data-files';

const defaultLocation = 'log'; // Relative to `dataDir`.
const unknownLocation = 'a custom store';

const locationFileOf = (dataDir: string): string => resolve(dataDir, 'log-location');

/**
 * Returns the location to record. A path within `dataDir` is made relative, so that it stays valid
 * if the directory is moved.
 */
function locationOf(dataDir: string, { location = unknownLocation }: Factory<LogStore>): string {
  const prefix = resolve(dataDir) + sep;
  return location.startsWith(prefix) ? location.slice(prefix.length) : location;
}

/** Returns where the node last kept its log, or undefined if it has never had one. */
export function readLocation(dataDir: string): string | undefined {
  if (fs.existsSync(locationFileOf(dataDir)))
    return fs.readFileSync(locationFileOf(dataDir), 'utf8').trimEnd();
  // Nothing is recorded, so check for a log in the default location by its `identity` file.
  return fs.existsSync(join(dataDir, defaultLocation, 'identity')) ? defaultLocation : undefined;
}

/** Rejects with RSL_WRONG_STORE if `log` is empty, and the node last ran with another log. */
export async function checkLogLocation(
  dataDir: string,
  log: Factory<LogStore>,
  replica: Parameters<typeof createOpenContext>[0],
): Promise<void> {
  const previous = readLocation(dataDir);
  if (previous === undefined || previous === locationOf(dataDir, log)) return;
  if (!(await isEmpty(log, createOpenContext(replica)))) return;
  const defaultLog = resolve(dataDir, defaultLocation);
  throw new RslError(
    'RSL_WRONG_STORE',
    `this node's log is in ${previous === defaultLocation ? defaultLog : previous}, and ` +
      `${log.location ?? 'the given store'} is empty; start with the existing log. If it is ` +
      'lost, or to change the log store, keep this data directory and start with an empty one. ' +
      'That needs a running majority of the voters without this node; see ' +
      'docs/guide/swapping-parts.md',
  );
}

async function isEmpty(factory: Factory<LogStore>, context: OpenContext): Promise<boolean> {
  const { location = '' } = factory;
  // Do not open a store that does not exist, because that would create it.
  if (isAbsolute(location) && !fs.existsSync(location)) return true;
  let log: LogStore | undefined;
  let recordCount = 0;
  try {
    log = await factory.open({ ...context, refusesCopies: true });
    await log.recover(() => {
      recordCount += 1;
    });
    return recordCount === 0;
  } catch (error) {
    // Treat a corrupt log as not empty. The replica may be able to repair it with a snapshot.
    if ((error as { code?: unknown }).code === 'RSL_LOG_CORRUPT') return false;
    throw error;
  } finally {
    await log?.close();
  }
}

/** Records the location of `log`, unless `readLocation` already returns that location. */
export function recordLogLocation(dataDir: string, log: Factory<LogStore>): void {
  const location = locationOf(dataDir, log);
  const file = locationFileOf(dataDir);
  withStorageErrors(`write ${file}`, () => {
    // If the node keeps its log and snapshots elsewhere, `dataDir` may not exist.
    if (!fs.existsSync(dataDir) || readLocation(dataDir) === location) return;
    replaceFile(file, `${location}\n`);
  });
}
