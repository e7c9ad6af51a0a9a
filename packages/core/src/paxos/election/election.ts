/**
 * The randomized election timer and its backoff, and the tally of pre-votes.
 * IDs such as (L5) refer to rules in docs/internals/protocol.md.
 */
import { ensures, requires } from '@rsl/contracts';
import type { Timings } from '../../limits.ts';
import type { ReplicaId } from '../membership.ts';
import type { Quorum } from '../quorum.ts';
import type { Random } from '../random.ts';

export interface ElectionOptions {
  readonly quorum: Quorum;
  readonly random: Random;
  readonly timings: Pick<Timings, 'electionTimeoutMsMin' | 'candidateTimeoutMsMin'>;
  readonly nowMs: number;
}

/** The number of consecutive campaigns after which the wait for promises stops doubling. */
const backoffCampaignsMax = 6;

export class Election {
  readonly #options: ElectionOptions;
  readonly #grants = new Set<ReplicaId>();
  #deadlineMs: number;
  /** The number of campaigns since the last contact with a leader, up to `backoffCampaignsMax`. */
  #campaigns = 0;
  #leaderContactMs = -Infinity;
  #heldUntilMs = -Infinity;

  constructor(options: ElectionOptions) {
    this.#options = options;
    this.#deadlineMs = options.nowMs + this.#randomTimeout(options.timings.electionTimeoutMsMin);
  }

  /**
   * Restarts the election timer. Also called after a promise to a candidate, so that this replica
   * does not compete with the candidate.
   */
  onLeaderContact(nowMs: number): void {
    requires(() => nowMs >= this.#leaderContactMs, 'elect-4: time is monotonic (L5)');
    this.#leaderContactMs = nowMs;
    this.#campaigns = 0;
    const { electionTimeoutMsMin } = this.#options.timings;
    this.#deadlineMs = nowMs + this.#randomTimeout(electionTimeoutMsMin);
    ensures(() => !this.wouldGrantPreVote(nowMs), 'elect-1: leader contact blocks pre-votes (L1)');
    ensures(
      () => this.#deadlineMs >= nowMs + electionTimeoutMsMin,
      'elect-2: no campaign starts within the election timeout after leader contact (L1)',
    );
  }

  /** Waits a full election timeout, so that other replicas can campaign first. */
  onSteppedDown(nowMs: number): void {
    this.#deadlineMs = nowMs + this.#randomTimeout(this.#options.timings.electionTimeoutMsMin);
  }

  /** Retries a rejected campaign after 10 to 50 ms, unless a new leader makes contact first. */
  onNack(nowMs: number): void {
    this.#deadlineMs = nowMs + 10 + this.#options.random.nextInt(40);
    ensures(() => !this.isDue(nowMs), 'elect-7: a nack is not retried immediately (L6)');
  }

  /**
   * Blocks campaigns and pre-vote grants for `forMs`. This gives a heartbeat or a promise more time
   * to arrive over a slow connection.
   */
  hold(forMs: number, nowMs: number): void {
    this.#heldUntilMs = nowMs + forMs;
    // Randomize the deadline, so that replicas whose holds end together do not campaign together.
    if (this.#deadlineMs < this.#heldUntilMs) this.#deadlineMs = nowMs + this.#randomTimeout(forMs);
  }

  isDue(nowMs: number): boolean {
    return nowMs >= this.#deadlineMs;
  }

  /** Starts a new tally with only this replica's own pre-vote, and sets the retry timer. */
  startPreVote(self: ReplicaId, nowMs: number): void {
    this.#grants.clear();
    this.#grants.add(self);
    this.#deadlineMs = nowMs + this.#randomTimeout(this.#options.timings.candidateTimeoutMsMin);
    ensures(
      () => this.#grants.size === 1 && this.#grants.has(self),
      'elect-5: a pre-vote starts with only this replica’s own grant (L1)',
    );
    ensures(() => !this.isDue(nowMs), 'elect-6: a pre-vote is not retried immediately (L6)');
  }

  /**
   * Starts the wait for promises. The wait doubles with each consecutive campaign, in case slow
   * disks are delaying the promises.
   */
  onCampaignStarted(nowMs: number): void {
    this.#campaigns = Math.min(backoffCampaignsMax, this.#campaigns + 1);
    this.extendCampaignDeadline(nowMs);
    const waitMsMax = 2 ** backoffCampaignsMax * this.#options.timings.electionTimeoutMsMin;
    ensures(() => this.#deadlineMs - nowMs <= waitMsMax, 'elect-3: the backoff is bounded (L6)');
  }

  /** Restarts the wait for promises, for example because a 1b has arrived. */
  extendCampaignDeadline(nowMs: number): void {
    const factor = 2 ** Math.max(0, this.#campaigns - 1);
    this.#deadlineMs =
      nowMs + factor * this.#randomTimeout(this.#options.timings.electionTimeoutMsMin);
  }

  onElected(): void {
    this.#campaigns = 0;
  }

  onPreVoteGranted(from: ReplicaId): void {
    this.#grants.add(from);
  }

  hasPreVoteQuorum(): boolean {
    return this.#options.quorum.isMetBy(this.#grants);
  }

  /** True if no `hold` is active and no leader was heard within the minimum election timeout. */
  wouldGrantPreVote(nowMs: number): boolean {
    if (nowMs < this.#heldUntilMs) return false;
    return nowMs - this.#leaderContactMs >= this.#options.timings.electionTimeoutMsMin;
  }

  /** Returns a random duration between `msMin` and twice `msMin`. */
  #randomTimeout(msMin: number): number {
    return msMin + this.#options.random.nextInt(Math.max(1, Math.floor(msMin)));
  }
}
