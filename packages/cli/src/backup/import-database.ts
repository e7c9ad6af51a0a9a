/** `rsl import`: turns an ordinary SQLite database into a backup, from which a new group starts. */
import { dirname, resolve } from 'node:path';
import { InvalidOptionError } from '@rsl/core';
import { messageOf } from '@rsl/core/protocol';
import { defineMachine, onDisk, type Store } from '@rsl/machine';
import { createSnapshot } from '@rsl/snapshot/offline';
import { printJson } from '../common/output.ts';
import { withScratchFolder } from './scratch-folder.ts';
import { importSqliteStore } from './sqlite-store.ts';

export interface ImportOptions {
  /** The last migration that the database's tables reflect, or 1 for none. */
  readonly migration: number;
  readonly to: string;
}

type ImportingStore = Store & { importFrom(file: string): Promise<void> };

export async function importDatabase(file: string, options: ImportOptions): Promise<void> {
  const { migration, to } = options;
  const createStore = await importSqliteStore('import');
  // The machine only gives the backup its version.
  const migrate = migration === 1 ? {} : { [migration]: (): void => {} };
  const machine = defineMachine({ state: onDisk<ImportingStore>(), migrate, commands: {} });
  const { bytes, location } = await withScratchFolder([dirname(resolve(to))], (getScratch) => {
    const store = createStore(getScratch()) as ImportingStore;
    const edit = (): Promise<void> =>
      store.importFrom(resolve(file)).catch((cause: unknown) => {
        throw new InvalidOptionError('file', `cannot import ${file}: ${messageOf(cause)}`, {
          cause,
        });
      });
    return createSnapshot({ to, group: 'default', machine, store: () => store, edit });
  });
  printJson({ version: migration, bytes, location });
}
