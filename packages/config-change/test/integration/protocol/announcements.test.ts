/** Tests how replicas learn of a new configuration, and how long removed members are needed. */
import { memberOf } from '@rsl/core/protocol';
import { memberAddressOf } from '@rsl/fixtures/config-change/memberships.ts';
import { expect, test } from 'vitest';
import type { Packet } from '../../protocol/chain-node.ts';
import type { MessageKind } from '../../protocol/test-cluster.ts';
import { TestCluster } from '../../protocol/test-cluster.ts';

function createCluster(ids: readonly number[] = [1, 2, 3]): TestCluster {
  const cluster = new TestCluster(ids);
  cluster.elect(1);
  cluster.propose(1, 'a');
  cluster.wait(1_200);
  return cluster;
}

const dropping =
  (kind: MessageKind, to: number) =>
  (packet: { readonly message: { readonly kind: MessageKind }; readonly to: number }): boolean =>
    packet.message.kind !== kind || packet.to !== to;

test('a voter does not switch configurations on an announcement', () => {
  // Peers may need its votes to finish this configuration, so it learns slots up to the stop (R2).
  const cluster = createCluster();
  cluster.isolate(3);
  cluster.change(1, { cookie: 'x' });
  cluster.wait(300);
  cluster.shouldDeliver = dropping('learn-reply', 3);
  cluster.rejoin(3);
  cluster.wait(1_000);
  expect(cluster.node(1).membership.number).toBe(2);
  expect(cluster.node(3).membership.number).toBe(1);
  cluster.shouldDeliver = () => true;
  cluster.wait(1_000);
  expect(cluster.node(3).membership.number).toBe(2);
  expect(cluster.node(3).executed).toEqual(['a', '(stop)']);
});

test('a voter that lacks a release stays while only one member has reached the stop', () => {
  const cluster = createCluster();
  cluster.node(3).lacksRelease = true;
  cluster.isolate(3);
  cluster.change(1, { cookie: 'x' });
  cluster.wait(300);
  cluster.isolate(2);
  cluster.shouldDeliver = dropping('learn-reply', 3);
  cluster.rejoin(3);
  cluster.wait(3_000);
  expect(cluster.node(1).membership.number).toBe(2);
  expect(cluster.node(3).membership.number).toBe(1);
});

test('a non-voter switches configurations as soon as one is announced', () => {
  const cluster = createCluster();
  cluster.join(4, 1);
  cluster.shouldDeliver = dropping('learn-reply', 4);
  cluster.change(1, { cookie: 'x' });
  cluster.wait(1_500);
  expect(cluster.node(4).executed).toEqual([]);
  expect(cluster.node(4).membership.number).toBe(2);
});

test('a configuration is announced only once it is durable', () => {
  // An announcement reveals a decision. The leader's disk stalls, so the other two decide (R4).
  const cluster = createCluster();
  cluster.join(4, 1);
  cluster.wait(100);
  const sent: MessageKind[] = [];
  cluster.shouldDeliver = ({ from, message }) => {
    if (from === 1) sent.push(message.kind);
    return true;
  };
  cluster.node(1).isStalled = true;
  cluster.change(1, { cookie: 'x' });
  cluster.wait(200);
  expect(cluster.node(1).membership.number).toBe(2);
  expect(sent).not.toContain('announce');
  expect(sent).not.toContain('status');
  cluster.node(1).isStalled = false;
  cluster.wait(200);
  expect(sent).toContain('announce');
});

test('removed members retire only once all new members have every earlier slot on disk', () => {
  const cluster = createCluster();
  for (const id of [4, 5, 6]) cluster.join(id, 1);
  cluster.wait(1_000);
  const edit = { remove: [1, 2, 3], add: [4, 5, 6].map(memberAddressOf) };
  const call = cluster.change(1, edit);
  const isRetired = (id: number): boolean =>
    cluster.node(id).notifications.some(({ kind }) => kind === 'retired');
  cluster.until('configuration 2 starts', () => cluster.checker.newestConfiguration.number === 2);
  // Replica 6 learns every slot, but its disk stalls before they are all durable.
  cluster.node(6).isStalled = true;
  cluster.wait(5_500);
  expect(cluster.node(6).executed).toEqual(['a', '(stop)']);
  expect(cluster.leader).toBeGreaterThan(3);
  expect(cluster.outcome(call)).toBeUndefined();
  expect([1, 2, 3].map(isRetired)).toEqual([false, false, false]);
  cluster.node(6).isStalled = false;
  cluster.wait(5_500);
  expect(cluster.outcome(call)).toMatchObject({ kind: 'changed', waitingFor: [] });
  expect([1, 2, 3].map(isRetired)).toEqual([true, true, true]);
});

