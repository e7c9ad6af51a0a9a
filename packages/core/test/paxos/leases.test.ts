/** Tests leader leases: reads without a heartbeat round, and the obligations of grantors. */
import { expect, test } from 'vitest';
import { PaxosHarness } from './harness.ts';
import { ballot, heartbeat, phase1a, phase1b, phase2a, phase2b, voted } from './fixture.ts';

const lease = { durationMs: 250, drift: 0.001 };
/** How long a leader may rely on the lease after sending its heartbeat. */
const usableMs = (250 * 0.999) / 1.001 - 10;

const read = (harness: PaxosHarness, id: number, readId: number) =>
  harness.step(id, { kind: 'read', read: readId });
const readyReadsOf = (harness: PaxosHarness, id: number) => harness.replica(id).readyReads;

/** Makes replica 1 the leader, with a lease granted by a quorum. */
function setUpLeaseholder(options: { replicas?: number; timings?: object } = {}): PaxosHarness {
  const harness = new PaxosHarness({ lease, ...options });
  harness.elect(1);
  harness.settle();
  return harness;
}

test('a leader with a lease serves a read immediately, without a heartbeat round', () => {
  const harness = setUpLeaseholder();
  harness.propose(1, 'x');
  harness.settle();
  read(harness, 1, 7);
  expect(readyReadsOf(harness, 1)).toEqual([7]);
  expect(harness.findMessages('heartbeat')).toEqual([]);
});

test('a follower’s read is answered from the lease too', () => {
  const harness = setUpLeaseholder();
  harness.propose(1, 'x');
  harness.settle();
  read(harness, 3, 7);
  harness.deliver('read-request', { from: 3 });
  expect(harness.findMessages('heartbeat')).toEqual([]);
  harness.deliver('read-reply', { to: 3 });
  harness.wait(60);
  expect(readyReadsOf(harness, 3)).toEqual([7]);
});

test('a lease is measured from when the heartbeat was sent, not from the grant', () => {
  const harness = new PaxosHarness({ lease });
  harness.elect(1);
  harness.settle();
  harness.nowMs += 51;
  const sentAtMs = harness.nowMs;
  harness.tick(1);
  harness.drop('heartbeat', { to: 3 });
  harness.nowMs += 150;
  harness.deliver('heartbeat', { to: 2 });
  harness.sync(2);
  harness.deliver('lease-grant', { from: 2 });
  harness.drop();
  harness.nowMs = sentAtMs + usableMs - 1;
  read(harness, 1, 1);
  expect(readyReadsOf(harness, 1)).toEqual([1]);
  harness.nowMs = sentAtMs + usableMs + 1;
  read(harness, 1, 2);
  expect(readyReadsOf(harness, 1)).toEqual([1]);
  expect(harness.findMessages('heartbeat')).not.toEqual([]);
});

test('checks the lease against the time of the read, not of the last tick', () => {
  const harness = setUpLeaseholder();
  harness.tick(1);
  harness.drop();
  harness.nowMs += 251;
  read(harness, 1, 1);
  expect(readyReadsOf(harness, 1)).toEqual([]);
});

test('one grant is not a quorum in a group of five', () => {
  const harness = new PaxosHarness({ lease, replicas: 5 });
  harness.elect(1);
  harness.settle();
  harness.nowMs += 300;
  harness.tick(1);
  harness.deliver('heartbeat', { to: 2 });
  harness.sync(2);
  harness.deliver('lease-grant', { from: 2 });
  read(harness, 1, 1);
  expect(readyReadsOf(harness, 1)).toEqual([]);
});

