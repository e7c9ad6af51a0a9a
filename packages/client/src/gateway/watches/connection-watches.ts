/**
 * The replica's end of one client's watches. Each `watch` message from the client allows one
 * `changes` message with results in reply. Results that change in the meantime replace each other,
 * so neither a slow client nor a slow network makes them pile up. A mere confirmation, which has no
 * results, is not answered.
 */
import { SeededMap } from '@rsl/bytes';
import { QueryFailedError, type Slot } from '@rsl/core';
import { decodeSubBatch, type WorkShare } from '@rsl/core/internal';
import { type ClientConnection, frameError, realTimers } from '@rsl/core/protocol';
import {
  encodeClientMessage,
  type WatchChange,
  type WatchRequest,
} from '../../protocol/client-messages.ts';
import {
  asQueryError,
  encodeFailure,
  isResponseFull,
  largeResultBytes,
} from '../../protocol/query-batch.ts';
import type { SharedResult, WatchOwner } from './watch-entry.ts';
import type { WatchHub } from './watch-hub.ts';

export interface ConnectionWatchesOptions {
  /** Undefined if the state machine does not support queries. */
  readonly hub: WatchHub | undefined;
  readonly owner: WatchOwner;
  readonly share: Pick<WorkShare, 'background' | 'requests'>;
  readonly connection: Pick<ClientConnection, 'queuedBytes' | 'send' | 'uncopiedBytesMin'>;
  /** False for a client that does not know `WatchChanges.smallAgeMs`. */
  readonly sendsSmallAge: boolean;
  /** Throws unless the client may run this query. */
  readonly checkRole: (query: Uint8Array) => void;
  readonly executedThrough: () => Slot;
  /** Called after each attempt to send, which may have changed the connection's memory. */
  readonly onFlushed: () => void;
  /** Called for each watch that fails. */
  readonly onFailed?: (error: unknown) => void;
  readonly close: () => void;
}

/** The heap of a failed watch, and of its error apart from the bytes. Most share their errors. */
const failedWatchBytes = 80;
const errorOverheadBytes = 256;
const ageMsMax = 2 ** 32 - 1;

export class ConnectionWatches {
  readonly #options: ConnectionWatchesOptions;
  /** The function that cancels each watch, by ID. */
  readonly #cancels = new SeededMap<number, () => void>();
  /** Oldest first. The result that the client has instead was current at `sentCurrentAtMs`. */
  readonly #unsent = new SeededMap<number, { result: SharedResult; sentCurrentAtMs: number }>();
  /** The watches that have been sent no result, or whose last one was large. */
  readonly #withoutSmallResult = new SeededMap<number, true>();
  /** The last value of `WatchHub.currentAtMs`, and the time that the client was last sent. */
  #hubCurrentAtMs = -Infinity;
  #currentAtMs = -Infinity;
  /** The encoded errors of the watches that have ended, until they are sent. */
  readonly #failures = new SeededMap<number, WatchChange['value']>();
  /** Kept only for the current piece of work, because the error itself is not charged. */
  #lastFailure: { readonly error: unknown; readonly value: WatchChange['value'] } | undefined;
  /** The memory of all errors since `#failures` was last empty. */
  #errorBytes = 0;
  /** The results that the send queue refers to, instead of holding copies. */
  #uncopied: SharedResult[] = [];
  #maySend = false;
  #isConfirmed = false;
  /** True if a watch was added since the last confirmation. */
  #hasNewWatch = false;
  #isFlushScheduled = false;
  #isAwaitingTurn = false;

  constructor(options: ConnectionWatchesOptions) {
    this.#options = options;
    options.hub?.confirmationListeners.add(this.#onConfirmed);
  }

  /** The memory of the unsent errors. Running watches are reservations, which the hub makes. */
  get failureBytes(): number {
    return failedWatchBytes * this.#failures.size + this.#errorBytes;
  }

  /** Returns the queued bytes of the connection, with only its part of each shared result. */
  measureQueuedBytes(): number {
    const { queuedBytes } = this.#options.connection;
    let [resultBytes, ownBytes] = [0, 0];
    for (const { bytes, senderCount } of this.#uncopied) {
      resultBytes += bytes.length;
      ownBytes += Math.ceil(bytes.length / senderCount);
    }
    if (queuedBytes >= resultBytes) return queuedBytes - resultBytes + ownBytes;
    this.#forgetUncopied();
    return queuedBytes;
  }

  #forgetUncopied(): void {
    for (const result of this.#uncopied.splice(0)) result.senderCount -= 1;
  }

  /** Yields after each watch. Throws RSL_FRAME_INVALID if the request is malformed. */
  *onRequest({
    added,
    bytes,
    isResent = false,
    removed,
  }: WatchRequest): Generator<undefined, void, void> {
    for (const id of removed) {
      this.#remove(id);
      yield;
    }
    if (added.length > 0) {
      const { header, offsets } = decodeSubBatch(bytes);
      if (header.count !== added.length) throw frameError('expected one query for each new watch');
      for (const [i, id] of added.entries()) {
        this.#add(id, bytes.subarray(offsets[i], offsets[i + 1]), isResent);
        yield;
      }
    }
    this.#maySend = true;
    this.scheduleFlush();
  }

  #add(id: number, query: Uint8Array, isResent: boolean): void {
    if (this.#cancels.has(id) || this.#failures.has(id))
      throw frameError(`the watch ${id} already exists`);
    this.#hasNewWatch = true;
    this.#withoutSmallResult.set(id, true);
    const { checkRole, hub, owner } = this.#options;
    const subscriber = {
      isResent,
      onResult: this.#onResult.bind(this, id),
      onError: this.#onError.bind(this, id),
    };
    try {
      if (hub === undefined) throw new QueryFailedError('this replica does not support queries');
      checkRole(query);
      this.#cancels.set(id, hub.subscribe(query, subscriber, owner));
    } catch (error) {
      this.#onError(id, error);
    }
  }

  #onResult(id: number, result: SharedResult): void {
    const sentCurrentAtMs = this.#unsent.get(id)?.sentCurrentAtMs ?? this.#hubCurrentAtMs;
    this.#unsent.set(id, { result, sentCurrentAtMs });
    this.scheduleFlush();
  }

