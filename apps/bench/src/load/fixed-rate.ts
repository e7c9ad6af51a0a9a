/** An open-loop schedule: commands are sent at a fixed rate, without waiting for their results. */

const tickMs = 1;

export interface FixedRateSchedule {
  /** The number of commands sent per second, as if every tick had run on time. */
  offeredPerSecond(): number;
  stop(): void;
}

/**
 * Calls `send` with the number of commands due in each tick. `dueMs` is the scheduled end of the
 * tick, even if the timer fired late. Measuring latency from `dueMs` avoids coordinated omission.
 */
export function startFixedRate(
  perSecond: number,
  send: (count: number, dueMs: number) => void,
): FixedRateSchedule {
  const startMs = performance.now();
  let ticks = 0;
  let sentTotal = 0;
  const timer = setInterval(() => {
    const nowMs = performance.now();
    for (; startMs + (ticks + 1) * tickMs <= nowMs; ticks += 1) {
      const elapsedMs = (ticks + 1) * tickMs;
      const dueTotal = Math.floor((elapsedMs * perSecond) / 1_000);
      if (dueTotal > sentTotal) send(dueTotal - sentTotal, startMs + elapsedMs);
      sentTotal = dueTotal;
    }
  }, tickMs);
  return {
    offeredPerSecond: () => (1_000 * sentTotal) / (Math.max(1, ticks) * tickMs),
    stop: () => clearInterval(timer),
  };
}
