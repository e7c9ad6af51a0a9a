/**
 * Lets the process end although one of its threads is stuck in a write to a hung disk. Node joins
 * all threads when it exits, so `process.exit` and an uncaught exception would never finish.
 */
import { isMainThread } from 'node:worker_threads';

const stuckOperations = new Set<Promise<unknown>>();

function kill(): void {
  process.kill(process.pid, 'SIGKILL');
  // The kernel ignores that signal in the first process of a container.
  process.abort();
}

/** Until `operation` settles, turns any exit of the process into SIGKILL. */
export function killAtExitUntil(operation: Promise<unknown>): void {
  // The exit of a worker thread must not end the whole process.
  if (!isMainThread) return;
  if (stuckOperations.size === 0) process.once('exit', kill);
  stuckOperations.add(operation);
  const onSettled = (): void => {
    stuckOperations.delete(operation);
    if (stuckOperations.size === 0) process.off('exit', kill);
  };
  operation.then(onSettled, onSettled);
}
