/** Creates the context that a port needs when it is opened without a replica. */
import { type Clock, defaultLimits, type Limits, type Logger } from '@rsl/core';
import type { OpenContext } from '@rsl/core/protocol';
import type { Random } from '@rsl/core';

export const realClock: Clock = {
  nowMs: () => performance.now(),
  wallMs: () => Date.now(),
  everyMs(periodMs, tick) {
    const timer = setInterval(tick, periodMs);
    return () => clearInterval(timer);
  },
  defer: (run) => void setImmediate(run),
};

/** A deterministic linear congruential generator. */
export function seededRandom(seed: number): Random {
  let state = seed >>> 0;
  const next = (): number => {
    state = (Math.imul(state, 1_664_525) + 1_013_904_223) >>> 0;
    return state / 2 ** 32;
  };
  return { nextInt: (limit) => Math.floor(next() * limit) };
}

export interface LogLine {
  readonly level: 'debug' | 'info' | 'warn' | 'error';
  readonly fields: Readonly<Record<string, unknown>>;
  readonly message: string;
}

export function recordingLogger(lines: LogLine[]): Logger {
  const recordAt = (level: LogLine['level']) => (fields: object, message: string) =>
    void lines.push({ level, fields: { ...fields }, message });
  return {
    debug: recordAt('debug'),
    info: recordAt('info'),
    warn: recordAt('warn'),
    error: recordAt('error'),
  };
}

export function createPortContext(
  options: {
    readonly limits?: Partial<Limits>;
    readonly clock?: Clock;
    readonly seed?: number;
    readonly lines?: LogLine[];
  } = {},
): OpenContext {
  return {
    group: 'test',
    self: 1,
    limits: { ...defaultLimits, ...options.limits },
    clock: options.clock ?? realClock,
    random: seededRandom(options.seed ?? 1),
    logger: recordingLogger(options.lines ?? []),
  };
}
