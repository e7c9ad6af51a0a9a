/** End-to-end tests of replication, failover, catch-up and group creation. */
import {
  bytesOf,
  Cluster,
  peerAddressOf,
  proposeAll,
  textOf,
  until,
} from '@rsl/fixtures/core/cluster.ts';
import { afterEach, expect, test } from 'vitest';

let cluster: Cluster;

afterEach(async () => {
  await cluster.close();
});

test('every replica accepts commands, and all reach the same state', async () => {
  cluster = await new Cluster().createGroup();
  const results = new Set<string>();
  for (const id of [1, 2, 3]) {
    results.add(textOf(await cluster.replica(id).propose(bytesOf(`command ${id}`))));
  }
  expect(results.size).toBe(3);
  for (const id of [1, 2, 3]) await cluster.replica(id).barrier('linearizable');
  expect(new Set([1, 2, 3].map((id) => cluster.digest(id))).size).toBe(1);
});

test('the commands of one proposeMany execute in order across batches', async () => {
  cluster = await new Cluster({ limits: { batchCommandsMax: 7 } }).createGroup();
  const follower = await cluster.follower();
  const commands = Array.from({ length: 100 }, (_, i) => `command ${i}`);
  const positions = (await proposeAll(follower, commands)).map((text) =>
    text.split('.').map(Number),
  );
  const sorted = [...positions].sort(([a = 0, b = 0], [c = 0, d = 0]) => a - c || b - d);
  expect(positions).toEqual(sorted);
});

test('the group survives the loss of its leader, which catches up after a restart', async () => {
  cluster = await new Cluster().createGroup();
  const leader = await cluster.leader();
  await proposeAll(leader, ['a', 'b', 'c']);
  await cluster.stop(leader.id);
  const nextLeader = await cluster.leader();
  expect(await proposeAll(nextLeader, ['d'])).toHaveLength(1);
  await cluster.start(leader.id);
  await until('the old leader to catch up', () => {
    return new Set(cluster.ids.map((id) => cluster.digest(id))).size === 1;
  });
});

test('commands pending on a follower survive a leader change', async () => {
  // The follower resends a command only after the first batch of the next leader has executed,
  // which proves that the earlier attempt never will.
  cluster = await new Cluster().createGroup();
  const leader = await cluster.leader();
  const follower = await cluster.follower();
  const pending = Promise.all(
    Array.from({ length: 200 }, (_, i) => follower.propose(bytesOf(`command ${i}`))),
  );
  await cluster.stop(leader.id);
  const positions = (await pending).map(textOf);
  expect(new Set(positions).size).toBe(200);
});

test('a restarted follower catches up from the logs of its peers', async () => {
  cluster = await new Cluster({
    limits: { cacheBytesMax: 4_096, replyValueBytesMax: 2_048 },
  }).createGroup();
  const follower = await cluster.follower();
  await cluster.stop(follower.id);
  const leader = await cluster.leader();
  for (let i = 0; i < 50; i += 1) {
    await proposeAll(
      leader,
      Array.from({ length: 20 }, (_, n) => `command ${i}.${n}`),
    );
  }
  await cluster.start(follower.id);
  await until('equal digests', () => cluster.digest(follower.id) === cluster.digest(leader.id));
});

test('the group recovers after all of its replicas restart', async () => {
  cluster = await new Cluster().createGroup();
  await proposeAll(cluster.replica(1), ['a', 'b', 'c']);
  for (const id of cluster.ids) await cluster.replica(id).barrier('linearizable');
  const digest = cluster.digest(1);
  await Promise.all(cluster.ids.map((id) => cluster.stop(id)));
  await Promise.all(cluster.ids.map((id) => cluster.start(id)));
  await cluster.leader();
  await expect(cluster.replica(2).createGroup(cluster.members)).rejects.toThrow('only once');
  await cluster.replica(2).barrier('linearizable');
  expect(cluster.replicas.size).toBe(3);
  expect(cluster.digest(2)).not.toBe(0);
  expect(digest).not.toBe(0);
});

test('a single-replica group serves commands and reads', async () => {
  cluster = await new Cluster({ replicas: 1 }).createGroup();
  expect(await proposeAll(cluster.replica(1), ['a', 'b'])).toHaveLength(2);
  expect(await cluster.replica(1).barrier('linearizable')).toBeGreaterThan(0);
});

