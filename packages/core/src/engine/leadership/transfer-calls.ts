/**
 * Runs the calls that move leadership: `transferLeadership`, `campaign`, and the handover before a
 * replica closes. The protocol forgets a request when the leader or the configuration changes, and
 * a request can be lost, so each call repeats its request until it has an outcome.
 */
import type { TransferCall, TransferOutcome } from '../../boundary.ts';
import { OverloadedError, RslError } from '../../errors/errors.ts';
import { defaultLimits } from '../../limits.ts';
import { type Ballot, type LeaderView, sameBallot } from '../../paxos/ballot.ts';
import { electionTimeoutOf, voteTimeoutOf } from '../../paxos/links/timeouts.ts';
import { memberOf, type ReplicaId } from '../../paxos/membership.ts';
import type { TransferFailure, TransferReply } from '../../paxos/messages.ts';
import type { ReplicaView } from '../../paxos/protocol.ts';
import { Quorum } from '../../paxos/quorum.ts';
import type { PeerIdentity } from '../../ports/transport.ts';
import type { EngineContext } from '../engine-context.ts';
import type { ElectionControl } from './election-control.ts';

interface TransferCallsDeps extends Omit<EngineContext, 'self'> {
  readonly self: PeerIdentity;
  readonly election: Pick<ElectionControl, 'canLead'>;
}

interface PendingCall {
  readonly goal: TransferCall['goal'] | 'close';
  readonly to: ReplicaId | undefined;
  readonly startedAtMs: number;
  readonly deadlineMs: number;
  readonly resolve: (outcome: TransferOutcome) => void;
  readonly reject: (error: Error) => void;
  /** The first leader that the call saw. */
  firstLeader: LeaderView | undefined;
  /** The ballot of the leader to which the request was last sent. */
  askedBallot: Ballot | undefined;
  /** When the request was last sent, or -Infinity if it has not been sent yet. */
  askedAtMs: number;
  /** The most recent retryable failure. It becomes the outcome if the deadline passes. */
  failure: TransferFailure | undefined;
}

const { pendingCallsMax } = defaultLimits;
/** The call ID for the handover at close. The IDs of all other calls start at 1. */
const closeCallId = 0;
/** A closing replica waits for a successor for two election timeouts, but at most this long. */
const closeMsMax = 1_000;
/** If the measured delays call for it, the replica waits for a vote timeout, up to this long. */
const slowCloseMsMax = 10_000;

/** The failures after which a call tries again until its deadline. */
const retriedFailures: Readonly<Record<PendingCall['goal'], readonly TransferFailure[]>> = {
  transfer: ['behind'],
  campaign: ['behind', 'disconnected', 'timeout'],
  close: [],
};

export class TransferCalls {
  readonly #deps: TransferCallsDeps;
  readonly #calls = new Map<number, PendingCall>();
  #handover: Promise<TransferOutcome> | undefined;
  #closedError: Error | undefined;

  constructor(deps: TransferCallsDeps) {
    this.#deps = deps;
  }

  get isIdle(): boolean {
    return this.#calls.size === 0;
  }

