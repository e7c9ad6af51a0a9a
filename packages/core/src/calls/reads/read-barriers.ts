/**
 * Tracks read barriers: calls that wait until the local state is recent enough to read.
 * Linearizable reads that arrive in one pass of the event loop share one read request, identified
 * by a `ReadId`. An `{ atLeast: slot }` read needs no request: it waits for that slot to execute.
 */
import { SeededMap } from '@rsl/bytes';
import {
  abortedError,
  OverloadedError,
  RslError,
  slotNotReachedError,
} from '../../errors/errors.ts';
import type { Limits } from '../../limits.ts';
import type { ReadId } from '../../paxos/input.ts';
import type { Slot } from '../../paxos/slot.ts';
import { AbortListeners } from '../../system/abort-listeners.ts';

interface Waiter {
  readonly deadlineMs: number;
  /** The awaited slot, or undefined for a linearizable read. */
  readonly awaitedSlot: Slot | undefined;
  readonly resolve: (slot: Slot) => void;
  readonly reject: (error: RslError) => void;
  readonly signal: AbortSignal | undefined;
  settled: boolean;
}

/** Returns the possible reasons why no leader answered, as text for an error message. */
type ExplainNoLeader = () => string | undefined;

export class ReadBarriers {
  readonly #limits: Limits;
  #queued: Waiter[] = [];
  readonly #inFlight = new Map<ReadId, Waiter[]>();
  readonly #waitersBySlot = new SeededMap<Slot, Set<Waiter>>();
  /** Reads that are ready, but must wait for the state to be valid, as after a snapshot load. */
  readonly #deferredReads: ReadId[] = [];
  readonly #aborts = new AbortListeners<Waiter>((waiter, error) => this.#fail(waiter, error));
  #lastReadId: ReadId = 0;
  #waiterCount = 0;
  #nextDeadlineMs = Infinity;
  readonly #onOverloaded: ((error: OverloadedError) => void) | undefined;

  constructor(limits: Limits, onOverloaded?: (error: OverloadedError) => void) {
    this.#onOverloaded = onOverloaded;
    this.#limits = limits;
  }

  get waiterCount(): number {
    return this.#waiterCount;
  }

  /** Waits until reading the local state is linearizable. */
  waitForRead(deadlineMs: number, signal: AbortSignal | undefined): Promise<Slot> {
    return this.#wait(undefined, deadlineMs, signal, (waiter) => this.#queued.push(waiter));
  }

