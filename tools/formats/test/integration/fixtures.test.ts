/** This code reads the file logs, snapshots and backups of every released commit. */
import { join } from 'node:path';
import { openDecidedLog } from '@rsl/log-file/inspect';
import { restoreBackup, silentLogger, startHost, startNode, withReleases } from '@rsl/node';
import { inspectSnapshots } from '@rsl/snapshot/inspect';
import { replay } from '@rsl/snapshot/offline';
import { describe, expect, onTestFinished, test } from 'vitest';
import {
  fileLogOptions,
  hostGroups,
  itemsOptions,
  patiently,
  unfinishedSlot,
} from '../../node-fixtures.ts';
import { phases, releasedCommits } from '../../versions.ts';
import { runCli } from '../../server-fixtures.ts';
import { valuesMachine } from '../../values.ts';
import * as fixtures from '../open-fixtures.ts';

const { checkValues, contentsOf, copyFixture, freeAddress, valuesOptions } = fixtures;

describe.each(releasedCommits)('the data of %s', (version) => {
  test('a node continues from its file log', () => fixtures.checkNodeFixture(version, 'file'));

  test('a server continues from its file log', () => fixtures.checkServerFixture(version, 'file'));

  test('a replay gives the recorded results and states', async () => {
    const dataDir = join(copyFixture(version, 'node-file'), 'data');
    const { verifiedSlots } = await replay({
      stateMachine: (await withReleases(valuesMachine, dataDir)).create(),
      log: await openDecidedLog(join(dataDir, 'log')),
      snapshots: join(dataDir, 'snapshots'),
    });
    expect(verifiedSlots).toBeGreaterThan(30);
  });

  test('a local node replays two releases, and names its unfinished slot', async () => {
    const dataDir = join(copyFixture(version, 'local-node'), 'data');
    const errors: object[] = [];
    const logger = { ...silentLogger, error: (fields: object) => void errors.push(fields) };
    const log = { ...fileLogOptions, moved: true };
    const options = { ...valuesOptions().options, dataDir, log };
    const node = await startNode({ ...options, logger });
    onTestFinished(() => node.close());
    const state = await node.queries.describe(undefined, patiently);
    expect(state).toEqual({ values: [], sum: 21, migrations: 1 });
    expect(errors).toMatchObject([{ event: 'unfinished-slot', slot: unfinishedSlot }]);
  });

  test("a member refuses a local node's directory", async () => {
    const dataDir = join(copyFixture(version, 'local-node'), 'data');
    const own = { id: 1, members: { 1: await freeAddress() }, dataDir, logger: silentLogger };
    const start = startNode({ ...valuesOptions().options, ...own });
    await expect(start).rejects.toThrow('belongs to a single local node');
  });

  test('a host continues from its shared log', async () => {
    const folder = copyFixture(version, 'host');
    const members = { 1: await freeAddress() };
    const { delivered, options } = valuesOptions();
    const start = async () => {
      const log = { ...fileLogOptions, moved: true };
      const dataDir = join(folder, 'data');
      const host = await startHost({ id: 1, members, dataDir, log, logger: silentLogger });
      onTestFinished(() => host.close());
      return {
        host,
        list: await host.startNode({ ...itemsOptions, group: hostGroups.items }),
      };
    };
    const { host, list } = await start();
    expect(host.listGroups()).toEqual([hostGroups.values, hostGroups.items]);
    const node = await host.startNode({ ...options, group: hostGroups.values });
    for (const one of [node, list]) expect(one.status().firstSlot).toBeGreaterThan(1);
    await checkValues(node, delivered, contentsOf(folder), phases);

    await list.snapshots.saveNow();
    await list.commands.push('new', patiently);
    await host.close();
    const items = await (await start()).list.queries.items(undefined, patiently);
    expect(items).toEqual([{ phase: 'snapshot' }, { phase: 'log' }, 'new']);
  });

  test.each([
    ['backup', 'node-file', 'backup'],
    ['compressed snapshot', 'node-nvm', 'data/snapshots'],
  ])("a node's %s starts a new group", async (_, name, path) => {
    const folder = copyFixture(version, name);
    const dataDir = join(folder, 'restored');
    // A restore refuses the directory of a node whose log may go further, but takes a file.
    const [newest] = (await inspectSnapshots(join(folder, path))).snapshots;
    await restoreBackup({ backup: newest?.file as string, dataDir });
    const { delivered, options } = valuesOptions();
    const own = { id: 1, members: { 1: await freeAddress() }, dataDir, log: fileLogOptions };
    const node = await startNode({ ...options, ...own, logger: silentLogger });
    onTestFinished(() => node.close());
    await node.createGroup();
    await checkValues(node, delivered, contentsOf(folder), ['snapshot']);
  });

  test("a server's backup starts a new group", async () => {
    const folder = copyFixture(version, 'server-file');
    const data = join(folder, 'restored');
    await runCli('restore', join(folder, 'backup'), '--data', data);
    const { client, server } = await fixtures.startServer(data, await freeAddress(), 'file');
    await server.createGroup();
    await fixtures.checkKeys(client, folder, 'snapshot');
    expect(await client.call('KEYS', 'log:*')).toEqual([]);
  });
});