  add({ goal, id, timeoutMs, to }: TransferCall): Promise<TransferOutcome> {
    if (this.#calls.size < pendingCallsMax) return this.#add(id, goal, to, timeoutMs);
    const problem = `too many pending leadership transfers (pendingCallsMax = ${pendingCallsMax})`;
    return Promise.reject(
      new OverloadedError('pendingCallsMax', `${problem}; wait for one to finish`),
    );
  }

  /** Resolves once another replica leads, or once it is clear that none will take over soon. */
  transferBeforeClose(): Promise<TransferOutcome> {
    const { electionTimeoutMsMin } = this.#deps.timings;
    const voteTimeoutMs = voteTimeoutOf(this.#deps);
    const timeoutMs = Math.max(
      Math.min(closeMsMax, 2 * electionTimeoutMsMin),
      voteTimeoutMs > electionTimeoutMsMin ? Math.min(slowCloseMsMax, voteTimeoutMs) : 0,
    );
    return (this.#handover ??= this.#add(closeCallId, 'close', undefined, timeoutMs));
  }

  /** Ends the call as if it had timed out. A transfer that has already begun may still succeed. */
  cancel(id: number): void {
    this.#settle(id, { failure: 'timeout' });
  }

  /** Called in each pass of the engine's loop, after the protocol has handled the inputs. */
  advance(): void {
    if (this.#calls.size === 0) return;
    const nowMs = this.#deps.clock.nowMs();
    const view = this.#deps.lifecycle.protocol?.view;
    for (const [id, call] of this.#calls) {
      call.firstLeader ??= view?.leader;
      const outcome = view && this.#outcomeOf(call, view, nowMs);
      if (outcome !== undefined) this.#settle(id, outcome);
      else if (nowMs >= call.deadlineMs) this.#settle(id, { failure: call.failure ?? 'timeout' });
      else if (view !== undefined) this.#requestIfDue(call, view.leader?.ballot, nowMs);
    }
  }

  onReply({ ballot, outcome, to }: TransferReply): void {
    for (const [id, call] of this.#calls) {
      const wasAsked = call.askedBallot !== undefined && sameBallot(call.askedBallot, ballot);
      if (!wasAsked || call.to !== to) continue;
      if (outcome === 'leading') this.#settle(id, { leader: ballot.proposer });
      else if (retriedFailures[call.goal].includes(outcome)) call.failure = outcome;
      else this.#settle(id, { failure: outcome });
    }
  }

  close(cause: RslError | undefined): void {
    const error = new RslError('RSL_CLOSED', 'the replica stopped during a transfer', { cause });
    this.#closedError = error;
    for (const { reject } of this.#calls.values()) reject(error);
    this.#calls.clear();
  }

  #add(
    id: number,
    goal: PendingCall['goal'],
    to: ReplicaId | undefined,
    timeoutMs: number,
  ): Promise<TransferOutcome> {
    if (this.#closedError !== undefined) return Promise.reject(this.#closedError);
    const startedAtMs = this.#deps.clock.nowMs();
    const deadlineMs = startedAtMs + timeoutMs;
    const firstLeader = this.#deps.lifecycle.protocol?.view.leader;
    const progress = { askedBallot: undefined, askedAtMs: -Infinity, failure: undefined };
    return new Promise((resolve, reject) => {
      const call = { goal, to, startedAtMs, deadlineMs, firstLeader, resolve, reject };
      this.#calls.set(id, { ...call, ...progress });
    });
  }

  #outcomeOf(call: PendingCall, view: ReplicaView, nowMs: number): TransferOutcome | undefined {
    const { leader, membership } = view;
    const { election, self, timings } = this.#deps;
    if (leader !== undefined && this.#isWantedLeader(leader, call)) return { leader: leader.id };
    if (call.goal === 'close' && !this.#mayFindSuccessor(call, view))
      return { failure: 'disconnected' };
    // Wait two heartbeat intervals before failing. The `canLead` hook is polled once per interval,
    // so its last answer may be out of date.
    const isVetoed = call.to === self.id && !election.canLead;
    if (isVetoed && nowMs - call.startedAtMs >= 2 * timings.heartbeatMs)
      return { failure: 'unwilling' };
    // Wait before failing, because a newly added replica may not know yet that it is a member.
    const hasWaitedElectionTimeout = nowMs - call.startedAtMs >= electionTimeoutOf(this.#deps);
    if (hasWaitedElectionTimeout && !memberOf(membership, self.id, self.store))
      return { failure: 'caller-not-a-member' };
    return undefined;
  }

  /**
   * True if `leader` shows that the requested change of leader has happened. A call for replica
   * `to` requires a new ballot, because a replica that already seemed to lead may have just
   * crashed. If that replica does still lead, it replies `leading`, and `onReply` ends the call.
   */
  #isWantedLeader(leader: LeaderView, { firstLeader = leader, goal, to }: PendingCall): boolean {
    if (goal === 'close') return leader.id !== this.#deps.self.id;
    if (to === undefined) return leader.id !== firstLeader.id;
    return leader.id === to && !sameBallot(leader.ballot, firstLeader.ballot);
  }

  /** True if a quorum is connected, and this replica leads, campaigns or has begun a handover. */
  #mayFindSuccessor({ askedAtMs }: PendingCall, { membership, role }: ReplicaView): boolean {
    const isCandidateOrLeader = role === 'phase1' || role === 'phase2';
    const hasBegunHandover = askedAtMs !== -Infinity;
    if (!hasBegunHandover && !isCandidateOrLeader) return false;
    const connected = [this.#deps.self, ...this.#deps.peers.authorized.values()];
    return new Quorum(membership).isMetBy(new Set(connected.map(({ id }) => id)));
  }

  #requestIfDue(call: PendingCall, ballot: Ballot | undefined, nowMs: number): void {
    const { askedBallot } = call;
    const isNewLeader = ballot !== undefined && !(askedBallot && sameBallot(askedBallot, ballot));
    if (!isNewLeader && nowMs - call.askedAtMs < this.#deps.timings.heartbeatMs) return;
    call.askedBallot = ballot ?? askedBallot;
    call.askedAtMs = nowMs;
    if (call.goal === 'close') this.#deps.inbox.push({ kind: 'closing' });
    this.#deps.inbox.push({
      kind: 'transfer',
      to: call.to,
      isOperatorChoice: call.goal !== 'close',
    });
  }

  #settle(id: number, outcome: TransferOutcome): void {
    this.#calls.get(id)?.resolve(outcome);
    this.#calls.delete(id);
  }
}
