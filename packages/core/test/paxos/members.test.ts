/** Tests non-voters, observers, groups of different sizes, and serving decided values. */
import { expect, test } from 'vitest';
import { ballot, group, heartbeat, learnReply, member, phase1a, phase2a } from './fixture.ts';
import { PaxosHarness } from './harness.ts';

test('a store that is not in the configuration does not promise, vote or campaign', () => {
  // It has member 2's ID but an empty disk, so the votes of the previous store are lost. If it took
  // part, two quorums could intersect only in a replica that has forgotten its votes.
  const harness = new PaxosHarness({ scripted: [1, 3], renewed: [2] });
  expect(harness.replica(2).view.isVoter).toBe(false);
  harness.inject(1, 2, phase1a(ballot(1, 1)));
  harness.inject(1, 2, phase2a(ballot(1, 1), 1, 'x'));
  harness.inject(1, 2, heartbeat(ballot(1, 1)));
  harness.inject(3, 2, { kind: 'pre-vote', ballot: ballot(1, 3) });
  harness.campaign(2);
  harness.propose(2, 'mine');
  for (let i = 0; i < 200; i += 1) {
    harness.nowMs += 10;
    harness.tick(2);
  }
  harness.sync(2);
  expect(harness.inFlight).toEqual([]);
  expect(harness.replica(2).view).toMatchObject({
    promised: ballot(0, 0, 0),
    role: 'follower',
    freeSlots: 0,
  });
});

test('a store that is not in the configuration sends no nacks', () => {
  // A nack would make the leader campaign again needlessly.
  const harness = new PaxosHarness({ scripted: [1, 3], renewed: [2] });
  harness.inject(1, 2, heartbeat(ballot(5, 1)));
  harness.inject(3, 2, heartbeat(ballot(4, 3)));
  harness.inject(3, 2, phase1a(ballot(4, 3)));
  expect(harness.inFlight).toEqual([]);
});

test('a store that is not in the configuration still learns, executes and serves reads', () => {
  const harness = new PaxosHarness({ renewed: [3] });
  harness.elect(1);
  for (const text of ['a', 'b']) harness.propose(1, text);
  harness.settle();
  harness.wait(400);
  expect(harness.replica(3).executed).toEqual(['a', 'b']);
  harness.step(3, { kind: 'read', read: 1 });
  harness.settle();
  expect(harness.replica(3).readyReads).toEqual([1]);
});

test('a group of three with one renewed store needs both other members to decide', () => {
  const harness = new PaxosHarness({ renewed: [3] });
  harness.elect(1);
  harness.crash(2);
  harness.propose(1, 'x');
  harness.settle();
  harness.wait(200);
  expect(harness.replica(1).executed).toEqual([]);
});

test('an observer executes and does not vote', () => {
  // An observer receives every decision but is not part of any quorum.
  const members = [member(1), member(2), member(3, 'observer')];
  const harness = new PaxosHarness({ membership: group(3, { members }) });
  expect(harness.replica(3).view.isVoter).toBe(false);
  harness.elect(1);
  harness.propose(1, 'x');
  harness.settle();
  harness.wait(200);
  expect(harness.replica(3).executed).toEqual(['x']);
  harness.crash(2);
  harness.propose(1, 'y');
  harness.wait(100);
  expect(harness.replica(1).executed).toEqual(['x']);
});

test('a group of one elects itself, decides and serves reads', () => {
  // Its own promise and votes form a quorum once they are durable.
  const harness = new PaxosHarness({ replicas: 1 });
  harness.wait(700);
  expect(harness.replica(1).view.role).toBe('phase2');
  harness.propose(1, 'x');
  expect(harness.replica(1).executed).toEqual([]);
  harness.sync(1);
  expect(harness.replica(1).executed).toEqual(['x']);
  harness.step(1, { kind: 'read', read: 1 });
  harness.step(1, { kind: 'read', read: 2 });
  expect(harness.replica(1).readyReads).toEqual([1, 2]);
  harness.wait(3_000);
  expect(harness.replica(1).view.ballot).toEqual(ballot(1, 1));

  harness.crash(1);
  harness.restart(1);
  harness.wait(700);
  expect(harness.replica(1).executed).toEqual(['x']);
  expect(harness.replica(1).view.ballot).toEqual(ballot(2, 1));
});

test('a group of five makes progress with three members, but not with two', () => {
  const harness = new PaxosHarness({ replicas: 5 });
  harness.elect(1);
  harness.crash(4);
  harness.crash(5);
  harness.propose(1, 'x');
  harness.wait(100);
  for (const id of [1, 2, 3]) expect(harness.replica(id).executed).toEqual(['x']);
  harness.crash(3);
  harness.propose(1, 'y');
  harness.wait(2_000);
  expect(harness.replica(1).executed).toEqual(['x']);
  expect(harness.replica(1).view.role).not.toBe('phase2');

  harness.restart(4);
  harness.wait(2_000);
  expect(harness.replica(4).executed).toEqual(['x', 'y']);
});

test('ignores messages from another configuration', () => {
  // Ballots are ordered by configuration first, so a later configuration would depose any leader.
  const harness = new PaxosHarness({ scripted: [1, 3] });
  harness.inject(1, 2, phase1a(ballot(9, 1, 2)));
  harness.inject(1, 2, phase2a(ballot(9, 1, 0), 1, 'x'));
  harness.sync(2);
  expect(harness.inFlight).toEqual([]);
  expect(harness.replica(2).view.promised).toEqual(ballot(0, 0, 0));
});

test('serves decided values only from the dispatched prefix', () => {
  // The receiver would mistake a range with a hole for consecutive slots.
  const harness = new PaxosHarness({ scripted: [1, 3] });
  harness.inject(3, 2, learnReply(1, ['a']));
  harness.inject(3, 2, learnReply(3, ['c']));
  harness.inject(1, 2, { kind: 'learn-request', fromSlot: 1, bytesMax: 1_000 });
  harness.inject(1, 2, { kind: 'learn-request', fromSlot: 3, bytesMax: 1_000 });
  expect(harness.findMessages('learn-reply').map((envelope) => envelope.message)).toEqual([
    learnReply(1, ['a'], { decidedThrough: 1 }),
  ]);
});

test('serves values from the log once they are evicted from the cache', () => {
  const harness = new PaxosHarness({ scripted: [1, 3], limits: { cacheBytesMax: 2 } });
  harness.inject(3, 2, learnReply(1, ['a', 'b', 'c']));
  harness.inject(1, 2, { kind: 'learn-request', fromSlot: 1, bytesMax: 4 });
  expect(harness.takeMessage('learn-reply').message).toEqual(
    learnReply(1, ['a', 'b'], { decidedThrough: 3 }),
  );
});

test('limits a learn-reply to replyValueBytesMax, but includes at least one value', () => {
  // The limit applies even if the request allows more.
  const harness = new PaxosHarness({ scripted: [1, 3], limits: { replyValueBytesMax: 5 } });
  harness.inject(3, 2, learnReply(1, ['abcdefghi', 'b', 'c', 'd']));
  harness.inject(1, 2, { kind: 'learn-request', fromSlot: 1, bytesMax: 1_000 });
  expect(harness.takeMessage('learn-reply').message).toMatchObject({
    values: learnReply(1, ['abcdefghi']).values,
  });
  harness.inject(1, 2, { kind: 'learn-request', fromSlot: 2, bytesMax: 1_000 });
  expect(harness.takeMessage('learn-reply').message).toMatchObject({
    values: learnReply(2, ['b', 'c']).values,
  });
});