test('a grantor does not promise, campaign or grant pre-votes until the lease expires', () => {
  const harness = setUpLeaseholder();
  const promisedBefore = harness.replica(2).view.promised;
  harness.inject(3, 2, phase1a(ballot(9, 3)));
  harness.inject(3, 2, { kind: 'pre-vote', ballot: ballot(8, 3) });
  harness.campaign(2);
  harness.sync(2);
  expect(harness.inFlight).toEqual([]);
  expect(harness.replica(2).view.promised).toEqual(promisedBefore);
  harness.nowMs += 250;
  harness.inject(3, 2, phase1a(ballot(9, 3)));
  harness.sync(2);
  expect(harness.findMessages('1b', { from: 2, to: 3 })).toHaveLength(1);
});

test('a replica that has promised a higher ballot grants no lease', () => {
  const harness = setUpLeaseholder();
  harness.inject(3, 2, phase2a(ballot(9, 3), 1, 'y'));
  harness.sync(2);
  harness.drop();
  harness.inject(1, 2, heartbeat(ballot(1, 1), { leaseMs: 250, round: 9 }));
  harness.sync(2);
  expect([
    harness.findMessages('lease-grant'),
    harness.findMessages('nack', { to: 1 }),
  ]).toMatchObject([[], [{}]]);
});

test('a grantor votes in a higher ballot, whose 2a proves that a quorum could promise', () => {
  const harness = setUpLeaseholder();
  harness.inject(3, 2, phase2a(ballot(9, 3), 1, 'y'));
  harness.sync(2);
  expect(harness.findMessages('2b', { from: 2, to: 3 })).toHaveLength(1);
});

test('grantors promise a higher ballot to the leaseholder', () => {
  const harness = setUpLeaseholder();
  harness.campaign(1);
  harness.settle();
  expect(harness.replica(1).view).toMatchObject({ role: 'phase2', ballot: ballot(2, 1) });
});

test('a new ballot of the same leader starts without a lease', () => {
  const harness = setUpLeaseholder();
  harness.campaign(1);
  harness.sync(1);
  harness.deliver('1a', { to: 2 });
  harness.sync(2);
  harness.deliver('1b', { from: 2 });
  expect(harness.replica(1).view.role).toBe('phase2');
  read(harness, 1, 1);
  expect(readyReadsOf(harness, 1)).toEqual([]);
});

test('a restarted grantor waits out the longest lease that it may have granted', () => {
  // The log records the duration of the lease, but not its holder.
  const harness = setUpLeaseholder();
  harness.crash(2);
  harness.restart(2);
  harness.campaign(2);
  harness.inject(3, 2, phase1a(ballot(9, 3)));
  harness.inject(1, 2, phase1a(ballot(9, 1)));
  harness.inject(3, 2, { kind: 'pre-vote', ballot: ballot(8, 3) });
  harness.sync(2);
  expect(harness.inFlight).toEqual([]);
  harness.nowMs += 250;
  harness.inject(3, 2, phase1a(ballot(9, 3)));
  harness.sync(2);
  expect(harness.findMessages('1b', { from: 2, to: 3 })).toHaveLength(1);
});

test('does not send a grant until the lease duration is durable', () => {
  const harness = new PaxosHarness({ lease });
  harness.stalled.add(2);
  harness.elect(1);
  harness.settle();
  expect(harness.replica(2).disk).toEqual([]);
  harness.wait(60);
  expect(harness.findMessages('lease-grant')).toEqual([]);
  harness.sync(2);
  expect(harness.replica(2).disk).toContainEqual({ kind: 'lease', leaseMs: 250 });
  expect(harness.findMessages('lease-grant', { from: 2, to: 1 })).not.toEqual([]);
});

test('a leader serves no lease reads until it has recovered', () => {
  // The previous leader may have acknowledged "x", which the new leader has not executed yet.
  const harness = new PaxosHarness({ lease, scripted: [2, 3] });
  harness.campaign(1);
  harness.sync(1);
  const leaderBallot = ballot(1, 1);
  harness.inject(2, 1, phase1b(leaderBallot, { reports: [voted(1, ballot(0, 2), 'x')] }));
  harness.inject(2, 1, { kind: 'lease-grant', ballot: leaderBallot, round: 1 });
  read(harness, 1, 5);
  harness.inject(3, 1, { kind: 'read-request', number: 9 });
  expect([readyReadsOf(harness, 1), harness.findMessages('read-reply')]).toEqual([[], []]);
  harness.inject(2, 1, phase2b(leaderBallot, 1));
  harness.sync(1);
  expect(harness.replica(1).executed).toEqual(['x']);
  expect(readyReadsOf(harness, 1)).toEqual([5]);
  expect(harness.findMessages('read-reply', { to: 3 })).toMatchObject([
    { message: { number: 9, slot: 1 } },
  ]);
});

