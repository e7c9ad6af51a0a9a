/** Coalesces the writes of all connections into one callback per event loop iteration. */
import type { Clock } from '@rsl/core';

export interface Flushable {
  flush(): void;
}

/** Limits consecutive uses of `deferEarly`, so that a busy sender cannot starve the event loop. */
const earlyFlushesMax = 64;

export class Flusher {
  readonly #clock: Clock;
  readonly #deferEarly: Clock['defer'] | undefined;
  #pending: Flushable[] = [];
  #earlyFlushes = 0;

  /** `deferEarly`, such as `process.nextTick`, runs a flush sooner than `clock.defer` would. */
  constructor(clock: Clock, deferEarly?: Clock['defer']) {
    this.#clock = clock;
    this.#deferEarly = deferEarly;
  }

  add(connection: Flushable): void {
    this.#pending.push(connection);
    if (this.#pending.length > 1) return;
    const deferEarly = this.#earlyFlushes < earlyFlushesMax ? this.#deferEarly : undefined;
    this.#earlyFlushes = deferEarly === undefined ? 0 : this.#earlyFlushes + 1;
    if (deferEarly === undefined) this.#clock.defer(this.flush);
    else deferEarly(this.flush);
  }

  readonly flush = (): void => {
    const connections = this.#pending;
    this.#pending = [];
    for (const connection of connections) connection.flush();
  };
}
