/** Interrupts migrations between every pair of log stores. */
import { fork } from 'node:child_process';
import { once } from 'node:events';
import fs from 'node:fs';
import os from 'node:os';
import { join } from 'node:path';
import { expect, onTestFinished, test } from 'vitest';
import * as scenario from '../../../../../packages/core/test/migration/scenario.ts';
import { pairIn, storeNames } from './migration-stores.ts';

const fastRoot = fs.existsSync('/dev/shm') ? '/dev/shm' : os.tmpdir();

function temporaryFolder(root = os.tmpdir()): string {
  const folder = fs.mkdtempSync(join(root, 'rsl-migration-'));
  onTestFinished(() => fs.rmSync(folder, { recursive: true, force: true }));
  return folder;
}

test.each(storeNames.flatMap((from) => storeNames.map((to) => [from, to] as const)))(
  'exactly one log is usable if a migration from %s to %s stops at any step',
  async (from, to) => {
    const createPair = () => pairIn(temporaryFolder(fastRoot), from, to);
    expect(await scenario.checkEveryStep(createPair, 'forth')).toBe(12);
  },
);

test.each([
  ['shared', 'file', 'decided-through'],
  ['nvm', 'shared', 'outgoing'],
  ['file', 'nvm', 'retired'],
  ['nvm', 'file', 'active'],
] as const)('survives SIGKILL from %s to %s, before the %s record', async (from, to, step) => {
  const pair = pairIn(temporaryFolder(), from, to);
  await scenario.fill(pair.from);
  const expected = await scenario.stateOf(pair.from);
  const script = new URL('migration-child.ts', import.meta.url);
  const child = fork(script, [pair.directory, from, to, step]);
  expect(await once(child, 'exit')).toEqual([null, 'SIGKILL']);
  await scenario.checkRerun(pair, await scenario.voteInUsableLog(pair, expected));
});
