/**
 * Checks that due timers fire without the help of commands. Every slot runs the timers that are
 * due, so clients would hide a leader that fails to propose slots for them.
 */
import type { SimProcess } from '../nodes/process.ts';
import type { SimWorld } from '../system/world.ts';
import type { Timeline } from '../timeline.ts';
import { CheckFailedError } from './check.ts';

/** Time for the last commands to complete, and for the nearest timers to become due. */
const settleMs = 1_000;
/** The longest wait for a timer that is not due yet. */
const waitMsMax = 5_000;
/** The keep-alives of sessions also run timers, so allow far less time than for recovery. */
const delayMsMax = 5_000;

export interface TimerCheckOptions {
  readonly processes: readonly SimProcess[];
  readonly clients: readonly { isPaused: boolean }[];
  readonly timeline: Timeline;
  readonly world: SimWorld;
}

/** Call while there are no faults. Takes no simulated time unless a timer is set. */
export async function checkTimers(options: TimerCheckOptions): Promise<void> {
  const { clients, processes, timeline, world } = options;
  const timersMs = processes.flatMap(({ stateMachine }) => stateMachine?.wakeAtMs?.() ?? []);
  if (timersMs.length === 0) return;
  // Replicated time must reach any time that all wall clocks have reached.
  const wallMs = (): number => Math.min(...processes.map(({ hostClock }) => hostClock.wallMs()));
  for (const client of clients) client.isPaused = true;
  const untilDueMs = Math.max(...timersMs) - wallMs();
  await timeline.advance(untilDueMs < waitMsMax ? Math.max(settleMs, untilDueMs + 100) : settleMs);
  const dueMs = wallMs();
  let idle = { sinceMs: world.nowMs, state: '' };
  await timeline.runUntil('due timers to fire', () => {
    const leader = processes.find(({ isLeader }) => isLeader);
    const state = `${leader?.id} ${leader?.log.lastSlot}`;
    if (leader === undefined || state !== idle.state) idle = { sinceMs: world.nowMs, state };
    if (world.nowMs - idle.sinceMs > delayMsMax + timeline.outstandingTransferMs())
      throw new CheckFailedError('liveness', `leader ${leader?.id} proposes no slot for a timer`);
    return processes.some((process) => leadsWithoutDueTimer(process, dueMs));
  });
  for (const client of clients) client.isPaused = false;
}

function leadsWithoutDueTimer(process: SimProcess, dueMs: number): boolean {
  const { isLeader, replica, stateMachine } = process;
  if (!isLeader || replica === undefined) return false;
  const { alarms, timeMs } = replica.status();
  const alarm = alarms.find(({ kind }) => kind === 'timer-stuck');
  if (alarm !== undefined) throw new CheckFailedError('liveness', alarm.message);
  return (stateMachine?.wakeAtMs?.() ?? Infinity) > Math.max(timeMs, dueMs);
}
