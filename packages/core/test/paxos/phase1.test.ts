/** Tests phase 1: collecting promises, multi-part 1b messages, adoption and lost votes. */
import { expect, test } from 'vitest';
import {
  ballot,
  batch,
  decided,
  learnReply,
  lost,
  phase1a,
  phase1b,
  phase2a,
  voted,
} from './fixture.ts';
import { PaxosHarness } from './harness.ts';

/** Makes replica 1 of `count` a candidate in ballot 1.1. The other members are scripted. */
function setUpCandidate(count = 3): PaxosHarness {
  const scripted = Array.from({ length: count - 1 }, (_, i) => i + 2);
  const harness = new PaxosHarness({ replicas: count, scripted });
  harness.campaign(1);
  harness.sync(1);
  harness.drop();
  return harness;
}

const ownBallot = ballot(1, 1);
const textsProposedTo = (harness: PaxosHarness, to: number) =>
  harness
    .findMessages('2a', { to })
    .map(({ message }) =>
      message.kind === '2a' ? new TextDecoder().decode(message.value.bytes.subarray(1)) : '',
    );

test('a candidate does not lead until a quorum has promised', () => {
  // Its own promise and one more are two of five, and two sets of two need not intersect.
  const harness = setUpCandidate(5);
  harness.inject(2, 1, phase1b(ownBallot));
  expect(harness.replica(1).view.role).toBe('phase1');
  harness.propose(1, 'x');
  expect(harness.findMessages('2a')).toEqual([]);
  harness.inject(3, 1, phase1b(ownBallot));
  expect(harness.replica(1).view.role).toBe('phase2');
});

test('counts a duplicated 1b once', () => {
  const harness = setUpCandidate(5);
  for (let i = 0; i < 3; i += 1) harness.inject(2, 1, phase1b(ownBallot));
  expect(harness.replica(1).view.role).toBe('phase1');
});

/** Advances time until replica 1 sends a 1a or a pre-vote. */
function runUntilNextRequest(harness: PaxosHarness): void {
  for (
    let i = 0;
    harness.findMessages('1a').length + harness.findMessages('pre-vote').length === 0;
    i += 1
  ) {
    if (i > 1_000) throw new Error('replica 1 sent no 1a or pre-vote within 10 s');
    harness.nowMs += 10;
    harness.tick(1);
    harness.sync(1);
  }
}

const firstPart = phase1b(ownBallot, { reports: [voted(1, ballot(0, 2), 'a')], nextSlot: 2 });
const secondPart = phase1b(ownBallot, { fromSlot: 2, reports: [voted(2, ballot(0, 2), 'b')] });

test('counts a multi-part 1b only when all parts have arrived in order', () => {
  // The vote that matters may be in a part that is still in flight.
  const harness = setUpCandidate();
  for (const part of [secondPart, firstPart, firstPart]) harness.inject(2, 1, part);
  expect(harness.replica(1).view.role).toBe('phase1');
  harness.inject(2, 1, secondPart);
  expect(harness.replica(1).view.role).toBe('phase2');
  expect(textsProposedTo(harness, 3)).toEqual(['a', 'b']);
});

test('a candidate requests the next part of a 1b until the 1b is complete', () => {
  const harness = setUpCandidate(5);
  harness.inject(2, 1, firstPart);
  harness.sync(1);
  expect(harness.takeMessage('1a', { to: 2 }).message).toEqual(phase1a(ownBallot, 2));
  harness.inject(2, 1, secondPart);
  harness.inject(3, 1, phase1b(ownBallot));
  harness.sync(1);
  expect(harness.findMessages('1a')).toEqual([]);
  expect(harness.replica(1).view.role).toBe('phase2');
});

