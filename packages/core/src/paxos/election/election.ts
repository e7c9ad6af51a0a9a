/** The randomized election timer and its backoff, and the tally of pre-votes. */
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

/** Limits the backoff to 2^5 times the initial wait for promises. */
const failuresMax = 6;

export class Election {
  readonly #options: ElectionOptions;
  readonly #grants = new Set<ReplicaId>();
  #deadlineMs: number;
  /** The number of campaigns since the last contact with a leader, up to `failuresMax`. */
  #failures = 0;
  #leaderContactMs = -Infinity;

  constructor(options: ElectionOptions) {
    this.#options = options;
    this.#deadlineMs = options.nowMs + this.#randomTimeout(options.timings.electionTimeoutMsMin);
  }

  /** Sending a 1b also counts as contact, or an old leader would campaign against its successor. */
  onLeaderContact(nowMs: number): void {
    requires(() => nowMs >= this.#leaderContactMs, 'elect-4 time is monotonic (L5)');
    this.#leaderContactMs = nowMs;
    this.#failures = 0;
    const { electionTimeoutMsMin } = this.#options.timings;
    this.#deadlineMs = nowMs + this.#randomTimeout(electionTimeoutMsMin);
    ensures(() => !this.wouldGrantPreVote(nowMs), 'elect-1 leader contact blocks pre-votes (L1)');
    ensures(
      () => this.#deadlineMs >= nowMs + electionTimeoutMsMin,
      'elect-2 no campaign starts within the election timeout after leader contact (L1)',
    );
  }

  /** Waits a full election timeout, so that other replicas can campaign first. */
  onSteppedDown(nowMs: number): void {
    this.#deadlineMs = nowMs + this.#randomTimeout(this.#options.timings.electionTimeoutMsMin);
  }

  /** Retries soon with a higher ballot, unless another replica becomes leader first. */
  onNack(nowMs: number): void {
    this.#deadlineMs = nowMs + 10 + this.#options.random.nextInt(40);
    ensures(() => !this.isDue(nowMs), 'elect-7 a nack is not retried immediately (L6)');
  }

  isDue(nowMs: number): boolean {
    return nowMs >= this.#deadlineMs;
  }

  /** Starts a new tally that contains only this replica's own pre-vote. */
  startPreVote(self: ReplicaId, nowMs: number): void {
    this.#grants.clear();
    this.#grants.add(self);
    this.#deadlineMs = nowMs + this.#randomTimeout(this.#options.timings.candidateTimeoutMsMin);
    ensures(
      () => this.#grants.size === 1 && this.#grants.has(self),
      'elect-5 a pre-vote starts with only this replica’s own grant (L1)',
    );
    ensures(() => !this.isDue(nowMs), 'elect-6 a pre-vote is not retried immediately (L6)');
  }

  /** Backs off exponentially, because promises on slow disks can take longer than the timeout. */
  onCampaignStarted(nowMs: number): void {
    this.#failures = Math.min(failuresMax, this.#failures + 1);
    this.onPromised(nowMs);
    const waitMsMax = 2 ** failuresMax * this.#options.timings.electionTimeoutMsMin;
    ensures(() => this.#deadlineMs - nowMs <= waitMsMax, 'elect-3 the backoff is bounded (L6)');
  }

  /** Extends the deadline after all or part of a promise has arrived. */
  onPromised(nowMs: number): void {
    const factor = 2 ** Math.max(0, this.#failures - 1);
    this.#deadlineMs =
      nowMs + factor * this.#randomTimeout(this.#options.timings.electionTimeoutMsMin);
  }

  onElected(): void {
    this.#failures = 0;
  }

  onPreVoteGranted(from: ReplicaId): void {
    this.#grants.add(from);
  }

  hasPreVoteQuorum(): boolean {
    return this.#options.quorum.isMetBy(this.#grants);
  }

  /** True if this replica has not heard from a leader within the minimum election timeout. */
  wouldGrantPreVote(nowMs: number): boolean {
    return nowMs - this.#leaderContactMs >= this.#options.timings.electionTimeoutMsMin;
  }

  #randomTimeout(msMin: number): number {
    return msMin + this.#options.random.nextInt(Math.max(1, Math.floor(msMin)));
  }
}
