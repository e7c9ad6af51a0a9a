/**
 * Runs the functions of effects, aborts those that take too long, and reports how each attempt has
 * ended. An attempt may outlast the leadership that has started it.
 */
import { type Clock, RslError } from '@rsl/core';
import type { Effect, EffectContext } from '../definition/effect.ts';
import { updateKinds } from '../work/work-commands.ts';
import { payloadOf, type WorkItem } from '../work/work-item.ts';
import { AttemptContext } from './attempt-context.ts';
import type { Job } from './job.ts';
import type { JobQueue } from './job-queue.ts';
import type { Reporter } from './reporter.ts';

export type EffectFunction = (payload: unknown, context: EffectContext) => unknown;

interface Attempt {
  readonly job: Job;
  readonly queue: JobQueue;
  readonly controller: AbortController;
  /** Saves reading `controller.signal`, which would create the signal. */
  isAborted: boolean;
  readonly timeoutAtMs: number;
}

/** One kind of effect. */
export interface Kind extends Effect {
  /** An internal option, with which tests shorten the longest wait after a failure. */
  readonly backoffMsMax?: number;
  readonly handler: EffectFunction;
  /** In the order of their timeouts. An aborted attempt stays until it settles or times out. */
  readonly running: Set<Attempt>;
}

interface AttemptsOptions {
  readonly kinds: ReadonlyMap<string, Kind>;
  readonly clock: Clock;
  readonly reporter: Reporter;
  /** The values of `EffectContext.commands` and `EffectContext.id`. */
  readonly commands: object;
  readonly idOf: (effect: WorkItem) => string;
  /** Called once for an attempt that has failed or timed out, after it has left its queue. */
  readonly onFailed: (job: Job, error: unknown, hasHung: boolean) => void;
  /** Called whenever a function has settled. */
  readonly onSettled: (nowMs: number) => void;
}

export class Attempts {
  readonly #options: AttemptsOptions;

  constructor(options: AttemptsOptions) {
    this.#options = options;
  }

  get isEmpty(): boolean {
    for (const { running } of this.#options.kinds.values()) if (running.size > 0) return false;
    return true;
  }

  #list(): Attempt[] {
    return [...this.#options.kinds.values()].flatMap(({ running }) => [...running]);
  }

  listEffectIds(): Set<number> {
    return new Set(this.#list().map(({ job }) => job.effect.id));
  }

  /** Calls the function of a job that was taken from `queue`, synchronously. Never rejects. */
  async run(job: Job, queue: JobQueue, startMs: number): Promise<void> {
    const { clock, commands, idOf, kinds, onSettled, reporter } = this.#options;
    const { effect } = job;
    const kind = kinds.get(effect.name) as Kind;
    const controller = new AbortController();
    const timeoutAtMs = startMs + kind.timeoutMs;
    const attempt: Attempt = { job, queue, controller, isAborted: false, timeoutAtMs };
    kind.running.add(attempt);
    const context = new AttemptContext(idOf(effect), job, controller, commands);
    // Make an exception a rejection, so that it is handled after the other attempts have started.
    const run = async (): Promise<unknown> => kind.handler(payloadOf(effect), context);
    try {
      await run();
      // The function may have returned because of the abort, without having done its work.
      if (attempt.isAborted) controller.signal.throwIfAborted();
      kind.running.delete(attempt);
      queue.release(job);
      reporter.add([updateKinds.succeeded, effect.id, job.attempt]);
    } catch (error) {
      if (!attempt.isAborted) this.#reportFailure(job);
      if (kind.running.has(attempt)) this.#fail(kind, attempt, error, /* hasHung */ false);
    }
    const nowMs = clock.nowMs();
    queue.recordDuration(nowMs - startMs);
    onSettled(nowMs);
  }

  /** Fails the attempts that have timed out. */
  expire(nowMs: number): void {
    for (const kind of this.#options.kinds.values()) {
      const { running, timeoutMs } = kind;
      for (const attempt of running) {
        if (attempt.timeoutAtMs > nowMs) break;
        const message = `the effect did not finish within its timeoutMs of ${timeoutMs}`;
        const error = new RslError('RSL_ABORTED', message);
        this.#abort(attempt, error);
        attempt.queue.recordDuration(timeoutMs);
        this.#fail(kind, attempt, error, /* hasHung */ true);
      }
    }
  }

  abortAll(error: RslError): void {
    for (const attempt of this.#list()) this.#abort(attempt, error);
  }

  /** Stops waiting for the aborted attempts, because the replica has ended. */
  clear(): void {
    for (const { running } of this.#options.kinds.values()) running.clear();
  }

  #abort(attempt: Attempt, error: RslError): void {
    if (attempt.isAborted) return;
    attempt.isAborted = true;
    this.#reportFailure(attempt.job);
    attempt.controller.abort(error);
  }

  #reportFailure({ attempt, effect }: Job): void {
    this.#options.reporter.add([updateKinds.failed, effect.id, attempt]);
  }

  #fail({ running }: Kind, attempt: Attempt, error: unknown, hasHung: boolean): void {
    running.delete(attempt);
    attempt.queue.release(attempt.job);
    this.#options.onFailed(attempt.job, error, hasHung);
  }
}
