/** Tests the acceptor's promises, votes and reports. */
import { expect, test } from 'vitest';
import { Acceptor, type AcceptorOptions } from './acceptor.ts';
import { zeroBallot } from './ballot.ts';
import { Executor } from './executor.ts';
import { Learner } from './learner.ts';
import { Outbox } from './outbox.ts';
import {
  violationsOf,
  ballot,
  batch,
  decided,
  group,
  durableMessagesOf,
  lost,
  filterByKind,
  phase1a,
  phase2a,
  recordsOf,
  sentMessagesOf,
  voted,
} from '../../test/paxos/fixture.ts';

function createFixture(overrides: Partial<AcceptorOptions> = {}, cacheBytesMax = 1_000) {
  const learner = new Learner(new Executor(group(3), 0), new Map(), cacheBytesMax);
  const options: AcceptorOptions = {
    self: 2,
    firstSlot: 1,
    promised: zeroBallot,
    votes: new Map(),
    configuration: 1,
    lost: new Map(),
    voteAheadSlotsMax: 16,
    replyValueBytesMax: 1_000,
    learner,
    ...overrides,
  };
  return { acceptor: new Acceptor(options), learner, out: new Outbox() };
}

/** Decides and dispatches slots 1 … `count`. */
function dispatch(fixture: ReturnType<typeof createFixture>, count: number): void {
  for (let slot = 1; slot <= count; slot += 1) fixture.learner.decide(slot, batch(`d${slot}`));
  fixture.learner.dispatchDecided(fixture.acceptor.votes, fixture.out);
  fixture.acceptor.forgetDispatchedVotes();
  fixture.out.drain();
}

test('promises a higher ballot and rejects a lower one', () => {
  const { acceptor, out } = createFixture({ promised: ballot(3, 2) });
  expect(acceptor.on1a(1, phase1a(ballot(3, 1)), out)).toBe(false);
  expect(sentMessagesOf(out.drain(), 1)).toEqual([
    { kind: 'nack', ballot: ballot(3, 1), promised: ballot(3, 2) },
  ]);
  expect(acceptor.on1a(3, phase1a(ballot(3, 3)), out)).toBe(true);
  const effects = out.drain();
  expect(recordsOf(effects)).toEqual([{ kind: 'promise', ballot: ballot(3, 3) }]);
  expect(filterByKind(durableMessagesOf(effects, 3), '1b')).toHaveLength(1);
  expect(acceptor.promised).toEqual(ballot(3, 3));
});

test('answers a repeated 1a without writing another record', () => {
  const { acceptor, out } = createFixture({ promised: ballot(3, 3) });
  expect(acceptor.on1a(3, phase1a(ballot(3, 3)), out)).toBe(true);
  const effects = out.drain();
  expect(recordsOf(effects)).toEqual([]);
  expect(filterByKind(durableMessagesOf(effects, 3), '1b')).toHaveLength(1);
});

test('excludes slots that a 2a reports as decided from the vote window if it voted in them', () => {
  // Otherwise a leader with a full window in flight would have to send each window twice.
  const { acceptor, out } = createFixture({ voteAheadSlotsMax: 2 });
  const leaderBallot = ballot(1, 1);
  const votesFor = (slot: number, decidedThrough: number): boolean => {
    acceptor.on2a(1, phase2a(leaderBallot, slot, `${slot}`, { decidedThrough }), out);
    return recordsOf(out.drain()).length > 0;
  };
  expect([votesFor(1, 0), votesFor(2, 0), votesFor(3, 0)]).toEqual([true, true, false]);
  expect([votesFor(3, 1), votesFor(4, 2), votesFor(5, 2)]).toEqual([true, true, false]);
  // Slots 5 and 6 have no vote here, so there is no telling when they will be dispatched.
  expect([votesFor(7, 6), votesFor(8, 7)]).toEqual([false, false]);
});

