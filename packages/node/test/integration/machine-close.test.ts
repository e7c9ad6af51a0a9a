/** Tests that every way of using a machine ends with exactly one call of its `close`. */
import { join } from 'node:path';
import { startReplica, type StateMachine, type StoredPosition } from '@rsl/core';
import { openDecidedLog } from '@rsl/log-file/inspect';
import { replay, type ReplayResult } from '@rsl/snapshot/offline';
import { expect, onTestFinished, test } from 'vitest';
import { noSavepoints } from '../../../core/test/no-savepoints.ts';
import * as rsl from '../../src/index.ts';
import { patiently, TestGroup } from '../test-group.ts';

function fail(): never {
  throw new Error('failed');
}

async function setUp() {
  const group = await TestGroup.create(1);
  /** The events of each state that has been created. */
  const histories: string[][] = [];
  const define = (overrides: object = {}) =>
    rsl.defineMachine({
      state: () => ({ total: 0, events: histories[histories.push([]) - 1] as string[] }),
      commands: { add: (state) => (state.total += 1), fail },
      savepoints: { ...noSavepoints, isStoreFault: () => true },
      open: (): StoredPosition => ({ slot: 0, version: 1 }),
      commit() {},
      *save({ total }) {
        yield total;
      },
      async load(state, totals: AsyncIterable<number>) {
        for await (const total of totals) state.total = total;
      },
      close: ({ events }) => Promise.resolve().then(() => events.push('closed')),
      ...overrides,
    });
  async function start<M extends rsl.NodeMachine>(machine: M, options: object = {}) {
    const all = { ...group.options(1, [1]), ...options, machine };
    const node = await rsl.startNode(all as rsl.NodeOptions<M>);
    onTestFinished(() => node.close().catch(() => {}));
    if (node.status().configuration === 0) await node.createGroup();
    return node;
  }
  function expectClosed(count: number): void {
    expect(histories.splice(0)).toEqual(Array.from({ length: count }, () => ['closed']));
  }
  return { define, expectClosed, group, start };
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
  await expect(start(define(), { reports: { keep: 0 } })).rejects.toThrow('keep');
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
  const { define, expectClosed, start } = await setUp();
  const instance = define().create();
  const node = await start(instance);
  await expect(start(instance)).rejects.toThrow('uses or has used it');
  await expect(startReplica({ stateMachine: instance } as never)).rejects.toThrow('group');
  expect(instance.state.events).toEqual([]);
  await node.close();
  await expect(start(instance)).rejects.toThrow('uses or has used it');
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
  const machine: StateMachine = {
    execute() {},
    async *save() {
      try {
        for (onSaving(); ; )
          yield await new Promise<Uint8Array>((resolve) => setImmediate(resolve, Uint8Array.of(0)));
      } finally {
        await new Promise((resolve) => setImmediate(resolve));
        events.push('released');
      }
    },
    async load() {},
    close: () => void events.push('closed'),
  };
  const node = await start(machine);
  const saving = node.snapshots.saveNow().catch((error: unknown) => error);
  await isSaving;
  await node.close();
  expect(await saving).toMatchObject({ code: 'RSL_CLOSED' });
  expect(events).toEqual(['released', 'closed']);
});

test('the copy on which an upgrade is tried is closed', async () => {
  const { start } = await setUp();
  let closes = 0;
  const plain = {
    state: () => ({ total: 0 }),
    commands: { add: (state: { total: number }) => (state.total += 1) },
    close: () => (closes += 1),
  };
  const node = await start(rsl.defineMachine(plain));
  await node.commands.add(undefined, patiently);
  await node.close();
  const migrate = { 2: ({ total }: { total: number }) => total > 0 && fail() };
  const failing = rsl.defineMachine({ ...plain, version: 2, migrate });
  await expect(start(failing)).rejects.toMatchObject({ code: 'RSL_UPGRADE_FAILED' });
  expect(closes).toBe(3);
});

test('the offline tools close it, whether they succeed or fail', async () => {
  const { define, expectClosed, group, start } = await setUp();
  const node = await start(define());
  await node.commands.add(undefined, patiently);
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
    (machine) => rsl.createSnapshot({ dataDir: newDirectory(), machine, edit }),
    (machine) => rsl.rewriteSnapshot({ dataDir: newDirectory(), backup, machine, edit }),
    (machine) => replay({ log, snapshots, stateMachine: machine.create(), beforeClose: write }),
  ] as ((machine: ReturnType<typeof define>) => Promise<unknown>)[]) {
    await tool(define());
    await expect(tool(define({ open: fail }))).rejects.toThrow('failed');
    expectClosed(2);
  }
  const result = await replay({ log, snapshots, stateMachine: define().create() });
  await expect(write(result)).rejects.toThrow('`beforeClose`');
});
