/** The replica's end of one client's queries. Each request is a batch behind one read barrier. */
import { setMaxListeners } from 'node:events';
import { defaultLimits, QueryFailedError, type ReadLevel, RslError } from '@rsl/core';
import { isLate, lateCallError } from '@rsl/core/internal';
import type { ClientRequest } from '../../protocol/client-messages.ts';
import { countQueries, executeQueryBatch } from '../../protocol/query-batch.ts';
import { workSliceMs } from '../budgets/work-share.ts';
import type { Query } from '../query-machine.ts';
import { requestOverheadBytes } from './connection-requests.ts';
import { slowReaderBytes } from './outbox.ts';
import { checkQueryRole, clampTimeout, type ServedClient } from './served-client.ts';

interface PendingRequest extends Pick<ClientRequest, 'bytes' | 'number'> {
  readonly timeoutMs: number;
  readonly deadlineMs: number;
  /** When its barrier ended. */
  readyAtMs: number;
  readonly reservedBytes: number;
  writeWaits: number;
  failure?: { readonly error: unknown };
}

/** Aborts some barriers. Adding a listener to a signal takes time for each one that it has. */
interface AbortGroup {
  readonly controller: AbortController;
  barrierCount: number;
}

const groupBarriersMax = 64;

export class ConnectionQueries {
  /** The requests that are not answered yet. */
  count = 0;
  readonly #client: ServedClient;
  /** The requests whose barriers have ended. */
  #ready: PendingRequest[] = [];
  readonly #abortGroups = new Set<AbortGroup>();
  #newestGroup: AbortGroup | undefined;
  #isServing = false;

  constructor(client: ServedClient) {
    this.#client = client;
  }

  add(
    { bytes, number, timeoutMs }: ClientRequest,
    consistency: ReadLevel,
    receivedAtMs: number,
  ): void {
    try {
      const request = {
        bytes,
        number,
        reservedBytes: this.#reserve(bytes),
        timeoutMs: clampTimeout(timeoutMs),
        deadlineMs: receivedAtMs + clampTimeout(timeoutMs),
        readyAtMs: receivedAtMs,
        writeWaits: 0,
      };
      this.count += 1;
      void this.#awaitBarrier(request, consistency);
    } catch (error) {
      this.#client.replies.deny(number, error);
    }
  }

  /** Returns the reserved bytes. Throws RSL_OVERLOADED, or another code if a retry cannot help. */
  #reserve(bytes: Uint8Array): number {
    const { budget, query } = this.#client.context;
    if (query === undefined) throw new QueryFailedError('this replica does not support queries');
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

