/**
 * The entry point of the watchdog's thread. It marks a slot that runs for more than one poll,
 * reports a long run on stderr, because the logger's thread is blocked, and kills the process at
 * the timeout. Time is counted in polls, so a paused process does not age.
 */
import fs from 'node:fs';
import { workerData } from 'node:worker_threads';
import { inspectMainThread } from './main-thread-inspector.ts';
import { writeMarker } from './slot-marker.ts';
import {
  cells,
  phaseMask,
  phases,
  readHandler,
  type WatchedWork,
  withPhase,
} from './watched-work.ts';

const pollMs = 50;
const reportAfterMs = 5_000;

const { wasDebugged, watchesMainThread, work } = workerData as {
  readonly work: WatchedWork;
  readonly watchesMainThread: boolean;
  /** Whether the inspector was open at the start. */
  readonly wasDebugged: boolean;
};
const never = new Int32Array(new SharedArrayBuffer(4));

const read = (cell: number): number => Atomics.load(work.cells, cell);
/** A run is identified by the state with which it began. */
const isRunning = (run: number): boolean =>
  [run, withPhase(run, phases.marked)].includes(read(cells.state));
const readDataDir = (): string =>
  Buffer.from(work.dataDir.slice(0, read(cells.dataDirBytes))).toString();

function mark(run: number, handler: string, place: string): void {
  const tryLock = (state: number): boolean =>
    Atomics.compareExchange(work.cells, cells.state, state, withPhase(run, phases.writing)) ===
    state;
  if (read(cells.attempts) === 0 || ![run, withPhase(run, phases.marked)].some(tryLock)) return;
  const [slot = 0] = work.slot;
  const [attempts, isReplay] = [read(cells.attempts), read(cells.isReplay) === 1];
  writeMarker(readDataDir(), { slot, attempts, isReplay, handler, place });
  Atomics.store(work.cells, cells.state, withPhase(run, phases.marked));
  Atomics.notify(work.cells, cells.state);
}

function print(event: string, handler: string, stack: readonly string[], text: string): void {
  const [slot] = work.slot;
  const subject =
    slot === 0 ? `the query or schema ${handler}` : `slot ${slot}${handler && `, in ${handler},`}`;
  const level = read(cells.timeoutMs) === 0 ? 'warning' : 'error';
  const line = `${new Date().toISOString()} rsl ${level}: ${subject} ${text} (event=${event})`;
  try {
    fs.writeSync(2, `${[line, ...stack].join('\n    at ')}\n`);
  } catch {
    // There is nowhere else to report it.
  }
}

function describeOutlook(): string {
  const [timeoutMs, [slot]] = [read(cells.timeoutMs), work.slot];
  const end =
    timeoutMs === 0
      ? 'It is a migration or has finished before, so it has no time limit. Let it finish, and ' +
        'kill the process only if it takes far longer than it should'
      : `It may hang, so the process ends after ${timeoutMs} ms (slotTimeoutMs)`;
  if (slot === 0) return end;
  return (
    `${end}. A member that has ended twice in the slot waits for \`rsl skip\`. A fix alone does ` +
    `not help: in development, restart with the fix and skip: [${slot}], or with a new dataDir`
  );
}

async function watch(run: number): Promise<void> {
  let [handler, place] = [undefined as string | undefined, ''];
  let isReported = false;
  for (let ranMs = pollMs, timedMs = pollMs; isRunning(run); ranMs += pollMs) {
    const [name, timeoutMs] = [readHandler(work), read(cells.timeoutMs)];
    if (name !== handler) mark(run, (handler = name), (place = ''));
    const isOverdue = timeoutMs > 0 && timedMs >= timeoutMs;
    if (isOverdue || (!isReported && ranMs >= reportAfterMs)) {
      const seen = await inspectMainThread(watchesMainThread ? readDataDir() : undefined);
      if (!isRunning(run)) return;
      if (seen.isDebugged ?? wasDebugged) timedMs = 0;
      else {
        if (name === readHandler(work)) mark(run, name, (place = seen.place || place));
        const text = `is still running after ${ranMs} ms. ${describeOutlook()}`;
        if (!isReported) print('stuck-slot', name, seen.stack, text);
        if (isOverdue) return kill(name, timeoutMs);
      }
      isReported = true;
    }
    Atomics.wait(never, 0, 0, pollMs);
    if (timeoutMs > 0) timedMs += pollMs;
  }
}

function kill(handler: string, timeoutMs: number): void {
  print('watchdog-kill', handler, [], `has run for ${timeoutMs} ms; killing the process`);
  process.kill(process.pid, 'SIGKILL');
}

for (;;) {
  const state = read(cells.state);
  Atomics.wait(never, 0, 0, pollMs);
  if (read(cells.state) !== state) continue;
  if ((state & phaseMask) === phases.running) await watch(state);
  else {
    Atomics.store(work.cells, cells.isAsleep, 1);
    Atomics.wait(work.cells, cells.state, state);
    Atomics.store(work.cells, cells.isAsleep, 0);
  }
}
