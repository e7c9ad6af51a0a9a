/** A *job* is the next attempt at an effect, from when the leader queues it until it has ended. */
import type { HeapElement } from '@rsl/scheduling';
import { isAttemptOpen, isInterrupted } from '../work/suspects.ts';
import type { WorkItem } from '../work/work-item.ts';

export interface Job extends HeapElement {
  readonly effect: WorkItem;
  /** Counts from 1. */
  readonly attempt: number;
  /** True if the effect was recorded under an earlier leader, which may have tried it. */
  readonly isInherited: boolean;
  /** True if another leader reported the start of the previous attempt, but not its end. */
  readonly isInterrupted: boolean;
  /** The local time from which the attempt may start. */
  readonly dueAtMs: number;
  /** True if the previous attempt timed out. */
  readonly hasHung: boolean;
  /** The names of the job's quotas, once they are known. */
  quotas: readonly string[] | undefined;
  /** How much of a `ReportWindow` the job holds, or 0. */
  windowShare: number;
}

/** Which effects a leader has inherited from earlier ones. */
export interface Inheritance {
  /** An earlier leader may have tried the effects with lower IDs. */
  readonly firstOwnId: number;
  /** The local time from which those effects may run. */
  readonly inheritsAtMs: number;
}

export function createJob(
  { firstOwnId, inheritsAtMs }: Inheritance,
  fields: Pick<Job, 'attempt' | 'dueAtMs' | 'effect' | 'hasHung' | 'isInterrupted'>,
): Job {
  const { attempt, effect, hasHung, isInterrupted } = fields;
  const isInherited = effect.id < firstOwnId;
  const dueAtMs = isInherited ? Math.max(fields.dueAtMs, inheritsAtMs) : fields.dueAtMs;
  return {
    effect,
    attempt,
    isInherited,
    isInterrupted,
    dueAtMs,
    hasHung,
    quotas: undefined,
    windowShare: 0,
    heapIndex: -1,
  };
}

/** True if the start of the attempt must be in the log before the attempt runs. */
export const needsReport = (job: Job): boolean => job.attempt > 1 || job.isInherited;

export const isRetry = ({ attempt, effect }: Job): boolean => attempt - effect.status.withdrawn > 1;

/**
 * True if a former leader's late report has changed the effect since the job was queued. It has
 * either ended the interrupted attempt, or used the number that this leader reported ahead, in
 * which case the log would not count a death in the attempt.
 */
export const isJobStale = (job: Job, current: WorkItem): boolean =>
  job.isInterrupted
    ? !isInterrupted(current)
    : needsReport(job) && !isAttemptOpen(current, job.attempt);

export function startsBefore(a: Job, b: Job): boolean {
  const order =
    Number(isRetry(a)) - Number(isRetry(b)) ||
    a.dueAtMs - b.dueAtMs ||
    a.attempt - b.attempt ||
    a.effect.id - b.effect.id;
  return order < 0;
}
