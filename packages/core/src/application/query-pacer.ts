/**
 * Runs the queries of local callers in slices, between which the replica votes and executes. A
 * query that waits too long for its turn is refused, which bounds the queue; see `LateCalls`.
 */
import type { CallOptions, ReadLevel, Replica } from '../api/api.ts';
import type { PacedQueries } from '../api/paced-queries.ts';
import { abortedError } from '../errors/errors.ts';
import type { Clock } from '../ports/clock.ts';
import { lateCallError, LateCalls, type WaitingCall } from '../proposals/late-calls.ts';
import { timeoutOf } from '../proposals/proposal-api.ts';
import { AbortListeners } from '../system/abort-listeners.ts';
import { readConfirmed } from './answers/confirmed-read.ts';
import type { LocalApplication } from './local-application.ts';

type PacedApplication = Pick<
  LocalApplication,
  'isReadable' | 'onRefused' | 'throwIfClosed' | 'throwIfDiverged'
>;

type PacedReplica = Pick<Replica, 'barrier' | 'confirm'>;

/** A query whose barrier has ended. */
interface Waiter extends WaitingCall {
  readonly query: () => unknown;
  readonly signal: AbortSignal | undefined;
  readonly resolve: (result: unknown) => void;
  readonly reject: (error: unknown) => void;
}

const sliceMs = 10;

export class QueryPacer implements PacedQueries {
  readonly #replica: PacedReplica;
  readonly #application: PacedApplication;
  readonly #clock: Clock;
  readonly #waiters = new Set<Waiter>();
  readonly #aborts = new AbortListeners<Waiter>((waiter, error) => this.#end(waiter).reject(error));
  readonly #lateCalls = new LateCalls();
  /** The time that queries have taken since the last slice began. */
  #spentMs = 0;
  #isSliceScheduled = false;

  constructor(replica: PacedReplica, application: PacedApplication, clock: Clock) {
    this.#replica = replica;
    this.#application = application;
    this.#clock = clock;
  }

  async run<T>(level: ReadLevel, options: CallOptions, query: () => T): Promise<T> {
    const startMs = this.#clock.nowMs();
    await this.#replica.barrier(level, options);
    const { signal } = options;
    const deadlineMs = startMs + timeoutOf(options.timeoutMs);
    const read: () => T | Promise<T> =
      level === 'local'
        ? query
        : () => readConfirmed(this.#replica, this.#optionsUntil(deadlineMs, signal), query);
    if (this.#spentMs < sliceMs && this.#waiters.size === 0) return this.#runTimed(read);
    return this.#wait(read, deadlineMs, signal) as Promise<T>;
  }

  #optionsUntil(deadlineMs: number, signal: AbortSignal | undefined): CallOptions {
    const timeoutMs = Math.max(1, Math.floor(deadlineMs - this.#clock.nowMs()));
    return signal === undefined ? { timeoutMs } : { timeoutMs, signal };
  }

  #runTimed<T>(query: () => T): T {
    const startMs = this.#clock.nowMs();
    try {
      return query();
    } finally {
      this.#spentMs += this.#clock.nowMs() - startMs;
    }
  }

  #wait(query: () => unknown, deadlineMs: number, signal: AbortSignal | undefined) {
    if (signal?.aborted) throw abortedError(signal.reason);
    if (this.#waiters.size === 0) this.#lateCalls.endOverload();
    return new Promise((resolve, reject) => {
      const waiter = { deadlineMs, wait: undefined, query, signal, resolve, reject };
      this.#waiters.add(waiter);
      this.#aborts.add(waiter, signal);
      this.#scheduleSlice();
    });
  }

  #end(waiter: Waiter): Waiter {
    this.#waiters.delete(waiter);
    this.#aborts.delete(waiter, waiter.signal);
    return waiter;
  }

  #scheduleSlice(): void {
    if (this.#isSliceScheduled) return;
    this.#isSliceScheduled = true;
    this.#clock.defer(this.#runSlice);
  }

  readonly #runSlice = (): void => {
    this.#isSliceScheduled = false;
    this.#spentMs = 0;
    this.#refuseLateQueries();
    for (const waiter of this.#waiters) {
      if (this.#spentMs >= sliceMs) return this.#scheduleSlice();
      this.#lateCalls.sentCount += 1;
      this.#answer(this.#end(waiter));
    }
  };

  #refuseLateQueries(): void {
    const lateCalls = this.#lateCalls;
    lateCalls.onAnswer();
    if (!lateCalls.tryBeginCheck(this.#clock.nowMs(), this.#waiters.size, 0)) return;
    const late = [...this.#waiters].filter((waiter) => lateCalls.pollRefusal(waiter));
    if (late.length === 0) return;
    const error = lateCallError();
    for (const waiter of late) this.#end(waiter).reject(error);
    this.#application.onRefused(late.length, error);
  }

  #answer({ deadlineMs, query, reject, resolve, signal }: Waiter): void {
    const application = this.#application;
    try {
      application.throwIfClosed();
      application.throwIfDiverged();
      if (application.isReadable) return resolve(this.#runTimed(query));
      // A snapshot has begun to load since the barrier ended.
      resolve(this.run('local', this.#optionsUntil(deadlineMs, signal), query));
    } catch (error) {
      reject(error);
    }
  }
}