test('holds its 1a messages and its own 1b until its own promise is written', () => {
  const { acceptor, out } = createFixture();
  acceptor.promiseOwnBallot(phase1a(ballot(4, 2)), [1, 3], out);
  const effects = out.drain();
  expect(sentMessagesOf(effects)).toEqual([]);
  expect(recordsOf(effects)).toEqual([{ kind: 'promise', ballot: ballot(4, 2) }]);
  expect(filterByKind(durableMessagesOf(effects, 1), '1a')).toEqual([phase1a(ballot(4, 2))]);
  expect(filterByKind(durableMessagesOf(effects, 2), '1b')).toHaveLength(1);
});

test('sends the 2b to the proposer of the ballot, not to the sender of the 2a', () => {
  const { acceptor, out } = createFixture();
  acceptor.on2a(3, phase2a(ballot(1, 1), 1, 'x'), out);
  expect(filterByKind(durableMessagesOf(out.drain(), 1), '2b')).toMatchObject([
    { ballot: ballot(1, 1), through: 1 },
  ]);
});

test('rejects a 2a below the promised ballot', () => {
  const { acceptor, out } = createFixture({ promised: ballot(3, 3) });
  acceptor.on2a(1, phase2a(ballot(2, 1), 1, 'x'), out);
  const effects = out.drain();
  expect(recordsOf(effects)).toEqual([]);
  expect(filterByKind(sentMessagesOf(effects, 1), 'nack')).toHaveLength(1);
});

test('ignores a 2a that is too far ahead', () => {
  // Votes that wait for a missing slot take memory, and the leader will resend the 2a.
  const { acceptor, out } = createFixture();
  acceptor.on2a(1, phase2a(ballot(1, 1), 17, 'x'), out);
  expect(out.drain()).toEqual([]);
  acceptor.on2a(1, phase2a(ballot(1, 1), 16, 'x'), out);
  expect(acceptor.votes.has(16)).toBe(true);
});

test('reports a violation for a second value in the same ballot and retains the first', () => {
  const { acceptor, out } = createFixture();
  acceptor.on2a(1, phase2a(ballot(1, 1), 1, 'x'), out);
  out.drain();
  acceptor.on2a(1, phase2a(ballot(1, 1), 1, 'y'), out);
  const effects = out.drain();
  expect(violationsOf(effects)).toHaveLength(1);
  expect([recordsOf(effects), durableMessagesOf(effects)]).toEqual([[], []]);
  expect(acceptor.votes.get(1)?.value).toEqual(batch('x'));
});

test('acknowledges a repeated 2a without writing another record', () => {
  const { acceptor, out } = createFixture();
  acceptor.on2a(1, phase2a(ballot(1, 1), 1, 'x'), out);
  out.drain();
  acceptor.on2a(1, phase2a(ballot(1, 1), 1, 'x'), out);
  const effects = out.drain();
  expect(recordsOf(effects)).toEqual([]);
  expect(filterByKind(durableMessagesOf(effects, 1), '2b')).toMatchObject([{ through: 1 }]);
});

test('sends the application payload with every 2b', () => {
  const { acceptor, out } = createFixture({ userData: { votePayload: 42n } });
  acceptor.acknowledge(ballot(1, 1), 1, out);
  expect(filterByKind(durableMessagesOf(out.drain(), 1), '2b')).toMatchObject([
    { payload: 42n, through: 0 },
  ]);
});

test('reports votes, decisions and lost votes in slot order, starting at fromSlot', () => {
  const fixture = createFixture({
    votes: new Map([
      [7, { ballot: ballot(1, 1), value: batch('g') }],
      [4, { ballot: ballot(1, 1), value: batch('d') }],
      [5, { ballot: ballot(1, 1), value: batch('e') }],
    ]),
    lost: new Map([[6, ballot(1, 1)]]),
  });
  fixture.learner.decide(5, batch('E'));
  fixture.acceptor.on1a(1, phase1a(ballot(2, 1), 5), fixture.out);
  expect(filterByKind(durableMessagesOf(fixture.out.drain(), 1), '1b')).toMatchObject([
    { reports: [decided(5, 'E'), lost(6, ballot(1, 1)), voted(7, ballot(1, 1), 'g')] },
  ]);
});