test('a lease read waits until the state machine has executed all decided slots', () => {
  const harness = setUpLeaseholder();
  harness.replica(1).autoExecute = false;
  harness.propose(1, 'x');
  harness.settle();
  harness.step(1, { kind: 'executed', through: 0 });
  read(harness, 1, 1);
  expect(readyReadsOf(harness, 1)).toEqual([]);
  harness.step(1, { kind: 'executed', through: 1 });
  expect(readyReadsOf(harness, 1)).toEqual([1]);
});

test('serves reads that are waiting for a round as soon as the lease is granted', () => {
  const harness = new PaxosHarness({ lease, scripted: [2, 3] });
  harness.campaign(1);
  harness.sync(1);
  const leaderBallot = ballot(1, 1);
  harness.inject(2, 1, phase1b(leaderBallot));
  read(harness, 1, 1);
  harness.inject(3, 1, { kind: 'read-request', number: 9 });
  expect(readyReadsOf(harness, 1)).toEqual([]);
  harness.inject(2, 1, { kind: 'lease-grant', ballot: leaderBallot, round: 2 });
  expect(readyReadsOf(harness, 1)).toEqual([1]);
  expect(harness.findMessages('read-reply', { to: 3 })).toHaveLength(1);
});

test('ignores grants for another ballot or a future round, or from itself or a non-member', () => {
  const harness = new PaxosHarness({ lease, scripted: [2, 3] });
  harness.campaign(1);
  harness.sync(1);
  const leaderBallot = ballot(1, 1);
  harness.inject(2, 1, phase1b(leaderBallot));
  harness.inject(2, 1, { kind: 'lease-grant', ballot: ballot(0, 1), round: 1 });
  harness.inject(2, 1, { kind: 'lease-grant', ballot: leaderBallot, round: 2 });
  harness.inject(1, 1, { kind: 'lease-grant', ballot: leaderBallot, round: 1 });
  harness.inject(9, 1, { kind: 'lease-grant', ballot: leaderBallot, round: 1 });
  read(harness, 1, 1);
  expect(readyReadsOf(harness, 1)).toEqual([]);
});

test('a leader that proposes a stop relinquishes its lease and stops requesting one', () => {
  // The next configuration may elect another leader, and its members are not bound by this lease.
  const harness = setUpLeaseholder();
  harness.propose(1, 'stop');
  harness.drop();
  read(harness, 1, 1);
  expect(readyReadsOf(harness, 1)).toEqual([]);
  expect(harness.takeMessage('heartbeat', { to: 2 }).message).toMatchObject({ leaseMs: 0 });
});

test('a suspended leader relinquishes its lease for the rest of its ballot', () => {
  const harness = setUpLeaseholder();
  harness.step(1, { kind: 'suspended' });
  read(harness, 1, 1);
  expect(readyReadsOf(harness, 1)).toEqual([]);
  harness.wait(100);
  expect(readyReadsOf(harness, 1)).toEqual([1]);
  read(harness, 1, 2);
  expect(readyReadsOf(harness, 1)).toEqual([1]);
  harness.settle();
  harness.elect(1);
  harness.settle();
  read(harness, 1, 3);
  expect(readyReadsOf(harness, 1)).toEqual([1, 2, 3]);
});

