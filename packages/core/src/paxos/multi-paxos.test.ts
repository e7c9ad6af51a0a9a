/** Tests how `MultiPaxos` handles elections, learning, reads and snapshots. */
import { expect, test } from 'vitest';
import type { Input } from './input.ts';
import type { Message } from './messages.ts';
import {
  violationsOf,
  ballot,
  batch,
  executedOf,
  group,
  heartbeat,
  durableMessagesOf,
  learnReply,
  filterByKind,
  phase1a,
  phase2a,
  phase2b,
  recordsOf,
  sentMessagesOf,
  stop,
} from '../../test/paxos/fixture.ts';
import {
  replyToHeartbeats,
  createLeader,
  firstBallot,
  createReplica,
} from '../../test/paxos/replica-fixture.ts';

test('starts as a follower without a leader and rejects proposals', () => {
  const { paxos, step } = createReplica();
  expect(paxos.view).toMatchObject({ role: 'follower', isVoter: true, freeSlots: 0, firstSlot: 1 });
  const effects = step({ kind: 'propose', value: batch('x') });
  expect(effects).toEqual([{ kind: 'reject', value: batch('x'), leader: undefined }]);
});

test('restores its promise, votes and decisions after a restart', () => {
  // Votes of an earlier configuration are void (R1).
  const vote = (configuration: number) => ({
    ballot: ballot(3, 2, configuration),
    value: batch('v'),
  });
  const { paxos, receive } = createReplica(2, {
    promised: ballot(4, 3),
    votes: new Map([
      [6, vote(1)],
      [7, vote(0)],
    ]),
    decided: new Map([[8, batch('d')]]),
    firstSlot: 3,
    decidedThrough: 5,
  });
  expect(paxos.view).toMatchObject({ promised: ballot(4, 3), firstSlot: 3, executedThrough: 5 });
  const [promise] = filterByKind(durableMessagesOf(receive(1, phase1a(ballot(5, 1)))), '1b');
  expect(promise?.reports.map((x) => [x.slot, x.state])).toEqual([
    [6, 'voted'],
    [8, 'decided'],
  ]);
});

test('campaigns in a ballot above every ballot it has seen', () => {
  const { paxos, step, receive } = createReplica();
  receive(2, heartbeat(ballot(6, 2)));
  step({ kind: 'campaign' });
  expect(paxos.view.ballot).toEqual(ballot(7, 1));
  expect(createReplica(1, { promised: ballot(9, 2) }).paxos.view.ballot).toMatchObject({
    round: 0,
  });
});

test('campaigns only after a quorum grants its pre-vote', () => {
  const { paxos, step, receive } = createReplica();
  expect(step({ kind: 'tick' }, 299)).toEqual([]);
  const requested = step({ kind: 'tick' }, 600);
  expect(filterByKind(sentMessagesOf(requested), 'pre-vote')).toHaveLength(2);
  expect(paxos.view.role).toBe('pre-candidate');
  expect(recordsOf(requested)).toEqual([]);
  const campaigned = receive(2, { kind: 'pre-vote-granted', ballot: ballot(0, 1) }, 601);
  expect(recordsOf(campaigned)).toEqual([{ kind: 'promise', ballot: firstBallot }]);
  expect(paxos.view.role).toBe('phase1');
  expect(receive(3, { kind: 'pre-vote-granted', ballot: ballot(0, 1) }, 602)).toEqual([]);
});

test('needs no pre-vote from others in a group of one', () => {
  const { paxos, step } = createReplica(1, {}, {}, 1);
  step({ kind: 'tick' }, 600);
  expect(paxos.view.role).toBe('phase1');
});

test('needs pre-votes from two distinct peers in a group of five', () => {
  const { paxos, step, receive } = createReplica(1, {}, {}, 5);
  step({ kind: 'tick' }, 600);
  for (let i = 0; i < 3; i += 1)
    receive(2, { kind: 'pre-vote-granted', ballot: ballot(0, 1) }, 601);
  expect(paxos.view.role).toBe('pre-candidate');
  receive(3, { kind: 'pre-vote-granted', ballot: ballot(0, 1) }, 601);
  expect(paxos.view.role).toBe('phase1');
});

