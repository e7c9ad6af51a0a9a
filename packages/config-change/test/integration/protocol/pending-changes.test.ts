/** Tests when a requested change takes effect, and which outcome its caller receives. */
import { idsOf, memberAddressOf } from '@rsl/fixtures/config-change/memberships.ts';
import { expect, test } from 'vitest';
import { TestCluster } from '../../protocol/test-cluster.ts';

function createCluster(): TestCluster {
  const cluster = new TestCluster([1, 2, 3]);
  cluster.elect(1);
  for (const id of [4, 5]) cluster.join(id, 1);
  cluster.wait(1_000);
  return cluster;
}

test('of two concurrent changes, one is applied and the other is refused', () => {
  const cluster = createCluster();
  const calls = [
    cluster.change(2, { add: [memberAddressOf(4)] }),
    cluster.change(3, { add: [memberAddressOf(5)] }),
  ];
  cluster.wait(3_000);
  const kinds = calls.map((call) => cluster.outcome(call)?.kind);
  expect(new Set(kinds)).toEqual(new Set(['changed', 'refused']));
  expect(cluster.checker.newestConfiguration.number).toBe(2);
  expect(idsOf(cluster.checker.newestConfiguration)).toEqual([
    1,
    2,
    3,
    kinds[0] === 'changed' ? 4 : 5,
  ]);
});

test('two concurrent calls for the same change both succeed', () => {
  const cluster = createCluster();
  const calls = [2, 3].map((id) => cluster.change(id, { add: [memberAddressOf(4)] }));
  cluster.wait(3_000);
  expect(calls.map((call) => cluster.outcome(call)?.kind)).toEqual(['changed', 'changed']);
  expect(cluster.checker.newestConfiguration.number).toBe(2);
});

test('a change continues after the leader crashes', () => {
  // The new member is not up yet. The caller's replica resends the request to the next leader.
  const cluster = createCluster();
  cluster.crash(4);
  const call = cluster.change(2, { add: [memberAddressOf(4)] });
  cluster.wait(3_000);
  expect(cluster.node(2).notifications).toContainEqual(
    expect.objectContaining({ kind: 'progress' }),
  );
  cluster.crash(1);
  cluster.wait(2_000);
  cluster.restart(4);
  cluster.wait(1_000);
  expect(cluster.checker.newestConfiguration.number).toBe(2);
  // The change removes no member, so the call does not wait for the crashed one.
  expect(cluster.outcome(call)).toMatchObject({ kind: 'changed', waitingFor: [1] });
});

test('a call that removes a member waits even for a member that is down', () => {
  const cluster = createCluster();
  cluster.crash(3);
  const call = cluster.change(1, { remove: [2], add: [memberAddressOf(4)] });
  cluster.wait(5_000);
  expect(cluster.checker.newestConfiguration.number).toBe(2);
  expect(cluster.outcome(call)).toBeUndefined();
  cluster.restart(3);
  cluster.wait(3_000);
  expect(cluster.outcome(call)).toMatchObject({ kind: 'changed', waitingFor: [] });
});

test('a new voter is added only after it has caught up', () => {
  // Until then, it would increase the quorum size without being able to help (R3).
  const cluster = createCluster();
  cluster.isolate(4);
  for (let i = 0; i < 20; i += 1) cluster.propose(1, `${i}`);
  cluster.wait(1_000);
  cluster.shouldDeliver = ({ message, to }) => to !== 4 || message.kind !== 'learn-reply';
  cluster.rejoin(4);
  const call = cluster.change(1, { add: [memberAddressOf(4)] });
  cluster.wait(3_000);
  expect(cluster.checker.newestConfiguration.number).toBe(1);
  const progress = cluster.node(1).notifications.filter(({ kind }) => kind === 'progress');
  expect(progress.at(-1)).toMatchObject({ lagging: [{ id: 4, behindSlots: 20 }] });
  cluster.shouldDeliver = () => true;
  cluster.wait(3_000);
  expect(cluster.outcome(call)).toMatchObject({ kind: 'changed' });
});

test('a forced change does not wait for new members to catch up', () => {
  const cluster = createCluster();
  cluster.shouldDeliver = ({ message, to }) => to !== 4 || message.kind !== 'learn-reply';
  for (let i = 0; i < 20; i += 1) cluster.propose(1, `${i}`);
  cluster.wait(1_000);
  cluster.change(1, { add: [memberAddressOf(4)] }, { isForced: true });
  cluster.wait(1_000);
  expect(cluster.checker.newestConfiguration.number).toBe(2);
});

test('a forced change uses the current store of a new member', () => {
  // Replica 4 has reported one store, crashes, and returns with an empty one.
  const cluster = createCluster();
  cluster.crash(4);
  const call = cluster.change(1, { add: [memberAddressOf(4)] }, { isForced: true });
  cluster.wait(500);
  expect(cluster.checker.newestConfiguration.number).toBe(1);
  cluster.wipe(4, 1);
  cluster.until('the call ends', () => cluster.outcome(call) !== undefined);
  expect(cluster.node(4).view.isVoter).toBe(true);
});

test('a change waits until a quorum has all slots of earlier configurations', () => {
  // Voters 5 and 6 have learned nothing, so they still depend on the removed members (R5).
  const cluster = createCluster();
  cluster.shouldDeliver = ({ message, to }) => to < 5 || message.kind !== 'learn-reply';
  cluster.join(6, 1);
  cluster.propose(1, 'a');
  cluster.wait(1_200);
  const edit = { remove: [1, 2, 3], add: [4, 5, 6].map(memberAddressOf) };
  cluster.change(1, edit, { isForced: true });
  cluster.until(
    'configuration 2 has a leader',
    () => cluster.checker.newestConfiguration.number === 2 && cluster.leader !== undefined,
  );
  // Only replica 4 is caught up, so only it could dispatch another stop.
  cluster.until('4 is the leader', () => {
    if (cluster.leader !== 4) cluster.step(4, { kind: 'campaign' });
    return cluster.leader === 4;
  });
  cluster.change(4, { cookie: 'x' }, { isForced: true });
  cluster.wait(2_000);
  expect(cluster.checker.newestConfiguration.number).toBe(2);
  cluster.shouldDeliver = () => true;
  cluster.until('configuration 3 starts', () => cluster.checker.newestConfiguration.number === 3);
});
