/**
 * Raises V8's heap limit to fit `--max-memory`. V8 reads that limit only at startup, so the process
 * restarts Node with `execve`. This preserves the process ID, which supervisors rely on.
 */
import { readProcessLimits } from '@rsl/core';
import { wasAnyOptionPiped } from 'rsl/internal';
import { heapBytesNeededFor, planMemory, readNodeFlags } from './memory-plan.ts';

const MiB = 1024 * 1024;

/**
 * Restarts Node with a higher heap limit if needed, in which case this function never returns. Call
 * it before anything is opened or logged.
 */
export function raiseHeapLimit(maxMemory: number | undefined): void {
  if (maxMemory === undefined || process.platform === 'win32') return;
  // Keep a heap limit that the operator has set explicitly.
  if (/--max[-_](old[-_]space|heap)[-_]size/.test(readNodeFlags())) return;
  // Do not restart if that would lose an IPC channel, or settings that were read from a pipe.
  if (process.connected || wasAnyOptionPiped()) return;
  const limits = readProcessLimits();
  const heapBytes = Math.min(heapBytesNeededFor(maxMemory), limits.systemBytes);
  // Restart only if the new heap limit leaves room for more data.
  if (planMemory({ ...limits, heapBytes }).safeBytesMax <= planMemory(limits).safeBytesMax) return;
  const { argv, env, execArgv, execPath } = process;
  const flag = `--max-old-space-size=${Math.ceil(heapBytes / MiB)}`;
  process.execve?.(execPath, [execPath, flag, ...execArgv, ...argv.slice(1)], env);
}
