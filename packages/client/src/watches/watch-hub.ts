/**
 * Keeps the results of all watched queries on one replica current, for local and remote watchers.
 * Equal queries share one *entry*, which is evaluated at most once per slot. The hub reads the
 * state only after a read barrier, like any query. See docs/decisions/0068-watches.md.
 */
import {
  type Clock,
  type Logger,
  OverloadedError,
  type Replica,
  RslError,
  type Slot,
  type StateMachine,
} from '@rsl/core';
import type { ChangeFeed, WatchKey } from '@rsl/machine';
import { callNameOf } from '@rsl/machine/internal';
import { copyBytes } from '@rsl/bytes';
import { asQueryError, checkQueryResult } from '../query-batch.ts';
import { EvaluationQueue } from './evaluation-queue.ts';
import { confirmIntervalMs, type Subscriber } from './watchers.ts';

export interface WatchHubOptions {
  readonly replica: Pick<Replica, 'barrier' | 'ended' | 'executedThrough' | 'limits'>;
  readonly query: NonNullable<StateMachine['query']>;
  /** Says which results a slot may have changed. Without it, every slot may change all of them. */
  readonly changes: ChangeFeed | undefined;
  readonly clock: Clock;
  readonly logger: Logger;
}

interface Entry {
  /** The encoded query, and the same bytes as text. */
  readonly query: Uint8Array;
  readonly text: string;
  /** The client that watched the query first, or undefined for this process. */
  readonly owner: symbol | undefined;
  /** Empty if any slot may change the result. Undefined until the first evaluation. */
  keys: readonly WatchKey[] | undefined;
  result: Uint8Array | undefined;
  /** The slot that `result` reflects. */
  slot: Slot;
  /** All subscriptions, including those that have no result yet. */
  readonly subscriptions: Set<Subscription>;
  /** The subscriptions whose first result is due. */
  readonly starting: Set<Subscription>;
}

interface Subscription {
  readonly entry: Entry;
  readonly subscriber: Subscriber;
  hasResult: boolean;
}

/** The estimated memory of an entry, apart from its query and its result. */
const entryOverheadBytes = 256;
const keyOverheadBytes = 256;
const barrierTimeoutMs = 10_000;

export class WatchHub {
  readonly #options: WatchHubOptions;
  readonly #entries = new Map<string, Entry>();
  readonly #entriesByKey = new Map<WatchKey, Set<Entry>>();
  /** The keys that slots have marked since the last evaluation. Undefined stands for all keys. */
  readonly #markedKeys = new Set<WatchKey | undefined>();
  /** Entries that are new, or that a slot has marked as changed. */
  readonly #marked = new EvaluationQueue<Entry>(1 / 2);
  /** Entries without keys, in the order of their last evaluation. */
  readonly #unkeyed = new EvaluationQueue<Entry>(1 / 3);
  /** Entries with keys, in the same order. They are checked slowly, in case a mark is missing. */
  readonly #keyed = new EvaluationQueue<Entry>(1 / 50);
  /** Subscriptions that wait for the next confirmation to begin, so that they start up to date. */
  readonly #unconfirmed = new Set<Subscription>();
  #subscriptionCount = 0;
  #bytes = 0;
  /** Stops the timer and the change feed. Defined while there are entries. */
  #deactivate: (() => void) | undefined;
  #cancelRest: (() => void) | undefined;
  #isConfirming = false;
  #isAwaitingSlot = false;
  #isEvaluationScheduled = false;
  #hasWarnedOfMissingMark = false;
  /** Called whenever a quorum has confirmed that this replica's state is current. */
  readonly confirmationListeners = new Set<() => void>();
  /** Why the last confirmation failed, if it did. */
  lastError: RslError | undefined;

  constructor(options: WatchHubOptions) {
    this.#options = options;
  }

