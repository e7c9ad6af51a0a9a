/**
 * Requests missing decided values from other replicas and serves their requests. Decided values are
 * valid across ballots and configurations, so any replica can serve them. A replica serves:
 * - The slots that it has *dispatched*, that is, passed to its state machine.
 * - Its *backlog*: the decided slots that wait in its log for an earlier, missing slot.
 *
 * A replica reads its own backlog by serving it to itself, so the values arrive in `onReply`.
 *
 * IDs such as (R1) refer to rules in docs/internals/protocol.md.
 */
import { ensures, old, requires } from '@rsl/contracts';
import { persistEffectsIn } from '../contracts/acceptor-state.ts';
import type { LogRecord } from '../log-record.ts';
import { isVoter, type Membership, peerIdsOf, type ReplicaId } from '../membership.ts';
import type { LearnReply, LearnRequest } from '../messages.ts';
import type { Outbox } from '../outbox.ts';
import type { Roles } from '../roles.ts';
import type { PaxosSettings } from '../settings.ts';
import type { Slot } from '../slot.ts';
import { sameValue, type Value } from '../value.ts';
import { CatchUpScheduler } from './catch-up-scheduler.ts';

export interface LogCatchUpContext
  extends Omit<Roles, 'election' | 'leaseGrantor' | 'willingness'> {
  readonly membership: Membership;
}

/** How many non-members to remember as sources, that is, as replicas to request values from. */
const extraSourcesMax = 8;
const noGraceMs = 0;

export class LogCatchUp {
  readonly #settings: PaxosSettings;
  readonly #context: LogCatchUpContext;
  readonly #scheduler: CatchUpScheduler;
  /** The replicas to ask: current and previous members, then those added by `onDecidedHint`. */
  readonly #sources: Set<ReplicaId>;
  /** How many entries at the start of `#sources` are current or previous members. */
  readonly #memberCount: number;
  /** The last attempt to read the backlog. If it failed, the slots are requested from peers. */
  #backlogRead = { fromSlot: 0, atMs: -Infinity, hasFailed: false };
  /** Whether this replica is a voter. Only a voter can expect a missing slot to arrive in a 2a. */
  readonly #isVoter: boolean;
  /** The lowest slot of any 2a that has arrived since the last request. */
  #lowest2aSlot = Infinity;
  /** The slot that was last found missing while the disk was full, and since when. */
  #gap = { slot: 0, sinceMs: 0 };

  constructor(settings: PaxosSettings, context: LogCatchUpContext) {
    this.#settings = settings;
    this.#context = context;
    this.#scheduler = new CatchUpScheduler(settings.timings.learnRetryMs, settings.links);
    this.#isVoter = isVoter(context.membership, settings);
    const { members, previous } = context.membership;
    this.#sources = new Set(peerIdsOf([...members, ...previous], settings.self));
    this.#memberCount = this.#sources.size;
  }

