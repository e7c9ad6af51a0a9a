/**
 * The invariants of a replica's state and of each step (see docs/internals/invariants.md). With
 * assertions enabled, `MultiPaxos.step` checks all of them and prints the name of any that fails.
 *
 * - A slot is *dispatched* once it is passed to the state machine.
 * - A *stop* is a value that ends a configuration.
 * - A leader's `base` is the first slot in which it proposes.
 * - A leader's `barrier` is the last slot that earlier leaders may have decided.
 */
import type { Clauses } from '@rsl/contracts';
import { type Ballot, compareBallots, sameBallot } from '../ballot.ts';
import type { Acceptor } from '../acceptor.ts';
import type { Executor } from '../executor.ts';
import type { LeaseGrantor } from '../reads/lease-grantor.ts';
import type { Learner } from '../learner.ts';
import type { Membership } from '../membership.ts';
import type { Proposer } from '../proposer.ts';
import type { ReplicaView } from '../protocol.ts';
import type { Slot } from '../slot.ts';
import type { Vote } from '../vote.ts';

/** The parts of a replica that the invariants inspect. */
export interface PaxosComponents {
  readonly acceptor: Acceptor;
  readonly executor: Executor;
  readonly leaseGrantor: LeaseGrantor;
  readonly learner: Learner;
  readonly membership: Membership;
  readonly proposer: Proposer;
  readonly view: ReplicaView;
}

/** A copy of a replica's state. The step invariants compare copies from before and after a step. */
export interface PaxosState {
  readonly promised: Ballot;
  readonly firstSlot: Slot;
  readonly dispatchedThrough: Slot;
  readonly executedThrough: Slot;
  readonly leading: Ballot | undefined; // The replica's ballot, if it is the leader.
  readonly proposedThrough: Slot;
  readonly barrier: Slot;
  readonly base: Slot;
  readonly stoppedAt: Slot | undefined; // The slot at which this configuration ended.
  readonly votes: ReadonlyMap<Slot, Vote>;
  readonly lease: GrantedLease;
}

/** The lease that a replica has granted. */
export type GrantedLease = Pick<LeaseGrantor, 'ballot' | 'untilMs' | 'persistedLeaseMs'>;

export interface StateTransition {
  readonly before: PaxosState;
  readonly after: PaxosState;
}

export function capturePaxosState(paxos: PaxosComponents): PaxosState {
  const { acceptor, executor, leaseGrantor, proposer } = paxos;
  const { ballot, persistedLeaseMs, untilMs } = leaseGrantor;
  return {
    promised: acceptor.promised,
    firstSlot: acceptor.firstSlot,
    dispatchedThrough: executor.dispatchedThrough,
    executedThrough: executor.executedThrough,
    leading: proposer.isLeading ? proposer.ballot : undefined,
    proposedThrough: proposer.proposedThrough,
    barrier: proposer.barrier,
    base: proposer.base,
    stoppedAt: executor.stoppedAt,
    votes: new Map(acceptor.votes),
    lease: { ballot, persistedLeaseMs, untilMs },
  };
}

const isLeaderOrCandidate = ({ proposer }: PaxosComponents): boolean =>
  proposer.isLeading || proposer.isCandidate;
const isLeading = ({ proposer }: PaxosComponents): boolean => proposer.isLeading;
const hasStopped = ({ executor }: PaxosComponents): boolean => executor.stoppedAt !== undefined;

export const stateInvariants = {
  'I1: no vote exceeds the promise': ({ acceptor }) =>
    all(acceptor.votes.values(), (v) => compareBallots(v.ballot, acceptor.promised) <= 0),
  'I2: log pointers are in order': ({ acceptor, executor }) =>
    acceptor.firstSlot <= executor.executedThrough + 1 &&
    executor.executedThrough <= executor.dispatchedThrough,
  'I3: votes are retained only for undispatched slots': ({ acceptor, executor }) =>
    all(acceptor.votes.keys(), (slot) => slot > executor.dispatchedThrough),
  'I4: the next slot is dispatched once its decided value is known': {
    when: ({ executor }) => executor.stoppedAt === undefined && !executor.isPaused,
    holds: ({ learner, executor }) => !learner.undispatched.has(executor.dispatchedThrough + 1),
  },
  'I5: votes belong to this configuration': ({ acceptor, membership }) =>
    all(acceptor.votes.values(), (v) => v.ballot.configuration === membership.number),
  'I6: a leader or candidate has promised at least its own ballot': {
    when: isLeaderOrCandidate,
    holds: ({ acceptor, proposer }) => compareBallots(acceptor.promised, proposer.ballot) >= 0,
  },
  'I7: only a voter leads or campaigns': {
    when: isLeaderOrCandidate,
    holds: ({ view }) => view.isVoter,
  },
  'I8: a leader proposes nothing below its base': {
    when: isLeading,
    holds: ({ proposer }) => proposer.proposedThrough >= proposer.base - 1,
  },
  'I9: a leader’s barrier is between its base and its last proposal': {
    when: isLeading,
    holds: ({ proposer }) =>
      // The barrier is `base - 1` if phase 1 found nothing to propose again.
      proposer.barrier >= proposer.base - 1 &&
      // The proposals may end before the barrier if phase 1 reported a slot as decided but omitted
      // its value.
      (proposer.barrier <= proposer.proposedThrough || proposer.isAdoptionPartial),
  },
  'I10: nothing is dispatched after a stop': {
    when: hasStopped,
    holds: ({ executor }) => executor.dispatchedThrough === executor.stoppedAt,
  },
} satisfies Clauses<PaxosComponents>;

export const stepInvariants = {
  'I11: the promise never decreases': ({ before, after }) =>
    compareBallots(before.promised, after.promised) <= 0,
  'I12: firstSlot never decreases': ({ before, after }) => before.firstSlot <= after.firstSlot,
  'I13: the dispatched prefix never shrinks': ({ before, after }) =>
    before.dispatchedThrough <= after.dispatchedThrough,
  'I14: the executed prefix never shrinks': ({ before, after }) =>
    before.executedThrough <= after.executedThrough,
  'I15: a leader’s base and barrier are fixed within a ballot': {
    when: sameLeader,
    holds: ({ before, after }) => before.base === after.base && before.barrier === after.barrier,
  },
  'I16: a leader never retracts a proposal': {
    when: sameLeader,
    holds: ({ before, after }) => before.proposedThrough <= after.proposedThrough,
  },
  'I17: a vote is replaced only by a higher ballot or a decision': {
    when: ({ before }) => before.votes.size > 0,
    holds: ({ before, after }) =>
      all(before.votes, ([slot, { ballot, value }]) => {
        const current = after.votes.get(slot);
        if (current === undefined) return true;
        const order = compareBallots(current.ballot, ballot);
        return order > 0 || (order === 0 && current.value === value);
      }),
  },
  'I18: the ballot and recorded duration of granted leases never decrease': (step) =>
    compareBallots(step.before.lease.ballot, step.after.lease.ballot) <= 0 &&
    step.before.lease.persistedLeaseMs <= step.after.lease.persistedLeaseMs,
} satisfies Clauses<StateTransition>;

/** True if the replica leads in the same ballot before and after the step. */
function sameLeader({ before: { leading: a }, after: { leading: b } }: StateTransition): boolean {
  return a !== undefined && b !== undefined && sameBallot(a, b);
}

function all<T>(items: Iterable<T>, holds: (item: T) => boolean): boolean {
  for (const item of items) if (!holds(item)) return false;
  return true;
}
