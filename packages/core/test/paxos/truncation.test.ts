/** Tests how log truncation and installed snapshots affect phase 1 and catch-up. */
import { expect, test } from 'vitest';
import { ballot, group, learnReply, phase1a, phase1b, phase2a, voted } from './fixture.ts';
import { PaxosHarness } from './harness.ts';

function setUpCandidate(): PaxosHarness {
  const harness = new PaxosHarness({ scripted: [2, 3] });
  harness.campaign(1);
  harness.sync(1);
  harness.drop();
  return harness;
}

test('a leader does not propose below the highest firstSlot reported in phase 1', () => {
  // Replica 2 has truncated slots 1 … 9. They are decided, but no 1b can report their values, so a
  // new value there would overwrite a decision.
  const harness = setUpCandidate();
  harness.inject(2, 1, phase1b(ballot(1, 1), { firstSlot: 10, decidedThrough: 9 }));
  harness.propose(1, 'x');
  expect(harness.findMessages('2a', { to: 3 }).map((envelope) => envelope.message)).toMatchObject([
    { slot: 10, base: 10 },
  ]);
});

test('a 1a below an acceptor’s firstSlot is answered with firstSlot', () => {
  // The acceptor cannot report truncated slots, so it reports where its log starts.
  const harness = new PaxosHarness({ scripted: [1, 3] });
  harness.inject(3, 2, learnReply(1, ['a', 'b', 'c']));
  harness.step(2, { kind: 'truncate', before: 3 });
  harness.inject(1, 2, phase1a(ballot(1, 1)));
  harness.sync(2);
  expect(harness.takeMessage('1b').message).toMatchObject({
    firstSlot: 3,
    decidedThrough: 3,
    reports: [],
  });
});

test('does not adopt votes below the highest firstSlot reported in phase 1', () => {
  // Replica 1 voted in slot 1, but a different value may have been decided there.
  const harness = new PaxosHarness({ scripted: [2, 3] });
  harness.inject(2, 1, phase2a(ballot(1, 2), 1, 'old'));
  harness.campaign(1);
  harness.sync(1);
  harness.drop();
  harness.inject(
    2,
    1,
    phase1b(harness.replica(1).view.ballot, { firstSlot: 4, decidedThrough: 3 }),
  );
  expect(harness.findMessages('2a')).toEqual([]);
  expect(
    harness.findMessages('heartbeat', { to: 2 }).map((envelope) => envelope.message),
  ).toMatchObject([{ base: 4 }]);
});

test('a leader that cannot learn the slots below its base campaigns again', () => {
  // Replica 2 truncated slots 1 and 2 and then became unreachable, but replica 3 still has the
  // votes. After learnStallMs, replicas 1 and 3 decide those slots again in a higher ballot.
  const harness = setUpCandidate();
  harness.inject(2, 1, phase1b(ballot(1, 1), { firstSlot: 3, decidedThrough: 2 }));
  const replyAsReplica3 = (): void => {
    if (harness.findMessages('heartbeat', { to: 3 }).length > 0) harness.replyToHeartbeat(3, 1);
    harness.drop('heartbeat');
    harness.drop('learn-request');
  };
  for (let ms = 0; ms < 1_900; ms += 10) {
    harness.nowMs += 10;
    harness.tick(1);
    replyAsReplica3();
  }
  expect(harness.replica(1).view).toMatchObject({ role: 'phase2', ballot: ballot(1, 1) });
  for (let ms = 0; ms < 300; ms += 10) {
    harness.nowMs += 10;
    harness.tick(1);
    replyAsReplica3();
    if (harness.replica(1).view.role === 'phase1') break;
  }
  harness.sync(1);
  const secondBallot = harness.replica(1).view.ballot;
  expect(secondBallot).toEqual(ballot(2, 1));
  const reports = [voted(1, ballot(0, 2), 'a'), voted(2, ballot(0, 2), 'b')];
  harness.inject(3, 1, phase1b(secondBallot, { reports }));
  harness.inject(3, 1, { kind: '2b', ballot: secondBallot, through: 2, payload: 0n });
  harness.sync(1);
  expect(harness.replica(1).executed).toEqual(['a', 'b']);
});

test('a leader keeps its ballot as long as it is learning the slots below its base', () => {
  // The stall is measured from the last slot that it learned.
  const harness = setUpCandidate();
  harness.inject(2, 1, phase1b(ballot(1, 1), { firstSlot: 6, decidedThrough: 5 }));
  for (let slot = 1; slot <= 5; slot += 1) {
    for (let ms = 0; ms < 1_500; ms += 10) {
      harness.nowMs += 10;
      harness.tick(1);
      harness.replyToHeartbeat(2, 1);
    }
    harness.inject(2, 1, learnReply(slot, [`v${slot}`]));
  }
  expect(harness.replica(1).view).toMatchObject({ role: 'phase2', ballot: ballot(1, 1) });
  expect(harness.replica(1).executed).toHaveLength(5);
});

