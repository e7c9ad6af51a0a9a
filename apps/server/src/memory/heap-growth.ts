/**
 * Makes V8 collect the whole heap less often. V8 counts new buffers toward the next full
 * collection, but sets that threshold from the JavaScript heap alone. A server allocates mostly
 * buffers, so V8 would otherwise mark the whole heap several times per second under load.
 */
import { getHeapStatistics, setFlagsFromString } from 'node:v8';
import { readNodeFlags } from './memory-plan.ts';

/** V8 lowers the growth by itself as the heap nears its limit. */
const growthBytesMin = 128 * 1024 * 1024;
const growthPercentMin = 50;
const updateIntervalMs = 1_000;

/** Lets the heap grow by half, and by at least 128 MiB, between two full collections. */
export function spaceOutFullCollections(): void {
  // The operator's own setting has priority.
  if (/--heap[-_]growing[-_]percent/.test(readNodeFlags())) return;
  const update = (): void => {
    const percent = Math.round((100 * growthBytesMin) / getHeapStatistics().used_heap_size);
    setFlagsFromString(`--heap-growing-percent=${Math.max(growthPercentMin, percent)}`);
  };
  update();
  setInterval(update, updateIntervalMs).unref();
}
