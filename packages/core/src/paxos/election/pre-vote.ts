/** Polls peers before a campaign, so that a rejoining replica cannot depose a healthy leader. */
import type { Ballot } from '../ballot.ts';
import type { Election } from './election.ts';
import type { ReplicaId } from '../membership.ts';
import type { Outbox } from '../outbox.ts';

export class PreVote {
  readonly #election: Election;
  readonly #others: readonly ReplicaId[];
  #isActive = false;
  #round = 0;

  constructor(election: Election, others: readonly ReplicaId[]) {
    this.#election = election;
    this.#others = others;
  }

  get isActive(): boolean {
    return this.#isActive;
  }

  /**
   * Asks the peers for pre-votes. `ballot` carries the highest round seen so far; the campaign
   * itself will use a higher round. Returns true if this replica alone is a quorum.
   */
  start(ballot: Ballot, nowMs: number, out: Outbox): boolean {
    this.#isActive = true;
    this.#round = ballot.round;
    this.#election.startPreVote(ballot.proposer, nowMs);
    for (const to of this.#others) out.send(to, { kind: 'pre-vote', ballot });
    return this.#election.hasPreVoteQuorum();
  }

  /** Returns true once a quorum has granted the pre-vote. Ignores grants for another round. */
  onGranted(from: ReplicaId, ballot: Ballot): boolean {
    if (!this.#isActive || ballot.round !== this.#round) return false;
    this.#election.onPreVoteGranted(from);
    return this.#election.hasPreVoteQuorum();
  }

  end(): void {
    this.#isActive = false;
  }
}
