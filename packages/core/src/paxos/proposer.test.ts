/** Tests the proposer's phase 1, replication and vote counting. */
import { expect, test } from 'vitest';
import { Acceptor } from './acceptor.ts';
import { zeroBallot } from './ballot.ts';
import { Executor } from './executor.ts';
import { Learner } from './learner.ts';
import { Outbox } from './outbox.ts';
import { Proposer } from './proposer.ts';
import { Quorum } from './quorum.ts';
import type { Phase1b } from './messages.ts';
import {
  ballot,
  batch,
  decided,
  executedOf,
  group,
  durableMessagesOf,
  filterByKind,
  phase1b,
  recordsOf,
  sentMessagesOf,
  settingsOf,
  stop,
  textOf,
  type SettingsOverrides,
  voted,
} from '../../test/paxos/fixture.ts';

const ownBallot = ballot(1, 1);

function createFixture(settingsOverrides: SettingsOverrides = {}, members = 3) {
  const settings = settingsOf(1, settingsOverrides);
  const membership = group(members);
  const learner = new Learner(new Executor(membership, 0), new Map(), 1_000);
  const { voteAheadSlotsMax, replyValueBytesMax } = settings.limits;
  const acceptor = new Acceptor({
    self: 1,
    firstSlot: 1,
    promised: zeroBallot,
    votes: new Map(),
    configuration: 1,
    lost: new Map(),
    voteAheadSlotsMax,
    replyValueBytesMax,
    learner,
  });
  const quorum = new Quorum(membership);
  const proposer = new Proposer({ settings, membership, quorum, acceptor, learner });
  return { proposer, acceptor, learner, out: new Outbox() };
}

type Fixture = ReturnType<typeof createFixture>;

/** Creates a leader in ballot 1.1. `overrides` applies to the 1b from replica 2. */
function createLeader(
  settingsOverrides: SettingsOverrides = {},
  overrides: Partial<Phase1b> = {},
): Fixture {
  const fixture = createFixture(settingsOverrides);
  fixture.proposer.startPhase1(1, 0, fixture.out);
  fixture.proposer.on1b(1, phase1b(ownBallot), 0, fixture.out);
  fixture.proposer.on1b(2, phase1b(ownBallot, overrides), 0, fixture.out);
  fixture.out.drain();
  return fixture;
}

const slotsSentTo = (fixture: Fixture, to: number) =>
  filterByKind(sentMessagesOf(fixture.out.drain(), to), '2a').map((m) => m.slot);
const create2b = (through: number, round = 1) =>
  ({ kind: '2b', ballot: ballot(round, 1), through, payload: 7n }) as const;

function decideAndDispatch(fixture: Fixture): readonly string[] {
  fixture.proposer.countVotes();
  fixture.learner.dispatchDecided(fixture.acceptor.votes, fixture.out);
  return executedOf(fixture.out.drain());
}

test('phase 1 asks all members, including itself, to promise its ballot', () => {
  const { proposer, out } = createFixture();
  proposer.startPhase1(5, 0, out);
  expect([
    proposer.isCandidate,
    proposer.isLeading,
    proposer.freeSlots,
    proposer.proposedThrough,
  ]).toEqual([true, false, 0, 0]);
  const effects = out.drain();
  expect(sentMessagesOf(effects)).toEqual([]);
  expect(durableMessagesOf(effects).map((m) => m.kind)).toEqual(['1a', '1a', '1b']);
  expect(proposer.ballot).toEqual(ballot(5, 1));
});

test('does not lead on promises for another ballot', () => {
  const { proposer, out } = createFixture();
  expect(proposer.on1b(2, phase1b(ownBallot), 0, out)).toBe(false);
  proposer.startPhase1(2, 0, out);
  for (const id of [1, 2, 3]) expect(proposer.on1b(id, phase1b(ownBallot), 0, out)).toBe(false);
  expect(proposer.isLeading).toBe(false);
});

const partialPromise = phase1b(ownBallot, { reports: [voted(1, ballot(0, 2), 'a')], nextSlot: 2 });

test('does not count a partial promise', () => {
  const { proposer, out } = createFixture();
  proposer.startPhase1(1, 0, out);
  proposer.on1b(1, phase1b(ownBallot), 0, out);
  expect(proposer.on1b(2, partialPromise, 0, out)).toBe(false);
  expect(proposer.isLeading).toBe(false);
  expect(proposer.on1b(2, phase1b(ownBallot, { fromSlot: 2 }), 0, out)).toBe(true);
});

