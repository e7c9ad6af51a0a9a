/** Tests when a change is refused, and that a refused change never takes effect. */
import { defaultTimings } from '@rsl/core';
import { memberAddressOf } from '@rsl/fixtures/config-change/memberships.ts';
import { expect, test } from 'vitest';
import { TestCluster } from '../../protocol/test-cluster.ts';

function createCluster(): TestCluster {
  const cluster = new TestCluster([1, 2, 3]);
  cluster.elect(1);
  for (const id of [4, 5]) cluster.join(id, 1);
  cluster.wait(1_000);
  return cluster;
}

test('a change that would leave no quorum is refused, and has no effect', () => {
  const cluster = createCluster();
  cluster.crash(3);
  cluster.wait(3_000);
  const call = cluster.change(1, { remove: [2] });
  cluster.until('the call ends', () => cluster.outcome(call) !== undefined);
  expect(cluster.outcome(call)).toMatchObject({ kind: 'refused', rule: 'quorum-is-up' });
  cluster.restart(3);
  cluster.wait(3_000);
  expect(cluster.checker.newestConfiguration.number).toBe(1);
  const retry = cluster.change(1, { remove: [2] });
  cluster.wait(3_000);
  expect(cluster.outcome(retry)).toMatchObject({ kind: 'changed' });
});

test('a member counts as up between heartbeats, even with a long heartbeat interval', () => {
  // Nothing is decided, so members send only heartbeat replies.
  const slow = { electionTimeoutMsMin: 30_000, heartbeatMs: 5_000 };
  const cluster = new TestCluster([1, 2, 3], { timings: { ...defaultTimings, ...slow } });
  cluster.elect(1);
  cluster.wait(12_000);
  const call = cluster.change(1, { remove: [3] });
  cluster.wait(12_000);
  expect(cluster.outcome(call)).toMatchObject({ kind: 'changed' });
});

test('a retry that arrives after the refusal does not start the change', () => {
  // The caller has already received the refusal when the missing member comes back.
  const cluster = createCluster();
  cluster.crash(3);
  cluster.wait(3_000);
  // Do not remove the leader, which would transfer leadership and drop the change in any case.
  const call = cluster.change(2, { cookie: 'x', remove: [2] });
  cluster.tick();
  const [request] = cluster.findPackets('change');
  if (request === undefined) throw new Error('no change request is in flight');
  cluster.until('the call ends', () => cluster.outcome(call) !== undefined);
  expect(cluster.outcome(call)).toMatchObject({ kind: 'refused' });
  cluster.deliverPacket(request);
  cluster.restart(3);
  cluster.wait(3_000);
  expect(cluster.checker.newestConfiguration.number).toBe(1);
});

test('a change is never refused once its stop has been proposed', () => {
  // The stop waits for the stalled disk of replica 3, while replica 2, which is to remain, is
  // isolated. The stop is eventually decided, so a refusal would have been false.
  const cluster = createCluster();
  cluster.node(3).isStalled = true;
  cluster.isolate(2);
  const call = cluster.change(1, { remove: [3] });
  cluster.wait(3_500);
  expect(cluster.checker.newestConfiguration.number).toBe(1);
  expect(cluster.outcome(call)).toBeUndefined();
  cluster.node(3).isStalled = false;
  cluster.wait(1_000);
  expect(cluster.checker.newestConfiguration.number).toBe(2);
  cluster.rejoin(2);
  cluster.wait(3_000);
  expect(cluster.outcome(call)).toMatchObject({ kind: 'changed' });
});

