/** Tests the switch from one configuration to the next: leadership, votes and pending reads. */
import { fingerprintOf, decodeStopValue } from '@rsl/core/internal';
import { idsOf, memberAddressOf } from '@rsl/fixtures/config-change/memberships.ts';
import { expect, test } from 'vitest';
import { TestCluster } from './test-cluster.ts';

/** Replica 1 is the leader, and has executed the command `a`. */
function createCluster(ids: readonly number[] = [1, 2, 3]): TestCluster {
  const cluster = new TestCluster(ids);
  cluster.elect(1);
  cluster.propose(1, 'a');
  cluster.wait(1_200);
  return cluster;
}

/** Runs until the stop is proposed, and returns its next leader. The stop stays in flight. */
function proposeStop(cluster: TestCluster): number {
  cluster.runUntilProposal();
  const stop = cluster.findPackets('2a')[0]?.message;
  if (stop?.kind !== '2a') throw new Error('no stop was proposed');
  return decodeStopValue(stop.value).nextLeader;
}

test('the next configuration starts at the slot after the stop', () => {
  const cluster = createCluster();
  cluster.join(4, 1);
  const call = cluster.change(2, { add: [memberAddressOf(4)] });
  cluster.until('the call ends', () => cluster.outcome(call) !== undefined);
  expect(cluster.outcome(call)).toMatchObject({ kind: 'changed', waitingFor: [] });
  expect(cluster.checker.newestConfiguration).toMatchObject({ number: 2, firstSlot: 3 });
  expect(idsOf(cluster.checker.newestConfiguration)).toEqual([1, 2, 3, 4]);
  cluster.propose(1, 'b');
  cluster.wait(100);
  for (const id of [1, 2, 3, 4]) expect(cluster.node(id).executed).toEqual(['a', '(stop)', 'b']);
});

test('a leader that remains a voter resumes after one round trip and two writes', () => {
  // No election timeout has to expire (R10).
  const cluster = createCluster();
  cluster.change(1, { cookie: 'x' });
  cluster.tick();
  expect(cluster.node(1).view.role).toBe('phase2');
  const { nowMs } = cluster;
  cluster.sync(1);
  cluster.deliver('2b', { from: 1, to: 1 });
  cluster.deliver('2a', { to: 2 });
  cluster.sync(2);
  cluster.deliver('2b', { from: 2 });
  expect(cluster.node(1).membership.number).toBe(2);
  cluster.deliver('decided', { to: 2 });
  expect(cluster.node(2).membership.number).toBe(2);
  // Phase 1 needs the leader's own promise and one other.
  cluster.sync(1);
  cluster.deliver('1b', { from: 1, to: 1 });
  cluster.deliver('1a', { to: 2 });
  cluster.sync(2);
  cluster.deliver('1b', { from: 2 });
  expect([cluster.node(1).view.role, cluster.node(1).view.freeSlots > 0, cluster.nowMs]).toEqual([
    'phase2',
    true,
    nowMs,
  ]);
});

test('a 1a of the next configuration may overtake the decision of the stop', () => {
  // The 1a is buffered, because dropping it would cost an election timeout.
  const cluster = createCluster();
  cluster.change(1, { cookie: 'x' });
  cluster.shouldDeliver = ({ message }) => message.kind !== 'decided';
  cluster.tick();
  cluster.settle();
  expect([2, 3].map((id) => cluster.node(id).membership.number)).toEqual([1, 1]);
  expect(cluster.node(1).view).toMatchObject({ role: 'phase1', membership: { number: 2 } });
  cluster.shouldDeliver = () => true;
  const { nowMs } = cluster;
  cluster.until('1 is the leader', () => cluster.leader === 1);
  expect(cluster.nowMs - nowMs).toBeLessThan(150);
});

test('an early 1a from a non-member is ignored', () => {
  // The replica would otherwise make a promise to a replica that cannot lead.
  const cluster = createCluster();
  cluster.join(4, 1);
  cluster.isolate(2);
  cluster.change(1, { cookie: 'x' });
  cluster.wait(500);
  const fingerprint = fingerprintOf(cluster.checker.newestConfiguration);
  const ballot = { configuration: 2, round: 99, proposer: 4 };
  const zero = { configuration: 0, round: 0, proposer: 0 };
  const early = {
    kind: '1a',
    ballot,
    fromSlot: 1,
    releasedLeaseBallot: zero,
    bytesMax: 1_000_000,
  } as const;
  const envelope = {
    from: 4,
    to: 2,
    store: cluster.node(4).store,
    configuration: 2,
    isChangeMessage: false,
  };
  cluster.deliverPacket({ ...envelope, fingerprint, message: early });
  cluster.rejoin(2);
  cluster.wait(500);
  expect(cluster.node(2).membership.number).toBe(2);
  expect(cluster.node(2).view.promised.round).toBeLessThan(99);
});