test('a removed replica learns of the next leader immediately', () => {
  // Its clients' commands are blocked until then, so it must not have to wait for its next poll.
  const cluster = createCluster();
  for (const id of [4, 5, 6]) cluster.join(id, 1);
  cluster.wait(1_200);
  cluster.change(1, { remove: [1, 2, 3], add: [4, 5, 6].map(memberAddressOf) });
  cluster.until(
    'configuration 2 has a leader',
    () => cluster.checker.newestConfiguration.number === 2 && cluster.leader !== undefined,
  );
  cluster.wait(20);
  expect([1, 2, 3].map((id) => cluster.node(id).view.leader?.id)).toEqual([
    cluster.leader,
    cluster.leader,
    cluster.leader,
  ]);
});

test('a removed replica polls until it learns of the next leader', () => {
  // The members that it reaches know no leader yet, and its polls to the future leader are lost.
  const cluster = createCluster();
  for (const id of [4, 5, 6]) cluster.join(id, 1);
  cluster.wait(1_200);
  cluster.shouldDeliver = dropping('poll', 5);
  cluster.change(1, { remove: [1, 2, 3], add: [4, 5, 6].map(memberAddressOf) });
  cluster.until(
    '5 is the leader',
    () => cluster.checker.newestConfiguration.number === 2 && cluster.leader === 5,
  );
  cluster.shouldDeliver = () => true;
  cluster.wait(200);
  expect([1, 2, 3].map((id) => cluster.node(id).view.leader?.id)).toEqual([5, 5, 5]);
});

test('members stay connected to a removed replica until it stops', () => {
  // Closing the connections when it retires would lose the frames in flight.
  const cluster = createCluster();
  cluster.change(1, { remove: [3] });
  cluster.wait(3_500);
  expect(cluster.node(3).notifications.some(({ kind }) => kind === 'retired')).toBe(true);
  expect([1, 2].map((id) => cluster.node(id).extraPeers)).toEqual([[3], [3]]);
  // The connections also survive the next change.
  cluster.change(1, { cookie: 'x' });
  cluster.until('configuration 3 starts', () => cluster.checker.newestConfiguration.number === 3);
  cluster.wait(5_000);
  expect([1, 2].map((id) => cluster.node(id).extraPeers)).toEqual([[3], [3]]);
  cluster.crash(3);
  cluster.wait(2_000);
  expect([1, 2].map((id) => cluster.node(id).extraPeers)).toEqual([[], []]);
});

test('a removed replica that is silent but connected is not treated as stopped', () => {
  // Followers exchange no messages while the group is idle.
  const cluster = createCluster();
  cluster.wait(2_000);
  cluster.shouldDeliver = ({ from, to }) => from !== 3 || to !== 2;
  cluster.change(1, { remove: [3] });
  cluster.wait(300);
  cluster.shouldDeliver = () => true;
  cluster.wait(1_100);
  expect(cluster.node(2).extraPeers).toEqual([3]);
});

test('a non-member backs off its polling while there is no leader', () => {
  const cluster = createCluster([1, 2, 3, 4, 5]);
  cluster.join(6, 1);
  cluster.wait(1_200);
  for (const id of [1, 2, 3]) cluster.crash(id);
  cluster.wait(2_000);
  let polls = 0;
  cluster.shouldDeliver = ({ message }) => {
    if (message.kind === 'poll') polls += 1;
    return true;
  };
  cluster.wait(10_000);
  // One poll per second to each of the two running members.
  expect(polls).toBeLessThan(25);
  expect(polls).toBeGreaterThan(15);
});

test('a late follow message does not make the leader treat a member as a non-member', () => {
  const cluster = createCluster();
  cluster.join(4, 1);
  cluster.wait(1_200);
  let delayed: Packet | undefined;
  cluster.shouldDeliver = (packet) => {
    if (packet.message.kind !== 'poll' || packet.to !== 1) return true;
    delayed = packet;
    return false;
  };
  cluster.wait(1_100);
  cluster.shouldDeliver = () => true;
  cluster.change(1, { add: [memberAddressOf(4)] });
  cluster.until('4 is a member', () => cluster.node(4).membership.number === 2);
  cluster.wait(500);
  if (delayed === undefined) throw new Error('replica 4 sent no follow message');
  cluster.deliverPacket(delayed);
  const received: MessageKind[] = [];
  cluster.shouldDeliver = ({ message, to }) => {
    if (to === 4) received.push(message.kind);
    return true;
  };
  cluster.propose(1, 'b');
  cluster.wait(100);
  expect(received).toContain('2a');
  expect(received).not.toContain('leader-info');
});

