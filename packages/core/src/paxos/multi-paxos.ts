import { old } from '@rsl/contracts';
import type { Acceptor } from './acceptor.ts';
import { type Ballot, compareBallots, sameBallot, zeroBallot, type LeaderView } from './ballot.ts';
import { checkStep } from './contracts/replica-step.ts';
import { DecidedThroughWriter } from './learning/decided-through-writer.ts';
import type { Effect } from './effect.ts';
import type { Election } from './election/election.ts';
import type { Executor } from './executor.ts';
import type { LeaseGrantor } from './reads/lease-grantor.ts';
import { LeadershipTransfer } from './election/leadership-transfer.ts';
import type { Input } from './input.ts';
import { capturePaxosState } from './contracts/invariants.ts';
import type { Learner } from './learner.ts';
import { LogRepair } from './learning/log-repair.ts';
import { isVoter, type Membership, peerIdsOf, type ReplicaId } from './membership.ts';
import type { Heartbeat, LearnReply, Message, Nack, Phase1a } from './messages.ts';
import { Outbox } from './outbox.ts';
import { PreVote } from './election/pre-vote.ts';
import type { Proposer } from './proposer.ts';
import type { Protocol, ReplicaView, RestoredState, Role } from './protocol.ts';
import { ReadIndex } from './reads/read-index.ts';
import { LeaderRecovery } from './leader-recovery.ts';
import { IdleCheck } from './idle-check.ts';
import { installSnapshot, createRoles, truncateLog } from './roles.ts';
import type { PaxosSettings } from './settings.ts';
import type { Slot } from './slot.ts';
import { unreachable } from '../unreachable.ts';
import type { Value } from './value.ts';

/** Multi-Paxos for one configuration. Routes between the roles, and owns only who leads. */
export class MultiPaxos implements Protocol {
  readonly membership: Membership;
  readonly acceptor: Acceptor;
  readonly learner: Learner;
  readonly proposer: Proposer;
  readonly executor: Executor;
  readonly election: Election;
  readonly leaseGrantor: LeaseGrantor;
  readonly #settings: PaxosSettings;
  readonly #reading: ReadIndex;
  readonly #decidedRecord: DecidedThroughWriter;
  readonly #learning: LogRepair;
  readonly #handOver: LeadershipTransfer;
  readonly #preVote: PreVote;
  readonly #rest: IdleCheck;
  readonly #recovery = new LeaderRecovery();
  readonly #out = new Outbox();
  #voter: boolean;
  #maxRound: number;
  #leader: LeaderView | undefined;
  #full = false;

