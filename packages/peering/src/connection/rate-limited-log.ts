/** Logs each kind of message at most once per ten seconds, and counts the suppressed repeats. */
import type { Logger } from '@rsl/core';

const intervalMs = 10_000;

export class RateLimitedLog {
  readonly #logger: Logger;
  readonly #nowMs: () => number;
  readonly #keysMax: number;
  readonly #recent = new Map<string, { untilMs: number; suppressed: number }>();

  /** `keysMax` limits the number of different kinds of message that are logged in ten seconds. */
  constructor(logger: Logger, nowMs: () => number, keysMax = 1_024) {
    this.#keysMax = keysMax;
    this.#logger = logger;
    this.#nowMs = nowMs;
  }

  /** If a message with `key` was logged recently, counts one more repeat and returns true. */
  suppressIfRepeated(key: string): boolean {
    const entry = this.#recent.get(key);
    if (entry === undefined || this.#nowMs() >= entry.untilMs) return false;
    entry.suppressed += 1;
    return true;
  }

  /** Logs `message` unless one with the same `key` (peer and kind of failure) was just logged. */
  writeLimited(level: 'info' | 'warn', key: string, fields: object, message: string): void {
    if (this.suppressIfRepeated(key)) return;
    const previous = this.#recent.get(key);
    // A peer can create any number of keys by varying its address or group name. Once the table
    // is full, drop messages: evicting live entries would defeat the rate limit.
    if (this.#recent.size >= this.#keysMax) this.#evictExpired();
    if (this.#recent.size >= this.#keysMax) return;
    this.#recent.set(key, { untilMs: this.#nowMs() + intervalMs, suppressed: 0 });
    this.#logger[level]({ ...fields, suppressed: previous?.suppressed ?? 0 }, message);
  }

  #evictExpired(): void {
    const nowMs = this.#nowMs();
    for (const [key, { untilMs }] of this.#recent) if (nowMs >= untilMs) this.#recent.delete(key);
  }

  /** `info` and `debug` are not rate-limited. */
  info(fields: object, message: string): void {
    this.#logger.info(fields, message);
  }

  debug(fields: object, message: string): void {
    this.#logger.debug(fields, message);
  }
}
