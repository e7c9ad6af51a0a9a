/**
 * One attempt by a leader to hand over to another voter. In this file, the *candidates* are the
 * followers that the leader may choose from. The attempt has three stages:
 *
 * 1. Probe. The leader keeps proposing until a candidate has answered a new heartbeat and has all
 *    slots that were decided when the attempt began. That candidate becomes the target. A dead or
 *    lagging candidate therefore delays no commands.
 * 2. Drain. The leader stops proposing, and waits until its proposals are decided and the target
 *    has them.
 * 3. Hand over. The leader gives up its lease and sends `timeout-now`, which tells the target to
 *    campaign.
 *
 * The time limit is one vote timeout for stage 1, and another for stages 2 and 3 together.
 *
 * IDs such as (L4) refer to rules in docs/internals/protocol.md.
 */
import { ensures } from '@rsl/contracts';
import type { Timings } from '../../limits.ts';
import type { FollowerProgress } from '../follower-progress.ts';
import type { Learner } from '../learner.ts';
import { type TimeoutSources, voteTimeoutOf } from '../links/timeouts.ts';
import type { ReplicaId } from '../membership.ts';
import type { TransferFailure } from '../messages.ts';
import type { Outbox } from '../outbox.ts';
import type { Proposer } from '../proposer.ts';
import type { Slot } from '../slot.ts';

export interface TransferAttemptContext extends TimeoutSources {
  readonly proposer: Proposer;
  readonly learner: Learner;
  readonly timings: Timings;
  isDisconnected(id: ReplicaId): boolean;
  /**
   * False if the follower reports that it cannot lead or that its disk is full, or if the leader's
   * election policy refuses it as leader.
   */
  isWilling(follower: FollowerProgress): boolean;
  /** False if the member may have just restarted, and must still honor a leader's lease. */
  canCampaign(id: ReplicaId, nowMs: number): boolean;
  /** Sorts followers by how well they would lead, best first. */
  readonly rank: (
    followers: readonly FollowerProgress[],
    nowMs: number,
  ) => readonly FollowerProgress[];
}

export class TransferAttempt {
  readonly #context: TransferAttemptContext;
  readonly #candidates: readonly FollowerProgress[];
  readonly #startedAtMs: number;
  /** The number of the attempt's first heartbeat. Replies to earlier heartbeats may be outdated. */
  readonly #firstHeartbeatRound: number;
  /** A candidate must have accepted and executed this slot before it can become the target. */
  readonly #requiredThrough: Slot;
  #target: FollowerProgress | undefined;
  #pausedAtMs: number | undefined;
  /** When the current target was last sent `timeout-now`. */
  #timeoutNowSentAtMs: number | undefined;
  #hasRelinquishedLease = false;
  /**
   * True if an operator requested this transfer. The new leader then keeps leading, even if another
   * member has a higher election priority.
   */
  isOperatorChoice = false;

  constructor(
    context: TransferAttemptContext,
    candidates: readonly ReplicaId[],
    nowMs: number,
    out: Outbox,
  ) {
    const { learner, proposer } = context;
    this.#context = context;
    this.#candidates = candidates.flatMap((id) => proposer.progressOf(id) ?? []);
    this.#startedAtMs = nowMs;
    const lastDecidedBeforeBallot = proposer.base - 1;
    this.#requiredThrough = Math.max(learner.dispatchedThrough, lastDecidedBeforeBallot);
    proposer.sendHeartbeat(nowMs, out);
    this.#firstHeartbeatRound = proposer.reads?.round ?? 0;
  }

  /** True from the second stage on. */
  get pausesProposals(): boolean {
    return this.#pausedAtMs !== undefined;
  }

  /** True once `timeout-now` was sent. The target may then campaign even if this attempt fails. */
  get hasRelinquishedLease(): boolean {
    return this.#hasRelinquishedLease;
  }

