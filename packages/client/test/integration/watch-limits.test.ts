/** Some watches must not be able to stall a replica, exhaust its memory, or end the others. */
import { silentLogger } from '@rsl/core';
import { shareOf } from '@rsl/core/internal';
import { clock, until, wait } from '@rsl/fixtures/core/cluster.ts';
import { expect, test, vi } from 'vitest';
import { Consumer, evaluations, limitMemory, WatchedGroup } from '../watch-fixture.ts';

test('new watches leave room for the results of running ones to grow', async () => {
  limitMemory(1_000_000);
  const group = await new WatchedGroup().start();
  const { watch } = await group.connectToLeader();
  const running = new Consumer(watch.padding('a'));
  await running.reach('');
  const flood = Array.from({ length: 500 }, (_, i) => new Consumer(watch.get(String(i))));
  expect(await flood.at(-1)?.ended()).toBe('RSL_OVERLOADED');
  await group.commandsOn(await group.cluster.leader()).set(['a', 10_000]);
  await running.reach('x'.repeat(10_000));
});

test('the reads of a watch count toward the limit on memory, until it ends', async () => {
  limitMemory(1_000_000);
  const group = await new WatchedGroup().start();
  const watch = group.watchOn(await group.cluster.leader());
  const countAccepted = async (keyOf: (i: number) => string): Promise<number> => {
    const keys = Array.from({ length: 50 }, (_, i) => keyOf(i));
    const watches = Array.from({ length: 100 }, (_, i) => watch.sum([`own ${i}`, ...keys]));
    const results = await Promise.allSettled(watches.map((one) => one.next()));
    await Promise.all(watches.map((one) => one.return()));
    for (const result of results)
      if (result.status === 'rejected') expect(result.reason.code).toBe('RSL_OVERLOADED');
    return results.filter(({ status }) => status === 'fulfilled').length;
  };
  // All these queries have the same size, but differ in how many keys they read.
  const accepted = await countAccepted((i) => String(10 + i));
  expect(accepted).toBeGreaterThan(0);
  expect(accepted).toBeLessThan(await countAccepted(() => '10'));
  expect(await countAccepted((i) => String(10 + i))).toBe(accepted);
});

test('a client that has used up its share leaves room for others, and returns it all', async () => {
  const budget = limitMemory(2_000_000);
  const group = await new WatchedGroup().start();
  const [greedy, other] = [group.connect(), group.connect()];
  const flood = Array.from({ length: 1_000 }, (_, i) => greedy.watch.get(String(i)).next());
  const refusal = { code: 'RSL_OVERLOADED', limit: 'clientBytesMax' };
  expect((await Promise.allSettled(flood)).at(-1)).toMatchObject({ reason: refusal });
  const consumer = new Consumer(other.watch.get('a'));
  await other.commands.set(['a', 1]);
  await consumer.reach(1);
  expect(await greedy.queries.get('a')).toBe(1);
  await Promise.all([greedy.client.close(), other.client.close()]);
  await until('all memory is returned', () => budget.bytes === 0);
});

test('a shared result is charged once, also after its first watcher leaves', async () => {
  const budget = limitMemory(4_000_000);
  const group = await new WatchedGroup().start();
  await group.commandsOn(await group.cluster.leader()).set(['a', 500_000]);
  const clients = Array.from({ length: 4 }, () => group.connect());
  for (const { watch } of clients) await watch.padding('a').next();
  for (const { client } of clients) {
    await until('one charge', () => Math.floor(budget.bytes / 100_000) === 5);
    await client.close();
  }
  await until('all memory is returned', () => budget.bytes === 0);
});

test('a watcher without room for a shared result does not end the others', async () => {
  limitMemory(2_000_000);
  const group = await new WatchedGroup().start();
  const leader = await group.cluster.leader();
  const { watch } = await group.connectToLeader();
  const first = new Consumer(watch.padding('a'));
  await first.reach('');
  const second = new Consumer(group.watchOn(leader).padding('a'));
  await Promise.allSettled(Array.from({ length: 500 }, (_, i) => watch.get(String(i)).next()));
  await group.commandsOn(leader).set(['a', 400_000]);
  expect(await first.ended()).toBe('RSL_OVERLOADED');
  await second.reach('x'.repeat(400_000));
});

