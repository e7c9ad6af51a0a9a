/** The clock, limits and logger needed to open a log or a transport directly, without a replica. */
import { defaultLimits, silentLogger } from '@rsl/core';
import type { OpenContext } from '@rsl/core/protocol';

export const standaloneContext: OpenContext = {
  group: 'measured',
  self: 1,
  limits: defaultLimits,
  clock: {
    nowMs: () => performance.now(),
    wallMs: () => Date.now(),
    everyMs(periodMs, tick) {
      const timer = setInterval(tick, periodMs);
      return () => clearInterval(timer);
    },
    defer: (run) => void setImmediate(run),
  },
  random: { nextInt: (limit) => Math.floor(Math.random() * limit) },
  logger: silentLogger,
};
