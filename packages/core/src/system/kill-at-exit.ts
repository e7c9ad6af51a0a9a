/**
 * Lets the process end although one of its threads is stuck in a write to a hung disk. Node joins
 * all threads when it exits, so `process.exit` and an uncaught exception would never finish.
 */
import { isMainThread } from 'node:worker_threads';

let stuckCount = 0;

function kill(): void {
  process.kill(process.pid, 'SIGKILL');
  // The kernel ignores that signal in the first process of a container.
  process.abort();
}

/** Until `operation` settles, turns any exit of the process into SIGKILL. */
export function killAtExitUntil(operation: Promise<unknown>): void {
  // The exit of a worker thread must not end the whole process.
  if (!isMainThread) return;
  if (stuckCount === 0) process.once('exit', kill);
  stuckCount += 1;
  const onSettled = (): void => {
    stuckCount -= 1;
    if (stuckCount === 0) process.off('exit', kill);
  };
  operation.then(onSettled, onSettled);
}
