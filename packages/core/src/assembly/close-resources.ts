/**
 * Closes a replica's resources without waiting forever for a hung disk. A write cannot be
 * cancelled, so a store that is stuck keeps its lock, and finishes closing if the write returns.
 */
import { RslError } from '../errors/errors.ts';
import type { OpenContext } from '../ports/factory.ts';
import { killAtExitUntil } from '../system/kill-at-exit.ts';
import { systemClock } from '../system/system-clock.ts';

/** The wait for each step if the disk is known to hang. It is enough to close the sockets. */
const stalledWaitMs = 1_000;

export interface CloseContext extends Pick<OpenContext, 'clock' | 'logger'> {
  /** Calls `onStalled` once if a write to the log makes no progress for `diskStallMsMax`. */
  readonly watchLog: (onStalled: () => void) => void;
  /** The error that stopped the replica, if any. */
  readonly failure: RslError | undefined;
}

/**
 * Runs all `steps` in order, however slow they are. Once a write to the log hangs, waits only
 * briefly for each. If a step was left running, rejects with RSL_STORAGE_STALLED, unless the
 * replica has already failed with that error. Otherwise rejects with the first error of a step.
 */
export async function closeResources(
  steps: readonly (() => Promise<void>)[],
  { clock, failure, logger, watchLog }: CloseContext,
): Promise<void> {
  const hasStalled = failure?.code === 'RSL_STORAGE_STALLED';
  const started: Promise<unknown>[] = [];
  const errors: unknown[] = [];
  const allStarted = withResolver();
  const stall = withResolver();
  const onStalled = (): void => {
    stall.resolve();
    // Time on another clock is no evidence that a real thread is stuck.
    if (clock === systemClock) killAtExitUntil(allStarted.promise.then(() => Promise.all(started)));
  };
  // Guard the exit at once, because a listener for the failure may end the process.
  if (hasStalled) onStalled();
  else watchLog(onStalled);
  let isStuck = false;
  for (const step of steps) {
    const closing = (async () => step())().catch((error: unknown) => errors.push(error));
    started.push(closing);
    if (await settlesBefore(closing, stall.promise)) continue;
    const timeout = withResolver();
    const stopTimer = clock.everyMs(stalledWaitMs, timeout.resolve);
    if (!(await settlesBefore(closing, timeout.promise))) isStuck = true;
    stopTimer();
  }
  allStarted.resolve();
  if (isStuck) {
    const message =
      "the replica's storage did not close, because a write to its log hangs; its directory " +
      'stays locked, and the process can end only by SIGKILL, until the disk responds';
    logger.error({ code: 'RSL_STORAGE_STALLED' }, message);
    if (!hasStalled) throw new RslError('RSL_STORAGE_STALLED', message, { cause: failure });
  }
  if (errors.length > 0) throw errors[0];
}

const settlesBefore = (work: Promise<unknown>, limit: Promise<void>): Promise<boolean> =>
  Promise.race([work.then(() => true), limit.then(() => false)]);

function withResolver(): { readonly promise: Promise<void>; readonly resolve: () => void } {
  let resolve = (): void => {};
  const promise = new Promise<void>((onResolved) => (resolve = onResolved));
  return { promise, resolve };
}
