/** End-to-end tests of the `skip` option, which recovers a group from a poison command. */
import { Buffer } from 'node:buffer';
import type { Batch, BatchResults } from '@rsl/core';
import { DigestMachine } from '@rsl/core/testing';
import { afterEach, expect, test } from 'vitest';
import { bytesOf, Cluster, proposeAll, until } from './cluster.ts';

let cluster: Cluster;

afterEach(async () => {
  await cluster.close();
});

/** Always throws on the command `poison`. */
class PoisonableMachine extends DigestMachine {
  override execute(batch: Batch, results: BatchResults): void {
    if (Buffer.from(batch.bytes).includes('poison')) throw new Error('cannot execute poison');
    super.execute(batch, results);
  }
}

const reasonOf = (id: number): string => cluster.replica(id).status().reason?.message ?? '';

/** Crashes a new group with a poison command, stops every replica, and returns the slot. */
async function poisonCluster(): Promise<number> {
  cluster = await new Cluster({ machine: () => new PoisonableMachine() }).bootstrap();
  await proposeAll(cluster.replica(1), ['a', 'b']);
  const call = cluster.replica(2).propose(bytesOf('poison'));
  const rejection = expect(call).rejects.toMatchObject({ outcome: 'unknown' });
  await until('a replica to fail', () =>
    cluster.ids.some((id) => reasonOf(id).includes('cannot execute poison')),
  );
  const [, slot] = /failed at slot (\d+)/.exec(cluster.ids.map(reasonOf).join()) ?? [];
  for (const id of cluster.ids) await cluster.stop(id);
  await rejection;
  return Number(slot);
}

async function restart(): Promise<void> {
  for (const id of cluster.ids) if (cluster.replicas.has(id)) await cluster.stop(id);
  for (const id of cluster.ids) await cluster.start(id);
}

const waitForSameSlot = (): Promise<void> =>
  until('all replicas to reach the same slot', () => {
    const slots = cluster.ids.map((id) => cluster.replica(id).status().executedThrough);
    return new Set(slots).size === 1;
  });

test('skipping the slot of a poison command recovers the group with equal states', async () => {
  const slot = await poisonCluster();
  // A majority has the command in its log, so a plain restart fails again.
  const starts = await Promise.allSettled(cluster.ids.map((id) => cluster.start(id)));
  await until('a majority to fail again', () => {
    const failedStarts = starts.filter(({ status }) => status === 'rejected').length;
    const stopped = [...cluster.replicas.values()].filter(
      (replica) => replica.status().reason?.code === 'RSL_STATE_MACHINE_FAILED',
    ).length;
    return failedStarts + stopped >= 2;
  });

  cluster.skip = [slot];
  await restart();
  await proposeAll(await cluster.leader(), ['c', 'd']);
  await waitForSameSlot();
  expect(new Set(cluster.ids.map((id) => cluster.digest(id))).size).toBe(1);
  for (const id of cluster.ids) expect(cluster.replica(id).status().counters['skips']).toBe(1);

  // The states still match after another restart with the same skip list.
  const before = cluster.digest(1);
  await restart();
  await cluster.replica(1).barrier('linearizable');
  await cluster.leader();
  await waitForSameSlot();
  expect(new Set(cluster.ids.map((id) => cluster.digest(id))).size).toBe(1);
  expect(before).not.toBe(0);
});

test('a command that is decided in a skipped slot fails with RSL_SLOT_SKIPPED', async () => {
  cluster = new Cluster({ replicas: 1 });
  // The empty first batch of the leader takes one of these slots, and commands take the rest.
  cluster.skip = [1, 2, 3];
  await cluster.bootstrap();
  const outcomes: string[] = [];
  for (let i = 0; outcomes.at(-1) !== 'executed'; i += 1) {
    const call = cluster.replica(1).propose(bytesOf(`command ${i}`));
    outcomes.push(
      await call.then(
        () => 'executed',
        ({ code, outcome }) => `${code} ${outcome}`,
      ),
    );
  }
  const skipped = outcomes.slice(0, -1);
  expect(skipped.length).toBeGreaterThan(0);
  expect(new Set(skipped)).toEqual(new Set(['RSL_SLOT_SKIPPED not-executed']));
  expect(cluster.replica(1).status().pendingCommands).toBe(0);
});
