/** Some watches must not be able to stall a replica, exhaust its memory, or end the others. */
import { expect, test } from 'vitest';
import { EvaluationQueue } from '../src/watches/evaluation-queue.ts';
import { Consumer, WatchedGroup } from './watch-fixture.ts';

const limits = { commandBytesMax: 10_000, batchBytesMax: 10_000, pendingBytesMax: 100_000 };

test('new watches leave room for the results of running ones to grow', async () => {
  const group = await new WatchedGroup({ limits }).start();
  const running = new Consumer(group.connect().watch.padding('a'));
  await running.reach('');
  const { watch } = group.connect();
  const flood = Array.from({ length: 500 }, (_, i) => new Consumer(watch.get(String(i))));
  expect(await flood.at(-1)?.ended()).toBe('RSL_OVERLOADED');
  await group.commandsOn(await group.cluster.leader()).set(['a', 10_000]);
  await running.reach('x'.repeat(10_000));
});

test('the reads of a watch count toward the limit on memory, until it ends', async () => {
  const group = await new WatchedGroup({ limits }).start();
  const watch = group.watchOn(await group.cluster.leader());
  const countAccepted = async (keyOf: (i: number) => string): Promise<number> => {
    const keys = Array.from({ length: 50 }, (_, i) => keyOf(i));
    const watches = Array.from({ length: 40 }, (_, i) => watch.sum([`own ${i}`, ...keys]));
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

test("one owner's slow queries do not hold up those of other owners", () => {
  const queue = new EvaluationQueue<{ owner: string }>(1 / 2);
  for (const owner of ['slow', 'fast']) for (let i = 0; i < 100; i += 1) queue.add({ owner });
  const owners: string[] = [];
  let nowMs = 0;
  const evaluate = (entry: { owner: string }): void => {
    queue.delete(entry);
    owners.push(entry.owner);
    nowMs += entry.owner === 'slow' ? 50 : 0.1;
  };
  while (nowMs !== Infinity) {
    const restMs = queue.run({ nowMs: () => nowMs }, () => true, evaluate);
    nowMs += restMs;
  }
  expect(owners).toHaveLength(200);
  expect(owners.lastIndexOf('fast')).toBeLessThan(120);
});