test('a change that an earlier leader may have proposed is not reported as refused', () => {
  // Only replica 3 has voted for the stop, and it is isolated. Replica 2 leads without knowing of
  // the stop, and sees no quorum for {2, 3}. When 3 returns, the stop is recovered and decided.
  const cluster = createCluster();
  const call = cluster.change(2, { remove: [1] });
  cluster.tick();
  cluster.deliver('change', { from: 2 });
  cluster.runUntilProposal();
  cluster.deliver('2a', { to: 3 });
  cluster.sync(3);
  cluster.isolate(3);
  cluster.crash(1);
  cluster.restart(1);
  cluster.drop();
  cluster.elect(2);
  cluster.until('the call ends', () => cluster.outcome(call) !== undefined);
  expect(cluster.outcome(call)).toMatchObject({ kind: 'unfinished' });
  cluster.rejoin(3);
  cluster.crash(2);
  cluster.until('configuration 2 starts', () => cluster.checker.newestConfiguration.number === 2);
});

test('a change that cannot complete is reported as unfinished at its timeout', () => {
  const cluster = createCluster();
  cluster.crash(4);
  cluster.wait(2_000);
  const call = cluster.change(2, { add: [memberAddressOf(4)] }, { timeoutMs: 2_500 });
  cluster.wait(2_400);
  expect(cluster.outcome(call)).toBeUndefined();
  cluster.wait(200);
  expect(cluster.outcome(call)).toMatchObject({ kind: 'unfinished', lagging: [{ id: 4 }] });
  // The leader abandons the change soon after the requests stop.
  cluster.wait(2_500);
  cluster.restart(4);
  cluster.wait(5_000);
  expect(cluster.checker.newestConfiguration.number).toBe(1);
});

/** Returns a cluster in configuration 2, in which replica 4 is an observer. */
function createClusterWithObserver(): ReturnType<typeof createCluster> {
  const cluster = createCluster();
  cluster.change(1, { add: [{ ...memberAddressOf(4), role: 'observer' }] });
  cluster.wait(2_000);
  return cluster;
}

test('a replica that skipped the target configuration does not report a refusal', () => {
  // Replica 4 is not a voter, so it jumps to a configuration two numbers past its target.
  const cluster = createClusterWithObserver();
  const call = cluster.change(4, { cookie: 'x' });
  cluster.tick();
  cluster.settle(); // The leader has the request, and proposes it at its next tick.
  cluster.isolate(4);
  cluster.wait(1_000);
  expect(cluster.checker.newestConfiguration.number).toBe(3);
  cluster.change(1, { add: [memberAddressOf(5)] });
  cluster.wait(1_000);
  cluster.change(1, { cookie: 'y' });
  cluster.wait(1_000);
  expect(cluster.checker.newestConfiguration.number).toBe(5);
  cluster.rejoin(4);
  cluster.wait(2_000);
  expect(cluster.outcome(call)).toMatchObject({ kind: 'unfinished' });
});

test('a cookie change is not reported as applied if the skipped cookie is unknown', () => {
  // Replica 4 skips one configuration. The next one records its members, but not its cookie.
  const cluster = createClusterWithObserver();
  cluster.isolate(4);
  const call = cluster.change(4, { cookie: 'x' });
  cluster.change(1, { cookie: 'y' });
  cluster.until(
    '1 leads configuration 3',
    () => cluster.checker.newestConfiguration.number === 3 && cluster.leader === 1,
  );
  cluster.change(1, { add: [memberAddressOf(5)] });
  cluster.until(
    '1 leads configuration 4',
    () => cluster.checker.newestConfiguration.number === 4 && cluster.leader === 1,
  );
  cluster.rejoin(4);
  cluster.wait(2_000);
  expect(cluster.node(4).membership.number).toBe(4);
  expect(cluster.outcome(call)).toMatchObject({ kind: 'unfinished' });
});

test('members are not considered down after a long quiescence', () => {
  // No messages were exchanged during that time, so all contact times are stale.
  const cluster = createCluster();
  cluster.nowMs += 60_000;
  for (const id of [1, 2, 3]) cluster.step(id, { kind: 'woken' });
  const call = cluster.change(1, { remove: [3] });
  cluster.wait(3_000);
  expect(cluster.outcome(call)).toMatchObject({ kind: 'changed' });
});