test('a leader fetches the slots below its base', () => {
  // It can propose immediately, and executes once it has caught up.
  const harness = new PaxosHarness();
  harness.elect(1);
  harness.isolate(3);
  for (const text of ['a', 'b']) harness.propose(1, text);
  harness.settle();
  harness.wait(100);
  harness.rejoin(3);
  harness.campaign(3);
  harness.settle();
  harness.elect(3);
  expect(harness.replica(3).view.leader?.id).toBe(3);
  harness.propose(3, 'c');
  harness.wait(400);
  for (const id of [1, 2, 3]) expect(harness.replica(id).executed).toEqual(['a', 'b', 'c']);
});

test('ignores a truncation beyond the executed slots or below firstSlot', () => {
  // The engine truncates only what a durable snapshot covers, so anything more is a mistake.
  const harness = new PaxosHarness({ scripted: [1, 3] });
  harness.replica(2).autoExecute = false;
  harness.inject(3, 2, learnReply(1, ['a', 'b', 'c']));
  harness.step(2, { kind: 'truncate', before: 3 });
  expect(harness.replica(2).view.firstSlot).toBe(1);
  harness.step(2, { kind: 'executed', through: 2 });
  expect(harness.step(2, { kind: 'truncate', before: 3 })).toContainEqual({
    kind: 'truncate-log',
    before: 3,
  });
  expect(harness.step(2, { kind: 'truncate', before: 2 })).toEqual([]);
  expect(harness.replica(2).view.firstSlot).toBe(3);
});

test('truncation retains the promise and later votes', () => {
  const harness = new PaxosHarness({ scripted: [1, 3] });
  harness.inject(3, 2, phase2a(ballot(3, 3), 2, 'b'));
  harness.inject(3, 2, learnReply(1, ['a']));
  harness.step(2, { kind: 'truncate', before: 2 });
  harness.inject(1, 2, phase1a(ballot(2, 1)));
  expect(harness.findMessages('nack', { to: 1 })).toHaveLength(1);
  harness.inject(1, 2, phase1a(ballot(4, 1)));
  harness.sync(2);
  expect(harness.takeMessage('1b').message).toMatchObject({ firstSlot: 2, reports: [{ slot: 2 }] });
});

test('a replica that requests truncated slots emits `behind` and resumes from a snapshot', () => {
  const harness = new PaxosHarness({ limits: { cacheBytesMax: 1 } });
  harness.elect(1);
  harness.isolate(3);
  for (const text of ['a', 'b']) harness.propose(1, text);
  harness.settle();
  harness.wait(100);
  for (const id of [1, 2]) harness.step(id, { kind: 'truncate', before: 3 });
  harness.rejoin(3);
  harness.wait(400);
  expect(harness.replica(3).events).toContainEqual({
    kind: 'snapshot-needed',
    neededSlot: 1,
    peer: 1,
  });
  expect(harness.replica(3).executed).toEqual([]);

  harness.step(3, { kind: 'snapshot-installed', slot: 2, membership: group(3) });
  harness.propose(1, 'c');
  harness.wait(100);
  expect(harness.replica(3).executed).toEqual(['c']);
  expect(harness.replica(3).view).toMatchObject({ firstSlot: 3, dispatchedThrough: 3 });
});

test('a leader that needs a snapshot transfers leadership to a member that has the state', () => {
  // It cannot serve clients until it has fetched the snapshot, which may be large.
  const harness = new PaxosHarness({ limits: { cacheBytesMax: 1 } });
  harness.elect(1);
  harness.isolate(3);
  for (const text of ['a', 'b']) harness.propose(1, text);
  harness.settle();
  harness.wait(100);
  for (const id of [1, 2]) harness.step(id, { kind: 'truncate', before: 3 });
  harness.isolate(1);
  harness.rejoin(3);
  harness.elect(3);
  expect(harness.replica(3).view).toMatchObject({ role: 'phase2', dispatchedThrough: 0 });
  harness.wait(1_200);
  expect(harness.replica(2).view.role).toBe('phase2');
  harness.propose(2, 'c');
  harness.wait(100);
  expect(harness.replica(2).executed).toEqual(['a', 'b', 'c']);
});

test('installing a snapshot retains the promise and later votes', () => {
  // The second snapshot is older than the first and is ignored.
  const harness = new PaxosHarness({ scripted: [1, 3] });
  for (const slot of [1, 2, 3]) harness.inject(3, 2, phase2a(ballot(3, 3), slot, `v${slot}`));
  harness.step(2, { kind: 'snapshot-installed', slot: 2, membership: group(3) });
  harness.step(2, { kind: 'snapshot-installed', slot: 1, membership: group(3) });
  expect(harness.replica(2).view).toMatchObject({ promised: ballot(3, 3), dispatchedThrough: 2 });
  harness.inject(3, 2, { kind: 'decided', ballot: ballot(3, 3), base: 1, decidedThrough: 3 });
  expect(harness.replica(2).executed).toEqual(['v3']);
});

test('a candidate that installs a snapshot abandons its campaign', () => {
  // Its 1a requested votes starting at a slot that the snapshot covers.
  const harness = new PaxosHarness({ scripted: [2, 3] });
  harness.campaign(1);
  harness.sync(1);
  harness.step(1, { kind: 'snapshot-installed', slot: 7, membership: group(3) });
  harness.drop();
  harness.inject(2, 1, phase1b(ballot(1, 1)));
  expect(harness.replica(1).view.role).toBe('follower');
  expect(harness.findMessages('2a')).toEqual([]);
});