test('does not rewrite a value that it already knows to be decided', () => {
  const fixture = createFixture();
  fixture.learner.decide(2, batch('b'));
  fixture.proposer.startPhase1(1, 0, fixture.out);
  fixture.out.drain();
  for (const id of [1, 2])
    fixture.proposer.on1b(id, phase1b(ownBallot, { reports: [decided(2, 'b')] }), 0, fixture.out);
  expect(recordsOf(fixture.out.drain()).map((r) => r.kind)).toEqual(['vote']);
});

test('abandons the campaign if the promises conflict with a decision learned since', () => {
  // The decision came from a higher ballot, so proposing anything else there is unsafe (P8).
  const cases = [
    { reports: [], leads: false },
    { reports: [voted(1, ballot(0, 2), 'a'), voted(2, ballot(0, 2), 'x')], leads: false },
    { reports: [voted(1, ballot(0, 2), 'a'), voted(2, ballot(0, 2), 'b')], leads: true },
  ];
  for (const { reports, leads } of cases) {
    const fixture = createFixture();
    fixture.proposer.startPhase1(1, 0, fixture.out);
    fixture.proposer.on1b(1, phase1b(ownBallot), 0, fixture.out);
    fixture.learner.decide(2, batch('b'));
    expect(fixture.proposer.on1b(2, phase1b(ownBallot, { reports }), 0, fixture.out)).toBe(leads);
    expect([fixture.proposer.isLeading, fixture.proposer.isCandidate]).toEqual([leads, false]);
  }
});

test('still leads if an unreported decision is below its base', () => {
  // Nothing is proposed there.
  const fixture = createFixture();
  fixture.proposer.startPhase1(1, 0, fixture.out);
  fixture.proposer.on1b(1, phase1b(ownBallot), 0, fixture.out);
  fixture.learner.decide(2, batch('b'));
  expect(fixture.proposer.on1b(2, phase1b(ownBallot, { decidedThrough: 2 }), 0, fixture.out)).toBe(
    true,
  );
  expect(fixture.proposer.base).toBe(3);
});

test('isPersistingPromise is true until the candidate receives its own 1b', () => {
  const fixture = createFixture();
  expect(fixture.proposer.isPersistingPromise).toBe(false);
  fixture.proposer.startPhase1(1, 0, fixture.out);
  fixture.proposer.on1b(2, partialPromise, 0, fixture.out);
  expect(fixture.proposer.isPersistingPromise).toBe(true);
  fixture.proposer.on1b(1, phase1b(ownBallot), 0, fixture.out);
  expect(fixture.proposer.isPersistingPromise).toBe(false);
});

test('a new leader sends a heartbeat before its first proposal', () => {
  // The heartbeat carries the base, so followers need not wait for the first command.
  const { proposer, out } = createFixture();
  proposer.startPhase1(1, 0, out);
  proposer.on1b(1, phase1b(ownBallot), 0, out);
  out.drain();
  expect(proposer.on1b(3, phase1b(ownBallot, { decidedThrough: 4 }), 0, out)).toBe(true);
  expect(filterByKind(sentMessagesOf(out.drain(), 2), 'heartbeat')).toMatchObject([
    { base: 5, decidedThrough: 0 },
  ]);
  expect([proposer.base, proposer.barrier, proposer.proposedThrough, proposer.isCandidate]).toEqual(
    [5, 4, 4, false],
  );
});

test('proposes all values found in phase 1 again, including decided ones', () => {
  const fixture = createFixture();
  fixture.proposer.startPhase1(1, 0, fixture.out);
  fixture.proposer.on1b(1, phase1b(ownBallot), 0, fixture.out);
  fixture.out.drain();
  fixture.proposer.on1b(
    2,
    phase1b(ownBallot, { reports: [voted(1, ballot(0, 2), 'a'), decided(3, 'c')] }),
    0,
    fixture.out,
  );
  const effects = fixture.out.drain();
  const sent = filterByKind(sentMessagesOf(effects, 3), '2a');
  expect(sent.map((m) => textOf(m.value))).toEqual(['a', '(no-op)', 'c']);
  expect(recordsOf(effects).map((r) => r.kind)).toEqual(['decided', 'vote', 'vote']);
  expect([fixture.proposer.barrier, fixture.learner.isDecided(3)]).toEqual([3, true]);
});

