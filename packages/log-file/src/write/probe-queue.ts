/** Holds the calls of `LogStore.probe` until the log's next write, which answers all of them. */
import type { Clock, RslError } from '@rsl/core';
import { realTimers } from '@rsl/core/protocol';
import { type AppendCallback, runCallback } from './write-buffer.ts';

export class ProbeQueue {
  readonly #clock: Clock;
  #callbacks: AppendCallback[] = [];
  #lastWriteEndMs = -Infinity;
  #lastWriteError: RslError | undefined;

  constructor(clock: Clock) {
    this.#clock = clock;
  }

  get isEmpty(): boolean {
    return this.#callbacks.length === 0;
  }

  /** Queues `done`, or passes it the outcome of a write that ended less than `ageMsMax` ago. */
  add(done: AppendCallback, ageMsMax: number): void {
    const error = this.#lastWriteError;
    if (this.#clock.nowMs() - this.#lastWriteEndMs < ageMsMax)
      realTimers.queueMicrotask(() => done(error));
    else this.#callbacks.push(done);
  }

  /** Passes the outcome of a write to the queued probes, in a microtask. */
  onWriteEnded(error?: RslError): void {
    this.#lastWriteEndMs = this.#clock.nowMs();
    this.#lastWriteError = error;
    if (this.isEmpty) return;
    const callbacks = this.#callbacks;
    this.#callbacks = [];
    realTimers.queueMicrotask(() => {
      for (const done of callbacks) runCallback(done, error);
    });
  }
}
