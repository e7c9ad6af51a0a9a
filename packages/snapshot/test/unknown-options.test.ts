/** Tests that the public functions of this package suggest the name of a misspelt option. */
import { copySnapshot, fileSnapshots, snapshots } from '../src/index.ts';
import { inspectSnapshots } from '../src/inspect/index.ts';
import { replay, restoreBackup } from '../src/offline/index.ts';
import { expect, test } from 'vitest';

const cases: [name: string, typo: string, meant: string, call: (options: never) => unknown][] = [
  ['snapshots', 'everySlot', 'everySlots', (options) => snapshots(options)],
  ['snapshots', 'retainByte', 'retainBytes', (options) => snapshots(options)],
  ['fileSnapshots', 'compresion', 'compression', (options) => fileSnapshots('nowhere', options)],
  ['inspectSnapshots', 'verfy', 'verify', (options) => inspectSnapshots('nowhere', options)],
  ['copySnapshot', 'dir', 'directory', (options) => copySnapshot(options)],
  ['replay', 'thrugh', 'through', (options) => replay(options)],
  ['restoreBackup', 'bakup', 'backup', (options) => restoreBackup(options)],
];

test.each(cases)('%s rejects %s and suggests %s', async (_, typo, meant, call) => {
  await expect((async () => call({ [typo]: 1 } as never))()).rejects.toMatchObject({
    code: 'RSL_INVALID_OPTION',
    message: expect.stringContaining(`${typo}: unknown option; did you mean ${meant}?`) as string,
  });
});
