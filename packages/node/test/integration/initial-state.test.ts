/** Starts groups from snapshots that were created or rewritten with the user's own data. */
import { bank } from '@rsl/fixtures/node/bank.ts';
import { patiently, TestGroup } from '@rsl/fixtures/node/test-group.ts';
import { defineMachine } from '@rsl/machine';
import { expect, onTestFinished, test } from 'vitest';
import { createSnapshot, restoreBackup, rewriteSnapshot, startNode } from '../../src/index.ts';

test('a group can start from the output of createSnapshot or rewriteSnapshot', async () => {
  const group = await TestGroup.create();
  const { location } = await createSnapshot({
    dataDir: group.dataDir(1),
    machine: bank,
    edit: ({ accounts }) =>
      accounts.set('alice', { balance: 7n, tags: new Set(), openedAt: new Date(0) }),
  });
  await restoreBackup({ dataDir: group.dataDir(2), backup: location });
  for (const id of [2, 1]) await group.start(id, [1, 2]);
  await group.node(1).createGroup();
  expect(await group.node(2).commands.deposit({ id: 'alice', amount: 1n }, patiently)).toBe(8n);
  const { location: backup } = await group.node(2).snapshots.saveNow();
  await expect(restoreBackup({ dataDir: group.dataDir(1), backup })).rejects.toThrow(
    /already contains (address\.json|log)/,
  );

  await rewriteSnapshot({
    dataDir: group.dataDir(3),
    backup,
    slot: 1_000,
    machine: bank,
    edit({ accounts }) {
      for (const account of accounts.values()) account.balance *= 100n;
    },
  });
  const node = await group.start(3, [3]);
  await node.createGroup();
  expect(await node.commands.deposit({ id: 'alice', amount: 1n }, patiently)).toBe(801n);
  expect(node.status().executedThrough).toBeGreaterThan(1_000);
});

test('a created state has the latest version, and is not migrated', async () => {
  const machine = defineMachine({
    state: () => ({ steps: ['initial'] }),
    migrate: { 2: ({ steps }) => void steps.push('migrated') },
    commands: { read: ({ steps }) => steps },
  });
  const group = await TestGroup.create();
  const { dataDir = '', members } = group.options(1, [1]);
  await createSnapshot({ dataDir, machine, edit: ({ steps }) => steps.push('edited') });
  const log = { segmentBytes: 256 * 1024 };
  const node = await startNode({ machine, id: 1, members, dataDir, log });
  await node.createGroup();
  onTestFinished(() => node.close());
  expect(await node.commands.read(undefined, patiently)).toEqual(['initial', 'edited']);
  await node.close();
});
