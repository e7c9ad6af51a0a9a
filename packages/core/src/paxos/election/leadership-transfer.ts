/**
 * Decides when a leader transfers its leadership, and runs one `TransferAttempt` at a time. A
 * transfer begins if:
 * - a member requests it;
 * - the leader has proposed a command that the caller marked as the last of this ballot;
 * - the leader's log is stalled or full, or its clock is skewed;
 * - the leader cannot learn the decided slots below `base`, the first slot of its own proposals.
 *
 * IDs such as (L6) refer to rules in docs/internals/protocol.md.
 */
import { ensures, requires } from '@rsl/contracts';
import type { FollowerProgress } from '../follower-progress.ts';
import type { Learner } from '../learner.ts';
import { electionTimeoutOf, stallTimeoutOf, voteTimeoutOf } from '../links/timeouts.ts';
import { type Membership, peerIdsOf, type ReplicaId, votersOf } from '../membership.ts';
import type { TransferFailure, TransferReply } from '../messages.ts';
import type { Outbox } from '../outbox.ts';
import type { Proposer } from '../proposer.ts';
import type { PaxosSettings } from '../settings.ts';
import type { Slot } from '../slot.ts';
import { TransferAttempt, type TransferAttemptContext } from './transfer-attempt.ts';
import type { Willingness } from './willingness.ts';

const backoffMsMax = 60_000;

export interface LeadershipTransferContext {
  readonly proposer: Proposer;
  readonly learner: Learner;
  readonly membership: Membership;
  readonly willingness: Willingness;
}

interface RunningTransfer {
  readonly attempt: TransferAttempt;
  /** The requested target, or undefined if the leader may choose. */
  readonly to: ReplicaId | undefined;
  /** The members to notify if the attempt fails. */
  readonly requesters: Set<ReplicaId>;
}

export class LeadershipTransfer {
  readonly #settings: PaxosSettings;
  readonly #membership: Membership;
  readonly #proposer: Proposer;
  readonly #willingness: Willingness;
  readonly #attemptContext: TransferAttemptContext;
  readonly #otherVoters: readonly ReplicaId[];
  readonly #disconnected = new Set<ReplicaId>();
  readonly #reconnectedAtMs = new Map<ReplicaId, number>();
  #skewedMembers: readonly ReplicaId[] = [];
  #isDiskFull = false;
  /** The minimum time between attempts that `onTick` starts. It doubles with each retry. */
  #backoffMs: number;
  #attemptedAtMs = -Infinity;
  #running: RunningTransfer | undefined;
  /** When the leader last resumed proposing after a failed transfer. Reset for each ballot. */
  #resumedAtMs = -Infinity;
  /** True if the leader must propose nothing more in this ballot. */
  #isBallotEnded = false;

  constructor(settings: PaxosSettings, context: LeadershipTransferContext) {
    const { learner, membership, proposer } = context;
    const { lease, links, self, timings } = settings;
    this.#settings = settings;
    this.#membership = membership;
    this.#proposer = proposer;
    this.#willingness = context.willingness;
    this.#otherVoters = peerIdsOf(votersOf(membership), self);
    this.#backoffMs = timings.leaderStallMs;
    this.#attemptContext = {
      proposer,
      learner,
      timings,
      links,
      isDisconnected: (id) => this.#disconnected.has(id),
      isWilling: (follower) => this.#isWilling(follower),
      // A voter that has just reconnected may have restarted. It then cannot campaign until any
      // lease that it granted before the restart has expired.
      canCampaign: (id, nowMs) =>
        nowMs - (this.#reconnectedAtMs.get(id) ?? -Infinity) >= (lease?.durationMs ?? 0),
      rank: (followers, nowMs) => this.#rank(followers, nowMs),
    };
  }

  get isIdle(): boolean {
    return this.#running === undefined && !this.#isBallotEnded;
  }

  get pausesProposals(): boolean {
    return this.#isBallotEnded || this.#running?.attempt.pausesProposals === true;
  }

  /** True if the ballot has ended without a successor, so the leader must start a new ballot. */
  get needsNewBallot(): boolean {
    return this.#isBallotEnded && this.#running === undefined && this.#isAllDecided;
  }

