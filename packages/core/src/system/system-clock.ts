/** The default `Clock`. */
import type { Clock } from '../ports/clock.ts';
import { realTimers } from './real-timers.ts';

/** Real time. Its timers keep the process alive until the replica is closed. */
export const systemClock: Clock = {
  nowMs: () => realTimers.nowMs(),
  wallMs: () => realTimers.Date.now(),
  everyMs(periodMs, tick) {
    const timer = realTimers.setInterval(tick, periodMs);
    return () => realTimers.clearInterval(timer);
  },
  defer(run) {
    realTimers.setImmediate(run);
  },
};
