/** Small instances of every log store, for the tests of migrations. */
import { join } from 'node:path';
import { withInternalOptions } from '@rsl/core/internal';
import { memoryLog } from '@rsl/testing';
import { fileLog, sharedFileLog } from '@rsl/log-file';
import { nvmLog } from '@rsl/log-nvm';
import type { Log, Pair } from '../../../../../packages/core/test/migration/scenario.ts';

const options = { segmentBytes: 256 * 1024, sync: 'inline' } as const;

const stores = {
  file: (path: string) => fileLog(path, options),
  shared: (path: string) => sharedFileLog(path, options).group(),
  nvm: (path: string) =>
    nvmLog(path, withInternalOptions({ bytes: 1024 * 1024, assumePmem: true })),
  memory: (): Log => memoryLog(),
};

export type StoreName = keyof typeof stores;
export const storeNames = Object.keys(stores) as StoreName[];

export const pairIn = (directory: string, from: StoreName, to: StoreName): Pair => ({
  directory,
  from: stores[from](join(directory, 'from')),
  to: stores[to](join(directory, 'to')),
});
