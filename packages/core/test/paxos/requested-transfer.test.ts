/** Tests the transfers of leadership that a member requests, or that follow a last value. */
import { expect, test } from 'vitest';
import { compareBallots } from '../../src/paxos/ballot.ts';
import { ballot, batch, group, member } from './fixture.ts';
import { PaxosHarness, type PaxosHarnessOptions } from './harness.ts';

const lease = { durationMs: 250, drift: 0.001 };

/** Makes replica 1 the leader and decides one value. */
function setUpLeader(options: PaxosHarnessOptions = {}): PaxosHarness {
  const harness = new PaxosHarness(options);
  harness.elect(1);
  harness.propose(1, 'before');
  harness.wait(100);
  return harness;
}

function request(harness: PaxosHarness, from: number, to?: number): void {
  harness.step(from, { kind: 'transfer', to });
  harness.settle();
}

const leadersOf = (harness: PaxosHarness): number[] =>
  [...harness.replicas].filter(([, { view }]) => view.role === 'phase2').map(([id]) => id);

const outcomesOf = (harness: PaxosHarness, id: number): string[] =>
  harness.replica(id).events.flatMap((e) => (e.kind === 'transfer-reply' ? [e.outcome] : []));

test('hands over without waiting for a tick, also while a lease is held', () => {
  const harness = setUpLeader({ lease, replicas: 5 });
  request(harness, 2, 3);
  expect(leadersOf(harness)).toEqual([3]);
});

test('takes no new slots, and hands over only once the target has every slot', () => {
  const harness = setUpLeader();
  harness.stalled.add(3);
  harness.propose(1, 'in flight');
  harness.step(1, { kind: 'transfer', to: 3 });
  harness.lostKinds.add('timeout-now');
  harness.settle();
  expect(harness.replica(1).view.freeSlots).toBe(0);
  expect(harness.lost).toEqual([]);
  harness.lostKinds.clear();
  harness.stalled.clear();
  harness.settle();
  expect(leadersOf(harness)).toEqual([3]);
  expect(harness.replica(3).executed).toEqual(['before', 'in flight']);
});

test('does not pause for a target that does not answer', () => {
  const harness = setUpLeader();
  harness.isolate(3);
  request(harness, 2, 3);
  for (let ms = 0; ms < 300; ms += 10) {
    expect(harness.replica(1).view.freeSlots).toBeGreaterThan(0);
    harness.wait(10);
  }
  expect(outcomesOf(harness, 2)).toEqual(['disconnected']);
});

test('does not pause for a target that is behind, and picks another if it may', () => {
  const harness = setUpLeader();
  harness.replica(2).autoExecute = false;
  harness.propose(1, 'not executed on 2');
  harness.wait(100);
  request(harness, 1, 2);
  expect(harness.replica(1).view.freeSlots).toBeGreaterThan(0);
  harness.wait(300);
  expect(outcomesOf(harness, 1)).toEqual(['behind']);
  request(harness, 1);
  harness.wait(50);
  expect(leadersOf(harness)).toEqual([3]);
});

test('picks another target if the first disconnects during the handover', () => {
  const harness = setUpLeader();
  harness.lostKinds.add('timeout-now');
  request(harness, 1);
  const first = harness.lost[0]?.to ?? 0;
  harness.lostKinds.clear();
  harness.crash(first);
  harness.step(1, { kind: 'connection', peer: first, up: false });
  harness.settle();
  expect(leadersOf(harness)).toEqual([5 - first]);
});

test('does not pause for a restarted target that may still be bound by a lease', () => {
  const harness = setUpLeader({ lease });
  harness.step(1, { kind: 'connection', peer: 2, up: false });
  harness.restart(2);
  harness.step(1, { kind: 'connection', peer: 2, up: true });
  request(harness, 1, 2);
  harness.wait(200);
  expect(harness.replica(1).view.freeSlots).toBeGreaterThan(0);
  harness.wait(60);
  expect(leadersOf(harness)).toEqual([2]);
});

test('says why a target cannot lead', () => {
  const members = [member(1), member(2), member(3), member(4, 'observer')];
  const harness = setUpLeader({ membership: group(4, { members }) });
  harness.step(3, { kind: 'storage', isDiskFull: true });
  for (const to of [9, 4, 3, 1]) request(harness, 2, to);
  expect(outcomesOf(harness, 2)).toEqual(['not-a-member', 'not-a-voter', 'unwilling', 'leading']);
  expect(leadersOf(harness)).toEqual([1]);
});

