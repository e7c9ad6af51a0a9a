/**
 * The proposer role: runs both phases and counts votes (Paxos Made Simple, 2.2 and 3). A slot is
 * "dispatched" once it is passed to the state machine, and a "stop" ends a configuration. A voter's
 * "watermark" is the slot through which it has durably accepted this ballot's proposals.
 *
 * IDs such as (P1) refer to rules in docs/internals/protocol.md.
 */
import { ensures, ensuresAll, old, requires } from '@rsl/contracts';
import type { Acceptor } from './acceptor.ts';
import { type Ballot, compareBallots, sameBallot, zeroBallot } from './ballot.ts';
import { leadClauses, type NewLeaderState } from './contracts/lead.ts';
import type { Adoption } from './election/adoption.ts';
import { Candidacy } from './election/candidacy.ts';
import { defaultEligibility } from './election/policy.ts';
import { FollowerTracker, type LeaderState } from './follower-tracker.ts';
import type { Learner } from './learner.ts';
import { subscriptionMs } from './learning/decision-subscription.ts';
import { SlotQueue } from './learning/slot-queue.ts';
import { electionTimeoutOf, stallTimeoutOf } from './links/timeouts.ts';
import { type Membership, peerIdsOf, type ReplicaId } from './membership.ts';
import type {
  Heartbeat,
  HeartbeatReply,
  LeaseGrant,
  Message,
  Phase1b,
  Phase2b,
} from './messages.ts';
import { LeaderReads } from './reads/leader-reads.ts';
import type { Outbox } from './outbox.ts';
import type { FollowerProgress } from './follower-progress.ts';
import type { Quorum } from './quorum.ts';
import type { PaxosSettings } from './settings.ts';
import type { Slot } from './slot.ts';
import { valueKindOf, sameValue, type Value } from './value.ts';

export interface ProposerOptions {
  readonly settings: PaxosSettings;
  readonly membership: Membership;
  readonly quorum: Quorum;
  readonly acceptor: Acceptor;
  readonly learner: Learner;
}

export class Proposer implements LeaderState {
  readonly #options: ProposerOptions;
  readonly #peers: readonly ReplicaId[];
  readonly #followers: FollowerTracker;
  /** Values proposed in this ballot and not yet decided. */
  readonly #proposed = new SlotQueue<Value>(/* nextSlot */ 0);
  /** The total size of the values in `#proposed`. */
  #undecidedBytes = 0;
  /** The total size of all values proposed in this ballot. */
  #ballotBytes = 0;
  #ballot: Ballot = zeroBallot;
  #candidacy: Candidacy | undefined;
  /** Confirms reads and tracks contact with the voters. Defined only while this replica leads. */
  #reads: LeaderReads | undefined;
  #base: Slot = 0;
  #barrier: Slot = 0;
  #nextSlot: Slot = 0;
  #stopProposed = false;
  #isAdoptionPartial = false;
  /** The leader's own watermark. Its votes count only once they are durable. */
  #ownWatermark: Slot = 0;
  /** When the leader's log last made a vote durable, or began writing a vote after being idle. */
  #ownProgressAtMs = 0;
  #heartbeatAtMs = 0;
  #lastLearnedAtMs = 0;

  constructor(options: ProposerOptions) {
    this.#options = options;
    const { learner, membership, settings } = options;
    this.#peers = peerIdsOf(membership.members, settings.self);
    const others = membership.members.filter(({ id }) => id !== settings.self);
    this.#followers = new FollowerTracker(this, settings, learner, others);
  }

  get ballot(): Ballot {
    return this.#ballot;
  }

  /** The first slot that the leader proposes in this ballot. All earlier slots are decided. */
  get base(): Slot {
    return this.#base;
  }

  /** The last slot that earlier leaders may have decided, according to phase 1. */
  get barrier(): Slot {
    return this.#barrier;
  }

