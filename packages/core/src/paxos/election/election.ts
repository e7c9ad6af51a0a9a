/**
 * The randomized election timer and its backoff, and the tally of pre-votes.
 * IDs such as (L5) refer to rules in docs/internals/protocol.md.
 */
import { ensures, requires } from '@rsl/contracts';
import type { Timings } from '../../limits.ts';
import { electionTimeoutOf, type TimeoutSources, voteTimeoutOf } from '../links/timeouts.ts';
import type { ReplicaId } from '../membership.ts';
import type { Quorum } from '../quorum.ts';
import type { Random } from '../random.ts';

export interface ElectionOptions extends TimeoutSources {
  readonly quorum: Quorum;
  readonly random: Random;
  readonly timings: Pick<Timings, 'electionTimeoutMsMin' | 'candidateTimeoutMsMin'>;
  readonly nowMs: number;
}

/** What the timer waits for. `other` is a wait that does not depend on the measured delays. */
type Awaited = 'leader' | 'campaign' | 'other';

/** The number of consecutive campaigns after which the wait for their outcome stops doubling. */
const backoffCampaignsMax = 4;
/** A leader has worked if no campaign starts within this many vote timeouts of its election. */
const workingLeaderTimeouts = 4;

export class Election {
  readonly #options: ElectionOptions;
  readonly #grants = new Set<ReplicaId>();
  #awaited: Awaited = 'leader';
  #startMs = 0;
  /** The wait with the configured timeouts. `#deadlineMs` stretches it to the current ones. */
  #waitMs = 0;
  /** The campaigns of any replica since the last working leader, up to `backoffCampaignsMax`. */
  #campaigns = 0;
  /** The replica, possibly this one, whose campaign is under way, and when it last progressed. */
  #candidate: { readonly id: ReplicaId; readonly activeAtMs: number } | undefined;
  /** When the last campaign was found to have produced a leader. */
  #electedAtMs = Infinity;
  #leaderContactMs = -Infinity;
  #heldUntilMs = -Infinity;

  constructor(options: ElectionOptions) {
    this.#options = options;
    this.#startTimer('leader', options.timings.electionTimeoutMsMin, options.nowMs);
  }

