/**
 * Multi-Paxos for one replica in one configuration. Routes inputs to the Paxos roles and tracks the
 * leader. A slot is *dispatched* once it is decided and passed to the state machine. A leader's
 * `base` is the first slot that it proposes in, and its `barrier` is the last slot that it adopted
 * in phase 1. A *stop* is the value that ends the configuration.
 */
import { old, unreachable } from '@rsl/contracts';
import type { Acceptor } from './acceptor.ts';
import { type Ballot, compareBallots, type LeaderView, sameBallot, zeroBallot } from './ballot.ts';
import { capturePaxosState } from './contracts/invariants.ts';
import { checkStep } from './contracts/replica-step.ts';
import type { Effect } from './effect.ts';
import type { Election } from './election/election.ts';
import { ExecutionGrace } from './election/execution-grace.ts';
import { LeadershipTransfer } from './election/leadership-transfer.ts';
import type { ElectionPolicy } from './election/policy.ts';
import { PreVote } from './election/pre-vote.ts';
import { Succession } from './election/succession.ts';
import type { Willingness } from './election/willingness.ts';
import type { Executor } from './executor.ts';
import { IdleCheck } from './idle-check.ts';
import type { Input } from './input.ts';
import type { Learner } from './learner.ts';
import { DecidedThroughWriter } from './learning/decided-through-writer.ts';
import { DecisionSubscription } from './learning/decision-subscription.ts';
import { LogCatchUp } from './learning/log-catch-up.ts';
import { ElectionHold } from './links/election-hold.ts';
import { electionTimeoutOf, voteTimeoutOf } from './links/timeouts.ts';
import { isVoter, type Membership, peerIdsOf, type ReplicaId } from './membership.ts';
import type { Heartbeat, LearnReply, Message, Nack, Phase1a, TimeoutNow } from './messages.ts';
import { Outbox } from './outbox.ts';
import type { Proposer } from './proposer.ts';
import type { Protocol, ReplicaView, RestoredState, Role } from './protocol.ts';
import { Quorum } from './quorum.ts';
import type { LeaseGrantor } from './reads/lease-grantor.ts';
import { ReadIndex } from './reads/read-index.ts';
import { createRoles, installSnapshot, truncateLog } from './roles.ts';
import type { PaxosSettings } from './settings.ts';
import type { Slot } from './slot.ts';

export class MultiPaxos implements Protocol {
  readonly membership: Membership;
  readonly acceptor: Acceptor;
  readonly learner: Learner;
  readonly proposer: Proposer;
  readonly executor: Executor;
  readonly election: Election;
  /** Decides whether and how soon this replica campaigns, and which members it votes for. */
  readonly willingness: Willingness;
  readonly leaseGrantor: LeaseGrantor;
  readonly #settings: PaxosSettings;
  /** The same object as `#settings.timings`, but writable. The roles see any change to it. */
  readonly #adjustableTimings: { electionTimeoutMsMin: number };
  readonly #readIndex: ReadIndex;
  readonly #decidedThroughWriter: DecidedThroughWriter;
  readonly #logCatchUp: LogCatchUp;
  readonly #transfer: LeadershipTransfer;
  /** Decides when this leader should hand over or step down. */
  readonly #succession: Succession;
  readonly #preVote: PreVote;
  readonly #idleCheck: IdleCheck;
  /** Postpones elections while messages are delayed by a slow link. */
  readonly #electionHold: ElectionHold;
  /** Lets a follower ask the leader to announce decisions without delay. */
  readonly #decisionSubscription = new DecisionSubscription();
  readonly #executionGrace = new ExecutionGrace();
  readonly #out = new Outbox();
  #isVoter: boolean;
  /** The highest round of any ballot seen so far. */
  #maxRound: number;
  #leader: LeaderView | undefined;
  #isDiskFull = false;
  /** The members whose wall clocks differ from the clocks of a quorum. */
  #skewedMembers: readonly ReplicaId[] = [];
  /** The last ballot for which `#emitIfRecovered` emitted an effect. */
  #recoveredBallot = zeroBallot;

