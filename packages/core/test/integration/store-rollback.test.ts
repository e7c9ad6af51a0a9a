/** A store restored from an older copy has forgotten its promises, so it must not vote (S2a). */
import { bytesOf, Cluster, until } from '@rsl/fixtures/core/cluster.ts';
import type { MemoryDisk } from '@rsl/testing';
import { afterEach, expect, test } from 'vitest';

let cluster: Cluster;

afterEach(() => cluster.close());

const propose = async (text: string): Promise<void> => {
  const leader = await cluster.leader();
  await leader.propose(bytesOf(text));
};

test('a rolled-back store stops, then rejoins as a non-voter with a new store ID', async () => {
  cluster = await new Cluster({ timings: { statusIntervalMs: 10 } }).createGroup();
  await propose('before');
  const copy = (cluster.disks.get(3) as MemoryDisk).copy();
  const { store } = cluster.replica(3).status();
  // A restart raises the start count, which peers learn on connecting regardless of timing.
  await cluster.stop(3);
  await cluster.start(3);
  await cluster.leader();
  await propose('voted for by all three');
  await cluster.stop(3);

  cluster.disks.set(3, copy);
  const rolledBack = await cluster.start(3);
  await until('replica 3 to stop', () => rolledBack.status().state === 'stopped');
  expect(rolledBack.status().reason?.code).toBe('RSL_STORE_ROLLBACK');
  expect(copy.store).not.toBe(store);

  await cluster.stop(3);
  const rejoined = await cluster.start(3);
  expect(rejoined.status().store).toBe(copy.store);
  await until('replica 3 to rejoin', () => rejoined.status().state === 'non-voter');
  await propose('without its vote');
  const leader = await cluster.leader();
  await until(
    'replica 3 to catch up',
    () => rejoined.status().executedThrough >= leader.status().executedThrough,
  );
  expect(rejoined.status().members.map((m) => m.store)).toContain(store);
});

test('detects a rollback to a copy from before group creation', async () => {
  // The copy never accepted the membership that includes it. It must fail, not wait forever.
  cluster = new Cluster();
  await Promise.all(cluster.ids.map((id) => cluster.start(id)));
  const copy = (cluster.disks.get(3) as MemoryDisk).copy();
  await cluster.replica(1).createGroup(cluster.members);
  await cluster.leader();
  await cluster.stop(3);
  cluster.disks.set(3, copy);
  const rolledBack = await cluster.start(3);
  await until('replica 3 to stop', () => rolledBack.status().state === 'stopped');
  expect(rolledBack.status().reason?.code).toBe('RSL_STORE_ROLLBACK');
  await cluster.stop(3);
  const rejoined = await cluster.start(3);
  await until('replica 3 to rejoin', () => rejoined.status().state === 'non-voter');
});

test('a replica refuses copied log files, at every start', async () => {
  cluster = await new Cluster().createGroup();
  await cluster.stop(3);
  const disk = cluster.disks.get(3) as MemoryDisk;
  const { store } = disk;
  disk.copyStatus = 'copied';
  for (const _ of [1, 2])
    await expect(cluster.start(3)).rejects.toMatchObject({ code: 'RSL_WRONG_STORE' });
  expect(disk.store).toBe(store);
});

test('log files keep their store ID if only the device number has changed', async () => {
  cluster = await new Cluster().createGroup();
  await cluster.stop(3);
  const disk = cluster.disks.get(3) as MemoryDisk;
  const { store } = disk;
  disk.copyStatus = 'device-changed';
  const replica = await cluster.start(3);
  expect(replica.status().store).toBe(store);
  await until('replica 3 to rejoin', () => replica.status().state === 'follower');
});