  /**
   * True if the leader adopted values for only some of the slots reported in phase 1. For example,
   * a promise has values for slots 5, 6, 8 and 9, but says only that slot 7 is decided. The leader
   * then proposes slots 5 and 6, and runs phase 1 again for the rest.
   */
  get isAdoptionPartial(): boolean {
    return this.#isAdoptionPartial;
  }

  /**
   * True if `isAdoptionPartial` and the adopted slots are all dispatched, so phase 1 must run
   * again.
   */
  get needsNewBallot(): boolean {
    const { dispatchedThrough } = this.#options.learner;
    return this.#isAdoptionPartial && dispatchedThrough >= this.proposedThrough;
  }

  get reads(): LeaderReads | undefined {
    return this.#reads;
  }

  get isLeading(): boolean {
    return this.#reads !== undefined;
  }

  get isCandidate(): boolean {
    return this.#candidacy !== undefined;
  }

  /** True while a candidate's own promise is being written, so no 1a has been sent yet. */
  get isPersistingPromise(): boolean {
    return this.#candidacy?.isPersistingPromise ?? false;
  }

  /** The peers whose promises a candidate has requested, and has not yet received in full. */
  get awaitedPromisers(): readonly ReplicaId[] {
    return this.#candidacy?.awaitedPromisers ?? [];
  }

  get nextHeartbeatMs(): number {
    return this.#heartbeatAtMs + this.#options.settings.timings.heartbeatMs;
  }

  get proposedThrough(): Slot {
    return this.isLeading ? this.#nextSlot - 1 : 0;
  }