  constructor(
    membership: Membership,
    restored: RestoredState,
    initialSettings: PaxosSettings,
    nowMs: number,
  ) {
    const settings = { ...initialSettings, timings: { ...initialSettings.timings } };
    this.#adjustableTimings = settings.timings;
    this.membership = membership;
    this.#settings = settings;
    this.#isVoter = isVoter(membership, settings) && restored.isAwaitingRollbackCheck !== true;
    const others = peerIdsOf(membership.members, settings.self);
    const roles = createRoles(membership, restored, settings, nowMs);
    this.acceptor = roles.acceptor;
    this.executor = roles.executor;
    this.learner = roles.learner;
    this.proposer = roles.proposer;
    this.election = roles.election;
    this.willingness = roles.willingness;
    this.leaseGrantor = roles.leaseGrantor;
    this.#preVote = new PreVote(this.election, others);
    this.#electionHold = new ElectionHold(settings, roles, new Quorum(membership));
    this.#readIndex = new ReadIndex(settings, this.proposer, this.executor);
    this.#decidedThroughWriter = new DecidedThroughWriter(settings, this.executor, nowMs);
    this.#logCatchUp = new LogCatchUp(settings, { ...roles, membership });
    this.#transfer = new LeadershipTransfer(settings, { ...roles, membership });
    this.#succession = new Succession(settings, membership, roles, this.#transfer);
    this.#idleCheck = new IdleCheck({
      ...roles,
      decidedThroughWriter: this.#decidedThroughWriter,
      readIndex: this.#readIndex,
    });
    this.#maxRound = restored.promised.round;
  }

  get view(): ReplicaView {
    const { acceptor, executor, proposer } = this;
    return {
      role: this.#role(),
      ballot: proposer.ballot,
      promised: acceptor.promised,
      isVoter: this.#isVoter,
      leader: this.#leader,
      membership: this.membership,
      firstSlot: acceptor.firstSlot,
      dispatchedThrough: executor.dispatchedThrough,
      knownThrough: this.learner.knownThrough,
      executedThrough: executor.executedThrough,
      proposedThrough: proposer.proposedThrough,
      freeSlots: this.#freeSlots(),
      needsTurnEnd: proposer.owesNotices,
      idleDeadlineMs: proposer.isLeading
        ? proposer.nextHeartbeatMs
        : this.#electionHold.firstCheckAtMs,
      followers: proposer.followers,
      createDecisionNotice: proposer.createDecisionNotice,
    };
  }

  get isIdle(): boolean {
    if (this.#succession.isHandoverPending) return false;
    return this.#idleCheck.isIdle(this.#leader) && !this.#isDiskFull && this.#transfer.isIdle;
  }

  step(input: Input, nowMs: number): readonly Effect[] {
    const before = old(() => capturePaxosState(this));
    this.#route(input, nowMs);
    this.#finishStep(nowMs);
    const effects = this.#out.drain();
    if (CONTRACTS) checkStep(this, before, effects, nowMs);
    return effects;
  }

  #route(input: Input, nowMs: number): void {
    switch (input.kind) {
      case 'tick':
        return this.#onTick(nowMs);
      case 'message':
        return this.#onMessage(input.from, input.message, nowMs);
      case 'propose':
        return this.#onPropose(input, nowMs);
      case 'read':
        return this.#readIndex.add(input.read);
      case 'cancel-read':
        return this.#readIndex.cancel(input.read);
      case 'executed':
        return this.#onExecuted(input.through, nowMs);
      case 'slow-execution':
        return this.#onSlowExecution(input.tookMs, nowMs);
      case 'storage':
      case 'log-stall':
      case 'clock-skew':
      case 'closing':
        return this.#onHealth(input);
      case 'policy':
        return this.#onPolicy(input.policy, nowMs);
      case 'rollback-check-passed': // Peers confirmed that our log is not an outdated copy.
        this.#isVoter = isVoter(this.membership, this.#settings);
        return;
      case 'suspended': // The host slept, so the lease may have expired unnoticed.
        return this.proposer.reads?.lease.relinquish();
      case 'woken': // Ticks have resumed after the group paused its heartbeats.
        return this.#idleCheck.onWoken(nowMs);
      case 'turn-end': // This pass of the event loop has no more inputs.
        return this.#onTurnEnd(input, nowMs);
      case 'campaign':
        return this.#mayVote() ? this.#campaign(nowMs) : undefined;
      case 'expect-campaign':
        return this.election.onCampaignProgress(input.candidate, nowMs);
      case 'transfer':
        return this.#onTransfer(input, nowMs);
      case 'connection':
        return this.#onConnection(input, nowMs);
      case 'loading':
        return this.#onLoading(input.isLoading, nowMs);
      case 'snapshot-installed':
        return this.#onSnapshotInstalled(input, nowMs);
      case 'truncate':
        return truncateLog(this, input.before, this.#out);
      case 'decided-hint':
        return this.#onDecidedHint(input);
      case 'cross-config-message':
      case 'snapshot-message':
      case 'snapshot-response':
      case 'change-message':
      case 'change-submission':
        return; // These inputs are for the protocol's wrappers.
      default:
        return unreachable(input);
    }
  }

  /** These inputs affect only whether the replica is fit to lead. */
  #onHealth(input: Input & { kind: 'storage' | 'log-stall' | 'clock-skew' | 'closing' }): void {
    if (input.kind === 'storage') this.#isDiskFull = input.isDiskFull;
    else if (input.kind === 'log-stall') this.willingness.isLogStalled = input.isLogStalled;
    else if (input.kind === 'clock-skew') this.#skewedMembers = input.skewed;
    else this.willingness.isClosing = true;
  }

  /** While it loads a snapshot, the replica neither executes nor leads. */
  #onLoading(isLoading: boolean, nowMs: number): void {
    this.executor.isLoading = isLoading;
    if (isLoading && this.#role() !== 'follower') this.#stepDown(nowMs);
  }

  #onConnection(input: Input & { kind: 'connection' }, nowMs: number): void {
    if (input.up) this.proposer.progressOf(input.peer)?.onReconnected();
    else {
      this.#succession.priorities.onDisconnected(input.peer);
      this.election.onDisconnected(input.peer, nowMs);
    }
    this.#transfer.onConnection(input.peer, input.up, nowMs);
  }

  #onTurnEnd(input: Input & { kind: 'turn-end' }, nowMs: number): void {
    const { awaitsDecisions, isClosing, recordsDecisions } = input;
    if (isClosing === true || recordsDecisions === true)
      this.#decidedThroughWriter.write(nowMs, this.#out);
    if (this.proposer.isLeading)
      this.proposer.announceDecisions(isClosing === true ? 'all' : 'subscribers', this.#out);
    else if (awaitsDecisions === true && this.#leader !== undefined)
      this.#decisionSubscription.renewIfDue(this.#leader, nowMs, this.#out);
  }

  #dispatch(nowMs: number): void {
    const dispatchedBefore = this.executor.dispatchedThrough;
    if (dispatchedBefore >= this.learner.knownThrough) return;
    this.learner.dispatchDecided(this.acceptor.votes, this.#out);
    if (this.executor.dispatchedThrough > dispatchedBefore) {
      this.#executionGrace.onDispatched(nowMs);
      this.acceptor.forgetDispatchedVotes();
      this.#decidedThroughWriter.writeIfDue(nowMs, this.#out);
    }
  }

  #finishStep(nowMs: number): void {
    this.#dispatch(nowMs);
    if (this.executor.isRefused && this.#role() !== 'follower') this.#stepDown(nowMs);
    // Once a stop is dispatched, the leader announces the decision and steps down.
    if (this.executor.stoppedAt !== undefined && this.#role() !== 'follower') {
      this.proposer.announceDecisions('all', this.#out);
      this.#follow(undefined);
    }
    this.#emitIfRecovered();
    this.#transfer.advance(nowMs, this.#out);
    this.#readIndex.advance(this.#leader, nowMs, this.#out);
  }

  /** Emits `recovered` once per ballot, when the slots adopted in phase 1 have been executed. */
  #emitIfRecovered(): void {
    const { ballot, barrier, isLeading } = this.proposer;
    if (!isLeading || sameBallot(ballot, this.#recoveredBallot)) return;
    if (this.executor.executedThrough < barrier) return;
    this.#recoveredBallot = ballot;
    this.#out.add({ kind: 'recovered', ballot });
  }

  #role(): Role {
    if (this.proposer.isLeading) return 'phase2';
    if (this.proposer.isCandidate) return 'phase1';
    return this.#preVote.isActive ? 'pre-candidate' : 'follower';
  }

  #freeSlots(): number {
    if (this.#transfer.pausesProposals) return 0;
    return this.#mayVote() && !this.#isDiskFull ? this.proposer.freeSlots : 0;
  }

  #mayVote(): boolean {
    return this.#isVoter && this.executor.stoppedAt === undefined;
  }

  #mayVoteFor(proposer: ReplicaId): boolean {
    return this.#mayVote() && !this.willingness.withholdsVotesFrom(proposer);
  }

  // ---- timers and elections

  #onTick(nowMs: number): void {
    this.#decidedThroughWriter.writeIfDue(nowMs, this.#out);
    this.#logCatchUp.onTick(this.#leader?.id, nowMs, this.#out);
    if (this.#isDiskFull) this.#logCatchUp.onDiskFull(nowMs, this.#out);
    if (!this.#mayVote()) return;
    if (this.proposer.isLeading) return this.#onLeaderTick(nowMs);
    this.#electionHold.onTick(this.#leader?.id, nowMs);
    const hasSkewedClock = this.#skewedMembers.includes(this.#settings.self);
    const delayMs = this.willingness.campaignDelayMs(hasSkewedClock, nowMs);
    const hasTimedOut = this.election.isDue(nowMs - delayMs);
    // A candidate sends no 1a until its own promise is durable, so do not time out before then.
    if (!hasTimedOut || this.proposer.isPersistingPromise) return;
    if (!this.willingness.canLead) return this.#stepDown(nowMs);
    if (!this.leaseGrantor.canPromise(this.#settings.self, nowMs)) return;
    // Continue a phase 1 that is making progress. Otherwise start a new election.
    const isProgressing = this.proposer.resend1a(this.#out);
    if (!isProgressing) return this.#startPreVote(nowMs);
    this.#extendCampaign(nowMs);
  }

  /** The other replicas are executing the same slots, and may take longer, so wait for them. */
  #onSlowExecution(tookMs: number, nowMs: number): void {
    const { electionTimeoutMsMin, heartbeatMs } = this.#settings.timings;
    if (tookMs < heartbeatMs) return;
    const graceMs = this.#executionGrace.onSlowExecution(tookMs, electionTimeoutMsMin, nowMs);
    this.election.hold(graceMs, nowMs);
  }

  #extendCampaign(nowMs: number): void {
    this.election.onCampaignProgress(this.#settings.self, nowMs);
    this.#electionHold.onPhase1Message(this.#settings.self, nowMs);
  }

  #onLeaderTick(nowMs: number): void {
    // A replica whose log writes on its own thread answers nothing during a slow write.
    const contactTimeoutMs = 1.5 * voteTimeoutOf(this.#settings);
    const hasContact =
      this.proposer.hasQuorum(contactTimeoutMs, nowMs) || this.#executionGrace.isActive(nowMs);
    if (!hasContact && !this.#electionHold.hasQuorumCountingCongested(nowMs)) {
      // Another replica may already be the leader.
      return this.#stepDown(nowMs);
    }
    // Run phase 1 again if this leader can make no further progress in its current ballot.
    if (this.proposer.isLearningStalled(nowMs)) return this.#campaign(nowMs);
    if (this.#transfer.needsNewBallot) return this.#campaign(nowMs);
    if (this.proposer.needsNewBallot) return this.#campaign(nowMs);
    this.#transfer.onTick(this.#isDiskFull, this.#skewedMembers, nowMs, this.#out);
    const mustStepDown = this.#succession.onTick(this.#isDiskFull, nowMs, this.#out);
    if (mustStepDown) return this.#stepDown(nowMs);
    this.proposer.onTick(nowMs, this.#out);
  }

  #onPolicy(policy: ElectionPolicy, nowMs: number): void {
    if (policy.priority !== this.willingness.priority)
      this.#succession.priorities.forgetOperatorChoice();
    this.willingness.setPolicy(policy);
    if (policy.electionTimeoutMsMin !== this.#adjustableTimings.electionTimeoutMsMin) {
      this.#adjustableTimings.electionTimeoutMsMin = policy.electionTimeoutMsMin;
      this.election.onTimeoutChanged(nowMs);
    }
    const isCampaigning = this.proposer.isCandidate || this.#preVote.isActive;
    if (isCampaigning && !this.willingness.canLead) this.#stepDown(nowMs);
  }

  /** Forgets the leader, which may be this replica, and waits a full timeout before campaigning. */
  #stepDown(nowMs: number): void {
    this.election.onSteppedDown(nowMs);
    this.#follow(undefined);
  }

  #startPreVote(nowMs: number): void {
    this.#follow(undefined);
    const { number: configuration } = this.membership;
    const ballot = { configuration, round: this.#maxRound, proposer: this.#settings.self };
    // `start` returns true if this replica is a quorum by itself.
    if (this.#preVote.start(ballot, nowMs, this.#out)) this.#campaign(nowMs);
  }

  /**
   * Starts phase 1, unless this replica may not lead or has granted another leader a valid lease.
   * In a leadership transfer, `releasedLeaseBallot` identifies the lease that the old leader gave
   * up.
   */
  #campaign(nowMs: number, releasedLeaseBallot = zeroBallot): void {
    if (!this.willingness.canLead) {
      // A leader gets here only if it cannot continue in its current ballot. Since it may not start
      // a new ballot either, it steps down.
      if (this.proposer.isLeading) this.#stepDown(nowMs);
      return;
    }
    this.leaseGrantor.release(releasedLeaseBallot);
    if (!this.leaseGrantor.canPromise(this.#settings.self, nowMs)) return;
    const isHandover = this.proposer.isLeading || !sameBallot(releasedLeaseBallot, zeroBallot);
    this.#follow(undefined);
    this.election.onCampaignStarted(this.#settings.self, nowMs, isHandover);
    this.#maxRound = Math.max(this.#maxRound, this.acceptor.promised.round) + 1;
    this.proposer.startPhase1(this.#maxRound, nowMs, this.#out, releasedLeaseBallot);
  }

  /** Stops leading or campaigning. Follows `nextLeader` if that is another replica. */
  #follow(nextLeader: LeaderView | undefined): void {
    const leader = nextLeader?.id === this.#settings.self ? undefined : nextLeader;
    const wasLeading = this.proposer.isLeading;
    this.#readIndex.rejectAll(this.#out);
    this.proposer.stepDown();
    this.#transfer.onSteppedDown();
    this.#preVote.end();
    const isNewLeader = this.#leader?.id !== leader?.id;
    this.#leader = leader;
    if (wasLeading || isNewLeader)
      this.#out.add({ kind: 'following', leader: leader?.id, cookie: leader?.cookie });
  }

  /** Called for a message from a leader whose ballot is not below our promised ballot. */
  #onLeaderContact(from: ReplicaId, ballot: Ballot, nowMs: number): void {
    if (from === this.#settings.self) return;
    this.election.onLeaderContact(nowMs);
    this.#electionHold.onLeaderContact(nowMs);
    // Stop leading or campaigning, unless our ballot is higher than the sender's.
    const isRival = this.#role() !== 'follower';
    if (isRival && compareBallots(ballot, this.proposer.ballot) >= 0) this.#follow(this.#leader);
  }

  // ---- messages

  #onMessage(from: ReplicaId, message: Message, nowMs: number): void {
    const { ballot } = message as { readonly ballot?: Ballot };
    if (ballot !== undefined) {
      if (ballot.configuration !== this.membership.number) return;
      this.#maxRound = Math.max(this.#maxRound, ballot.round);
    }
    switch (message.kind) {
      case 'pre-vote':
        return this.#onPreVote(from, message.ballot, nowMs);
      case 'pre-vote-granted':
        if (this.#mayVote() && this.#preVote.onGranted(from, message.ballot)) this.#campaign(nowMs);
        return;
      case 'timeout-now':
        return this.#onTimeoutNow(message, nowMs);
      case 'transfer-request':
        if (!this.proposer.isLeading || !sameBallot(message.ballot, this.proposer.ballot)) return;
        return this.#onTransferRequest({ from, to: message.to, isOperatorChoice: true }, nowMs);
      case 'transfer-reply':
        return this.#out.add(message);
      case '1a':
        return this.#on1a(from, message, nowMs);
      case '1b':
        return this.#on1b(from, message, nowMs);
      case '2a':
        this.#logCatchUp.on2a(message.slot);
        return this.#on2a(from, message, nowMs);
      case '2b':
        if (this.proposer.on2b(from, message, nowMs, this.#out)) this.proposer.countVotes();
        return;
      case 'nack':
        return this.#onNack(message, nowMs);
      case 'heartbeat':
        return this.#onHeartbeat(from, message, nowMs);
      case 'decided':
        if (!this.#isAtOrAbovePromise(message.ballot)) return;
        this.#onLeaderContact(from, message.ballot, nowMs);
        return this.learner.onAnnouncement(message.ballot, message.base, message.decidedThrough);
      case 'subscribe':
        return this.proposer.onSubscribe(from, nowMs);
      case 'heartbeat-reply':
        return this.proposer.onHeartbeatReply(from, message);
      case 'lease-grant':
        return this.proposer.onLeaseGrant(from, message);
      case 'learn-request':
        return this.#logCatchUp.onRequest(from, message, nowMs, this.#out);
      case 'learn-reply':
        return this.#onLearnReply(from, message, nowMs);
      case 'read-request':
        return this.#readIndex.onRequest(from, message.number, this.#out);
      case 'read-reply':
        return this.#readIndex.onReply(message);
      default:
        return unreachable(message);
    }
  }

  #isAtOrAbovePromise(ballot: Ballot): boolean {
    return compareBallots(ballot, this.acceptor.promised) >= 0;
  }

  #onPreVote(from: ReplicaId, ballot: Ballot, nowMs: number): void {
    if (!this.#mayVoteFor(from) || !this.leaseGrantor.canPromise(from, nowMs)) return;
    if (this.#electionHold.hasQuorumCountingCongested(nowMs)) return;
    const canGrant = this.#leader?.id === from || this.election.wouldGrantPreVote(nowMs, from);
    if (canGrant) this.#out.send(from, { kind: 'pre-vote-granted', ballot });
  }

  /**
   * Starts a leadership transfer. A follower forwards the request to the leader, because only the
   * leader can release its lease. If the follower is itself the target and has not heard from a
   * leader recently, it starts a pre-vote instead. The pre-vote leads to a new ballot only if a
   * quorum has also lost contact with the leader.
   */
  #onTransfer(request: Input & { kind: 'transfer' }, nowMs: number): void {
    const { self } = this.#settings;
    const { to } = request;
    if (this.proposer.isLeading) return this.#onTransferRequest({ ...request, from: self }, nowMs);
    const mayCampaign = to === self && this.#mayVote() && !this.proposer.isCandidate;
    const isLeaderSilent = this.election.wouldGrantPreVote(nowMs);
    if (mayCampaign && this.willingness.canLead && isLeaderSilent) {
      this.#succession.priorities.onChosenByOperator();
      return this.#startPreVote(nowMs);
    }
    if (this.#leader === undefined) return;
    const { ballot, id } = this.#leader;
    this.#out.send(id, { kind: 'transfer-request', ballot, to });
  }

  #onTransferRequest(request: Parameters<LeadershipTransfer['onRequest']>[0], nowMs: number): void {
    if (request.to === this.#settings.self) this.#succession.priorities.onChosenByOperator();
    this.#transfer.onRequest(request, nowMs, this.#out);
  }

  /** Campaigns without a pre-vote, because the current leader requested the transfer. */
  #onTimeoutNow({ ballot, isOperatorChoice }: TimeoutNow, nowMs: number): void {
    const isFromLeader = this.#leader !== undefined && sameBallot(this.#leader.ballot, ballot);
    if (isFromLeader && isOperatorChoice) this.#succession.priorities.onChosenByOperator();
    if (isFromLeader && this.#mayVote() && !this.#isDiskFull) this.#campaign(nowMs, ballot);
  }

  #on1a(from: ReplicaId, message: Phase1a, nowMs: number): void {
    if (!this.#mayVoteFor(from) || from === this.#settings.self) return;
    this.leaseGrantor.release(message.releasedLeaseBallot);
    if (!this.leaseGrantor.canPromise(from, nowMs)) return;
    const isNewBallot = compareBallots(message.ballot, this.acceptor.promised) > 0;
    if (!this.acceptor.on1a(from, message, this.#out)) return;
    const isHandover =
      from === this.#leader?.id || !sameBallot(message.releasedLeaseBallot, zeroBallot);
    const isFromKnownLeader =
      this.#leader !== undefined && sameBallot(this.#leader.ballot, message.ballot);
    this.#follow(isFromKnownLeader ? this.#leader : undefined);
    this.#electionHold.onPhase1Message(from, nowMs);
    if (isFromKnownLeader) this.election.onLeaderContact(nowMs);
    else if (isNewBallot) this.election.onCampaignStarted(from, nowMs, isHandover);
    else this.election.onCampaignProgress(from, nowMs);
  }

  #on1b(from: ReplicaId, message: Message & { kind: '1b' }, nowMs: number): void {
    if (!this.#mayVote()) return;
    if (this.proposer.isCandidate) this.#extendCampaign(nowMs);
    if (!this.proposer.on1b(from, message, nowMs, this.#out)) return;
    this.election.onElected(nowMs);
    this.#succession.onElected();
    const { ballot } = this.proposer;
    this.#leader = { id: this.#settings.self, ballot };
    this.#out.add({ kind: 'leading', ballot });
  }

  #on2a(from: ReplicaId, message: Message & { kind: '2a' }, nowMs: number): void {
    if (!this.#mayVoteFor(from)) return;
    if (this.#isAtOrAbovePromise(message.ballot))
      this.#onLeaderContact(from, message.ballot, nowMs);
    this.acceptor.on2a(from, message, this.#out);
    if (!this.#isAtOrAbovePromise(message.ballot)) return;
    this.learner.onAnnouncement(message.ballot, message.base, message.decidedThrough);
    this.#dispatch(nowMs);
    // Decided slots after a gap cannot be dispatched yet. Move their votes to disk to free memory.
    // The log's write queue has room, or this 2a would not have been delivered.
    if (!this.#isDiskFull) this.acceptor.moveVotesToBacklog(this.#out);
  }

  #onNack({ ballot, promised }: Nack, nowMs: number): void {
    this.#maxRound = Math.max(this.#maxRound, promised.round);
    if (!sameBallot(ballot, this.proposer.ballot)) return;
    if (this.proposer.isLeading) {
      // The successor sends its 1a only once its promise is durable. Until then, this leader's
      // heartbeats keep the other followers from competing with it.
      if (this.#transfer.isHandingOver) return;
      const hasQuorum = this.proposer.hasQuorum(electionTimeoutOf(this.#settings), nowMs);
      // Just after a transfer has timed out, the nack may still come from the successor. Step down
      // to give it time to be elected. Otherwise, a leader that is still in contact with a quorum
      // tries a higher ballot.
      if (this.#transfer.expectsSuccessor(nowMs)) this.#stepDown(nowMs);
      else if (hasQuorum) this.#campaign(nowMs);
      else this.#follow(undefined);
    } else if (this.proposer.isCandidate) {
      this.#follow(undefined);
      this.election.onNack(nowMs);
    }
  }

  #onHeartbeat(from: ReplicaId, message: Heartbeat, nowMs: number): void {
    const { ballot, base, decidedThrough, round } = message;
    if (!this.#isAtOrAbovePromise(ballot)) {
      if (!this.#mayVote()) return;
      return this.#out.send(from, { kind: 'nack', ballot, promised: this.acceptor.promised });
    }
    this.#onLeaderContact(from, ballot, nowMs);
    this.#succession.priorities.onHeartbeat(from, nowMs);
    this.#updateLeader({ id: from, ballot, cookie: message.cookie });
    this.learner.onAnnouncement(ballot, base, decidedThrough);
    // A replica that withholds its votes still follows the leader, but does not reply. If too few
    // voters reply, the leader loses its quorum and steps down.
    if (!this.#mayVoteFor(from)) return;
    const { executedThrough } = this.executor;
    const isDiskFull = this.#isDiskFull;
    const reply = { kind: 'heartbeat-reply', ballot, round, executedThrough, isDiskFull } as const;
    const eligibility = this.willingness.eligibility(nowMs);
    this.#out.send(from, eligibility === undefined ? reply : { eligibility, ...reply });
    this.acceptor.acknowledge(ballot, base, this.#out); // Sends a 2b for the votes so far.
    this.leaseGrantor.onHeartbeat(message, nowMs, this.#out);
  }

  /**
   * Handles a peer's hint of which slots are decided. Non-voters may receive no heartbeats, so they
   * also learn the leader from the hint.
   */
  #onDecidedHint({ from, leader, through }: Input & { kind: 'decided-hint' }): void {
    this.#logCatchUp.onDecidedHint(from, through);
    if (leader === undefined || this.#isVoter) return;
    // Keep the leader's cookie (application-defined text), which a hint does not carry.
    const cookie = this.#leader?.id === leader.id ? this.#leader.cookie : undefined;
    this.#updateLeader({ ...leader, cookie });
  }

  #updateLeader(leader: LeaderView): void {
    const previous = this.#leader;
    if (compareBallots(leader.ballot, previous?.ballot ?? zeroBallot) < 0) return;
    this.#leader = leader;
    const { cookie, id } = leader;
    if (previous?.id !== id || previous.cookie !== cookie)
      this.#out.add({ kind: 'following', leader: id, cookie });
  }

  #onLearnReply(from: ReplicaId, reply: LearnReply, nowMs: number): void {
    if (this.#logCatchUp.contradictsProposals(reply)) {
      // The reply proves that a higher ballot has decided values, so this leader was deposed.
      this.election.onSteppedDown(nowMs);
      this.#follow(undefined);
    }
    this.#logCatchUp.onReply(from, reply, this.#leader?.id, nowMs, this.#out);
  }

  #onPropose({ isLast, value }: Input & { kind: 'propose' }, nowMs: number): void {
    if (this.#freeSlots() === 0)
      return this.#out.add({ kind: 'reject', value, leader: this.#leader?.id });
    this.proposer.propose(value, nowMs, this.#out);
    // After a value marked `isLast`, the leader stops proposing and transfers leadership.
    if (isLast === true) this.#transfer.endBallot(nowMs, this.#out);
  }

  #onExecuted(through: Slot, nowMs: number): void {
    this.#executionGrace.onExecuted(this.#settings.timings.electionTimeoutMsMin, nowMs);
    this.executor.onExecuted(through);
  }

  #onSnapshotInstalled(input: Input & { kind: 'snapshot-installed' }, nowMs: number): void {
    if (input.slot > this.executor.dispatchedThrough) {
      this.election.onSteppedDown(nowMs);
      this.#follow(this.#leader);
      installSnapshot(this, input.slot, this.#out);
    }
    this.executor.onSnapshotMembership(input.membership, this.#out);
  }
}
