import { expect, test } from 'vitest';
import { emptyRestoredState } from './protocol.ts';
import { MultiPaxos } from './multi-paxos.ts';
import type { Message } from './messages.ts';
import {
  ballot,
  batch,
  executedOf,
  group,
  heartbeat,
  learnReply,
  filterByKind,
  phase1a,
  phase1b,
  phase2a,
  phase2b,
  recordsOf,
  sentMessagesOf,
  settingsOf,
  stop,
} from '../../test/paxos/fixture.ts';
import {
  replyToHeartbeats,
  createLeader,
  firstBallot,
  createReplica,
} from '../../test/paxos/replica-fixture.ts';

test('a store that is not named hears, learns and keeps silent', () => {
  // S2: it neither promises nor votes nor stands nor answers.
  const settings = { ...settingsOf(2), store: 'ffffffffffffffff' };
  const r = new MultiPaxos(group(3), emptyRestoredState, settings, 0);
  const hear = (message: Message) => r.step({ kind: 'message', from: 1, message }, 0);
  for (const message of [
    phase1a(firstBallot),
    phase2a(firstBallot, 1, 'x'),
    { kind: 'pre-vote', ballot: firstBallot } as const,
  ]) {
    expect(hear(message)).toEqual([]);
  }
  expect(hear(heartbeat(firstBallot, { decidedThrough: 1 }))).toEqual([
    { kind: 'following', leader: 1 },
  ]);
  expect(r.step({ kind: 'campaign' }, 0)).toEqual([]);
  expect(r.step({ kind: 'tick' }, 5_000)).toEqual([]);
  expect(sentMessagesOf(r.step({ kind: 'tick' }, 5_025))).toMatchObject([
    { kind: 'learn-request' },
  ]);
  expect(executedOf(hear(learnReply(1, ['x'])))).toEqual(['x']);
});

test('it wants no other leader while it hears one, or is one', () => {
  const mayI = { kind: 'pre-vote', ballot: ballot(0, 3) } as const;
  const follower = createReplica(2);
  expect(filterByKind(sentMessagesOf(follower.hear(3, mayI), 3), 'pre-vote-granted')).toHaveLength(
    1,
  );
  follower.hear(1, heartbeat(firstBallot));
  expect(sentMessagesOf(follower.hear(3, mayI, 299))).toEqual([]);
  expect(
    filterByKind(sentMessagesOf(follower.hear(1, mayI, 299), 1), 'pre-vote-granted'),
  ).toHaveLength(1);
  expect(
    filterByKind(sentMessagesOf(follower.hear(3, mayI, 300), 3), 'pre-vote-granted'),
  ).toHaveLength(1);

  const leading = createLeader();
  expect(sentMessagesOf(leading.hear(3, mayI, 299))).toEqual([]);
  expect(
    filterByKind(sentMessagesOf(leading.hear(3, mayI, 300), 3), 'pre-vote-granted'),
  ).toHaveLength(1);
});

test('a leader that is nacked stands again, or follows if nobody answers it', () => {
  const nack: Message = { kind: 'nack', ballot: firstBallot, promised: ballot(5, 3) };
  const alive = createLeader();
  alive.hear(3, nack, 299);
  expect(alive.r.view).toMatchObject({ role: 'phase1', ballot: ballot(6, 1) });
  const alone = createLeader();
  alone.hear(3, nack, 300);
  expect(alone.r.view.role).toBe('follower');
  alone.hear(3, nack, 301);
  expect(alone.r.view.role).toBe('follower');
});

test('a leader that hears no quorum stops, and says so', () => {
  const { r, step } = createLeader();
  step({ kind: 'tick' }, 300);
  expect(r.view.role).toBe('phase2');
  expect(step({ kind: 'tick' }, 451)).toContainEqual({ kind: 'following', leader: undefined });
  expect(r.view.role).toBe('follower');
});

