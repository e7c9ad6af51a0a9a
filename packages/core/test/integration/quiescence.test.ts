/** End-to-end tests of how an idle group quiesces and wakes. */
import { bytesOf, clock, Cluster, until, wait } from '@rsl/fixtures/core/cluster.ts';
import { expect, test } from 'vitest';
import { DigestMachine } from '@rsl/testing';

const timings = { quiesceAfterMs: 300 };
const isAllQuiescent = (cluster: Cluster): boolean =>
  [...cluster.replicas.values()].every((replica) => replica.status().isQuiescent);

/** Creates a group and waits until every replica is quiescent. */
async function startQuiescentCluster(
  options: ConstructorParameters<typeof Cluster>[0] = {},
): Promise<Cluster> {
  const cluster = await new Cluster({ timings, ...options }).createGroup();
  await until('quiescence', () => isAllQuiescent(cluster));
  return cluster;
}

test('an idle group quiesces, and a command on any replica wakes it', async () => {
  const cluster = await startQuiescentCluster();
  const leader = await cluster.leader();
  const { ballot } = leader.status();
  for (const id of cluster.ids) {
    await cluster.replica(id).propose(bytesOf('x'));
    expect(leader.status().isQuiescent).toBe(false);
    await until('quiescence', () => isAllQuiescent(cluster));
  }
  expect(leader.status().ballot).toEqual(ballot);
  await cluster.close();
});

test('a read wakes a replica only if it cannot be served locally', async () => {
  const cluster = await startQuiescentCluster();
  const follower = await cluster.follower();
  const slot = await follower.barrier('local');
  await follower.barrier({ atLeast: slot });
  expect(isAllQuiescent(cluster)).toBe(true);
  // The follower must stay awake while it waits for a future slot.
  const read = follower.barrier({ atLeast: slot + 1 });
  expect(follower.status().isQuiescent).toBe(false);
  await (await cluster.leader()).propose(bytesOf('x'));
  expect(await read).toBe(slot + 1);
  await until('quiescence', () => isAllQuiescent(cluster));
  expect(await follower.barrier('linearizable')).toBeGreaterThan(slot);
  await cluster.close();
});

test('a leader does not serve reads from a lease that expired during quiescence', async () => {
  const cluster = await startQuiescentCluster({ lease: { durationMs: 250, drift: 0.01 } });
  const leader = await cluster.leader();
  await until('the lease to expire', () => leader.metrics().elapsedMs > 3_000);
  const { framesSent: before = 0 } = leader.status().counters;
  await leader.barrier('linearizable');
  expect(leader.status().counters['framesSent']).toBeGreaterThan(before);
  await cluster.close();
});

test('a session expires while the group is quiescent', async () => {
  const ended: string[] = [];
  const machine = (): DigestMachine =>
    Object.assign(new DigestMachine(), { sessionEnded: (id: string) => void ended.push(id) });
  const cluster = await startQuiescentCluster({ machine });
  const leader = await cluster.leader();
  // Nothing keeps a relayed session alive automatically.
  const id = await leader.relay.open(1_500);
  await until('quiescence', () => isAllQuiescent(cluster));
  expect(ended).toEqual([]);
  await until('the session to end on all replicas', () => ended.length === 3);
  expect(new Set(ended)).toEqual(new Set([id]));
  await cluster.close();
});

test('a state machine timer fires while the group is quiescent', async () => {
  const batchTimesMs: number[] = [];
  const timer = { atMs: undefined as number | undefined };
  const machine = (): DigestMachine =>
    Object.assign(new DigestMachine(({ timeMs }) => void batchTimesMs.push(timeMs)), {
      wakeAtMs: () => timer.atMs,
    });
  const cluster = await new Cluster({ timings, machine }).createGroup();
  timer.atMs = clock.wallMs() + 1_500;
  const leader = await cluster.leader();
  await leader.propose(bytesOf('x'));
  await until('quiescence', () => isAllQuiescent(cluster));
  const before = batchTimesMs.length;
  await until('the timer to fire on all replicas', () => batchTimesMs.length === before + 3);
  expect(Math.min(...batchTimesMs.slice(before))).toBeGreaterThanOrEqual(timer.atMs);
  await cluster.close();
});

test('the group wakes when a replica closes, and again when it restarts', async () => {
  const cluster = await startQuiescentCluster();
  const follower = await cluster.follower();
  await cluster.stop(follower.id);
  expect(isAllQuiescent(cluster)).toBe(false);
  await until('the remaining replicas to quiesce', () => isAllQuiescent(cluster));
  await cluster.start(follower.id);
  expect(isAllQuiescent(cluster)).toBe(false);
  await until('all three to quiesce', () => cluster.replicas.size === 3 && isAllQuiescent(cluster));
  await cluster.close();
});

test('a check of the health wakes the group, which then quiesces again', async () => {
  const cluster = await startQuiescentCluster();
  const { ballot } = (await cluster.leader()).status();
  for (const id of cluster.ids) {
    await wait(60_000);
    expect(isAllQuiescent(cluster)).toBe(true);
    const health = await cluster.replica(id).checkHealth();
    expect(health).toMatchObject({ kind: 'healthy', failuresTolerated: 1 });
  }
  expect((await cluster.leader()).status().ballot).toEqual(ballot);
  await cluster.close();
});
