/** The replica's end of one client's queries. Each request is a batch behind one read barrier. */
import { setMaxListeners } from 'node:events';
import { defaultLimits, type ReadLevel, type Replica, RslError } from '@rsl/core';
import type { ClientRequest } from '../../protocol/client-messages.ts';
import { executeQueryBatch } from '../../protocol/query-batch.ts';
import type { MemoryAccount, MemoryBudget } from '../budgets/memory-budget.ts';
import { type WorkLane, workSliceMs } from '../budgets/work-share.ts';
import type { OutgoingMessage } from './outbox.ts';

export interface ConnectionQueriesOptions {
  readonly replica: Pick<Replica, 'barrier' | 'executedThrough'>;
  readonly query: (query: Uint8Array) => Uint8Array;
  readonly budget: MemoryBudget;
  readonly account: MemoryAccount;
  readonly lane: WorkLane;
  readonly user: unknown;
  /** While this is false, no query runs, because unsent responses would pile up. See `resume`. */
  readonly canSend: () => boolean;
  readonly send: (response: OutgoingMessage & { readonly bytes: Uint8Array }) => void;
  readonly deny: (number: number, error: unknown) => void;
}

interface PendingRequest extends Pick<ClientRequest, 'bytes' | 'number'> {
  readonly timeoutMs: number;
  readonly reservedBytes: number;
  failure?: { readonly error: unknown };
}

/** Aborts some barriers. Adding a listener to a signal takes time for each one that it has. */
interface AbortGroup {
  readonly controller: AbortController;
  barrierCount: number;
}

const groupBarriersMax = 64;
/** The heap that a request and its barrier take. */
export const requestOverheadBytes = 4_096;

export class ConnectionQueries {
  /** The requests that are not answered yet. */
  count = 0;
  readonly #options: ConnectionQueriesOptions;
  /** The requests whose barriers have ended. */
  #ready: PendingRequest[] = [];
  readonly #abortGroups = new Set<AbortGroup>();
  #newestGroup: AbortGroup | undefined;
  #isServing = false;

  constructor(options: ConnectionQueriesOptions) {
    this.#options = options;
  }

  /** Throws RSL_OVERLOADED, or RSL_COMMAND_TOO_LARGE if a retry could not succeed. */
  add({ bytes, number }: ClientRequest, consistency: ReadLevel, timeoutMs: number): void {
    const { account, budget } = this.#options;
    if (4 * bytes.length > budget.bytesMax)
      throw new RslError(
        'RSL_COMMAND_TOO_LARGE',
        `the query's ${bytes.length} bytes are more than a quarter of the memory for clients ` +
          `(clientBytesMax = ${budget.bytesMax}); send less, or give the node a larger heap`,
      );
    // At this price, all clients together cannot use even half of a replica's pending reads.
    const readBytes = Math.ceil((2 * budget.bytesMax) / defaultLimits.pendingReadsMax);
    const reservedBytes = Math.max(requestOverheadBytes + bytes.length, readBytes);
    account.reserveMore(reservedBytes, requestOverheadBytes);
    this.count += 1;
    void this.#awaitBarrier({ bytes, number, reservedBytes, timeoutMs }, consistency);
  }

  /** Call this when `canSend` may have become true. */
  resume(): void {
    if (this.#ready.length > 0) void this.#serve({ mayRead: false });
  }

  /** Aborts the barriers, whose timeouts may be days away. `canSend` must stay false. */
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
      await this.#options.replica.barrier(consistency, barrierOptions);
    } catch (error) {
      request.failure = { error };
    }
    group.barrierCount -= 1;
    if (group.barrierCount === 0 && group !== this.#newestGroup) this.#abortGroups.delete(group);
    if (barrierOptions.signal.aborted) return;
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
    const { canSend, lane, replica, user } = this.#options;
    let [hasTurn, mayRead] = [false, start.mayRead];
    for (let next = this.#ready[0]; next !== undefined && canSend(); next = this.#ready[0]) {
      const request = next;
      if (!hasTurn && lane.mustWait) {
        await lane.turn(user);
        [hasTurn, mayRead] = [true, false];
      } else if (!mayRead) {
        // This waits while a snapshot loads, and fails if the replica has diverged or stopped.
        const onFailed = (error: unknown): void => void (request.failure ??= { error });
        await replica.barrier('local', { timeoutMs: request.timeoutMs }).then(undefined, onFailed);
        mayRead = true;
      } else {
        this.#answer(this.#ready.shift() as PendingRequest);
        hasTurn = mayRead = false;
      }
    }
    if (hasTurn) lane.charge(lane.clock.nowMs(), user);
    this.#isServing = false;
  }

  #answer({ bytes: queries, failure, number, reservedBytes }: PendingRequest): void {
    const { account, deny, lane, query, replica, send, user } = this.#options;
    const startMs = lane.clock.nowMs();
    const isTimeUp = (): boolean => lane.clock.nowMs() - startMs >= workSliceMs;
    this.count -= 1;
    account.release(reservedBytes, requestOverheadBytes);
    try {
      if (failure !== undefined) throw failure.error;
      const bytes = executeQueryBatch(queries, query, isTimeUp);
      // Report the current slot, because more slots may have executed since the barrier resolved.
      send({ kind: 'response', number, slot: replica.executedThrough, bytes, isQueryBatch: true });
    } catch (error) {
      deny(number, error);
    }
    lane.charge(startMs, user);
  }
}
