import { ensures } from '@rsl/contracts';
import type { Acceptor } from './acceptor.ts';
import { compareBallots, type LeaderView } from './ballot.ts';
import type { DecidedThroughWriter } from './learning/decided-through-writer.ts';
import type { Election } from './election/election.ts';
import type { Executor } from './executor.ts';
import type { Learner } from './learner.ts';

import type { Proposer } from './proposer.ts';
import type { ReadIndex } from './reads/read-index.ts';

export interface IdleCheckContext {
  readonly acceptor: Acceptor;
  readonly decidedThroughWriter: DecidedThroughWriter;
  readonly election: Election;
  readonly executor: Executor;
  readonly learner: Learner;
  readonly proposer: Proposer;
  readonly readIndex: ReadIndex;
}

/** When a replica needs no ticks, and what becomes of its timers when it gets them again. */
export class IdleCheck {
  readonly #parts: IdleCheckContext;

  constructor(parts: IdleCheckContext) {
    this.#parts = parts;
  }

  /** With this leader, perhaps itself, there is nothing left to do. */
  isIdle(leader: LeaderView | undefined): boolean {
    const { acceptor, decidedThroughWriter, executor, learner, proposer, readIndex } = this.#parts;
    const { executedThrough, dispatchedThrough, stoppedAt } = executor;
    // Whoever has promised more is about to have another leader.
    if (leader === undefined || compareBallots(acceptor.promised, leader.ballot) > 0) return false;
    if (stoppedAt !== undefined || executedThrough < dispatchedThrough) return false;
    if (learner.knownThrough > dispatchedThrough || !decidedThroughWriter.isUpToDate) return false;
    if (!readIndex.isIdle) return false;
    if (!proposer.isLeading) return true;
    const hasWritten = proposer.ownOutstandingMs(Infinity) === 0;
    return dispatchedThrough >= proposer.proposedThrough && hasWritten && proposer.freeSlots > 0;
  }

  /**
   * Its timers begin afresh: while it slept its leader was vouched for in another way, or its
   * members were.
   */
  onWoken(nowMs: number): void {
    const { election, proposer } = this.#parts;
    election.onLeaderContact(nowMs);
    proposer.reads?.onWoken(nowMs);
    ensures(() => !election.isDue(nowMs), 'woken-3 nobody stands because it slept (L1)');
  }
}