test('proposes nothing after an adopted stop, which becomes the barrier', () => {
  const stopReport = { ...voted(2, ballot(0, 2), ''), value: stop };
  const reports = [voted(1, ballot(0, 2), 'a'), stopReport, voted(3, ballot(0, 2), 'void')];
  const fixture = createLeader({}, { reports });
  expect([
    fixture.proposer.proposedThrough,
    fixture.proposer.barrier,
    fixture.proposer.freeSlots,
  ]).toEqual([2, 2, 0]);
});

test('limits the number of slots in flight', () => {
  // Slots that wait for an earlier slot to be learned are limited too, since they take memory.
  const fixture = createLeader({ limits: { slotsInFlightMax: 2 } });
  expect(fixture.proposer.freeSlots).toBe(2);
  fixture.proposer.propose(batch('a'), 0, fixture.out);
  fixture.proposer.propose(batch('b'), 0, fixture.out);
  expect(fixture.proposer.freeSlots).toBe(0);
  for (const id of [1, 2]) fixture.proposer.on2b(id, create2b(1), 0, fixture.out);
  fixture.proposer.countVotes();
  expect(fixture.proposer.freeSlots).toBe(1);

  const lagging = createLeader({ limits: { voteAheadSlotsMax: 3 } }, { decidedThrough: 4 });
  expect(lagging.proposer.freeSlots).toBe(3);
  for (let i = 0; i < 3; i += 1) lagging.proposer.propose(batch('x'), 0, lagging.out);
  expect(lagging.proposer.freeSlots).toBe(0);
});

test('decides a slot when a quorum has acknowledged it', () => {
  const fixture = createLeader();
  for (const text of ['a', 'b', 'c']) fixture.proposer.propose(batch(text), 0, fixture.out);
  expect(fixture.proposer.on2b(2, create2b(2), 0, fixture.out)).toBe(true);
  expect(decideAndDispatch(fixture)).toEqual([]);
  expect(fixture.proposer.on2b(1, create2b(1), 0, fixture.out)).toBe(true);
  expect(decideAndDispatch(fixture)).toEqual(['a']);
  fixture.proposer.on2b(3, create2b(3), 0, fixture.out);
  expect(decideAndDispatch(fixture)).toEqual(['b']);
  expect(fixture.proposer.progressOf(3)).toMatchObject({ acceptedThrough: 3, payload: 7n });
});

test('a 2b counts only in its ballot and from a member', () => {
  const fixture = createLeader();
  fixture.proposer.propose(batch('a'), 0, fixture.out);
  expect(fixture.proposer.on2b(2, create2b(1, 2), 0, fixture.out)).toBe(false);
  expect(fixture.proposer.on2b(9, create2b(1), 0, fixture.out)).toBe(false);
  fixture.proposer.stepDown();
  expect(fixture.proposer.on2b(2, create2b(1), 0, fixture.out)).toBe(false);
  expect(fixture.proposer.progressOf(2)).toBeUndefined();
});

test('detects a learned value that contradicts its proposals', () => {
  // A different value in a proposed slot, or any value in a slot not yet proposed (P8).
  const fixture = createLeader({}, { decidedThrough: 2 });
  fixture.proposer.propose(batch('a'), 0, fixture.out);
  expect(fixture.proposer.isDeposedBy(2, batch('x'))).toBe(false);
  expect(fixture.proposer.isDeposedBy(3, batch('a'))).toBe(false);
  expect(fixture.proposer.isDeposedBy(3, batch('x'))).toBe(true);
  expect(fixture.proposer.isDeposedBy(4, batch('x'))).toBe(true);
  fixture.proposer.stepDown();
  expect(fixture.proposer.isDeposedBy(4, batch('x'))).toBe(false);
});

test('detects a contradiction in a slot that is already dispatched', () => {
  const fixture = createLeader();
  fixture.proposer.propose(batch('a'), 0, fixture.out);
  for (const id of [2, 3]) fixture.proposer.on2b(id, create2b(1), 0, fixture.out);
  expect(decideAndDispatch(fixture)).toEqual(['a']);
  expect(fixture.proposer.isDeposedBy(1, batch('a'))).toBe(false);
  expect(fixture.proposer.isDeposedBy(1, batch('x'))).toBe(true);
});

test('resends from the first missing slot', () => {
  const fixture = createLeader({}, {});
  for (const text of ['a', 'b']) fixture.proposer.propose(batch(text), 0, fixture.out);
  expect(slotsSentTo(fixture, 3)).toEqual([1, 2]);
  fixture.proposer.on2b(3, create2b(1), 0, fixture.out);
  fixture.proposer.onTick(199, fixture.out);
  expect(slotsSentTo(fixture, 3)).toEqual([]);
  fixture.proposer.onTick(200, fixture.out);
  expect(slotsSentTo(fixture, 3)).toEqual([2]);
});

