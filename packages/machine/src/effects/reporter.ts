/**
 * Proposes updates of pending work in order, and repeats each until it has executed. Nothing waits
 * for the report of a success, so that waits briefly for a command whose slot it can share.
 */
import type { Clock, Replica } from '@rsl/core';
import {
  firstReportOf,
  proposeReport,
  type ReportTarget,
  type Update,
  updateKinds,
} from '../work/work-commands.ts';

type ReporterReplica = ReportTarget & Pick<Replica, 'ended'> & Partial<Pick<Replica, 'internals'>>;

/** The wait after the replica has refused a barrier or a report. */
const pauseMs = 200;
/** How long successes wait for a command, and how many. A crash repeats their effects. */
const [lingerMs, lingeringMax] = [10, 256];

/** Waits before a retry, but no longer than the replica runs. */
export const pause = (clock: Clock, ended: AbortSignal): Promise<void> =>
  new Promise((resolve) => {
    if (ended.aborted) return resolve();
    const end = (): void => {
      stop();
      ended.removeEventListener('abort', end);
      resolve();
    };
    const stop = clock.everyMs(pauseMs, end);
    ended.addEventListener('abort', end);
  });

/** Repeats a linearizable barrier until it succeeds, is no longer needed, or the replica ends. */
export async function awaitBarrier(
  replica: Pick<Replica, 'barrier' | 'ended'>,
  clock: Clock,
  isNeeded: () => boolean,
): Promise<void> {
  while (isNeeded() && !replica.ended.aborted) {
    try {
      await replica.barrier('linearizable');
      return;
    } catch {
      await pause(clock, replica.ended);
    }
  }
}

const isSuccess = ([kind]: Update): boolean => kind === updateKinds.succeeded;

export class Reporter {
  readonly #replica: ReporterReplica;
  readonly #clock: Clock;
  readonly #onReported: () => void;
  /** The updates that have yet to execute. A former leader's are forwarded like any command. */
  readonly #updates: Update[] = [];
  #reportedCount = 0;
  #waiters: { readonly count: number; readonly resolve: () => void }[] = [];
  /** Ends the wait for a command. */
  #stopLingering: (() => void) | undefined;

  constructor(replica: ReporterReplica, clock: Clock, onReported: () => void) {
    this.#replica = replica;
    this.#clock = clock;
    this.#onReported = onReported;
  }

  get size(): number {
    return this.#updates.length;
  }

  add(update: Update): void {
    if (this.#updates.push(update) === 1) this.#clock.defer(() => void this.#proposeAll());
    else if (!isSuccess(update) || this.size > lingeringMax) this.#stopLingering?.();
  }

  /** Shortens a text so that an update with it fits into a report. */
  fitText(text: string): string {
    // A character takes at most three bytes.
    return text.slice(0, Math.floor((this.#replica.limits.commandBytesMax - 24) / 3));
  }

  /** Resolves once the updates so far have executed on this replica, or the replica has ended. */
  async flush(): Promise<void> {
    const count = this.#reportedCount + this.size;
    this.#stopLingering?.();
    if (this.size > 0) await new Promise<void>((resolve) => this.#waiters.push({ count, resolve }));
  }

  get #mayLinger(): boolean {
    if (this.#waiters.length > 0 || this.#replica.ended.aborted) return false;
    return this.size <= lingeringMax && this.#updates.every(isSuccess);
  }

  async #linger(): Promise<void> {
    let stopTimer: (() => void) | undefined;
    await new Promise<void>((resolve) => {
      this.#stopLingering = resolve;
      stopTimer = this.#clock.everyMs(lingerMs, resolve);
      this.#replica.internals?.onNextCommand(resolve);
    });
    stopTimer?.();
  }

  async #proposeAll(): Promise<void> {
    const replica = this.#replica;
    for (let isDone = false; !isDone;) {
      if (this.#mayLinger) await this.#linger();
      const report = firstReportOf(this.#updates, replica);
      try {
        if (!replica.ended.aborted) await proposeReport(replica, report);
      } catch {
        await pause(this.#clock, replica.ended);
        continue;
      }
      this.#updates.splice(0, report.length);
      this.#reportedCount += report.length;
      isDone = this.size === 0; // Otherwise `add` would start a second loop.
      const isReached = ({ count }: { count: number }): boolean => count <= this.#reportedCount;
      for (const { resolve } of this.#waiters.filter(isReached)) resolve();
      this.#waiters = this.#waiters.filter((waiter) => !isReached(waiter));
      this.#onReported();
    }
  }
}