  /**
   * Passes `subscriber` a linearizable result, and then the changed ones, never synchronously.
   * Returns a function that cancels. Throws RSL_OVERLOADED.
   */
  subscribe(query: Uint8Array, subscriber: Subscriber, owner?: symbol): () => void {
    const { clock, replica } = this.#options;
    const { pendingReadsMax } = replica.limits;
    if (this.#subscriptionCount >= pendingReadsMax)
      throw overloadedError('pendingReadsMax', pendingReadsMax, 'has too many watches');
    const entry = this.#entryOf(query, owner);
    const subscription = { entry, subscriber, hasResult: false };
    entry.subscriptions.add(subscription);
    this.#subscriptionCount += 1;
    this.#deactivate ??= this.#activate();
    if (this.#unconfirmed.size === 0) clock.defer(() => void this.#confirm());
    this.#unconfirmed.add(subscription);
    return () => this.#cancel(subscription);
  }

  #entryOf(bytes: Uint8Array, owner: symbol | undefined): Entry {
    const text = Buffer.from(bytes.buffer, bytes.byteOffset, bytes.length).toString('latin1');
    const existing = this.#entries.get(text);
    if (existing !== undefined) return existing;
    this.#charge(entryOverheadBytes + 2 * text.length, { isNew: true });
    const entry: Entry = {
      query: new Uint8Array(bytes),
      text,
      owner,
      keys: undefined,
      result: undefined,
      slot: -1,
      subscriptions: new Set(),
      starting: new Set(),
    };
    this.#entries.set(text, entry);
    return entry;
  }

  /** New entries are refused once half of the room is used, so that running watches can grow. */
  #charge(bytes: number, { isNew }: { readonly isNew: boolean }): void {
    const { pendingBytesMax } = this.#options.replica.limits;
    const isClosedToEntry = isNew && this.#bytes > pendingBytesMax / 2;
    if (bytes > 0 && (isClosedToEntry || this.#bytes + bytes > pendingBytesMax))
      throw overloadedError('pendingBytesMax', pendingBytesMax, 'has no room for watched results');
    this.#bytes += bytes;
  }

  #cancel(subscription: Subscription): void {
    const { entry } = subscription;
    if (!entry.subscriptions.delete(subscription)) return;
    entry.starting.delete(subscription);
    this.#unconfirmed.delete(subscription);
    this.#subscriptionCount -= 1;
    if (entry.subscriptions.size > 0) return;
    this.#entries.delete(entry.text);
    this.#bytes -= entryOverheadBytes + 2 * entry.text.length + (entry.result?.length ?? 0);
    for (const queue of [this.#marked, this.#unkeyed, this.#keyed]) queue.delete(entry);
    for (const key of entry.keys ?? []) {
      this.#bytes -= keyOverheadBytes;
      const entries = this.#entriesByKey.get(key);
      entries?.delete(entry);
      if (entries?.size === 0) this.#entriesByKey.delete(key);
    }
    if (this.#entries.size > 0) return;
    this.#deactivate?.();
    this.#deactivate = undefined;
  }

  #activate(): () => void {
    const { changes, clock } = this.#options;
    // This runs inside a slot, and often for the same key, so it must not visit the key's entries.
    const unsubscribe = changes?.subscribe((key) => {
      if (key === undefined || this.#entriesByKey.has(key)) this.#markedKeys.add(key);
    });
    const stopTicks = clock.everyMs(confirmIntervalMs, () => void this.#confirm());
    return () => {
      unsubscribe?.();
      this.#markedKeys.clear();
      stopTicks();
      this.#cancelRest?.();
    };
  }

  /** Runs one linearizable barrier at a time. After a failure, the next tick tries again. */
  async #confirm(): Promise<void> {
    if (this.#isConfirming || this.#entries.size === 0) return;
    this.#isConfirming = true;
    const starting = [...this.#unconfirmed];
    try {
      await this.#options.replica.barrier('linearizable', { timeoutMs: barrierTimeoutMs });
    } catch (error) {
      this.lastError = asQueryError(error);
      return;
    } finally {
      this.#isConfirming = false;
    }
    this.lastError = undefined;
    for (const subscription of starting) {
      if (!this.#unconfirmed.delete(subscription)) continue;
      subscription.entry.starting.add(subscription);
      this.#marked.add(subscription.entry);
    }
    for (const listener of this.confirmationListeners) listener();
    this.#scheduleEvaluation();
    if (this.#unconfirmed.size > 0) void this.#confirm();
  }

  /** Waiting in a barrier also makes a follower execute each slot as soon as it is decided. */
  #awaitNextSlot(): void {
    if (this.#isAwaitingSlot || this.#entries.size === 0) return;
    const { replica } = this.#options;
    // The barrier counts as a pending read. If it were the only one allowed, it would block every
    // query and confirmation. Results are then evaluated only after each confirmation.
    if (replica.limits.pendingReadsMax === 1) return;
    this.#isAwaitingSlot = true;
    const level = { atLeast: replica.executedThrough + 1 };
    const resume = (): void => {
      this.#isAwaitingSlot = false;
      this.#scheduleEvaluation();
    };
    replica.barrier(level, { timeoutMs: barrierTimeoutMs }).then(resume, (error: unknown) => {
      // After any other error, wait for the next confirmation. The error would recur at once.
      if (error instanceof RslError && error.code === 'RSL_SLOT_NOT_REACHED') resume();
      else this.#isAwaitingSlot = false;
    });
  }

  #scheduleEvaluation(): void {
    if (this.#isEvaluationScheduled || this.#entries.size === 0) return;
    this.#isEvaluationScheduled = true;
    this.#options.clock.defer(() => void this.#evaluate());
  }

  async #evaluate(): Promise<void> {
    const { clock, replica } = this.#options;
    try {
      // This waits while a snapshot loads, and throws if the replica has diverged or stopped.
      await replica.barrier('local', { timeoutMs: barrierTimeoutMs });
    } catch {
      return; // Confirmations fail for the same reason, and the next one to succeed resumes.
    } finally {
      this.#isEvaluationScheduled = false;
    }
    for (const key of this.#markedKeys) {
      const entries = key === undefined ? this.#keyed : this.#entriesByKey.get(key);
      for (const entry of entries ?? []) this.#marked.add(entry);
    }
    this.#markedKeys.clear();
    const slot = replica.executedThrough;
    const refresh = (entry: Entry): void => this.#refresh(entry, slot);
    const isStale = (entry: Entry): boolean => entry.slot !== slot;
    const restMs = Math.min(
      this.#marked.run(clock, () => true, refresh),
      this.#unkeyed.run(clock, isStale, refresh),
      this.#keyed.run(clock, isStale, refresh),
    );
    this.#awaitNextSlot();
    this.#cancelRest?.();
    if (restMs === Infinity || this.#entries.size === 0) return;
    const cancel = clock.everyMs(Math.max(1, Math.ceil(restMs)), () => {
      cancel();
      this.#scheduleEvaluation();
    });
    this.#cancelRest = cancel;
  }

  /**
   * Brings an entry up to `slot`, notifies its subscribers, and moves it to the end of its queue.
   */
  #refresh(entry: Entry, slot: Slot): void {
    const wasMarked = this.#marked.delete(entry);
    let hasChanged: boolean;
    try {
      hasChanged = entry.slot !== slot && this.#updateResult(entry);
      entry.keys ??= this.#index(entry);
    } catch (error) {
      return this.#fail(entry, asQueryError(error));
    }
    if (entry.slot !== slot) {
      entry.slot = slot;
      const queue = entry.keys.length === 0 ? this.#unkeyed : this.#keyed;
      queue.delete(entry);
      queue.add(entry);
    }
    if (hasChanged && !wasMarked && entry.keys.length > 0) this.#warnOfMissingMark(entry);
    for (const subscription of entry.starting) subscription.hasResult = true;
    for (const { hasResult, subscriber } of hasChanged ? entry.subscriptions : entry.starting)
      if (hasResult) subscriber.onResult(entry.result as Uint8Array);
    if (entry.starting.size > 0) entry.starting.clear();
  }

  /** Returns true if the result has changed. */
  #updateResult(entry: Entry): boolean {
    const result = checkQueryResult(this.#options.query(entry.query));
    if (entry.result !== undefined && Buffer.compare(result, entry.result) === 0) return false;
    const isNew = entry.result === undefined;
    this.#charge(result.length - (entry.result?.length ?? 0), { isNew });
    entry.result = copyBytes(result, 0, result.length);
    return true;
  }

  #index(entry: Entry): readonly WatchKey[] {
    const keys = this.#options.changes?.keysOf(entry.query) ?? [];
    this.#charge(keys.length * keyOverheadBytes, { isNew: false });
    for (const key of keys)
      this.#entriesByKey.set(key, (this.#entriesByKey.get(key) ?? new Set<Entry>()).add(entry));
    return keys;
  }

  /**
   * Spares the subscriptions that are not confirmed yet, since the state may be too old for them.
   */
  #fail(entry: Entry, error: RslError): void {
    for (const queue of [this.#unkeyed, this.#keyed]) queue.delete(entry);
    entry.slot = -1;
    for (const subscription of entry.subscriptions) {
      if (this.#unconfirmed.has(subscription)) continue;
      this.#cancel(subscription);
      subscription.subscriber.onError(error);
    }
  }

  #warnOfMissingMark({ keys, query }: Entry): void {
    if (this.#hasWarnedOfMissingMark) return;
    this.#hasWarnedOfMissingMark = true;
    this.#options.logger.warn(
      { event: 'unmarked-change', query: callNameOf(query), keyCount: keys?.length },
      'a watched result changed without a call of context.markChanged for any of its keys, so ' +
        'its watchers saw the change late; mark the key wherever the result can change',
    );
  }
}

const overloadedError = (limit: string, max: number, problem: string): OverloadedError =>
  new OverloadedError(limit, `the replica ${problem} (${limit} = ${max}); end some watches`);
