/** Counts the background work of a group whose process has many other replicas that are awake. */
import { bytesOf, clock, Cluster, wait } from '@rsl/fixtures/core/cluster.ts';
import { expect, onTestFinished, test } from 'vitest';
import { engineMessageKinds } from '../../../src/codec/engine-codec.ts';
import { indexByWireCode, wireCodeKey } from '../../../src/codec/frame.ts';
import { messageKinds } from '../../../src/codec/message-codec.ts';
import { TickTimer } from '../../../src/engine/tick-timer.ts';

/** The timings of a host, except that the group stays awake. */
const timings = { tickMs: 25, heartbeatMs: 100, electionTimeoutMsMin: 2_000 };
const kindOfCode = indexByWireCode<string>({ ...engineMessageKinds, ...messageKinds });

/** Starts the timers of 497 replicas, which never fire. Returns a function that stops them. */
function wakeOtherReplicas(): () => void {
  const metrics = { onTimerSet() {} };
  const create = () => new TickTimer(clock, metrics as never, {} as never, timings);
  const timers = Array.from({ length: 497 }, create);
  for (const timer of timers) timer.start(1e9);
  const stop = (): void => {
    for (const timer of timers) timer.stop();
  };
  onTestFinished(stop);
  return stop;
}

function createCluster(): Cluster {
  const cluster = new Cluster({ timings });
  onTestFinished(() => cluster.close());
  return cluster;
}

/** Counts the frames of each kind that are sent in 8 s. Those from `silentId` are then lost. */
async function countFrames(cluster: Cluster, silentId?: number): Promise<Record<string, number>> {
  const counts: Record<string, number> = {};
  cluster.shouldDeliver = (from, _to, _lane, [, , channel = 0, code = 0]) => {
    const kind = kindOfCode.get(wireCodeKey(channel, code)) ?? 'unknown';
    counts[kind] = (counts[kind] ?? 0) + 1;
    return from !== silentId;
  };
  await wait(8_000);
  return counts;
}

test('among 500 replicas, an idle group sends a fraction of its usual messages', async () => {
  const cluster = await createCluster().createGroup();
  const usual = await countFrames(cluster);
  expect(usual['status-request']).toBeGreaterThanOrEqual(6 * 14);
  expect(usual['heartbeat']).toBeGreaterThanOrEqual(2 * 75);
  wakeOtherReplicas();
  await wait(1_000);
  const slowed = await countFrames(cluster);
  expect(slowed['status-request']).toBeLessThanOrEqual(6 * 2);
  expect(slowed['heartbeat']).toBeLessThanOrEqual(2 * 16);
  expect(slowed['pre-vote']).toBeUndefined();
});

test('among 500 replicas, a member that has never replied is not flooded', async () => {
  const cluster = await createCluster().createGroup();
  const { id } = await cluster.follower();
  await cluster.stop(id);
  wakeOtherReplicas();
  cluster.shouldDeliver = (from) => from !== id;
  await cluster.start(id);
  const counts = await countFrames(cluster, id);
  // Four polls go unanswered: two to the silent member, and two from it. The other two succeed.
  expect(counts['status-request']).toBeLessThanOrEqual(4 * 10 + 2 * 2);
});

test('among 500 replicas, a replica without a group asks for it every 4 s', async () => {
  wakeOtherReplicas();
  const cluster = createCluster();
  await Promise.all(cluster.ids.map((id) => cluster.start(id)));
  expect((await countFrames(cluster))['discover']).toBeLessThanOrEqual(6 * 2);
  // A call that creates the group does not wait that long.
  await cluster.replica(1).createGroup(cluster.members, { timeoutMs: 1_500 });
});

test('a group stays healthy and keeps its leader while polls slow down and resume', async () => {
  const cluster = await createCluster().createGroup();
  const leader = await cluster.leader();
  await leader.propose(bytesOf('x'));
  await wait(2_000);
  const { ballot } = leader.status();
  const seen = new Set<string>();
  const watch = async (forMs: number): Promise<void> => {
    for (const endMs = clock.nowMs() + forMs; clock.nowMs() < endMs; await wait(100))
      for (const id of cluster.ids) seen.add(cluster.replica(id).status().health.kind);
  };
  const stopOthers = wakeOtherReplicas();
  await watch(7_500);
  stopOthers();
  await watch(2_000);
  expect(seen).toEqual(new Set(['healthy']));
  expect(leader.status().ballot).toEqual(ballot);
});