test('a candidate yields to a higher ballot but not to a lower one', () => {
  const { paxos, step, receive } = createReplica();
  step({ kind: 'campaign' });
  expect(filterByKind(sentMessagesOf(receive(3, heartbeat(ballot(0, 3)))), 'nack')).toHaveLength(1);
  expect(paxos.view.role).toBe('phase1');
  receive(2, phase2a(ballot(2, 2), 1, 'x'));
  expect(paxos.view.role).toBe('follower');
  step({ kind: 'campaign' });
  receive(2, phase1a(ballot(9, 2)));
  expect(paxos.view.role).toBe('follower');
});

test('a rejected candidate retries soon, above the ballot in the nack', () => {
  const { paxos, step, receive } = createReplica();
  step({ kind: 'campaign' });
  receive(2, { kind: 'nack', ballot: firstBallot, promised: ballot(5, 2) });
  expect(paxos.view.role).toBe('follower');
  expect(filterByKind(sentMessagesOf(step({ kind: 'tick' }, 50)), 'pre-vote')).toHaveLength(2);
  receive(3, { kind: 'pre-vote-granted', ballot: ballot(5, 1) }, 51);
  expect(paxos.view.ballot).toEqual(ballot(6, 1));
  receive(3, { kind: 'nack', ballot: firstBallot, promised: ballot(5, 2) }, 52);
  expect(paxos.view.role).toBe('phase1');
});

test('an unanswered candidate retries only after its own promise is durable', () => {
  // Retrying earlier would make its 1a messages stale before they are sent.
  const { paxos, step, receive } = createReplica();
  const effects = step({ kind: 'campaign' });
  step({ kind: 'tick' }, 650);
  expect(paxos.view.role).toBe('phase1');
  for (const own of durableMessagesOf(effects, 1)) receive(1, own, 650);
  step({ kind: 'tick' }, 1_250);
  expect(paxos.view.role).toBe('pre-candidate');
});

test('ignores a pre-vote grant for another round', () => {
  const { paxos, step, receive } = createReplica();
  step({ kind: 'tick' }, 600);
  receive(2, { kind: 'pre-vote-granted', ballot: ballot(7, 1) }, 601);
  expect(paxos.view.role).toBe('pre-candidate');
});

test('reports a violation for a conflicting decided value and retains the first', () => {
  const { paxos, receive } = createReplica(2);
  receive(1, learnReply(1, ['a']));
  receive(1, learnReply(3, ['c']));
  for (const [slot, text] of [
    [1, 'x'],
    [3, 'y'],
  ] as const) {
    expect(violationsOf(receive(3, learnReply(slot, [text])))).toHaveLength(1);
  }
  expect(paxos.learner.decidedValue(3)).toEqual(batch('c'));
});

test('sends no request for a cancelled read', () => {
  const { step, receive } = createReplica(2);
  step({ kind: 'read', read: 4 });
  step({ kind: 'cancel-read', read: 4 });
  expect(filterByKind(sentMessagesOf(receive(1, heartbeat(firstBallot))), 'read-request')).toEqual(
    [],
  );
});

test('an older heartbeat does not replace a newer leader', () => {
  const { paxos, receive } = createReplica(2);
  receive(3, heartbeat(ballot(5, 3)));
  expect(receive(3, heartbeat(ballot(6, 3)))).not.toContainEqual({ kind: 'following', leader: 3 });
  receive(1, heartbeat(ballot(4, 1)));
  expect(paxos.view.leader).toMatchObject({ id: 3, ballot: ballot(6, 3) });
});

test('ignores a heartbeat or 1a from itself', () => {
  const { paxos, receive } = createLeader();
  receive(1, heartbeat(firstBallot));
  receive(1, phase1a(ballot(3, 1)));
  expect(paxos.view.role).toBe('phase2');
});

test('a leader campaigns again when learning stalls', () => {
  const { paxos, step, receive } = createLeader({}, 5);
  for (let ms = 100; ms <= 2_000; ms += 100)
    replyToHeartbeats(receive, step({ kind: 'tick' }, ms), ms);
  expect(paxos.view.ballot).toEqual(firstBallot);
  step({ kind: 'tick' }, 2_010);
  expect(paxos.view).toMatchObject({ role: 'phase1', ballot: ballot(2, 1) });
});

