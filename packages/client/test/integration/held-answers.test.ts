/** Queries and watches reveal nothing until `Replica.confirm` allows it. The tests fake that. */
import { type Replica, RslError } from '@rsl/core';
import { clock, until, wait } from '@rsl/fixtures/core/cluster.ts';
import { describe, expect, test, vi } from 'vitest';
import { budgetOf } from '../../src/gateway/budgets/memory-budget.ts';
import { Consumer, type counters, evaluations, WatchedGroup } from '../watch-fixture.ts';

/** Makes `replica` hold its answers. Each confirmation ends when the test says so. */
function hold(replica: Replica) {
  const pending: { resolve: () => void; reject: (error: Error) => void }[] = [];
  const confirm = vi
    .spyOn(replica, 'confirm')
    .mockImplementation(() => new Promise((resolve, reject) => pending.push({ resolve, reject })));
  const release = (): void => {
    confirm.mockRestore();
    for (const { resolve } of pending.splice(0)) resolve();
  };
  return { confirm, pending, release };
}

async function start(place: 'local' | 'remote') {
  const group = await new WatchedGroup().start();
  const leader = await group.cluster.leader();
  const instance = group.cluster.machines.get(leader.id) as ReturnType<typeof counters.create>;
  const { queries, watch } =
    place === 'remote'
      ? await group.connectToLeader()
      : { queries: instance.queries(leader), watch: group.watchOn(leader) };
  return { commands: group.commandsOn(leader), group, leader, queries, watch };
}

function track(promise: Promise<unknown>) {
  const call: { outcome?: unknown } = {};
  promise.then(
    (result) => (call.outcome = result),
    (error) => (call.outcome = error.code),
  );
  return call;
}

describe.each(['local', 'remote'] as const)('a %s', (place) => {
  test('query is evaluated at once, and its result or error waits', async () => {
    const { commands, leader, queries } = await start(place);
    await commands.set(['a', -1]);
    const { release } = hold(leader);
    const calls = [track(queries.get('a')), track(queries.positive('a'))];
    await wait(100);
    calls.push(track(queries.get('a', { consistency: { atLeast: leader.executedThrough } })));
    await wait(100);
    await commands.set(['a', 2]);
    expect(await queries.get('a', { consistency: 'local' })).toBe(2);
    expect(calls).toEqual([{}, {}, {}]);
    release();
    await wait(100);
    expect(calls.map(({ outcome }) => outcome)).toEqual([-1, 'negative', -1]);
  });

  test('query fails with the error of its confirmation', async () => {
    const { leader, queries } = await start(place);
    const { pending } = hold(leader);
    const call = track(queries.get('a'));
    await until('the evaluation', () => pending.length === 1);
    pending[0]?.reject(new RslError('RSL_QUERY_FAILED', 'stands for any error'));
    await wait(100);
    expect(call.outcome).toBe('RSL_QUERY_FAILED');
  });

  test('watch passes on a value or an error only once it is confirmed', async () => {
    const { commands, leader, watch } = await start(place);
    const [value, failing] = [new Consumer(watch.get('a')), new Consumer(watch.positive('a'))];
    await Promise.all([value.reach(0), failing.reach(0)]);
    const { release } = hold(leader);
    await commands.set(['a', -1]);
    await wait(100);
    await commands.set(['a', -2]);
    const late = new Consumer(watch.get('a'));
    await wait(100);
    expect([value.values, failing.end, late.values]).toEqual([[0], undefined, []]);
    release();
    await Promise.all([value.reach(-2), late.reach(-2)]);
    expect([late.values, await failing.ended()]).toEqual([[-2], 'negative']);
  });

  test('watch drops a value whose confirmation fails, and evaluates its query again', async () => {
    const { commands, leader, watch } = await start(place);
    const consumer = new Consumer(watch.get('a'));
    await consumer.reach(0);
    const { pending, release } = hold(leader);
    await commands.set(['a', 1]);
    await wait(50);
    await commands.set(['a', 2]);
    for (const { reject } of pending.splice(0)) reject(new RslError('RSL_NOT_LEADER', 'replaced'));
    release();
    await consumer.reach(2);
    expect(consumer.values).toEqual([0, 2]);
  });

  test('watch times out while nothing is confirmed, even if its result is unchanged', async () => {
    const { leader, watch } = await start(place);
    const consumer = new Consumer(watch.get('a', { timeoutMs: 3_000 }));
    await consumer.reach(0);
    vi.spyOn(Object.getPrototypeOf(leader), 'confirm').mockReturnValue(new Promise(() => {}));
    try {
      await wait(10_000);
      expect(consumer.end).toMatch(/^RSL_/);
    } finally {
      vi.restoreAllMocks();
    }
  });

  test('watch shares its confirmations, and advances under continuous writes', async () => {
    const { commands, leader, watch } = await start(place);
    const confirm = vi.spyOn(leader, 'confirm').mockImplementation(() => wait(30));
    const consumers = Array.from({ length: 200 }, (_, i) => new Consumer(watch.sum(['a', `${i}`])));
    for (let value = 1; value <= 100; value += 1) {
      await commands.set(['a', value]);
      await wait(5);
    }
    for (const { values } of consumers) {
      expect(values.length).toBeGreaterThan(8);
      expect(values).toEqual([...new Set(values)].toSorted((a, b) => a - b));
    }
    expect(confirm.mock.calls.length).toBeLessThan(110);
    for (const consumer of consumers) await consumer.reach(100);
  });
});

test('a held response is charged to the memory budget until it is sent', async () => {
  const { commands, leader, queries } = await start('remote');
  await commands.set(['a', 500_000]);
  const before = budgetOf(clock).bytes;
  const { pending, release } = hold(leader);
  const padding = queries.padding('a');
  await until('the evaluation', () => pending.length === 1);
  expect(budgetOf(clock).bytes).toBeGreaterThan(before + 500_000);
  void queries.get('b');
  await until('the next evaluation', () => evaluations.includes('get b'));
  release();
  expect(await padding).toHaveLength(500_000);
  await wait(100);
  expect(budgetOf(clock).bytes).toBeLessThan(before + 100_000);
});
