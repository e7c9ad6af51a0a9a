/** Tests the lock on a snapshot directory. */
import { expect, test } from 'vitest';
import { nodeFileSystem } from '../../src/store/file-system.ts';
import { openStore, createTempDirectory } from '../store-fixture.ts';

test('only one store at a time can open a directory (S7)', async () => {
  const directory = createTempDirectory();
  const store = await openStore(nodeFileSystem, directory);
  await expect(openStore(nodeFileSystem, directory)).rejects.toMatchObject({
    code: 'RSL_STORAGE_LOCKED',
  });
  await store.close();
  await (await openStore(nodeFileSystem, directory)).close();
});

test('a store that fails to open releases the lock', async () => {
  const directory = createTempDirectory();
  const store = await openStore(nodeFileSystem, directory, {}, 'ours');
  const membership = { group: 'a', number: 1, firstSlot: 1, members: [], previous: [] };
  const writer = await store.create({ slot: 1, membership, layout: 1 });
  await writer.commit();
  await store.close();
  await expect(openStore(nodeFileSystem, directory, {}, 'theirs')).rejects.toMatchObject({
    code: 'RSL_WRONG_STORE',
  });
  await (await openStore(nodeFileSystem, directory, {}, 'ours')).close();
});
