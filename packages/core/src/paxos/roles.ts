import { requires } from '@rsl/contracts';
import { Acceptor } from './acceptor.ts';
import { Election } from './election/election.ts';
import { Executor } from './executor.ts';
import { LeaseGrantor } from './reads/lease-grantor.ts';
import { Learner } from './learner.ts';
import type { Membership } from './membership.ts';
import type { Outbox } from './outbox.ts';
import { Proposer } from './proposer.ts';
import type { RestoredState } from './protocol.ts';
import { Quorum } from './quorum.ts';
import type { PaxosSettings } from './settings.ts';
import type { Slot } from './slot.ts';

/** The roles that one replica plays, each knowing those it may ask. */
export interface Roles {
  readonly executor: Executor;
  readonly learner: Learner;
  readonly acceptor: Acceptor;
  readonly proposer: Proposer;
  readonly election: Election;
  readonly leaseGrantor: LeaseGrantor;
}

/** All of them go on behind a durable snapshot of `slot`, the executor first (R8). */
export function installSnapshot(
  { acceptor, executor, learner }: Roles,
  slot: Slot,
  out: Outbox,
): void {
  executor.onInstalled(slot);
  learner.onInstalled(slot);
  acceptor.onInstalled(slot);
  // What came before is in the snapshot, and the log may have a hole there.
  out.add({ kind: 'installed', slot });
  out.add({ kind: 'truncate-log', before: slot + 1 });
}

/** Forgets executed slots; what cannot go yet stays. */
export function truncateLog({ acceptor, executor }: Roles, before: Slot, out: Outbox): void {
  if (before <= acceptor.firstSlot || before > executor.executedThrough + 1) return;
  acceptor.truncate(before);
  out.add({ kind: 'truncate-log', before });
}

/** The roles of a replica that begins with what its log gave back. */
export function createRoles(
  membership: Membership,
  restored: RestoredState,
  settings: PaxosSettings,
  nowMs: number,
): Roles {
  const { decidedThrough, firstSlot, promised, votes, lost } = restored;
  requires(() => !restored.isAwaitingSnapshot, 'start-2 nothing begins without a state (S6)');
  requires(() => decidedThrough + 1 >= firstSlot, 'start-1 nothing undecided was cut (P11)');
  const { self, limits, timings, random } = settings;
  const { voteAheadSlotsMax, replyValueBytesMax } = limits;
  const quorum = new Quorum(membership);
  const executor = new Executor(membership, decidedThrough, restored.executedThrough);
  const learner = new Learner(executor, restored.decided, limits.cacheBytesMax);
  // Whoever is in a configuration knows that the one before has ended, if nothing else (R4).
  learner.noteDecidedThrough(membership.firstSlot - 1);
  const acceptor = new Acceptor({
    self,
    firstSlot,
    promised,
    configuration: membership.number,
    configurationFirstSlot: membership.firstSlot,
    votes,
    lost,
    voteAheadSlotsMax,
    replyValueBytesMax,
    learner,
  });
  const proposer = new Proposer({ settings, membership, quorum, acceptor, learner });
  const { electionTimeoutMsMin } = timings;
  const { leaseMs } = restored;
  const leaseGrantor = new LeaseGrantor({ self, electionTimeoutMsMin, leaseMs, nowMs });
  const election = new Election({ quorum, random, timings, nowMs });
  return { executor, learner, acceptor, proposer, election, leaseGrantor };
}