test('the word of a leader counts only at or above the promise', () => {
  const { hear } = createReplica(2);
  hear(1, phase2a(firstBallot, 1, 'x'));
  hear(3, phase1a(ballot(2, 3)));
  const word = { kind: 'decided', ballot: firstBallot, base: 1, decidedThrough: 1 } as const;
  expect(hear(1, word)).toEqual([]);
  const other = createReplica(2);
  other.hear(1, phase2a(firstBallot, 1, 'x'));
  expect(executedOf(other.hear(1, word))).toEqual(['x']);
});

test('requests are answered, and other configurations are not', () => {
  const { hear } = createReplica(2);
  hear(1, learnReply(1, ['a']));
  const asked = { kind: 'learn-request', fromSlot: 1, bytesMax: 9 } as const;
  expect(filterByKind(sentMessagesOf(hear(3, asked), 3), 'learn-reply')).toHaveLength(1);
  const refused = hear(3, { kind: 'read-request', number: 4 });
  expect(filterByKind(sentMessagesOf(refused, 3), 'read-reply')).toMatchObject([
    { slot: undefined },
  ]);
  expect(hear(1, phase1a(ballot(9, 1, 2)))).toEqual([]);
  expect(filterByKind(sentMessagesOf(hear(1, phase2a(ballot(0, 1), 2, 'x'))), 'nack')).toEqual([]);
});

test('what arrives late, or for nobody, changes nothing', () => {
  // Answers to a ballot that is over, promises beyond the quorum, a heartbeat of its own ballot.
  const { r, hear } = createLeader();
  const view = r.view;
  hear(2, phase2b(ballot(0, 1), 9));
  hear(3, phase1b(firstBallot));
  hear(3, { kind: 'pre-vote-granted', ballot: firstBallot });
  hear(1, phase2a(firstBallot, 1, 'own'));
  expect(r.view).toMatchObject({ role: 'phase2', ballot: firstBallot, leader: view.leader });
  const follower = createReplica(2);
  expect(follower.hear(1, phase1b(firstBallot))).toEqual([]);
  expect(follower.hear(1, phase2b(firstBallot, 1))).toEqual([]);
  expect(
    follower.hear(1, { kind: 'nack', ballot: ballot(0, 0, 1), promised: firstBallot }),
  ).toEqual([]);
});

test('a deposed leader is told so, whatever it sends', () => {
  const { hear } = createReplica(2, { promised: ballot(5, 3) });
  for (const message of [
    phase1a(firstBallot),
    phase2a(firstBallot, 1, 'x'),
    heartbeat(firstBallot),
  ]) {
    const effects = hear(1, message);
    expect(recordsOf(effects)).toEqual([]);
    expect(sentMessagesOf(effects, 1)).toEqual([
      { kind: 'nack', ballot: firstBallot, promised: ballot(5, 3) },
    ]);
  }
});

test('after its stop it refuses nobody: its configuration is over', () => {
  const { step, hear } = createReplica(2, { promised: ballot(5, 3) });
  hear(1, { ...learnReply(1, []), values: [stop], decidedThrough: 1 });
  expect(hear(1, heartbeat(firstBallot))).toEqual([]);
  expect(hear(3, heartbeat(ballot(5, 3), { decidedThrough: 9 }))).toMatchObject([
    { kind: 'following', leader: 3 },
  ]);
  expect(sentMessagesOf(step({ kind: 'tick' }, 9_000))).toEqual([]);
});

test('a repeated 1a of its leader does not make it forget the leader', () => {
  // Only a ballot that it has not followed yet leaves it without one.
  const { r, hear } = createReplica(2);
  hear(1, phase1a(firstBallot));
  expect(r.view.leader).toBeUndefined();
  hear(1, heartbeat(firstBallot));
  expect(hear(1, phase1a(firstBallot))).not.toContainEqual({
    kind: 'following',
    leader: undefined,
  });
  expect(r.view.leader).toMatchObject({ id: 1 });
  hear(3, phase1a(ballot(2, 3)));
  expect(r.view.leader).toBeUndefined();
});