  /** Restarts the election timer. */
  onLeaderContact(nowMs: number): void {
    requires(() => nowMs >= this.#leaderContactMs, 'elect-4: time is monotonic (L5)');
    this.#leaderContactMs = nowMs;
    this.onElected(nowMs);
    const { electionTimeoutMsMin } = this.#options.timings;
    this.#startTimer('leader', electionTimeoutMsMin, nowMs);
    ensures(() => !this.wouldGrantPreVote(nowMs), 'elect-1: leader contact blocks pre-votes (L1)');
    ensures(
      () => this.#deadlineMs >= nowMs + electionTimeoutMsMin,
      'elect-2: no campaign starts within the election timeout after leader contact (L1)',
    );
  }

  /** Waits a full election timeout, so that other replicas can campaign first. */
  onSteppedDown(nowMs: number): void {
    this.#candidate = undefined;
    this.#startTimer('leader', this.#options.timings.electionTimeoutMsMin, nowMs);
  }

  /**
   * Retries a rejected campaign after 10 to 50 ms, unless a new leader makes contact first. A nack
   * needs no write, so it overtakes the rival's 1a, which may wait for two. Allow for those writes,
   * or two candidates with slow disks would keep outbidding each other.
   */
  onNack(nowMs: number): void {
    this.#candidate = undefined;
    const voteMs = this.#options.links?.delays.voteMs ?? 0;
    this.#startTimer('other', 10 + 3 * voteMs, nowMs, /* spreadMs */ 40);
    ensures(() => !this.isDue(nowMs), 'elect-7: a nack is not retried immediately (L6)');
  }

  /** Stops waiting for the campaign of a replica that is gone. */
  onDisconnected(peer: ReplicaId, nowMs: number): void {
    if (this.#candidate?.id === peer) this.onSteppedDown(nowMs);
  }

  /**
   * Blocks campaigns and pre-vote grants for `forMs`. This gives a heartbeat or a promise more time
   * to arrive over a slow connection.
   */
  hold(forMs: number, nowMs: number): void {
    this.#heldUntilMs = nowMs + forMs;
    // Randomize the deadline, so that replicas whose holds end together do not campaign together.
    if (this.#deadlineMs < this.#heldUntilMs) this.#startTimer('other', forMs, nowMs);
  }

  isDue(nowMs: number): boolean {
    return nowMs >= this.#deadlineMs;
  }

  /** Starts a new tally with only this replica's own pre-vote, and sets the retry timer. */
  startPreVote(self: ReplicaId, nowMs: number): void {
    this.#grants.clear();
    this.#grants.add(self);
    this.#candidate = undefined;
    this.#startTimer('leader', this.#options.timings.candidateTimeoutMsMin, nowMs);
    ensures(
      () => this.#grants.size === 1 && this.#grants.has(self),
      'elect-5: a pre-vote starts with only this replica’s own grant (L1)',
    );
    ensures(() => !this.isDue(nowMs), 'elect-6: a pre-vote is not retried immediately (L6)');
  }

  /**
   * Called when this replica promises a new ballot, its own or another's. It then neither competes
   * with `candidate` nor helps a rival, for a time that doubles with each campaign that produces no
   * working leader. `isHandover` is true if the last leader began or asked for this campaign.
   */
  onCampaignStarted(candidate: ReplicaId, nowMs: number, isHandover = false): void {
    const timeoutMs = voteTimeoutOf(this.#options);
    const hasLeaderWorked = nowMs - this.#electedAtMs >= workingLeaderTimeouts * timeoutMs;
    const failures = isHandover || hasLeaderWorked ? 0 : this.#campaigns;
    this.#campaigns = Math.min(backoffCampaignsMax, failures + 1);
    this.#electedAtMs = Infinity;
    this.onCampaignProgress(candidate, nowMs);
    ensures(
      () => this.#deadlineMs - nowMs <= 2 ** backoffCampaignsMax * timeoutMs,
      'elect-3: the backoff is bounded (L6)',
    );
  }

  /** Restarts the wait for the outcome of a campaign, for example because a 1b has arrived. */
  onCampaignProgress(candidate: ReplicaId, nowMs: number): void {
    this.#candidate = { id: candidate, activeAtMs: nowMs };
    this.#startTimer('campaign', this.#options.timings.electionTimeoutMsMin, nowMs);
  }

  /** Restarts the timer, which was set with the previous configured timeout. */
  onTimeoutChanged(nowMs: number): void {
    const awaited = this.#candidate === undefined ? 'leader' : 'campaign';
    this.#startTimer(awaited, this.#options.timings.electionTimeoutMsMin, nowMs);
  }

  onElected(nowMs: number): void {
    this.#candidate = undefined;
    if (nowMs < this.#electedAtMs) this.#electedAtMs = nowMs;
  }

  onPreVoteGranted(from: ReplicaId): void {
    this.#grants.add(from);
  }

  hasPreVoteQuorum(): boolean {
    return this.#options.quorum.isMetBy(this.#grants);
  }

  /**
   * True if no `hold` is active, no leader was heard within the election timeout, and no campaign
   * is under way other than that of `requester`.
   */
  wouldGrantPreVote(nowMs: number, requester?: ReplicaId): boolean {
    if (nowMs < this.#heldUntilMs) return false;
    const candidate = this.#candidate;
    const isRival = candidate !== undefined && candidate.id !== requester;
    if (isRival && nowMs - candidate.activeAtMs < this.#campaignTimeoutMs) return false;
    return nowMs - this.#leaderContactMs >= electionTimeoutOf(this.#options);
  }

  get #campaignTimeoutMs(): number {
    return 2 ** Math.max(0, this.#campaigns - 1) * voteTimeoutOf(this.#options);
  }

  /** The deadline follows the measured delays, which may grow or shrink during the wait. */
  get #deadlineMs(): number {
    if (this.#awaited === 'other') return this.#startMs + this.#waitMs;
    const timeoutMs =
      this.#awaited === 'leader' ? electionTimeoutOf(this.#options) : this.#campaignTimeoutMs;
    return this.#startMs + this.#waitMs * (timeoutMs / this.#options.timings.electionTimeoutMsMin);
  }

  /** Waits for a random time, by default between `msMin` and twice `msMin`. */
  #startTimer(awaited: Awaited, msMin: number, nowMs: number, spreadMs = msMin): void {
    this.#awaited = awaited;
    this.#startMs = nowMs;
    this.#waitMs = msMin + this.#options.random.nextInt(Math.max(1, Math.floor(spreadMs)));
  }
}
