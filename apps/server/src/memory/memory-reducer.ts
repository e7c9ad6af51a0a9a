/**
 * Keeps V8's *memory reducer* from running. It adds full collections that compact the heap, about
 * every two minutes. They pause a large heap for seconds, and all replicas tend to run them at
 * once. V8 reads `--no-memory-reducer` only at startup, and NODE_OPTIONS does not accept it.
 */
import { setFlagsFromString } from 'node:v8';

/** On Node 20, this works only before the heap has grown by 1 MiB, which starts V8's timer. */
export function avoidMemoryReducer(): void {
  // The operator's own setting has priority.
  if (process.execArgv.some((flag) => /memory[-_]reducer/.test(flag))) return;
  const hasCountFlag = Number.parseInt(process.versions.v8, 10) >= 12;
  // The longest delay is 24 days.
  const delayFlag = `--gc-memory-reducer-start-delay-ms=${2 ** 31 - 1}`;
  setFlagsFromString(hasCountFlag ? '--memory-reducer-gc-count=0' : delayFlag);
}
