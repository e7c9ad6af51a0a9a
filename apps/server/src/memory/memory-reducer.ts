/**
 * Keeps V8's *memory reducer* from running. It adds full collections that compact the heap, about
 * every two minutes. They pause a large heap for seconds, and all replicas tend to run them at
 * once. V8 reads `--no-memory-reducer` only at startup, and NODE_OPTIONS does not accept it.
 */
import { setFlagsFromString } from 'node:v8';

export function avoidMemoryReducer(): void {
  // The operator's own setting has priority.
  if (process.execArgv.some((flag) => /memory[-_]reducer/.test(flag))) return;
  setFlagsFromString('--memory-reducer-gc-count=0');
}
