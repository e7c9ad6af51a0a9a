/** Tests how `MultiPaxos` responds to each kind of message in each role. */
import { expect, test } from 'vitest';
import { emptyRestoredState } from '@rsl/fixtures/core/empty-restored-state.ts';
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

test('a store outside the configuration learns values but takes no part in voting', () => {
  // It does not promise, vote, campaign or reply to heartbeats (S2).
  const settings = { ...settingsOf(2), store: 'ffffffffffffffff' };
  const paxos = new MultiPaxos(group(3), emptyRestoredState, settings, 0);
  const receive = (message: Message) => paxos.step({ kind: 'message', from: 1, message }, 0);
  for (const message of [
    phase1a(firstBallot),
    phase2a(firstBallot, 1, 'x'),
    { kind: 'pre-vote', ballot: firstBallot } as const,
  ]) {
    expect(receive(message)).toEqual([]);
  }
  expect(receive(heartbeat(firstBallot, { decidedThrough: 1 }))).toEqual([
    { kind: 'following', leader: 1 },
  ]);
  expect(paxos.step({ kind: 'campaign' }, 0)).toEqual([]);
  expect(paxos.step({ kind: 'tick' }, 5_000)).toEqual([]);
  expect(sentMessagesOf(paxos.step({ kind: 'tick' }, 5_025))).toMatchObject([
    { kind: 'learn-request' },
  ]);
  expect(executedOf(receive(learnReply(1, ['x'])))).toEqual(['x']);
});

test('refuses pre-votes while it has a live leader or is one', () => {
  const preVote = { kind: 'pre-vote', ballot: ballot(0, 3) } as const;
  const follower = createReplica(2);
  expect(
    filterByKind(sentMessagesOf(follower.receive(3, preVote), 3), 'pre-vote-granted'),
  ).toHaveLength(1);
  follower.receive(1, heartbeat(firstBallot));
  expect(sentMessagesOf(follower.receive(3, preVote, 299))).toEqual([]);
  expect(
    filterByKind(sentMessagesOf(follower.receive(1, preVote, 299), 1), 'pre-vote-granted'),
  ).toHaveLength(1);
  expect(
    filterByKind(sentMessagesOf(follower.receive(3, preVote, 300), 3), 'pre-vote-granted'),
  ).toHaveLength(1);

  const leader = createLeader();
  expect(sentMessagesOf(leader.receive(3, preVote, 299))).toEqual([]);
  expect(
    filterByKind(sentMessagesOf(leader.receive(3, preVote, 300), 3), 'pre-vote-granted'),
  ).toHaveLength(1);
});

test('on a nack, a leader campaigns again if it has a quorum and otherwise steps down', () => {
  const nack: Message = { kind: 'nack', ballot: firstBallot, promised: ballot(5, 3) };
  const alive = createLeader();
  alive.receive(3, nack, 299);
  expect(alive.paxos.view).toMatchObject({ role: 'phase1', ballot: ballot(6, 1) });
  const isolated = createLeader();
  isolated.receive(3, nack, 300);
  expect(isolated.paxos.view.role).toBe('follower');
  isolated.receive(3, nack, 301);
  expect(isolated.paxos.view.role).toBe('follower');
});

test('a leader without a quorum steps down and reports it', () => {
  const { paxos, step } = createLeader();
  step({ kind: 'tick' }, 300);
  expect(paxos.view.role).toBe('phase2');
  expect(step({ kind: 'tick' }, 451)).toContainEqual({ kind: 'following', leader: undefined });
  expect(paxos.view.role).toBe('follower');
});

test.each([
  { executedAtMs: 0, stepsDownAtMs: 450 },
  { executedAtMs: 200, stepsDownAtMs: 800 },
  { executedAtMs: 600, stepsDownAtMs: 1_500 },
])('a leader waits for its followers to execute a slot of $executedAtMs ms (L2)', (times) => {
  const { paxos, receive, step } = createLeader();
  step({ kind: 'propose', value: batch('x'), isLast: false });
  receive(1, phase2b(firstBallot, 1));
  expect(executedOf(receive(2, phase2b(firstBallot, 1)))).toEqual(['x']);
  step({ kind: 'executed', through: 1 }, times.executedAtMs);
  step({ kind: 'tick' }, times.stepsDownAtMs - 1);
  expect(paxos.view.role).toBe('phase2');
  step({ kind: 'tick' }, times.stepsDownAtMs);
  expect(paxos.view.role).toBe('follower');
});

