/** Chooses which replica to ask for missing slots, with one request in flight at a time. */
import { ensures, old } from '@rsl/contracts';
import type { ReplicaId } from '../membership.ts';
import type { LearnReply } from '../messages.ts';
import type { Slot } from '../slot.ts';

export class CatchUpScheduler {
  readonly #retryMs: number;
  #pending: { readonly to: ReplicaId; readonly fromSlot: Slot; readonly atMs: number } | undefined;
  #nextSourceIndex = 0;
  #missing: { readonly slot: Slot; readonly sinceMs: number } | undefined;
  /** The last replica that returned values. It is asked again, because it probably has more. */
  #preferred: ReplicaId | undefined;

  constructor(retryMs: number) {
    this.#retryMs = retryMs;
  }

  /**
   * Returns the replica to ask for `slot` now, if any, and records the request as sent. Waits until
   * the slot has been missing for `graceMs`, because its 2a message may only have been reordered.
   */
  nextSource(
    slot: Slot,
    sources: readonly ReplicaId[],
    graceMs: number,
    nowMs: number,
  ): ReplicaId | undefined {
    if (sources.length === 0) return undefined;
    if (this.#missing?.slot !== slot) this.#missing = { slot, sinceMs: nowMs };
    if (this.#pending === undefined) {
      if (nowMs - this.#missing.sinceMs < graceMs) return undefined;
    } else {
      if (nowMs - this.#pending.atMs < this.#retryMs) return undefined;
      this.#preferred = undefined;
    }
    const next = this.#preferred ?? sources[this.#nextSourceIndex % sources.length];
    if (next === undefined) return undefined;
    if (this.#preferred === undefined) this.#nextSourceIndex += 1;
    const before = old(() => this.#pending);
    this.#pending = { to: next, fromSlot: slot, atMs: nowMs };
    ensures(
      () => before === undefined || nowMs - before.atMs >= this.#retryMs,
      'catch-up-2 one request is in flight until it times out (L6)',
    );
    ensures(() => sources.includes(next), 'catch-up-1 only known sources are asked');
    return next;
  }

  /** True if `reply` answers the pending request with values. The next request can then be sent. */
  onReply(from: ReplicaId, reply: LearnReply): boolean {
    if (this.#pending?.to !== from || this.#pending.fromSlot !== reply.fromSlot) return false;
    this.#pending = undefined;
    this.#preferred = reply.values.length > 0 ? from : undefined;
    return reply.values.length > 0;
  }
}
