/**
 * Finds the effect that kills the process of each leader that runs it. The log records when an
 * attempt starts and ends, so a new leader sees which attempts earlier leaders never ended.
 *
 * Every failover interrupts some attempts, so one means nothing. After two in a row, an effect is a
 * *suspect*. Suspects run in *trials*, beside which no other effect runs, and any attempt that ends
 * clears its effect. A suspect is guilty once two leaders have died in trials of it alone.
 */
import type { WorkItem } from './work-item.ts';

export const deathsOf = ({ status }: WorkItem): number => status.started - status.ended;
export const isInterrupted = (effect: WorkItem): boolean => deathsOf(effect) >= 1;
export const isSuspect = (effect: WorkItem): boolean => deathsOf(effect) >= 2;
export const isGuilty = ({ status }: WorkItem): boolean => status.soloAttempts >= 2;
/** True if `attempt` is the last that the log knows to have started, and has not ended. */
export const isAttemptOpen = ({ status }: WorkItem, attempt: number): boolean =>
  status.started === attempt && status.ended < attempt;
