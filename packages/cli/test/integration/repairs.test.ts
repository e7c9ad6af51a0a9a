/** The offline repairs refuse to lose results, and a diverged member leaves a backup. */
import { once } from 'node:events';
import { cpSync, readdirSync } from 'node:fs';
import { basename, join } from 'node:path';
import { rsl } from '@rsl/fixtures/cli/run.ts';
import { patiently, TestGroup } from '@rsl/fixtures/node/test-group.ts';
import { defineMachine, restoreBackup, startNode } from '@rsl/node';
import { expect, onTestFinished, test } from 'vitest';
import { recover } from '../../src/backup/recover.ts';

/** Machines with different prefixes diverge. */
const ordersWith = (prefix: string) =>
  defineMachine({
    state: () => ({ ids: [] as string[] }),
    commands: { create: ({ ids }) => ids[ids.push(prefix + ids.length) - 1] },
    queries: { ids: ({ ids }) => ids },
  });

async function start(group: TestGroup, id: number, members: number[], prefix: string) {
  const node = await startNode({ ...group.options(id, members), machine: ordersWith(prefix) });
  onTestFinished(() => node.close());
  return node.on('error', () => {});
}

/** Starts a group in which member 1 has the prefix `a`. */
async function startThree(second: string, third: string) {
  const group = await TestGroup.create(4);
  const member = (id: number, prefix: string) => start(group, id, [1, 2, 3], prefix);
  const nodes = await Promise.all([member(1, 'a'), member(2, second), member(3, third)]);
  await nodes[0].createGroup(patiently);
  return { group, nodes, backup: join(group.dataDir(1), 'snapshots/diverged') };
}

async function restoreIds(group: TestGroup, backup: string) {
  await rsl('restore', backup, '--data', group.dataDir(4));
  const node = await start(group, 4, [4], 'fixed');
  await node.createGroup(patiently);
  return node.queries.ids(undefined, patiently);
}

test('if no quorum agrees, a replay is refused, and the backup has the served state', async () => {
  const { backup, group, nodes } = await startThree('b', 'c');
  expect(await nodes[0].commands.create(undefined, patiently)).toBe('a0');
  const alarms = () => nodes[0].status().alarms.map(({ kind }) => kind);
  await expect.poll(alarms, { timeout: patiently.timeoutMs }).toContain('diverged');
  await Promise.all(nodes.map((node) => node.close()));

  await expect(start(group, 1, [1, 2, 3], 'fixed')).rejects.toThrow('snapshots/diverged');
  const builtIn = () => ({ stateMachine: ordersWith('fixed').create() });
  const options = {
    data: group.dataDir(1),
    to: group.dataDir(4),
    skipSlot: [],
    yes: true,
    builtIn,
  };
  await expect(recover(options)).rejects.toThrow('snapshots/diverged');
  expect(await restoreIds(group, backup)).toEqual(['a0']);
});

test('an outvoted member has its backup before a listener can end the process', async () => {
  const { backup, group, nodes } = await startThree('b', 'b');
  const files = once(nodes[0], 'error').then(() => readdirSync(backup));
  await nodes[0].commands.create(undefined, patiently);
  expect(await files).toEqual([expect.stringMatching(/\.snapshot$/)]);
  expect(await restoreIds(group, backup)).toEqual(['a0']);
});

test("restore takes a node's outdated snapshot only if given the file", async () => {
  const group = await TestGroup.create(4);
  const node = await start(group, 1, [1], 'a');
  await node.createGroup(patiently);
  await node.commands.create(undefined, patiently);
  const { location } = await node.snapshots.saveNow();
  await node.commands.create(undefined, patiently);
  await node.close();
  const refused = restoreIds(group, join(group.dataDir(1), 'snapshots'));
  await expect(refused).rejects.toThrow(`\`rsl recover\`. To lose them, pass ${location}`);
  // This stands for the backup of a divergence that has ended since.
  cpSync(location, join(group.dataDir(1), 'snapshots/diverged', basename(location)));
  for (const name of ['snapshots', 'snapshots/diverged']) {
    const options = { backup: join(group.dataDir(1), name), dataDir: group.dataDir(4) };
    await expect(restoreBackup(options)).rejects.toThrow('goes on to slot');
  }
  expect(await restoreIds(group, location)).toEqual(['a0']);
});
