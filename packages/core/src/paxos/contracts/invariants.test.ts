/** Shows that the invariants hold for valid replicas and fail for inconsistent ones. */
import { expect, test } from 'vitest';
import type { Clause } from '@rsl/contracts';
import { clauseHolds } from '../../../test/contracts/clause-holds.ts';
import {
  type PaxosState,
  capturePaxosState,
  type PaxosComponents,
  type StateTransition,
  stateInvariants,
  stepInvariants,
} from './invariants.ts';
import { Outbox } from '../outbox.ts';
import type { RestoredState } from '../protocol.ts';
import { emptyRestoredState } from '@rsl/fixtures/core/empty-restored-state.ts';
import { MultiPaxos } from '../multi-paxos.ts';
import { ballot, batch, group, phase2a, settingsOf, stop } from '../../../test/paxos/fixture.ts';
import { createLeader } from '../../../test/paxos/replica-fixture.ts';

const replica = (restored: Partial<RestoredState> = {}) =>
  new MultiPaxos(group(3), { ...emptyRestoredState, ...restored }, settingsOf(1), 0);

/** A leader in ballot 1.1 that has proposed nothing. */
const leader = (): MultiPaxos => createLeader().paxos;

/** The name of the first invariant that does not hold. */
function firstViolation(paxos: PaxosComponents, before: PaxosState): string | undefined {
  for (const [name, clause] of Object.entries<Clause<PaxosComponents>>(stateInvariants)) {
    if (!clauseHolds(clause, paxos)) return name;
  }
  const transition = { before, after: capturePaxosState(paxos) };
  for (const [name, clause] of Object.entries<Clause<StateTransition>>(stepInvariants)) {
    if (!clauseHolds(clause, transition)) return name;
  }
  return undefined;
}

/** A replica with some components replaced by those of another, which makes it inconsistent. */
const mixed = (base: MultiPaxos, components: Partial<PaxosComponents>): PaxosComponents => ({
  acceptor: base.acceptor,
  executor: base.executor,
  leaseGrantor: base.leaseGrantor,
  learner: base.learner,
  membership: base.membership,
  proposer: base.proposer,
  view: base.view,
  ...components,
});

const voting = () => {
  const paxos = replica();
  paxos.step({ kind: 'message', from: 2, message: phase2a(ballot(4, 2), 1, 'x') }, 0);
  return paxos;
};
const ahead = () => replica({ firstSlot: 5, decidedThrough: 7 });

test('followers, voters and leaders satisfy every invariant', () => {
  for (const paxos of [replica(), voting(), ahead(), leader()]) {
    expect(firstViolation(paxos, capturePaxosState(paxos))).toBeUndefined();
  }
});

/** A replica that has dispatched a stop in slot 1. */
function stopped(): MultiPaxos {
  const paxos = replica();
  paxos.executor.dispatch(1, stop, new Outbox());
  return paxos;
}

test('a decided value may wait forever after a stop, but must not be dispatched', () => {
  const paxos = stopped();
  paxos.learner.decide(2, batch('void'));
  expect(firstViolation(paxos, capturePaxosState(paxos))).toBeUndefined();
  paxos.executor.onSnapshotInstalled(2);
  expect(firstViolation(paxos, capturePaxosState(paxos))).toMatch(/^I10: /);
});

test('mismatched components violate the corresponding invariant', () => {
  const undispatched = replica();
  undispatched.learner.decide(1, batch('x'));
  const other = { ...group(3), number: 2 };
  const cases: readonly (readonly [keyof typeof stateInvariants, PaxosComponents])[] = [
    ['I2: log pointers are in order', mixed(replica(), { acceptor: ahead().acceptor })],
    [
      'I3: votes are retained only for undispatched slots',
      mixed(voting(), { executor: ahead().executor }),
    ],
    [
      'I4: the next slot is dispatched once its decided value is known',
      mixed(replica(), { learner: undispatched.learner }),
    ],
    ['I5: votes belong to this configuration', mixed(voting(), { membership: other })],
    [
      'I6: a leader or candidate has promised at least its own ballot',
      mixed(leader(), { acceptor: replica().acceptor }),
    ],
    [
      'I7: only a voter leads or campaigns',
      mixed(leader(), { view: { ...replica().view, isVoter: false } }),
    ],
  ];
  for (const [name, components] of cases) {
    expect(clauseHolds<PaxosComponents>(stateInvariants[name], components), name).toBe(false);
  }
});

test('a value that moves backward violates the corresponding invariant', () => {
  const paxos = leader();
  const current = capturePaxosState(paxos);
  const cases: readonly (readonly [string, Partial<PaxosState>])[] = [
    ['I11', { promised: ballot(9, 1) }],
    ['I12', { firstSlot: 9 }],
    ['I13', { dispatchedThrough: 9 }],
    ['I14', { executedThrough: 9 }],
    ['I15', { base: 9 }],
    ['I15', { barrier: 9 }],
    ['I16', { proposedThrough: 9 }],
  ];
  for (const [name, before] of cases) {
    expect(firstViolation(paxos, { ...current, ...before })).toMatch(new RegExp(`^${name}: `));
  }
  const otherBallot = { leading: ballot(0, 1), base: 9, proposedThrough: 9 };
  expect(firstViolation(paxos, { ...current, ...otherBallot })).toBeUndefined();
  expect(firstViolation(paxos, { ...current, ...otherBallot, leading: undefined })).toBeUndefined();
});