/** Advances time, delivering all other messages, until replica 1 has sent a timeout-now. */
function runUntilTimeoutNow(harness: PaxosHarness): void {
  for (let ms = 0; harness.findMessages('timeout-now').length === 0; ms += 10) {
    if (ms > 2_000) throw new Error('replica 1 sent no timeout-now within 2 s');
    harness.nowMs += 10;
    for (const id of [1, 2, 3]) harness.tick(id);
    for (
      let envelope = nextDeliverable(harness);
      envelope !== undefined;
      envelope = nextDeliverable(harness)
    ) {
      harness.deliver(envelope.message.kind, envelope);
      for (const id of [2, 3]) harness.sync(id);
    }
  }
}

const nextDeliverable = (harness: PaxosHarness) =>
  harness.inFlight.find(({ message }) => message.kind !== 'timeout-now');

test('a leadership transfer relinquishes the lease and releases its grantors (L4)', () => {
  // Replica 1's disk stalls. Its successor campaigns before the lease expires, and the third
  // replica, which also granted the lease, promises immediately.
  const harness = setUpLeaseholder();
  harness.stalled.add(1);
  harness.propose(1, 'x');
  runUntilTimeoutNow(harness);
  read(harness, 1, 1);
  expect(readyReadsOf(harness, 1)).toEqual([]);
  const { to: nextLeader, message } = harness.takeMessage('timeout-now');
  const third = 5 - nextLeader;
  harness.inject(third, nextLeader, phase1a(ballot(9, third)));
  expect(harness.findMessages('1b')).toEqual([]);
  harness.inject(1, nextLeader, message);
  harness.sync(nextLeader);
  harness.deliver('1a', { to: third });
  harness.sync(third);
  expect(harness.findMessages('1b', { from: third, to: nextLeader })).toHaveLength(1);
});

test('a 1a releases only the lease of the ballot that it names', () => {
  const harness = setUpLeaseholder();
  harness.inject(1, 3, heartbeat(ballot(4, 1), { leaseMs: 250, round: 1 }));
  harness.inject(2, 3, { ...phase1a(ballot(9, 2)), releasedLeaseBallot: ballot(1, 1) });
  harness.sync(3);
  expect(harness.findMessages('1b')).toEqual([]);
  harness.inject(2, 3, { ...phase1a(ballot(9, 2)), releasedLeaseBallot: ballot(4, 1) });
  harness.sync(3);
  expect(harness.findMessages('1b', { from: 3, to: 2 })).toHaveLength(1);
});

test('a lease does not delay the election after the leader crashes', () => {
  // The lease is shorter than the minimum election timeout.
  const harness = setUpLeaseholder();
  harness.crash(1);
  harness.wait(620);
  const leaders = [2, 3].filter((id) => harness.replica(id).view.role === 'phase2');
  expect(leaders).toHaveLength(1);
});

test('a non-voting store grants no lease (S2)', () => {
  const harness = new PaxosHarness({ lease, renewed: [3] });
  harness.elect(1);
  harness.wait(100);
  expect(harness.replica(3).disk.filter(({ kind }) => kind === 'lease')).toEqual([]);
});

test('a leader that wakes after its lease has expired needs a round to serve a read', () => {
  const harness = setUpLeaseholder();
  harness.propose(1, 'x');
  harness.settle();
  harness.nowMs += 60_000;
  harness.step(1, { kind: 'woken' });
  read(harness, 1, 1);
  expect(readyReadsOf(harness, 1)).toEqual([]);
  expect(harness.findMessages('heartbeat')).not.toEqual([]);
  harness.settle();
  expect(readyReadsOf(harness, 1)).toEqual([1]);
});

test('a grantor that wakes during a lease still honors it', () => {
  const harness = setUpLeaseholder();
  const promisedBefore = harness.replica(2).view.promised;
  harness.step(2, { kind: 'woken' });
  harness.inject(3, 2, phase1a(ballot(9, 3)));
  harness.campaign(2);
  expect(harness.replica(2).view.promised).toEqual(promisedBefore);
});