test('a non-member learns of a new leader immediately', () => {
  // This includes a former leader that has decided nothing since its last term.
  const cluster = createCluster();
  cluster.join(4, 1);
  cluster.wait(1_200);
  for (const next of [2, 1, 2]) {
    cluster.elect(next);
    cluster.wait(20);
    expect(cluster.node(4).view.leader?.id).toBe(next);
  }
});

test('a member’s new store cannot confirm earlier slots on behalf of its lost store', () => {
  // The configuration names the lost store, so the removed members are needed until the member is
  // renewed (S2).
  const cluster = createCluster();
  for (const id of [4, 5, 6]) cluster.join(id, 1);
  cluster.wait(1_200);
  cluster.change(1, { remove: [1, 2, 3], add: [4, 5, 6].map(memberAddressOf) });
  cluster.tick();
  cluster.node(6).isStalled = true;
  cluster.until(
    'configuration 2 has a leader',
    () => cluster.checker.newestConfiguration.number === 2 && cluster.leader !== undefined,
  );
  cluster.wipe(6, 4);
  cluster.wait(5_500);
  const isNeeded = (): boolean =>
    !cluster.node(1).notifications.some(({ kind }) => kind === 'retired');
  expect(cluster.node(6).executed).toEqual(cluster.node(4).executed);
  expect(isNeeded()).toBe(true);
  cluster.change(4, { renew: [6] });
  cluster.wait(5_500);
  expect(isNeeded()).toBe(false);
});

test('the only remaining member survives a power loss right after the change completes', () => {
  // The removed members may be deleted from then on, so the stop must be durable, not just learned.
  const cluster = createCluster();
  const call = cluster.change(2, { remove: [1, 3] });
  cluster.until('the call ends', () => cluster.outcome(call) !== undefined);
  cluster.crash(2);
  cluster.crash(1);
  cluster.crash(3);
  cluster.restart(2);
  cluster.wait(1_000);
  expect(cluster.leader).toBe(2);
  cluster.propose(2, 'b');
  cluster.wait(100);
  expect(cluster.node(2).executed).toEqual(['a', '(stop)', 'b']);
});

test('a new member that restarts before it has learned the stop requests it', () => {
  // It is the only member, so no leader would notify it of the missing slots.
  const cluster = createCluster();
  cluster.join(4, 1);
  cluster.wait(1_000);
  cluster.shouldDeliver = dropping('learn-reply', 4);
  cluster.change(1, { remove: [1, 2, 3], add: [memberAddressOf(4)] });
  cluster.until('4 is in configuration 2', () => cluster.node(4).membership.number === 2);
  cluster.settle();
  cluster.crash(4);
  cluster.restart(4);
  cluster.shouldDeliver = () => true;
  cluster.wait(2_000);
  expect(cluster.node(4).executed).toEqual(['a', '(stop)']);
});

test('a replica that missed several changes learns the latest configuration', () => {
  // Replica 3 is removed while isolated, so it campaigns in a configuration that has ended.
  const cluster = createCluster();
  cluster.isolate(3);
  cluster.change(1, { remove: [3] });
  cluster.wait(3_000);
  cluster.change(1, { cookie: 'x' });
  cluster.wait(1_000);
  expect(cluster.checker.newestConfiguration.number).toBe(3);
  const { promised } = cluster.node(1).view;
  cluster.rejoin(3);
  cluster.wait(2_000);
  expect(cluster.node(3).membership.number).toBe(3);
  expect(cluster.node(3).executed).toEqual(cluster.node(1).executed);
  expect(cluster.node(1).view.promised).toEqual(promised);
});

test('a message from an earlier configuration is answered with an announcement', () => {
  // The status messages that are exchanged on connecting are lost.
  const cluster = createCluster();
  cluster.isolate(3);
  cluster.change(1, { remove: [3] });
  cluster.wait(1_000);
  cluster.shouldDeliver = ({ isChangeMessage }) => !isChangeMessage;
  cluster.rejoin(3);
  cluster.settle();
  cluster.shouldDeliver = () => true;
  cluster.wait(1_000);
  expect(cluster.node(3).membership.number).toBe(2);
});

