/** Watches, on a replica and through a client, in a group with simulated time. */
import { getEventListeners } from 'node:events';
import { clock, until, wait } from '@rsl/fixtures/core/cluster.ts';
import { describe, expect, test } from 'vitest';
import { Consumer, counters, evaluations, limitMemory, WatchedGroup } from '../watch-fixture.ts';

async function setUp(place: string, options?: ConstructorParameters<typeof WatchedGroup>[0]) {
  const group = await new WatchedGroup(options).start();
  const [leader, follower] = [await group.cluster.leader(), await group.cluster.follower()];
  const client = group.connect();
  const isLocal = place === 'a follower';
  return {
    group,
    leader,
    follower,
    commands: group.commandsOn(leader),
    watch: isLocal ? group.watchOn(follower) : client.watch,
    close: () => (isLocal ? group.cluster.stop(follower.id) : client.client.close()),
  };
}

describe.each(['a follower', 'a client'])('a watch on %s', (place) => {
  test('yields the current result, and then only changed ones', async () => {
    const { commands, watch } = await setUp(place);
    await commands.set(['a', 1]);
    const consumer = new Consumer(watch.get('a'));
    await consumer.reach(1);
    await commands.set(['b', 5]);
    await commands.set(['a', 1]);
    await wait(100);
    await commands.set(['a', 2]);
    await consumer.reach(2);
    expect(consumer.values).toEqual([1, 2]);
  });

  test('starts up to date even if an equal watch is already running', async () => {
    const { commands, group, watch } = await setUp(place);
    await new Consumer(watch.get('a')).reach(0);
    group.cluster.latencyMs = 20;
    for (let value = 1; value <= 5; value += 1) {
      await commands.set(['a', value]);
      expect((await watch.get('a').next()).value).toBe(value);
    }
  });

  test('gives a slow consumer the newest result, and none if that is unchanged', async () => {
    const { commands, watch } = await setUp(place);
    const slow = watch.get('a');
    expect((await slow.next()).value).toBe(0);
    for (const value of [1, 2, 3]) await commands.set(['a', value]);
    await wait(100);
    expect((await slow.next()).value).toBe(3);
    for (const value of [4, 3]) await commands.set(['a', value]).then(() => wait(100));
    const next = slow.next();
    await commands.set(['a', 5]);
    expect((await next).value).toBe(5);
  });

  test('is evaluated once for equal watches, and not at all after the last one', async () => {
    const { commands, watch } = await setUp(place);
    const controller = new AbortController();
    const { signal } = controller;
    const consumers = Array.from({ length: 50 }, () => new Consumer(watch.get('a', { signal })));
    await Promise.all(consumers.map((consumer) => consumer.reach(0)));
    await wait(100);
    evaluations.length = 0;
    await commands.set(['a', 1]);
    await Promise.all(consumers.map((consumer) => consumer.reach(1)));
    expect(evaluations).toEqual(['get a']);
    expect(getEventListeners(signal, 'abort')).toHaveLength(1);
    controller.abort();
    expect(await consumers[49]?.ended()).toBe('RSL_ABORTED');
    expect(getEventListeners(signal, 'abort')).toHaveLength(0);
    await wait(100);
    await commands.set(['a', 2]);
    await wait(100);
    expect(evaluations).toEqual(['get a']);
  });

  test('is not evaluated after an unrelated command, or for an equal watch', async () => {
    const { commands, watch } = await setUp(place);
    const [a, b] = [new Consumer(watch.get('a')), new Consumer(watch.get('b'))];
    await Promise.all([a.reach(0), b.reach(0)]);
    await wait(100); // A client moves to the leader, which evaluates its watches again.
    evaluations.length = 0;
    await commands.set(['c', 1]);
    await new Consumer(watch.get('a')).reach(0);
    await wait(2_000);
    expect(evaluations).toEqual([]);
    await commands.set(['b', 1]);
    await b.reach(1);
    expect(evaluations).toEqual(['get b']);
  });

  test('follows what its last evaluation read', async () => {
    const { commands, watch } = await setUp(place);
    await Promise.all([commands.set(['a', 1]), commands.set(['1', 10]), commands.set(['2', 20])]);
    const consumer = new Consumer(watch.indirect('a'));
    await consumer.reach(10);
    await commands.set(['a', 2]);
    await consumer.reach(20);
    evaluations.length = 0;
    await commands.set(['1', 11]).then(() => wait(100));
    await commands.set(['2', 21]);
    await consumer.reach(21);
    expect(evaluations).toEqual(['indirect 2']);
  });

  test('yields nothing of a command that is undone, and sees the next one', async () => {
    const { commands, watch } = await setUp(place);
    const consumer = new Consumer(watch.get('a'));
    await consumer.reach(0);
    await expect(commands.setAndFail(['a', 1])).rejects.toMatchObject({ code: 'failed' });
    await wait(100);
    await commands.set(['a', 2]);
    await consumer.reach(2);
    expect(consumer.values).toEqual([0, 2]);
  });

  test('is evaluated after any command for as long as its query reads the clock', async () => {
    const { commands, watch } = await setUp(place);
    const consumer = new Consumer(watch.timed('a'));
    await consumer.reach(false);
    for (const value of [1, 0]) {
      await commands.set(['a', value]);
      await consumer.reach(value > 0);
      evaluations.length = 0;
      await commands.set(['b', value]).then(() => wait(100));
      expect(evaluations).toEqual(value > 0 ? ['timed a'] : []);
    }
  });

  test('is evaluated after any command if the machine does not track reads', async () => {
    const machine = () => Object.defineProperty(counters.create(), 'changes', { value: undefined });
    const { commands, watch } = await setUp(place, { machine });
    const consumer = new Consumer(watch.get('a'));
    await consumer.reach(0);
    evaluations.length = 0;
    await commands.set(['b', 1]).then(() => wait(100));
    await commands.set(['a', 1]);
    await consumer.reach(1);
    expect(evaluations).toEqual(['get a', 'get a']);
  });

  test('outlasts its timeout while nothing changes', async () => {
    const { watch } = await setUp(place);
    const consumer = new Consumer(watch.get('a', { timeoutMs: 300 }));
    await wait(15_000);
    expect(consumer).toMatchObject({ values: [0], end: undefined });
  });

  test('continues across a failover without going back', async () => {
    const { commands, follower, group, leader, watch } = await setUp(place);
    const consumer = new Consumer(watch.get('a'));
    await commands.set(['a', 1]);
    await consumer.reach(1);
    await group.cluster.stop(leader.id);
    await group.commandsOn(follower).set(['a', 2]);
    await consumer.reach(2);
    expect(consumer.values.slice(-2)).toEqual([1, 2]);
  });

  test.each([
    [3_000, { timeoutMs: 3_000 }],
    [10_000, {}],
  ])('fails %i ms after no quorum is left, with the options %o', async (timeoutMs, options) => {
    const { group, watch } = await setUp(place);
    const consumer = new Consumer(watch.get('a', options));
    await consumer.reach(0);
    group.cluster.shouldDeliver = () => false;
    const startMs = clock.nowMs();
    expect(await consumer.ended()).toBe('RSL_NOT_LEADER');
    expect(clock.nowMs() - startMs).toBeGreaterThanOrEqual(timeoutMs);
    expect(clock.nowMs() - startMs).toBeLessThan(timeoutMs + 2_300);
  });

  test.each([
    [-1, 'negative'],
    [13, 'RSL_QUERY_FAILED'],
  ])('fails with the error of its query at %i, and spares other watches', async (value, code) => {
    const { commands, watch } = await setUp(place);
    const [failing, other] = [new Consumer(watch.positive('a')), new Consumer(watch.get('a'))];
    await failing.reach(0);
    await commands.set(['a', value]);
    expect(await failing.ended()).toBe(code);
    await commands.set(['a', 2]);
    await other.reach(2);
    await new Consumer(watch.positive('a')).reach(2);
  });

  test('reports bad input through the watch', async () => {
    const { watch } = await setUp(place);
    const endOf = (...args: [never, never?]) => new Consumer(watch.get(...args)).ended();
    expect(await endOf('a' as never, { consistency: 'local' } as never)).toBe('RSL_INVALID_OPTION');
    expect(await endOf('a' as never, 'b' as never)).toBe('RSL_INVALID_OPTION');
    expect(await endOf('a' as never, { signal: 1 } as never)).toBe('RSL_INVALID_OPTION');
    expect(await endOf((() => {}) as never)).toBe('RSL_UNSUPPORTED_VALUE');
  });

  test('fails once its result outgrows the limit, and frees the room', async () => {
    limitMemory(1_000_000);
    const { commands, watch } = await setUp(place);
    const consumer = new Consumer(watch.padding('a'));
    await consumer.reach('');
    await commands.set(['a', 400_000]);
    expect(await consumer.ended()).toBe('RSL_OVERLOADED');
    await commands.set(['a', 200_000]);
    await new Consumer(watch.padding('a')).reach('x'.repeat(200_000));
  });

  test('ends at once on `return`, even while `next` waits', async () => {
    const { watch } = await setUp(place);
    const results = watch.get('a');
    await results.next();
    const next = results.next();
    await results.return();
    expect(await next).toEqual({ done: true, value: undefined });
  });

  test('ends without an error on close, and a loop that reopens it lets time pass', async () => {
    const { close, watch } = await setUp(place);
    let [opened, isStopped] = [0, false];
    const loop = (async () => {
      for (; !isStopped && opened < 1_000; opened += 1) for await (const _ of watch.get('a'));
    })();
    await until('an evaluation', () => evaluations.length > 0);
    await close();
    await wait(200);
    isStopped = true;
    await loop;
    expect(opened).toBeGreaterThan(1);
    expect(opened).toBeLessThan(20);
  });
});