test('a member that lost its store replicates but does not vote (S2)', async () => {
  cluster = await new Cluster().createGroup();
  const follower = await cluster.follower();
  await proposeAll(await cluster.leader(), ['a', 'b']);
  await cluster.stop(follower.id);
  cluster.disks.delete(follower.id);
  const nonVoter = await cluster.start(follower.id);
  await until('the replica to rejoin', () => nonVoter.status().state === 'non-voter');
  const leader = await cluster.leader();
  await until('equal digests', () => cluster.digest(nonVoter.id) === cluster.digest(leader.id));

  // The leader and the non-voter must not count as a quorum.
  const voterId = cluster.ids.find((id) => id !== nonVoter.id && id !== leader.id) as number;
  await cluster.stop(voterId);
  const call = leader.propose(bytesOf('c'), { timeoutMs: 1_500 });
  await expect(call).rejects.toMatchObject({ code: expect.stringMatching(/RSL_/) as string });
  expect(nonVoter.status().state).toBe('non-voter');
});

test('a group is created only once, and only when all members are up (S10)', async () => {
  cluster = new Cluster();
  await cluster.start(1);
  await cluster.start(2);
  const early = cluster.replica(1).createGroup(cluster.members, { timeoutMs: 300 });
  await expect(early).rejects.toMatchObject({ code: 'RSL_CREATION_INCOMPLETE' });
  expect(cluster.replica(1).status().state).toBe('waiting');
  await cluster.start(3);
  expect(await cluster.replica(1).createGroup(cluster.members)).toBe('created');
  await cluster.leader();
  expect(await cluster.replica(3).createGroup(cluster.members)).toBe('already-exists');
  const conflicting = cluster.replica(2).createGroup([peerAddressOf(1), peerAddressOf(2)]);
  await expect(conflicting).rejects.toMatchObject({ code: 'RSL_GROUP_EXISTS' });
});

test('concurrent creations with overlapping members cannot both succeed (S10)', async () => {
  cluster = new Cluster({ replicas: 4 });
  await Promise.all(cluster.ids.map((id) => cluster.start(id)));
  const first = cluster.replica(1).createGroup([1, 2, 3].map(peerAddressOf), { timeoutMs: 3_000 });
  const second = cluster.replica(4).createGroup([2, 3, 4].map(peerAddressOf), { timeoutMs: 3_000 });
  const outcomes = await Promise.allSettled([first, second]);
  expect(outcomes.filter(({ status }) => status === 'fulfilled').length).toBeLessThanOrEqual(1);
});

test('elects a leader even if a 1b is larger than the send queue', async () => {
  const KiB = 1_024;
  const commandBytesMax = 16 * KiB;
  const limits = { commandBytesMax, batchBytesMax: 16 * KiB, replyValueBytesMax: 16 * KiB };
  cluster = await new Cluster({ limits }).createGroup();
  const leader = await cluster.leader();
  const follower = await cluster.follower();
  const recordCount = (): number => cluster.disks.get(follower.id)?.records.length ?? 0;
  // A leader proposes no command until the group's first memory limit has executed.
  await until('the first slot', () => leader.executedThrough > 0);
  // It keeps many commands in flight only once it has learned that they are cheap.
  for (let i = 0; i < 4; i += 1) await leader.propose(new Uint8Array(commandBytesMax));
  const { executedThrough } = leader;
  // Drop the 2b messages, so that the followers accumulate votes for undecided slots.
  cluster.shouldDeliver = (_, to, lane) => to !== leader.id || lane === 'bulk';
  const pending: Promise<unknown>[] = [];
  // Just twice the size of the send queue, because a leader without replies soon steps down.
  const slots = 16;
  for (let i = 0; i < slots; i += 1) {
    const before = recordCount();
    const command = leader.propose(new Uint8Array(commandBytesMax).fill(i, 1));
    pending.push(command.catch(() => 'outcome unknown'));
    await until('a vote', () => recordCount() > before);
  }
  expect(follower.status().executedThrough).toBeLessThanOrEqual(executedThrough);
  for (const id of [1, 2, 3]) await cluster.stop(id);
  cluster.shouldDeliver = () => true;
  // With this queue, the old leader would not have sent so many values without a reply.
  Object.assign(limits, { frameBytesMax: 128 * KiB, sendQueueBytesMax: 128 * KiB });
  for (const id of [1, 2, 3]) if (id !== leader.id) await cluster.start(id);
  const nextLeader = await cluster.leader();
  expect(await nextLeader.barrier('linearizable')).toBeGreaterThanOrEqual(executedThrough + slots);
  await Promise.all(pending);
});