test('a candidate resends its unanswered 1a messages before it starts a new campaign', () => {
  // A new ballot would require every part to be sent again, although only one was lost.
  const harness = setUpCandidate(5);
  harness.inject(2, 1, firstPart);
  harness.inject(3, 1, phase1b(ownBallot));
  harness.sync(1);
  expect(harness.findMessages('1a').map(({ to }) => to)).toEqual([2]);
  harness.drop('1a');
  runUntilNextRequest(harness);
  const requests = harness.findMessages('1a').map(({ to, message }) => [to, message]);
  expect(requests).toEqual([
    [2, phase1a(ownBallot, 2)],
    [4, phase1a(ownBallot)],
    [5, phase1a(ownBallot)],
  ]);
  harness.inject(2, 1, secondPart);
  expect(harness.replica(1).view).toMatchObject({ role: 'phase2', ballot: ownBallot });
});

test('a candidate starts a new pre-vote if its resent 1a messages go unanswered', () => {
  const harness = setUpCandidate(5);
  harness.inject(2, 1, firstPart);
  harness.sync(1);
  harness.drop('1a');
  runUntilNextRequest(harness);
  harness.drop('1a');
  runUntilNextRequest(harness);
  expect([harness.findMessages('1a'), harness.findMessages('pre-vote')]).toEqual([
    [],
    expect.objectContaining({ length: 4 }),
  ]);
  expect(harness.replica(1).view.role).toBe('pre-candidate');
});

test('a multi-part 1b skips no vote if the acceptor dispatches a slot between parts', () => {
  // Replica 2 has votes in slots 1 … 4, and two fit in a part. It dispatches slot 1 between the
  // parts. The second part must start at the slot where the first ended, not at the third
  // remaining vote.
  const harness = new PaxosHarness({ scripted: [1, 3], limits: { replyValueBytesMax: 4 } });
  for (const slot of [1, 2, 3, 4]) harness.inject(3, 2, phase2a(ballot(1, 3), slot, `${slot}`));
  harness.inject(1, 2, phase1a(ballot(2, 1)));
  harness.inject(3, 2, learnReply(1, ['1']));
  harness.inject(1, 2, phase1a(ballot(2, 1), 3));
  harness.sync(2);
  const parts = harness.findMessages('1b').map(({ message }) => message);
  const reportedSlots = parts.map((m) =>
    m.kind === '1b' ? m.reports.map(({ slot }) => slot) : [],
  );
  expect(reportedSlots).toEqual([
    [1, 2],
    [3, 4],
  ]);
  const candidateHarness = new PaxosHarness({ scripted: [2, 3] });
  candidateHarness.inject(2, 1, { kind: 'nack', ballot: ownBallot, promised: ownBallot });
  candidateHarness.campaign(1);
  candidateHarness.sync(1);
  expect(candidateHarness.replica(1).view.ballot).toEqual(ballot(2, 1));
  for (const part of parts) candidateHarness.inject(2, 1, part);
  // The second part reports slot 1 as decided, so nothing is proposed there.
  expect(textsProposedTo(candidateHarness, 3)).toEqual(['2', '3', '4']);
});

test('a new leader does not propose in slots that a 1b covers with decidedThrough', () => {
  // Replica 2 has dispatched slots 1 … 3 and reports no votes for them. A candidate that treated
  // those slots as empty would overwrite decisions.
  const harness = setUpCandidate();
  harness.inject(2, 1, phase1b(ownBallot, { decidedThrough: 3 }));
  expect(harness.replica(1).view.role).toBe('phase2');
  harness.propose(1, 'd');
  expect(harness.findMessages('2a', { to: 2 }).map((envelope) => envelope.message)).toMatchObject([
    { slot: 4, base: 4 },
  ]);
});

test('a 1b reports both dispatched slots and values learned beyond a gap', () => {
  // decidedThrough covers the former. The latter are listed as decided, with their values.
  const harness = new PaxosHarness({ scripted: [1, 3] });
  harness.inject(3, 2, learnReply(1, ['a']));
  harness.inject(3, 2, learnReply(3, ['c']));
  harness.inject(3, 2, phase2a(ballot(1, 3), 4, 'd'));
  harness.inject(1, 2, phase1a(ballot(2, 1)));
  harness.sync(2);
  expect(harness.takeMessage('1b', { to: 1 }).message).toMatchObject({
    decidedThrough: 1,
    reports: [decided(3, 'c'), voted(4, ballot(1, 3), 'd')],
  });
});

