/** Tests `lockLog` and abandoning a store. */
import fs from 'node:fs';
import { expect, test } from 'vitest';
import { lockLog } from '../src/index.ts';
import { inspectLog, openSurvivorLog } from '../src/inspect/index.ts';
import { append, openAndRecover, openFileLog, createTempDirectory, vote } from './fixture.ts';
import { openGroup, createSharedLog } from './shared/fixture.ts';

const successor = { slot: 41, digest: 'ab'.repeat(32), where: '/new/3' };

async function createLogWithVote(): Promise<string> {
  const directory = createTempDirectory();
  const { log } = await openAndRecover(directory);
  await append(log, [vote(1)]);
  await log.close();
  return directory;
}

test('never opens an abandoned store, and names its successor in the error', async () => {
  const directory = await createLogWithVote();
  const locked = await lockLog(directory);
  const { digest, slot, where } = successor;
  const withExtraField = { where, from: 'feedfacefeedface', slot, digest };
  locked.abandon(withExtraField);
  await locked.release();
  for (const opening of [openFileLog(directory), openSurvivorLog(directory)]) {
    await expect(opening).rejects.toMatchObject({ code: 'RSL_WRONG_STORE' });
    await expect(opening).rejects.toThrow(/through slot 41 continues as a new group in \/new\/3/);
  }
  // Inspection still works, and reports the successor.
  const { damage, identity, stores } = await inspectLog(directory);
  expect({ damage, successor: identity?.successor }).toEqual({ damage: [], successor });
  expect(stores[0]).toMatchObject({ votes: 1 });
});

test('prevents opening a locked log, and leaves it unchanged on release', async () => {
  const directory = await createLogWithVote();
  const identity = fs.readFileSync(`${directory}/identity`);
  const locked = await lockLog(directory);
  await expect(openFileLog(directory)).rejects.toMatchObject({ code: 'RSL_STORAGE_LOCKED' });
  await locked.release();
  expect(fs.readFileSync(`${directory}/identity`)).toEqual(identity);
  const { log, records } = await openAndRecover(directory);
  await expect(lockLog(directory)).rejects.toMatchObject({ code: 'RSL_STORAGE_LOCKED' });
  expect(records).toHaveLength(1);
  await log.close();
});

test('rejects an empty directory and a missing directory', async () => {
  for (const directory of [createTempDirectory(), `${createTempDirectory()}/none`]) {
    await expect(lockLog(directory)).rejects.toMatchObject({ code: 'RSL_INVALID_OPTION' });
  }
});

test('a shared log can be locked, but not abandoned', async () => {
  const shared = createTempDirectory();
  await (await openGroup(createSharedLog(shared), 'a')).close();
  const locked = await lockLog(shared);
  expect(() => locked.abandon(successor)).toThrow('is a shared log');
  await locked.release();
});
