import fs from 'node:fs';
import { expect, test } from 'vitest';
import { lockLog } from '../src/index.ts';
import { inspectLog, survivingLog } from '../src/inspect/index.ts';
import { append, openAndRecover, openFileLog, createTempDirectory, vote } from './fixture.ts';
import { openGroup, createSharedLog } from './shared/fixture.ts';

const successor = { slot: 41, digest: 'ab'.repeat(32), where: '/new/3' };

async function oneVote(): Promise<string> {
  const directory = createTempDirectory();
  const { log } = await openAndRecover(directory);
  await append(log, [vote(1)]);
  await log.close();
  return directory;
}

test('a store that was given up is never opened again, and says where its group went', async () => {
  const directory = await oneVote();
  const held = await lockLog(directory);
  const { digest, slot, where } = successor;
  const known = { where, from: 'feedfacefeedface', slot, digest };
  held.abandon(known);
  await held.release();
  for (const opening of [openFileLog(directory), survivingLog(directory)]) {
    await expect(opening).rejects.toMatchObject({ code: 'RSL_WRONG_STORE' });
    await expect(opening).rejects.toThrow(/through slot 41 went on as a new group, from \/new\/3/);
  }
  // Whoever looks into it finds everything, and this.
  const { damage, identity, stores } = await inspectLog(directory);
  expect({ damage, successor: identity?.successor }).toEqual({ damage: [], successor });
  expect(stores[0]).toMatchObject({ votes: 1 });
});

test('nobody opens a log that is held, and whoever lets go has changed nothing', async () => {
  const directory = await oneVote();
  const identity = fs.readFileSync(`${directory}/identity`);
  const held = await lockLog(directory);
  await expect(openFileLog(directory)).rejects.toMatchObject({ code: 'RSL_STORAGE_LOCKED' });
  await held.release();
  expect(fs.readFileSync(`${directory}/identity`)).toEqual(identity);
  const { log, records } = await openAndRecover(directory);
  await expect(lockLog(directory)).rejects.toMatchObject({ code: 'RSL_STORAGE_LOCKED' });
  expect(records).toHaveLength(1);
  await log.close();
});

test('what is no log of one group is not held', async () => {
  const shared = createTempDirectory();
  await (await openGroup(createSharedLog(shared), 'a')).close();
  for (const directory of [createTempDirectory(), `${shared}/none`, shared]) {
    await expect(lockLog(directory)).rejects.toMatchObject({ code: 'RSL_INVALID_OPTION' });
  }
});
