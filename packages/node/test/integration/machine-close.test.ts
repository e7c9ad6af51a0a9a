/** Tests that every way of using a machine ends with exactly one call of its `close`. */
import { join } from 'node:path';
import { startReplica, type StateMachine } from '@rsl/core';
import { storedCounter as machine, storeWith } from '@rsl/fixtures/node/counter-store.ts';
import { patiently, TestGroup } from '@rsl/fixtures/node/test-group.ts';
import { openDecidedLog } from '@rsl/log-file/inspect';
import { replay, type ReplayResult } from '@rsl/snapshot/offline';
import { expect, onTestFinished, test } from 'vitest';
import type { NodeMachine } from '../../src/api.ts';
import * as rsl from '../../src/index.ts';

function fail(): never {
  throw new Error('failed');
}

async function setUp() {
  const group = await TestGroup.create(1);
  /** The events of each store that has been created. */
  const histories: string[][] = [];
  const define = (overrides: object = {}) => ({
    machine,
    store: () => {
      const events = histories[histories.push([]) - 1] as string[];
      const close = () => Promise.resolve().then(() => events.push('closed'));
      return storeWith({ close, ...overrides })();
    },
  });
  async function start<M extends NodeMachine>(code: { machine: M }, options: object = {}) {
    const all = { ...group.options(1, [1]), ...options, ...code };
    const node = await rsl.startNode(all as rsl.NodeOptions<M>);
    onTestFinished(() => node.close().catch(() => {}));
    if (node.status().configuration === 0) await node.createGroup();
    return node;
  }
  function expectClosed(count: number): void {
    expect(histories.splice(0)).toEqual(Array.from({ length: count }, () => ['closed']));
  }
  return { define, expectClosed, group, histories, start };
}

test.each(['inline', 'thread'])(
  'a node closes it after a close or a failure (%s)',
  async (isolation) => {
    const { define, expectClosed, start } = await setUp();
    const node = await start(define(), { isolation });
    await Promise.all([node.close(), node.close()]);
    expectClosed(1);
    const failing = await start(define(), { isolation, reports: false });
    failing.on('error', () => {});
    await expect(failing.commands.fail(undefined, patiently)).rejects.toThrow('failed');
    await failing.close();
    expectClosed(1);
  },
);

test('a start that fails closes it, if it was created', async () => {
  const { define, expectClosed, group, start } = await setUp();
  await expect(start(define(), { reports: 0 })).rejects.toThrow('reports');
  expectClosed(0);
  await expect(start(define(), { timings: { tickMs: -1 } })).rejects.toThrow('tickMs');
  await expect(start(define({ open: fail }))).rejects.toThrow('failed');
  expectClosed(2);
  const node = await start(define());
  await expect(start(define())).rejects.toMatchObject({ code: 'RSL_STORAGE_LOCKED' });
  await expect(start(define(), { dataDir: group.dataDir(2) })).rejects.toMatchObject({
    code: 'RSL_LISTEN_FAILED',
  });
  await node.close();
  await expect(start(define({ load: fail }))).rejects.toMatchObject({ code: 'RSL_LOAD_FAILED' });
  expectClosed(4);
});

test('a refused second start does not close the machine of a running replica', async () => {
  const { define, expectClosed, histories, start } = await setUp();
  const instance = machine.create({ store: define().store });
  const node = await start({ machine: instance });
  await expect(start({ machine: instance })).rejects.toThrow('uses or has used it');
  await expect(startReplica({ stateMachine: instance } as never)).rejects.toThrow('group');
  expect(histories).toEqual([[]]);
  await node.close();
  await expect(start({ machine: instance })).rejects.toThrow('uses or has used it');
  expectClosed(1);
});

test('an exception from close is reported, and the directory is released', async () => {
  const { define, start } = await setUp();
  const node = await start(define({ close: fail }));
  await expect(node.close()).rejects.toThrow('close() threw: failed');
  await start(define());
});

test('a byte-level machine is closed only after its save has been released', async () => {
  const { start } = await setUp();
  const events: string[] = [];
  let onSaving = (): void => {};
  const isSaving = new Promise<void>((resolve) => (onSaving = resolve));
  const saver: StateMachine = {
    execute() {},
    async *save() {
      try {
        for (onSaving(); ;)
          yield await new Promise<Uint8Array>((resolve) => setImmediate(resolve, Uint8Array.of(0)));
      } finally {
        await new Promise((resolve) => setImmediate(resolve));
        events.push('released');
      }
    },
    async load() {},
    close: () => void events.push('closed'),
  };
  const node = await start({ machine: saver });
  const saving = node.snapshots.saveNow().catch((error: unknown) => error);
  await isSaving;
  await node.close();
  expect(await saving).toMatchObject({ code: 'RSL_CLOSED' });
  expect(events).toEqual(['released', 'closed']);
});

test('the offline tools close it, whether they succeed or fail', async () => {
  const { define, expectClosed, group, start } = await setUp();
  const node = await start(define());
  await node.commands.add(1, patiently);
  const backup = (await node.backup(join(group.folder, 'backups'), patiently)).location;
  await node.close();
  expectClosed(1);
  let count = 0;
  const newDirectory = (): string => join(group.folder, `new-${(count += 1)}`);
  const log = await openDecidedLog(join(group.dataDir(1), 'log'));
  const snapshots = join(group.dataDir(1), 'snapshots');
  const write = (result: ReplayResult) =>
    result.writeInitialState({ group: 'new', to: newDirectory() });
  const edit = (): void => {};
  for (const tool of [
    (code) => rsl.createSnapshot({ dataDir: newDirectory(), ...code, edit }),
    (code) => rsl.rewriteSnapshot({ dataDir: newDirectory(), backup, ...code, edit }),
    ({ store }) =>
      replay({ log, snapshots, stateMachine: machine.create({ store }), beforeClose: write }),
  ] as ((code: ReturnType<typeof define>) => Promise<unknown>)[]) {
    await tool(define());
    await expect(tool(define({ open: fail }))).rejects.toThrow('failed');
    expectClosed(2);
  }
  const stateMachine = machine.create({ store: define().store });
  const result = await replay({ log, snapshots, stateMachine });
  await expect(write(result)).rejects.toThrow('`beforeClose`');
});
