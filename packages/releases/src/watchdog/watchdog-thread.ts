/**
 * The entry point of the watchdog's thread. It marks a slot that runs for more than one poll,
 * reports a slow handler on stderr, because the logger's thread is blocked, and kills the process
 * when one handler reaches the timeout. Time is counted in polls, so a paused process does not age.
 */
import fs from 'node:fs';
import { workerData } from 'node:worker_threads';
import { inspectMainThread } from './main-thread-inspector.ts';
import {
  cells,
  markRun,
  phaseMask,
  phases,
  readDirectories,
  readHandler,
  type WatchedWork,
  withPhase,
} from './watched-work.ts';

const pollMs = 50;
const reportAfterMs = 5_000;

const { hasWatchdogThread, pollsLeft, wasDebugged, work } = workerData as {
  readonly work: WatchedWork;
  /** Whether the inspector was open at the start. */
  readonly wasDebugged: boolean;
  /** These two belong to the time limit of queries; see time-limit.ts in `@rsl/machine`. */
  readonly hasWatchdogThread: Int32Array;
  readonly pollsLeft: Int32Array;
};
const never = new Int32Array(new SharedArrayBuffer(4));

const read = (cell: number): number => Atomics.load(work.cells, cell);
/** A run is identified by the state with which it began. */
const isRunning = (run: number): boolean =>
  [run, withPhase(run, phases.marked)].includes(read(cells.state));

/** Waits for the next poll, and then makes a running query read the clock. */
function pause(): void {
  Atomics.wait(never, 0, 0, pollMs);
  Atomics.store(pollsLeft, 0, 0);
}

function print(event: string, handler: string, stack: readonly string[], text: string): void {
  const [slot] = work.slot;
  const subject = slot === 0 ? handler : `slot ${slot}${handler && `, in ${handler},`}`;
  const level = read(cells.timeoutMs) === 0 ? 'warning' : 'error';
  const line = `${new Date().toISOString()} rsl ${level}: ${subject} ${text} (event=${event})`;
  try {
    fs.writeSync(2, `${[line, ...stack].join('\n    at ')}\n`);
  } catch {
    // There is nowhere else to report it.
  }
}

function describeNextSteps(isDebugged: boolean): string {
  const [timeoutMs, [slot]] = [read(cells.timeoutMs), work.slot];
  if (timeoutMs === 0)
    return (
      'It is a migration or has finished before, so it has no time limit. Let it finish. Only if ' +
      'it takes far longer than it should, see "A slot stops every member" in the operations guide'
    );
  const end = isDebugged
    ? 'It may hang, but the process goes on while its inspector is open'
    : `It may hang, so the process ends after ${timeoutMs} ms (slotTimeoutMs)`;
  if (slot === 0) return end;
  return (
    `${end}. A member that has ended twice in the slot waits for \`rsl skip\`. A fix alone does ` +
    `not help: in development, start once with the fix and skip: [${slot}], or use a new dataDir`
  );
}

async function watch(run: number): Promise<void> {
  let handler: string | undefined;
  let isReported = false;
  let handlerCount = read(cells.handlerCount);
  for (let ranMs = 0, timedMs = 0; isRunning(run); ranMs += pollMs) {
    if (handlerCount !== read(cells.handlerCount)) {
      handlerCount = read(cells.handlerCount);
      ranMs = timedMs = 0;
      isReported = false;
    }
    const [name, timeoutMs] = [readHandler(work), read(cells.timeoutMs)];
    if (name !== handler) markRun(work, run, (handler = name));
    const isOverdue = timeoutMs > 0 && timedMs >= timeoutMs;
    if (isOverdue || (!isReported && ranMs >= reportAfterMs)) {
      const seen = await inspectMainThread(() => readDirectories(work).dataDir);
      if (!isRunning(run)) return;
      if (handlerCount !== read(cells.handlerCount)) continue;
      const isDebugged = seen.isDebugged ?? wasDebugged;
      if (seen.place !== '') markRun(work, run, name, seen.place);
      const text = `is still running after ${ranMs} ms. ${describeNextSteps(isDebugged)}`;
      if (!isReported) print('stuck-slot', name, seen.stack, text);
      if (isOverdue && !isDebugged) return kill(name, timeoutMs);
      if (isDebugged) timedMs = 0;
      isReported = true;
    }
    pause();
    if (timeoutMs > 0) timedMs += pollMs;
  }
}

function kill(handler: string, timeoutMs: number): void {
  print('watchdog-kill', handler, [], `has run for ${timeoutMs} ms; killing the process`);
  process.kill(process.pid, 'SIGKILL');
}

Atomics.store(hasWatchdogThread, 0, 1);
for (;;) {
  const state = read(cells.state);
  pause();
  if (read(cells.state) !== state) continue;
  if ((state & phaseMask) === phases.running) await watch(state);
  else {
    Atomics.store(work.cells, cells.isAsleep, 1);
    Atomics.wait(work.cells, cells.state, state);
    Atomics.store(work.cells, cells.isAsleep, 0);
  }
}
