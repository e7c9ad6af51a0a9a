/** End-to-end tests of `atLeast` reads, and of linearizable reads with leases. */
import { bytesOf, Cluster, proposeAll, textOf, until } from '@rsl/fixtures/core/cluster.ts';
import { type DigestMachine, MemoryDisk } from '@rsl/testing';
import { afterEach, expect, test } from 'vitest';

let cluster: Cluster;

afterEach(async () => {
  await cluster.close();
});

/** Proposes a command on replica `id`, and returns the slot that executed it. */
async function proposeForSlot(text: string, id: number): Promise<number> {
  return Number(textOf(await cluster.replica(id).propose(bytesOf(text))).split('.')[0]);
}

test('atLeast provides read-your-writes on every replica (Q3)', async () => {
  cluster = await new Cluster().createGroup();
  for (const [i, id] of cluster.ids.entries()) {
    const slot = await proposeForSlot(`command ${i}`, id);
    for (const otherId of cluster.ids) {
      const readSlot = await cluster
        .replica(otherId)
        .barrier({ atLeast: slot }, { timeoutMs: 2_000 });
      expect(readSlot).toBeGreaterThanOrEqual(slot);
      expect((cluster.machines.get(otherId) as DigestMachine).slot).toBeGreaterThanOrEqual(slot);
    }
  }
  expect(await cluster.replica(1).barrier({ atLeast: 0 }, { timeoutMs: 2_000 })).toBeGreaterThan(0);
});

test('atLeast needs no leader or quorum for a slot that is already executed', async () => {
  cluster = await new Cluster().createGroup();
  const slot = await proposeForSlot('a', 1);
  const follower = await cluster.follower();
  await follower.barrier({ atLeast: slot });
  for (const id of cluster.ids) if (id !== follower.id) await cluster.stop(id);
  expect(await follower.barrier({ atLeast: slot })).toBeGreaterThanOrEqual(slot);
  const unreached = follower.barrier({ atLeast: slot + 1_000 }, { timeoutMs: 50 });
  await expect(unreached).rejects.toMatchObject({ code: 'RSL_SLOT_NOT_REACHED', outcome: 'none' });
});

test('atLeast waits until a lagging replica has caught up', async () => {
  cluster = await new Cluster().createGroup();
  const lagging = await cluster.follower();
  cluster.shouldDeliver = (_, to) => to !== lagging.id;
  const otherId = cluster.ids.find((id) => id !== lagging.id) as number;
  const slot = await proposeForSlot('a', otherId);
  let isResolved = false;
  const read = lagging.barrier({ atLeast: slot }).then((readSlot) => {
    isResolved = true;
    return readSlot;
  });
  await proposeAll(cluster.replica(otherId), ['b', 'c']);
  expect([isResolved, lagging.status().executedThrough < slot]).toEqual([false, true]);
  cluster.shouldDeliver = () => true;
  expect(await read).toBeGreaterThanOrEqual(slot);
});

test('a non-voter serves atLeast reads (S2)', async () => {
  cluster = await new Cluster().createGroup();
  const slot = await proposeForSlot('a', 1);
  const id = (await cluster.follower()).id;
  await cluster.stop(id);
  cluster.disks.set(id, new MemoryDisk());
  const nonVoter = await cluster.start(id);
  expect(await nonVoter.barrier({ atLeast: slot })).toBeGreaterThanOrEqual(slot);
  expect(nonVoter.status().state).toBe('non-voter');
});

test('atLeast waits on a replica without a group until its signal aborts', async () => {
  cluster = new Cluster();
  const replica = await cluster.start(1);
  const controller = new AbortController();
  const read = replica.barrier({ atLeast: 1 }, { signal: controller.signal });
  controller.abort();
  await expect(read).rejects.toMatchObject({ code: 'RSL_ABORTED' });
});

test('atLeast rejects an invalid slot, and any slot after close', async () => {
  cluster = new Cluster();
  const replica = await cluster.start(1);
  for (const atLeast of [-1, 1.5, Number.NaN, 2 ** 53]) {
    const read = replica.barrier({ atLeast });
    await expect(read).rejects.toMatchObject({ code: 'RSL_INVALID_OPTION', option: 'atLeast' });
  }
  await replica.close();
  await expect(replica.barrier({ atLeast: 1 })).rejects.toMatchObject({ code: 'RSL_CLOSED' });
});

test('with leases, reads reflect acknowledged commands across a leader change', async () => {
  cluster = await new Cluster({ lease: { durationMs: 250, drift: 0.001 } }).createGroup();
  for (let round = 0; round < 2; round += 1) {
    const running = [...cluster.replicas.keys()];
    for (const id of running) {
      const slot = await proposeForSlot(`command ${round}.${id}`, id);
      const reads = running.map((otherId) => cluster.replica(otherId).barrier('linearizable'));
      for (const readSlot of await Promise.all(reads))
        expect(readSlot).toBeGreaterThanOrEqual(slot);
    }
    if (round === 0) await cluster.stop((await cluster.leader()).id);
  }
});

test('a follower persists the duration of the lease that it grants (Q2)', async () => {
  cluster = await new Cluster({ lease: { durationMs: 250, drift: 0.001 } }).createGroup();
  const { id } = await cluster.follower();
  await until('the lease record', () => cluster.disks.get(id)?.leaseMs === 250);
});
