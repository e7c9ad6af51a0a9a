/** Creates the state machine on which a history executes its slots. */
import fs from 'node:fs';
import { tmpdir } from 'node:os';
import { basename, dirname, join, resolve } from 'node:path';
import { InvalidOptionError } from '@rsl/core';
import type { Machine, MachineInstance } from '@rsl/machine';
import { definitionOf } from '@rsl/machine/internal';
import { loadStoredMachine, withReadOnlyCopies } from '@rsl/releases/internal';
import { withStorageErrors } from '@rsl/storage/data-files';
import type { HistoryOptions } from './api.ts';
import type { HistorySource } from './history-source.ts';

export interface HistoryMachine {
  readonly instance: MachineInstance;
  /** Deletes the files of a state on disk. Close the instance first. */
  readonly deleteFiles: () => void;
}

export const byteLevelAdvice =
  'A byte-level machine, such as that of rsl-server, has no history of calls; use `replay`, or ' +
  '`executed()` on a node';

/** Returns the folder of the releases that may run, if any. */
export function releasesOf({ releases }: HistoryOptions, { directory }: HistorySource) {
  if (releases === undefined) return directory && join(directory, 'releases');
  if (basename(resolve(releases)) === 'releases') return resolve(releases);
  const advice = 'pass the folder `releases` of an archive or of a data directory';
  throw new InvalidOptionError('releases', `${releases} has another name; ${advice}`);
}

async function loadMachine(options: HistoryOptions, source: HistorySource): Promise<Machine> {
  const releases = releasesOf(options, source);
  const parent = releases && dirname(releases);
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
  const machine = await loadMachine(options, source);
  const { store } = options;
  if (typeof definitionOf(machine).state === 'function')
    return { instance: machine.create(), deleteFiles: () => {} };
  if (store === undefined) {
    const example = "(directory) => new SqliteStore(join(directory, 'state.sqlite'))";
    const advice = `pass --store sqlite to \`rsl history\`, or ${example} to readHistory`;
    throw new InvalidOptionError('store', `required, because the state is on disk; ${advice}`);
  }
  const directory = withStorageErrors(`create a folder in ${tmpdir()} (TMPDIR)`, () =>
    fs.mkdtempSync(join(tmpdir(), 'rsl-history-')),
  );
  const deleteFiles = (): void => fs.rmSync(directory, { recursive: true, force: true });
  try {
    return { instance: machine.create({ store: () => store(directory) }), deleteFiles };
  } catch (error) {
    deleteFiles();
    throw error;
  }
}
