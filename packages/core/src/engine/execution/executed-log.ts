/** Reads executed slots back from the log, with their recorded outcomes, for an archiver. */
import type { LogExcerpt, LogRange } from '../../api/replica-internals.ts';
import { recordedChecksumOf, recordedRuntimeOf } from '../../codec/recorded-outcomes.ts';
import { LogTruncatedError, RslError } from '../../errors/errors.ts';
import type { EngineContext } from '../engine-context.ts';
import type { OutcomeWriter } from '../outcome-writer.ts';
import type { SkipAgreement } from '../skips/skip-agreement.ts';

interface ExecutedLogDeps extends EngineContext {
  readonly outcomeWriter: Pick<OutcomeWriter, 'outcomesOf' | 'whenRecorded'>;
  readonly skipAgreement: Pick<SkipAgreement, 'agreedSlots'>;
}

/** The slots through `range.through` must have executed. */
export async function readExecutedLog(deps: ExecutedLogDeps, range: LogRange): Promise<LogExcerpt> {
  const { lifecycle, log, outcomeWriter, recovered, skipAgreement, tracker } = deps;
  const { bytesMax, from, through } = range;
  // Until the decided value of a slot is durable, the log may return an older vote instead.
  await outcomeWriter.whenRecorded(through);
  const view = lifecycle.protocol?.view;
  if (view === undefined) throw new RslError('RSL_CLOSED', 'the replica has left its group');
  // Below the protocol's first slot, the log may still hold votes that were never decided.
  if (from < view.firstSlot) throw new LogTruncatedError(from, view.firstSlot);
  const stored = await log.read(from, through, bytesMax);
  if (stored.length === 0) throw new RslError('RSL_LOG_CORRUPT', `the log lacks slot ${from}`);
  const skipped = new Set(skipAgreement.agreedSlots);
  const slots = stored.map(({ slot, value }) => {
    const recorded = outcomeWriter.outcomesOf(slot);
    const outcomes = recordedChecksumOf(recorded, slot);
    const runtime = recordedRuntimeOf(recorded, slot);
    return { slot, value, outcomes, runtime, isSkipped: skipped.has(slot) };
  });
  const { membership } = tracker;
  const firstMembership = [membership, recovered.acceptedMembership].find(
    (one) => one?.number === 1 && one.group === membership.group,
  );
  return { membership, ...(firstMembership && { firstMembership }), slots };
}
