/** Checks that costly commands of a byte-level machine cause no long slots and no elections. */
import { clock, Cluster, clusterMode, proposeAll, until } from '@rsl/fixtures/core/cluster.ts';
import { afterEach, expect, test } from 'vitest';
import type { Batch, BatchResults, Replica } from '@rsl/core';

let cluster: Cluster | undefined;
afterEach(async () => {
  await cluster?.close();
  clusterMode.useWorker = false;
});

/**
 * A command that contains `!` takes 1 ms. All replicas share one simulated thread, so only those in
 * `slowIds` spend that time.
 */
async function start(limits = {}) {
  const slowIds = new Set<number>();
  const slots: { commands: number; costly: number }[] = [];
  const machine = (id: number) => ({
    execute(batch: Batch, results: BatchResults): void {
      const slot = { commands: batch.count, costly: 0 };
      for (let i = 0; i < batch.count; i += 1) {
        const isCostly = batch.bytes.subarray(batch.start(i), batch.end(i)).includes(0x21);
        if (isCostly) slot.costly += 1;
        if (isCostly && slowIds.has(id)) clock.block(1);
        results.push(new Uint8Array());
      }
      if (slowIds.has(id)) slots.push(slot);
    },
    save: () => [],
    load: async () => {},
  });
  const group = (cluster = await new Cluster({ limits, machine }).createGroup());
  const [leader, follower] = [await group.leader(), await group.follower()];
  const maxOf = (key: 'commands' | 'costly') => Math.max(...slots.map((slot) => slot[key]));
  return { follower, group, leader, maxOf, slots, slowIds };
}

async function send(replica: Replica, count: number, command: string): Promise<void> {
  const results = await proposeAll(replica, Array<string>(count).fill(command));
  expect(new Set(results)).toEqual(new Set(['']));
}

test.each([
  ['leader', false],
  ['follower', false],
  ['leader', true],
  ['follower', true],
] as const)(
  'batches stay short if the %s turns to a costly command (worker: %s)',
  async (role, useWorker) => {
    clusterMode.useWorker = useWorker;
    const fixture = await start();
    const { leader, maxOf, slowIds } = fixture;
    const { ballot } = leader.status();
    slowIds.add(fixture[role].id);
    await send(fixture[role], 5_000, 'cheap');
    expect(maxOf('commands')).toBeGreaterThan(1_000);
    await send(fixture[role], 1_500, '!');
    expect(maxOf('costly')).toBeLessThanOrEqual(21);
    expect(leader.status()).toMatchObject({ state: 'leader', ballot });
  },
);

test('if a cheap command turns costly, heartbeats continue and batches shrink', async () => {
  const { group, leader, maxOf, slots, slowIds } = await start();
  const { ballot } = leader.status();
  slowIds.add(leader.id);
  await send(leader, 3_000, 'a');
  const sentAtMs = [clock.nowMs()];
  group.shouldDeliver = (from) => from !== leader.id || sentAtMs.push(clock.nowMs()) > 0;
  await send(leader, 1_000, 'a!');
  expect(maxOf('costly')).toBe(1_000);
  expect(Math.max(...sentAtMs.map((ms, i) => ms - (sentAtMs[i - 1] ?? ms)))).toBeLessThan(100);
  slots.length = 0;
  await send(leader, 1_000, 'a!');
  expect(maxOf('costly')).toBeLessThanOrEqual(25);
  expect(leader.status()).toMatchObject({ state: 'leader', ballot });
});

test('a replica that catches up returns to its event loop between slots', async () => {
  const { follower, group, leader, slowIds } = await start();
  slowIds.add(leader.id);
  group.shouldDeliver = (from, to) => from !== follower.id && to !== follower.id;
  await send(leader, 3_000, '!');
  slowIds.add(follower.id);
  group.shouldDeliver = () => true;
  let [lastMs, longestMs] = [clock.nowMs(), 0];
  await until('the catch-up', () => {
    longestMs = Math.max(longestMs, clock.nowMs() - lastMs);
    lastMs = clock.nowMs();
    return follower.executedThrough >= leader.executedThrough;
  });
  expect(longestMs).toBeLessThan(100);
});

test.each([
  ['leader', false],
  ['follower', false],
  ['leader', true],
  ['follower', true],
] as const)('sessions outlive a backlog of others on the %s (worker: %s)', async (role, worker) => {
  clusterMode.useWorker = worker;
  const fixture = await start();
  const replica = fixture[role];
  const [idle, busy] = [
    await replica.openSession({ ttlMs: 1_000 }),
    await replica.openSession({ ttlMs: 1_000 }),
  ];
  const abandoned = await replica.relay.open(1_000);
  fixture.slowIds.add(replica.id);
  const backlog = send(replica, 4_000, '!');
  const calls: Promise<unknown>[] = [];
  const stop = clock.everyMs(100, () => void calls.push(busy.propose(Uint8Array.of(1))));
  await backlog.finally(stop);
  expect(replica.relay.lookUp(abandoned)).toBe('ended');
  await Promise.all([...calls, idle.propose(Uint8Array.of(1))]);
});

test('a session outlives a backlog that leaves no room for its keep-alives', async () => {
  const { leader, slowIds } = await start({ pendingCommandsMax: 2_000 });
  const session = await leader.openSession({ ttlMs: 1_000 });
  slowIds.add(leader.id);
  await new Promise<void>((resolve, reject) => {
    let [sent, finished] = [0, 0];
    const sendNext = (): void => {
      if ((sent += 1) > 5_000) return;
      const result = (): void => ((finished += 1) === 5_000 ? resolve() : queueMicrotask(sendNext));
      leader.proposeMany([Uint8Array.of(0x21)], { result, error: (_, error) => reject(error) });
    };
    for (let i = 0; i < 2_000; i += 1) sendNext();
  });
  expect(await session.propose(Uint8Array.of(1))).toHaveLength(0);
});
