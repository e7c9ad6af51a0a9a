/** The logger of a transport, which logs each kind of problem at most once per ten seconds. */
import type { Clock, Logger } from '@rsl/core';
import { LogLimit } from '@rsl/core/protocol';

export class TransportLog {
  readonly #logger: Logger;
  readonly #clock: Pick<Clock, 'nowMs'>;
  readonly #limit: LogLimit;

  /** `keysMax` limits the number of different kinds of message that are logged in ten seconds. */
  constructor(logger: Logger, clock: Pick<Clock, 'nowMs'>, keysMax?: number) {
    this.#logger = logger;
    this.#clock = clock;
    this.#limit = new LogLimit({ keysMax });
  }

  /** If a message with `key` was logged recently, counts one more repeat and returns true. */
  suppressIfRepeated(key: string): boolean {
    const nowMs = this.#clock.nowMs();
    return this.#limit.isLimited(key, nowMs) && this.#limit.tryLog(key, nowMs) === undefined;
  }

  /** Logs `message` unless one with the same `key` (peer and kind of failure) was just logged. */
  writeLimited(level: 'info' | 'warn', key: string, fields: object, message: string): void {
    const suppressed = this.#limit.tryLog(key, this.#clock.nowMs());
    if (suppressed !== undefined) this.#logger[level]({ ...fields, suppressed }, message);
  }

  /** `info` and `debug` are not rate-limited. */
  info(fields: object, message: string): void {
    this.#logger.info(fields, message);
  }

  debug(fields: object, message: string): void {
    this.#logger.debug(fields, message);
  }
}
