/**
 * A client's subscriptions to watched queries. They belong to a connection, so all of them are sent
 * again after a reconnect. The new replica starts each with a linearizable result, which cannot be
 * older than any result from another replica.
 *
 * A query can crash or hang the replica that runs it. So a watch fails if a replica announces its
 * evaluation, and then falls silent. As in pending-queries.ts, any other watch that awaited its
 * first result when a replica went away is a *suspect*, and fails if that happens again. Suspects
 * are resent a few at a time, so that the others do not fail with the one at fault.
 */
import { RslError, type Slot } from '@rsl/core';
import type { Subscriber } from '@rsl/machine/internal';
import type { WatchChanges, WatchRequest } from '../../protocol/client-messages.ts';
import { decodeFailure, encodeQueries } from '../../protocol/query-batch.ts';
import type { ClientLimits } from '../client-options.ts';
import { abandonedError, lossesMax, stalledError, suspectRequestsMax } from '../pending-queries.ts';
import { tooLargeError } from '../pending-requests.ts';

interface Subscription {
  readonly id: number;
  readonly query: Uint8Array;
  readonly subscriber: Subscriber;
  hasResult: boolean;
  /** The group that the results so far came from. */
  groupId: string | undefined;
  /** The run of the first replica that went away since the last result, and the losses since. */
  suspicion: { readonly run: number; losses: number } | undefined;
}

const emptyBytes = new Uint8Array(0);

export class RemoteWatches {
  readonly #limits: ClientLimits;
  readonly #subscriptions = new Map<number, Subscription>();
  readonly #unsent = new Set<Subscription>();
  readonly #unsentSuspects = new Set<Subscription>();
  /** The watches that were sent on this connection, and have no result from it yet. */
  readonly #unanswered = new Set<Subscription>();
  /** The watches whose last result came from an earlier connection. */
  readonly #carriedOver = new Set<Subscription>();
  #unansweredSuspectCount = 0;
  #suspectsPerRequest = 1;
  /** The IDs of canceled watches that the replica still has. */
  #removed: number[] = [];
  #lastId = 0;
  /** True if the replica may send no more changes until it gets a message. */
  #mustAcknowledge = false;
  /** The highest slot reported with any result. */
  seenThrough: Slot = 0;

  constructor(limits: ClientLimits) {
    this.#limits = limits;
  }

  get count(): number {
    return this.#subscriptions.size;
  }

  get awaitsReplica(): boolean {
    return this.#unanswered.size > 0;
  }

  /** The connected replica knows nothing about the age of such results. */
  get hasResultsOfEarlierConnection(): boolean {
    return this.#carriedOver.size > 0;
  }

  /** Returns a function that cancels. */
  add(query: Uint8Array, subscriber: Subscriber): () => void {
    do this.#lastId = (this.#lastId + 1) % 2 ** 32;
    while (this.#subscriptions.has(this.#lastId));
    const id = this.#lastId;
    const subscription = {
      id,
      query,
      subscriber,
      hasResult: false,
      groupId: undefined,
      suspicion: undefined,
    };
    this.#subscriptions.set(id, subscription);
    this.#unsent.add(subscription);
    return () => this.#remove(subscription);
  }

  #remove(subscription: Subscription): void {
    if (!this.#subscriptions.delete(subscription.id)) return;
    this.#markAnswered(subscription);
    if (!this.#queueOf(subscription).delete(subscription)) this.#removed.push(subscription.id);
  }

  #queueOf({ suspicion }: Subscription): Set<Subscription> {
    return suspicion === undefined ? this.#unsent : this.#unsentSuspects;
  }

  #markAnswered(subscription: Subscription): void {
    this.#carriedOver.delete(subscription);
    if (!this.#unanswered.delete(subscription) || subscription.suspicion === undefined) return;
    this.#unansweredSuspectCount -= 1;
    subscription.suspicion = undefined;
  }

  #fail(subscription: Subscription, error: RslError): void {
    this.#remove(subscription);
    subscription.subscriber.onError(error);
  }