test('a leader sends `decided` only to a follower whose subscription has not expired', () => {
  const { paxos, step, receive } = createLeader();
  let slot = 0;
  /** Decides a slot, and returns the followers that get a notice at the end of the turn. */
  const decide = (nowMs: number): number[] => {
    const effects = step({ kind: 'propose', value: batch('x') }, nowMs);
    for (const own of durableMessagesOf(effects, 1)) receive(1, own, nowMs);
    expect(executedOf(receive(2, phase2b(firstBallot, (slot += 1)), nowMs))).toEqual(['x']);
    const { needsTurnEnd } = paxos.view;
    const sent = step({ kind: 'turn-end' }, nowMs);
    expect([needsTurnEnd, paxos.view.needsTurnEnd]).toEqual([sent.length > 0, false]);
    return [2, 3].filter((to) => filterByKind(sentMessagesOf(sent, to), 'decided').length > 0);
  };
  expect(decide(0)).toEqual([]);
  receive(3, { kind: 'subscribe' }, 0);
  for (let ms = 100; ms <= 1_000; ms += 100) {
    expect(decide(ms)).toEqual([3]);
    replyToHeartbeats(receive, step({ kind: 'tick' }, ms), ms);
  }
  expect(decide(1_000)).toEqual([]);
});

test('a leader sends one 2a object to all followers, so that it is encoded once', () => {
  const effects = createLeader().step({ kind: 'propose', value: batch('x') });
  const [first, second] = [2, 3].map((to) => sentMessagesOf(effects, to)[0]);
  expect(first).toMatchObject({ kind: '2a', slot: 1 });
  expect(second).toBe(first);
});

test('requests more values immediately after a useful learn-reply', () => {
  // Catch-up is limited by round trips, not by the tick interval.
  const { step, receive } = createReplica(2);
  receive(1, heartbeat(firstBallot, { base: 9, decidedThrough: 8 }));
  step({ kind: 'tick' }, 0);
  const requested = filterByKind(sentMessagesOf(step({ kind: 'tick' }, 30), 1), 'learn-request');
  expect(requested).toMatchObject([{ fromSlot: 1 }]);
  const reply = learnReply(1, ['a', 'b'], { decidedThrough: 8 });
  const effects = receive(1, reply, 31);
  expect(executedOf(effects)).toEqual(['a', 'b']);
  expect(filterByKind(sentMessagesOf(effects, 1), 'learn-request')).toMatchObject([
    { fromSlot: 3 },
  ]);
  expect(recordsOf(effects).filter((x) => x.kind === 'decided')).toHaveLength(2);
  expect(sentMessagesOf(receive(1, reply, 32))).toEqual([]);
});

test('ignores learned values that are too far ahead', () => {
  // They would stay in memory until all earlier slots arrive.
  const { paxos, receive } = createReplica(2, {}, { limits: { voteAheadSlotsMax: 4 } });
  receive(1, learnReply(4, ['d', 'e']));
  expect([...paxos.learner.undispatched.keys()]).toEqual([4]);
});

test('a leader steps down when it learns a conflicting value', () => {
  // The value proves that there is a leader with a higher ballot.
  const { paxos, step, receive } = createLeader();
  step({ kind: 'propose', value: batch('mine') });
  expect(executedOf(receive(2, learnReply(1, ['theirs'])))).toEqual(['theirs']);
  expect(paxos.view.role).toBe('follower');
});

test('a leader steps down when it dispatches its stop', () => {
  const { paxos, step, receive } = createLeader();
  const effects = step({ kind: 'propose', value: stop });
  for (const own of durableMessagesOf(effects, 1)) receive(1, own);
  expect(receive(3, phase2b(firstBallot, 1))).toContainEqual({ kind: 'stopped', slot: 1 });
  expect(paxos.view).toMatchObject({ role: 'follower', freeSlots: 0 });
  expect(step({ kind: 'tick' }, 5_000)).not.toContainEqual({
    kind: 'leading',
    ballot: firstBallot,
  });
});

test('routes reads to the leader', () => {
  const follower = createReplica(2);
  follower.receive(1, heartbeat(firstBallot));
  const sent = sentMessagesOf(follower.step({ kind: 'read', read: 4 }), 1);
  const [request] = filterByKind(sent, 'read-request');
  const number = request?.number ?? -1;
  const reply: Message = { kind: 'read-reply', number, slot: 0 };
  expect(follower.receive(1, reply)).toEqual([{ kind: 'read-ready', read: 4 }]);

  const { step, receive } = createLeader();
  const requested = step({ kind: 'read', read: 5 });
  expect(replyToHeartbeats(receive, requested)).toContainEqual({ kind: 'read-ready', read: 5 });
});

