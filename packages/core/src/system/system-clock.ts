/** The default `Clock`. */
import { performance } from 'node:perf_hooks';
import type { Clock } from '../ports/clock.ts';

/** Real time. Its timers keep the process alive until the replica is closed. */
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