test('adopts the vote with the higher ballot, regardless of the order of the promises', () => {
  for (const [x, y] of [
    [2, 3],
    [3, 2],
  ] as const) {
    const harness = setUpCandidate(5);
    harness.inject(2, 1, phase1b(ownBallot, { reports: [voted(1, ballot(0, x), `by ${x}`)] }));
    harness.inject(3, 1, phase1b(ownBallot, { reports: [voted(1, ballot(0, y), `by ${y}`)] }));
    expect(textsProposedTo(harness, 4)).toEqual(['by 3']);
  }
});

test('proposes a no-op in an empty slot if a later slot has a vote', () => {
  // Slot 3 cannot execute until slot 2 is decided, and only the leader can propose there.
  const harness = setUpCandidate();
  const reports = [voted(1, ballot(0, 2), 'a'), voted(3, ballot(0, 2), 'c')];
  harness.inject(2, 1, phase1b(ownBallot, { reports }));
  expect(harness.findMessages('2a', { to: 3 }).map((envelope) => envelope.message)).toMatchObject([
    { slot: 1, value: batch('a') },
    { slot: 2, value: { bytes: Uint8Array.of(3) } },
    { slot: 3, value: batch('c') },
  ]);
});

test('a member that lost its vote does not count for that slot', () => {
  // Replica 2 voted in slot 1 but lost the value, which may have been decided with that vote.
  // Slot 1 therefore has no quorum until replica 3 has promised too.
  const harness = setUpCandidate();
  harness.inject(2, 1, phase1b(ownBallot, { reports: [lost(1, ballot(0, 2))] }));
  expect(harness.replica(1).view.role).toBe('phase1');
  harness.inject(3, 1, phase1b(ownBallot));
  expect(harness.replica(1).view.role).toBe('phase2');
  expect(harness.findMessages('2a', { to: 2 }).map((envelope) => envelope.message)).toMatchObject([
    { slot: 1, value: { bytes: Uint8Array.of(3) } },
  ]);
});

test('a lost vote is covered by another vote in the same or a higher ballot', () => {
  // The lost value is then either known or superseded.
  for (const round of [4, 5]) {
    const harness = setUpCandidate(5);
    harness.inject(2, 1, phase1b(ownBallot, { reports: [lost(1, ballot(0, 4))] }));
    harness.inject(3, 1, phase1b(ownBallot, { reports: [voted(1, ballot(0, round), 'x')] }));
    expect(textsProposedTo(harness, 4)).toEqual(['x']);
  }
});

test('a lost vote is not covered by a vote in a lower ballot', () => {
  // The lost vote is newer, so it may be for a different value that was decided.
  const harness = setUpCandidate(5);
  harness.inject(2, 1, phase1b(ownBallot, { reports: [lost(1, ballot(0, 4))] }));
  harness.inject(3, 1, phase1b(ownBallot, { reports: [voted(1, ballot(0, 3), 'old')] }));
  expect(harness.replica(1).view.role).toBe('phase1');
  harness.inject(4, 1, phase1b(ownBallot));
  expect(textsProposedTo(harness, 5)).toEqual(['old']);
});

test('a lost vote is covered by a decision', () => {
  const harness = setUpCandidate(5);
  harness.inject(2, 1, phase1b(ownBallot, { reports: [lost(1, ballot(0, 4))] }));
  harness.inject(3, 1, phase1b(ownBallot, { reports: [decided(1, 'x')] }));
  expect(harness.replica(1).view.role).toBe('phase2');
  expect(harness.replica(1).executed).toEqual(['x']);
});

test('two members that lost the same vote do not cover each other', () => {
  const harness = setUpCandidate(5);
  harness.inject(2, 1, phase1b(ownBallot, { reports: [lost(1, ballot(0, 4))] }));
  harness.inject(3, 1, phase1b(ownBallot, { reports: [lost(1, ballot(0, 4))] }));
  expect(harness.replica(1).view.role).toBe('phase1');
  harness.inject(4, 1, phase1b(ownBallot));
  expect(harness.replica(1).view.role).toBe('phase1');
});