  /** Keeps only the encoded error, because its cause can be anything. */
  #onError(id: number, error: unknown): void {
    this.#remove(id);
    this.#options.onFailed?.(error);
    if (this.#lastFailure === undefined || this.#lastFailure.error !== error) {
      const bytes = new Uint8Array(encodeFailure(asQueryError(error)));
      if (this.#lastFailure === undefined)
        realTimers.queueMicrotask(() => (this.#lastFailure = undefined));
      this.#lastFailure = { error, value: { bytes } };
      this.#errorBytes += errorOverheadBytes + bytes.length;
    }
    this.#failures.set(id, this.#lastFailure.value);
    this.scheduleFlush();
  }

  #remove(id: number): void {
    this.#cancels.get(id)?.();
    this.#cancels.delete(id);
    this.#unsent.delete(id);
    this.#withoutSmallResult.delete(id);
    if (!this.#failures.delete(id) || this.#failures.size > 0) return;
    this.#lastFailure = undefined;
    this.#errorBytes = 0;
  }

  readonly #onConfirmed = (isExtra = false): void => {
    // If every new watch caused a message to every client, a failover would take quadratic time.
    if (this.#cancels.size === 0 || (isExtra && !this.#hasNewWatch)) return;
    this.#hasNewWatch = false;
    this.#isConfirmed = true;
    if (this.#isAwaitingTurn) void this.#confirmAhead();
    else this.scheduleFlush();
  };

  /**
   * Sends a confirmation while the results still wait behind those of other clients. Otherwise
   * clients would leave a busy replica, and then ask the next one for all their results again. The
   * message's `ageMs` does not advance past those results, so a watch that lags still times out.
   */
  async #confirmAhead(): Promise<void> {
    const { connection, owner, share } = this.#options;
    const lane = share.requests;
    if (lane.mustWait) await lane.turn(owner.user);
    const startMs = lane.clock.nowMs();
    try {
      if (this.#maySend && this.#isConfirmed)
        connection.send(this.#encode([], this.#currentAtMsAfter([])));
    } catch (error) {
      if (!(error instanceof RangeError)) throw error; // The flush closes such a connection.
    }
    lane.charge(startMs, owner.user);
  }

  /** Returns when the client's results were all current, once it has received `changes`. */
  #currentAtMsAfter(changes: readonly WatchChange[]): number {
    const { hub, owner } = this.#options;
    this.#hubCurrentAtMs = hub?.currentAtMs(owner) ?? -Infinity;
    // A message takes the failures first, then the oldest results, and then perhaps small ones.
    let i = this.#failures.size;
    if (i > changes.length) return this.#currentAtMs;
    for (const [id, { sentCurrentAtMs }] of this.#unsent)
      if (changes[i++]?.id !== id) return sentCurrentAtMs;
    return this.#hubCurrentAtMs;
  }

  /** The same for its small results, which large ones that wait for the network must not age. */
  #smallCurrentAtMsAfter(changes: readonly WatchChange[]): number {
    if (!this.#options.sendsSmallAge || this.#failures.size > changes.length) return -Infinity;
    const sentIds = new SeededMap<number, true>();
    for (const { id } of changes) sentIds.set(id, true);
    for (const [id, { sentCurrentAtMs }] of this.#unsent)
      if (!this.#withoutSmallResult.has(id) && !sentIds.has(id)) return sentCurrentAtMs;
    return this.#hubCurrentAtMs;
  }

  #encode(changes: readonly WatchChange[], currentAtMs: number): readonly Uint8Array[] {
    const { executedThrough, share } = this.#options;
    const nowMs = share.requests.clock.nowMs();
    const ageOf = (atMs: number): number => Math.min(Math.ceil(nowMs - atMs), ageMsMax);
    const isLagging = currentAtMs < this.#hubCurrentAtMs;
    const smallAtMs = isLagging ? this.#smallCurrentAtMsAfter(changes) : -Infinity;
    const smallAgeMs = smallAtMs > currentAtMs ? ageOf(smallAtMs) : undefined;
    const ages = { ageMs: ageOf(currentAtMs), smallAgeMs };
    const header = { slot: executedThrough(), isConfirmed: this.#isConfirmed, ...ages };
    return encodeClientMessage({ kind: 'changes', ...header, changes });
  }

  get #hasMessage(): boolean {
    return this.#maySend && (this.#isConfirmed || this.#unsent.size + this.#failures.size > 0);
  }

  scheduleFlush(): void {
    if (this.#isFlushScheduled || !this.#hasMessage) return;
    this.#isFlushScheduled = true;
    this.#options.share.background.clock.defer(() => void this.#flushInTurn());
  }

  async #flushInTurn(): Promise<void> {
    const { onFlushed, owner, share } = this.#options;
    // The background pauses after a watch that has reached the time limit. If the failure waited
    // for that, the client would give up on this replica, and take the watch to the next.
    const lane = this.#failures.size > 0 ? share.requests : share.background;
    this.#isAwaitingTurn = lane.mustWait;
    if (this.#isAwaitingTurn) await lane.turn(owner.user);
    this.#isAwaitingTurn = false;
    const startMs = lane.clock.nowMs();
    if (this.#hasMessage) this.#flush(Infinity);
    this.#isFlushScheduled = false;
    onFlushed();
    lane.charge(startMs, owner.user);
  }

  /** Sends the oldest changes that fit in one message, unless the send queue is full. */
  #flush(countMax: number): void {
    const { connection } = this.#options;
    const changes = this.#firstChanges(countMax);
    const currentAtMs = this.#currentAtMsAfter(changes);
    try {
      if (!connection.send(this.#encode(changes, currentAtMs))) return;
    } catch (error) {
      if (!(error instanceof RangeError)) throw error;
      return this.#onTooLarge(changes, error);
    }
    this.#maySend = changes.length === 0; // The client does not answer a mere confirmation.
    this.#isConfirmed = false;
    this.#currentAtMs = currentAtMs;
    this.#forgetUncopied();
    for (const { id, isFailure, value } of changes) {
      if (isFailure) this.#remove(id);
      else this.#onResultSent(id, value.bytes.length);
      if (isFailure || value.bytes.length < (connection.uncopiedBytesMin ?? Infinity)) continue;
      (value as SharedResult).senderCount += 1;
      this.#uncopied.push(value as SharedResult);
    }
  }

  #onResultSent(id: number, bytes: number): void {
    this.#unsent.delete(id);
    if (bytes < largeResultBytes) this.#withoutSmallResult.delete(id);
    else this.#withoutSmallResult.set(id, true);
  }

  #firstChanges(countMax: number): WatchChange[] {
    const changes: WatchChange[] = [];
    let bytes = 0;
    for (const outcomes of [this.#failures, this.#unsent]) {
      for (const [id, outcome] of outcomes) {
        const value = 'result' in outcome ? outcome.result : outcome;
        if (changes.length >= countMax || isResponseFull(changes.length, bytes)) break;
        changes.push({ id, isFailure: outcomes === this.#failures, value });
        bytes += value.bytes.length;
      }
    }
    const isLarge = (changes.at(-1)?.value.bytes.length ?? 0) >= largeResultBytes;
    if (isLarge) this.#addSmallResults(changes, countMax);
    return changes;
  }

  /** Lets small results overtake, which would otherwise wait for one message per large result. */
  #addSmallResults(changes: WatchChange[], countMax: number): void {
    const takenCount = changes.length - this.#failures.size;
    if (takenCount < 0) return;
    let [seenCount, bytes] = [0, 0];
    for (const [id, { result }] of this.#unsent) {
      if (changes.length >= countMax || isResponseFull(seenCount, bytes)) return;
      seenCount += 1;
      if (seenCount <= takenCount || result.bytes.length >= largeResultBytes) continue;
      changes.push({ id, isFailure: false, value: result });
      bytes += result.bytes.length;
    }
  }

  /** Halves the message, or fails its only watch. Any client can ask for a low frame limit. */
  #onTooLarge(changes: readonly WatchChange[], cause: RangeError): void {
    if (changes.length > 1) return this.#flush(changes.length >> 1);
    const [change] = changes;
    if (change === undefined || change.isFailure) return this.#options.close();
    const reason = `the watched result is too large: ${cause.message}`;
    this.#onError(change.id, new QueryFailedError(reason, { cause }));
    this.#flush(1);
  }

  /** Stops sending. The returned steps end the watches, one in each step. */
  close(): Iterable<undefined> {
    this.#options.hub?.confirmationListeners.delete(this.#onConfirmed);
    this.#maySend = false;
    this.#forgetUncopied();
    this.#failures.clear();
    return this.#removeAll();
  }

  *#removeAll(): Iterable<undefined> {
    for (const id of this.#cancels.keys()) {
      this.#remove(id);
      yield;
    }
  }
}
