/** Restores and recovers a node whose machine keeps its state in a file of its own. */
import { copyFileSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import type { StoredPosition } from '@rsl/core';
import { CounterStore, storedCounter as machine } from '@rsl/fixtures/node/counter-store.ts';
import { patiently, TestGroup } from '@rsl/fixtures/node/test-group.ts';
import { openSurvivorLog } from '@rsl/log-file/inspect';
import { replay } from '@rsl/snapshot/offline';
import { describe, expect, onTestFinished, test } from 'vitest';
import { createSnapshot, restoreBackup, rewriteSnapshot, startNode } from '../../src/index.ts';

const wrongState = { code: 'RSL_WRONG_STATE' };

function storeIn(file: string, storesHistory: boolean, onLoad = (): void => {}) {
  class Store extends CounterStore {
    override commit(position: StoredPosition): void {
      super.commit(storesHistory ? position : { slot: position.slot, version: position.version });
    }

    override load(totals: AsyncIterable<number>): Promise<void> {
      onLoad();
      return super.load(totals);
    }
  }
  return (): CounterStore => new Store(file);
}

describe.each([
  { isolation: 'inline', storesHistory: false },
  { isolation: 'thread', storesHistory: true },
] as const)('isolation $isolation, stores the history: $storesHistory', (variant) => {
  async function setUp() {
    const group = await TestGroup.create(1);
    const pathOf = (name: string): string => join(group.folder, name);
    const counts = { loads: 0 };
    const store = storeIn(pathOf('state'), variant.storesHistory, () => (counts.loads += 1));
    const { isolation } = variant;
    async function start(name: string) {
      const own = { machine, store, isolation, dataDir: pathOf(name) };
      const node = await startNode({ ...group.options(1, [1]), ...own });
      onTestFinished(() => node.close());
      if (node.status().configuration === 0) await node.createGroup();
      return node;
    }
    /** Checks the total before and after one more command. */
    async function expectTotal(name: string, total: number): Promise<void> {
      const node = await start(name);
      expect(await node.queries.total(undefined, patiently)).toBe(total);
      expect(await node.commands.add(1, patiently)).toBe(total + 1);
      await node.close();
    }
    // The backup holds a total of 20. The file is kept at the totals 10, 20 and 30.
    const node = await start('old');
    let backup = '';
    for (const total of [10, 20, 30]) {
      await node.commands.add(10, patiently);
      copyFileSync(pathOf('state'), pathOf(`state-${total}`));
      if (total === 20) backup = (await node.snapshots.saveNow()).location;
    }
    await node.close();
    const swapIn = (total: number): void => copyFileSync(pathOf(`state-${total}`), pathOf('state'));
    return { backup, counts, expectTotal, pathOf, start, store, swapIn };
  }

  test.each([10, 20, 30])('a restore replaces the stored total %i, also later', async (total) => {
    const { backup, expectTotal, pathOf, start, swapIn } = await setUp();
    await restoreBackup({ backup, dataDir: pathOf('new') });
    swapIn(total);
    if (total > 20 && variant.storesHistory) {
      await expect(start('new')).rejects.toThrow('which the restored backup lacks');
      expect(readFileSync(pathOf('state'))).toEqual(readFileSync(pathOf('state-30')));
      rmSync(pathOf('state'));
    }
    await expectTotal('new', 20);
    await expectTotal('new', 21);
    swapIn(total);
    await expectTotal('new', 22);
  });

  test('a rewritten backup replaces the state that it was made from', async () => {
    const { backup, expectTotal, pathOf, store, swapIn } = await setUp();
    const options = {
      backup,
      machine,
      dataDir: pathOf('new'),
      edit: (s: { total: number }) => (s.total = 7),
    };
    await expect(rewriteSnapshot({ ...options, store })).rejects.toMatchObject(wrongState);
    const { backup: _, ...creation } = options;
    await expect(createSnapshot({ ...creation, store })).rejects.toMatchObject(wrongState);
    await rewriteSnapshot({ ...options, store: storeIn(pathOf('scratch'), false) });
    swapIn(20);
    await expectTotal('new', 7);
  });

  test('recovery leaves the stored state alone, and the new group replaces it', async () => {
    const { expectTotal, pathOf, store } = await setUp();
    const log = await openSurvivorLog(pathOf('old/log'), {});
    const through = JSON.parse(readFileSync(pathOf('state-10'), 'utf8')).slot as number;
    const options = { log, snapshots: pathOf('old/snapshots'), through };
    const refused = replay({ ...options, stateMachine: machine.create({ store }) });
    await expect(refused).rejects.toMatchObject(wrongState);
    expect(readFileSync(pathOf('state'))).toEqual(readFileSync(pathOf('state-30')));
    const stateMachine = machine.create({
      store: storeIn(pathOf('scratch'), variant.storesHistory),
    });
    const target = { group: log.name, to: pathOf('new/snapshots') };
    await replay({ ...options, stateMachine, beforeClose: (end) => end.writeInitialState(target) });
    if (variant.storesHistory) {
      await expect(expectTotal('new', 10)).rejects.toMatchObject(wrongState);
      rmSync(pathOf('state'));
    }
    await expectTotal('new', 10);
  });

  test('a member that lost its log but not its stored state votes again', async () => {
    const group = await TestGroup.create(3);
    const ids = [1, 2, 3];
    async function start(id: number) {
      const store = storeIn(join(group.folder, `state-${id}`), variant.storesHistory);
      const node = await startNode({
        ...group.options(id, ids),
        machine,
        store,
        isolation: variant.isolation,
      });
      onTestFinished(() => node.close());
      return node;
    }
    const [first, second, third] = await Promise.all([start(1), start(2), start(3)]);
    await first.createGroup();
    await third.commands.add(5, patiently);
    await third.close();
    rmSync(group.dataDir(3), { recursive: true });
    await first.commands.add(1, patiently);
    const rejoined = await start(3);
    expect(await rejoined.queries.total(undefined, { ...patiently, consistency: 'local' })).toBe(6);
    const { store } = rejoined.replica.status();
    const isRenewed = () =>
      rejoined.replica.status().members.some((m) => m.store === store && m.role === 'voter');
    await expect.poll(isRenewed, { timeout: patiently.timeoutMs }).toBe(true);
    await second.close();
    expect(await rejoined.commands.add(1, patiently)).toBe(7);
  });

  test('the snapshot of the empty state is not a backup', async () => {
    const { backup, pathOf } = await setUp();
    rmSync(backup);
    const restoring = restoreBackup({ backup: pathOf('old/snapshots'), dataDir: pathOf('new') });
    await expect(restoring).rejects.toThrow('contains no complete snapshot');
  });
});

test('a half-loaded state is never used, even if its snapshot is lost', async () => {
  const group = await TestGroup.create(1);
  const file = join(group.folder, 'state');
  async function start(onLoad?: () => void) {
    const node = await startNode({
      ...group.options(1, [1]),
      machine,
      store: storeIn(file, true, onLoad),
    });
    onTestFinished(() => node.close());
    return node;
  }
  const node = await start();
  await node.createGroup();
  await node.commands.add(1, patiently);
  copyFileSync(file, `${file}-old`);
  await node.commands.add(1, patiently);
  const { location } = await node.snapshots.saveNow();
  await node.close();
  // The old state matches the log, but is behind the snapshot. The load changes it, and crashes.
  copyFileSync(`${file}-old`, file);
  const crashing = start(() => {
    writeFileSync(file, JSON.stringify({ ...JSON.parse(readFileSync(file, 'utf8')), total: 100 }));
    throw new Error('crashed');
  });
  await expect(crashing).rejects.toMatchObject({ code: 'RSL_LOAD_FAILED' });
  rmSync(location);
  expect(await (await start()).queries.total(undefined, patiently)).toBe(2);
});

test('a state that a crash kept from being emptied does not pass for an empty one', async () => {
  const group = await TestGroup.create(1);
  const file = join(group.folder, 'state');
  const start = (onLoad?: () => void) =>
    startNode({ ...group.options(1, [1]), machine, store: storeIn(file, false, onLoad) });
  const node = await start();
  await node.createGroup();
  await node.commands.add(5, patiently);
  await node.close();
  // The state has no history, so the node loads its only snapshot, that of the empty state.
  const crashing = start(() => {
    throw new Error('crashed');
  });
  await expect(crashing).rejects.toMatchObject({ code: 'RSL_LOAD_FAILED' });
  rmSync(join(group.dataDir(1), 'snapshots'), { recursive: true });
  // A replay of the log on top of that state would make the total 10.
  const total = start().then(async (restarted) => {
    onTestFinished(() => restarted.close());
    return restarted.queries.total(undefined, patiently);
  });
  await expect(total).rejects.toMatchObject(wrongState);
});
