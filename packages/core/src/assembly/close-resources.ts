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
  /** How long each step may take. */
  readonly waitMsMax: number;
  /** The error that stopped the replica, if any. */
  readonly failure: RslError | undefined;
}

/**
 * Runs `steps` in order, and moves on if one takes too long. Then rejects with RSL_STORAGE_STALLED,
 * unless the replica has already failed with that error.
 */
export async function closeResources(
  steps: readonly (() => Promise<void>)[],
  { clock, failure, logger, waitMsMax }: CloseContext,
): Promise<void> {
  const hasStalled = failure?.code === 'RSL_STORAGE_STALLED';
  const waitMs = hasStalled ? stalledWaitMs : waitMsMax;
  const started: Promise<void>[] = [];
  const allStarted = withResolver();
  const guardExit = (): void => {
    // Time on another clock is no evidence that a real thread is stuck.
    if (clock !== systemClock) return;
    killAtExitUntil(allStarted.promise.then(() => Promise.allSettled(started)));
  };
  // Guard the exit at once, because a listener for the failure may end the process.
  if (hasStalled) guardExit();
  let isStuck = false;
  for (const step of steps) {
    const timeout = withResolver();
    const stopTimer = clock.everyMs(waitMs, timeout.resolve);
    const closing = step();
    started.push(closing);
    const outcomes = [closing.then(() => false), timeout.promise.then(() => true)];
    if (await Promise.race(outcomes).finally(stopTimer)) isStuck = true;
  }
  allStarted.resolve();
  if (!isStuck) return;
  const message =
    `the replica's storage did not close within ${waitMs} ms; its directory stays locked, and ` +
    'the process can end only by SIGKILL, until the disk responds';
  logger.error({ code: 'RSL_STORAGE_STALLED' }, message);
  if (hasStalled) return;
  guardExit();
  throw new RslError('RSL_STORAGE_STALLED', message, { cause: failure });
}

function withResolver(): { readonly promise: Promise<void>; readonly resolve: () => void } {
  let resolve = (): void => {};
  const promise = new Promise<void>((onResolved) => (resolve = onResolved));
  return { promise, resolve };
}
