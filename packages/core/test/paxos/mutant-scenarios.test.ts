/** Scenarios for the acceptor and proposer, each of which catches a specific mutant. */
import { expect, test } from 'vitest';
import { Acceptor, type AcceptorOptions } from '../../src/paxos/acceptor.ts';
import { zeroBallot } from '../../src/paxos/ballot.ts';
import { Executor } from '../../src/paxos/executor.ts';
import { Learner } from '../../src/paxos/learner.ts';
import type { Member, ReplicaId } from '../../src/paxos/membership.ts';
import type { Phase1b } from '../../src/paxos/messages.ts';
import { Outbox } from '../../src/paxos/outbox.ts';
import { Proposer } from '../../src/paxos/proposer.ts';
import { Quorum } from '../../src/paxos/quorum.ts';
import {
  ballot,
  batch,
  group,
  durableMessagesOf,
  member,
  filterByKind,
  phase1a,
  phase1b,
  phase2a,
  settingsOf,
} from './fixture.ts';

const firstBallot = ballot(1, 1);

/** Creates the roles that replica 1 needs in order to lead. */
function createRoles(overrides: Partial<AcceptorOptions> = {}, members?: readonly Member[]) {
  const settings = settingsOf(1);
  const membership = group(3, members === undefined ? {} : { members });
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
    ...overrides,
  });
  const quorum = new Quorum(membership);
  const proposer = new Proposer({ settings, membership, quorum, acceptor, learner });
  return { acceptor, learner, out: new Outbox(), proposer };
}

/** Completes phase 1 in `round`. `overrides` applies to the 1b from replica 2. */
function becomeLeader(
  { proposer, out }: ReturnType<typeof createRoles>,
  round = 1,
  overrides = {},
): void {
  proposer.startPhase1(round, 0, out);
  for (const [from, fields] of [[1, {}] as const, [2, overrides as Partial<Phase1b>] as const]) {
    proposer.on1b(from, phase1b(ballot(round, 1), fields), 0, out);
  }
  out.drain();
}

const create2b = (through: number, round = 1) =>
  ({ kind: '2b', ballot: ballot(round, 1), through, payload: 0n }) as const;

test('a 1b omits votes from an earlier configuration (R1)', () => {
  // Slots after a stop belong to the next configuration, so earlier votes in them are void.
  const votes = new Map([
    [1, { ballot: ballot(9, 2, 1), value: batch('void') }],
    [2, { ballot: ballot(1, 2, 2), value: batch('ours') }],
  ]);
  const { acceptor, out } = createRoles({ configuration: 2, votes });
  acceptor.on1a(3, phase1a(ballot(2, 3, 2)), out);
  const [reply] = filterByKind(durableMessagesOf(out.drain(), 3), '1b');
  expect(reply?.reports.map(({ slot }) => slot)).toEqual([2]);
});

test('a decided slot between two votes is not a gap in the watermark (P6)', () => {
  // No vote is recorded in a decided slot, so a watermark of votes alone would stall there forever.
  const { acceptor, learner, out } = createRoles();
  learner.decide(2, batch('b'));
  for (const slot of [1, 3]) acceptor.on2a(2, phase2a(ballot(1, 2), slot, `v${slot}`), out);
  const watermarks = filterByKind(durableMessagesOf(out.drain(), 2), '2b').map(
    ({ through }) => through,
  );
  expect(watermarks).toEqual([2, 3]);
});

test('a leader’s proposal from an earlier ballot is not decided in a later one (P5)', () => {
  // The leader proposes "mine" in slot 1 and is deposed, and another value is decided there. It
  // then leads again with base 2, where a watermark of 2 proves nothing about its old proposal.
  const roles = createRoles();
  becomeLeader(roles);
  roles.proposer.propose(batch('mine'), 0, roles.out);
  roles.proposer.stepDown();
  becomeLeader(roles, 3, { decidedThrough: 1 });
  roles.proposer.propose(batch('next'), 0, roles.out);
  for (const from of [1, 2]) roles.proposer.on2b(from, create2b(2, 3), 0, roles.out);
  roles.proposer.countVotes();
  expect(roles.learner.isDecided(2)).toBe(true);
  expect(roles.learner.isDecided(1)).toBe(false);
});

/** Delivers heartbeat replies from `responders` and returns the IDs of the transfer candidates. */
function transferCandidatesAfter(
  { proposer }: ReturnType<typeof createRoles>,
  responders: readonly ReplicaId[],
) {
  const { reads } = proposer;
  const reply = {
    kind: 'heartbeat-reply',
    ballot: proposer.ballot,
    executedThrough: 0,
    isDiskFull: false,
  } as const;
  for (const from of responders) {
    proposer.onHeartbeatReply(from, { ...reply, round: reads?.round ?? 0 });
  }
  return proposer.transferCandidates(1).map(({ id }) => id);
}

test('only a voter can receive a leadership transfer (L3)', () => {
  const roles = createRoles({}, [member(1), member(2), member(3), member(4, 'observer')]);
  becomeLeader(roles);
  expect(transferCandidatesAfter(roles, [2, 4])).toEqual([2]);
});

test('only a member with every decided slot can receive a leadership transfer (L3, L4)', () => {
  // Any other member would have to catch up first, and could not serve clients in the meantime.
  const roles = createRoles();
  becomeLeader(roles);
  roles.proposer.propose(batch('a'), 0, roles.out);
  for (const from of [1, 2]) roles.proposer.on2b(from, create2b(1), 0, roles.out);
  roles.proposer.countVotes();
  roles.learner.dispatchDecided(roles.acceptor.votes, roles.out);
  expect(transferCandidatesAfter(roles, [2, 3])).toEqual([2]);
});

test('ignores a heartbeat reply from an earlier ballot (Q1, L2)', () => {
  // Its sender may have promised a higher ballot since, and round numbers restart in each ballot.
  const roles = createRoles();
  becomeLeader(roles);
  const staleReply = {
    kind: 'heartbeat-reply',
    ballot: firstBallot,
    executedThrough: 0,
    isDiskFull: false,
  } as const;
  roles.proposer.stepDown();
  becomeLeader(roles, 3);
  roles.proposer.onHeartbeatReply(2, { ...staleReply, round: 1 });
  expect(roles.proposer.transferCandidates(1)).toEqual([]);
});
