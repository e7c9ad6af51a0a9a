/**
 * Holds a client's queries until they are answered. Unsent queries with the same consistency level
 * are sent as one request. For each request, the replica checks that its state is recent enough. A
 * query never joins a request that was already sent, because that check may predate a write that
 * the query must see. Like commands, queries pass through a window, and are refused if they wait
 * too long for it.
 *
 * A query that went unanswered may have hung its replica. It is resent with a mark, so that the
 * next replica takes care to interrupt it.
 */
import { ensures } from '@rsl/contracts';
import { OverloadedError, type ReadLevel, type RslError, type Slot } from '@rsl/core';
import {
  AbortListeners,
  publishSpan,
  SendGate,
  spanChannel,
  type WaitingCall,
} from '@rsl/core/internal';
import { plainViewOf } from '@rsl/bytes';
import {
  type ClientRequest,
  type ClientResponse,
  markOf,
  type RequestDenied,
} from '../protocol/client-messages.ts';
import {
  encodeQueries,
  largeResultBytes,
  readResponse,
  requestIdOf,
} from '../protocol/query-batch.ts';
import { fromWireError } from '../protocol/wire-error.ts';
import type { ClientLimits } from './client-options.ts';
import { isLateCall, isRetryableDenial, remainingMs, tooLargeError } from './pending-requests.ts';

/** A consistency level as a Map key: `{ atLeast: 7 }` is represented as `7`. */
export type Consistency = Exclude<ReadLevel, object> | Slot;

/** One query. Exactly one of the two methods is called, once, and must not throw. */
export interface PendingQuery extends WaitingCall {
  readonly bytes: Uint8Array;
  readonly consistency: Consistency;
  readonly signal: AbortSignal | undefined;
  /**
   * Where `PendingQueries` keeps the query: in a set until it is sent, then in a batch. Undefined
   * once the query has ended. Only `PendingQueries` writes this field.
   */
  container: Set<PendingQuery> | SentBatch | undefined;
  /** Set by `PendingQueries` once the query has gone unanswered on a connection. */
  isResent?: true;
  onResult(bytes: Uint8Array, start: number, end: number): void;
  onError(error: RslError): void;
}

export interface SentBatch {
  readonly number: number;
  /** The queries in request order, including any that have since ended. */
  readonly queries: readonly PendingQuery[];
  pendingCount: number;
  /** Where its pending queries count as sent, if anywhere. */
  readonly lane: Lane | undefined;
  /** Identifies the request in spans. Undefined if `rsl:span` had no subscribers. */
  readonly id: string | undefined;
}

interface Lane {
  readonly gate: SendGate;
  sentCount: number;
  /** The queries that may be sent beyond the window. Each small result takes one away. */
  extraCount: number;
}

/**
 * Large results come slowly, which shrinks the window, and small queries would wait here behind
 * large ones. Only the replica can tell them apart, so it gets this many more after a large result.
 */
const extraCountMax = 256;

const createLane = (): Lane => ({
  gate: new SendGate(/* startCalls */ 60),
  sentCount: 0,
  extraCount: 0,
});

export class PendingQueries {
  /** Linearizable queries wait for a leader, and must not hold back the others meanwhile. */
  readonly #lanes = [createLane(), createLane()] as const;
  readonly gates = this.#lanes.map(({ gate }) => gate);
  readonly #group: string;
  readonly #limits: ClientLimits;
  readonly #nextRequestNumber: () => number;
  readonly #unsent = new Map<Consistency, Set<PendingQuery>>();
  readonly #sent = new Map<number, SentBatch>();
  readonly #aborts = new AbortListeners<PendingQuery>((query, error) => this.#fail(query, error));
  /**
   * A replica answers only as much of a request as fits into a short time, and the rest costs
   * another round trip. Requests therefore shrink after such an answer, and grow after a full one.
   */
  #requestQueriesMax: number;
  #pendingBytes = 0;
  #nextDeadlineMs = Infinity;
  count = 0;
  /** The highest slot reported in any response. */
  seenThrough: Slot = 0;