test('a voter that cannot reach the stop does not flood its peers', () => {
  // If it answered each announcement with a status, the two would alternate at network speed.
  const cluster = createCluster();
  cluster.isolate(3);
  cluster.change(1, { cookie: 'x' });
  cluster.wait(300);
  let changeMessages = 0;
  cluster.shouldDeliver = (packet) => {
    if (packet.isChangeMessage) changeMessages += 1;
    return dropping('learn-reply', 3)(packet);
  };
  cluster.rejoin(3);
  cluster.wait(1_000);
  expect(cluster.node(3).membership.number).toBe(1);
  expect(changeMessages).toBeLessThan(100);
});

test('installing a snapshot from after the stop moves a voter to the next configuration', () => {
  // The other replicas have truncated their logs past the stop, so it cannot be learned (R8).
  const cluster = createCluster();
  cluster.join(4, 1);
  cluster.wait(100);
  cluster.isolate(3);
  cluster.change(1, { add: [memberAddressOf(4)] });
  cluster.until(
    '1 leads configuration 2',
    () => cluster.leader === 1 && cluster.checker.newestConfiguration.number === 2,
  );
  cluster.propose(1, 'b');
  cluster.wait(100);
  for (const id of [1, 2, 4]) {
    cluster.node(id).disk.snapshot = cluster.node(id).snapshot;
    cluster.step(id, { kind: 'truncate', before: 4 });
  }
  cluster.rejoin(3);
  cluster.wait(1_000);
  expect(cluster.node(3).membership.number).toBe(1);
  expect(cluster.node(3).events.some(({ kind }) => kind === 'snapshot-needed')).toBe(true);
  cluster.install(3, 1);
  expect(cluster.node(3).membership).toMatchObject({ number: 2, firstSlot: 3 });
  cluster.propose(1, 'c');
  cluster.wait(300);
  cluster.crash(3);
  cluster.restart(3);
  cluster.wait(300);
  expect(cluster.node(3).view.isVoter).toBe(true);
  expect(cluster.node(3).executed).toEqual(['a', '(stop)', 'b', 'c']);
});

test('a member that lost its store cannot vote until a change renews it', () => {
  // The new store has none of the promises and votes of the old one (S2).
  const cluster = createCluster();
  cluster.wipe(3, 1);
  cluster.wait(1_000);
  expect(cluster.node(3).view.isVoter).toBe(false);
  expect(cluster.node(3).executed).toEqual(['a']);
  cluster.crash(2);
  cluster.propose(1, 'b');
  cluster.wait(2_000);
  expect(cluster.node(1).executed).toEqual(['a']);
  cluster.restart(2);
  cluster.until('a leader is elected', () => cluster.leader !== undefined);
  const call = cluster.change(3, { renew: [3] });
  cluster.until('the call ends', () => cluster.outcome(call) !== undefined);
  const renewed = cluster.node(3);
  expect(memberOf(cluster.checker.newestConfiguration, 3, renewed.store)?.role).toBe('voter');
  cluster.crash(2);
  cluster.until('the other two elect a leader', () => cluster.leader !== undefined);
  cluster.propose(cluster.leader ?? 0, 'c');
  cluster.wait(300);
  expect(renewed.executed.at(-1)).toBe('c');
});

test('with renewsLostStores, a lost store is renewed automatically', () => {
  const cluster = new TestCluster([1, 2, 3], { renewsLostStores: true });
  cluster.elect(1);
  cluster.wipe(3, 1);
  cluster.wait(5_000);
  expect(cluster.node(3).view.isVoter).toBe(true);
  expect(cluster.checker.newestConfiguration.number).toBe(2);
});

test('a removed member is listed for only a minute after it has gone, unlike a member', () => {
  const cluster = createCluster([1, 2, 3, 4]);
  const listedPeers = (): number[] | undefined =>
    cluster
      .node(1)
      .notifications.findLast((notification) => notification.kind === 'group-view')
      ?.view.peers.map(({ id }) => id)
      .filter((id) => id !== 1);
  cluster.change(1, { remove: [4] });
  cluster.wait(3_000);
  cluster.isolate(3);
  cluster.isolate(4);
  cluster.wait(3_000);
  expect(listedPeers()).toEqual([2, 3, 4]);
  cluster.wait(60_000);
  expect(listedPeers()).toEqual([2, 3]);
});
