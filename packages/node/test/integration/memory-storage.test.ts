/** Tests that a node which other machines can reach refuses to keep its files in memory. */
import fs from 'node:fs';
import { join } from 'node:path';
import { silentLogger } from '@rsl/core';
import { TestGroup } from '@rsl/fixtures/node/test-group.ts';
import { fileLog } from '@rsl/log-file';
import { fileSnapshots, snapshots } from '@rsl/snapshot';
import { beforeEach, describe, expect, onTestFinished, test } from 'vitest';
import { startHost, startNode } from '../../src/index.ts';
import { stored } from './stored-machine.ts';

async function setUp() {
  const group = await TestGroup.create(1);
  const memory = fs.mkdtempSync('/dev/shm/rsl-node-');
  onTestFinished(() => fs.rmSync(memory, { recursive: true, force: true }));
  const exposed = {
    listen: group.address(1).replace('127.0.0.1', '0.0.0.0'),
    allowPlaintext: true,
  };
  return { exposed, group, memory, path: join(memory, 'not', 'created') };
}

const refusalOf = (path: string) => ({
  code: 'RSL_INVALID_OPTION',
  message: expect.stringContaining(`${path} is in memory`),
});

describe('files in memory', () => {
  beforeEach(({ skip }) => {
    if (process.platform !== 'linux') skip('needs Linux');
  });

  test.each<[string, (path: string) => object]>([
    ['dataDir', (dataDir: string) => ({ dataDir })],
    ['a log', (path: string) => ({ log: fileLog(path) })],
    ['a snapshot store', (path: string) => ({ snapshots: { store: fileSnapshots(path) } })],
    ['snapshots', (path: string) => ({ snapshots: snapshots({ store: fileSnapshots(path) }) })],
    ['its state', (location: string) => ({ machine: stored, store: () => ({ location }) })],
  ])('a node that listens beyond loopback refuses %s there', async (_, optionsAt) => {
    const { exposed, group, memory, path } = await setUp();
    const start = startNode({ ...group.options(1, [1]), ...exposed, ...optionsAt(path) });
    await expect(start).rejects.toMatchObject(refusalOf(path));
    expect(fs.readdirSync(memory)).toEqual([]);
  });

  test('are allowed on loopback, and with allowMemoryStorage', async () => {
    const { exposed, group, path: dataDir } = await setUp();
    for (const options of [{}, { ...exposed, allowMemoryStorage: true }]) {
      await group.start(1, [1], { dataDir, ...options });
      await group.stop(1);
    }
    expect(group.warnings.join()).toContain('is in memory');
  });

  test('a host refuses them too, and its option covers its nodes', async () => {
    const { exposed, group, memory, path } = await setUp();
    const { id, machine, members } = group.options(1, [1]);
    const options = { id, logger: silentLogger, members, ...exposed, dataDir: path };
    await expect(startHost(options)).rejects.toMatchObject(refusalOf(path));
    expect(fs.readdirSync(memory)).toEqual([]);
    const host = await startHost({ ...options, allowMemoryStorage: true });
    try {
      await host.startNode({ group: 'a', machine });
    } finally {
      await host.close();
    }
  });
});