test('a client leaves a replica without a quorum, even one that answers other calls', async () => {
  const { group, leader, follower } = await setUp('a client');
  const { client, queries, watch } = group.connect();
  const consumer = new Consumer(watch.get('a'));
  await consumer.reach(0);
  await until('the leader', () => client.connectedTo === `client:${leader.id}`);
  group.isolate(leader);
  const stop = clock.everyMs(100, () => void queries.get('b', { consistency: 'local' }));
  await group.commandsOn(follower).set(['a', 1]);
  await consumer.reach(1);
  stop();
  await queries.get('b');
  expect(client.seenThrough).toBeGreaterThan(leader.executedThrough);
});

test('a client that reaches a stale replica yields none of its results', async () => {
  const { commands, follower, group } = await setUp('a client');
  group.isolate(follower);
  await commands.set(['a', 1]);
  const { watch } = group.connect({ addresses: [`client:${follower.id}`], connectTo: 'any' });
  const consumer = new Consumer(watch.get('a'));
  await wait(1_000);
  group.cluster.shouldDeliver = () => true;
  await consumer.reach(1);
  expect(consumer.values).toEqual([1]);
});

test('a watch leaves the only pending read to its confirmations and to queries', async () => {
  const group = await new WatchedGroup({ limits: { pendingReadsMax: 1 } }).start();
  const follower = await group.cluster.follower();
  const consumer = new Consumer(group.watchOn(follower).get('a', { timeoutMs: 1_000 }));
  await consumer.reach(0);
  await wait(5_200);
  expect(consumer.end).toBeUndefined();
  await follower.barrier('linearizable');
  await group.commandsOn(follower).set(['a', 1]);
  await consumer.reach(1);
});

test('a client is refused an unknown query', async () => {
  const { watch } = await setUp('a client');
  const unknown = Reflect.get(watch, 'missing') as typeof watch.get;
  expect(await new Consumer(unknown('a')).ended()).toBe('RSL_VERSION_NOT_ACTIVE');
});
