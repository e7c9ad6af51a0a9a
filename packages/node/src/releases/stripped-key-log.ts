/** Logs the keys that schemas strip from arguments. Callers choose them, so the rate is bounded. */
import type { Logger } from '@rsl/core';

const periodMs = 60_000;
const linesPerPeriodMax = 10;

export function createStrippedKeyLog(logger: Logger): (handler: string, key: string) => void {
  const logged = new Set<string>();
  let periodEndMs = 0;
  return (handler, key) => {
    const nowMs = performance.now();
    if (nowMs >= periodEndMs) {
      logged.clear();
      periodEndMs = nowMs + periodMs;
    }
    const id = `${handler} ${key}`;
    if (logged.has(id) || logged.size === linesPerPeriodMax) return;
    logged.add(id);
    logger.warn(
      { event: 'stripped-key', handler, key },
      'a schema dropped a key from an argument; a strict schema would refuse the call',
    );
  };
}
