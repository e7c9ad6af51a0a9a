/** Moves the logs of a running group to other stores. */
import { existsSync, rmSync } from 'node:fs';
import { join } from 'node:path';
import { fileLog, sharedFileLog } from '@rsl/log-file';
import { openDecidedLog } from '@rsl/log-file/inspect';
import { expect, test } from 'vitest';
import { migrateLog } from '../../src/index.ts';
import { patiently, TestGroup } from '../test-group.ts';

const small = { segmentBytes: 256 * 1024 };

test('members that are migrated one by one, and back, remain the same voters', async () => {
  const group = await TestGroup.create(3);
  const ids = [1, 2, 3];
  const options = { renewsLostStores: false };
  await group.startWithAccount(ids, options);
  const storesOf = () => ids.map((id) => group.node(id).replica.status().store);
  const stores = storesOf();
  for (const isBack of [false, true]) {
    for (const id of ids) {
      const other = sharedFileLog(join(group.folder, `shared-${id}`), small).group();
      const [from, to] = isBack ? [other, small] : [small, other];
      await group.stop(id);
      await migrateLog({ id, dataDir: group.dataDir(id), from, to });
      // This needs the vote of the member that was migrated before.
      await group.node((id % 3) + 1).commands.deposit({ id: 'alice', amount: 1n }, patiently);
      await expect(group.start(id, ids, { log: from })).rejects.toThrow('was migrated to');
      await group.start(id, ids, { ...options, log: to });
      await group.balanceOn(id);
    }
  }
  expect(await group.balanceOn(3)).toBe(11n);
  expect(storesOf()).toEqual(stores);
});

test('refuses an empty log in place of the one that the node last used', async () => {
  const group = await TestGroup.create(1);
  const dataDir = group.dataDir(1);
  const log = fileLog(join(group.folder, 'other'), small);
  await group.startWithAccount([1]);
  await group.stop(1);
  await expect(group.start(1, [1], { log })).rejects.toThrow('move it with migrateLog');
  expect(existsSync(join(group.folder, 'other'))).toBe(false);
  const unnamed = { open: log.open.bind(log) };
  await expect(group.start(1, [1], { log: unnamed })).rejects.toThrow('the given store is empty');

  await migrateLog({ id: 1, dataDir, from: small, to: log });
  rmSync(join(dataDir, 'log'), { recursive: true });
  await expect(group.start(1, [1])).rejects.toThrow(`this node's log is in ${log.location}`);
  await group.start(1, [1], { log });
  expect(await group.balanceOn(1)).toBe(5n);
});

async function createStoppedNode() {
  const group = await TestGroup.create(1);
  await group.startWithAccount([1]);
  await group.stop(1);
  const [target, unused] = [join(group.folder, 'target'), join(group.folder, 'unused')];
  const options = { id: 1, dataDir: group.dataDir(1), from: small, to: fileLog(target, small) };
  return { options, target, unused };
}

test('a mistyped source is not created', async () => {
  const { options, unused } = await createStoppedNode();
  const from = fileLog(unused, small);
  await expect(migrateLog({ ...options, from })).rejects.toThrow('does not exist');
  expect(existsSync(unused)).toBe(false);
});

test('no target is created for a source that was migrated elsewhere', async () => {
  const { options, unused } = await createStoppedNode();
  await migrateLog(options);
  const to = fileLog(unused, small);
  await expect(migrateLog({ ...options, to })).rejects.toThrow('was migrated to');
  expect(existsSync(unused)).toBe(false);
});

test('the offline tools read the usable log of an interrupted migration', async () => {
  const { options, target } = await createStoppedNode();
  const onProgress = ({ step }: { step: string }) => {
    if (step === 'verifying') throw new Error('crash');
  };
  await expect(migrateLog({ ...options, onProgress })).rejects.toThrow('crash');
  const source = join(options.dataDir, 'log');
  await expect(openDecidedLog(target)).rejects.toThrow(`use the log in ${source}`);
  expect((await openDecidedLog(source)).name).toBe('default');
});
