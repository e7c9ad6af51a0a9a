/**
 * The replica's end of one client's queries. A *request* is a batch of queries. It waits for its
 * read barrier, and then for a turn in the time that all queries share. It is answered in that
 * turn, or refused if it has become late by then. While the replica holds its answers, the
 * encoded response then waits for `Replica.confirm`, and later requests go on.
 *
 * While large responses wait for the network, the oldest and the newest request take turns, so that
 * a small query does not wait for all the large ones before it.
 */
import { defaultLimits, QueryFailedError, RslError } from '@rsl/core';
import { LateCalls, spanChannel, type WorkLane, workSliceMs } from '@rsl/core/internal';
import type { ClientRequest, RequestBody } from '../../protocol/client-messages.ts';
import {
  countQueries,
  decodeQueries,
  executeQueries,
  largeResultBytes,
  requestIdOf,
} from '../../protocol/query-batch.ts';
import type { Queries } from '../query-machine.ts';
import { requestOverheadBytes } from './connection-requests.ts';
import { type OutgoingMessage, slowReaderBytes } from './outbox.ts';
import {
  checkQueryRole,
  clampTimeout,
  countIfOverloaded,
  publishSpanSince,
  type ServedClient,
} from './served-client.ts';

type QueriesBody = Extract<RequestBody, { readonly what: 'queries' }>;

type Response = Extract<OutgoingMessage, { readonly kind: 'response' }>;

/** Why a barrier or a confirmation has failed. */
type Failure = { readonly error: unknown } | undefined;

/** A request whose barrier has ended. */
interface ReadyRequest extends Pick<ClientRequest, 'bytes' | 'number' | 'timeoutMs'> {
  readonly isResent: boolean;
  readonly isLocal: boolean;
  readonly deadlineMs: number;
  readonly readyAtMs: number;
  readonly reservedBytes: number;
  readonly failure: Failure;
}

/** No request is answered while this much of the responses waits for the network. */
const waitingBytesMax = 16 * 1024 * 1024;

export class ConnectionQueries {
  readonly #client: ServedClient;
  readonly #lane: WorkLane;
  #ready: ReadyRequest[] = [];
  #isServing = false;
  #isNewestsTurn = false;
  /** The size of the responses that wait for their confirmation. */
  #heldBytes = 0;

  constructor(client: ServedClient) {
    this.#client = client;
    this.#lane = client.context.share.queries;
  }

