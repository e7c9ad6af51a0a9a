/** Creates the state machine on which a history executes its slots. */
import fs from 'node:fs';
import { tmpdir } from 'node:os';
import { basename, dirname, join, resolve } from 'node:path';
import { InvalidOptionError, isRslError } from '@rsl/core';
import type { Machine, MachineInstance } from '@rsl/machine';
import { definitionOf } from '@rsl/machine/internal';
import { loadStoredMachine, withReadOnlyCopies } from '@rsl/releases/internal';
import { withStorageErrors } from '@rsl/storage/data-files';
import type { HistoryOptions } from './api.ts';
import type { HistorySource } from './history-source.ts';

export interface HistoryMachine {
  readonly instance: MachineInstance;
  /** Deletes the files of a state on disk. Close the instance first. */
  readonly deleteFiles: () => Promise<void>;
}

export const byteLevelAdvice =
  'A byte-level machine, such as that of rsl-server, has no history of calls; use `replay`, or ' +
  '`executed()` on a node';

/** Returns the folder of the releases that may run, if any. */
export const releasesOf = ({ releases }: HistoryOptions, { directory }: HistorySource) =>
  releases ?? (directory && join(directory, 'releases'));

/** Replaces the advice of RSL_RELEASE_MISSING, which is meant for a member. */
export function explainMissingRelease(
  error: unknown,
  options: HistoryOptions,
  source: HistorySource,
): void {
  if (!isRslError(error, 'RSL_RELEASE_MISSING')) return;
  const id = /needs release (\w+)/.exec(error.message)?.[1];
  const releases = releasesOf(options, source);
  if (id === undefined) return;
  error.message =
    releases === undefined
      ? `the history needs release ${id}, which is not the given machine; pass \`releases\` too`
      : `${join(releases, `${id}.json`)} is missing or corrupt, but the history needs that ` +
        'release; copy the file from a member, or from another copy of the archive';
}

/** Returns a directory whose `releases` is the given folder, whatever that is named. */
function parentOf(releases: string, getScratch: () => string): string {
  const path = resolve(releases);
  if (basename(path) === 'releases') return dirname(path);
  fs.symlinkSync(path, join(getScratch(), 'releases'), 'junction');
  return getScratch();
}

async function loadMachine(
  options: HistoryOptions,
  source: HistorySource,
  getScratch: () => string,
): Promise<Machine> {
  const releases = releasesOf(options, source);
  const parent = releases && parentOf(releases, getScratch);
  if (options.machine !== undefined) return withReadOnlyCopies(options.machine, parent);
  const stored = parent === undefined ? undefined : await loadStoredMachine(parent);
  if (stored !== undefined) return stored;
  const folder = releases ?? join(source.log.location, 'releases');
  if (releases === undefined && fs.existsSync(folder) && fs.readdirSync(folder).length > 0) {
    const advice = `pass ${folder} if you trust it`;
    const problem = 'required, because the history runs the stored code of the machine';
    throw new InvalidOptionError('releases', `${problem}; ${advice}`);
  }
  const advice = 'check the path, or pass `machine` if the machine has no `module`';
  const problem = `${folder} has no copy of the machine's code; ${advice}`;
  throw new InvalidOptionError('releases', `${problem}. ${byteLevelAdvice}`);
}

export async function createMachine(
  options: HistoryOptions,
  source: HistorySource,
): Promise<HistoryMachine> {
  let scratch: string | undefined;
  const getScratch = (): string =>
    (scratch ??= withStorageErrors(`create a folder in ${tmpdir()} (TMPDIR)`, () =>
      fs.mkdtempSync(join(tmpdir(), 'rsl-history-')),
    ));
  const deleteFiles = async (): Promise<void> => {
    if (scratch !== undefined) await fs.promises.rm(scratch, { recursive: true, force: true });
  };
  try {
    const machine = await loadMachine(options, source, getScratch);
    const { store } = options;
    if (typeof definitionOf(machine).state === 'function')
      return { instance: machine.create(), deleteFiles };
    if (store !== undefined)
      return { instance: machine.create({ store: () => store(getScratch()) }), deleteFiles };
    const example = "(directory) => new SqliteStore(join(directory, 'state.sqlite'))";
    const advice = `pass --store sqlite to \`rsl history\`, or ${example} to readHistory`;
    throw new InvalidOptionError('store', `required, because the state is on disk; ${advice}`);
  } catch (error) {
    await deleteFiles();
    throw error;
  }
}
