/** Tests nodes and clients in a process whose timers a test has replaced, and never advances. */
import { join } from 'node:path';
import { performance } from 'node:perf_hooks';
import { bank } from '@rsl/fixtures/node/bank.ts';
import { TestApp } from '@rsl/fixtures/node/test-app.ts';
import { patiently, TestGroup } from '@rsl/fixtures/node/test-group.ts';
import { afterEach, expect, onTestFinished, test, vi } from 'vitest';
import {
  connect,
  defineMachine,
  effect,
  startHost,
  startNode,
  testMachine,
  timer,
} from '../../src/index.ts';

const toFake = [
  'Date',
  'performance',
  'hrtime',
  'setTimeout',
  'clearTimeout',
  'setInterval',
  'clearInterval',
  'setImmediate',
  'clearImmediate',
  'queueMicrotask',
] as const;

function useFakeTimers(): void {
  vi.useFakeTimers({ now: 0, toFake: [...toFake] });
  // Sinon also stops the clock of `node:perf_hooks`.
  Reflect.set(performance, 'now', () => 0);
  onTestFinished(() => void Reflect.deleteProperty(performance, 'now'));
}

afterEach(() => void vi.useRealTimers());

test('a group starts, serves a client, fails over, takes a backup and grows', async () => {
  const group = await TestGroup.create();
  useFakeTimers();
  const first = await group.startWithAccount([1, 2, 3]);
  await using client = connect({
    machine: bank,
    addresses: [1, 2, 3].map((id) => group.address(id)),
  });
  const balances = client.watch.balance('alice', patiently);
  expect((await balances.next()).value).toBe(5n);
  const deposit = () => client.commands.deposit({ id: 'alice', amount: 1n }, patiently);
  await Promise.all(Array.from({ length: 100 }, deposit));
  const leader = first.status().leader ?? 0;
  await group.stop(leader);
  await deposit();
  for await (const balance of balances) if (balance === 106n) break;

  const restarted = await group.start(leader, [1, 2, 3]);
  await restarted.backup(join(group.folder, 'bank.backup'), patiently);
  await group.start(4, [1, 2, 3, 4]);
  await restarted.members.add(group.members(4), patiently);
  expect(await group.balanceOn(4)).toBe(106n);
  await group.stop(1, 2, 3, 4);
});

test('the time, timers and effects of a node follow the real clock', async () => {
  const machine = defineMachine({
    state: () => ({}),
    timers: { ring: timer<number>() },
    effects: { report: effect<number>() },
    commands: {
      start: (_, __: undefined, { timeMs, timers }) => void timers.after(10).ring(timeMs),
      ring: (_, startMs: number, { effects }) => effects.report(startMs),
    },
  });
  const [group, beforeMs] = [await TestGroup.create(1), Date.now()];
  let report = (_timeMs: number): void => {};
  const reported = new Promise<number>((resolve) => (report = resolve));
  useFakeTimers();
  await using node = await startNode({ machine, dataDir: group.dataDir(1), effects: { report } });
  await node.commands.start();
  expect(await reported).toBeGreaterThanOrEqual(beforeMs);
});

test('the dates of fake timers count as dates', async () => {
  const machine = defineMachine({
    state: () => ({ dates: [] as Date[] }),
    commands: {
      add: (state, date: Date, { now }) => state.dates.push(date, now, new Date()),
      change: (state) => state.dates[0]?.setTime(6),
    },
    queries: { dates: (state) => state.dates },
  });
  const group = await TestGroup.create(1);
  useFakeTimers();
  await using node = await startNode({ machine, dataDir: group.dataDir(1) });
  for (const { commands, queries } of [node, await testMachine(machine)]) {
    await commands.add(new Date(5));
    await commands.change();
    const [first, now, created] = await queries.dates();
    expect([first, created]).toEqual([new Date(6), now]);
    const extended = Object.assign(new Date(), { zone: 'UTC' });
    await expect(commands.add(extended)).rejects.toThrow('zone is an extra property');
  }
});

test("a fake of the nextTick that Node's sockets need is refused at once", async () => {
  const group = await TestGroup.create(1);
  const { machine, ...hostOptions } = group.options(1, [1]);
  const expected = {
    code: 'RSL_UNSUPPORTED_ENVIRONMENT',
    message: expect.stringMatching(/toFake/),
  };
  // The test runner itself needs a `nextTick` that works, so it only gets the mark of a fake.
  const nextTick: object = Reflect.get(process, 'nextTick');
  Reflect.set(nextTick, 'clock', {});
  onTestFinished(() => void Reflect.deleteProperty(nextTick, 'clock'));
  await expect(group.start(1, [1])).rejects.toMatchObject(expected);
  await expect(startHost(hostOptions as never)).rejects.toMatchObject(expected);
  expect(() => connect({ machine, addresses: [group.address(1)] })).toThrow(/toFake/);
});

test('the mocks of node:test are refused only if they come before the import', async () => {
  const app = new TestApp();
  app.write({
    'main.js': `
      import { mock } from 'node:test';
      if (process.argv[2] === 'before') mock.timers.enable();
      const { defineMachine, startNode } = await import('@rsl/node');
      if (process.argv[2] === 'after') mock.timers.enable();
      const machine = defineMachine({ state: () => ({ n: 0 }), commands: { add: (s) => ++s.n } });
      const node = await startNode({ machine, dataDir: 'data' });
      console.log(await node.commands.add());
      await node.close();`,
  });
  await expect(app.exec('main.js', 'before')).rejects.toThrow('import them before you enable');
  expect(await app.exec('main.js', 'after')).toMatchObject({ stdout: '1\n' });
});
