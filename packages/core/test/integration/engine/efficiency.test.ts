/** Tests the messages and ticks that a group saves, and the delays it avoids. */
import { defaultTimings, type Replica } from '@rsl/core';
import { bytesOf, Cluster, clock } from '@rsl/fixtures/core/cluster.ts';
import { afterEach, beforeEach, expect, test } from 'vitest';

let cluster: Cluster;
let leader: Replica;
let follower: Replica;

const advance = (ms: number): Promise<void> => new Promise((done) => clock.schedule(ms, done));

async function proposeOneByOne(count: number, replica = leader): Promise<void> {
  for (let i = 0; i < count; i += 1) await replica.propose(bytesOf('a'));
}

beforeEach(async () => {
  cluster = await new Cluster().createGroup();
  leader = await cluster.leader();
  follower = await cluster.follower();
  await advance(2_000);
});

afterEach(() => cluster.close());

test('a busy leader sends one message per slot, and a heartbeat tells the rest', async () => {
  let count = 0;
  cluster.shouldDeliver = (from, to) => {
    if (from === leader.id && to === follower.id) count += 1;
    return true;
  };
  await proposeOneByOne(100);
  expect(count).toBeLessThan(120);
  for (let i = 0; i < 10; i += 1) {
    await proposeOneByOne(12);
    await advance(defaultTimings.heartbeatMs + 2 * defaultTimings.tickMs);
    expect(follower.executedThrough).toBe(leader.executedThrough);
  }
});

test('a state machine with waiting clients executes the end of a burst at once', async () => {
  Object.assign(cluster.machines.get(follower.id) as object, { hasWaitingClients: true });
  for (let i = 0; i < 10; i += 1) {
    await proposeOneByOne(12);
    await advance(1);
    expect(follower.executedThrough).toBe(leader.executedThrough);
  }
});

const callers = {
  command: () => follower.propose(bytesOf('b')),
  'linearizable read': () => follower.barrier('linearizable'),
  'atLeast read': () => follower.barrier({ atLeast: leader.executedThrough }),
  async stream() {
    for await (const _ of follower.executed({ from: leader.executedThrough })) break;
  },
};

test.each(Object.entries(callers))('%ss on a follower do not wait for ticks', async (_, call) => {
  const startMs = clock.nowMs();
  for (let i = 0; i < 30; i += 1) {
    await proposeOneByOne(12);
    await call();
  }
  // A tick for each call would add up to 300 ms.
  expect(clock.nowMs() - startMs).toBeLessThan(100);
});

test('an idle group ticks only for its heartbeats and periodic checks', async () => {
  for (const replica of [leader, follower]) replica.metrics({ reset: true });
  await advance(1_000);
  expect(leader.metrics().turnUs.count).toBeOneOf([19, 20]);
  expect(follower.metrics().turnUs.count).toBeOneOf([9, 10]);
  expect(follower.metrics().turnDelayUs.max).toBeLessThan(1_000);
});

test('a call on an idle replica times out within one tick of its deadline', async () => {
  for (let i = 0; i < 10; i += 1) {
    await advance(137);
    const startMs = clock.nowMs();
    await expect(follower.barrier({ atLeast: 999 }, { timeoutMs: 5 })).rejects.toThrow('999');
    expect(clock.nowMs() - startMs).toBeLessThan(6 + defaultTimings.tickMs);
  }
});