  /** Never rejects. */
  async add(request: ClientRequest, body: QueriesBody, receivedAtMs: number): Promise<void> {
    const { context, replies, signal } = this.#client;
    const { bytes, number } = request;
    const timeoutMs = clampTimeout(request.timeoutMs);
    let reservedBytes: number;
    try {
      reservedBytes = this.#reserve(bytes);
    } catch (error) {
      countIfOverloaded(context, error, countQueries(bytes));
      return replies.deny(number, error);
    }
    let failure: Failure;
    try {
      await context.replica.barrier(body.consistency, { timeoutMs, signal });
    } catch (error) {
      failure = { error };
    }
    if (signal.aborted) return;
    if (spanChannel.hasSubscribers)
      publishSpanSince(this.#client, receivedAtMs, {
        step: 'barrier',
        request: requestIdOf(request),
      });
    this.#ready.push({
      bytes,
      number,
      timeoutMs,
      isResent: body.isResent === true,
      isLocal: body.consistency === 'local',
      deadlineMs: receivedAtMs + timeoutMs,
      readyAtMs: this.#lane.clock.nowMs(),
      reservedBytes,
      failure,
    });
    void this.#serve({ isStateReadable: failure === undefined });
  }

  /** Returns the reserved bytes. Throws RSL_OVERLOADED, or another code if a retry cannot help. */
  #reserve(bytes: Uint8Array): number {
    const { budget, queries } = this.#client.context;
    if (queries === undefined) throw new QueryFailedError('this replica does not support queries');
    if (4 * bytes.length > budget.bytesMax)
      throw new RslError(
        'RSL_COMMAND_TOO_LARGE',
        `the query's ${bytes.length} bytes are more than a quarter of the memory for clients ` +
          `(clientBytesMax = ${budget.bytesMax}); send less, or give the node a larger heap`,
      );
    // At this price, all clients together cannot use even half of a replica's pending reads.
    const readBytes = Math.ceil((2 * budget.bytesMax) / defaultLimits.pendingReadsMax);
    const reservedBytes = Math.max(requestOverheadBytes + bytes.length, readBytes);
    this.#client.load.account.reserveMore(reservedBytes, requestOverheadBytes);
    return reservedBytes;
  }

  get isAwaitingTurn(): boolean {
    return this.#ready.length > 0;
  }

  /** The request to answer next, unless its response would pile up behind unsent ones. */
  get #next(): ReadyRequest | undefined {
    const { context, load, outbox } = this.#client;
    if (load.isClosed || outbox.hasMessages || outbox.largeBytes >= waitingBytesMax)
      return undefined;
    const unsentBytes = context.connection.queuedBytes + outbox.largeBytes + this.#heldBytes;
    if (unsentBytes > slowReaderBytes && load.account.isOverShare()) return undefined;
    return this.#ready.at(this.#isNewestsTurn && outbox.largeBytes > 0 ? -1 : 0);
  }

  #take(request: ReadyRequest): void {
    if (request === this.#ready[0]) this.#ready.shift();
    else this.#ready.pop();
  }

  #end({ reservedBytes }: ReadyRequest): void {
    this.#client.load.account.release(reservedBytes, requestOverheadBytes);
  }

  /** Call this when the connection may have room for responses again. */
  resume(): void {
    if (this.#ready.length > 0) void this.#serve({ isStateReadable: false });
  }

  close(): void {
    this.#ready = [];
  }

  /** Refuses the first requests, as long as they have waited too long for their turn. */
  refuseLate(): void {
    const { context, replies } = this.#client;
    const nowMs = this.#lane.clock.nowMs();
    let refusedCount = 0;
    for (let next = this.#next; next !== undefined; next = this.#next) {
      const error = LateCalls.refusalOf(next.readyAtMs, next.deadlineMs, nowMs);
      if (next.failure !== undefined || error === undefined) break;
      this.#take(next);
      this.#end(next);
      refusedCount += countQueries(next.bytes);
      replies.deny(next.number, error);
    }
    if (refusedCount > 0) context.replica.relay.load.onRefused(refusedCount);
  }

  /** The state is known to be readable only until the next `await` after a barrier. */
  async #serve({ isStateReadable }: { readonly isStateReadable: boolean }): Promise<void> {
    if (this.#isServing) return;
    this.#isServing = true;
    const lane = this.#lane;
    const { user } = this.#client.load;
    for (let mayRead = isStateReadable; this.#next !== undefined; mayRead = false) {
      let failure = mayRead ? undefined : await this.#awaitState();
      if (lane.mustWait) {
        await lane.turn(user);
        this.refuseLate();
        failure = await this.#awaitState();
      }
      const startMs = lane.clock.nowMs();
      const request = this.#next;
      if (request !== undefined) this.#answer(request, request.failure ?? failure, startMs);
      lane.charge(startMs, user);
    }
    this.#isServing = false;
  }

  /** Waits while a snapshot loads, and fails if the replica has diverged or stopped. */
  async #awaitState(): Promise<Failure> {
    const [first] = this.#ready;
    try {
      await this.#client.context.replica.barrier('local', { timeoutMs: first?.timeoutMs ?? 1 });
      return undefined;
    } catch (error) {
      return { error };
    }
  }

  /** Answers as many of the queries as one slice of time allows. The client resends the others. */
  #answer(request: ReadyRequest, failure: Failure, startMs: number): void {
    const { context } = this.#client;
    const { number } = request;
    this.#take(request);
    let outcome: Response | NonNullable<Failure>;
    try {
      if (failure !== undefined) throw failure.error;
      const bytes = this.#execute(request, startMs);
      if (bytes.length >= largeResultBytes) this.#isNewestsTurn = !this.#isNewestsTurn;
      if (spanChannel.hasSubscribers)
        publishSpanSince(this.#client, startMs, { step: 'query', request: requestIdOf(request) });
      // Report the current slot, because more slots may have executed since the barrier resolved.
      const slot = context.replica.executedThrough;
      outcome = { kind: 'response', number, slot, bytes, isQueryBatch: true };
      const confirmation = request.isLocal ? undefined : this.#confirm(request, startMs);
      if (confirmation !== undefined) return void this.#hold(request, outcome, confirmation);
    } catch (error) {
      outcome = { error };
    }
    this.#reply(request, outcome);
  }

  #confirm({ deadlineMs }: ReadyRequest, nowMs: number): Promise<void> | undefined {
    const { context, signal } = this.#client;
    const timeoutMs = Math.max(1, Math.floor(deadlineMs - nowMs));
    return context.replica.confirm({ timeoutMs, signal });
  }

  async #hold(request: ReadyRequest, response: Response, confirmation: Promise<void>) {
    const { load } = this.#client;
    const { length } = response.bytes;
    this.#heldBytes += length;
    load.addPendingBytes(length, /* heapBytes */ 0);
    load.update();
    const outcome = await confirmation.then(
      () => response,
      (error: unknown) => ({ error }),
    );
    this.#heldBytes -= length;
    load.addPendingBytes(-length, /* heapBytes */ 0);
    this.#reply(request, outcome);
  }

  #reply(request: ReadyRequest, outcome: Response | NonNullable<Failure>): void {
    const { load, replies } = this.#client;
    this.#end(request);
    try {
      if ('error' in outcome) throw outcome.error;
      replies.send(outcome);
    } catch (error) {
      replies.deny(request.number, error);
    }
    load.update();
  }

  #execute({ bytes, isResent }: ReadyRequest, startMs: number): Uint8Array {
    const client = this.#client;
    const queries = client.context.queries as Queries;
    const all = decodeQueries(bytes);
    const run = (query: Uint8Array): Uint8Array => {
      checkQueryRole(client, query);
      return queries.run(query);
    };
    if (!isResent || !queries.canRunResent)
      return executeQueries(all, run, () => this.#lane.clock.nowMs() - startMs >= workSliceMs);
    // Stop at the first query that the client may not run. It gets its error in the next request.
    const deniedAt = all.findIndex((query) => !hasQueryRole(client, query));
    if (deniedAt === 0) return executeQueries(all.slice(0, 1), run);
    const allowed = all.slice(0, deniedAt < 0 ? undefined : deniedAt).map((query) => ({ query }));
    return executeQueries(queries.runResent(allowed), (outcome) => outcome());
  }
}

function hasQueryRole(client: ServedClient, query: Uint8Array): boolean {
  try {
    checkQueryRole(client, query);
    return true;
  } catch {
    return false;
  }
}
