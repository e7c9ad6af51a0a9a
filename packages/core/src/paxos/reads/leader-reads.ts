/**
 * The leader's side of linearizable reads in one ballot. Each heartbeat has a round number. Once a
 * quorum has replied to a round, the leader may answer the reads that arrived before it sent that
 * round's heartbeat.
 *
 * IDs such as (L2) refer to rules in docs/internals/protocol.md.
 */
import { ensures, old, requires } from '@rsl/contracts';
import { Lease, type LeaseTerms } from './lease.ts';
import type { ReplicaId } from '../membership.ts';
import type { Quorum } from '../quorum.ts';
import type { Slot } from '../slot.ts';

/** A replica's request for a read index. The reply echoes `number`. */
export interface ReadIndexRequest {
  readonly from: ReplicaId;
  readonly number: number;
}

/** How many heartbeat send times are kept. Replies to older heartbeats do not count as contact. */
const roundsRetained = 1_024;

/** The reads that are waiting for a quorum to reply to the heartbeat with round `number`. */
interface Round {
  readonly number: number;
  readonly requests: readonly ReadIndexRequest[];
  /** A replica may serve these reads once it has executed through this slot (the read index). */
  readonly readIndex: Slot;
}

export class LeaderReads {
  readonly lease: Lease;
  readonly #self: ReplicaId;
  readonly #quorum: Quorum;
  readonly #lastRepliedRound = new Map<ReplicaId, number>();
  /** When each member was last in contact: the send time of the newest heartbeat it replied to. */
  readonly #lastContactMs = new Map<ReplicaId, number>();
  readonly #sentAtMsByRound = new Map<number, number>();
  #round = 0;
  #waitingReads: ReadIndexRequest[] = [];
  #runningRound: Round | undefined;

  constructor(self: ReplicaId, quorum: Quorum, nowMs: number, terms?: LeaseTerms) {
    this.#self = self;
    this.#quorum = quorum;
    this.lease = new Lease(self, quorum, terms);
    for (const voter of quorum.voters) this.#lastContactMs.set(voter, nowMs);
  }

  /** The round number of the last heartbeat sent. */
  get round(): number {
    return this.#round;
  }

  /** Allocates the round number for a heartbeat that is sent now. */
  nextRound(nowMs: number): number {
    this.#round += 1;
    this.#sentAtMsByRound.set(this.#round, nowMs);
    this.#sentAtMsByRound.delete(this.#round - roundsRetained);
    return this.#round;
  }

  get isIdle(): boolean {
    return this.#runningRound === undefined && this.#waitingReads.length === 0;
  }

  /**
   * Called when an idle group resumes its heartbeats. Treats every voter as just contacted, so that
   * the pause does not look like a lost quorum.
   */
  onWoken(nowMs: number): void {
    const wasHeld = old(() => this.lease.isHeld(nowMs));
    for (const voter of this.#quorum.voters) this.#lastContactMs.set(voter, nowMs);
    ensures(() => this.lastQuorumContactMs() >= nowMs, 'woken-1: the quorum timer restarts (L2)');
    ensures(() => this.lease.isHeld(nowMs) === wasHeld, 'woken-2: waking renews no lease (Q2)');
  }

  enqueue(read: ReadIndexRequest): void {
    this.#waitingReads.push(read);
  }

  /**
   * Starts a round for all waiting reads, unless a round is running. If it returns true, the caller
   * must send a heartbeat. `readIndex` must be at or above every slot that is decided or was
   * adopted in phase 1.
   */
  startRound(readIndex: Slot): boolean {
    if (this.#runningRound !== undefined || this.#waitingReads.length === 0) return false;
    const waiting = old(() => this.#waitingReads);
    this.#runningRound = { number: this.#round + 1, requests: this.#waitingReads, readIndex };
    this.#waitingReads = [];
    const { number } = this.#runningRound;
    ensures(() => number > this.#round, 'read-2: a round needs a new heartbeat (Q1)');
    ensures(
      () => this.#waitingReads.length === 0 && this.#runningRound?.requests === waiting,
      'read-5: a round covers exactly the reads that were waiting when it started (Q1)',
    );
    return true;
  }

  /** Records contact with `from` as of the heartbeat's send time, however late the reply is. */
  onHeartbeatReply(from: ReplicaId, round: number): void {
    requires(() => round <= this.#round, 'read-1: a reply is for a round that was sent (Q1)');
    requires(() => from !== this.#self, 'read-6: the leader does not reply to itself (P5)');
    const before = old(() => this.#lastRepliedRound.get(from) ?? 0);
    const sentAtMs = this.#sentAtMsByRound.get(round) ?? -Infinity;
    this.#lastContactMs.set(from, Math.max(this.#lastContactMs.get(from) ?? -Infinity, sentAtMs));
    this.#lastRepliedRound.set(from, Math.max(this.#lastRepliedRound.get(from) ?? 0, round));
    ensures(
      () => (this.#lastRepliedRound.get(from) ?? -1) >= before,
      'read-7: a late reply does not override a newer one (Q1)',
    );
  }

  /** Records a lease grant, which is measured from the time at which heartbeat `round` was sent. */
  onLeaseGrant(from: ReplicaId, round: number): void {
    requires(() => round <= this.#round, 'lease-1: a grant is for a round that was sent (Q2)');
    this.lease.onGrant(from, this.#sentAtMsByRound.get(round) ?? -Infinity);
  }

  /** Ends and returns the running round if a quorum has replied to it. */
  takeConfirmedRound(): Omit<Round, 'number'> | undefined {
    const running = this.#runningRound;
    if (running === undefined) return undefined;
    const lastRoundOf = (id: ReplicaId): number =>
      id === this.#self ? this.#round : (this.#lastRepliedRound.get(id) ?? -1);
    if (this.#quorum.highestReached(lastRoundOf) < running.number) return undefined;
    ensures(
      () => this.#countReplies(running.number) >= this.#quorum.size,
      'read-3: a quorum of distinct voters has replied to this round or a later one (Q1)',
    );
    this.#runningRound = undefined;
    return running;
  }

  #countReplies(round: number): number {
    const others = this.#quorum.voters.filter((id) => id !== this.#self);
    const selfCount = this.#quorum.voters.length - others.length; // 1 if this leader is a voter.
    return (
      selfCount + others.filter((id) => (this.#lastRepliedRound.get(id) ?? -1) >= round).length
    );
  }

  /** True if `id` has replied to heartbeat `round` or a later one. */
  hasReplied(id: ReplicaId, round: number): boolean {
    return (this.#lastRepliedRound.get(id) ?? 0) >= round;
  }

  lastContactMs(id: ReplicaId): number {
    return this.#lastContactMs.get(id) ?? -Infinity;
  }

  /** When this leader last had contact with a quorum, or Infinity if it is the only voter. */
  lastQuorumContactMs(): number {
    const contactOf = (id: ReplicaId): number =>
      id === this.#self ? Infinity : this.lastContactMs(id);
    return this.#quorum.highestReached(contactOf);
  }

  /** Removes all unanswered requests. The caller answers them under its lease, or rejects them. */
  drain(): readonly ReadIndexRequest[] {
    const requests = [...(this.#runningRound?.requests ?? []), ...this.#waitingReads];
    this.#runningRound = undefined;
    this.#waitingReads = [];
    return requests;
  }
}
