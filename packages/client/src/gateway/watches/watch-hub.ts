/**
 * Keeps the results of all watched queries on one replica current, for local and remote watchers.
 * Equal queries share one *entry*, which is evaluated again after a slot has written something that
 * it read. The hub reads the state only after a read barrier, like any query. If the
 * replica holds its answers, an entry's outcome waits in `HeldResults`, while the others go on.
 */
import { type Clock, type Logger, type Replica, RslError } from '@rsl/core';
import { shareOf, type WorkLane } from '@rsl/core/internal';
import { systemClock } from '@rsl/core/protocol';
import type { ChangeFeed, ReadSet } from '@rsl/machine';
import { indexKeyOf } from '@rsl/bytes';
import { confirmIntervalMs } from '../../protocol/client-messages.ts';
import { asQueryError } from '../../protocol/query-batch.ts';
import { Queries, type QueryMachine, type QueryOutcome } from '../query-machine.ts';
import { DueWatches } from './due-watches.ts';
import { HeldResults, type Hold } from './held-results.ts';
import {
  type HubSubscriber,
  type SharedResult,
  type Subscription,
  WatchEntry,
  type WatchOwner,
} from './watch-entry.ts';

export type HubReplica = Pick<
  Replica,
  'barrier' | 'confirm' | 'ended' | 'executedThrough' | 'limits'
>;

export interface WatchContext {
  readonly clock?: Clock | undefined;
  readonly logger: Logger;
}

interface WatchHubOptions {
  readonly replica: HubReplica;
  readonly queries: Queries;
  /** Tracks what each query reads. Without it, every slot may change every result. */
  readonly changes: ChangeFeed | undefined;
  readonly clock: Clock;
}

/** Work that yields wherever other work may run. Slots may execute at each of those points. */
type Steps = Generator<undefined, void, void>;

/** What an evaluation has given. It is undefined if the entry's result was still current. */
type Evaluated = { readonly result: Uint8Array } | { readonly error: RslError } | undefined;

/** What the subscribers of an entry have yet to be passed: `error`, or else the entry's result. */
interface Outcome {
  readonly entry: WatchEntry;
  readonly error: RslError | undefined;
  /** The subscriptions for which this is the first outcome. */
  readonly starting: Iterable<Subscription>;
  readonly currentAtMs: number;
}

/** The subscriptions of one owner, and when the results that they have been passed were current. */
interface OwnerState {
  readonly subscriptions: Set<Subscription>;
  currentAtMs: number;
  /** The value of `#confirmedAtMs` from which `currentAtMs` was computed. */
  checkedAtMs: number;
}

const barrierTimeoutMs = 10_000;
/** The number of subscribers that are notified in one step. */
const notificationsPerStep = 256;
/** The most watches that share the timeout for resent calls, which costs as much as ten of them. */
const suspectsPerStepMax = 256;
const untrackedReads: ReadSet = {
  record: (query) => query(),
  commit() {},
  isPolled: true,
  isCoarse: false,
  isStale: false,
  bytes: 0,
  clear() {},
};

const hubs = new WeakMap<HubReplica, WatchHub>();

/** Returns the one hub of a replica, or undefined if its state machine has no queries. */
export function watchHubOf(
  replica: HubReplica,
  machine: QueryMachine | undefined,
  { clock = systemClock, logger }: WatchContext,
): WatchHub | undefined {
  if (machine?.query === undefined) return undefined;
  const queries = new Queries(machine, logger, clock);
  const hub =
    hubs.get(replica) ?? new WatchHub({ replica, queries, changes: machine.changes, clock });
  hubs.set(replica, hub);
  return hub;
}

export class WatchHub {
  readonly #options: WatchHubOptions;
  readonly #lane: WorkLane;
  readonly #entries = new Map<unknown, WatchEntry>();
  readonly #due: DueWatches;
  readonly #held: HeldResults<Outcome>;
  /** Entries that any slot may change, in the order of their last evaluation. */
  readonly #polled = new Set<WatchEntry>();
  /** Subscriptions that wait for a confirmation, so that they start up to date. Oldest first. */
  readonly #unconfirmed = new Set<Subscription>();
  /** The numbers of the last confirmation that began, that succeeded, and that is needed. */
  readonly #confirmations = { begun: 0, succeeded: 0, needed: 0 };
  readonly #ownerStates = new WeakMap<WatchOwner, OwnerState>();
  /** When the last successful confirmation began. The state has all that was decided by then. */
  #confirmedAtMs = -Infinity;
  /** The work in progress. It stays here while the state cannot be read. */
  #steps: Steps | undefined;
  /** Defined while there are entries. */
  #stopConfirming: (() => void) | undefined;
  #isConfirming = false;
  #isAwaitingSlot = false;
  #isWorking = false;
  /** True from each periodic request for a confirmation until one succeeds. */
  #isConfirmationDue = false;
  /**
   * Called whenever a quorum has confirmed that this replica's state is current. `isExtra` means
   * that the confirmation was needed only to start new watches.
   */
  readonly confirmationListeners = new Set<(isExtra?: boolean) => void>();
  /** Why the last confirmation failed, if it did. */
  lastError: RslError | undefined;