test("one client's slow queries do not hold up those of another", async () => {
  const group = await new WatchedGroup().start();
  const [slow, fast] = [group.connect(), group.connect()];
  const flood = Array.from({ length: 100 }, (_, i) => slow.watch.slow([20, i]).next());
  await flood[0];
  const startMs = clock.nowMs();
  await fast.watch.get('a').next();
  expect(clock.nowMs() - startMs).toBeLessThan(1_000);
  await Promise.all(flood);
  expect(clock.nowMs() - startMs).toBeGreaterThan(2_000);
});

test.each(['local', 'remote'])('a %s watch fails if its new result is held up', async (place) => {
  const group = await new WatchedGroup().start();
  const leader = await group.cluster.leader();
  const watch = place === 'local' ? group.watchOn(leader) : (await group.connectToLeader()).watch;
  const other = await group.connectToLeader();
  const late = new Consumer(watch.get('a', { timeoutMs: 2_000 }));
  const patient = new Consumer(watch.get('a', { timeoutMs: 20_000 }));
  const unchanged = new Consumer(other.watch.get('b', { timeoutMs: 2_000 }));
  await Promise.all([late, patient, unchanged].map((consumer) => consumer.reach(0)));
  shareOf(clock).background.pauseUntil(clock.nowMs() + 6_000);
  await group.commandsOn(leader).set(['a', 1]);
  await patient.reach(1);
  expect([late.values, late.end, unchanged.end]).toEqual([[0], 'RSL_NOT_LEADER', undefined]);
});

test.each([20_000, 5])('slow watches of %i reads are logged, and leave time', async (readCount) => {
  const warn = vi.fn();
  const group = await new WatchedGroup({ logger: { ...silentLogger, warn } }).start();
  const leader = await group.cluster.leader();
  const [watch, commands] = [group.watchOn(leader), group.commandsOn(leader)];
  const scans = [0, -1, -2].map((from) => new Consumer(watch.range([from, readCount, 20])));
  const small = new Consumer(watch.get('1'));
  for (const consumer of [...scans, small]) await consumer.reach(0);
  await commands.set(['1', -1]);
  for (const consumer of [...scans, small]) await consumer.reach(-1);
  evaluations.length = 0;
  const startMs = clock.nowMs();
  let value = 0;
  for (; clock.nowMs() < startMs + 2_000; await wait(10)) void commands.set(['1', (value += 1)]);
  const scanCount = evaluations.filter((one) => one.startsWith('range')).length;
  expect(scanCount).toBeGreaterThan(5);
  expect(scanCount * 20).toBeLessThanOrEqual(2_000 / 10 + 20);
  expect(small.values.length).toBeGreaterThan(0.7 * value);
  for (const consumer of [...scans, small]) await consumer.reach(value);
  const logged = warn.mock.calls.filter(([, message]) => message.includes('reads too much'));
  expect(logged).toMatchObject([[{ query: 'range' }, expect.any(String)]]);
});

test('watches with many reads leave room for those with few, which stay precise', async () => {
  limitMemory(32_000_000);
  const group = await new WatchedGroup().start();
  const leader = await group.cluster.leader();
  const watch = group.watchOn(leader);
  const rangesOf = (count: number, length: number) =>
    Array.from({ length: count }, (_, i) => new Consumer(watch.range([i * length, length])));
  for (const consumer of rangesOf(300, 1_000)) await consumer.reach(0);
  const small = rangesOf(300, 100);
  for (const consumer of small) await consumer.reach(0);
  await group.commandsOn(leader).set(['0', 1]);
  await small[0]?.reach(1);
  expect(evaluations.filter((one) => one === 'range 29900')).toHaveLength(1);
});
