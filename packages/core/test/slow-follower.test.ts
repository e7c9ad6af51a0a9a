/** Checks that a replica votes while its execution is behind, and later executes every slot. */
import { clock, Cluster, clusterMode, proposeAll, until } from '@rsl/fixtures/core/cluster.ts';
import type { Batch, BatchResults, Replica } from '@rsl/core';
import { DigestMachine } from '@rsl/testing';
import { afterEach, expect, test } from 'vitest';

let cluster: Cluster | undefined;
afterEach(async () => {
  await cluster?.close();
  clusterMode.useWorker = false;
});

/** Each command has a slot of its own, which takes 20 ms on the replicas in `slowIds`. */
async function start(limits = {}) {
  const slowIds = new Set<number>();
  const machine = (id: number) =>
    new (class extends DigestMachine {
      override execute(batch: Batch, results: BatchResults): void {
        if (slowIds.has(id)) clock.block(20);
        super.execute(batch, results);
      }
    })();
  cluster = new Cluster({ machine, limits: { batchCommandsMax: 1, ...limits } });
  const group = await cluster.createGroup();
  const [leader, slow] = [await group.leader(), await group.follower()];
  const fast = [...group.replicas.values()].find((r) => r !== leader && r !== slow) as Replica;
  return { fast, group, leader, slow, slowIds };
}

const commands = (count: number, bytes = 1): string[] =>
  Array.from({ length: count }, (_, i) => `${i}`.padEnd(bytes));

test.each([
  ['memory', {}, false],
  ['its log', { cacheBytesMax: 4_096 }, false],
  // These limits make the ring between the threads hold about 100 slots.
  ['its log', { cacheBytesMax: 4_096, batchBytesMax: 256, commandBytesMax: 256 }, true],
] as const)('a slow follower votes, and executes from %s (%o, worker: %s)', async (...row) => {
  const [source, limits, useWorker] = row;
  clusterMode.useWorker = useWorker;
  const { fast, group, leader, slow, slowIds } = await start(limits);
  slowIds.add(slow.id);
  await group.stop(fast.id);
  await proposeAll(leader, commands(400, 250));
  expect(leader.executedThrough - slow.executedThrough).toBeGreaterThan(200);
  await until('the catch-up', () => slow.executedThrough === leader.executedThrough);
  expect(group.digest(slow.id)).toBe(group.digest(leader.id));
  expect('executionLogReads' in slow.status().counters).toBe(source === 'its log');
});

test('a slow leader stops proposing until its execution has caught up', async () => {
  const { leader, fast, slowIds } = await start({ slotsInFlightMax: 16 });
  slowIds.add(leader.id);
  let lagMax = 0;
  const stop = clock.everyMs(20, () => {
    lagMax = Math.max(lagMax, fast.executedThrough - leader.executedThrough);
  });
  await proposeAll(fast, commands(100)).finally(stop);
  expect(lagMax).toBeGreaterThan(16);
  expect(lagMax).toBeLessThanOrEqual(2 * 16 + 1);
});

test('a follower that is far behind counts as voting, but is not chosen to lead', async () => {
  const { fast, group, leader, slow, slowIds } = await start();
  const judge = () => leader.status().health.members.find(({ id }) => id === slow.id);
  await until('the first report of a write', () => judge()?.isVoting === true);
  slowIds.add(slow.id);
  await proposeAll(leader, commands(1_000));
  await until('the lag shows', () => judge()?.problem !== undefined);
  expect(judge()).toMatchObject({ isVoting: true, problem: expect.stringContaining('10 s') });
  expect(await leader.canStop(fast.id)).toMatchObject({ canStop: true });
  await group.stop(leader.id);
  await fast.propose(Uint8Array.of(1));
  expect(fast.status().state).toBe('leader');
  expect(fast.executedThrough - slow.executedThrough).toBeGreaterThan(100);
});

test('the leader can be stopped while its followers execute a few seconds behind', async () => {
  const { fast, leader, slow, slowIds } = await start();
  slowIds.add(slow.id).add(fast.id);
  await proposeAll(leader, commands(600));
  const startMs = clock.nowMs();
  const waitUntil = (ms: number) => until(`${ms} ms`, () => clock.nowMs() > startMs + ms);
  await waitUntil(5_000);
  expect(await leader.canStop(leader.id)).toMatchObject({ canStop: true });
  // A longer pause than a call's default timeout would be an outage.
  await waitUntil(12_500);
  expect(await leader.canStop(leader.id)).toMatchObject({ canStop: false });
});
