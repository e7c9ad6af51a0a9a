/** Tests which error reports the failure of each method of a store, however the node is run. */
import { once } from 'node:events';
import { silentLogger } from '@rsl/core';
import { storedCounter as machine, storeWith } from '@rsl/fixtures/node/counter-store.ts';
import { patiently, TestGroup } from '@rsl/fixtures/node/test-group.ts';
import { describe, expect, onTestFinished, test } from 'vitest';
import { startHost, startNode } from '../../src/index.ts';

function fail(): never {
  throw new Error('write EIO');
}

const cause = { message: 'write EIO' };
const storeFault = { code: 'RSL_STORAGE_FAILED', cause };

describe.each(['inline', 'thread', 'host'] as const)('%s', (mode) => {
  /** Returns a function that starts a node whose store has the methods in `overrides`. */
  async function setUp() {
    const group = await TestGroup.create(1);
    const options = group.options(1, [1]);
    const dataDir = group.dataDir(1);
    const { id, logger = silentLogger, members } = options;
    const host = mode === 'host' ? await startHost({ dataDir, id, logger, members }) : undefined;
    onTestFinished(() => host?.close());
    return async (overrides: object = {}) => {
      const own = { machine, store: storeWith(overrides), reports: false };
      const node = await (host?.startNode({ ...own, group: 'counter' }) ??
        startNode({ ...options, ...own, isolation: mode === 'thread' ? mode : 'inline' }));
      onTestFinished(() => node.close().catch(() => {}));
      if (node.status().configuration === 0) await node.createGroup();
      return node;
    };
  }

  test('a start fails with the exception of the store as the cause', async () => {
    const start = await setUp();
    await expect(start({ open: fail })).rejects.toMatchObject({ code: 'RSL_LOAD_FAILED', cause });
    // The first start saves the empty state, and later starts load it.
    await expect(start({ save: fail })).rejects.toMatchObject(storeFault);
    await (await start()).close();
    await expect(start({ load: fail })).rejects.toMatchObject({ code: 'RSL_LOAD_FAILED', cause });
    await expect(start({ commit: fail })).rejects.toMatchObject({
      code: 'RSL_LOAD_FAILED',
      cause: storeFault,
    });
    // None of these failures was blamed on the snapshot.
    expect(await (await start()).commands.add(1, patiently)).toBe(1);
  });

  test('a node outlasts a failed save, but not a failed commit', async () => {
    let isFailing = false;
    const failLater = () => (isFailing ? fail() : [0]);
    const node = await (await setUp())({
      save: failLater,
      commit: () => void failLater(),
      close: fail,
    });
    await node.commands.add(1, patiently);
    isFailing = true;
    await expect(node.snapshots.saveNow()).rejects.toThrow('write EIO');
    expect(node.status().reason).toBeUndefined();
    const failure = once(node, 'error');
    await node.commands.add(1, patiently).catch(() => {});
    expect(await failure).toMatchObject([storeFault]);
    // The failure of the store's `close` is reported too.
    await expect(node.close()).rejects.toMatchObject({ cause });
  });
});