  constructor(
    membership: Membership,
    restored: RestoredState,
    settings: PaxosSettings,
    nowMs: number,
  ) {
    this.membership = membership;
    this.#settings = settings;
    this.#voter = isVoter(membership, settings) && restored.isAwaitingAdmission !== true;
    const others = peerIdsOf(membership.members, settings.self);
    const roles = createRoles(membership, restored, settings, nowMs);
    this.acceptor = roles.acceptor;
    this.executor = roles.executor;
    this.learner = roles.learner;
    this.proposer = roles.proposer;
    this.election = roles.election;
    this.leaseGrantor = roles.leaseGrantor;
    this.#preVote = new PreVote(this.election, others);
    this.#reading = new ReadIndex(settings, this.proposer, this.executor);
    this.#decidedRecord = new DecidedThroughWriter(settings, this.executor, nowMs);
    this.#learning = new LogRepair(settings, { ...roles, membership });
    this.#handOver = new LeadershipTransfer(this.proposer, settings.timings.leaderStallMs);
    this.#rest = new IdleCheck({
      ...roles,
      decidedThroughWriter: this.#decidedRecord,
      readIndex: this.#reading,
    });
    this.#maxRound = restored.promised.round;
  }

  get view(): ReplicaView {
    const { acceptor, executor, proposer } = this;
    return {
      role: this.#role(),
      ballot: proposer.ballot,
      promised: acceptor.promised,
      isVoter: this.#voter,
      leader: this.#leader,
      membership: this.membership,
      firstSlot: acceptor.firstSlot,
      dispatchedThrough: executor.dispatchedThrough,
      executedThrough: executor.executedThrough,
      proposedThrough: proposer.proposedThrough,
      freeSlots: this.#room(),
    };
  }

  get isIdle(): boolean {
    return this.#rest.isIdle(this.#leader) && !this.#full;
  }

  step(input: Input, nowMs: number): readonly Effect[] {
    const before = old(() => capturePaxosState(this));
    this.#route(input, nowMs);
    this.#settle(nowMs);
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
        return this.#onPropose(input.value, nowMs);
      case 'read':
        return this.#reading.add(input.read);
      case 'cancel-read':
        return this.#reading.cancel(input.read);
      case 'executed':
        return this.executor.onExecuted(input.through);
      case 'storage':
        return void (this.#full = input.isDiskFull);
      case 'admitted':
        return void (this.#voter = isVoter(this.membership, this.#settings));
      case 'suspended':
        return this.proposer.reads?.lease.relinquish();
      case 'woken':
        return this.#rest.onWoken(nowMs);
      case 'turn-end':
        return this.proposer.onTurnEnd(this.#out);
      case 'campaign':
        return this.#mayVote() ? this.#stand(nowMs) : undefined;
      case 'snapshot-installed':
        this.#onInstalled(input.slot, nowMs);
        return this.executor.onSnapshotMembership(input.membership, this.#out);
      case 'truncate':
        return truncateLog(this, input.before, this.#out);
      case 'decided-hint':
        return this.#onTold(input);
      case 'cross-config-message':
      case 'layer-message':
      case 'layer-response':
      case 'connection':
        return;
      default:
        return unreachable(input);
    }
  }

  /** What follows from any input: release, record, recover, read. */
  #settle(nowMs: number): void {
    const before = this.executor.dispatchedThrough;
    if (this.executor.stoppedAt === undefined) {
      this.learner.dispatchDecided(this.acceptor.votes, this.#out);
    }
    if (this.executor.dispatchedThrough > before) {
      this.acceptor.forgetDispatched();
      this.#decidedRecord.writeIfDue(nowMs, this.#out);
    }
    // Its configuration is over: nothing more is to be decided in it (R9). Its last word is that.
    if (this.executor.stoppedAt !== undefined && this.#role() !== 'follower') {
      this.proposer.onTurnEnd(this.#out);
      this.#follow(undefined);
    }
    this.#recovery.emitIfRecovered(this.proposer, this.executor, this.#out);
    this.#reading.advance(this.#leader, nowMs, this.#out);
  }

  #role(): Role {
    if (this.proposer.isLeading) return 'phase2';
    if (this.proposer.isCandidate) return 'phase1';
    return this.#preVote.isActive ? 'pre-candidate' : 'follower';
  }

  #room(): number {
    return this.#mayVote() && !this.#full ? this.proposer.freeSlots : 0;
  }

  #mayVote(): boolean {
    return this.#voter && this.executor.stoppedAt === undefined;
  }

  // ---- time

  #onTick(nowMs: number): void {
    this.#decidedRecord.writeIfDue(nowMs, this.#out);
    this.#learning.onTick(this.#leader?.id, nowMs, this.#out);
    if (!this.#mayVote()) return;
    if (this.proposer.isLeading) return this.#lead(nowMs);
    // To stand again while its own promise is being written would make its own 1a's old.
    if (!this.election.isDue(nowMs) || this.proposer.isPersistingPromise) return;
    if (!this.leaseGrantor.canPromise(this.#settings.self, nowMs)) return;
    if (!this.proposer.resend1a(this.#out)) return this.#ask(nowMs);
    this.election.onPromised(nowMs);
  }

  #lead(nowMs: number): void {
    const { electionTimeoutMsMin } = this.#settings.timings;
    if (!this.proposer.hasQuorum(1.5 * electionTimeoutMsMin, nowMs)) {
      // Nobody answers (L2): somebody else may lead already, and whoever waits here must know.
      this.election.onSteppedDown(nowMs);
      return this.#follow(undefined);
    }
    if (this.proposer.isLearningStalled(nowMs)) return this.#stand(nowMs);
    this.#handOver.onTick(this.#full, nowMs, this.#out);
    this.proposer.onTick(nowMs, this.#out);
  }

  #ask(nowMs: number): void {
    this.#follow(undefined);
    const { number: configuration } = this.membership;
    const ballot = { configuration, round: this.#maxRound, proposer: this.#settings.self };
    if (this.#preVote.start(ballot, nowMs, this.#out)) this.#stand(nowMs);
  }

  /** Never against a leader that it has granted a lease to, whatever made it try (Q2). */
  #stand(nowMs: number, freed = zeroBallot): void {
    this.leaseGrantor.release(freed);
    if (!this.leaseGrantor.canPromise(this.#settings.self, nowMs)) return;
    this.#follow(undefined);
    this.election.onCampaignStarted(nowMs);
    this.#maxRound = Math.max(this.#maxRound, this.acceptor.promised.round) + 1;
    this.proposer.startPhase1(this.#maxRound, nowMs, this.#out, freed);
  }

  /** Leads and stands no more; `leader` is whom it has heard instead, if anybody. */
  #follow(heard: LeaderView | undefined): void {
    const leader = heard?.id === this.#settings.self ? undefined : heard;
    const wasLeading = this.proposer.isLeading;
    this.#reading.rejectAll(this.#out);
    this.proposer.stepDown();
    this.#preVote.end();
    const changed = this.#leader?.id !== leader?.id;
    this.#leader = leader;
    if (wasLeading || changed) this.#out.add({ kind: 'following', leader: leader?.id });
  }

  /** A leader's message at or above the promise. */
  #onLeaderHeard(from: ReplicaId, ballot: Ballot, nowMs: number): void {
    if (from === this.#settings.self) return;
    this.election.onLeaderContact(nowMs);
    const ours = this.proposer.isLeading || this.proposer.isCandidate || this.#preVote.isActive;
    if (ours && compareBallots(ballot, this.proposer.ballot) >= 0) this.#follow(this.#leader);
  }

  // ---- messages

  #onMessage(from: ReplicaId, message: Message, nowMs: number): void {
    if ('ballot' in message) {
      if (message.ballot.configuration !== this.membership.number) return;
      this.#maxRound = Math.max(this.#maxRound, message.ballot.round);
    }
    switch (message.kind) {
      case 'pre-vote':
        return this.#onMayI(from, message.ballot, nowMs);
      case 'pre-vote-granted':
        if (this.#mayVote() && this.#preVote.onGranted(from, message.ballot)) this.#stand(nowMs);
        return;
      case 'timeout-now':
        return this.#onStandNow(message.ballot, nowMs);
      case '1a':
        return this.#on1a(from, message, nowMs);
      case '1b':
        return this.#on1b(from, message, nowMs);
      case '2a':
        if (!this.#mayVote()) return;
        if (this.#isCurrent(message.ballot)) this.#onLeaderHeard(from, message.ballot, nowMs);
        this.acceptor.on2a(from, message, this.#out);
        if (!this.#isCurrent(message.ballot)) return;
        return this.learner.onLeaderDecided(message.ballot, message.base, message.decidedThrough);
      case '2b':
        if (this.proposer.on2b(from, message, nowMs, this.#out)) this.proposer.countVotes();
        return;
      case 'nack':
        return this.#onNack(message, nowMs);
      case 'heartbeat':
        return this.#onHeartbeat(from, message, nowMs);
      case 'decided':
        if (!this.#isCurrent(message.ballot)) return;
        this.#onLeaderHeard(from, message.ballot, nowMs);
        return this.learner.onLeaderDecided(message.ballot, message.base, message.decidedThrough);
      case 'heartbeat-reply':
        return this.proposer.onHeartbeatReply(from, message);
      case 'lease-grant':
        return this.proposer.onLeaseGrant(from, message);
      case 'learn-request':
        return this.#learning.onRequest(from, message, this.#out);
      case 'learn-reply':
        return this.#onLearnReply(from, message, nowMs);
      case 'read-request':
        return this.#reading.onRequest(from, message.number, this.#out);
      case 'read-reply':
        return this.#reading.onReply(message);
      default:
        return unreachable(message);
    }
  }

  #isCurrent(ballot: Ballot): boolean {
    return compareBallots(ballot, this.acceptor.promised) >= 0;
  }

  #onMayI(from: ReplicaId, ballot: Ballot, nowMs: number): void {
    if (!this.#mayVote() || !this.leaseGrantor.canPromise(from, nowMs)) return;
    const { electionTimeoutMsMin } = this.#settings.timings;
    const fine = this.proposer.hasQuorum(electionTimeoutMsMin, nowMs);
    const deposesNobody = this.#leader?.id === from || this.election.wouldGrantPreVote(nowMs);
    if (!fine && deposesNobody) this.#out.send(from, { kind: 'pre-vote-granted', ballot });
  }

  /** Its leader gives up its place to it: whoever else hears that leader need not be asked (L4). */
  #onStandNow(ballot: Ballot, nowMs: number): void {
    const isLed = this.#leader !== undefined && sameBallot(this.#leader.ballot, ballot);
    if (isLed && this.#mayVote() && !this.#full) this.#stand(nowMs, ballot);
  }

  #on1a(from: ReplicaId, message: Phase1a, nowMs: number): void {
    if (!this.#mayVote() || from === this.#settings.self) return;
    this.leaseGrantor.release(message.releasedLease);
    if (!this.leaseGrantor.canPromise(from, nowMs)) return;
    if (!this.acceptor.on1a(from, message, this.#out)) return;
    const again = this.#leader !== undefined && sameBallot(this.#leader.ballot, message.ballot);
    this.#follow(again ? this.#leader : undefined);
    this.election.onLeaderContact(nowMs);
  }

  #on1b(from: ReplicaId, message: Message & { kind: '1b' }, nowMs: number): void {
    if (!this.#mayVote()) return;
    if (this.proposer.isCandidate) this.election.onPromised(nowMs);
    if (!this.proposer.on1b(from, message, nowMs, this.#out)) return;
    this.election.onElected();
    const { ballot } = this.proposer;
    this.#leader = { id: this.#settings.self, ballot };
    this.#out.add({ kind: 'leading', ballot });
  }

  #onNack({ ballot, promised }: Nack, nowMs: number): void {
    this.#maxRound = Math.max(this.#maxRound, promised.round);
    if (!sameBallot(ballot, this.proposer.ballot)) return;
    if (this.proposer.isLeading) {
      // A leader with a live quorum goes on above whoever disturbed it, but for its heir (L1, L3).
      const { electionTimeoutMsMin } = this.#settings.timings;
      const isFine = this.proposer.hasQuorum(electionTimeoutMsMin, nowMs);
      if (isFine && !this.#handOver.isInProgress(nowMs)) this.#stand(nowMs);
      else this.#follow(undefined);
    } else if (this.proposer.isCandidate) {
      this.#follow(undefined);
      this.election.onNack(nowMs);
    }
  }

  #onHeartbeat(from: ReplicaId, message: Heartbeat, nowMs: number): void {
    const { ballot, base, decidedThrough, round } = message;
    if (!this.#isCurrent(ballot)) {
      if (!this.#mayVote()) return;
      return this.#out.send(from, { kind: 'nack', ballot, promised: this.acceptor.promised });
    }
    this.#onLeaderHeard(from, ballot, nowMs);
    this.#ledBy({ id: from, ballot });
    this.learner.onLeaderDecided(ballot, base, decidedThrough);
    if (!this.#mayVote()) return;
    const { executedThrough } = this.executor;
    const isDiskFull = this.#full;
    this.#out.send(from, { kind: 'heartbeat-reply', ballot, round, executedThrough, isDiskFull });
    this.acceptor.acknowledge(ballot, base, this.#out);
    this.leaseGrantor.onHeartbeat(message, nowMs, this.#out);
  }

  /** Whoever votes hears its leader itself. */
  #onTold({ from, leader, through }: Input & { kind: 'decided-hint' }): void {
    this.#learning.onDecidedHint(from, through);
    if (leader !== undefined && !this.#voter) this.#ledBy(leader);
  }

  #ledBy(leader: LeaderView): void {
    const known = this.#leader;
    if (compareBallots(leader.ballot, known?.ballot ?? zeroBallot) < 0) return;
    this.#leader = leader;
    if (known?.id !== leader.id) this.#out.add({ kind: 'following', leader: leader.id });
  }

  #onLearnReply(from: ReplicaId, reply: LearnReply, nowMs: number): void {
    if (this.#learning.contradictsProposals(reply)) {
      // Another leads above it: it has lost its ballot, and did not know (P8).
      this.election.onSteppedDown(nowMs);
      this.#follow(undefined);
    }
    this.#learning.onReply(from, reply, this.#leader?.id, nowMs, this.#out);
  }

  #onPropose(value: Value, nowMs: number): void {
    if (this.#room() > 0) this.proposer.propose(value, nowMs, this.#out);
    else this.#out.add({ kind: 'reject', value, leader: this.#leader?.id });
  }

  #onInstalled(slot: Slot, nowMs: number): void {
    if (slot <= this.executor.dispatchedThrough) return;
    this.election.onSteppedDown(nowMs);
    this.#follow(this.#leader);
    installSnapshot(this, slot, this.#out);
  }
}
