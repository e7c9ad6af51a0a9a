/**
 * Makes V8 run full garbage collections less often. Buffer allocations count toward the threshold
 * for the next full collection, but V8 derives that threshold only from the size of the JavaScript
 * heap. A server allocates mostly buffers, so by default it would run several full collections per
 * second under load.
 */
import { getHeapStatistics, setFlagsFromString } from 'node:v8';
import { readNodeFlags } from './memory-plan.ts';

/** The minimum growth between full collections. V8 reduces it as the heap nears its limit. */
const growthBytesMin = 128 * 1024 * 1024;
const growthPercentMin = 50;
const updateIntervalMs = 1_000;

/** Lets the heap grow by half, and by at least 128 MiB, between two full collections. */
export function reduceFullGcFrequency(): void {
  // The operator's own setting has priority.
  if (/--heap[-_]growing[-_]percent/.test(readNodeFlags())) return;
  const update = (): void => {
    const percent = Math.round((100 * growthBytesMin) / getHeapStatistics().used_heap_size);
    setFlagsFromString(`--heap-growing-percent=${Math.max(growthPercentMin, percent)}`);
  };
  update();
  setInterval(update, updateIntervalMs).unref();
}