  get #isAllDecided(): boolean {
    return this.#attemptContext.learner.dispatchedThrough >= this.#proposer.proposedThrough;
  }

  get #stallMsMax(): number {
    return stallTimeoutOf(this.#settings);
  }

  /** True from when a successor is told to campaign until it has won or the attempt has failed. */
  get isHandingOver(): boolean {
    return this.#running?.attempt.hasRelinquishedLease === true;
  }

  /** True soon after a failed transfer, when a higher ballot is probably the successor's. */
  expectsSuccessor(nowMs: number): boolean {
    return nowMs - this.#resumedAtMs < this.#stallMsMax;
  }

  /** Called when the replica stops leading in its ballot, which is also how a transfer succeeds. */
  onSteppedDown(): void {
    this.#running = undefined;
    this.#resumedAtMs = -Infinity;
    this.#isBallotEnded = false;
  }

  onConnection(peer: ReplicaId, isUp: boolean, nowMs: number): void {
    if (!this.#otherVoters.includes(peer)) return;
    if (!isUp) this.#disconnected.add(peer);
    else if (this.#disconnected.delete(peer)) this.#reconnectedAtMs.set(peer, nowMs);
  }

  /**
   * Handles a request from member `from` to make `to` the leader. If `to` is undefined, the leader
   * chooses from `among`. Drops a request that cannot start yet, because the requester retries.
   */
  onRequest(
    request: {
      from: ReplicaId;
      to: ReplicaId | undefined;
      among?: readonly ReplicaId[];
      isOperatorChoice?: boolean;
    },
    nowMs: number,
    out: Outbox,
  ): void {
    const { from, to, among = this.#otherVoters } = request;
    const candidates = this.#otherVoters.filter(
      (id) => (to === undefined || id === to) && among.includes(id),
    );
    if (candidates.length === 0) return this.#reply(from, to, this.#outcomeWithoutAttempt(to), out);
    if (this.#isBallotEnded) return;
    const running = this.#running;
    // A leader that is shutting down requests a transfer without a target. That request may replace
    // an attempt that is waiting for a lagging target, so that the shutdown is not delayed.
    const mayReplace = to === undefined && running?.to !== undefined && !this.pausesProposals;
    if (running === undefined || mayReplace) {
      // An attempt can pause proposals for a vote timeout. After a failed attempt, let proposals
      // run for as long before trying again.
      if (nowMs - this.#resumedAtMs < voteTimeoutOf(this.#settings)) return;
      this.#begin(to, candidates, nowMs, out);
    }
    if (this.#running === undefined || this.#running.to !== to) return;
    this.#running.requesters.add(from);
    if (request.isOperatorChoice === true) this.#running.attempt.isOperatorChoice = true;
  }

  /** Begins a transfer on the leader's own initiative. The target defaults to the best voter. */
  initiate(to: ReplicaId | undefined, nowMs: number, out: Outbox): void {
    const candidates = to === undefined ? this.#otherVoters : [to];
    if (candidates.length > 0) this.#begin(to, candidates, nowMs, out);
  }

  /** The voters that answer the leader and would take over, best first. */
  willingVoters(nowMs: number): FollowerProgress[] {
    const responsive = this.#proposer.responsiveVoters(nowMs);
    return this.#rank(
      responsive.filter((follower) => this.#isWilling(follower)),
      nowMs,
    );
  }

  /** The willing voters that are connected, vote promptly and have a correct clock, best first. */
  healthyVoters(nowMs: number): FollowerProgress[] {
    return this.willingVoters(nowMs)
      .filter(({ id }) => !this.#disconnected.has(id) && !this.#skewedMembers.includes(id))
      .filter(
        (voter) =>
          !voter.eligibility.isLogStalled && voter.ackStalledMs(nowMs) < this.#stallMsMax / 2,
      );
  }

  #isWilling({ id, isDiskFull, eligibility }: FollowerProgress): boolean {
    return eligibility.canLead && !isDiskFull && !this.#willingness.withholdsVotesFrom(id);
  }

  #outcomeWithoutAttempt(to: ReplicaId | undefined): TransferReply['outcome'] {
    if (to === undefined) return 'no-other-voter';
    if (to === this.#settings.self) return this.#willingness.canLead ? 'leading' : 'unwilling';
    return this.#membership.members.some(({ id }) => id === to) ? 'not-a-voter' : 'not-a-member';
  }

  /** Stops proposals and begins a transfer. Called after the ballot's last value is proposed. */
  endBallot(nowMs: number, out: Outbox): void {
    this.#isBallotEnded = true;
    if (this.#otherVoters.length > 0) this.#begin(undefined, this.#otherVoters, nowMs, out);
  }

  /**
   * Continues the running attempt, or begins one if this leader is unfit to lead. Called on the
   * leader only. `skewed` lists the members whose clocks disagree with a quorum.
   */
  onTick(isDiskFull: boolean, skewed: readonly ReplicaId[], nowMs: number, out: Outbox): void {
    this.#isDiskFull = isDiskFull;
    this.#skewedMembers = skewed;
    if (this.#running !== undefined) return this.#running.attempt.onTick(nowMs, out);
    const isLogStalled = this.#proposer.localLogStalledMs(nowMs) > this.#stallMsMax;
    const missingSlots = this.#proposer.base - 1 - this.#attemptContext.learner.dispatchedThrough;
    const isFarBehind = missingSlots > this.#settings.limits.voteAheadSlotsMax;
    const cannotLearn = isFarBehind || this.#proposer.msSinceLearned(nowMs) > this.#stallMsMax;
    const cannotProgress = isLogStalled || isDiskFull || cannotLearn;
    const isOwnClockSkewed = skewed.includes(this.#proposer.ballot.proposer);
    if (!cannotProgress && !isOwnClockSkewed) return;
    if (nowMs - this.#attemptedAtMs < this.#backoffMs) return;
    // If this leader cannot learn the slots below `base`, its successor must already have them.
    const executedThroughMin = cannotLearn ? this.#proposer.base - 1 : 0;
    const candidates = this.#rankCandidates(executedThroughMin, nowMs);
    // Choose a successor with a skewed clock only if this leader cannot make progress.
    const nextLeader =
      candidates.find((id) => !skewed.includes(id)) ?? (cannotProgress ? candidates[0] : undefined);
    if (nextLeader === undefined) return;
    if (this.#attemptedAtMs > -Infinity)
      this.#backoffMs = Math.min(backoffMsMax, 2 * this.#backoffMs);
    this.#attemptedAtMs = nowMs;
    this.#begin(nextLeader, [nextLeader], nowMs, out);
  }

  /** Advances the running attempt, if any, and handles its failure. Called after every input. */
  advance(nowMs: number, out: Outbox): void {
    const running = this.#running;
    const failure = running?.attempt.advance(nowMs, out);
    if (running !== undefined && failure !== undefined) this.#fail(running, failure, nowMs, out);
  }

  #begin(
    to: ReplicaId | undefined,
    candidates: readonly ReplicaId[],
    nowMs: number,
    out: Outbox,
  ): void {
    requires(
      () => this.#running?.attempt.pausesProposals !== true,
      'transfer-1: one transfer runs at a time (L6)',
    );
    const attempt = new TransferAttempt(this.#attemptContext, candidates, nowMs, out);
    this.#running = { attempt, to, requesters: new Set() };
  }

  #fail(running: RunningTransfer, failure: TransferFailure, nowMs: number, out: Outbox): void {
    const { attempt, requesters, to } = running;
    this.#running = undefined;
    if (attempt.pausesProposals) this.#resumedAtMs = nowMs;
    if (attempt.hasRelinquishedLease && this.#shouldRegainLease(nowMs)) this.#isBallotEnded = true;
    for (const requester of requesters) this.#reply(requester, to, failure, out);
    ensures(
      () => !this.pausesProposals || this.#isBallotEnded,
      'transfer-3: after a failed transfer the leader resumes or starts a new ballot (L4)',
    );
  }

  /**
   * True if the leader should start a new ballot, which is the only way to regain a lease that it
   * gave up. That is worthwhile only if the campaign is likely to succeed at once.
   */
  #shouldRegainLease(nowMs: number): boolean {
    const { lease } = this.#settings;
    if (lease === undefined || this.#isDiskFull || !this.#isAllDecided) return false;
    if (!this.#willingness.canLead || this.#willingness.isClosing) return false;
    const hasQuorum = this.#proposer.hasQuorum(electionTimeoutOf(this.#settings) / 2, nowMs);
    return hasQuorum && this.#proposer.localLogStalledMs(nowMs) === 0;
  }

  #reply(
    requester: ReplicaId,
    to: ReplicaId | undefined,
    outcome: TransferReply['outcome'],
    out: Outbox,
  ): void {
    const reply = { kind: 'transfer-reply', ballot: this.#proposer.ballot, to, outcome } as const;
    if (requester === this.#settings.self) out.add(reply);
    else out.send(requester, reply);
  }

  /** Lists the willing voters whose execution has reached the given slot, best first. */
  #rankCandidates(executedThroughMin: Slot, nowMs: number): ReplicaId[] {
    const eligible = this.#proposer
      .transferCandidates(nowMs)
      .filter(({ executedThrough }) => executedThrough >= executedThroughMin)
      .filter((follower) => this.#isWilling(follower))
      .filter((follower) => follower.ackStalledMs(nowMs) < this.#stallMsMax / 2);
    return this.#rank(eligible, nowMs).map(({ id }) => id);
  }

  /**
   * Sorts followers, best successor first. The criteria, in order:
   * 1. Its execution is not far behind. (A voter can acknowledge new slots while it is still
   *    copying a snapshot.)
   * 2. Its clock is not skewed.
   * 3. Its log is not stalled.
   * 4. It has the highest priority.
   * 5. The leader has waited the shortest time for its vote.
   * 6. It has acknowledged the highest slot.
   */
  #rank(followers: readonly FollowerProgress[], nowMs: number): FollowerProgress[] {
    const { voteAheadSlotsMax } = this.#settings.limits;
    const caughtUpSlot = Math.max(...followers.map((f) => f.executedThrough)) - voteAheadSlotsMax;
    const skewOf = ({ id }: FollowerProgress): number => Number(this.#skewedMembers.includes(id));
    return followers.toSorted(
      (a, b) =>
        Number(a.executedThrough < caughtUpSlot) - Number(b.executedThrough < caughtUpSlot) ||
        skewOf(a) - skewOf(b) ||
        Number(a.eligibility.isLogStalled) - Number(b.eligibility.isLogStalled) ||
        b.eligibility.priority - a.eligibility.priority ||
        a.ackStalledMs(nowMs) - b.ackStalledMs(nowMs) ||
        b.acceptedThrough - a.acceptedThrough,
    );
  }
}
