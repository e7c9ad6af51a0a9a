/**
 * What timers, expiry and timeouts are built from. This private package is bundled into the
 * packages that use it.
 */
export { type HeapElement, PriorityQueue } from './priority-queue.ts';
export { RunningClock } from './running-clock.ts';
