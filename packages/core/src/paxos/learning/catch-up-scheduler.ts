/**
 * Chooses which replica to ask for missing slots, with one request in flight at a time.
 * IDs such as (L6) refer to rules in docs/internals/protocol.md.
 */
import { ensures, old } from '@rsl/contracts';
import { zeroDelayLinks, type LinkView } from '../links/link-view.ts';
import { TransferTimer } from '../links/transfer-timer.ts';
import type { ReplicaId } from '../membership.ts';
import type { LearnReply } from '../messages.ts';
import type { Slot } from '../slot.ts';

export class CatchUpScheduler {
  readonly #retryMs: number;
  readonly #links: LinkView;
  #pending: { readonly to: ReplicaId; readonly fromSlot: Slot; readonly atMs: number } | undefined;
  /** The sources already asked. Cleared when a reply brings values, or when all have been asked. */
  readonly #asked = new Set<ReplicaId>();
  #missingSlot: Slot | undefined;
  /** Limits how long to wait for the missing slot's 2a before asking for the slot. */
  readonly #graceTimer: TransferTimer;
  /** Times out the pending request. Pauses while the reply is in transit. */
  readonly #replyTimer: TransferTimer;
  /** The last replica that returned values. It is asked again, because it probably has more. */
  #preferred: ReplicaId | undefined;

  constructor(retryMs: number, links = zeroDelayLinks) {
    this.#retryMs = retryMs;
    this.#links = links;
    this.#graceTimer = new TransferTimer(links, 'inbound');
    this.#replyTimer = new TransferTimer(links, 'inbound');
  }

  /** Returns the time spent waiting for replies that were in transit, and resets it to 0. */
  takeTransitMs(): number {
    const { pausedMs } = this.#replyTimer;
    this.#replyTimer.pausedMs = 0;
    return pausedMs;
  }

  /**
   * Returns the replica to ask for `slot` now, if any, and records the request as sent. Waits until
   * the slot has been missing for `graceMs`, because its 2a message may only have been reordered.
   * Also waits while that 2a may be in transit from `leader`.
   */
  nextSource(
    slot: Slot,
    sources: readonly ReplicaId[],
    graceMs: number,
    nowMs: number,
    leader?: ReplicaId,
  ): ReplicaId | undefined {
    if (sources.length === 0) return undefined;
    if (this.#missingSlot !== slot) this.#graceTimer.start(nowMs);
    this.#missingSlot = slot;
    const pending = this.#pending;
    if (pending !== undefined) {
      if (!this.#replyTimer.pollExpiry(pending.to, this.#retryMs, nowMs)) return undefined;
      this.#preferred = undefined;
    }
    // Any pending request has timed out by now, and is normally retried immediately. But if a
    // different slot is now missing, give the leader time to send that slot's 2a.
    const graceApplies =
      pending === undefined || (leader !== undefined && pending.fromSlot !== slot);
    if (graceApplies && graceMs > 0 && !this.#graceTimer.pollExpiry(leader, graceMs, nowMs))
      return undefined;
    const next = this.#choose(sources);
    this.#asked.add(next);
    const replaced = old(() => this.#pending); // Captured for `ensures` below.
    this.#pending = { to: next, fromSlot: slot, atMs: nowMs };
    this.#replyTimer.start(nowMs);
    ensures(
      () => replaced === undefined || nowMs - replaced.atMs >= this.#retryMs,
      'catch-up-2: a pending request is replaced only after it times out (L6)',
    );
    return next;
  }

  /** Picks a source. Avoids sources that seem to be down, as each may cost a full timeout. */
  #choose(sources: readonly ReplicaId[]): ReplicaId {
    if (sources.every((id) => this.#asked.has(id))) this.#asked.clear();
    const unasked = sources.filter((id) => !this.#asked.has(id));
    const alive = unasked.filter((id) => !this.#links.isSilent(id));
    return alive.find((id) => id === this.#preferred) ?? alive[0] ?? (unasked[0] as ReplicaId);
  }

  /** Records a reply. Returns true if it answers the pending request and contains values. */
  onReply(from: ReplicaId, reply: LearnReply): boolean {
    if (this.#pending?.to !== from || this.#pending.fromSlot !== reply.fromSlot) return false;
    this.#pending = undefined;
    this.#preferred = reply.values.length > 0 ? from : undefined;
    if (reply.values.length > 0) this.#asked.clear();
    return reply.values.length > 0;
  }
}
