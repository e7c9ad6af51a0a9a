/**
 * Retries file operations that failed for lack of a file descriptor or of disk space. Such a
 * failure does not indicate a bad disk, so the log waits instead of stopping.
 */
import type { Clock, Logger } from '@rsl/core';
import { isOutOfSpace } from '@rsl/storage';
import { type FileTask, isDescriptorShortage } from '../format/file-system.ts';
import type { IoCallback, Writer } from './writer.ts';

const retryIntervalMs = 50;
const warningIntervalMs = 10_000;

export class ShortageWaiter {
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
  #spaceWaiterCount = 0;
  readonly #diskFullListeners = new Set<() => void>();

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
    const message = 'the log is waiting for a file descriptor; raise the limit (ulimit -n)';
    this.#wait(error, message, retry);
    return true;
  }

  #wait(error: unknown, warning: string, retry: () => void): void {
    const nowMs = this.#clock.nowMs();
    if (nowMs - this.#warnedAtMs >= warningIntervalMs) {
      this.#warnedAtMs = nowMs;
      this.#logger.warn({ err: error, directory: this.#directory }, warning);
    }
    this.#retries.push(retry);
    this.#stopTimer ??= this.#clock.everyMs(retryIntervalMs, () => this.#retryAll());
  }

  /** True while an operation waits for disk space, whatever the volume reports as free. */
  get isDiskFull(): boolean {
    return this.#spaceWaiterCount > 0;
  }

  /** Calls `listener` after each attempt that lacked space. Returns a function that removes it. */
  onDiskFull(listener: () => void): () => void {
    this.#diskFullListeners.add(listener);
    return () => void this.#diskFullListeners.delete(listener);
  }

  /**
   * Takes the `outcome` of an operation, and repeats the operation for as long as it lacks disk
   * space. Passes the last outcome to `done`. The operation must write all of its data again.
   */
  repeatWhileFull(
    outcome: NodeJS.ErrnoException | undefined,
    repeat: (done: IoCallback) => void,
    done: IoCallback,
  ): void {
    // Only directories get an fsync. Their changes cannot be written again, and a second fsync may
    // succeed although the first has lost them.
    if (this.#isStopped || !isOutOfSpace(outcome) || outcome?.syscall === 'fsync')
      return done(outcome);
    this.#spaceWaiterCount += 1;
    this.#writeRetries += 1;
    this.#wait(outcome, 'the disk is full, and the log is waiting; free up space', () =>
      repeat((next) => {
        this.#spaceWaiterCount -= 1;
        this.repeatWhileFull(next, repeat, done);
      }),
    );
    for (const listener of this.#diskFullListeners) listener();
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
      run: (task, done) => {
        // The callers of these two tasks can go on without the new file.
        if (task.kind === 'preallocate' || task.kind === 'write') return run(task, done);
        const repeat = (next: IoCallback): void => run({ ...task, isRetry: true }, next);
        run(task, (outcome) => this.repeatWhileFull(outcome, repeat, done));
      },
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
