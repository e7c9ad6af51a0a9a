/**
 * Keeps the results of all watched queries on one replica current, for local and remote watchers.
 * Equal queries share one *entry*, which is evaluated again after a slot has written something that
 * it read. The hub reads the state only after a read barrier, like any query. See
 * docs/decisions/0068-watches.md.
 */
import {
  type Clock,
  OverloadedError,
  type Replica,
  RslError,
  type Slot,
  type StateMachine,
} from '@rsl/core';
import type { ChangeFeed, ReadSet } from '@rsl/machine';
import { runNotingClocks } from '@rsl/machine/internal';
import { copyBytes } from '@rsl/bytes';
import { asQueryError, checkQueryResult } from '../query-batch.ts';
import { EvaluationQueue } from './evaluation-queue.ts';
import { confirmIntervalMs, type Subscriber } from './watchers.ts';

export interface WatchHubOptions {
  readonly replica: Pick<Replica, 'barrier' | 'ended' | 'executedThrough' | 'limits'>;
  readonly query: NonNullable<StateMachine['query']>;
  /** Tracks what each query reads. Without it, every slot may change every result. */
  readonly changes: ChangeFeed | undefined;
  readonly clock: Clock;
}

interface Entry {
  /** The encoded query, and the same bytes as text. */
  readonly query: Uint8Array;
  readonly text: string;
  /** The client that watched the query first, or undefined for this process. */
  readonly owner: symbol | undefined;
  /** What the last evaluation read. */
  readonly reads: ReadSet;
  result: Uint8Array | undefined;
  /** The slot of the last evaluation. Undefined if there is none, or its reads have changed. */
  slot: Slot | undefined;
  /** The memory that is charged for this entry. */
  bytes: number;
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

/** The estimated memory of an entry, apart from its query, its reads and its result. */
const entryOverheadBytes = 256;
const barrierTimeoutMs = 10_000;
const untrackedReads: ReadSet = {
  record: (query) => query(),
  isPolled: true,
  bytes: 0,
  clear() {},
};

export class WatchHub {
  readonly #options: WatchHubOptions;
  readonly #entries = new Map<string, Entry>();
  /** Entries that have a starting subscription, or whose reads have changed. */
  readonly #due = new EvaluationQueue<Entry>(1 / 2);
  /** Entries that any slot may change, in the order of their last evaluation. */
  readonly #polled = new EvaluationQueue<Entry>(1 / 3);
  /** Subscriptions that wait for the next confirmation to begin, so that they start up to date. */
  readonly #unconfirmed = new Set<Subscription>();
  #subscriptionCount = 0;
  #bytes = 0;
  /** Defined while there are entries. */
  #stopConfirming: (() => void) | undefined;
  #cancelRest: (() => void) | undefined;
  #isConfirming = false;
  #isAwaitingSlot = false;
  #isEvaluationScheduled = false;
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
    this.#stopConfirming ??= clock.everyMs(confirmIntervalMs, () => void this.#confirm());
    if (this.#unconfirmed.size === 0) clock.defer(() => void this.#confirm());
    this.#unconfirmed.add(subscription);
    return () => this.#cancel(subscription);
  }

  #entryOf(bytes: Uint8Array, owner: symbol | undefined): Entry {
    const text = Buffer.from(bytes.buffer, bytes.byteOffset, bytes.length).toString('latin1');
    const existing = this.#entries.get(text);
    if (existing !== undefined) return existing;
    // This runs inside a slot, so it must take constant time.
    const onChange = (): void => {
      entry.slot = undefined;
      this.#due.add(entry);
    };
    const entry: Entry = {
      query: new Uint8Array(bytes),
      text,
      owner,
      reads: this.#options.changes?.createReadSet(onChange) ?? untrackedReads,
      result: undefined,
      slot: undefined,
      bytes: 0,
      subscriptions: new Set(),
      starting: new Set(),
    };
    this.#charge(entry, /* resultBytes */ 0);
    this.#entries.set(text, entry);
    return entry;
  }

