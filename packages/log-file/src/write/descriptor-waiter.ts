/**
 * Retries file operations that failed because the process or the system had no free file
 * descriptor. Such a failure does not indicate a bad disk, so the log waits instead of stopping.
 */
import type { Clock, Logger } from '@rsl/core';
import { type FileTask, isDescriptorShortage } from '../format/file-system.ts';
import type { IoCallback, Writer } from './writer.ts';

const retryIntervalMs = 50;
const warningIntervalMs = 10_000;

export class DescriptorWaiter {
  readonly #directory: string;
  readonly #running = new Set<Promise<unknown>>();
  readonly #clock: Clock;
  readonly #logger: Logger;
  #retries: (() => void)[] = [];
  #stopTimer: (() => void) | undefined;
  #warnedAtMs = -Infinity;
  #isStopped = false;
  /** Excludes the retries of `run`, which go on even while a write hangs. */
  #writeRetries = 0;

  constructor(directory: string, clock: Clock, logger: Logger) {
    this.#directory = directory;
    this.#clock = clock;
    this.#logger = logger;
  }

  /**
   * Schedules `retry` and returns true if `error` was caused by a lack of file descriptors. Returns
   * false for any other error, and after `stop`.
   */
  retryLater(error: unknown, retry: () => void): boolean {
    this.#writeRetries += isDescriptorShortage(error) ? 1 : 0;
    return this.#scheduleRetry(error, retry);
  }

  #scheduleRetry(error: unknown, retry: () => void): boolean {
    if (this.#isStopped || !isDescriptorShortage(error)) return false;
    const nowMs = this.#clock.nowMs();
    if (nowMs - this.#warnedAtMs >= warningIntervalMs) {
      this.#warnedAtMs = nowMs;
      const message = 'the log is waiting for a file descriptor; raise the limit (ulimit -n)';
      this.#logger.warn({ err: error, directory: this.#directory }, message);
    }
    this.#retries.push(retry);
    this.#stopTimer ??= this.#clock.everyMs(retryIntervalMs, () => this.#retryAll());
    return true;
  }

  /** Runs `work`, and retries it for as long as it rejects for lack of a descriptor. */
  run<T>(work: () => Promise<T>): Promise<T> {
    const running = new Promise<T>((resolve, reject) => {
      const attempt = (): void => {
        work().then(resolve, (error: Error) => {
          if (!this.#scheduleRetry(error, attempt)) reject(error);
        });
      };
      attempt();
    });
    this.#running.add(running);
    return running.finally(() => this.#running.delete(running));
  }

  /** Resolves once all work that was passed to `run` has ended. Call `stop` first. */
  async drain(): Promise<void> {
    await Promise.allSettled(this.#running);
  }

  /** Wraps `writer` so that its tasks are retried, and so that retries count as progress. */
  wrap(writer: Writer): Writer {
    const run = (task: FileTask, done: IoCallback): void =>
      writer.run(task, (error) => {
        if (!this.retryLater(error, () => run({ ...task, isRetry: true }, done))) done(error);
      });
    return {
      setBuffer: writer.setBuffer.bind(writer),
      setTarget: writer.setTarget.bind(writer),
      write: writer.write.bind(writer),
      run,
      progress: () => {
        const { isPending, steps } = writer.progress();
        return { isPending, steps: steps + this.#writeRetries };
      },
      close: () => writer.close(),
    };
  }

  /** Gives each waiting operation one last attempt, so that closing the log cannot hang. */
  stop(): void {
    this.#isStopped = true;
    this.#retryAll();
  }

  #retryAll(): void {
    this.#stopTimer?.();
    this.#stopTimer = undefined;
    for (const retry of this.#retries.splice(0)) retry();
  }
}
