/**
 * Ends the process even if a thread is stuck in a write to a hung disk. `process.exit` alone would
 * wait for that thread forever.
 */
import { startHelperProcess } from '@rsl/peering/helper-process';

const exitMsMax = 2_000;

/** The helper's stdin closes when its parent ends, so it cannot kill a later user of the PID. */
const watchdogScript = `
process.stdin.on('close', () => process.exit()).resume();
setTimeout(() => process.kill(${process.pid}, 'SIGKILL'), ${exitMsMax});`;

/** Exits with code 1. If the exit hangs, a helper process sends SIGKILL. */
export function exitWithoutClosing(): never {
  // The listener comes last, so it runs after the queued log lines have been written.
  process.once('exit', () => {
    startHelperProcess('rsl-exit', watchdogScript, ['pipe', 'ignore', 'ignore']);
  });
  process.exit(1);
}

/** Writes the queued log lines, and sends SIGKILL. Starting a helper could hang on the disk too. */
export function killProcess(): never {
  process.once('exit', () => {
    process.kill(process.pid, 'SIGKILL');
    // The kernel ignores that signal in the first process of a container.
    process.abort();
  });
  process.exit(1);
}
