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

const of = ballot(1, 1);
const led = (id: number) => ({ id, ballot: ballot(1, id) });

/** Replica 1 of three: its reads, and the leader that it is once `lead` was called. */
function reading(members = 3, tuning: SettingsOverrides = {}) {
  const settings = settingsOf(1, tuning);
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
    for (const id of quorum.voters) proposer.on1b(id, phase1b(of), 0, out);
    out.drain();
  };
  return { reading: new ReadIndex(settings, proposer, executor), proposer, out, lead };
}

const answer = (round: number) =>
  ({ kind: 'heartbeat-reply', ballot: of, round, executedThrough: 0, isDiskFull: false }) as const;

test('without a leader a read waits', () => {
  const { reading: r, out } = reading();
  r.add(1);
  r.advance(undefined, 0, out);
  expect(out.drain()).toEqual([]);
  r.advance(led(2), 0, out);
  expect(filterByKind(sentMessagesOf(out.drain(), 2), 'read-request')).toHaveLength(1);
});

test('the answer of the leader frees its reads', () => {
  const { reading: r, out } = reading();
  r.add(1);
  r.advance(led(2), 0, out);
  const number = filterByKind(sentMessagesOf(out.drain(), 2), 'read-request')[0]?.number ?? -1;
  r.onReply({ kind: 'read-reply', number, slot: 0 });
  r.advance(led(2), 0, out);
  expect(out.drain()).toEqual([{ kind: 'read-ready', read: 1 }]);
});

test('whoever does not lead refuses', () => {
  const { reading: r, out } = reading();
  r.onRequest(3, 9, out);
  const refusal = { kind: 'read-reply', number: 9, slot: undefined };
  expect(sentMessagesOf(out.drain(), 3)).toEqual([refusal]);
});

test('a leader answers others and itself by the same rounds', () => {
  const { reading: r, proposer, out, lead } = reading();
  lead();
  r.add(1);
  r.onRequest(3, 9, out);
  r.advance(led(1), 0, out);
  const [heartbeat] = filterByKind(sentMessagesOf(out.drain(), 2), 'heartbeat');
  proposer.onHeartbeatReply(2, answer(heartbeat?.round ?? -1));
  r.advance(led(1), 0, out);
  const effects = out.drain();
  expect(sentMessagesOf(effects, 3)).toEqual([{ kind: 'read-reply', number: 9, slot: 0 }]);
  expect(effects).toContainEqual({ kind: 'read-ready', read: 1 });
});

test('in a group of one a round is over when it begins', () => {
  const { reading: r, out, lead } = reading(1);
  lead();
  r.add(1);
  r.advance(led(1), 0, out);
  expect(out.drain()).toEqual([{ kind: 'read-ready', read: 1 }]);
});

test('before it steps down it refuses what waits', () => {
  // Its own reads are asked again, of whoever leads next.
  const { reading: r, proposer, out, lead } = reading();
  lead();
  r.add(1);
  r.onRequest(3, 9, out);
  r.advance(led(1), 0, out);
  out.drain();
  r.rejectAll(out);
  expect(sentMessagesOf(out.drain(), 3)).toEqual([
    { kind: 'read-reply', number: 9, slot: undefined },
  ]);
  proposer.stepDown();
  r.advance(led(2), 0, out);
  expect(filterByKind(sentMessagesOf(out.drain(), 2), 'read-request')).toHaveLength(1);
  r.rejectAll(out);
  expect(out.drain()).toEqual([]);
});

test('while a lease lasts a leader answers at once, and without one it asks (Q2)', () => {
  const lease = { durationMs: 200, drift: 0.001 };
  const { reading: r, proposer, out, lead } = reading(3, { lease });
  lead();
  proposer.sendHeartbeat(0, out);
  const round = filterByKind(sentMessagesOf(out.drain(), 2), 'heartbeat')[0]?.round ?? 0;
  proposer.onLeaseGrant(2, { kind: 'lease-grant', ballot: of, round });
  r.onRequest(3, 9, out);
  r.advance(led(1), 100, out);
  expect(filterByKind(sentMessagesOf(out.drain(), 3), 'read-reply')).toMatchObject([
    { number: 9, slot: 0 },
  ]);
  r.onRequest(3, 10, out);
  r.advance(led(1), 300, out);
  const said = out.drain();
  expect(filterByKind(sentMessagesOf(said, 3), 'read-reply')).toEqual([]);
  expect(filterByKind(sentMessagesOf(said, 2), 'heartbeat')).toHaveLength(1);
});
