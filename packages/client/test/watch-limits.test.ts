/** Some watches must not be able to stall a replica, exhaust its memory, or end the others. */
import { defineMachine, type Watches } from '@rsl/machine';
import { expect, test, vi } from 'vitest';
import { EvaluationQueue } from '../src/watches/evaluation-queue.ts';
import { Consumer, type counters, WatchedGroup } from './watch-fixture.ts';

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

const wide = defineMachine({
  state: () => ({ count: 0 }),
  commands: {
    set(state, [key, marks]: [string, number], { markChanged }) {
      state.count += 1;
      for (let i = 0; i < marks; i += 1) markChanged(key);
    },
  },
  queries: { get: ({ count }, _keys: string) => count },
  watchKeys: { get: (keys) => keys.split(' ') },
});

async function startWide(options = {}) {
  const group = await new WatchedGroup({ ...options, machine: () => wide.create() }).start();
  const leader = await group.cluster.leader();
  const watch: Pick<Watches<typeof counters>, 'get'> = group.watchOn(leader);
  return { commands: group.commandsOn(leader), watch };
}

test('the keys of a watch count toward the limit on memory, until it ends', async () => {
  const { watch } = await startWide({ limits });
  const keysOf = (i: number) => Array.from({ length: 64 }, (_, k) => `${i}.${k}`).join(' ');
  for (let round = 0; round < 3; round += 1) {
    const watches = Array.from({ length: 20 }, (_, i) => watch.get(keysOf(i)));
    const results = await Promise.allSettled(watches.map((one) => one.next()));
    expect(results[0]).toMatchObject({ status: 'fulfilled' });
    expect(results[19]).toMatchObject({ reason: { code: 'RSL_OVERLOADED' } });
    await Promise.all(watches.map((one) => one.return()));
  }
});

test('a slot that marks a key many times visits the watches of that key once', async () => {
  const { commands, watch } = await startWide();
  const consumers = Array.from({ length: 200 }, (_, i) => new Consumer(watch.get(`hot ${i}`)));
  await Promise.all(consumers.map((consumer) => consumer.reach(0)));
  const add = vi.spyOn(Set.prototype, 'add');
  await commands.set(['hot', 200]);
  const addCount = add.mock.calls.length;
  add.mockRestore();
  await Promise.all(consumers.map((consumer) => consumer.reach(1)));
  expect(addCount).toBeLessThan((200 * 200) / 10);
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