  /** New entries are refused once half of the room is used, so that running watches can grow. */
  #charge(entry: Entry, resultBytes: number): void {
    const { pendingBytesMax } = this.#options.replica.limits;
    const bytes = entryOverheadBytes + 2 * entry.text.length + entry.reads.bytes + resultBytes;
    const addedBytes = bytes - entry.bytes;
    const isClosedToEntry = entry.result === undefined && this.#bytes > pendingBytesMax / 2;
    if (addedBytes > 0 && (isClosedToEntry || this.#bytes + addedBytes > pendingBytesMax))
      throw overloadedError('pendingBytesMax', pendingBytesMax, 'has no room for watched results');
    this.#bytes += addedBytes;
    entry.bytes = bytes;
  }

  #cancel(subscription: Subscription): void {
    const { entry } = subscription;
    if (!entry.subscriptions.delete(subscription)) return;
    entry.starting.delete(subscription);
    this.#unconfirmed.delete(subscription);
    this.#subscriptionCount -= 1;
    if (entry.subscriptions.size > 0) return;
    this.#entries.delete(entry.text);
    this.#bytes -= entry.bytes;
    this.#suspend(entry);
    if (this.#entries.size > 0) return;
    this.#stopConfirming?.();
    this.#stopConfirming = undefined;
    this.#cancelRest?.();
  }

  /** Stops evaluating `entry` until another subscription to it is confirmed. */
  #suspend(entry: Entry): void {
    entry.reads.clear();
    entry.slot = undefined;
    this.#due.delete(entry);
    this.#polled.delete(entry);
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
      this.#due.add(subscription.entry);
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
    const { changes, clock, replica } = this.#options;
    try {
      // This waits while a snapshot loads, and throws if the replica has diverged or stopped.
      await replica.barrier('local', { timeoutMs: barrierTimeoutMs });
    } catch {
      return; // Confirmations fail for the same reason, and the next one to succeed resumes.
    } finally {
      this.#isEvaluationScheduled = false;
    }
    const slot = replica.executedThrough;
    const refresh = (entry: Entry): void => this.#refresh(entry, slot);
    const run = (): number =>
      Math.min(
        this.#due.run(clock, () => true, refresh),
        this.#polled.run(clock, (entry) => entry.slot !== slot, refresh),
      );
    // A read set intercepts the global clocks, which takes longer than a small query. Intercept
    // them once for all evaluations.
    const mayRecord = changes !== undefined && !(this.#due.isEmpty && this.#polled.isEmpty);
    const restMs = mayRecord ? runNotingClocks(run, () => {}) : run();
    this.#awaitNextSlot();
    this.#cancelRest?.();
    if (restMs === Infinity || this.#entries.size === 0) return;
    const cancel = clock.everyMs(Math.max(1, Math.ceil(restMs)), () => {
      cancel();
      this.#scheduleEvaluation();
    });
    this.#cancelRest = cancel;
  }

  /** Brings an entry up to `slot`, and notifies its subscribers. */
  #refresh(entry: Entry, slot: Slot): void {
    this.#due.delete(entry);
    const isStale = entry.reads.isPolled ? entry.slot !== slot : entry.slot === undefined;
    let hasChanged: boolean;
    try {
      hasChanged = isStale && this.#updateResult(entry, slot);
    } catch (error) {
      return this.#fail(entry, asQueryError(error));
    }
    for (const subscription of entry.starting) subscription.hasResult = true;
    for (const { hasResult, subscriber } of hasChanged ? entry.subscriptions : entry.starting)
      if (hasResult) subscriber.onResult(entry.result as Uint8Array);
    if (entry.starting.size > 0) entry.starting.clear();
  }

  /** Returns true if the result has changed. */
  #updateResult(entry: Entry, slot: Slot): boolean {
    const result = checkQueryResult(entry.reads.record(() => this.#options.query(entry.query)));
    this.#charge(entry, result.length);
    entry.slot = slot;
    this.#polled.delete(entry);
    if (entry.reads.isPolled) this.#polled.add(entry);
    if (entry.result !== undefined && Buffer.compare(result, entry.result) === 0) return false;
    entry.result = copyBytes(result, 0, result.length);
    return true;
  }

  /**
   * Spares the subscriptions that are not confirmed yet, since the state may be too old for them.
   */
  #fail(entry: Entry, error: RslError): void {
    this.#suspend(entry);
    for (const subscription of entry.subscriptions) {
      if (this.#unconfirmed.has(subscription)) continue;
      this.#cancel(subscription);
      subscription.subscriber.onError(error);
    }
  }
}

const overloadedError = (limit: string, max: number, problem: string): OverloadedError =>
  new OverloadedError(limit, `the replica ${problem} (${limit} = ${max}); end some watches`);