test('a leader limits how many unacknowledged slots it sends to a follower', () => {
  // An unresponsive follower must not fill the send queue of its connection.
  const fixture = createLeader({ limits: { slotsInFlightMax: 2 } });
  for (let slot = 1; slot <= 6; slot += 1) {
    fixture.proposer.propose(batch(`v${slot}`), 0, fixture.out);
    for (const id of [1, 2]) fixture.proposer.on2b(id, create2b(slot), 0, fixture.out);
    fixture.proposer.countVotes();
    fixture.learner.dispatchDecided(fixture.acceptor.votes, fixture.out);
  }
  expect(slotsSentTo(fixture, 3)).toEqual([1, 2, 3, 4]);
  fixture.proposer.on2b(3, create2b(1), 0, fixture.out);
  expect(slotsSentTo(fixture, 3)).toEqual([5]);
});

test('does not resend values that have left the cache', () => {
  // The cache holds only the newest value, so replica 3 must request the others.
  const fixture = createLeader({ limits: { slotsInFlightMax: 1 } });
  for (let slot = 1; slot <= 3; slot += 1) {
    fixture.proposer.propose(batch('x'.repeat(900)), 0, fixture.out);
    for (const id of [1, 2]) fixture.proposer.on2b(id, create2b(slot), 0, fixture.out);
    fixture.proposer.countVotes();
    fixture.learner.dispatchDecided(fixture.acceptor.votes, fixture.out);
  }
  fixture.out.drain();
  fixture.proposer.onTick(400, fixture.out);
  expect(slotsSentTo(fixture, 3)).toEqual([]);
});

test('a leader sends heartbeats at the configured interval', () => {
  const fixture = createLeader();
  fixture.proposer.onTick(49, fixture.out);
  expect(fixture.out.drain()).toEqual([]);
  fixture.proposer.onTick(50, fixture.out);
  expect(filterByKind(sentMessagesOf(fixture.out.drain(), 2), 'heartbeat')).toMatchObject([
    { ballot: ownBallot, base: 1 },
  ]);
  fixture.proposer.stepDown();
  fixture.proposer.onTick(500, fixture.out);
  expect(fixture.out.drain()).toEqual([]);
});

test('announces decisions only if no 2a has carried them', () => {
  const fixture = createLeader();
  fixture.proposer.announceDecisions('all', fixture.out);
  expect(fixture.out.drain()).toEqual([]);
  fixture.proposer.propose(batch('a'), 0, fixture.out);
  for (const id of [1, 2]) fixture.proposer.on2b(id, create2b(1), 0, fixture.out);
  decideAndDispatch(fixture);
  fixture.proposer.announceDecisions('all', fixture.out);
  expect(filterByKind(sentMessagesOf(fixture.out.drain(), 3), 'decided')).toMatchObject([
    { decidedThrough: 1, base: 1 },
  ]);
  fixture.proposer.announceDecisions('all', fixture.out);
  expect(fixture.out.drain()).toEqual([]);
});

test('counts only replies to heartbeats that it sent in this ballot', () => {
  const fixture = createLeader();
  fixture.proposer.sendHeartbeat(100, fixture.out);
  const round = fixture.proposer.reads?.round ?? -1;
  const reply = {
    kind: 'heartbeat-reply',
    ballot: ownBallot,
    round,
    executedThrough: 3,
    isDiskFull: false,
  } as const;
  fixture.proposer.onHeartbeatReply(2, { ...reply, ballot: ballot(7, 1) });
  fixture.proposer.onHeartbeatReply(2, { ...reply, round: round + 1 });
  fixture.proposer.onHeartbeatReply(9, reply);
  expect(fixture.proposer.reads?.lastQuorumContactMs()).toBe(0);
  fixture.proposer.onHeartbeatReply(2, reply);
  expect([
    fixture.proposer.reads?.lastQuorumContactMs(),
    fixture.proposer.progressOf(2)?.executedThrough,
  ]).toEqual([100, 3]);
  fixture.proposer.stepDown();
  fixture.proposer.onHeartbeatReply(2, reply);
  expect(fixture.proposer.reads).toBeUndefined();
});

