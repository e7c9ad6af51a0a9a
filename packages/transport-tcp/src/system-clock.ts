/** The clock for components that run outside a replica, such as a client's connector. */
import type { Clock } from '@rsl/core';

export const systemClock: Clock = {
  nowMs: () => performance.now(),
  wallMs: () => Date.now(),
  everyMs(periodMs, tick) {
    const timer = setInterval(tick, periodMs);
    return () => clearInterval(timer);
  },
  defer: (run) => void setImmediate(run),
};
