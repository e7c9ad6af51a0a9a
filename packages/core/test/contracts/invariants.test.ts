/**
 * Shows that each Paxos invariant can fail: state invariants on mismatched components of valid
 * replicas, and step invariants on pairs of states that no valid step connects.
 */
import type { Clause, Clauses } from '@rsl/contracts';
import { clauseHolds } from './clause-holds.ts';
import { expect, test } from 'vitest';
import {
  type PaxosState,
  capturePaxosState,
  type PaxosComponents,
  type StateTransition,
  stateInvariants,
  stepInvariants,
} from '../../src/paxos/contracts/invariants.ts';
import { Outbox } from '../../src/paxos/outbox.ts';
import type { RestoredState } from '../../src/paxos/protocol.ts';
import { emptyRestoredState } from '@rsl/fixtures/core/empty-restored-state.ts';
import { MultiPaxos } from '../../src/paxos/multi-paxos.ts';
import { ballot, batch, group, phase2a, settingsOf, stop } from '../paxos/fixture.ts';
import { createLeader } from '../paxos/replica-fixture.ts';

const createReplica = (restored: Partial<RestoredState> = {}) =>
  new MultiPaxos(group(3), { ...emptyRestoredState, ...restored }, settingsOf(1), 0);

function replicaWithVote(): MultiPaxos {
  const paxos = createReplica();
  paxos.step({ kind: 'message', from: 2, message: phase2a(ballot(4, 2), 1, 'x') }, 0);
  return paxos;
}

/** A leader in ballot 1.1 that has proposed nothing. */
const leader = (): MultiPaxos => createLeader().paxos;

/** A replica that knows the decided value of slot 1 but has not dispatched it. */
function replicaWithUndispatchedSlot(): MultiPaxos {
  const paxos = createReplica();
  paxos.learner.decide(1, batch('x'));
  return paxos;
}

/** A replica that dispatched a stop in slot 1 and then installed a snapshot of slot 2. */
function replicaPastStop(): MultiPaxos {
  const paxos = createReplica();
  paxos.executor.dispatch(1, stop, new Outbox());
  paxos.executor.onSnapshotInstalled(2);
  return paxos;
}

/** The components of `paxos`, with some of them replaced. */
function withComponents(
  paxos: MultiPaxos,
  replacements: Partial<PaxosComponents>,
): PaxosComponents {
  const { acceptor, executor, leaseGrantor, learner, membership, proposer, view } = paxos;
  return { acceptor, executor, leaseGrantor, learner, membership, proposer, view, ...replacements };
}

/** A leader's components, with some fields of its proposer overridden. */
function leaderWithProposer(overrides: Partial<PaxosComponents['proposer']>): PaxosComponents {
  const { ballot, base, barrier, isCandidate, isLeading, proposedThrough } = leader().proposer;
  const fake = { ballot, base, barrier, isCandidate, isLeading, proposedThrough, ...overrides };
  return withComponents(leader(), { proposer: fake as PaxosComponents['proposer'] });
}

/** Components whose acceptor has a vote above its promise. */
function withVoteAbovePromise(): PaxosComponents {
  const { firstSlot, votes } = replicaWithVote().acceptor;
  const fake = { promised: ballot(3, 1), firstSlot, votes };
  return withComponents(replicaWithVote(), { acceptor: fake as PaxosComponents['acceptor'] });
}

const replicaAtSlot7 = () => createReplica({ firstSlot: 5, decidedThrough: 7 });

const brokenStates = {
  'I1: no vote exceeds the promise': withVoteAbovePromise,
  'I2: log pointers are in order': () =>
    withComponents(createReplica(), { acceptor: replicaAtSlot7().acceptor }),
  'I3: votes are retained only for undispatched slots': () =>
    withComponents(replicaWithVote(), { executor: replicaAtSlot7().executor }),
  'I4: the next slot is dispatched once its decided value is known': replicaWithUndispatchedSlot,
  'I5: votes belong to this configuration': () =>
    withComponents(replicaWithVote(), { membership: { ...group(3), number: 2 } }),
  'I6: a leader or candidate has promised at least its own ballot': () =>
    withComponents(leader(), { acceptor: createReplica().acceptor }),
  'I7: only a voter leads or campaigns': () =>
    withComponents(leader(), { view: { ...leader().view, isVoter: false } }),
  'I8: a leader proposes nothing below its base': () => leaderWithProposer({ base: 3, barrier: 2 }),
  'I9: a leader’s barrier is between its base and its last proposal': () =>
    leaderWithProposer({ barrier: 1 }),
  'I10: nothing is dispatched after a stop': replicaPastStop,
} satisfies Record<keyof typeof stateInvariants, () => PaxosComponents>;

/** The name of the first clause that does not hold, which is the one that a failure reports. */
function firstBroken<T>(clauses: Clauses<T>, subject: T): string | undefined {
  return Object.entries<Clause<T>>(clauses).find(
    ([, clause]) => !clauseHolds(clause, subject),
  )?.[0];
}

test.each(Object.entries<() => PaxosComponents>(brokenStates))('%s', (name, broken) => {
  expect(firstBroken<PaxosComponents>(stateInvariants, broken())).toBe(name);
});

const firstBallot = ballot(1, 1);
const votes = (text: string) => new Map([[1, { ballot: firstBallot, value: batch(text) }]]);

/** A transition between two copies of a leader's state, each with its own overrides. */
const transition = (
  before: Partial<PaxosState>,
  after: Partial<PaxosState> = {},
): StateTransition => {
  const state = capturePaxosState(leader());
  return { before: { ...state, ...before }, after: { ...state, ...after } };
};

const brokenSteps = {
  'I11: the promise never decreases': transition({ promised: ballot(9, 1) }),
  'I12: firstSlot never decreases': transition({ firstSlot: 9 }),
  'I13: the dispatched prefix never shrinks': transition({ dispatchedThrough: 9 }),
  'I14: the executed prefix never shrinks': transition({ executedThrough: 9 }),
  'I15: a leader’s base and barrier are fixed within a ballot': transition({ base: 9 }),
  'I16: a leader never retracts a proposal': transition({ proposedThrough: 9 }),
  'I17: a vote is replaced only by a higher ballot or a decision': transition(
    { votes: votes('x') },
    { votes: votes('y') },
  ),
  'I18: the ballot and recorded duration of granted leases never decrease': transition({
    lease: { ballot: firstBallot, untilMs: 0, persistedLeaseMs: 250 },
  }),
} satisfies Record<keyof typeof stepInvariants, StateTransition>;

test.each(Object.entries<StateTransition>(brokenSteps))('%s', (name, broken) => {
  expect(firstBroken<StateTransition>(stepInvariants, broken)).toBe(name);
});
