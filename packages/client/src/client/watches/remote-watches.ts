/**
 * A client's subscriptions to watched queries. They belong to a connection, so all of them are sent
 * again after a reconnect. The new replica starts each with a linearizable result, which cannot be
 * older than any result from another replica. A watch may have hung the replica that it ran on, so
 * it is resent with a mark, as in pending-queries.ts.
 */
import { QueryFailedError, type RslError, type Slot } from '@rsl/core';
import type { Subscriber } from '@rsl/machine/internal';
import type { WatchChanges, WatchRequest } from '../../protocol/client-messages.ts';
import { decodeFailure, encodeQueries } from '../../protocol/query-batch.ts';
import type { ClientLimits } from '../client-options.ts';
import { tooLargeError } from '../pending-requests.ts';

interface Subscription {
  readonly id: number;
  readonly query: Uint8Array;
  readonly subscriber: Subscriber;
  hasResult: boolean;
  /** The group that the results so far came from. */
  groupId: string | undefined;
  wasSent: boolean;
}

const emptyBytes = new Uint8Array(0);

export class RemoteWatches {
  readonly #limits: ClientLimits;
  readonly #subscriptions = new Map<number, Subscription>();
  readonly #unsent = new Set<Subscription>();
  /** The watches whose last result came from an earlier connection. */
  readonly #carriedOver = new Set<Subscription>();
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
      wasSent: false,
    };
    this.#subscriptions.set(id, subscription);
    this.#unsent.add(subscription);
    return () => this.#remove(subscription);
  }

  #remove(subscription: Subscription): void {
    if (!this.#subscriptions.delete(subscription.id)) return;
    this.#carriedOver.delete(subscription);
    if (!this.#unsent.delete(subscription)) this.#removed.push(subscription.id);
  }

  #fail(subscription: Subscription, error: RslError): void {
    this.#remove(subscription);
    subscription.subscriber.onError(error);
  }

  failAll(error: RslError): void {
    for (const subscription of this.#subscriptions.values()) this.#fail(subscription, error);
  }

  onDisconnected(): void {
    for (const subscription of this.#subscriptions.values()) {
      this.#unsent.add(subscription);
      if (subscription.hasResult) this.#carriedOver.add(subscription);
    }
    this.#removed = [];
    this.#mustAcknowledge = false;
  }

  /** Sends what the replica has yet to learn, until `send` returns false. */
  sendQueued(send: (request: WatchRequest) => boolean): void {
    let countMax = this.#limits.frameCommandsMax;
    while (this.#mustAcknowledge || this.#removed.length > 0 || this.#unsent.size > 0) {
      // Removals go first, because they make room under the replica's limit.
      const removed = this.#removed.slice(0, countMax);
      const added = removed.length === 0 ? this.#firstUnsent(countMax) : [];
      const bytes = added.length === 0 ? emptyBytes : encodeQueries(added.map((s) => s.query));
      const isResent = added.some(({ wasSent }) => wasSent);
      try {
        const ids = added.map(({ id }) => id);
        if (!send({ kind: 'watch', removed, added: ids, isResent, bytes })) return;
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
        this.#unsent.delete(subscription);
        subscription.wasSent = true;
      }
    }
  }

  #firstUnsent(countMax: number): Subscription[] {
    const first: Subscription[] = [];
    let bytes = 0;
    for (const subscription of this.#unsent) {
      bytes += subscription.query.length;
      const isFull = first.length > 0 && bytes > this.#limits.frameCommandBytesMax;
      if (isFull || first.length === countMax) break;
      first.push(subscription);
    }
    return first;
  }

  /** `groupId` is that of the replica. Throws RSL_FRAME_INVALID if the message is malformed. */
  onChanges({ changes, slot }: WatchChanges, groupId: string | undefined): void {
    if (changes.length === 0) return;
    this.#mustAcknowledge = true;
    this.seenThrough = Math.max(this.seenThrough, slot);
    for (const { id, isFailure, value } of changes) {
      const failure = isFailure ? decodeFailure(value.bytes) : undefined;
      const subscription = this.#subscriptions.get(id);
      if (subscription === undefined) continue;
      this.#carriedOver.delete(subscription);
      subscription.hasResult = true;
      subscription.groupId ??= groupId;
      if (subscription.groupId !== groupId) this.#fail(subscription, restoredError());
      else if (failure !== undefined) this.#fail(subscription, failure);
      else subscription.subscriber.onResult(value.bytes);
    }
  }
}

const restoredError = (): RslError =>
  new QueryFailedError(
    'the group was restored from a backup, so its results may be older than those that this ' +
      'watch has yielded; start a new watch',
  );
