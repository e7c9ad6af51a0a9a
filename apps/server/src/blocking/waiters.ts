/**
 * Tracks the blocked commands (*waiters*) of one server, in one queue per key. The queues are not
 * replicated. When a key has items, enough waiters are woken to consume them. Each woken waiter
 * makes an *attempt*: it proposes its command, which executes without blocking.
 *
 * The leader is the first to learn of new items, so its waiters would always get them. A waiter
 * that keeps losing this race therefore proposes a *claim* on the key. Newer waiters on all servers
 * then wait briefly, so that the claimant can take the next item.
 */
import { type Replica, isRslError } from '@rsl/core';
import type { KeyValueMachine } from '../key-value-machine.ts';
import { type IndexKey, indexKeyOf } from '../state/collections/index-key.ts';
import type { KeyObserver } from '../state/keyspace.ts';
import type { BlockingRequest } from '../state-commands/command.ts';
import { Claims, encodeClaim } from './claims.ts';

/** The first waiter in a queue claims the key after losing to other clients this many times. */
const missesBeforeClaim = 2;

export interface Waiter {
  readonly request: BlockingRequest;
  /** The last executed slot when the wait began. It orders the waiters of different servers. */
  readonly sinceSlot: number;
  /** True while waiting for an item. False while an attempt, read barrier or reply is pending. */
  readonly isWaiting: boolean;
  /** How many times another client got an item while this waiter was first in the key's queue. */
  missedItemCount: number;
  attempt(): void;
  fail(error: unknown): void;
}

interface Queue {
  readonly key: string;
  /** In order of arrival. */
  readonly waiters: Set<Waiter>;
}

export class Waiters implements KeyObserver {
  readonly #replica: Replica;
  readonly #machine: KeyValueMachine;
  readonly #timeoutMs: number;
  readonly #all = new Set<Waiter>();
  readonly #queues = new Map<IndexKey, Queue>();
  readonly #changedQueues = new Set<Queue>();
  readonly #claims = new Claims((key) => this.onChanged(key));
  /** The waiters that have a claim in flight. */
  readonly #claimants = new Set<Waiter>();
  #isCheckingQuorum = false;

  constructor(replica: Replica, machine: KeyValueMachine, timeoutMs: number) {
    this.#replica = replica;
    this.#machine = machine;
    this.#timeoutMs = timeoutMs;
    machine.keyspace.keyObserver = this;
  }

  get hasWaiters(): boolean {
    return this.#all.size > 0;
  }

