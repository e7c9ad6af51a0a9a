/**
 * Tracks the linearizable reads of local callers. One request to the leader covers all reads
 * waiting at that time; they are ready once the slot in the reply has been executed locally.
 */
import { ensures, old } from '@rsl/contracts';
import type { ReadId } from '../input.ts';
import { type Ballot, sameBallot, zeroBallot, type LeaderView } from '../ballot.ts';
import type { Outbox } from '../outbox.ts';
import type { Slot } from '../slot.ts';

/** A deposed leader rejects requests immediately, so this delay prevents a busy loop. */
const rejectionDelayMs = 10;

export class PendingReads {
  readonly #retryMs: number;
  #waiting: ReadId[] = [];
  #inFlight: { number: number; reads: ReadId[]; atMs: number } | undefined;
  /** The ballot of the leader that `#inFlight` and `#granted` refer to. */
  #ballot: Ballot = zeroBallot;
  /** The earliest time to retry after that leader rejected a request. */
  #retryAtMs = -Infinity;
  /** Reads that the leader has answered. They wait for `target` to be executed locally. */
  #granted: { readonly target: Slot; readonly reads: readonly ReadId[] }[] = [];
  #lastRequestNumber: number;

  /** `firstNumber` is random, so that a reply from before a restart matches no new request. */
  constructor(retryMs: number, firstNumber: number) {
    this.#retryMs = retryMs;
    this.#lastRequestNumber = firstNumber;
  }

  get isIdle(): boolean {
    return this.#pending().length === 0 && this.#inFlight === undefined;
  }

  add(read: ReadId): void {
    this.#waiting.push(read);
  }

  cancel(read: ReadId): void {
    const others = (other: ReadId): boolean => other !== read;
    this.#waiting = this.#waiting.filter(others);
    if (this.#inFlight !== undefined) this.#inFlight.reads = this.#inFlight.reads.filter(others);
    this.#granted = this.#granted.map(({ target, reads }) => ({
      target,
      reads: reads.filter(others),
    }));
  }

  /** Returns the number of the request to send to the leader, if one is due. */
  nextRequest({ ballot }: LeaderView, nowMs: number): number | undefined {
    if (!sameBallot(ballot, this.#ballot)) this.#onNewLeader(ballot);
    if (this.#inFlight !== undefined) {
      if (nowMs - this.#inFlight.atMs < this.#retryMs) return undefined;
      this.#requeue();
    }
    if (this.#waiting.length === 0 || nowMs < this.#retryAtMs) return undefined;
    this.#lastRequestNumber += 1;
    const pending = old(() => this.#pending());
    this.#inFlight = { number: this.#lastRequestNumber, reads: this.#waiting, atMs: nowMs };
    this.#waiting = [];
    ensures(() => sameReads(pending, this.#pending()), 'pending-1 a request preserves all reads');
    return this.#lastRequestNumber;
  }

  /** `slot` is undefined for a rejection. Ignores possibly stale replies to older requests. */
  onReply(number: number, slot: Slot | undefined): void {
    if (this.#inFlight?.number !== number) return;
    if (slot === undefined) {
      this.#retryAtMs = this.#inFlight.atMs + rejectionDelayMs;
      return this.#requeue();
    }
    const pending = old(() => this.#pending());
    this.#granted.push({ target: slot, reads: this.#inFlight.reads });
    this.#inFlight = undefined;
    ensures(() => sameReads(pending, this.#pending()), 'pending-2 a reply preserves all reads');
  }

  /** Emits `read-ready` for the reads whose target slot has been executed. */
  emitReady(executedThrough: Slot, out: Outbox): void {
    if (this.#granted.length === 0) return;
    const ready = this.#granted.filter((g) => g.target <= executedThrough);
    if (ready.length === 0) return;
    this.#granted = this.#granted.filter((g) => g.target > executedThrough);
    for (const { reads } of ready) for (const read of reads) out.add({ kind: 'read-ready', read });
    ensures(
      () => ready.every(({ target }) => target <= executedThrough),
      'pending-3 a read is ready only after its target slot is executed (Q1)',
    );
  }

  /** Requeues all reads, because a slot named by an earlier leader may never be decided. */
  #onNewLeader(ballot: Ballot): void {
    const pending = old(() => this.#pending());
    this.#ballot = ballot;
    this.#retryAtMs = -Infinity;
    this.#requeue();
    this.#waiting = [...this.#granted.flatMap(({ reads }) => reads), ...this.#waiting];
    this.#granted = [];
    ensures(
      () => this.#inFlight === undefined && sameReads(pending, this.#waiting),
      'pending-4 all pending reads are requested again from a new leader (Q1)',
    );
  }

  /** All pending reads, in any state. */
  #pending(): readonly ReadId[] {
    const granted = this.#granted.flatMap(({ reads }) => reads);
    return [...granted, ...(this.#inFlight?.reads ?? []), ...this.#waiting];
  }

  #requeue(): void {
    this.#waiting = [...(this.#inFlight?.reads ?? []), ...this.#waiting];
    this.#inFlight = undefined;
  }
}

function sameReads(a: readonly ReadId[], b: readonly ReadId[]): boolean {
  const rest = new Set(b);
  return a.length === b.length && a.every((read) => rest.delete(read));
}
