import { expect, test } from 'vitest';
import { PaxosHarness } from './harness.ts';
import { alarmsOf, ballot, learnReply, phase1b, recordsOf } from './fixture.ts';

/** Replica 1 of three leads; the test plays the others. */
function led(): PaxosHarness {
  const b = new PaxosHarness({ scripted: [2, 3] });
  b.campaign(1);
  b.sync(1);
  const { ballot: of } = b.replica(1).view;
  b.inject(2, 1, phase1b(of));
  expect(b.replica(1).view.role).toBe('phase2');
  for (const from of [2, 3]) b.replyToHeartbeat(from, 1);
  return b;
}

test('a leader that has offered its place gives way when its heir stands (L3, L4)', () => {
  // With a live quorum it would go on above whoever disturbs it (L1): its heir would never lead.
  const b = led();
  const { ballot: of } = b.replica(1).view;
  b.step(1, { kind: 'storage', isDiskFull: true });
  b.nowMs += 10;
  b.tick(1);
  const [offer] = b.findMessages('timeout-now');
  expect(offer?.message).toMatchObject({ ballot: of });
  b.inject(3, 1, { kind: 'nack', ballot: of, promised: ballot(of.round + 1, 2) });
  expect(b.replica(1).view.role).toBe('follower');
});

test('who has no room takes no place that it is offered (S5)', () => {
  // It could take in no commands either.
  const b = new PaxosHarness();
  b.elect(1);
  const { ballot: of } = b.replica(1).view;
  b.step(2, { kind: 'storage', isDiskFull: true });
  b.inject(1, 2, { kind: 'timeout-now', ballot: of });
  expect(b.replica(2).view.role).toBe('follower');
  b.step(2, { kind: 'storage', isDiskFull: false });
  b.inject(1, 2, { kind: 'timeout-now', ballot: of });
  expect(b.replica(2).view.role).toBe('phase1');
});

test('two values that are said to be decided in one slot raise an alarm (P5)', () => {
  const b = new PaxosHarness({ scripted: [1, 3] });
  const first = b.inject(1, 2, learnReply(1, ['a']));
  expect(alarmsOf(first)).toEqual([]);
  const second = b.inject(3, 2, learnReply(1, ['b']));
  expect(alarmsOf(second)).toHaveLength(1);
  expect(recordsOf(second)).toEqual([]);
});

test('what is learned too far ahead is not kept (L6)', () => {
  // It would wait in memory, and in the log, for slots that nobody may ever send.
  const b = new PaxosHarness({ scripted: [1, 3], limits: { voteAheadSlotsMax: 4 } });
  const effects = b.inject(1, 2, learnReply(4, ['d', 'e', 'f']));
  const slots = recordsOf(effects).map((record) => (record.kind === 'decided' ? record.slot : -1));
  expect(slots).toEqual([4]);
});