  /** How many more slots the pipeline allows the leader to propose now. */
  get freeSlots(): number {
    if (!this.isLeading || this.#stopProposed) return 0;
    if (this.#isAdoptionPartial) return 0;
    const { learner, settings } = this.#options;
    const { slotsInFlightMax, undecidedBytesMax, voteAheadSlotsMax } = settings.limits;
    // While a slot below `base` is missing, decided values cannot be dispatched and stay in memory.
    // In that case, count all values proposed in this ballot against `undecidedBytesMax`.
    const isMissingSlots = learner.dispatchedThrough + 1 < this.#base;
    if ((isMissingSlots ? this.#ballotBytes : this.#undecidedBytes) >= undecidedBytesMax) return 0;
    // Decided slots use memory until they are dispatched, so they are limited too.
    const slotsAhead = this.#nextSlot - Math.max(learner.dispatchedThrough + 1, this.#base);
    const free = Math.min(slotsInFlightMax - this.#proposed.size, voteAheadSlotsMax - slotsAhead);
    return Math.max(0, free);
  }

  /** The value proposed or decided in `slot`, if it is in memory. */
  valueAt(slot: Slot): Value | undefined {
    return this.#proposed.at(slot) ?? this.#options.learner.decidedValue(slot);
  }

  /**
   * Starts a campaign in `round`, which must exceed every round seen. `releasedLeaseBallot` is the
   * ballot of a leader that gave up its lease to hand over to this replica.
   */
  startPhase1(round: number, nowMs: number, out: Outbox, releasedLeaseBallot = zeroBallot): void {
    const { acceptor, learner, membership, quorum, settings } = this.#options;
    const before = old(() => this.#ballot);
    this.stepDown();
    const ballot = { configuration: membership.number, round, proposer: settings.self };
    this.#ballot = ballot;
    this.#lastLearnedAtMs = nowMs;
    const firstSlot = Math.max(membership.firstSlot, acceptor.firstSlot);
    const fromSlot = Math.max(learner.dispatchedThrough + 1, firstSlot);
    const bytesMax = settings.limits.replyValueBytesMax;
    const cookie = settings.userData?.leaderCookie;
    const request = { ballot, fromSlot, bytesMax, cookie, releasedLeaseBallot };
    this.#candidacy = new Candidacy({ ...request, quorum, acceptor, others: this.#peers }, out);
    ensures(() => compareBallots(this.#ballot, before) > 0, 'campaign-5: the ballot is new (P1)');
    ensures(
      () => !this.isLeading && this.#proposed.size === 0 && this.#followers.count === 0,
      'campaign-6: no state from an earlier ballot carries over (P5)',
    );
  }

  /**
   * Asks again for the missing parts of a candidate's promises. Gives up and returns false if no
   * peer has sent a part since the last call.
   */
  resend1a(out: Outbox): boolean {
    return this.#candidacy?.resend1a(out) ?? false;
  }

  /** Returns true if this 1b completes phase 1 and makes the replica leader. */
  on1b(from: ReplicaId, message: Phase1b, nowMs: number, out: Outbox): boolean {
    const candidacy = this.#candidacy;
    if (candidacy === undefined || !sameBallot(message.ballot, this.#ballot)) return false;
    this.#options.learner.noteDecidedThrough(message.decidedThrough);
    if (!candidacy.on1b(from, message, out)) return false;
    const adoption = candidacy.tryAdopt(this.#options.learner.dispatchedThrough);
    if (adoption === undefined) return false;
    if (this.#isOutdated(adoption)) this.stepDown();
    else this.#startPhase2(adoption, nowMs, out);
    return this.isLeading;
  }

  /**
   * True if this replica has learned a decided value that the promises did not report. A higher
   * ballot must have decided that value, so proposing anything else in its slot would be unsafe.
   */
  #isOutdated({ base, reportedThrough, values }: Adoption): boolean {
    for (const [slot, decided] of this.#options.learner.undispatched) {
      const value = values[slot - base];
      // A partial adoption (`reportedThrough` is set) proposes only `values`, so other slots cannot
      // conflict.
      if (value === undefined && reportedThrough !== undefined) continue;
      if (slot >= base && (value === undefined || !sameValue(value, decided))) return true;
    }
    return false;
  }

  /** Proposes `value` in the next slot. The leader writes its own vote while it sends the 2a. */
  propose(value: Value, nowMs: number, out: Outbox): void {
    const { acceptor, learner } = this.#options;
    requires(
      () => this.#nextSlot > learner.dispatchedThrough,
      'propose-1: not yet dispatched (P8)',
    );
    requires(
      () => sameValue(learner.decidedValue(this.#nextSlot) ?? value, value),
      'propose-2: the value does not conflict with a known decision (P8)',
    );
    requires(() => this.isLeading, 'propose-3: only after phase 1 (P4)');
    requires(() => !this.#stopProposed, 'propose-4: not past a stop (R9)');
    const slot = this.#nextSlot;
    if (this.#ownWatermark === slot - 1) this.#ownProgressAtMs = nowMs;
    this.#nextSlot = slot + 1;
    if (valueKindOf(value) === 'stop') {
      this.#stopProposed = true;
      // Give up the lease: the next configuration may elect a leader before the lease would expire.
      this.#reads?.lease.relinquish();
    }
    this.#proposed.push(value);
    this.#undecidedBytes += value.bytes.length;
    this.#ballotBytes += value.bytes.length;
    this.#followers.replicateToAll(nowMs, out);
    if (learner.isDecided(slot)) acceptor.acknowledge(this.#ballot, this.#base, out);
    else acceptor.vote(this.#ballot, this.#base, slot, value, out);
    ensures(
      () => this.#nextSlot === slot + 1 && this.#proposed.at(slot) === value,
      'propose-5: each slot is proposed once (P3)',
    );
    ensures(
      () => valueKindOf(value) !== 'stop' || this.freeSlots === 0,
      'propose-6: no slot is free after a stop (R9)',
    );
  }

  /** Returns true if the 2b is for this ballot, in which case the caller runs `countVotes`. */
  on2b(from: ReplicaId, message: Phase2b, nowMs: number, out: Outbox): boolean {
    const { ballot, through, payload } = message;
    if (!this.isLeading || !sameBallot(ballot, this.#ballot)) return false;
    if (from === this.#options.settings.self) {
      if (through > this.#ownWatermark) this.#ownProgressAtMs = nowMs;
      this.#ownWatermark = Math.max(this.#ownWatermark, through);
      ensures(
        () => through < this.#nextSlot || this.#options.learner.isDecided(through),
        'count-2: the leader’s own watermark covers only proposed or decided slots (P5)',
      );
    } else {
      const progress = this.#followers.get(from);
      if (progress === undefined) return false;
      progress.on2b(through, nowMs);
      progress.payload = payload;
      this.#followers.replicateTo(progress, nowMs, out);
    }
    return true;
  }

  /** Decides every slot up to the highest watermark that a quorum has reached. */
  countVotes(): void {
    requires(() => this.isLeading, 'count-3: only a leader counts votes (P5)');
    const proposed = this.#proposed;
    if (proposed.size === 0) return;
    const { learner, quorum } = this.#options;
    const quorumWatermark = quorum.highestReached((m) => this.#watermarkOf(m));
    ensures(
      () => this.#countVotersAt(quorumWatermark) >= quorum.size,
      'count-1: every decided slot is durable on a quorum of distinct voters (P5)',
      () => quorumWatermark >= this.#base,
    );
    for (let slot = proposed.firstSlot; slot < proposed.nextSlot; slot += 1) {
      if (slot > quorumWatermark) break;
      const value = proposed.shift();
      this.#undecidedBytes -= value.bytes.length;
      learner.decide(slot, value);
    }
    ensures(
      () => proposed.size === 0 || proposed.firstSlot > quorumWatermark,
      'count-4: every slot that a quorum holds is decided immediately (P5)',
    );
  }

  #watermarkOf(id: ReplicaId): Slot {
    const { self } = this.#options.settings;
    return id === self ? this.#ownWatermark : (this.#followers.get(id)?.acceptedThrough ?? 0);
  }

  #countVotersAt(through: Slot): number {
    const { voters } = this.#options.quorum;
    return new Set(voters.filter((id) => this.#watermarkOf(id) >= through)).size;
  }

  /**
   * True if a value decided elsewhere proves that this leader was deposed: the slot is at or above
   * `base`, and this leader has proposed a different value there, or no value yet.
   */
  isDeposedBy(slot: Slot, value: Value): boolean {
    if (!this.isLeading || slot < this.#base) return false;
    if (slot >= this.#nextSlot) return true;
    const own = this.valueAt(slot);
    return own !== undefined && !sameValue(own, value);
  }

  onHeartbeatReply(from: ReplicaId, message: HeartbeatReply): void {
    if (this.#reads === undefined || !sameBallot(message.ballot, this.#ballot)) return;
    const progress = this.#followers.get(from);
    if (progress === undefined || message.round > this.#reads.round) return;
    progress.executedThrough = message.executedThrough;
    progress.isDiskFull = message.isDiskFull;
    progress.eligibility = message.eligibility ?? defaultEligibility;
    progress.onHeartbeatReply();
    this.#reads.onHeartbeatReply(from, message.round);
  }

  onLeaseGrant(from: ReplicaId, { ballot, round }: LeaseGrant): void {
    if (this.#reads === undefined || !sameBallot(ballot, this.#ballot)) return;
    if (this.#peers.includes(from) && round <= this.#reads.round)
      this.#reads.onLeaseGrant(from, round);
  }

  onTick(nowMs: number, out: Outbox): void {
    if (!this.isLeading) return;
    this.#followers.onTick(nowMs, out);
    // If nothing is being decided, let lagging followers vote on new slots before they catch up.
    this.#followers.raiseBasesIfStalled(nowMs);
    if (nowMs - this.#heartbeatAtMs >= this.#options.settings.timings.heartbeatMs) {
      this.sendHeartbeat(nowMs, out);
    }
  }

  /** On the leader: true if its own vote is durable in every slot that it has proposed. */
  get areOwnVotesDurable(): boolean {
    return this.#ownWatermark >= this.#nextSlot - 1;
  }

  /** How long the leader's log has had votes to write without completing any, or 0 if idle. */
  localLogStalledMs(nowMs: number): number {
    if (!this.isLeading || this.areOwnVotesDurable) return 0;
    return nowMs - this.#ownProgressAtMs;
  }

  /** True if a quorum has replied to a heartbeat sent within the last `withinMs`. */
  hasQuorum(withinMs: number, nowMs: number): boolean {
    return this.#reads !== undefined && nowMs - this.#reads.lastQuorumContactMs() < withinMs;
  }

  /** The oldest slot that this leader has proposed and that is not decided, with its value. */
  get oldestUndecided(): readonly [Slot, Value] | undefined {
    const slot = this.#proposed.firstSlot;
    const value = this.#proposed.at(slot);
    return value && [slot, value];
  }

  /**
   * The voters that could become leader: they replied recently, and their watermarks have reached
   * the last dispatched slot.
   */
  transferCandidates(nowMs: number): FollowerProgress[] {
    const { learner } = this.#options;
    return this.responsiveVoters(nowMs).filter(
      ({ acceptedThrough }) => acceptedThrough >= learner.dispatchedThrough,
    );
  }

  /** The other voters that have replied within the last election timeout. */
  responsiveVoters(nowMs: number): FollowerProgress[] {
    const { quorum, settings } = this.#options;
    const timeoutMs = electionTimeoutOf(settings);
    return this.#followers.all.filter(
      ({ id, hasReplied }) =>
        quorum.voters.includes(id) &&
        hasReplied &&
        nowMs - (this.#reads?.lastContactMs(id) ?? -Infinity) < timeoutMs,
    );
  }

  /**
   * True if the leader is stuck fetching its missing slots below `base`, and must campaign again.
   */
  isLearningStalled(nowMs: number): boolean {
    const { settings } = this.#options;
    const timeoutMs = Math.max(settings.timings.learnStallMs, 2 * stallTimeoutOf(settings));
    return this.msSinceLearned(nowMs) > timeoutMs;
  }

  /** Time since the leader last fetched a missing slot below `base`, or 0 if none is missing. */
  msSinceLearned(nowMs: number): number {
    if (!this.isLeading || this.#options.learner.dispatchedThrough + 1 >= this.#base) return 0;
    return nowMs - this.#lastLearnedAtMs;
  }

  onLearned(nowMs: number): void {
    this.#lastLearnedAtMs = nowMs;
  }

  /** Excludes `delayMs`, during which the missing slots were in transit, from `msSinceLearned`. */
  onLearningDelayed(delayMs: number, nowMs: number): void {
    this.#lastLearnedAtMs = Math.min(nowMs, this.#lastLearnedAtMs + delayMs);
  }

  /** Records that a catch-up reply sent `values` to a follower, so that no 2a repeats them. */
  onServedCatchUp(to: ReplicaId, fromSlot: Slot, values: readonly Value[], nowMs: number): void {
    this.#followers.onServedCatchUp(to, fromSlot, values, nowMs);
  }

  sendHeartbeat(nowMs: number, out: Outbox): void {
    requires(() => this.isLeading, 'heartbeat-1: only a leader sends heartbeats (P6)');
    const message: Heartbeat = {
      kind: 'heartbeat',
      ballot: this.#ballot,
      base: this.#base,
      decidedThrough: this.#options.learner.dispatchedThrough,
      round: this.#reads?.nextRound(nowMs) ?? 0,
      leaseMs: this.#reads?.lease.requestedMs ?? 0,
      cookie: this.#options.settings.userData?.leaderCookie,
    };
    this.#heartbeatAtMs = nowMs;
    for (const progress of this.#followers.byId.values()) {
      const { id, base } = progress;
      progress.announcedThrough = message.decidedThrough;
      out.send(id, base === message.base ? message : { ...message, base });
    }
  }

  /** Handles a follower's request to be told of decisions at once, for a limited time. */
  onSubscribe(from: ReplicaId, nowMs: number): void {
    this.#followers.subscribe(from, nowMs + subscriptionMs);
  }

  /** True if a subscribed follower has yet to learn of a decision. */
  get owesNotices(): boolean {
    if (!this.#followers.hasSubscribers) return false;
    const { dispatchedThrough } = this.#options.learner;
    for (const { announcedThrough, subscribedUntilMs } of this.#followers.byId.values())
      if (subscribedUntilMs !== undefined && announcedThrough < dispatchedThrough) return true;
    return false;
  }

  /** Sends a `decided` message to the followers that no 2a or heartbeat has told of a decision. */
  announceDecisions(to: 'all' | 'subscribers', out: Outbox): void {
    const decidedThrough = this.#options.learner.dispatchedThrough;
    const { ballot, base } = this;
    for (const progress of this.#followers.byId.values()) {
      if (to === 'subscribers' && progress.subscribedUntilMs === undefined) continue;
      if (progress.announcedThrough >= decidedThrough) continue;
      progress.announcedThrough = decidedThrough;
      out.send(progress.id, { kind: 'decided', ballot, base, decidedThrough });
    }
  }

  /** Returns the `decided` message that this leader could send now. Changes no state. */
  readonly createDecisionNotice = (): Message | undefined => {
    if (!this.isLeading) return undefined;
    const decidedThrough = this.#options.learner.dispatchedThrough;
    return { kind: 'decided', ballot: this.ballot, base: this.base, decidedThrough };
  };

  stepDown(): void {
    this.#candidacy = undefined;
    this.#reads = undefined;
    this.#stopProposed = false;
    this.#isAdoptionPartial = false;
    this.#proposed.reset(/* nextSlot */ 0);
    this.#undecidedBytes = 0;
    this.#ballotBytes = 0;
    this.#followers.clear();
    this.#ownWatermark = 0;
  }

  /** The replication progress of each follower. Empty unless this replica is the leader. */
  get followers(): ReadonlyMap<ReplicaId, FollowerProgress> {
    return this.#followers.byId;
  }

  progressOf(id: ReplicaId): FollowerProgress | undefined {
    return this.#followers.get(id);
  }

  #startPhase2(adoption: Adoption, nowMs: number, out: Outbox): void {
    const { base, values, decided, reportedThrough } = adoption;
    const { learner, quorum, settings } = this.#options;
    requires(() => this.isCandidate, 'lead-7: only a candidate becomes leader (P4)');
    this.#candidacy = undefined;
    this.#reads = new LeaderReads(settings.self, quorum, nowMs, settings.lease);
    this.#base = base;
    this.#nextSlot = base;
    this.#proposed.reset(base);
    this.#barrier = base + values.length - 1;
    this.#ownWatermark = base - 1;
    // All slots below `base` are decided, even if no 1b's `decidedThrough` is that high. Tell the
    // learner, so that this replica fetches them.
    learner.noteDecidedThrough(base - 1);
    this.#followers.beginBallot(base);
    this.sendHeartbeat(nowMs, out);
    for (const [slot, value] of decided) {
      if (learner.isDecided(slot)) continue;
      out.persist([{ kind: 'decided', slot, value }]);
      learner.decide(slot, value);
    }
    for (const value of values) if (!this.#stopProposed) this.propose(value, nowMs, out);
    // Recompute the barrier, because the loop skips any values after an adopted stop. Their slots
    // are outside this configuration.
    this.#barrier = this.#nextSlot - 1;
    if (reportedThrough !== undefined && !this.#stopProposed) {
      this.#isAdoptionPartial = true;
      this.#barrier = reportedThrough;
    }
    ensuresAll(leadClauses, () => this.#captureNewLeaderState(adoption));
  }

  #captureNewLeaderState(adoption: Adoption): NewLeaderState {
    return {
      adoption,
      dispatchedThrough: this.#options.learner.dispatchedThrough,
      nextSlot: this.#nextSlot,
      barrier: this.#barrier,
      inFlight: this.#proposed.size,
      stopProposed: this.#stopProposed,
      followerWatermarks: this.#followers.all.map(({ acceptedThrough }) => acceptedThrough),
    };
  }
}
