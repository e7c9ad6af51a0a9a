/** Implements `rsl replay --use-machine`, which executes a log with corrected code. */
import { ReplayMismatchError, type StateMachine } from '@rsl/core';
import { UndoingMachine } from '@rsl/machine/internal';
import type { ReplayOptions } from '@rsl/snapshot/offline';

type Changes = Pick<ReplayOptions, 'forbidsMigrations' | 'stateMachine' | 'verifies'>;

/**
 * Returns the options that make a replay run `forced`. The log's reports name timers and effects by
 * the IDs that the original code gave them, so that code runs alongside if `forced` has any.
 */
export async function withForcedCode(
  forced: StateMachine,
  loadOriginal: () => Promise<StateMachine>,
): Promise<Changes> {
  const hasWork = forced.hasDueWork === true || (forced.backlogs?.().effects.length ?? 0) > 0;
  if (forced.releases === undefined || !hasWork)
    return { stateMachine: forced, forbidsMigrations: true, verifies: false };
  const options = { option: '--use-machine', callIds: [], hasOtherCode: true, onDifference() {} };
  const stateMachine = new UndoingMachine(await loadOriginal(), forced, options);
  return { stateMachine, forbidsMigrations: true };
}

/** Replaces the advice of RSL_REPLAY_MISMATCH, which assumes that the original code has run. */
export function explainForcedMismatch(error: unknown): unknown {
  if (!(error instanceof ReplayMismatchError)) return error;
  error.message =
    '--use-machine needs the original code too, to find which timers and effects have completed, ' +
    `but slot ${error.slot} has run other code than is available. Provide its release, with ` +
    '--releases for an archive. If that is lost or does not help, add --accept-mismatch-at ' +
    `${error.slot}, which may lose or repeat effects`;
  return error;
}