  /** Records that `from` can serve every slot up to `through`. */
  onDecidedHint(from: ReplicaId, through: Slot): void {
    if (from === this.#settings.self) return;
    this.#context.learner.noteDecidedThrough(through);
    if (this.#sources.has(from)) return;
    const oldestExtra = [...this.#sources][this.#memberCount];
    const isFull = this.#sources.size >= this.#memberCount + extraSourcesMax;
    if (isFull && oldestExtra !== undefined) this.#sources.delete(oldestExtra);
    this.#sources.add(from);
    ensures(
      () => this.#sources.size <= this.#memberCount + extraSourcesMax,
      'learn-6: the number of non-member sources is bounded',
    );
  }

  /** Requests a missing slot, but only after half a heartbeat interval, in case its 2a is late. */
  onTick(leader: ReplicaId | undefined, nowMs: number, out: Outbox): void {
    this.#request(leader, this.#settings.timings.heartbeatMs / 2, nowMs, out);
    const { dispatchedThrough, isRefused } = this.#context.executor;
    const peer = this.#settings.self;
    if (isRefused) out.add({ kind: 'snapshot-needed', neededSlot: dispatchedThrough + 1, peer });
    // A leader restarts phase 1 if its own catch-up stalls. Time that replies spend in transit does
    // not count as a stall.
    this.#context.proposer.onLearningDelayed(this.#scheduler.takeTransitMs(), nowMs);
  }

  on2a(slot: Slot): void {
    if (slot < this.#lowest2aSlot) this.#lowest2aSlot = slot;
  }

  /**
   * Called while the disk is full. Records of later slots may fill the log, and cannot be truncated
   * before a missing slot arrives, for which there is no room. So ask for a snapshot, which
   * supplies that slot without using log space. The effect's `peer` is the replica that cannot
   * supply the slot, which here is this replica.
   */
  onDiskFull(nowMs: number, out: Outbox): void {
    const { acceptor, executor, learner } = this.#context;
    const neededSlot = learner.dispatchedThrough + 1;
    if (learner.backlog.has(neededSlot)) return;
    if (learner.backlog.isEmpty) {
      const isMissing = learner.knownThrough >= neededSlot && !executor.isPaused;
      if (!isMissing || acceptor.votes.size === 0 || executor.stoppedAt !== undefined) return;
      // The gap is short, so first give the log a chance to accept the slot from a peer.
      if (this.#gap.slot !== neededSlot) this.#gap = { slot: neededSlot, sinceMs: nowMs };
      if (nowMs - this.#gap.sinceMs < 2 * this.#settings.timings.learnRetryMs) return;
    }
    out.add({ kind: 'snapshot-needed', neededSlot, peer: this.#settings.self });
  }

  /** Serves values from the cache if possible, else from the log. */
  onRequest(
    from: ReplicaId,
    { fromSlot, bytesMax }: LearnRequest,
    nowMs: number,
    out: Outbox,
  ): void {
    const { firstSlot } = this.#context.acceptor;
    const decidedThrough = this.#context.learner.dispatchedThrough;
    const byteLimit = Math.min(bytesMax, this.#settings.limits.replyValueBytesMax);
    if (fromSlot > decidedThrough) return this.#serveBacklog(from, fromSlot, byteLimit, out);
    if (fromSlot >= firstSlot && fromSlot < this.#context.learner.cacheFirstSlot) {
      const slots = { fromSlot, through: decidedThrough, bytesMax: byteLimit };
      return out.add({ kind: 'serve', to: from, ...slots, firstSlot, decidedThrough });
    }
    const values: Value[] = [];
    let bytes = 0;
    for (let slot = fromSlot; slot >= firstSlot && slot <= decidedThrough; slot += 1) {
      const value = this.#context.learner.decidedValue(slot);
      if (value === undefined) break;
      bytes += value.bytes.length;
      if (values.length > 0 && bytes > byteLimit) break;
      values.push(value);
    }
    ensures(
      () => values.length === 0 || fromSlot >= firstSlot,
      'learn-1: truncated slots are not served (R1)',
    );
    ensures(
      () => fromSlot + values.length - 1 <= decidedThrough,
      'learn-2: only dispatched slots are served (R1)',
    );
    this.#context.proposer.onServedCatchUp(from, fromSlot, values, nowMs);
    out.send(from, { kind: 'learn-reply', fromSlot, values, firstSlot, decidedThrough });
  }

  #serveBacklog(to: ReplicaId, fromSlot: Slot, bytesMax: number, out: Outbox): void {
    const { acceptor, learner } = this.#context;
    const end = learner.backlog.endOfRangeAt(fromSlot);
    if (end === undefined) return;
    const through = Math.min(end, fromSlot + this.#settings.limits.voteAheadSlotsMax - 1);
    const bounds = { firstSlot: acceptor.firstSlot, decidedThrough: learner.dispatchedThrough };
    out.add({ kind: 'serve', to, fromSlot, through, bytesMax, ...bounds });
  }

  /** True if the reply contradicts this leader's proposals, which proves that it was deposed. */
  contradictsProposals({ fromSlot, values }: LearnReply): boolean {
    return values.some((value, i) => this.#context.proposer.isDeposedBy(fromSlot + i, value));
  }

  /** Persists the new values. If the reply answers the pending request, requests more at once. */
  onReply(
    from: ReplicaId,
    reply: LearnReply,
    leader: ReplicaId | undefined,
    nowMs: number,
    out: Outbox,
  ): void {
    const { acceptor, learner } = this.#context;
    requires(() => !this.contradictsProposals(reply), 'learn-3: a deposed leader steps down (P8)');
    const neededSlot = learner.dispatchedThrough + 1;
    const isFromSelf = from === this.#settings.self;
    if (isFromSelf && reply.values.length === 0) {
      if (reply.fromSlot === this.#backlogRead.fromSlot) this.#backlogRead.hasFailed = true;
      return;
    }
    const madeProgress = isFromSelf || this.#scheduler.onReply(from, reply);
    learner.noteDecidedThrough(reply.decidedThrough);
    if (reply.values.length === 0 && reply.firstSlot > neededSlot) {
      out.add({ kind: 'snapshot-needed', neededSlot, peer: from });
    }
    for (const [i, value] of reply.values.entries())
      this.#learn(reply.fromSlot + i, value, isFromSelf, nowMs, out);
    if (!madeProgress) return;
    learner.dispatchDecided(acceptor.votes, out);
    acceptor.forgetDispatchedVotes();
    // Stop requesting if the leader's 2a messages already deliver the slots from `nextSlot` on.
    const nextSlot = learner.dispatchedThrough + 1;
    if (this.#lowest2aSlot <= nextSlot && !learner.backlog.has(nextSlot)) return;
    if (learner.dispatchedThrough >= neededSlot) this.#request(leader, noGraceMs, nowMs, out);
  }

  #learn(slot: Slot, value: Value, isFromSelf: boolean, nowMs: number, out: Outbox): void {
    const { acceptor, learner, proposer } = this.#context;
    const knownValue = learner.decidedValue(slot);
    if (knownValue !== undefined && !sameValue(knownValue, value)) {
      const reason = `received a conflicting decided value for slot ${slot}`;
      return out.add({ kind: 'violation', reason });
    }
    if (slot <= learner.dispatchedThrough || knownValue !== undefined) return;
    if (slot > learner.dispatchedThrough + this.#settings.limits.voteAheadSlotsMax) return;
    if (isFromSelf && learner.backlog.has(slot)) {
      learner.decide(slot, value);
      return proposer.onLearned(nowMs);
    }
    // Write a peer's value even if the slot is in the backlog, as the local copy may be unreadable.
    const outboxStart = old(() => out.length);
    out.persist([{ kind: 'decided', slot, value }]);
    learner.decide(slot, value);
    acceptor.forget(slot);
    ensures(
      () =>
        persistEffectsIn(out.effectsSince(outboxStart)).some(({ records }) =>
          isDecidedRecord(records[0], slot, value),
        ),
      'learn-4: a learned value is written as a decided record (P11)',
    );
    ensures(
      () => !acceptor.votes.has(slot) && !acceptor.lostVotes.has(slot),
      'learn-5: a learned slot retains no vote',
    );
    proposer.onLearned(nowMs);
  }

  /** Requests the first missing slot that is known to be decided, trying the leader first. */
  #request(leader: ReplicaId | undefined, graceMs: number, nowMs: number, out: Outbox): void {
    const { executor, learner, proposer } = this.#context;
    const fromSlot = learner.dispatchedThrough + 1;
    if (learner.knownThrough < fromSlot || executor.stoppedAt !== undefined) return;
    // A leader proposes the slots from `proposer.base` on, and learns them by counting votes.
    if (proposer.isLeading && fromSlot >= proposer.base) return;
    if (executor.isPaused || this.#readBacklog(fromSlot, nowMs, out)) return;
    const sources = [...this.#sources].sort((a, b) => Number(b === leader) - Number(a === leader));
    const senderOf2a = this.#isVoter ? leader : undefined;
    const source = this.#scheduler.nextSource(fromSlot, sources, graceMs, nowMs, senderOf2a);
    if (source === undefined) return;
    this.#lowest2aSlot = Infinity;
    const bytesMax = this.#settings.limits.replyValueBytesMax;
    out.send(source, { kind: 'learn-request', fromSlot, bytesMax });
  }

  /** Starts or retries a read of the backlog. Returns false if the log cannot supply `fromSlot`. */
  #readBacklog(fromSlot: Slot, nowMs: number, out: Outbox): boolean {
    if (!this.#context.learner.backlog.has(fromSlot)) return false;
    const { limits, self, timings } = this.#settings;
    const last = this.#backlogRead;
    const hasFailed = last.fromSlot === fromSlot && last.hasFailed;
    if (last.fromSlot !== fromSlot || nowMs - last.atMs >= timings.learnRetryMs) {
      this.#backlogRead = { fromSlot, atMs: nowMs, hasFailed };
      this.#serveBacklog(self, fromSlot, limits.replyValueBytesMax, out);
    }
    return !hasFailed;
  }
}

function isDecidedRecord(record: LogRecord | undefined, slot: Slot, value: Value): boolean {
  return record?.kind === 'decided' && record.slot === slot && record.value === value;
}
