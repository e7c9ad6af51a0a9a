/**
 * One distinct watched query, with its result and its subscriptions. Its memory is charged once, to
 * the account of its first subscription. When that subscription ends, another one takes over.
 */
import { copyBytes, crc32 } from '@rsl/bytes';
import type { Slot } from '@rsl/core';
import type { Value } from '@rsl/core/protocol';
import type { ReadSet } from '@rsl/machine';
import type { MemoryAccount } from '../budgets/memory-budget.ts';

/** An encoded result. All subscribers get the same object, and must not change its bytes. */
export interface SharedResult extends Value {
  /** The number of connections that count a part of `bytes` among their buffers. */
  senderCount: number;
}

/** Neither method may throw. */
export interface HubSubscriber {
  /** The watch ran on an earlier connection, and may have hung another replica. */
  readonly isResent?: boolean;
  onResult(result: SharedResult): void;
  /** Ends the subscription. */
  onError(error: unknown): void;
}

/** A connection, or the application in this process. */
export interface WatchOwner {
  readonly account: MemoryAccount;
  readonly user: unknown;
}

export interface Subscription {
  readonly subscriber: HubSubscriber;
  readonly owner: WatchOwner;
  readonly entry: WatchEntry;
  /** The number of the first confirmation that began after the subscription did. */
  readonly confirmation: number;
  /** The position in `entry.subscriptions`, or -1 once the subscription has ended. */
  index: number;
  /** True once a result or an error that the hub finds is recent enough for the subscriber. */
  isStarted: boolean;
}

/** The heap that each takes, with the tables that refer to it. See client-memory.test.ts. */
const subscriptionBytes = 1_024;
const entryOverheadBytes = 1_408;
/** A read set may grow by this share of its account's room, so large ones leave room for small. */
const readsShare = 1 / 128;
const slowEvaluationMs = 5;

export class WatchEntry {
  readonly query: Uint8Array;
  readonly key: unknown;
  /** What the last evaluation read. */
  readonly reads: ReadSet;
  result: SharedResult | undefined;
  /** True from a change of `result` until it is passed to the subscribers. */
  isResultNew = false;
  /** The slot of the last evaluation. Undefined if there is none, or it has failed. */
  slot: Slot | undefined;
  /** The last time at which the result that the subscribers have is known to have been current. */
  currentAtMs = -Infinity;
  /** All subscriptions, including those that have no result yet. */
  readonly subscriptions: Subscription[] = [];
  /** The subscriptions whose first result is due. */
  starting: Set<Subscription> | undefined;
  /** True once more than one user has subscribed. */
  isShared = false;
  /** True from an evaluation until all subscribers have its outcome. */
  isRefreshing = false;
  /** Defined while the last outcome waits for a quorum. The entry is not evaluated meanwhile. */
  held: { isDue: boolean } | undefined;
  /** The queue in which the entry waits for its evaluation, if any. */
  queue: Set<WatchEntry> | undefined;
  #bytes: number;
  /** How many evaluations in a row have been slow. */
  #slowCount = 0;

  constructor(query: Uint8Array, key: unknown, reads: ReadSet) {
    this.query = new Uint8Array(query);
    this.key = key;
    this.reads = reads;
    this.#bytes = this.#heapBytes + query.length;
  }

  get #heapBytes(): number {
    return entryOverheadBytes + (typeof this.key === 'string' ? this.key.length : 0);
  }

  /** The subscription that pays for the entry. Undefined once the last one has ended. */
  get payer(): Subscription | undefined {
    return this.subscriptions[0];
  }

  /** True if the query has not run on this replica, and may have hung another. */
  get isSuspect(): boolean {
    if (this.slot !== undefined) return false;
    for (const { subscriber } of this.starting ?? []) if (subscriber.isResent === true) return true;
    return false;
  }

  /** True if the read set is coarse, or the last two evaluations were slow. One may be a pause. */
  get isScan(): boolean {
    return this.reads.isCoarse || this.#slowCount >= 2;
  }

  onEvaluated(elapsedMs: number): void {
    this.#slowCount = elapsedMs > slowEvaluationMs ? this.#slowCount + 1 : 0;
  }

  /** Replaces the read set with what the last evaluation has recorded. */
  commitReads(): void {
    const roomBytes = Math.max(0, (this.payer as Subscription).owner.account.roomBytes());
    this.reads.commit(this.reads.bytes + readsShare * roomBytes);
  }

  /** Throws RSL_OVERLOADED. */
  subscribe(subscriber: HubSubscriber, owner: WatchOwner, confirmation: number): Subscription {
    const { payer, subscriptions } = this;
    if (payer !== undefined) owner.account.reserve(subscriptionBytes);
    else
      owner.account.reserve(subscriptionBytes + this.#bytes, subscriptionBytes + this.#heapBytes);
    this.isShared ||= payer !== undefined && payer.owner.user !== owner.user;
    const index = subscriptions.length;
    const subscription = { subscriber, owner, entry: this, confirmation, index, isStarted: false };
    subscriptions.push(subscription);
    return subscription;
  }

  unsubscribe(subscription: Subscription): void {
    const { index, owner } = subscription;
    const last = this.subscriptions.pop() as Subscription;
    if (last !== subscription) (this.subscriptions[index] = last).index = index;
    subscription.index = -1;
    this.starting?.delete(subscription);
    owner.account.release(subscriptionBytes);
    if (index > 0) return;
    owner.account.release(this.#bytes, this.#heapBytes);
    this.payer?.owner.account.takeOver(this.#bytes, this.#heapBytes);
  }

  /**
   * Charges the payer for `result` and the current reads, and keeps a copy of `result` if it
   * differs. Throws RSL_OVERLOADED, and then has no effect.
   */
  setResult(result: Uint8Array): void {
    const { account } = (this.payer as Subscription).owner;
    const bytes = this.#heapBytes + this.reads.bytes + this.query.length + result.length;
    if (this.result === undefined) account.reserve(bytes - this.#bytes, /* heapBytes */ 0);
    else account.reserveMore(bytes - this.#bytes, /* heapBytes */ 0);
    this.#bytes = bytes;
    if (this.result !== undefined && Buffer.compare(result, this.result.bytes) === 0) return;
    const copy = copyBytes(result, 0, result.length);
    this.result = { bytes: copy, checksum: crc32(copy), senderCount: 0 };
    this.isResultNew = true;
  }
}