  constructor(limits: ClientLimits, nextRequestNumber: () => number, group: string) {
    this.#group = group;
    this.#limits = limits;
    this.#requestQueriesMax = limits.frameCommandsMax;
    this.#nextRequestNumber = nextRequestNumber;
  }

  get hasInFlight(): boolean {
    return this.#sent.size > 0;
  }

  /** Throws RSL_OVERLOADED unless `count` more queries with a total size of `bytes` fit. */
  checkSpace(count: number, bytes: number): void {
    const { pendingBytesMax, pendingCommandsMax } = this.#limits;
    if (this.count + count > pendingCommandsMax)
      throw overloadedError('pendingCommandsMax', pendingCommandsMax);
    // Always accept a lone query. Otherwise a query larger than `pendingBytesMax` could never run.
    if (this.#pendingBytes + bytes > pendingBytesMax && this.count + count > 1)
      throw overloadedError('pendingBytesMax', pendingBytesMax);
  }

  /** Queues a query to be sent. Call `checkSpace` first. */
  add(query: PendingQuery): void {
    this.#aborts.add(query, query.signal);
    if (this.#unsent.size === 0) for (const { lateCalls } of this.gates) lateCalls.endOverload();
    this.count += 1;
    this.#pendingBytes += query.bytes.length;
    if (query.deadlineMs < this.#nextDeadlineMs) this.#nextDeadlineMs = query.deadlineMs;
    this.#enqueue(query);
  }

  /** Sends the unsent queries until `send` returns false. */
  sendQueued(nowMs: number, send: (request: ClientRequest) => boolean): void {
    for (const [level, unsent] of this.#unsent) {
      while (unsent.size > 0) {
        const countMax = Math.min(this.#pollRoom(level, unsent, nowMs), this.#requestQueriesMax);
        if (countMax <= 0) break;
        if (!this.#sendRequest(level, unsent, countMax, nowMs, send)) return;
      }
    }
  }

  /** A query for a slot that may not exist yet has no lane, because it may wait for any time. */
  #laneOf(level: Consistency): Lane | undefined {
    if (typeof level === 'number' && level > this.seenThrough) return undefined;
    return this.#lanes[level === 'linearizable' ? 0 : 1];
  }

  #pollRoom(level: Consistency, unsent: ReadonlySet<PendingQuery>, nowMs: number): number {
    const lane = this.#laneOf(level);
    if (lane === undefined) return Infinity;
    const next = unsent.values().next().value as PendingQuery;
    return lane.gate.pollRoom(lane.sentCount - lane.extraCount, next, nowMs);
  }

  /** Refuses the unsent queries that are late, and returns their number. Call on every tick. */
  refuseLate(nowMs: number): number {
    const count = this.#unsent.size === 0 ? 0 : this.count;
    const fail = (query: PendingQuery, error: RslError): void => this.#fail(query, error);
    let refusedCount = 0;
    for (const lane of this.#lanes) {
      const list = (): PendingQuery[] =>
        [...this.#unsent].flatMap(([level, all]) => (this.#laneOf(level) === lane ? [...all] : []));
      refusedCount += lane.gate.refuseLate({ count, list, fail }, nowMs);
    }
    return refusedCount;
  }

  /** Sends the first queries of `unsent` in one request. Returns false if `send` does. */
  #sendRequest(
    level: Consistency,
    unsent: ReadonlySet<PendingQuery>,
    countMax: number,
    nowMs: number,
    send: (request: ClientRequest) => boolean,
  ): boolean {
    const queries = firstQueries(unsent, countMax, this.#limits.frameCommandBytesMax);
    const request = requestFor(queries, level, this.#nextRequestNumber(), nowMs);
    const id = spanChannel.hasSubscribers ? requestIdOf(request) : undefined;
    if (id !== undefined) this.#publish('send', id);
    try {
      if (!send(request)) return false;
      this.#markSent(request.number, id, queries, this.#laneOf(level));
    } catch (error) {
      if (!(error instanceof RangeError)) throw error;
      // The request is too large for the connection. Halve it, or fail its only query.
      if (queries.length > 1)
        return this.#sendRequest(level, unsent, queries.length >> 1, nowMs, send);
      for (const query of queries) this.#fail(query, tooLargeError('query', error));
    }
    return true;
  }

  /** Queues the queries that were in flight again. Call this after a reconnect. */
  resendAll(): void {
    for (const batch of this.#sent.values()) {
      for (const query of batch.queries) query.isResent = true;
      this.#requeue(batch, /* from */ 0);
    }
  }

  /**
   * Settles the answered queries and requeues the unanswered ones. Ignores a response that matches
   * no sent batch. Throws RSL_FRAME_INVALID if the response is malformed.
   */
  onResponse({ bytes, number, slot }: ClientResponse, nowMs: number): void {
    const batch = this.#sent.get(number);
    if (batch === undefined) return;
    const { count, failures, offsets } = readResponse(bytes, batch.queries.length);
    this.seenThrough = Math.max(this.seenThrough, slot);
    // A replica answers slow queries singly.
    batch.lane?.gate.onAnswered(count, nowMs, count > 1 ? 0 : undefined);
    if (batch.lane !== undefined) {
      const { lane } = batch;
      const isLarge = bytes.length >= count * largeResultBytes;
      lane.extraCount = isLarge ? extraCountMax : Math.max(0, lane.extraCount - count);
      lane.gate.lateCalls.sentCount += count;
    }
    if (count < batch.queries.length)
      this.#requestQueriesMax = Math.max(1, count, batch.queries.length >> 1);
    else if (count >= this.#requestQueriesMax)
      this.#requestQueriesMax = Math.min(2 * count, this.#limits.frameCommandsMax);
    this.#requeue(batch, count);
    if (batch.id !== undefined) this.#publish('answer', batch.id);
    const view = plainViewOf(bytes);
    for (let i = 0; i < count; i += 1) {
      const query = batch.queries[i] as PendingQuery;
      const failure = failures.size === 0 ? undefined : failures.get(i);
      if (failure !== undefined) this.#fail(query, failure);
      else if (this.#end(query))
        query.onResult(view, offsets[i] as number, offsets[i + 1] as number);
    }
  }

  /**
   * Requeues or fails the queries of a denied request. Returns true if they were requeued, in which
   * case the caller should back off.
   */
  onDenied({ error, number }: RequestDenied, nowMs: number): boolean {
    const batch = this.#sent.get(number);
    if (batch === undefined) return false;
    if (isRetryableDenial(error)) {
      this.#requeue(batch, /* from */ 0);
      return true;
    }
    const deadlineMs = batch.queries[0]?.deadlineMs ?? -Infinity;
    if (isLateCall(error)) batch.lane?.gate.onRefused(batch.pendingCount, nowMs, deadlineMs);
    else batch.lane?.gate.lateCalls.onAnswer();
    const failure = fromWireError(error);
    for (const query of batch.queries) this.#fail(query, failure);
    return false;
  }

  /** Fails overdue queries with the error that `errorFor` returns for their consistency level. */
  expire(nowMs: number, errorFor: (consistency: Consistency) => RslError): void {
    if (nowMs < this.#nextDeadlineMs) return;
    this.#nextDeadlineMs = Infinity;
    for (const query of this.#all()) {
      if (query.deadlineMs <= nowMs) this.#fail(query, errorFor(query.consistency));
      else this.#nextDeadlineMs = Math.min(this.#nextDeadlineMs, query.deadlineMs);
    }
  }

  failAll(error: RslError): void {
    for (const query of this.#all()) this.#fail(query, error);
  }

  /** Returns a copy of the pending queries, which is safe to iterate while callbacks run. */
  #all(): PendingQuery[] {
    const sent = [...this.#sent.values()].flatMap(({ queries }) => queries);
    const unsent = [...this.#unsent.values()].flatMap((queries) => [...queries]);
    return [...sent, ...unsent].filter(({ container }) => container !== undefined);
  }

  #enqueue(query: PendingQuery): void {
    let unsent = this.#unsent.get(query.consistency);
    if (unsent === undefined) {
      unsent = new Set();
      this.#unsent.set(query.consistency, unsent);
    }
    query.container = unsent.add(query);
  }

  #publish(step: 'send' | 'answer', request: string): void {
    publishSpan({ group: this.#group, replica: undefined }, { step, request });
  }

  #markSent(
    number: number,
    id: string | undefined,
    queries: readonly PendingQuery[],
    lane: Lane | undefined,
  ): void {
    const batch = { number, queries, pendingCount: queries.length, lane, id };
    if (lane !== undefined) lane.sentCount += queries.length;
    this.#sent.set(number, batch);
    for (const query of queries) {
      this.#detach(query);
      query.container = batch;
      query.wait = undefined;
    }
  }

  /** Marks the pending queries of `batch`, starting at index `from`, as unsent. */
  #requeue(batch: SentBatch, from: number): void {
    for (const query of batch.queries.slice(from)) {
      if (query.container !== batch) continue;
      this.#detach(query);
      this.#enqueue(query);
    }
  }

  #detach(query: PendingQuery): void {
    const { container } = query;
    query.container = undefined;
    if (container instanceof Set) {
      container.delete(query);
      if (container.size === 0) this.#unsent.delete(query.consistency);
    } else if (container !== undefined) {
      container.pendingCount -= 1;
      if (container.lane !== undefined) container.lane.sentCount -= 1;
      if (container.pendingCount === 0) this.#sent.delete(container.number);
    }
  }

  #fail(query: PendingQuery, error: RslError): void {
    if (this.#end(query)) query.onError(error);
  }

  /** Removes the query. Returns false if it has already ended. */
  #end(query: PendingQuery): boolean {
    if (query.container === undefined) return false;
    this.#detach(query);
    this.count -= 1;
    this.#pendingBytes -= query.bytes.length;
    this.#aborts.delete(query, query.signal);
    ensures(
      () => this.#unsent.size + this.#sent.size + this.#aborts.size === 0,
      'queries-1: no batch or signal is retained when no query is pending',
      () => this.count === 0,
    );
    return true;
  }
}

/** Returns as many queries as fit within both limits, but at least one. */
function firstQueries(
  unsent: ReadonlySet<PendingQuery>,
  countMax: number,
  bytesMax: number,
): PendingQuery[] {
  const queries: PendingQuery[] = [];
  let bytes = 0;
  for (const query of unsent) {
    bytes += query.bytes.length;
    if (queries.length === countMax || (queries.length > 0 && bytes > bytesMax)) break;
    queries.push(query);
  }
  return queries;
}

function requestFor(
  queries: readonly PendingQuery[],
  level: Consistency,
  number: number,
  nowMs: number,
): ClientRequest {
  // Send the furthest deadline to the replica. The client enforces the nearer ones itself.
  const deadlineMs = queries.reduce((latest, query) => Math.max(latest, query.deadlineMs), 0);
  const consistency = typeof level === 'number' ? { atLeast: level } : level;
  const mark = markOf(queries.some(({ isResent }) => isResent));
  const body = { what: 'queries', consistency, ...mark } as const;
  const bytes = encodeQueries(queries.map((query) => query.bytes));
  return { kind: 'request', number, timeoutMs: remainingMs(deadlineMs, nowMs), body, bytes };
}

const overloadedError = (limit: string, max: number): RslError =>
  new OverloadedError(limit, `too many pending queries (${limit} = ${max}); retry with backoff`);