test('reports a lost vote rather than an older readable one', () => {
  // The lost vote may have had another value (S3). A vote in at least its ballot supersedes it.
  const vote = (round: number) => ({ ballot: ballot(round, 1), value: batch('v') });
  const fixture = createFixture({
    votes: new Map([
      [1, vote(1)],
      [2, vote(2)],
      [3, vote(3)],
    ]),
    lost: new Map([1, 2, 3].map((slot) => [slot, ballot(2, 1)] as const)),
  });
  fixture.acceptor.on1a(1, phase1a(ballot(4, 1)), fixture.out);
  expect(filterByKind(durableMessagesOf(fixture.out.drain(), 1), '1b')).toMatchObject([
    { reports: [lost(1, ballot(2, 1)), voted(2, ballot(2, 1), 'v'), voted(3, ballot(3, 1), 'v')] },
  ]);
});

test('replaces a lost vote with a vote in a higher ballot', () => {
  const fixture = createFixture({ lost: new Map([[1, ballot(1, 1)]]) });
  fixture.acceptor.on2a(3, phase2a(ballot(2, 3), 1, 'x'), fixture.out);
  expect([...fixture.acceptor.lostVotes]).toEqual([]);
});

test('drops the votes and lost votes of learned or dispatched slots', () => {
  const fixture = createFixture({
    votes: new Map([1, 2, 3].map((s) => [s, { ballot: ballot(1, 1), value: batch(`d${s}`) }])),
    lost: new Map([1, 3, 4].map((s) => [s, ballot(1, 1)])),
  });
  fixture.learner.decide(3, batch('d3'));
  fixture.acceptor.forget(3);
  dispatch(fixture, 2);
  expect([...fixture.acceptor.votes.keys()]).toEqual([]);
  expect([...fixture.acceptor.lostVotes.keys()]).toEqual([4]);
});

test('drops dispatched votes whether there are more slots or more votes', () => {
  const vote = { ballot: ballot(1, 1), value: batch('v') };
  const few = createFixture({ votes: new Map([[9, vote]]) });
  dispatch(few, 5);
  expect([...few.acceptor.votes.keys()]).toEqual([9]);
  const many = createFixture({ votes: new Map([1, 2, 3, 4].map((slot) => [slot, vote])) });
  dispatch(many, 2);
  expect([...many.acceptor.votes.keys()]).toEqual([3, 4]);
});

test('splits a large 1b into parts of at least one slot, sent on request', () => {
  const votes = ['aaa', 'bbbbbbbbbbbb', 'c', 'd'].map(
    (text, i) => [i + 2, { ballot: ballot(1, 1), value: batch(text) }] as const,
  );
  const fixture = createFixture({
    votes: new Map(votes),
    lost: new Map([[6, ballot(1, 1)]]),
    replyValueBytesMax: 5,
  });
  const requestPart = (fromSlot: number) => {
    fixture.acceptor.on1a(1, phase1a(ballot(2, 1), fromSlot), fixture.out);
    const parts = filterByKind(durableMessagesOf(fixture.out.drain(), 1), '1b');
    return parts.map((part) => [part.fromSlot, part.reports.map((r) => r.slot), part.nextSlot]);
  };
  expect(requestPart(1)).toEqual([[1, [2], 3]]);
  expect(requestPart(3)).toEqual([[3, [3], 4]]);
  expect(requestPart(4)).toEqual([[4, [4, 5], 6]]);
  expect(requestPart(6)).toEqual([[6, [6], undefined]]);
  expect(requestPart(7)).toEqual([[7, [], undefined]]);
});