  /** Waits until `slot` has executed on this replica. `slot` must not have executed yet. */
  waitForSlot(slot: Slot, deadlineMs: number, signal: AbortSignal | undefined): Promise<Slot> {
    return this.#wait(slot, deadlineMs, signal, (waiter) => {
      const waiters = this.#waitersBySlot.get(slot) ?? new Set();
      this.#waitersBySlot.set(slot, waiters.add(waiter));
    });
  }

  /** Groups the queued waiters into one read request. Returns its ID, or undefined if none wait. */
  takeReadRequest(): ReadId | undefined {
    if (this.#queued.length === 0) return undefined;
    this.#lastReadId += 1;
    this.#inFlight.set(this.#lastReadId, this.#queued);
    this.#queued = [];
    return this.#lastReadId;
  }

  onReadReady(read: ReadId, slot: Slot): void {
    const waiters = this.#inFlight.get(read) ?? [];
    this.#inFlight.delete(read);
    for (const waiter of waiters) this.#resolve(waiter, slot);
  }

  /** Holds a ready read until `resolveThrough` or `onExecuted` releases it. */
  deferRead(read: ReadId): void {
    this.#deferredReads.push(read);
  }

  #resolveDeferred(slot: Slot): void {
    if (this.#deferredReads.length === 0) return;
    for (const read of this.#deferredReads.splice(0)) this.onReadReady(read, slot);
  }

  /** Resolves the reads that were waiting for `slot`. Must be called for every slot, in order. */
  onExecuted(slot: Slot): void {
    this.#resolveDeferred(slot);
    if (this.#waitersBySlot.size === 0) return;
    for (const waiter of this.#waitersBySlot.get(slot) ?? []) this.#resolve(waiter, slot);
  }

  /** Resolves the waiters for all slots up to `slot`, after a snapshot was installed. */
  resolveThrough(slot: Slot): void {
    this.#resolveDeferred(slot);
    for (const [awaited, waiters] of this.#waitersBySlot) {
      if (awaited <= slot) for (const waiter of waiters) this.#resolve(waiter, slot);
    }
  }

  /**
   * Removes the read requests that no caller awaits any longer, then fails overdue waiters. Returns
   * the IDs of the removed requests.
   */
  expire(nowMs: number, explain: ExplainNoLeader = () => undefined): readonly ReadId[] {
    const abandoned: ReadId[] = [];
    for (const [read, waiters] of this.#inFlight) {
      if (!waiters.every(({ settled }) => settled)) continue;
      this.#inFlight.delete(read);
      abandoned.push(read);
    }
    this.#expireWaiters(nowMs, explain);
    return abandoned;
  }

  #expireWaiters(nowMs: number, explain: ExplainNoLeader): void {
    if (nowMs < this.#nextDeadlineMs) return;
    this.#nextDeadlineMs = Infinity;
    for (const waiter of this.#allWaiters()) {
      if (waiter.settled) continue;
      if (waiter.deadlineMs > nowMs) {
        this.#nextDeadlineMs = Math.min(this.#nextDeadlineMs, waiter.deadlineMs);
      } else this.#fail(waiter, deadlineError(waiter, explain));
    }
  }

  rejectAll(error: RslError): void {
    for (const waiter of this.#allWaiters()) this.#fail(waiter, error);
    this.#inFlight.clear();
    this.#queued = [];
  }

  #wait(
    awaitedSlot: Slot | undefined,
    deadlineMs: number,
    signal: AbortSignal | undefined,
    enqueue: (waiter: Waiter) => void,
  ): Promise<Slot> {
    const { pendingReadsMax } = this.#limits;
    if (this.#waiterCount >= pendingReadsMax) {
      const reason = `too many pending reads (pendingReadsMax = ${pendingReadsMax})`;
      const error = new OverloadedError('pendingReadsMax', `${reason}; retry later`);
      this.#onOverloaded?.(error);
      return Promise.reject(error);
    }
    if (signal?.aborted) return Promise.reject(abortedError(signal.reason));
    return new Promise((resolve, reject) => {
      const waiter: Waiter = { deadlineMs, awaitedSlot, resolve, reject, signal, settled: false };
      enqueue(waiter);
      this.#waiterCount += 1;
      this.#nextDeadlineMs = Math.min(this.#nextDeadlineMs, deadlineMs);
      this.#aborts.add(waiter, signal);
    });
  }

  #resolve(waiter: Waiter, slot: Slot): void {
    if (waiter.settled) return;
    this.#settle(waiter);
    waiter.resolve(slot);
  }

  #fail(waiter: Waiter, error: RslError): void {
    if (waiter.settled) return;
    this.#settle(waiter);
    waiter.reject(error);
  }

  #settle(waiter: Waiter): void {
    waiter.settled = true;
    this.#aborts.delete(waiter, waiter.signal);
    this.#waiterCount -= 1;
    if (waiter.awaitedSlot !== undefined) this.#removeFromSlot(waiter.awaitedSlot, waiter);
  }

  /** Removes a settled waiter immediately, because its slot may not execute for a long time. */
  #removeFromSlot(slot: Slot, waiter: Waiter): void {
    const waiters = this.#waitersBySlot.get(slot);
    waiters?.delete(waiter);
    if (waiters?.size === 0) this.#waitersBySlot.delete(slot);
  }

  *#allWaiters(): Iterable<Waiter> {
    for (const waiters of this.#inFlight.values()) yield* waiters;
    for (const waiters of this.#waitersBySlot.values()) yield* waiters;
    yield* this.#queued;
  }
}

function deadlineError({ awaitedSlot }: Waiter, explain: ExplainNoLeader): RslError {
  if (awaitedSlot !== undefined) return slotNotReachedError(awaitedSlot);
  const message = 'no leader with a quorum responded before the deadline; try again';
  const explanation = explain();
  return new RslError(
    'RSL_NOT_LEADER',
    explanation === undefined ? message : `${message}. ${explanation}`,
  );
}