test('a reply that fills nothing is not followed by the next request at once', () => {
  // It answered what was asked, and what it holds is known by now.
  const { step, hear } = createReplica(2);
  hear(1, heartbeat(firstBallot, { base: 9, decidedThrough: 8 }));
  step({ kind: 'tick' }, 0);
  step({ kind: 'tick' }, 30);
  hear(3, learnReply(1, ['a'], { decidedThrough: 8 }), 31);
  expect(sentMessagesOf(hear(1, learnReply(1, ['a'], { decidedThrough: 8 }), 32))).toEqual([]);
});

test('a leader asks for what lies below its base, and not for its own proposals', () => {
  // Those become decided by counting votes.
  const low = createLeader({}, 5);
  low.step({ kind: 'tick' }, 10);
  expect(
    filterByKind(sentMessagesOf(low.step({ kind: 'tick' }, 40)), 'learn-request'),
  ).toMatchObject([{ fromSlot: 1 }]);
  const up = createLeader();
  up.step({ kind: 'propose', value: batch('x') });
  up.hear(3, learnReply(1, [], { decidedThrough: 9 }));
  up.step({ kind: 'tick' }, 10);
  expect(filterByKind(sentMessagesOf(up.step({ kind: 'tick' }, 40)), 'learn-request')).toEqual([]);
});

test('a nack to whoever neither leads nor stands changes nothing', () => {
  const { r, hear } = createReplica();
  expect(hear(2, { kind: 'nack', ballot: ballot(0, 0, 0), promised: firstBallot })).toEqual([]);
  hear(2, { kind: 'nack', ballot: ballot(1, 1), promised: ballot(4, 2) });
  expect(r.view.role).toBe('follower');
});

test('a member stands when its leader gives up its place, and for nobody else (L3, L4)', () => {
  const follower = createReplica(2);
  follower.hear(1, heartbeat(firstBallot));
  for (const late of [ballot(0, 1), ballot(2, 3)]) {
    follower.hear(late.proposer, { kind: 'timeout-now', ballot: late });
    expect(follower.r.view.role).toBe('follower');
  }
  follower.step({ kind: 'storage', isDiskFull: true });
  follower.hear(1, { kind: 'timeout-now', ballot: firstBallot });
  expect(follower.r.view.role).toBe('follower');
  follower.step({ kind: 'storage', isDiskFull: false });
  follower.hear(1, { kind: 'timeout-now', ballot: firstBallot });
  expect(follower.r.view.role).toBe('phase1');
});

test('a full member says so, and a full leader takes nothing (S5)', () => {
  const follower = createReplica(2);
  follower.step({ kind: 'storage', isDiskFull: true });
  const answers = filterByKind(
    sentMessagesOf(follower.hear(1, heartbeat(firstBallot)), 1),
    'heartbeat-reply',
  );
  expect(answers).toMatchObject([{ isDiskFull: true }]);

  const leading = createLeader();
  expect(leading.r.view.freeSlots).toBeGreaterThan(0);
  leading.step({ kind: 'storage', isDiskFull: true });
  expect(leading.r.view.freeSlots).toBe(0);
});

test('a leader that has offered its place does not stand against whoever took it (L3)', () => {
  const b = createLeader();
  b.hear(2, { kind: '2b', ballot: firstBallot, through: 0, payload: 0n });
  replyToHeartbeats(b.hear, b.step({ kind: 'tick' }, 100), 100);
  b.step({ kind: 'storage', isDiskFull: true }, 100);
  const offers = filterByKind(sentMessagesOf(b.step({ kind: 'tick' }, 110), 2), 'timeout-now');
  expect(offers).toHaveLength(1);
  b.hear(2, { kind: 'nack', ballot: firstBallot, promised: ballot(2, 2) }, 120);
  expect(b.r.view.role).toBe('follower');
});
