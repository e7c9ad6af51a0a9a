/**
 * Checks that due timers fire without the help of commands. Every slot runs the timers that are
 * due, so clients would hide a leader that fails to propose slots for them.
 */
import type { RunUntil } from '../faults/fault-context.ts';
import type { SimProcess } from '../nodes/process.ts';
import { CheckFailedError } from './check.ts';

/** Time for the last commands to complete, and for the nearest timers to become due. */
const settleMs = 1_000;

/** The state machine is at fault, not the library: it gets slots, but stays due. */
export class StuckTimerError extends CheckFailedError {}

export interface TimerCheckOptions {
  readonly processes: readonly SimProcess[];
  readonly clients: readonly { isPaused: boolean }[];
  readonly advance: (forMs: number) => Promise<void>;
  readonly runUntil: RunUntil;
}

/** Call while there are no faults. Takes no simulated time unless a timer is set. */
export async function checkTimers(options: TimerCheckOptions): Promise<void> {
  const { advance, clients, processes, runUntil } = options;
  if (processes.every(({ stateMachine }) => stateMachine?.wakeAtMs?.() === undefined)) return;
  for (const client of clients) client.isPaused = true;
  await advance(settleMs);
  await runUntil('due timers to fire', () => processes.some(leadsWithoutDueTimer));
  for (const client of clients) client.isPaused = false;
}

function leadsWithoutDueTimer({ isLeader, replica, stateMachine }: SimProcess): boolean {
  if (!isLeader || replica === undefined) return false;
  const { alarms, timeMs } = replica.status();
  const alarm = alarms.find(({ kind }) => kind === 'timer-stuck');
  if (alarm !== undefined) throw new StuckTimerError('liveness', alarm.message);
  return (stateMachine?.wakeAtMs?.() ?? Infinity) > timeMs;
}