test('splits a 1b that reports many lost votes (S3)', () => {
  const lost = new Map(Array.from({ length: 1_000 }, (_, i) => [i + 1, ballot(1, 1)]));
  const fixture = createFixture({ lost, replyValueBytesMax: 640 });
  fixture.acceptor.on1a(1, phase1a(ballot(2, 1), 1), fixture.out);
  const [part] = filterByKind(durableMessagesOf(fixture.out.drain(), 1), '1b');
  expect([part?.reports.length, part?.nextSlot]).toEqual([10, 11]);
});

test('does not split the 1b that a proposer sends to itself', () => {
  const vote = { ballot: ballot(1, 1), value: batch('more than a part') };
  const fixture = createFixture({
    votes: new Map([1, 2].map((slot) => [slot, vote])),
    replyValueBytesMax: 5,
  });
  fixture.acceptor.promiseOwnBallot(phase1a(ballot(4, 2)), [1, 3], fixture.out);
  const replies = filterByKind(durableMessagesOf(fixture.out.drain(), 2), '1b');
  expect(replies.map((part) => [part.reports.length, part.nextSlot])).toEqual([[2, undefined]]);
});

test('acknowledges a 2a for a decided slot, or replies with the decided value', () => {
  const fixture = createFixture();
  dispatch(fixture, 2);
  fixture.acceptor.on2a(1, phase2a(ballot(5, 1), 2, 'd2'), fixture.out);
  expect(filterByKind(durableMessagesOf(fixture.out.drain(), 1), '2b')).toMatchObject([
    { through: 2 },
  ]);
  fixture.acceptor.on2a(1, phase2a(ballot(5, 1), 2, 'other'), fixture.out);
  const effects = fixture.out.drain();
  expect(filterByKind(sentMessagesOf(effects, 1), 'learn-reply')).toMatchObject([
    { fromSlot: 2, values: [batch('d2')], decidedThrough: 2 },
  ]);
  expect([recordsOf(effects), durableMessagesOf(effects)]).toEqual([[], []]);
});

test('acknowledges a 2a for a decided slot whose value is only in the log', () => {
  // Only slot 2 is cached. Any ballot that can still lead must propose the decided value in slot 1.
  const fixture = createFixture({}, 1);
  dispatch(fixture, 2);
  fixture.acceptor.on2a(1, phase2a(ballot(5, 1), 1, 'd1'), fixture.out);
  expect(filterByKind(durableMessagesOf(fixture.out.drain(), 1), '2b')).toMatchObject([
    { through: 2 },
  ]);
});

test('never lowers firstSlot on truncation or snapshot installation', () => {
  const fixture = createFixture();
  dispatch(fixture, 4);
  fixture.acceptor.truncate(4);
  fixture.acceptor.truncate(2);
  expect(fixture.acceptor.firstSlot).toBe(4);
  fixture.acceptor.onSnapshotInstalled(2);
  expect(fixture.acceptor.firstSlot).toBe(4);
  fixture.acceptor.onSnapshotInstalled(4);
  expect(fixture.acceptor.firstSlot).toBe(5);
});

test.runIf(CONTRACTS)('never votes below the promise, in a decided slot or below the base', () => {
  const fixture = createFixture({ promised: ballot(3, 3) });
  dispatch(fixture, 1);
  const vote = (voteBallot: ReturnType<typeof ballot>, base: number, slot: number) => () =>
    fixture.acceptor.vote(voteBallot, base, slot, batch('x'), fixture.out);
  expect(vote(ballot(2, 1), 1, 2)).toThrow('vote-1');
  expect(vote(ballot(3, 3), 1, 1)).toThrow('vote-2');
  expect(vote(ballot(3, 3), 4, 2)).toThrow('vote-3');
  expect(() => fixture.acceptor.promiseOwnBallot(phase1a(ballot(3, 2)), [], fixture.out)).toThrow(
    'campaign-1',
  );
  expect(() => fixture.acceptor.truncate(5)).toThrow('only dispatched slots');
  expect(() => fixture.acceptor.forget(5)).toThrow('decided');
});
