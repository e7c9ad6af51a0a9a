/** `rsl export`: turns a backup into JSON or a SQLite file, without the application's code. */
import { existsSync, mkdirSync, mkdtempSync, renameSync, rmSync } from 'node:fs';
import { dirname, resolve } from 'node:path';
import { pipeline } from 'node:stream/promises';
import { InvalidOptionError, isRslError } from '@rsl/core';
import { messageOf } from '@rsl/core/protocol';
import { readSavedItems, walkSavedState } from '@rsl/machine/internal';
import { checkNoLaterSlots, readLocation } from '@rsl/node/internal';
import { ignoreUnsyncable, syncDirectory } from '@rsl/platform';
import { type BackupContent, readBackup } from '@rsl/snapshot/offline';
import { onExitSignal } from '../common/on-exit-signal.ts';
import { printJson, printToStderr, programName } from '../common/output.ts';
import { showOfflineProgress, withProgress } from '../common/progress.ts';
import { importSqliteStore, sqliteFileIn } from './sqlite-store.ts';
import { JsonWriter, ObjectSurvey } from './state-json.ts';

export async function exportBackup(
  backup: string,
  { sqlite }: { readonly sqlite?: string },
): Promise<void> {
  const remedy = 'a new backup from `rsl backup` or `rsl replay --to`';
  if (readLocation(backup) !== undefined)
    throw new InvalidOptionError('backup', `${backup} is a data directory; export ${remedy}`);
  await checkNoLaterSlots(backup, remedy);
  const run = (): Promise<void> =>
    readBackup({ backup, onProgress: showOfflineProgress }, (content) =>
      sqlite === undefined ? printState(content) : writeDatabase(content, resolve(sqlite)),
    );
  // A progress bar would overwrite the JSON on the same terminal.
  await (sqlite === undefined && process.stdout.isTTY ? run() : withProgress(run));
}

const summaryOf = ({ slot, timeMs, version }: BackupContent) => ({
  slot,
  time: new Date(timeMs).toISOString(),
  version,
});

async function printState(content: BackupContent): Promise<void> {
  const survey = new ObjectSurvey();
  let isOnDisk = false;
  try {
    for await (const progress of walkSavedState(content.readState(), survey))
      isOnDisk = progress.isOnDisk;
  } catch (cause) {
    if (isRslError(cause)) throw cause;
    const advice = "only the machine's own `load` can read it; use `replay` from @rsl/snapshot";
    throw new InvalidOptionError('backup', `${messageOf(cause)}, so ${advice}`, { cause });
  }
  if (isOnDisk)
    printToStderr(
      `${programName}: the state is on disk, so the JSON has the items that its store has saved; ` +
        'for a SQLite database, pass --sqlite FILE',
    );
  async function* generate(): AsyncGenerator<Buffer> {
    const writer = new JsonWriter(summaryOf(content), survey);
    for await (const _ of walkSavedState(content.readState(), writer)) yield writer.take();
    yield writer.end();
  }
  await pipeline(generate, process.stdout, { end: false }).catch((error: NodeJS.ErrnoException) => {
    // The reader of the pipe may exit early, as `head` does.
    if (error.code !== 'EPIPE') throw error;
  });
}

/** `file` appears only once it is complete. */
async function writeDatabase(content: BackupContent, file: string): Promise<void> {
  // SQLite would apply a journal that an earlier database has left to the new one.
  const existing = ['', '-wal', '-journal'].map((suffix) => file + suffix).find(existsSync);
  if (existing !== undefined)
    throw new InvalidOptionError('--sqlite', `${existing} exists; pass the path of a new file`);
  const createStore = await importSqliteStore('--sqlite');
  mkdirSync(dirname(file), { recursive: true });
  const scratch = mkdtempSync(`${file}.partial-`);
  const removeScratch = (): void => rmSync(scratch, { recursive: true, force: true });
  const cancelCleanUp = onExitSignal(removeScratch);
  const store = createStore(scratch);
  try {
    const { slot, version } = content;
    await store.open();
    // This history matches no log, so a node that is started on the file does not build on it.
    store.commit({ slot, version, history: 'export' });
    const items = readSavedItems(content.readState()) as AsyncIterable<never>;
    await store.load(items, { version }).catch(rethrowAsForeign);
    await store.close?.();
    renameSync(sqliteFileIn(scratch), file);
    await syncDirectory(dirname(file)).catch(ignoreUnsyncable);
  } finally {
    await store.close?.();
    removeScratch();
    cancelCleanUp();
  }
  printJson({ ...summaryOf(content), location: file });
}

/** An error with a code comes from the disk, SQLite or the snapshot file, not from the content. */
function rethrowAsForeign(cause: unknown): never {
  if (Reflect.has(Object(cause), 'code')) throw cause;
  const problem = `the backup is not of a state in SQLite (${messageOf(cause)})`;
  throw new InvalidOptionError('--sqlite', `${problem}; omit the flag to get JSON`, { cause });
}