test('never picks a replica that is closing', () => {
  const harness = setUpLeader();
  harness.step(2, { kind: 'closing' });
  request(harness, 1);
  expect(leadersOf(harness)).toEqual([3]);
  harness.step(1, { kind: 'closing' });
  request(harness, 3);
  harness.wait(100);
  expect(outcomesOf(harness, 3)).toEqual(['unwilling']);
});

test('resumes after an election timeout, and lets commands through before it retries (L4)', () => {
  const harness = setUpLeader();
  const { ballot: before } = harness.replica(1).view;
  harness.lostKinds.add('timeout-now');
  request(harness, 1, 2);
  harness.wait(300);
  expect(outcomesOf(harness, 1)).toEqual(['timeout']);
  request(harness, 1, 2);
  harness.propose(1, 'after');
  harness.wait(100);
  expect(harness.replica(3).executed).toEqual(['before', 'after']);
  expect(harness.replica(1).view.ballot).toEqual(before);
});

test('ignores a request that was meant for an earlier ballot', () => {
  const harness = setUpLeader();
  const { ballot: earlier } = harness.replica(1).view;
  harness.elect(1);
  harness.inject(2, 1, { kind: 'transfer-request', ballot: earlier, to: 2 });
  harness.wait(100);
  expect(leadersOf(harness)).toEqual([1]);
});

test('gives its successor time after a nack that overtakes the 1a (L3)', () => {
  const harness = setUpLeader();
  harness.wait(1_000);
  harness.lostKinds.add('timeout-now');
  request(harness, 1, 2);
  const { ballot: own } = harness.replica(1).view;
  const nack = { kind: 'nack', ballot: own, promised: ballot(own.round + 1, 2) } as const;
  harness.inject(2, 1, nack);
  harness.tick(1);
  // Its heartbeats keep replica 3 from competing with the successor.
  expect(harness.replica(1).view).toMatchObject({ role: 'phase2', ballot: own });
  // Once the transfer has timed out, it steps down instead of trying a higher ballot.
  harness.wait(400);
  harness.inject(2, 1, nack);
  harness.tick(1);
  expect(harness.replica(1).view.role).toBe('follower');
});

test.for([300, 310, 400])(
  'a timeout-now that is %i ms late allows no stale lease read (Q2, L4)',
  (delayMs) => {
    const harness = setUpLeader({ lease });
    harness.lostKinds.add('timeout-now');
    request(harness, 1, 2);
    harness.wait(delayMs);
    // The old leader does not see what the late message causes.
    harness.isolate(1);
    for (const { message } of harness.lost) harness.inject(1, 2, message);
    harness.settle();
    harness.step(1, { kind: 'read', read: 1 });
    const hasLeaseRead = harness.replica(1).readyReads.length > 0;
    // Either the message still counts and the lease is gone, or a new ballot has voided it.
    expect([hasLeaseRead, leadersOf(harness)]).toEqual(
      delayMs === 300 ? [false, [1, 2]] : [true, [1]],
    );
  },
);

test('a replica that campaigns in a partition does not depose the leader later (L1)', () => {
  const harness = setUpLeader();
  const { ballot: before } = harness.replica(1).view;
  harness.isolate(3);
  for (let i = 0; i < 20; i += 1) {
    request(harness, 3, 3);
    harness.wait(50);
  }
  harness.rejoin(3);
  request(harness, 3, 3);
  harness.wait(500);
  expect(harness.replica(1).view).toMatchObject({ role: 'phase2', promised: before });
  expect(harness.replica(3).view.promised).toEqual(before);
});

test('a replica that campaigns without a leader does not wait for its timeout', () => {
  const harness = new PaxosHarness();
  request(harness, 2, 2);
  expect(leadersOf(harness)).toEqual([2]);
});

test('a leader proposes nothing after a last value, and hands over', () => {
  const harness = setUpLeader();
  harness.step(1, { kind: 'propose', value: batch('last'), isLast: true });
  expect(harness.replica(1).view.freeSlots).toBe(0);
  harness.settle();
  expect(leadersOf(harness)).toEqual([2]);
  expect(harness.replica(2).executed).toEqual(['before', 'last']);
});

test.for([1, 3])('with %i members and no successor, a last value starts a new ballot', (count) => {
  const harness = setUpLeader({ replicas: count });
  const { ballot: before } = harness.replica(1).view;
  harness.lostKinds.add('timeout-now');
  harness.step(1, { kind: 'propose', value: batch('last'), isLast: true });
  harness.wait(350);
  expect(compareBallots(harness.replica(1).view.ballot, before)).toBeGreaterThan(0);
  harness.propose(1, 'after');
  harness.settle();
  expect(harness.replica(1).executed).toEqual(['before', 'last', 'after']);
});