  /** The number of clients that are waiting for an item. */
  get blockedCount(): number {
    let count = 0;
    for (const waiter of this.#all) count += Number(waiter.isWaiting);
    return count;
  }

  add(waiter: Waiter): void {
    this.#all.add(waiter);
    for (const key of waiter.request.keys) {
      const indexKey = indexKeyOf(key);
      const queue = this.#queues.get(indexKey) ?? { key, waiters: new Set() };
      queue.waiters.add(waiter);
      this.#queues.set(indexKey, queue);
    }
    this.#scheduleQuorumCheck();
  }

  /** Removes a waiter, and offers any remaining items of its keys to the next waiters. */
  remove(waiter: Waiter): void {
    this.#all.delete(waiter);
    for (const key of waiter.request.keys) {
      const waiters = this.#waitersOf(key);
      waiters?.delete(waiter);
      if (waiters?.size === 0) this.#queues.delete(indexKeyOf(key));
      else this.onChanged(key);
    }
  }

  /** True if an attempt by a new waiter could take an item that should go to an earlier waiter. */
  isContended(request: BlockingRequest): boolean {
    for (const key of request.keys) {
      const waitersAhead = (this.#waitersOf(key)?.size ?? 0) + Number(this.#claims.has(key));
      // If this key has an item to spare, the attempt takes it and never reaches the later keys.
      if (this.#itemCount(request, key) > waitersAhead) return false;
      if (waitersAhead > 0) return true;
    }
    return false;
  }

  /** What an attempt would find in this replica's state. */
  peek(request: BlockingRequest): 'nothing' | 'items' | 'wrong-type' {
    const first = request.keys.find((key) => this.#machine.keyspace.find(key) !== undefined);
    if (first === undefined) return 'nothing';
    return this.#itemCount(request, first) > 0 ? 'items' : 'wrong-type';
  }

  onChanged(key: string): void {
    const queue = this.#queues.get(indexKeyOf(key));
    if (queue === undefined) return;
    // Defer the wake-up. Waiters must not see a half-executed transaction, or propose while a slot
    // executes.
    if (this.#changedQueues.size === 0) queueMicrotask(() => this.#wakeForChangedKeys());
    this.#changedQueues.add(queue);
  }

  /** Called when a blocking command of any server has taken an item from `key`. */
  onServed(key: string): void {
    this.#claims.delete(key);
    const [first] = this.#waitersOf(key) ?? [];
    if (first !== undefined) first.missedItemCount++;
    this.onChanged(key);
  }

  onClaimed(key: string, sinceSlot: number): void {
    this.#claims.add(key, sinceSlot);
  }

  /** Called when a snapshot has replaced all keys. */
  onLoaded(): void {
    for (const { key } of this.#queues.values()) this.onChanged(key);
  }

  #waitersOf(key: string): Set<Waiter> | undefined {
    return this.#queues.get(indexKeyOf(key))?.waiters;
  }

  #itemCount(request: BlockingRequest, key: string): number {
    return request.countItems(this.#machine.keyspace.find(key)?.value);
  }

  #wakeForChangedKeys(): void {
    const queues = [...this.#changedQueues];
    this.#changedQueues.clear();
    for (const { key } of queues) this.#wake(key);
  }

  /**
   * Starts attempts, in queue order, for as many waiters as the key's items can serve. A busy
   * waiter (`isWaiting` is false) is not woken, but items are still reserved for it. Its keys are
   * checked again when it is no longer busy.
   */
  #wake(key: string): void {
    const value = this.#machine.keyspace.find(key)?.value;
    if (value === undefined) return this.#claimIfLosing(key);
    let reserved = 0;
    for (const waiter of this.#waitersOf(key) ?? []) {
      const itemCount = waiter.request.countItems(value);
      if (itemCount === 0) continue; // The waiter needs a value of another type.
      if (reserved >= itemCount) return;
      reserved += waiter.request.count;
      if (!waiter.isWaiting) continue;
      // Leave the last item for an older waiter that has claimed the key.
      if (reserved >= itemCount && this.#claims.mustYield(key, waiter.sinceSlot)) return;
      waiter.attempt();
    }
  }

  #claimIfLosing(key: string): void {
    const [first] = this.#waitersOf(key) ?? [];
    if (first === undefined || !first.isWaiting || first.missedItemCount < missesBeforeClaim)
      return;
    if (this.#claimants.has(first) || !this.#claims.canAdd(key, first.sinceSlot)) return;
    // Lower the count, so that the waiter claims again only after one more miss.
    first.missedItemCount = missesBeforeClaim - 1;
    this.#claimants.add(first);
    // A claim affects only fairness, so its failure needs no handling.
    const release = (): void => void this.#claimants.delete(first);
    this.#replica
      .propose(encodeClaim(key, first.sinceSlot), { timeoutMs: this.#timeoutMs })
      .then(release, release);
  }

  #scheduleQuorumCheck(): void {
    if (this.#isCheckingQuorum) return;
    this.#isCheckingQuorum = true;
    setTimeout(() => void this.#checkQuorum(), this.#timeoutMs / 2).unref();
  }

  /**
   * Fails the waiting commands if this replica cannot reach a quorum, so that their clients can try
   * another server. An isolated replica sees no new items, so its clients could wait forever.
   */
  async #checkQuorum(): Promise<void> {
    try {
      const timeoutMs = this.#timeoutMs;
      if (this.#all.size > 0) await this.#replica.barrier('linearizable', { timeoutMs });
    } catch (error) {
      const isOnlyOverloaded = isRslError(error, 'RSL_OVERLOADED');
      const waiting = [...this.#all].filter((waiter) => waiter.isWaiting);
      if (!isOnlyOverloaded) for (const waiter of waiting) waiter.fail(error);
    }
    this.#isCheckingQuorum = false;
    if (this.#all.size > 0) this.#scheduleQuorumCheck();
  }
}
