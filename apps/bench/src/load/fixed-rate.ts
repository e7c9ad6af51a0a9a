const tickMs = 1;

export interface FixedRateSchedule {
  /** The commands sent so far, per second of the schedule. A late timer does not change it. */
  offeredPerSecond(): number;
  stop(): void;
}

/**
 * So many every second, whatever becomes of them. What is due in a tick is due at its end, however
 * late the timer comes: nobody’s delay hides another’s (no coordinated omission).
 */
export function startFixedRate(
  perSecond: number,
  send: (count: number, dueMs: number) => void,
): FixedRateSchedule {
  const fromMs = performance.now();
  let ticks = 0;
  let sent = 0;
  const timer = setInterval(() => {
    const nowMs = performance.now();
    for (; fromMs + (ticks + 1) * tickMs <= nowMs; ticks += 1) {
      const due = Math.floor(((ticks + 1) * tickMs * perSecond) / 1_000);
      if (due > sent) send(due - sent, fromMs + (ticks + 1) * tickMs);
      sent = due;
    }
  }, tickMs);
  return {
    offeredPerSecond: () => (1_000 * sent) / (Math.max(1, ticks) * tickMs),
    stop: () => clearInterval(timer),
  };
}