test('ignores a decided message below the promised ballot', () => {
  const { receive } = createReplica(2);
  receive(1, phase2a(firstBallot, 1, 'x'));
  receive(3, phase1a(ballot(2, 3)));
  const announcement = {
    kind: 'decided',
    ballot: firstBallot,
    base: 1,
    decidedThrough: 1,
  } as const;
  expect(receive(1, announcement)).toEqual([]);
  const other = createReplica(2);
  other.receive(1, phase2a(firstBallot, 1, 'x'));
  expect(executedOf(other.receive(1, announcement))).toEqual(['x']);
});

test('answers requests and ignores messages from other configurations', () => {
  const { receive } = createReplica(2);
  receive(1, learnReply(1, ['a']));
  const request = { kind: 'learn-request', fromSlot: 1, bytesMax: 9 } as const;
  expect(filterByKind(sentMessagesOf(receive(3, request), 3), 'learn-reply')).toHaveLength(1);
  const refused = receive(3, { kind: 'read-request', number: 4 });
  expect(filterByKind(sentMessagesOf(refused, 3), 'read-reply')).toMatchObject([
    { slot: undefined },
  ]);
  expect(receive(1, phase1a(ballot(9, 1, 2)))).toEqual([]);
  expect(filterByKind(sentMessagesOf(receive(1, phase2a(ballot(0, 1), 2, 'x'))), 'nack')).toEqual(
    [],
  );
});

test('ignores stale and misdirected messages', () => {
  // A 2b of an old ballot, a surplus promise and pre-vote, and a 2a from the leader itself.
  const { paxos, receive } = createLeader();
  const view = paxos.view;
  receive(2, phase2b(ballot(0, 1), 9));
  receive(3, phase1b(firstBallot));
  receive(3, { kind: 'pre-vote-granted', ballot: firstBallot });
  receive(1, phase2a(firstBallot, 1, 'own'));
  expect(paxos.view).toMatchObject({ role: 'phase2', ballot: firstBallot, leader: view.leader });
  const follower = createReplica(2);
  expect(follower.receive(1, phase1b(firstBallot))).toEqual([]);
  expect(follower.receive(1, phase2b(firstBallot, 1))).toEqual([]);
  expect(
    follower.receive(1, { kind: 'nack', ballot: ballot(0, 0, 1), promised: firstBallot }),
  ).toEqual([]);
});

test('responds to any message from a deposed leader with a nack', () => {
  const { receive } = createReplica(2, { promised: ballot(5, 3) });
  for (const message of [
    phase1a(firstBallot),
    phase2a(firstBallot, 1, 'x'),
    heartbeat(firstBallot),
  ]) {
    const effects = receive(1, message);
    expect(recordsOf(effects)).toEqual([]);
    expect(sentMessagesOf(effects, 1)).toEqual([
      { kind: 'nack', ballot: firstBallot, promised: ballot(5, 3) },
    ]);
  }
});

test('sends no nacks after its configuration has stopped', () => {
  const { step, receive } = createReplica(2, { promised: ballot(5, 3) });
  receive(1, { ...learnReply(1, []), values: [stop], decidedThrough: 1 });
  expect(receive(1, heartbeat(firstBallot))).toEqual([]);
  expect(receive(3, heartbeat(ballot(5, 3), { decidedThrough: 9 }))).toMatchObject([
    { kind: 'following', leader: 3 },
  ]);
  expect(sentMessagesOf(step({ kind: 'tick' }, 9_000))).toEqual([]);
});

test('retains its leader after a repeated 1a from that leader', () => {
  // Only a 1a for a new ballot clears the leader.
  const { paxos, receive } = createReplica(2);
  receive(1, phase1a(firstBallot));
  expect(paxos.view.leader).toBeUndefined();
  receive(1, heartbeat(firstBallot));
  expect(receive(1, phase1a(firstBallot))).not.toContainEqual({
    kind: 'following',
    leader: undefined,
  });
  expect(paxos.view.leader).toMatchObject({ id: 1 });
  receive(3, phase1a(ballot(2, 3)));
  expect(paxos.view.leader).toBeUndefined();
});

