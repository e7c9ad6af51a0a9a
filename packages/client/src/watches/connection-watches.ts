/**
 * The replica's end of one client's watches. Each `watch` message from the client allows one
 * `changes` message in reply. Results that change in the meantime replace each other, so neither a
 * slow client nor a slow network makes them pile up.
 */
import { OverloadedError, QueryFailedError, type RslError, type Slot } from '@rsl/core';
import { decodeSubBatch } from '@rsl/core/internal';
import { frameError } from '@rsl/core/protocol';
import type { WatchChanges, WatchRequest } from '../client-messages.ts';
import { asQueryError, ResponseBuilder } from '../query-batch.ts';
import type { WatchHub } from './watch-hub.ts';

export interface ConnectionWatchesOptions {
  /** Undefined if the state machine does not support queries. */
  readonly hub: WatchHub | undefined;
  readonly watchesMax: number;
  /** Throws unless the client may run this query. */
  readonly checkRole: (query: Uint8Array) => void;
  readonly executedThrough: () => Slot;
  /** Returns false if the send queue is full. Throws RangeError if the message is too large. */
  readonly send: (message: WatchChanges) => boolean;
  /** Asks for a call of `flush`. */
  readonly scheduleFlush: () => void;
  readonly close: () => void;
}

/** The estimated memory of a watch. The hub limits the memory of the queries and their results. */
const watchOverheadBytes = 512;
const emptyBytes = new Uint8Array(0);

export class ConnectionWatches {
  readonly #options: ConnectionWatchesOptions;
  /** The function that cancels each watch, by ID. A failed watch stays until its error is sent. */
  readonly #cancels = new Map<number, () => void>();
  readonly #unsent = new Map<number, Uint8Array | RslError>();
  /** Identifies this client to the hub, which divides its time among clients. */
  readonly #owner = Symbol('client');
  #maySend = false;
  #isConfirmed = false;

  constructor(options: ConnectionWatchesOptions) {
    this.#options = options;
  }

  get memoryBytes(): number {
    return this.#cancels.size * watchOverheadBytes;
  }

  /** Throws RSL_FRAME_INVALID if the request is malformed. */
  onRequest({ added, bytes, removed }: WatchRequest): void {
    const { hub, scheduleFlush } = this.#options;
    hub?.confirmationListeners.add(this.#onConfirmed);
    for (const id of removed) this.#remove(id);
    if (added.length > 0) {
      const { header, offsets } = decodeSubBatch(bytes);
      if (header.count !== added.length) throw frameError('expected one query for each new watch');
      for (const [i, id] of added.entries())
        this.#add(id, bytes.subarray(offsets[i], offsets[i + 1]));
    }
    this.#maySend = true;
    if (this.#unsent.size > 0 || this.#isConfirmed) scheduleFlush();
  }

  #add(id: number, query: Uint8Array): void {
    const { checkRole, hub, scheduleFlush, watchesMax } = this.#options;
    if (this.#cancels.has(id)) throw frameError(`the watch ${id} already exists`);
    const report = (outcome: Uint8Array | RslError): void => {
      this.#unsent.set(id, outcome);
      if (this.#maySend) scheduleFlush();
    };
    const onError = (error: unknown): void => report(asQueryError(error));
    try {
      if (hub === undefined) throw new QueryFailedError('this replica does not support queries');
      if (this.#cancels.size >= watchesMax) throw tooManyWatchesError(watchesMax);
      checkRole(query);
      this.#cancels.set(id, hub.subscribe(query, { onResult: report, onError }, this.#owner));
    } catch (error) {
      // A client never exceeds the limit by this much. Each refusal takes memory until it is sent.
      if (this.#cancels.size >= 2 * watchesMax) throw frameError('far too many watches');
      this.#cancels.set(id, () => {});
      onError(error);
    }
  }

  #remove(id: number): void {
    this.#cancels.get(id)?.();
    this.#cancels.delete(id);
    this.#unsent.delete(id);
  }

  readonly #onConfirmed = (): void => {
    if (this.#cancels.size === 0) return;
    this.#isConfirmed = true;
    if (this.#maySend) this.#options.scheduleFlush();
  };

  /** Sends the oldest changes that fit in one message, if the client has asked for one. */
  flush(countMax = Infinity): void {
    if (!this.#maySend || (this.#unsent.size === 0 && !this.#isConfirmed)) return;
    const message = this.#createMessage(countMax);
    try {
      if (!this.#options.send(message)) return;
    } catch (error) {
      if (!(error instanceof RangeError)) throw error;
      return this.#onTooLarge(message.ids, error);
    }
    this.#maySend = this.#isConfirmed = false;
    for (const id of message.ids) {
      if (this.#unsent.get(id) instanceof Uint8Array) this.#unsent.delete(id);
      else this.#remove(id);
    }
  }

  #createMessage(countMax: number): WatchChanges {
    const response = new ResponseBuilder();
    const ids: number[] = [];
    for (const [id, outcome] of this.#unsent) {
      if (response.isFull || ids.length >= countMax) break;
      ids.push(id);
      if (outcome instanceof Uint8Array) response.addResult(outcome);
      else response.addFailure(outcome);
    }
    const bytes = ids.length === 0 ? emptyBytes : response.encode();
    const slot = this.#options.executedThrough();
    return { kind: 'changes', slot, isConfirmed: this.#isConfirmed, ids, bytes };
  }

  /** Halves the message, or fails its only watch. Any client can ask for a low frame limit. */
  #onTooLarge(ids: readonly number[], cause: RangeError): void {
    if (ids.length > 1) return this.flush(ids.length >> 1);
    const [id = 0] = ids;
    if (!(this.#unsent.get(id) instanceof Uint8Array)) return this.#options.close();
    this.#cancels.get(id)?.();
    const reason = `the watched result is too large: ${cause.message}`;
    this.#unsent.set(id, new QueryFailedError(reason, { cause }));
    this.flush(1);
  }

  close(): void {
    this.#options.hub?.confirmationListeners.delete(this.#onConfirmed);
    for (const id of this.#cancels.keys()) this.#remove(id);
    this.#maySend = false;
  }
}

export const tooManyWatchesError = (max: number): OverloadedError =>
  new OverloadedError(
    'watchesMax',
    `the client has too many watches (watchesMax = ${max}); end some, or use another client`,
  );
