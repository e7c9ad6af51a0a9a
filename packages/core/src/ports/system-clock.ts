import { performance } from 'node:perf_hooks';
import type { Clock } from './clock.ts';

/** The machine's time. A replica that runs keeps its process alive until it is closed. */
export const systemClock: Clock = {
  nowMs: () => performance.now(),
  wallMs: () => Date.now(),
  everyMs(periodMs, tick) {
    const timer = setInterval(tick, periodMs);
    return () => clearInterval(timer);
  },
  defer(run) {
    setImmediate(run);
  },
};