test('does not request more immediately after a learn-reply with nothing new', () => {
  // The reply matches the request, but its value has already arrived from another replica.
  const { step, receive } = createReplica(2);
  receive(1, heartbeat(firstBallot, { base: 9, decidedThrough: 8 }));
  step({ kind: 'tick' }, 0);
  step({ kind: 'tick' }, 30);
  receive(3, learnReply(1, ['a'], { decidedThrough: 8 }), 31);
  expect(sentMessagesOf(receive(1, learnReply(1, ['a'], { decidedThrough: 8 }), 32))).toEqual([]);
});

test('a leader requests the slots below its base, but not its own proposals', () => {
  // It decides its own proposals by counting votes.
  const lagging = createLeader({}, 5);
  lagging.step({ kind: 'tick' }, 10);
  expect(
    filterByKind(sentMessagesOf(lagging.step({ kind: 'tick' }, 40)), 'learn-request'),
  ).toMatchObject([{ fromSlot: 1 }]);
  const current = createLeader();
  current.step({ kind: 'propose', value: batch('x') });
  current.receive(3, learnReply(1, [], { decidedThrough: 9 }));
  current.step({ kind: 'tick' }, 10);
  expect(filterByKind(sentMessagesOf(current.step({ kind: 'tick' }, 40)), 'learn-request')).toEqual(
    [],
  );
});

test('a follower ignores a nack', () => {
  const { paxos, receive } = createReplica();
  expect(receive(2, { kind: 'nack', ballot: ballot(0, 0, 0), promised: firstBallot })).toEqual([]);
  receive(2, { kind: 'nack', ballot: ballot(1, 1), promised: ballot(4, 2) });
  expect(paxos.view.role).toBe('follower');
});

test('campaigns on timeout-now only from its leader, and not with a full disk (L3, L4)', () => {
  const follower = createReplica(2);
  follower.receive(1, heartbeat(firstBallot));
  for (const stale of [ballot(0, 1), ballot(2, 3)]) {
    follower.receive(stale.proposer, { kind: 'timeout-now', ballot: stale });
    expect(follower.paxos.view.role).toBe('follower');
  }
  follower.step({ kind: 'storage', isDiskFull: true });
  follower.receive(1, { kind: 'timeout-now', ballot: firstBallot });
  expect(follower.paxos.view.role).toBe('follower');
  follower.step({ kind: 'storage', isDiskFull: false });
  follower.receive(1, { kind: 'timeout-now', ballot: firstBallot });
  expect(follower.paxos.view.role).toBe('phase1');
});

test('a follower reports a full disk, and a leader with one accepts no proposals (S5)', () => {
  const follower = createReplica(2);
  follower.step({ kind: 'storage', isDiskFull: true });
  const replies = filterByKind(
    sentMessagesOf(follower.receive(1, heartbeat(firstBallot)), 1),
    'heartbeat-reply',
  );
  expect(replies).toMatchObject([{ isDiskFull: true }]);

  const leader = createLeader();
  expect(leader.paxos.view.freeSlots).toBeGreaterThan(0);
  leader.step({ kind: 'storage', isDiskFull: true });
  expect(leader.paxos.view.freeSlots).toBe(0);
});

test('a leader does not campaign against the target of its transfer (L3)', () => {
  const leader = createLeader();
  leader.receive(2, { kind: '2b', ballot: firstBallot, through: 0, payload: 0n });
  replyToHeartbeats(leader.receive, leader.step({ kind: 'tick' }, 100), 100);
  leader.step({ kind: 'storage', isDiskFull: true }, 100);
  const effects = replyToHeartbeats(leader.receive, leader.step({ kind: 'tick' }, 110), 110);
  const transfers = filterByKind(sentMessagesOf(effects, 2), 'timeout-now');
  expect(transfers).toHaveLength(1);
  leader.receive(2, { kind: 'nack', ballot: firstBallot, promised: ballot(2, 2) }, 120);
  expect(leader.paxos.view).toMatchObject({ role: 'phase2', ballot: firstBallot });
});
