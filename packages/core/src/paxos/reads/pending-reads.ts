/**
 * Tracks the linearizable reads made on this replica. One request to the leader covers many reads.
 * The leader replies with a slot, and the reads are ready once this replica has executed that slot.
 *
 * IDs such as (Q1) refer to rules in docs/internals/protocol.md.
 */
import { ensures, old } from '@rsl/contracts';
import type { ReadId } from '../input.ts';
import { type Ballot, sameBallot, zeroBallot, type LeaderView } from '../ballot.ts';
import type { Outbox } from '../outbox.ts';
import type { Slot } from '../slot.ts';

/** The delay before retrying a rejected request. It prevents a busy loop with a deposed leader. */
const rejectionDelayMs = 10;

export class PendingReads {
  readonly #replyTimeoutMs: number;
  #unsent: ReadId[] = [];
  #inFlight: { number: number; reads: ReadId[]; atMs: number } | undefined;
  /** The ballot of the leader that `#inFlight` and `#answered` refer to. */
  #ballot: Ballot = zeroBallot;
  /** The earliest time to retry after the current leader rejected a request. */
  #retryAtMs = -Infinity;
  /** Reads that the leader has answered. They wait until this replica executes slot `target`. */
  #answered: { readonly target: Slot; readonly reads: readonly ReadId[] }[] = [];
  #lastRequestNumber: number;

  /**
   * Requests are numbered upward from the random `initialNumber`, so that a reply from before a
   * restart does not match a new request.
   */
  constructor(replyTimeoutMs: number, initialNumber: number) {
    this.#replyTimeoutMs = replyTimeoutMs;
    this.#lastRequestNumber = initialNumber;
  }

  get isIdle(): boolean {
    return this.#unsent.length + this.#answered.length === 0 && this.#inFlight === undefined;
  }

  add(read: ReadId): void {
    this.#unsent.push(read);
  }

  cancel(read: ReadId): void {
    const isOther = (other: ReadId): boolean => other !== read;
    this.#unsent = this.#unsent.filter(isOther);
    if (this.#inFlight !== undefined) this.#inFlight.reads = this.#inFlight.reads.filter(isOther);
    this.#answered = this.#answered
      .map(({ target, reads }) => ({ target, reads: reads.filter(isOther) }))
      .filter(({ reads }) => reads.length > 0);
  }

  /** If a request to the leader is due, marks it as in flight and returns its request number. */
  nextRequest({ ballot }: LeaderView, nowMs: number): number | undefined {
    if (!sameBallot(ballot, this.#ballot)) this.#onNewLeader(ballot);
    if (this.#inFlight !== undefined) {
      if (nowMs - this.#inFlight.atMs < this.#replyTimeoutMs) return undefined;
      if (this.#inFlight.reads.length > 0) {
        // Resend with the same number and reads, so that a late reply to the first attempt is still
        // accepted. Otherwise reads would never finish on a link where every reply is late.
        this.#inFlight.atMs = nowMs;
        return this.#inFlight.number;
      }
      this.#requeueInFlight();
    }
    if (this.#unsent.length === 0 || nowMs < this.#retryAtMs) return undefined;
    this.#lastRequestNumber += 1;
    const pending = old(() => this.#allReads());
    this.#inFlight = { number: this.#lastRequestNumber, reads: this.#unsent, atMs: nowMs };
    this.#unsent = [];
    ensures(() => sameReads(pending, this.#allReads()), 'pending-1: a request preserves all reads');
    return this.#lastRequestNumber;
  }

  /** Handles the leader's reply, unless it is stale. `slot` is undefined for a rejection. */
  onReply(number: number, slot: Slot | undefined): void {
    if (this.#inFlight?.number !== number) return;
    if (slot === undefined) {
      this.#retryAtMs = this.#inFlight.atMs + rejectionDelayMs;
      return this.#requeueInFlight();
    }
    const pending = old(() => this.#allReads());
    const { reads } = this.#inFlight;
    if (reads.length > 0) this.#answered.push({ target: slot, reads });
    this.#inFlight = undefined;
    ensures(() => sameReads(pending, this.#allReads()), 'pending-2: a reply preserves all reads');
  }

  emitReadyReads(executedThrough: Slot, out: Outbox): void {
    if (this.#answered.length === 0) return;
    const ready = this.#answered.filter((answer) => answer.target <= executedThrough);
    if (ready.length === 0) return;
    this.#answered = this.#answered.filter((answer) => answer.target > executedThrough);
    for (const { reads } of ready) for (const read of reads) out.add({ kind: 'read-ready', read });
    ensures(
      () => ready.every(({ target }) => target <= executedThrough),
      'pending-3: a read is ready only after its target slot is executed (Q1)',
    );
  }

  /** Requeues all reads, because a target slot from an earlier leader may never be decided. */
  #onNewLeader(ballot: Ballot): void {
    const pending = old(() => this.#allReads());
    this.#ballot = ballot;
    this.#retryAtMs = -Infinity;
    this.#requeueInFlight();
    this.#unsent = [...this.#answered.flatMap(({ reads }) => reads), ...this.#unsent];
    this.#answered = [];
    ensures(
      () => this.#inFlight === undefined && sameReads(pending, this.#unsent),
      'pending-4: all pending reads are requested again from a new leader (Q1)',
    );
  }

  #allReads(): readonly ReadId[] {
    const answered = this.#answered.flatMap(({ reads }) => reads);
    return [...answered, ...(this.#inFlight?.reads ?? []), ...this.#unsent];
  }

  #requeueInFlight(): void {
    this.#unsent = [...(this.#inFlight?.reads ?? []), ...this.#unsent];
    this.#inFlight = undefined;
  }
}

function sameReads(a: readonly ReadId[], b: readonly ReadId[]): boolean {
  const rest = new Set(b);
  return a.length === b.length && a.every((read) => rest.delete(read));
}
