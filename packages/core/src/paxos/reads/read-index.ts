/**
 * Linearizable reads. A replica asks the leader for a target slot (the read index), and runs its
 * reads once it has executed that slot. This class sends those requests and, on the leader, answers
 * them.
 *
 * IDs such as (Q1) refer to rules in docs/internals/protocol.md.
 */
import { ensures } from '@rsl/contracts';
import type { LeaderView } from '../ballot.ts';
import type { Executor } from '../executor.ts';
import type { ReadId } from '../input.ts';
import type { ReplicaId } from '../membership.ts';
import type { ReadReply } from '../messages.ts';
import type { Outbox } from '../outbox.ts';
import type { Proposer } from '../proposer.ts';
import { PendingReads } from './pending-reads.ts';
import type { PaxosSettings } from '../settings.ts';
import type { Slot } from '../slot.ts';

export class ReadIndex {
  readonly #self: ReplicaId;
  readonly #proposer: Proposer;
  readonly #executor: Executor;
  readonly #localReads: PendingReads;

  constructor(settings: PaxosSettings, proposer: Proposer, executor: Executor) {
    const { self, timings, random } = settings;
    this.#self = self;
    this.#proposer = proposer;
    this.#executor = executor;
    // Request numbers start at a random value, so that replies from before a restart are ignored.
    this.#localReads = new PendingReads(timings.electionTimeoutMsMin, random.nextInt(2 ** 47));
  }

  /** True if no local read is pending and, on the leader, no request is unanswered. */
  get isIdle(): boolean {
    return this.#localReads.isIdle && (this.#proposer.reads?.isIdle ?? true);
  }

  add(read: ReadId): void {
    this.#localReads.add(read);
  }

  cancel(read: ReadId): void {
    this.#localReads.cancel(read);
  }

  /** Queues a read request on the leader. Any other replica rejects it, and the sender retries. */
  onRequest(from: ReplicaId, requestNumber: number, out: Outbox): void {
    const leaderReads = this.#proposer.reads;
    if (leaderReads === undefined) this.#reply(from, requestNumber, undefined, out);
    else leaderReads.enqueue({ from, number: requestNumber });
  }

  onReply({ number, slot }: ReadReply): void {
    this.#localReads.onReply(number, slot);
  }

  /** Rejects all unanswered requests. Called before the leader steps down. */
  rejectAll(out: Outbox): void {
    for (const { from, number } of this.#proposer.reads?.drain() ?? []) {
      this.#reply(from, number, undefined, out);
    }
  }

  /** Runs after every input. Sends and answers read requests, and emits reads that are ready. */
  advance(leader: LeaderView | undefined, nowMs: number, out: Outbox): void {
    if (this.isIdle) return;
    // A leader answers its own requests, and has only one in flight at a time. Loop so that the
    // next request is sent as soon as the previous one is answered.
    do this.#sendRequest(leader, nowMs, out);
    while (this.#serveRequests(nowMs, out));
    this.#localReads.emitReadyReads(this.#executor.executedThrough, out);
  }

  #sendRequest(leader: LeaderView | undefined, nowMs: number, out: Outbox): void {
    const number = leader === undefined ? undefined : this.#localReads.nextRequest(leader, nowMs);
    if (leader === undefined || number === undefined) return;
    if (leader.id === this.#self) this.onRequest(leader.id, number, out);
    else out.send(leader.id, { kind: 'read-request', number });
  }

  /**
   * On the leader, answers read requests, and returns true if it answered any. With a lease, all
   * requests are answered at once. Otherwise a request waits for a new round of heartbeats to
   * confirm that this replica still leads, and this method starts that round.
   */
  #serveRequests(nowMs: number, out: Outbox): boolean {
    // Earlier leaders may have decided slots up to `barrier`, the last slot adopted in phase 1.
    const { barrier, reads } = this.#proposer; // `reads` is undefined unless this replica leads.
    if (reads?.isIdle === true) return false;
    const target = Math.max(this.#executor.dispatchedThrough, barrier);
    const hasRecovered = this.#executor.executedThrough >= barrier;
    if (hasRecovered && reads?.lease.isHeld(nowMs)) {
      const requests = reads.drain();
      for (const { from, number } of requests) this.#reply(from, number, target, out);
      return requests.length > 0;
    }
    if (reads?.startRound(target)) this.#proposer.sendHeartbeat(nowMs, out);
    const round = reads?.takeConfirmedRound();
    ensures(
      () => (round?.readIndex ?? Infinity) >= barrier,
      'read-4: a read’s target is not below the leader’s barrier (Q1)',
      /* when */ () => round !== undefined,
    );
    for (const { from, number } of round?.requests ?? []) {
      this.#reply(from, number, round?.readIndex, out);
    }
    return round !== undefined;
  }

  /** Answers a request with the target slot, or rejects it if `slot` is undefined. */
  #reply(to: ReplicaId, number: number, slot: Slot | undefined, out: Outbox): void {
    if (to === this.#self) this.#localReads.onReply(number, slot);
    else out.send(to, { kind: 'read-reply', number, slot });
  }
}
