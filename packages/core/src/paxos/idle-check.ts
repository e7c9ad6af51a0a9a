/**
 * Decides whether a replica is idle enough to suspend its timers, and restarts them on waking.
 * IDs such as (L1) refer to rules in docs/internals/protocol.md.
 */
import { ensures } from '@rsl/contracts';
import { compareBallots, type LeaderView } from './ballot.ts';
import type { DecidedThroughWriter } from './learning/decided-through-writer.ts';
import type { ReadIndex } from './reads/read-index.ts';
import type { Roles } from './roles.ts';

export interface IdleCheckContext extends Roles {
  readonly decidedThroughWriter: DecidedThroughWriter;
  readonly readIndex: ReadIndex;
}

export class IdleCheck {
  readonly #context: IdleCheckContext;

  constructor(context: IdleCheckContext) {
    this.#context = context;
  }

  /** True if the replica has a leader (possibly itself) and no pending work. */
  isIdle(leader: LeaderView | undefined): boolean {
    const { acceptor, decidedThroughWriter, executor, learner, proposer } = this.#context;
    const { executedThrough, dispatchedThrough, stoppedAt } = executor;
    // A promise above the leader's ballot means that the leader is about to change.
    if (leader === undefined || compareBallots(acceptor.promised, leader.ballot) > 0) return false;
    if (stoppedAt !== undefined || executedThrough < dispatchedThrough) return false;
    if (learner.knownThrough > dispatchedThrough || !decidedThroughWriter.isUpToDate) return false;
    if (!this.#context.readIndex.isIdle) return false;
    // Stay awake if this replica leads but is no longer allowed to, or if it refuses to vote for
    // its leader. Either case may need a leader change, which depends on timers.
    const { willingness } = this.#context;
    const mayNeedNewLeader = proposer.isLeading
      ? !willingness.canLead
      : willingness.withholdsVotesFrom(leader.id);
    if (mayNeedNewLeader) return false;
    if (!proposer.isLeading) return true;
    const { areOwnVotesDurable } = proposer;
    return (
      dispatchedThrough >= proposer.proposedThrough && areOwnVotesDurable && proposer.freeSlots > 0
    );
  }

  /** Restarts the timers, so that the silence of the idle period is not mistaken for a failure. */
  onWoken(nowMs: number): void {
    const { election, proposer } = this.#context;
    election.onLeaderContact(nowMs);
    proposer.reads?.onWoken(nowMs);
    ensures(() => !election.isDue(nowMs), 'woken-3: waking does not trigger an election (L1)');
  }
}