  failAll(error: RslError): void {
    for (const subscription of this.#subscriptions.values()) this.#fail(subscription, error);
  }

  /** Fails the watches whose evaluation may be why the replica has gone away. */
  abandon(ids: readonly number[]): void {
    const error = stalledError();
    for (const id of ids) {
      const subscription = this.#subscriptions.get(id);
      if (subscription !== undefined) this.#fail(subscription, error);
    }
  }

  /** `lostRun` identifies the run of a replica that may have crashed or may hang. */
  onDisconnected(reason: string, lostRun: number | undefined): void {
    const repeated: Subscription[] = [];
    for (const subscription of lostRun === undefined ? [] : this.#unanswered) {
      const suspicion = (subscription.suspicion ??= { run: lostRun as number, losses: 0 });
      suspicion.losses += 1;
      if (suspicion.run !== lostRun || suspicion.losses >= lossesMax) repeated.push(subscription);
    }
    this.#unanswered.clear();
    this.#unansweredSuspectCount = 0;
    for (const subscription of this.#subscriptions.values()) {
      this.#queueOf(subscription).add(subscription);
      if (subscription.hasResult) this.#carriedOver.add(subscription);
    }
    this.#suspectsPerRequest = Math.ceil(this.#unsentSuspects.size / suspectRequestsMax);
    let error: RslError | undefined;
    for (const subscription of repeated)
      this.#fail(subscription, (error ??= abandonedError(reason)));
    this.#removed = [];
    this.#mustAcknowledge = false;
  }

  /**
   * Sends what the replica has yet to learn, until `send` returns false. Without a leader, a query
   * could not run but would be blamed for a crash, so new watches wait.
   */
  sendQueued(send: (request: WatchRequest) => boolean, hasLeader: boolean): void {
    let countMax = this.#limits.frameCommandsMax;
    while (this.#mustAcknowledge || this.#removed.length > 0 || (hasLeader && this.#canAdd)) {
      // Removals go first, because they make room under the replica's limit.
      const removed = this.#removed.slice(0, countMax);
      const mayAdd = hasLeader && removed.length === 0 && this.#canAdd;
      const added = mayAdd ? this.#firstUnsent(countMax) : [];
      const bytes = added.length === 0 ? emptyBytes : encodeQueries(added.map((s) => s.query));
      try {
        if (!send({ kind: 'watch', removed, added: added.map(({ id }) => id), bytes })) return;
      } catch (error) {
        if (!(error instanceof RangeError)) throw error;
        const count = added.length + removed.length;
        if (count > 1) countMax = count >> 1;
        else if (added[0] !== undefined) this.#fail(added[0], tooLargeError('query', error));
        else return; // The limit is too low for any message, so the watches time out.
        continue;
      }
      this.#mustAcknowledge = false;
      this.#removed.splice(0, removed.length);
      for (const subscription of added) {
        this.#queueOf(subscription).delete(subscription);
        this.#unanswered.add(subscription);
        if (subscription.suspicion !== undefined) this.#unansweredSuspectCount += 1;
      }
    }
  }

  get #canAdd(): boolean {
    if (this.#unsent.size > 0) return true;
    return this.#unsentSuspects.size > 0 && this.#unansweredSuspectCount === 0;
  }

  #firstUnsent(countMax: number): Subscription[] {
    const first: Subscription[] = [];
    let bytes = 0;
    const areSuspects = this.#unsent.size === 0;
    const count = areSuspects ? Math.min(countMax, this.#suspectsPerRequest) : countMax;
    for (const subscription of areSuspects ? this.#unsentSuspects : this.#unsent) {
      bytes += subscription.query.length;
      const isFull = first.length > 0 && bytes > this.#limits.frameCommandBytesMax;
      if (isFull || first.length === count) break;
      first.push(subscription);
    }
    return first;
  }

  /** `groupId` is that of the replica. Throws RSL_FRAME_INVALID if the message is malformed. */
  onChanges({ changes, slot }: WatchChanges, groupId: string | undefined): void {
    this.#mustAcknowledge = true;
    if (changes.length > 0) this.seenThrough = Math.max(this.seenThrough, slot);
    for (const { id, isFailure, value } of changes) {
      const failure = isFailure ? decodeFailure(value.bytes) : undefined;
      const subscription = this.#subscriptions.get(id);
      if (subscription === undefined) continue;
      this.#markAnswered(subscription);
      subscription.hasResult = true;
      subscription.groupId ??= groupId;
      if (subscription.groupId !== groupId) this.#fail(subscription, restoredError());
      else if (failure !== undefined) this.#fail(subscription, failure);
      else subscription.subscriber.onResult(value.bytes);
    }
  }
}

const restoredError = (): RslError =>
  new RslError(
    'RSL_QUERY_ABANDONED',
    'the group was restored from a backup, so its results may be older than those that this ' +
      'watch has yielded; start a new watch',
  );
