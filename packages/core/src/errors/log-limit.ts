/** Limits the rate of log lines that peers, clients or a faulty handler can cause at will. */

/** The settings of a `LogLimit`. */
export interface LogLimitOptions {
  /** Default: 10,000. */
  readonly intervalMs?: number | undefined;
  /** The lines of one key in one interval. Default: 1. */
  readonly linesMax?: number | undefined;
  /** The keys that may have lines in one interval. Default: 1,024. */
  readonly keysMax?: number | undefined;
}

interface Interval {
  readonly untilMs: number;
  lineCount: number;
  suppressedCount: number;
}

/** Each *key*, or kind of line, has its own limit, so that a flood of one does not hide another. */
export class LogLimit {
  readonly #intervalMs: number;
  readonly #linesMax: number;
  readonly #keysMax: number;
  /** Ordered by their ends. */
  readonly #intervals = new Map<unknown, Interval>();
  /** The suppressed lines of keys without an interval. The next line of any key reports them. */
  #suppressedCount = 0;

  constructor({ intervalMs = 10_000, keysMax = 1_024, linesMax = 1 }: LogLimitOptions = {}) {
    this.#intervalMs = intervalMs;
    this.#linesMax = linesMax;
    this.#keysMax = keysMax;
  }

  /** True if `key` has used up its lines. */
  isLimited(key: unknown, nowMs: number): boolean {
    const interval = this.#intervals.get(key);
    if (interval === undefined || nowMs >= interval.untilMs) return false;
    return interval.lineCount >= this.#linesMax;
  }

  /**
   * Counts a line. Returns undefined if the caller must suppress it, or else the number of
   * suppressed lines for it to report.
   */
  tryLog(key: unknown, nowMs: number): number | undefined {
    const interval = this.#intervalOf(key, nowMs);
    if (interval === undefined) this.#suppressedCount += 1;
    else if (interval.lineCount >= this.#linesMax) interval.suppressedCount += 1;
    else {
      const suppressedCount = interval.suppressedCount + this.#suppressedCount;
      interval.suppressedCount = this.#suppressedCount = 0;
      interval.lineCount += 1;
      return suppressedCount;
    }
    return undefined;
  }

  #intervalOf(key: unknown, nowMs: number): Interval | undefined {
    const intervals = this.#intervals;
    const previous = intervals.get(key);
    if (previous !== undefined && nowMs < previous.untilMs) return previous;
    intervals.delete(key);
    if (intervals.size >= this.#keysMax) {
      const [oldestKey, oldest] = intervals.entries().next().value as [unknown, Interval];
      // A peer can create any number of keys. Evicting a running interval would defeat the limit.
      if (nowMs < oldest.untilMs) return undefined;
      this.#suppressedCount += oldest.suppressedCount;
      intervals.delete(oldestKey);
    }
    const suppressedCount = previous?.suppressedCount ?? 0;
    const interval = { untilMs: nowMs + this.#intervalMs, lineCount: 0, suppressedCount };
    intervals.set(key, interval);
    return interval;
  }
}
