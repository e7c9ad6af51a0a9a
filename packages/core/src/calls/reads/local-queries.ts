/**
 * Runs the queries of callers in this process, which take turns with those of clients in the
 * process's `WorkShare`. A query that waits too long for its turn is refused, which bounds the
 * queue; see `LateCalls`.
 */
import type { CallOptions, ReadLevel, Replica } from '../../api/api.ts';
import { abortedError } from '../../errors/errors.ts';
import { LateCalls, type WaitingCall } from '../../proposals/late-calls.ts';
import { timeoutOf } from '../../proposals/proposal-api.ts';
import { AbortListeners } from '../../system/abort-listeners.ts';
import type { CallScheduler } from '../call-scheduler.ts';
import { ownCallers, type WorkLane } from '../work-share.ts';
import { readConfirmed } from './confirmed-read.ts';

type Scheduler = Pick<CallScheduler, 'isReadable' | 'onRefused'> & {
  readonly refusals: Pick<CallScheduler['refusals'], 'checkRead'>;
};

type Reader = Pick<Replica, 'barrier' | 'confirm'>;

/** A query whose barrier has ended. */
interface Waiter extends WaitingCall {
  readonly query: () => unknown;
  readonly signal: AbortSignal | undefined;
  readonly resolve: (result: unknown) => void;
  readonly reject: (error: unknown) => void;
}

export class LocalQueries {
  readonly #replica: Reader;
  readonly #scheduler: Scheduler;
  readonly #lane: WorkLane;
  readonly #waiters = new Set<Waiter>();
  readonly #aborts = new AbortListeners<Waiter>((waiter, error) => this.#end(waiter).reject(error));
  readonly #lateCalls = new LateCalls();
  #isAwaitingTurn = false;

  constructor(replica: Reader, scheduler: Scheduler, lane: WorkLane) {
    this.#replica = replica;
    this.#scheduler = scheduler;
    this.#lane = lane;
  }

  /** See `ReplicaInternals.query`. */
  async run<T>(level: ReadLevel, options: CallOptions, query: () => T): Promise<T> {
    const startMs = this.#lane.clock.nowMs();
    await this.#replica.barrier(level, options);
    const { signal } = options;
    const deadlineMs = startMs + timeoutOf(options.timeoutMs);
    const read: () => T | Promise<T> =
      level === 'local'
        ? query
        : () => readConfirmed(this.#replica, this.#optionsUntil(deadlineMs, signal), query);
    if (!this.#lane.mustWait && this.#waiters.size === 0) return this.#runTimed(read);
    return this.#wait(read, deadlineMs, signal) as Promise<T>;
  }

  #optionsUntil(deadlineMs: number, signal: AbortSignal | undefined): CallOptions {
    const timeoutMs = Math.max(1, Math.floor(deadlineMs - this.#lane.clock.nowMs()));
    return signal === undefined ? { timeoutMs } : { timeoutMs, signal };
  }

  #runTimed<T>(query: () => T): T {
    const startMs = this.#lane.clock.nowMs();
    try {
      return query();
    } finally {
      this.#lane.chargeOutOfTurn(startMs, ownCallers);
    }
  }

  #wait(query: () => unknown, deadlineMs: number, signal: AbortSignal | undefined) {
    if (signal?.aborted) throw abortedError(signal.reason);
    if (this.#waiters.size === 0) this.#lateCalls.endOverload();
    return new Promise((resolve, reject) => {
      const waiter = { deadlineMs, wait: undefined, query, signal, resolve, reject };
      this.#waiters.add(waiter);
      this.#aborts.add(waiter, signal);
      this.#awaitTurn();
    });
  }

  #end(waiter: Waiter): Waiter {
    this.#waiters.delete(waiter);
    this.#aborts.delete(waiter, waiter.signal);
    return waiter;
  }

  #awaitTurn(): void {
    if (this.#isAwaitingTurn) return;
    this.#isAwaitingTurn = true;
    void this.#lane.turn(ownCallers).then(() => this.#takeTurn());
  }

  #takeTurn(): void {
    const lane = this.#lane;
    const startMs = lane.clock.nowMs();
    this.#isAwaitingTurn = false;
    this.#refuseLate(startMs);
    for (const waiter of this.#waiters) {
      this.#lateCalls.sentCount += 1;
      this.#answer(this.#end(waiter));
      if (lane.shouldYield(startMs)) break;
    }
    if (this.#waiters.size > 0) this.#awaitTurn();
    lane.charge(startMs, ownCallers);
  }

  #refuseLate(nowMs: number): void {
    const queue = {
      count: this.#waiters.size,
      list: () => [...this.#waiters],
      fail: (waiter: Waiter, error: unknown) => this.#end(waiter).reject(error),
    };
    this.#lateCalls.onAnswer();
    const count = this.#lateCalls.refuse(queue, nowMs);
    if (count > 0) this.#scheduler.onRefused(count);
  }

  #answer({ deadlineMs, query, reject, resolve, signal }: Waiter): void {
    try {
      this.#scheduler.refusals.checkRead();
      if (this.#scheduler.isReadable) return resolve(query());
      // A snapshot has begun to load since the barrier ended.
      resolve(this.run('local', this.#optionsUntil(deadlineMs, signal), query));
    } catch (error) {
      reject(error);
    }
  }
}