test('when a removed leader cannot hand over first, its successor campaigns at the stop', () => {
  const cluster = createCluster();
  const call = cluster.change(1, { remove: [1] });
  proposeStop(cluster);
  cluster.settle();
  expect(cluster.checker.newestConfiguration.number).toBe(2);
  // No time has passed since the stop, so no timeout was involved.
  expect(cluster.leader).toBeDefined();
  expect(cluster.leader).not.toBe(1);
  cluster.until('the call ends', () => cluster.outcome(call) !== undefined);
  cluster.wait(3_000);
  expect(cluster.node(1).notifications.map(({ kind }) => kind)).toContain('retired');
});

test('the successor is an existing voter rather than a new one', () => {
  // A new voter learns later that the stop is decided, so it would campaign later.
  const cluster = new TestCluster([2, 3, 4]);
  cluster.elect(4);
  cluster.join(1, 4);
  cluster.wait(1_200);
  cluster.change(4, { remove: [4], add: [memberAddressOf(1)] });
  expect(proposeStop(cluster)).toBe(2);
});

test('a successor that reaches the stop late does not depose the current leader', () => {
  // By then, the other members have elected a leader without it.
  const cluster = createCluster([1, 2, 3, 4]);
  cluster.change(1, { remove: [1] });
  const successor = proposeStop(cluster);
  cluster.isolate(successor);
  cluster.until(
    'configuration 2 has another leader',
    () => cluster.checker.newestConfiguration.number === 2 && cluster.leader !== undefined,
  );
  const { leader = 0 } = cluster;
  const { ballot } = cluster.node(leader).view;
  cluster.rejoin(successor);
  cluster.wait(1_000);
  expect(cluster.node(successor).membership.number).toBe(2);
  expect(cluster.node(leader).view).toMatchObject({ role: 'phase2', ballot });
});

test('nothing is proposed past a stop', () => {
  // The value would be decided in a configuration that has ended (R9).
  const cluster = createCluster();
  cluster.change(1, { cookie: 'x' });
  cluster.tick();
  expect(cluster.findPackets('2a', { to: 2 })).toHaveLength(1);
  expect(cluster.node(1).view.freeSlots).toBe(0);
  cluster.propose(1, 'b');
  expect(cluster.node(1).events.at(-1)).toMatchObject({ kind: 'reject' });
  expect(cluster.findPackets('2a', { to: 2 })).toHaveLength(1);
});

test('a vote beyond the stop is void, also after a restart', () => {
  // Replica 3 holds the only vote for `lost` in slot 3, and slot 2 then becomes the stop.
  const cluster = createCluster();
  cluster.propose(1, 'gone');
  cluster.propose(1, 'lost');
  cluster.drop('2a', { to: 2 });
  cluster.takePacket('2a', { to: 3 });
  cluster.deliver('2a', { to: 3 });
  cluster.sync(3);
  cluster.isolate(3);
  cluster.crash(1);
  cluster.restart(1);
  cluster.drop();
  cluster.elect(2);
  const call = cluster.change(2, { cookie: 'x' });
  cluster.until(
    'configuration 2 starts',
    () => cluster.checker.newestConfiguration.number === 2,
    3_000,
  );
  cluster.rejoin(3);
  cluster.until('the call ends', () => cluster.outcome(call) !== undefined);
  expect(cluster.checker.newestConfiguration.firstSlot).toBe(3);
  cluster.crash(3);
  cluster.restart(3);
  cluster.crash(cluster.leader ?? 0);
  cluster.until('a leader is elected', () => cluster.leader !== undefined);
  cluster.propose(cluster.leader ?? 0, 'b');
  cluster.wait(1_000);
  for (const { chain, id } of cluster.nodes.values()) if (chain === undefined) cluster.restart(id);
  cluster.crash(3);
  cluster.restart(3);
  cluster.wait(1_000);
  for (const id of [1, 2, 3]) expect(cluster.node(id).executed).toEqual(['a', '(stop)', 'b']);
});

test('a read that is pending at a stop completes in the next configuration', () => {
  // This holds on the leader and on followers. `ChainNode` checks that each read is up to date.
  const cluster = createCluster();
  cluster.shouldDeliver = ({ message }) =>
    message.kind !== 'heartbeat' && message.kind !== 'read-request';
  const reads = [1, 2, 3].map((id) => [id, cluster.read(id)] as const);
  cluster.change(1, { cookie: 'x' });
  cluster.tick();
  cluster.settle();
  expect(cluster.checker.newestConfiguration.number).toBe(2);
  for (const [id, read] of reads) expect(cluster.node(id).completedReads.has(read)).toBe(false);
  cluster.shouldDeliver = () => true;
  cluster.wait(1_000);
  for (const [id, read] of reads) expect(cluster.node(id).completedReads.has(read)).toBe(true);
});

test('a read on a non-member also completes across a change', () => {
  const cluster = createCluster();
  cluster.join(4, 1);
  cluster.wait(300);
  const read = cluster.read(4);
  cluster.change(1, { cookie: 'x' });
  cluster.propose(1, 'b');
  cluster.wait(1_500);
  expect(cluster.node(4).completedReads.has(read)).toBe(true);
});