test('reports a stall when it learns nothing below its base for too long', () => {
  // A leader with nothing to learn cannot stall (R7).
  const fixture = createLeader({}, { firstSlot: 3 });
  expect(fixture.proposer.isLearningStalled(2_000)).toBe(false);
  expect(fixture.proposer.isLearningStalled(2_001)).toBe(true);
  fixture.proposer.onLearned(2_001);
  expect(fixture.proposer.isLearningStalled(4_001)).toBe(false);
  expect(fixture.proposer.isLearningStalled(4_002)).toBe(true);
  expect(createLeader().proposer.isLearningStalled(9_000)).toBe(false);
});

test.runIf(CONTRACTS)(
  'proposes only after phase 1, and never over a decision or after a stop',
  () => {
    const fixture = createFixture();
    expect(() => fixture.proposer.propose(batch('x'), 0, fixture.out)).toThrow(
      'requires: propose-1',
    );
    const lagging = createLeader();
    lagging.learner.decide(1, batch('theirs'));
    expect(() => lagging.proposer.propose(batch('mine'), 0, lagging.out)).toThrow('propose-2');
    const leader = createLeader();
    leader.proposer.propose(stop, 0, leader.out);
    expect(() => leader.proposer.propose(batch('x'), 0, leader.out)).toThrow('propose-4');
  },
);

test('acknowledges an already decided slot without voting in it', () => {
  // Phase 1 reported the slot as decided, and voting in a decided slot is forbidden (P1).
  const reports = [decided(1, 'a')];
  const fixture = createLeader({}, { reports });
  expect([fixture.acceptor.votes.size, fixture.proposer.proposedThrough]).toEqual([0, 1]);
  for (const id of [1, 2]) fixture.proposer.on2b(id, create2b(1), 0, fixture.out);
  expect(decideAndDispatch(fixture)).toEqual(['a']);
});

test('a candidate does not lead after learning a value that no promise reports', () => {
  // A higher ballot has decided slot 2 in the meantime, so nothing else may be proposed there (P8).
  const { proposer, learner, out } = createFixture();
  proposer.startPhase1(1, 0, out);
  proposer.on1b(1, phase1b(ownBallot), 0, out);
  learner.decide(2, batch('theirs'));
  expect(proposer.on1b(2, phase1b(ownBallot), 0, out)).toBe(false);
  expect([proposer.isLeading, proposer.isCandidate]).toEqual([false, false]);
});

test('a candidate requests missing promises again only after making progress', () => {
  const fixture = createFixture({}, 5);
  expect(fixture.proposer.resend1a(fixture.out), 'not a candidate').toBe(false);
  fixture.proposer.startPhase1(1, 0, fixture.out);
  fixture.proposer.on1b(1, phase1b(ownBallot), 0, fixture.out);
  expect(fixture.proposer.resend1a(fixture.out), 'no peer has replied').toBe(false);
  fixture.proposer.on1b(2, partialPromise, 0, fixture.out);
  fixture.proposer.on1b(3, phase1b(ownBallot), 0, fixture.out);
  fixture.out.drain();
  expect(fixture.proposer.resend1a(fixture.out)).toBe(true);
  const effects = fixture.out.drain();
  const requested = [2, 3, 4, 5].map((id) =>
    filterByKind(durableMessagesOf(effects, id), '1a').map((m) => m.fromSlot),
  );
  expect(requested).toEqual([[2], [], [1], [1]]);
  expect(fixture.proposer.resend1a(fixture.out), 'no progress since the last retry').toBe(false);
  fixture.proposer.on1b(2, phase1b(ownBallot, { fromSlot: 2 }), 0, fixture.out);
  expect([fixture.proposer.isLeading, fixture.proposer.resend1a(fixture.out)]).toEqual([
    true,
    false,
  ]);
});

test('counts lease grants only from peers, for this ballot and for rounds that were sent', () => {
  const lease = { durationMs: 200, drift: 0.001 };
  const fixture = createLeader({ lease });
  fixture.proposer.sendHeartbeat(0, fixture.out);
  const round = filterByKind(sentMessagesOf(fixture.out.drain(), 2), 'heartbeat')[0]?.round ?? 0;
  const isHeld = (): boolean => fixture.proposer.reads?.lease.isHeld(100) === true;
  const grant = (from: number, overrides: object = {}): void =>
    fixture.proposer.onLeaseGrant(from, {
      kind: 'lease-grant',
      ballot: ownBallot,
      round,
      ...overrides,
    });
  grant(2, { ballot: ballot(2, 2) });
  grant(2, { round: round + 1 });
  grant(1);
  grant(9);
  expect(isHeld()).toBe(false);
  grant(2);
  expect(isHeld()).toBe(true);
});