test('does not complete a cancelled read', () => {
  const { step, receive } = createReplica(2);
  for (const read of [4, 5, 6]) step({ kind: 'read', read });
  step({ kind: 'cancel-read', read: 4 });
  const [request] = filterByKind(
    sentMessagesOf(receive(1, heartbeat(firstBallot)), 1),
    'read-request',
  );
  step({ kind: 'cancel-read', read: 5 });
  const reply: Message = { kind: 'read-reply', number: request?.number ?? -1, slot: 1 };
  receive(1, reply);
  step({ kind: 'cancel-read', read: 6 });
  const effects = [...receive(1, learnReply(1, ['a'])), ...step({ kind: 'executed', through: 1 })];
  expect(effects.filter((e) => e.kind === 'read-ready')).toEqual([]);
});

test('skips ahead to an installed snapshot', () => {
  const { paxos, step } = createReplica(2);
  expect(step({ kind: 'snapshot-installed', slot: 7, membership: group(3) })).toEqual([
    { kind: 'installed', slot: 7 },
    // The log may have gaps before the snapshot.
    { kind: 'truncate-log', before: 8 },
  ]);
  expect(step({ kind: 'snapshot-installed', slot: 3, membership: group(3) })).toEqual([]);
  expect(paxos.view).toMatchObject({ firstSlot: 8, dispatchedThrough: 7, executedThrough: 7 });
});

test('truncates only executed slots', () => {
  const { step, receive, paxos } = createReplica(2);
  receive(1, learnReply(1, ['a', 'b']));
  expect(step({ kind: 'truncate', before: 2 })).toEqual([]);
  step({ kind: 'executed', through: 2 });
  expect(step({ kind: 'truncate', before: 3 })).toEqual([{ kind: 'truncate-log', before: 3 }]);
  expect(step({ kind: 'truncate', before: 3 })).toEqual([]);
  expect(paxos.view.firstSlot).toBe(3);
});

test('discards a lost vote from an earlier configuration', () => {
  // Votes belong to one configuration (R1), and those after its stop are void. A member that
  // reported this one would never count toward a quorum for that slot.
  const { receive } = createReplica(2, { lost: new Map([[4, ballot(3, 2, 0)]]) });
  const [promise] = filterByKind(durableMessagesOf(receive(1, phase1a(ballot(5, 1)))), '1b');
  expect(promise?.reports).toEqual([]);
});

test('a non-voter learns the leader from hints', () => {
  const hint = (round: number, id: number): Input => {
    return { kind: 'decided-hint', from: 2, through: 4, leader: { id, ballot: ballot(round, id) } };
  };
  // Replica 7 is not a member, so it receives no heartbeats.
  const { paxos, step } = createReplica(7);
  expect(step({ kind: 'decided-hint', from: 2, through: 4, leader: undefined })).toEqual([]);
  expect(step(hint(5, 3))).toContainEqual({ kind: 'following', leader: 3 });
  expect(step(hint(4, 2))).toEqual([]);
  expect(paxos.view.leader).toEqual({ id: 3, ballot: ballot(5, 3) });
  // A voter trusts only the leader's own messages.
  const voter = createReplica();
  voter.step(hint(5, 3));
  expect(voter.paxos.view.leader).toBeUndefined();
});

test('a new voter does not vote before its rollback check passes (S2a)', () => {
  const { paxos, step, receive } = createReplica(2, { isAwaitingRollbackCheck: true });
  expect(paxos.view.isVoter).toBe(false);
  expect(receive(1, phase1a(firstBallot))).toEqual([]);
  expect(step({ kind: 'campaign' })).toEqual([]);
  step({ kind: 'rollback-check-passed' });
  expect(paxos.view.isVoter).toBe(true);
  expect(filterByKind(durableMessagesOf(receive(1, phase1a(firstBallot))), '1b')).toHaveLength(1);
  const observer = createReplica(7, { isAwaitingRollbackCheck: true });
  observer.step({ kind: 'rollback-check-passed' });
  expect(observer.paxos.view.isVoter).toBe(false);
});

test('ignores inputs meant for other configurations or for wrappers', () => {
  const { step } = createReplica();
  const origin = { from: 2, store: '2', configuration: 2, fingerprint: 0 };
  const message = phase1a(ballot(1, 2, 2));
  expect(step({ kind: 'cross-config-message', ...origin, message })).toEqual([]);
  expect(step({ kind: 'change-message', from: 2, message: {} })).toEqual([]);
  expect(step({ kind: 'snapshot-response', response: {} })).toEqual([]);
  expect(step({ kind: 'connection', peer: 2, up: true })).toEqual([]);
});
