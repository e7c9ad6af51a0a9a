/**
 * Creates the Paxos roles of a replica, and applies changes that span several of them.
 * IDs such as (S6) refer to rules in docs/internals/protocol.md.
 */
import { requires } from '@rsl/contracts';
import { Acceptor } from './acceptor.ts';
import { Election } from './election/election.ts';
import { Willingness } from './election/willingness.ts';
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

export interface Roles {
  readonly executor: Executor;
  readonly learner: Learner;
  readonly acceptor: Acceptor;
  readonly proposer: Proposer;
  readonly election: Election;
  /** Decides whether and how soon this replica campaigns, and which candidates it supports. */
  readonly willingness: Willingness;
  readonly leaseGrantor: LeaseGrantor;
}

/** Advances the executor, learner and acceptor past a durable snapshot of `slot`. */
export function installSnapshot(roles: Roles, slot: Slot, out: Outbox): void {
  roles.executor.onSnapshotInstalled(slot);
  roles.learner.onSnapshotInstalled(slot);
  roles.acceptor.onSnapshotInstalled(slot);
  out.add({ kind: 'installed', slot });
  // Truncate the slots that the snapshot covers, because the log may have gaps among them.
  out.add({ kind: 'truncate-log', before: slot + 1 });
}

/** Drops the slots below `before`. Does nothing unless all of them have been executed. */
export function truncateLog({ acceptor, executor }: Roles, before: Slot, out: Outbox): void {
  if (before <= acceptor.firstSlot || before > executor.executedThrough + 1) return;
  acceptor.truncate(before);
  out.add({ kind: 'truncate-log', before });
}

export function createRoles(
  membership: Membership,
  restored: RestoredState,
  settings: PaxosSettings,
  nowMs: number,
): Roles {
  const { decidedThrough, firstSlot, promised, votes, lost } = restored;
  requires(
    () => !restored.isAwaitingSnapshot,
    'start-2: the replica is not waiting for a snapshot (S6)',
  );
  requires(() => decidedThrough + 1 >= firstSlot, 'start-1: no undecided slot is truncated (P11)');
  const { self, limits, links, timings, random } = settings;
  const { voteAheadSlotsMax, replyValueBytesMax } = limits;
  const quorum = new Quorum(membership);
  const executor = new Executor(membership, decidedThrough, restored.executedThrough);
  executor.gate = settings.gate;
  const learner = new Learner(executor, restored.decided, limits.cacheBytesMax, restored.backlog);
  // A configuration starts only after all earlier slots have been decided.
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
    userData: settings.userData,
  });
  const proposer = new Proposer({ settings, membership, quorum, acceptor, learner });
  const restoredLeaseMs = restored.leaseMs;
  const leaseGrantor = new LeaseGrantor({ timings, restoredLeaseMs, nowMs });
  const election = new Election({ quorum, random, timings, links, nowMs });
  const willingness = new Willingness(settings, executor, learner);
  return { executor, learner, acceptor, proposer, election, willingness, leaseGrantor };
}
