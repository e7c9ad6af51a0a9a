/** Tests when a replica is idle, and how it behaves after waking. */
import { expect, test } from 'vitest';
import {
  ballot,
  batch,
  heartbeat,
  durableMessagesOf,
  learnReply,
  filterByKind,
  phase2a,
  phase2b,
  sentMessagesOf,
  stop,
} from '../../test/paxos/fixture.ts';
import {
  replyToHeartbeats,
  createLeader,
  firstBallot,
  createReplica,
} from '../../test/paxos/replica-fixture.ts';

/** Longer than any election timeout, so all earlier contact has expired. */
const longMs = 60_000;
/** After this long, a decision is recorded in the log immediately. */
const recordMs = 500;

/** Creates leader 1, which has proposed `x` and has no work left. */
function createIdleLeader() {
  const leader = createLeader();
  const effects = leader.step({ kind: 'propose', value: batch('x') });
  for (const own of durableMessagesOf(effects, 1)) leader.receive(1, own);
  leader.receive(2, phase2b(firstBallot, 1), recordMs);
  leader.step({ kind: 'executed', through: 1 });
  return leader;
}

test('a leader is idle once its proposals are decided, executed and recorded', () => {
  const leader = createLeader();
  expect(leader.paxos.isIdle).toBe(true);
  const effects = leader.step({ kind: 'propose', value: batch('x') });
  expect(leader.paxos.isIdle).toBe(false);
  leader.receive(2, phase2b(firstBallot, 1));
  expect(leader.paxos.isIdle).toBe(false);
  // The followers alone are a quorum, but the leader's own vote is not durable yet.
  leader.receive(3, phase2b(firstBallot, 1), recordMs);
  expect(leader.paxos.view.dispatchedThrough).toBe(1);
  leader.step({ kind: 'executed', through: 1 });
  expect(leader.paxos.isIdle).toBe(false);
  for (const own of durableMessagesOf(effects, 1)) leader.receive(1, own);
  expect(leader.paxos.isIdle).toBe(true);
});

test('a leader is not idle while a slot is undecided or its decision is unrecorded', () => {
  const leader = createLeader();
  const effects = leader.step({ kind: 'propose', value: batch('x') });
  for (const own of durableMessagesOf(effects, 1)) leader.receive(1, own);
  expect(leader.paxos.isIdle).toBe(false);
  leader.receive(2, phase2b(firstBallot, 1));
  leader.step({ kind: 'executed', through: 1 });
  expect(leader.paxos.isIdle).toBe(false);
  replyToHeartbeats(leader.receive, leader.step({ kind: 'tick' }, 290), 300);
  leader.step({ kind: 'tick' }, recordMs);
  expect(leader.paxos.isIdle).toBe(true);
});

test('a leader is not idle until it has answered a read request', () => {
  const leader = createIdleLeader();
  expect(leader.paxos.isIdle).toBe(true);
  const effects = leader.receive(3, { kind: 'read-request', number: 7 });
  expect(leader.paxos.isIdle).toBe(false);
  replyToHeartbeats(leader.receive, effects);
  expect(leader.paxos.isIdle).toBe(true);
});

test('a follower with a pending read is not idle', () => {
  const { paxos, step, receive } = createReplica(2);
  receive(1, heartbeat(firstBallot));
  expect(paxos.isIdle).toBe(true);
  step({ kind: 'read', read: 5 });
  expect(paxos.isIdle).toBe(false);
  step({ kind: 'cancel-read', read: 5 });
  // The request stays in flight until it times out.
  expect(paxos.isIdle).toBe(false);
  receive(1, heartbeat(firstBallot), 1_000);
  expect(paxos.isIdle).toBe(true);
});

test('a leader is not idle after proposing a stop or with a full disk', () => {
  const stopped = createIdleLeader();
  stopped.step({ kind: 'propose', value: stop });
  expect(stopped.paxos.isIdle).toBe(false);
  const full = createIdleLeader();
  full.step({ kind: 'storage', isDiskFull: true });
  expect(full.paxos.isIdle).toBe(false);
});

test('a follower is idle once it has executed every slot known to be decided', () => {
  const { paxos, step, receive } = createReplica(2);
  expect(paxos.isIdle).toBe(false);
  receive(1, heartbeat(firstBallot));
  expect(paxos.isIdle).toBe(true);
  receive(1, heartbeat(firstBallot, { decidedThrough: 1 }));
  expect(paxos.isIdle).toBe(false);
  receive(3, learnReply(1, ['x']), recordMs);
  expect(paxos.isIdle).toBe(false);
  step({ kind: 'executed', through: 1 });
  expect(paxos.isIdle).toBe(true);
});

test('a follower with an undecided vote can be idle', () => {
  const { paxos, receive } = createReplica(2);
  receive(1, phase2a(firstBallot, 1, 'x'));
  receive(1, heartbeat(firstBallot));
  expect(paxos.isIdle).toBe(true);
});

test('a follower is not idle after promising a ballot above its leader’s', () => {
  const { paxos, receive } = createReplica(2);
  receive(1, heartbeat(firstBallot));
  // A 2a from a new leader raises the promise.
  receive(3, phase2a(ballot(2, 3), 1, 'x'));
  expect(paxos.isIdle).toBe(false);
});

test('a replica is never idle after a stop', () => {
  const { paxos, step, receive } = createReplica(2);
  receive(1, heartbeat(firstBallot));
  receive(1, phase2a(firstBallot, 1, stop));
  receive(1, heartbeat(firstBallot, { decidedThrough: 1 }), recordMs);
  step({ kind: 'executed', through: 1 });
  expect(paxos.isIdle).toBe(false);
});

test('a woken leader keeps leading, and steps down if it then gets no replies (L2)', () => {
  const { paxos, step } = createIdleLeader();
  step({ kind: 'woken' }, longMs);
  const effects = step({ kind: 'tick' }, longMs);
  expect(filterByKind(sentMessagesOf(effects, 2), 'heartbeat')).toHaveLength(1);
  expect(paxos.view.role).toBe('phase2');
  step({ kind: 'tick' }, longMs + 400);
  expect(paxos.view.role).toBe('phase2');
  step({ kind: 'tick' }, longMs + 500);
  expect(paxos.view.role).toBe('follower');
});

test('a woken leader refuses an immediate pre-vote (L1)', () => {
  const { step, receive } = createIdleLeader();
  step({ kind: 'woken' }, longMs);
  const effects = receive(2, { kind: 'pre-vote', ballot: firstBallot }, longMs + 1);
  expect(sentMessagesOf(effects, 2)).toEqual([]);
});

test('a woken follower neither campaigns nor grants pre-votes until the timeout passes', () => {
  const { paxos, step, receive } = createReplica(2);
  receive(1, heartbeat(firstBallot));
  step({ kind: 'woken' }, longMs);
  step({ kind: 'tick' }, longMs + 299);
  expect(paxos.view.role).toBe('follower');
  expect(
    sentMessagesOf(receive(3, { kind: 'pre-vote', ballot: firstBallot }, longMs + 299), 3),
  ).toEqual([]);
  expect(
    sentMessagesOf(receive(3, { kind: 'pre-vote', ballot: firstBallot }, longMs + 300), 3),
  ).toHaveLength(1);
  step({ kind: 'tick' }, longMs + 600);
  expect(paxos.view.role).toBe('pre-candidate');
});