  constructor(options: WatchHubOptions) {
    this.#options = options;
    this.#lane = shareOf(options.clock).background;
    this.#due = new DueWatches(options.clock, () => this.#scheduleWork());
    this.#held = new HeldResults(options.replica, () => this.#scheduleWork());
  }

  /**
   * Passes `subscriber` a linearizable result, and then the changed ones, never synchronously.
   * Returns a function that cancels. Throws RSL_OVERLOADED.
   */
  subscribe(query: Uint8Array, subscriber: HubSubscriber, owner: WatchOwner): () => void {
    const { clock } = this.#options;
    const text = Buffer.from(query.buffer, query.byteOffset, query.length).toString('latin1');
    const key = indexKeyOf(text);
    const entry = this.#entries.get(key) ?? this.#createEntry(query, key);
    const needed = this.#confirmations.begun + 1;
    const subscription = entry.subscribe(subscriber, owner, needed);
    this.#entries.set(key, entry);
    this.#unconfirmed.add(subscription);
    this.#stateOf(owner).subscriptions.add(subscription);
    this.#stopConfirming ??= clock.everyMs(confirmIntervalMs, () => {
      this.#isConfirmationDue = true;
      void this.#confirm();
    });
    if (this.#confirmations.needed < needed) clock.defer(() => void this.#confirm());
    this.#confirmations.needed = needed;
    return this.#cancel.bind(this, subscription);
  }

  /**
   * Returns the last time at which all results that `owner` has been passed are known to have been
   * current. A result that waits for its evaluation holds this back, but only for its own watchers.
   */
  currentAtMs(owner: WatchOwner): number {
    const state = this.#stateOf(owner);
    // New watches can cause many confirmations. Do not visit all subscriptions after each.
    if (this.#confirmedAtMs <= state.checkedAtMs + confirmIntervalMs / 4) return state.currentAtMs;
    let atMs = (state.checkedAtMs = this.#confirmedAtMs);
    for (const { entry, isStarted } of state.subscriptions) {
      if (!isStarted) continue;
      if (!entry.isRefreshing && !this.#isStale(entry)) entry.currentAtMs = this.#confirmedAtMs;
      atMs = Math.min(atMs, entry.currentAtMs);
    }
    return (state.currentAtMs = Math.max(state.currentAtMs, atMs));
  }

  #stateOf(owner: WatchOwner): OwnerState {
    let state = this.#ownerStates.get(owner);
    if (state === undefined) {
      state = { subscriptions: new Set(), currentAtMs: -Infinity, checkedAtMs: -Infinity };
      this.#ownerStates.set(owner, state);
    }
    return state;
  }

  #isStale({ reads, slot }: WatchEntry): boolean {
    if (slot === undefined) return true;
    return reads.isPolled ? slot !== this.#options.replica.executedThrough : reads.isStale;
  }

  #createEntry(query: Uint8Array, key: unknown): WatchEntry {
    const reads = this.#options.changes?.createReadSet(() => this.#markDue(entry));
    const entry: WatchEntry = new WatchEntry(query, key, reads ?? untrackedReads);
    return entry;
  }

  #markDue(entry: WatchEntry): void {
    if (entry.held === undefined) this.#due.add(entry);
    else entry.held.isDue = true;
  }

  #cancel(subscription: Subscription): void {
    if (subscription.index < 0) return;
    const { entry } = subscription;
    entry.unsubscribe(subscription);
    this.#stateOf(subscription.owner).subscriptions.delete(subscription);
    this.#unconfirmed.delete(subscription);
    if (entry.payer !== undefined) return;
    this.#entries.delete(entry.key);
    this.#suspend(entry);
    entry.queue?.delete(entry);
    if (this.#entries.size > 0) return;
    this.#stopConfirming?.();
    this.#stopConfirming = undefined;
    this.#confirmations.needed = 0;
    this.#due.endPause();
    this.#held.clear();
  }

  /** Stops evaluating `entry` until another subscription to it is confirmed. */
  #suspend(entry: WatchEntry): void {
    entry.reads.clear();
    entry.slot = undefined;
    this.#polled.delete(entry);
  }

  /** Runs one linearizable barrier at a time. After a failure, the next tick tries again. */
  async #confirm(): Promise<void> {
    if (this.#isConfirming || this.#entries.size === 0) return;
    this.#isConfirming = true;
    const confirmations = this.#confirmations;
    confirmations.begun += 1;
    const startMs = this.#options.clock.nowMs();
    const { replica } = this.#options;
    try {
      await replica.barrier('linearizable', { timeoutMs: barrierTimeoutMs });
      // That a slot has left a result unchanged is also an outcome, which a quorum must share.
      const confirmation = replica.confirm({ timeoutMs: barrierTimeoutMs });
      if (confirmation !== undefined) await confirmation;
    } catch (error) {
      this.lastError = asQueryError(error);
      return;
    } finally {
      this.#isConfirming = false;
    }
    this.lastError = undefined;
    this.#confirmedAtMs = startMs;
    this.#held.voidFailed();
    confirmations.succeeded = confirmations.begun;
    const isExtra = !this.#isConfirmationDue;
    this.#isConfirmationDue = false;
    for (const listener of this.confirmationListeners) listener(isExtra);
    this.#scheduleWork();
    if (confirmations.needed > confirmations.begun) void this.#confirm();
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
      this.#scheduleWork();
    };
    replica.barrier(level, { timeoutMs: barrierTimeoutMs }).then(resume, (error: unknown) => {
      // After any other error, wait for the next confirmation. The error would recur at once.
      if (error instanceof RslError && error.code === 'RSL_SLOT_NOT_REACHED') resume();
      else this.#isAwaitingSlot = false;
    });
  }

  #scheduleWork(): void {
    if (this.#isWorking || this.#entries.size === 0) return;
    this.#isWorking = true;
    this.#options.clock.defer(() => void this.#work());
  }

  async #work(): Promise<void> {
    const { replica } = this.#options;
    const lane = this.#lane;
    let turn = lane.mustWait ? lane.turn(this) : undefined;
    do {
      await turn;
      try {
        // This waits while a snapshot loads, and throws if the replica has diverged or stopped.
        await replica.barrier('local', { timeoutMs: barrierTimeoutMs });
      } catch {
        break; // Confirmations fail for the same reason, and the next one to succeed resumes.
      }
      const startMs = lane.clock.nowMs();
      const steps = (this.#steps ??= this.#evaluateAll());
      let isDone = steps.next().done === true;
      while (!isDone && !lane.shouldYield(startMs)) isDone = steps.next().done === true;
      if (isDone) this.#steps = undefined;
      turn = isDone ? undefined : lane.turn(this);
      lane.charge(startMs, this);
      this.#awaitNextSlot();
    } while (turn !== undefined);
    this.#isWorking = false;
  }

  /** Ends once nothing is due, or only scans that must pause. */
  *#evaluateAll(): Steps {
    for (;;) {
      let hasYielded = false;
      for (const step of this.#markAllDue()) {
        hasYielded = true;
        yield step;
      }
      if (this.#due.hasTurn)
        for (const queue of this.#due.takeTurn()) yield* this.#refreshFirstOf(queue);
      else if (!hasYielded) return;
    }
  }

  *#markAllDue(): Steps {
    const { changes, replica } = this.#options;
    for (let hold; (hold = this.#held.takeEnded()) !== undefined;)
      for (const outcome of hold.outcomes) yield* this.#endHold(outcome, hold.state);
    for (const subscription of this.#unconfirmed) {
      if (subscription.confirmation > this.#confirmations.succeeded) break;
      this.#unconfirmed.delete(subscription);
      (subscription.entry.starting ??= new Set()).add(subscription);
      this.#markDue(subscription.entry);
      yield;
    }
    for (const entry of this.#polled) {
      if (entry.slot === replica.executedThrough) break;
      this.#polled.delete(entry);
      this.#markDue(entry);
      yield;
    }
    if (changes !== undefined) yield* changes.notifyChanged();
  }

  /** Brings the first entries of `queue` up to date, and notifies their subscribers. */
  *#refreshFirstOf(queue: Set<WatchEntry>): Steps {
    const { clock, queries } = this.#options;
    const confirmedAtMs = this.#confirmedAtMs;
    const startMs = clock.nowMs();
    const first = queue.values().next().value as WatchEntry;
    const outcomes =
      queries.canRunResent && first.isSuspect
        ? queries.runResent(suspectsOf(queue))
        : [
            this.#isStale(first)
              ? () => first.reads.record(() => queries.run(first.query))
              : undefined,
          ];
    // No slot may execute until all of these entries have their read sets.
    const refreshed = outcomes.map((outcome) => {
      const entry = queue.values().next().value as WatchEntry;
      const starting = this.#start(entry);
      return { entry, starting, evaluated: outcome && this.#evaluate(entry, outcome) };
    });
    if (outcomes[0] !== undefined) this.#onEvaluated(first, clock.nowMs() - startMs);
    const hold = outcomes[0] === undefined ? undefined : this.#held.holdNow();
    if (hold !== undefined) for (const { entry } of refreshed) entry.held = { isDue: false };
    for (const { entry, evaluated, starting } of refreshed) {
      const error = evaluated !== undefined && 'error' in evaluated ? evaluated.error : undefined;
      if (evaluated !== undefined && 'result' in evaluated)
        yield* this.#store(entry, evaluated.result);
      const outcome = { entry, error, starting, currentAtMs: confirmedAtMs };
      if (hold === undefined) yield* this.#publish(outcome);
      else hold.outcomes.push(outcome);
      yield;
    }
  }

  /** Publishes a confirmed outcome. Any other is dropped, and its query is evaluated again. */
  *#endHold(outcome: Outcome, state: Hold<Outcome>['state']): Steps {
    const { entry, starting } = outcome;
    if (state === 'confirmed') yield* this.#publish(outcome);
    else {
      this.#suspend(entry);
      for (const one of starting) if (one.index >= 0) (entry.starting ??= new Set()).add(one);
    }
    const isDue = state !== 'confirmed' || entry.held?.isDue === true;
    entry.held = undefined;
    if (isDue && entry.payer !== undefined) this.#due.add(entry);
    yield;
  }

  #onEvaluated(entry: WatchEntry, elapsedMs: number): void {
    entry.onEvaluated(elapsedMs);
    this.#due.onEvaluated(entry, elapsedMs);
    if (entry.isScan) this.#options.queries.logScan(entry.query);
  }

  /** Takes `entry` out of its queue. Returns the subscriptions whose first result is due. */
  #start(entry: WatchEntry): Iterable<Subscription> {
    const { starting = [] } = entry;
    entry.queue?.delete(entry);
    entry.queue = entry.starting = undefined;
    entry.isRefreshing = true;
    for (const subscription of starting) subscription.isStarted = true;
    return starting;
  }

  #evaluate(entry: WatchEntry, outcome: QueryOutcome): Evaluated {
    const { queries, replica } = this.#options;
    let result: Uint8Array;
    try {
      result = outcome();
    } catch (thrown) {
      this.#suspend(entry);
      return { error: asQueryError(thrown) };
    }
    entry.commitReads();
    entry.slot = replica.executedThrough;
    this.#polled.delete(entry);
    if (entry.reads.isPolled) this.#polled.add(entry);
    if (entry.reads.isCoarse) queries.logScan(entry.query);
    return { result };
  }

  *#store(entry: WatchEntry, result: Uint8Array): Steps {
    if (entry.payer === undefined || this.#trySetResult(entry, result)) return;
    // The query may reuse its buffer during the next step.
    const copy = new Uint8Array(result);
    do yield;
    while (entry.payer !== undefined && !this.#trySetResult(entry, copy));
  }

  *#publish({ currentAtMs, entry, error, starting }: Outcome): Steps {
    if (error !== undefined)
      yield* this.#notify(entry.subscriptions, (one) => this.#fail(one, error));
    else {
      const result = entry.result as SharedResult;
      const notified = entry.isResultNew ? entry.subscriptions : starting;
      entry.isResultNew = false;
      yield* this.#notify(notified, ({ subscriber }) => subscriber.onResult(result));
    }
    entry.isRefreshing = false;
    entry.currentAtMs = currentAtMs;
  }

  /** Ends the payer's subscription if it has no room, so that the next one can try. */
  #trySetResult(entry: WatchEntry, result: Uint8Array): boolean {
    try {
      entry.setResult(result);
      return true;
    } catch (error) {
      this.#fail(entry.payer as Subscription, error);
      return false;
    }
  }

  /** Skips the unconfirmed subscriptions, since the state may be too old for them. */
  *#notify(subscriptions: Iterable<Subscription>, notify: (one: Subscription) => void): Steps {
    let count = 0;
    for (const subscription of Array.from(subscriptions)) {
      if (subscription.isStarted && subscription.index >= 0) notify(subscription);
      count += 1;
      if (count % notificationsPerStep === 0) yield;
    }
  }

  #fail(subscription: Subscription, error: unknown): void {
    this.#cancel(subscription);
    subscription.subscriber.onError(error);
  }
}

/** Returns the entries at the start of `queue` that may have hung another replica. */
function suspectsOf(queue: Iterable<WatchEntry>): WatchEntry[] {
  const suspects: WatchEntry[] = [];
  for (const entry of queue) {
    if (!entry.isSuspect || suspects.length === suspectsPerStepMax) break;
    suspects.push(entry);
  }
  return suspects;
}