  /** While this is false, no query runs, because unsent responses would pile up. */
  get #canSend(): boolean {
    const { context, load, outbox } = this.#client;
    if (load.isClosed || outbox.hasMessages) return false;
    return context.connection.queuedBytes <= slowReaderBytes || !load.account.isOverShare();
  }

  /** Call this when `#canSend` may have become true. */
  resume(): void {
    if (this.#ready.length > 0) void this.#serve({ mayRead: false });
  }

  get isAwaitingTurn(): boolean {
    return this.#ready.length > 0;
  }

  /** Refuses the first requests, as long as they have waited too long for their turn. */
  refuseLate(): void {
    const { context, load, replies } = this.#client;
    const nowMs = context.share.queries.clock.nowMs();
    let error: RslError | undefined;
    let refusedCount = 0;
    for (let next = this.#ready[0]; next !== undefined && this.#canSend; next = this.#ready[0]) {
      if (next.failure !== undefined || !isLate(next.readyAtMs, next.deadlineMs, nowMs)) break;
      this.#takeNext();
      refusedCount += countQueries(next.bytes);
      replies.deny(next.number, (error ??= lateCallError()));
    }
    if (error === undefined) return;
    context.replica.relay.load.onLateCalls(refusedCount);
    load.pauseOrResumeReading();
  }

  #takeNext(): PendingRequest | undefined {
    const request = this.#ready.shift();
    if (request === undefined) return undefined;
    this.count -= 1;
    this.#client.load.account.release(request.reservedBytes, requestOverheadBytes);
    return request;
  }

  /** Aborts the barriers, whose timeouts may be days away. */
  *close(): Iterable<undefined> {
    this.#ready = [];
    for (const { controller } of this.#abortGroups) {
      controller.abort();
      yield;
    }
  }

  async #awaitBarrier(request: PendingRequest, consistency: ReadLevel): Promise<void> {
    const group = this.#abortGroupWithRoom();
    const barrierOptions = { timeoutMs: request.timeoutMs, signal: group.controller.signal };
    group.barrierCount += 1;
    try {
      await this.#client.context.replica.barrier(consistency, barrierOptions);
    } catch (error) {
      request.failure = { error };
    }
    group.barrierCount -= 1;
    if (group.barrierCount === 0 && group !== this.#newestGroup) this.#abortGroups.delete(group);
    if (barrierOptions.signal.aborted) return;
    request.readyAtMs = this.#client.context.share.queries.clock.nowMs();
    this.#ready.push(request);
    void this.#serve({ mayRead: this.#ready.length === 1 });
  }

  #abortGroupWithRoom(): AbortGroup {
    const newest = this.#newestGroup;
    if (newest !== undefined && newest.barrierCount < groupBarriersMax) return newest;
    const group = (this.#newestGroup = { controller: new AbortController(), barrierCount: 0 });
    setMaxListeners(groupBarriersMax, group.controller.signal);
    this.#abortGroups.add(group);
    return group;
  }

  /** `mayRead` is true if the barrier of the first request has only just ended. */
  async #serve(start: { readonly mayRead: boolean }): Promise<void> {
    if (this.#isServing) return;
    this.#isServing = true;
    const { replica, share } = this.#client.context;
    const { user } = this.#client.load;
    const lane = share.queries;
    let [hasTurn, mayRead] = [false, start.mayRead];
    for (let next = this.#ready[0]; next !== undefined && this.#canSend; next = this.#ready[0]) {
      const request = next;
      if (!hasTurn && !this.#client.replies.tryFinishWrites(request.writeWaits)) {
        request.writeWaits += 1;
        await new Promise<void>((resolve) => lane.clock.defer(resolve));
        mayRead = false;
      } else if (!hasTurn && lane.mustWait) {
        await lane.turn(user);
        this.refuseLate();
        [hasTurn, mayRead] = [true, false];
      } else if (!mayRead) {
        // This waits while a snapshot loads, and fails if the replica has diverged or stopped.
        const onFailed = (error: unknown): void => {
          request.failure ??= { error };
        };
        await replica.barrier('local', { timeoutMs: request.timeoutMs }).then(undefined, onFailed);
        mayRead = true;
      } else {
        this.#answer(this.#takeNext() as PendingRequest);
        hasTurn = mayRead = false;
      }
    }
    if (hasTurn) lane.charge(lane.clock.nowMs(), user);
    this.#isServing = false;
  }

  #answer({ bytes: queries, failure, number }: PendingRequest): void {
    const { context, load, replies } = this.#client;
    const lane = context.share.queries;
    const startMs = lane.clock.nowMs();
    const isTimeUp = (): boolean => lane.clock.nowMs() - startMs >= workSliceMs;
    try {
      if (failure !== undefined) throw failure.error;
      replies.announce({ what: 'queries', number });
      const bytes = executeQueryBatch(queries, this.#runQuery, isTimeUp);
      // Report the current slot, because more slots may have executed since the barrier resolved.
      const slot = context.replica.executedThrough;
      replies.send({ kind: 'response', number, slot, bytes, isQueryBatch: true });
    } catch (error) {
      replies.deny(number, error);
    }
    // Write the response now, or the client would blame its queries if something else hangs.
    context.connection.flush?.();
    load.update();
    lane.charge(startMs, load.user);
  }

  readonly #runQuery: Query = (bytes) => {
    checkQueryRole(this.#client, bytes);
    return (this.#client.context.query as Query)(bytes);
  };
}
