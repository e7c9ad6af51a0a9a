/** Tests linearizable reads on followers and on the leader. */
import { expect, test } from 'vitest';
import { Acceptor } from '../acceptor.ts';
import { zeroBallot } from '../ballot.ts';
import { Executor } from '../executor.ts';
import { Learner } from '../learner.ts';
import { Outbox } from '../outbox.ts';
import { Proposer } from '../proposer.ts';
import { Quorum } from '../quorum.ts';
import { ReadIndex } from './read-index.ts';
import {
  ballot,
  group,
  filterByKind,
  phase1b,
  sentMessagesOf,
  settingsOf,
  type SettingsOverrides,
} from '../../../test/paxos/fixture.ts';

const ownBallot = ballot(1, 1);
const leader = (id: number) => ({ id, ballot: ballot(1, id) });

/** Creates the `ReadIndex` of replica 1, which becomes leader when `lead` is called. */
function createFixture(members = 3, overrides: SettingsOverrides = {}) {
  const settings = settingsOf(1, overrides);
  const membership = group(members);
  const executor = new Executor(membership, 0);
  const learner = new Learner(executor, new Map(), 1_000);
  const acceptor = new Acceptor({
    self: 1,
    firstSlot: 1,
    promised: zeroBallot,
    votes: new Map(),
    configuration: 1,
    lost: new Map(),
    voteAheadSlotsMax: 16,
    replyValueBytesMax: 1_000,
    learner,
  });
  const quorum = new Quorum(membership);
  const proposer = new Proposer({ settings, membership, quorum, acceptor, learner });
  const out = new Outbox();
  const lead = (): void => {
    proposer.startPhase1(1, 0, out);
    for (const id of quorum.voters) proposer.on1b(id, phase1b(ownBallot), 0, out);
    out.drain();
  };
  return { readIndex: new ReadIndex(settings, proposer, executor), proposer, out, lead };
}

const heartbeatReply = (round: number) =>
  ({
    kind: 'heartbeat-reply',
    ballot: ownBallot,
    round,
    executedThrough: 0,
    isDiskFull: false,
  }) as const;

test('holds a read until there is a leader', () => {
  const { readIndex, out } = createFixture();
  readIndex.add(1);
  readIndex.advance(undefined, 0, out);
  expect(out.drain()).toEqual([]);
  readIndex.advance(leader(2), 0, out);
  expect(filterByKind(sentMessagesOf(out.drain(), 2), 'read-request')).toHaveLength(1);
});

test('completes reads when the leader replies', () => {
  const { readIndex, out } = createFixture();
  readIndex.add(1);
  readIndex.advance(leader(2), 0, out);
  const number = filterByKind(sentMessagesOf(out.drain(), 2), 'read-request')[0]?.number ?? -1;
  readIndex.onReply({ kind: 'read-reply', number, slot: 0 });
  readIndex.advance(leader(2), 0, out);
  expect(out.drain()).toEqual([{ kind: 'read-ready', read: 1 }]);
});

test('a follower rejects a read request', () => {
  const { readIndex, out } = createFixture();
  readIndex.onRequest(3, 9, out);
  const rejection = { kind: 'read-reply', number: 9, slot: undefined };
  expect(sentMessagesOf(out.drain(), 3)).toEqual([rejection]);
});

test('a leader confirms local and remote reads with the same round', () => {
  const { readIndex, proposer, out, lead } = createFixture();
  lead();
  readIndex.add(1);
  readIndex.onRequest(3, 9, out);
  readIndex.advance(leader(1), 0, out);
  const [heartbeat] = filterByKind(sentMessagesOf(out.drain(), 2), 'heartbeat');
  proposer.onHeartbeatReply(2, heartbeatReply(heartbeat?.round ?? -1));
  readIndex.advance(leader(1), 0, out);
  const effects = out.drain();
  expect(sentMessagesOf(effects, 3)).toEqual([{ kind: 'read-reply', number: 9, slot: 0 }]);
  expect(effects).toContainEqual({ kind: 'read-ready', read: 1 });
});

test('completes a read immediately in a group of one', () => {
  const { readIndex, out, lead } = createFixture(1);
  lead();
  readIndex.add(1);
  readIndex.advance(leader(1), 0, out);
  expect(out.drain()).toEqual([{ kind: 'read-ready', read: 1 }]);
});

test('rejects waiting requests before stepping down', () => {
  // Its own reads are retried with the next leader.
  const { readIndex, proposer, out, lead } = createFixture();
  lead();
  readIndex.add(1);
  readIndex.onRequest(3, 9, out);
  readIndex.advance(leader(1), 0, out);
  out.drain();
  readIndex.rejectAll(out);
  expect(sentMessagesOf(out.drain(), 3)).toEqual([
    { kind: 'read-reply', number: 9, slot: undefined },
  ]);
  proposer.stepDown();
  readIndex.advance(leader(2), 0, out);
  expect(filterByKind(sentMessagesOf(out.drain(), 2), 'read-request')).toHaveLength(1);
  readIndex.rejectAll(out);
  expect(out.drain()).toEqual([]);
});

test('a leader answers immediately under a lease, and needs a round once it expires (Q2)', () => {
  const lease = { durationMs: 200, drift: 0.001 };
  const { readIndex, proposer, out, lead } = createFixture(3, { lease });
  lead();
  proposer.sendHeartbeat(0, out);
  const round = filterByKind(sentMessagesOf(out.drain(), 2), 'heartbeat')[0]?.round ?? 0;
  proposer.onLeaseGrant(2, { kind: 'lease-grant', ballot: ownBallot, round });
  readIndex.onRequest(3, 9, out);
  readIndex.advance(leader(1), 100, out);
  expect(filterByKind(sentMessagesOf(out.drain(), 3), 'read-reply')).toMatchObject([
    { number: 9, slot: 0 },
  ]);
  readIndex.onRequest(3, 10, out);
  readIndex.advance(leader(1), 300, out);
  const effects = out.drain();
  expect(filterByKind(sentMessagesOf(effects, 3), 'read-reply')).toEqual([]);
  expect(filterByKind(sentMessagesOf(effects, 2), 'heartbeat')).toHaveLength(1);
});