  /**
   * Sends a heartbeat on each tick until the handover, because the leader learns the followers'
   * progress only from their replies.
   */
  onTick(nowMs: number, out: Outbox): void {
    if (this.#timeoutNowSentAtMs === undefined) this.#context.proposer.sendHeartbeat(nowMs, out);
  }

  /**
   * Advances through the stages. Returns the reason if the attempt has failed. Call after every
   * input.
   */
  advance(nowMs: number, out: Outbox): TransferFailure | undefined {
    const { heartbeatMs } = this.#context.timings;
    if (this.#target === undefined || this.#obstacleOf(this.#target) !== undefined) {
      this.#timeoutNowSentAtMs = undefined;
      this.#target = this.#chooseTarget(nowMs);
    }
    if (this.#target === undefined) return this.#probeFailure(nowMs);
    this.#pausedAtMs ??= nowMs;
    const pausedMs = nowMs - this.#pausedAtMs;
    if (pausedMs >= voteTimeoutOf(this.#context)) return 'timeout';
    const isTimeoutNowDue = nowMs - (this.#timeoutNowSentAtMs ?? -Infinity) >= heartbeatMs;
    if (isTimeoutNowDue && this.#isDrained(this.#target, pausedMs))
      this.#handOver(this.#target, nowMs, out);
    return undefined;
  }

  /**
   * Returns the best candidate that is ready, if any. During the first heartbeat interval, only the
   * top-ranked candidate is considered.
   */
  #chooseTarget(nowMs: number): FollowerProgress | undefined {
    const { rank, timings } = this.#context;
    const viable = this.#candidates.filter((follower) => this.#obstacleOf(follower) === undefined);
    const waitsForBest = nowMs - this.#startedAtMs < timings.heartbeatMs;
    const choices = rank(viable, nowMs).slice(0, waitsForBest ? 1 : undefined);
    return choices.find((follower) => this.#isReady(follower, nowMs));
  }

  /** Returns why no target was found, or undefined if the attempt should keep waiting for one. */
  #probeFailure(nowMs: number): TransferFailure | undefined {
    const obstacles = this.#candidates.map((follower) => this.#obstacleOf(follower));
    // If a candidate reports that it cannot lead, wait two heartbeat intervals before giving up.
    // The report may be outdated, because a member polls its `canLead` hook only once per interval.
    const mayReportBeStale = nowMs - this.#startedAtMs < 2 * this.#context.timings.heartbeatMs;
    if (mayReportBeStale && this.#candidates.some(({ eligibility }) => !eligibility.canLead))
      return undefined;
    const hasViableCandidate = obstacles.includes(undefined);
    if (!hasViableCandidate) return obstacles.includes('unwilling') ? 'unwilling' : 'disconnected';
    if (nowMs - this.#startedAtMs < voteTimeoutOf(this.#context)) return undefined;
    const isAnyBehind = this.#candidates.some(
      (follower, i) => obstacles[i] === undefined && this.#hasAnswered(follower),
    );
    return isAnyBehind ? 'behind' : 'disconnected';
  }

  #obstacleOf(follower: FollowerProgress): TransferFailure | undefined {
    if (this.#context.isDisconnected(follower.id)) return 'disconnected';
    const isUnwilling = this.#hasAnswered(follower) && !this.#context.isWilling(follower);
    return isUnwilling ? 'unwilling' : undefined;
  }

  #hasAnswered({ id }: FollowerProgress): boolean {
    return this.#context.proposer.reads?.hasReplied(id, this.#firstHeartbeatRound) === true;
  }

  #isReady(follower: FollowerProgress, nowMs: number): boolean {
    if (!this.#hasAnswered(follower) || !this.#context.canCampaign(follower.id, nowMs))
      return false;
    return Math.min(follower.acceptedThrough, follower.executedThrough) >= this.#requiredThrough;
  }

  /**
   * True if the target has all decided slots, and the wait for undecided proposals is over. The
   * wait lasts at most half a vote timeout, because the target can recover those proposals in
   * its phase 1.
   */
  #isDrained({ acceptedThrough }: FollowerProgress, pausedMs: number): boolean {
    const { learner, proposer } = this.#context;
    if (acceptedThrough < learner.dispatchedThrough) return false;
    const isAllDecided = learner.dispatchedThrough >= proposer.proposedThrough;
    return isAllDecided || pausedMs >= voteTimeoutOf(this.#context) / 2;
  }

  #handOver({ id }: FollowerProgress, nowMs: number, out: Outbox): void {
    const { proposer } = this.#context;
    // Announce the latest decisions first, so that the target need not fetch them as leader.
    proposer.announceDecisions('all', out);
    // Give up the lease for the rest of the ballot, even if this attempt fails. Followers stop
    // honoring the lease once they receive the target's 1a, which may arrive at any later time.
    proposer.reads?.lease.relinquish();
    const choice = this.isOperatorChoice && { isOperatorChoice: true as const };
    out.send(id, { kind: 'timeout-now', ballot: proposer.ballot, ...choice });
    this.#timeoutNowSentAtMs = nowMs;
    this.#hasRelinquishedLease = true;
    ensures(
      () => proposer.reads?.lease.requestedMs === 0,
      'transfer-2: the lease is relinquished before timeout-now is sent (L4)',
    );
  }
}
