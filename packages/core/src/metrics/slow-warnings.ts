/** Logs rate-limited warnings about slow operations and large commands. */
import { LogLimit } from '../errors/log-limit.ts';
import type { SlowThresholds } from '../limits.ts';
import type { Clock } from '../ports/clock.ts';
import type { Logger } from '../ports/logger.ts';
import type { Counters } from './counters.ts';

/** A `turn` is one pass of the event loop on the protocol's thread. */
type SlowKind = 'append' | 'execute' | 'turn';

/** The minimum interval between warnings of the same kind. */
const warningIntervalMs = 1_000;

/** A command is large if its size is at least this fraction of the limit. */
const largeFraction = 0.8;
/** The minimum interval between size warnings. It is long because large commands may be normal. */
const sizeWarningIntervalMs = 60_000;

const counterOf = { append: 'slowAppends', execute: 'slowExecutes', turn: 'slowTurns' } as const;

const messageOf = {
  append: 'slow log append',
  execute: 'slow state machine; results are delayed, and so are votes unless isolation is "thread"',
  turn: 'a pass of the event loop was slow or started late; something is blocking the event loop',
} as const;

export class SlowWarnings {
  readonly #thresholds: SlowThresholds;
  readonly #clock: Clock;
  readonly #logger: Logger;
  readonly #counters: Counters;
  readonly #limit = new LogLimit({ intervalMs: warningIntervalMs });
  readonly #sizeLimit = new LogLimit({ intervalMs: sizeWarningIntervalMs });

  constructor(thresholds: SlowThresholds, clock: Clock, logger: Logger, counters: Counters) {
    this.#thresholds = thresholds;
    this.#clock = clock;
    this.#logger = logger;
    this.#counters = counters;
  }

  checkExecute(slot: number, ms: number): void {
    if (ms >= this.#thresholds.executeMs) this.#onSlow('execute', { slot, ms: Math.round(ms) });
  }

  checkAppend(ms: number, bytes: number): void {
    if (ms >= this.#thresholds.appendMs) this.#onSlow('append', { ms: Math.round(ms), bytes });
  }

  /** Warns about a slow append that is still pending, without incrementing `slowAppends`. */
  checkPendingAppend(ms: number): void {
    if (ms < this.#thresholds.appendMs) return;
    if (this.#limit.isLimited('append', this.#clock.nowMs())) return;
    this.#warn('append', { ms: Math.round(ms), outstanding: true });
  }

  checkTurn(delayMs: number, tookMs: number): void {
    if (delayMs + tookMs < this.#thresholds.turnMs) return;
    this.#onSlow('turn', { delayMs: Math.round(delayMs), tookMs: Math.round(tookMs) });
  }

  checkCommandSize(bytes: number, bytesMax: number): void {
    if (bytes < largeFraction * bytesMax) return;
    this.#counters.increment('largeCommands');
    if (this.#sizeLimit.tryLog('command', this.#clock.nowMs()) === undefined) return;
    const message = 'a command is close to its size limit; split it, or raise commandBytesMax';
    this.#logger.warn({ large: 'command', bytes, bytesMax }, message);
  }

  #onSlow(kind: SlowKind, fields: object): void {
    this.#counters.increment(counterOf[kind]);
    this.#warn(kind, fields);
  }

  #warn(kind: SlowKind, fields: object): void {
    const suppressed = this.#limit.tryLog(kind, this.#clock.nowMs());
    if (suppressed === undefined) this.#counters.increment('slowWarningsSuppressed');
    else this.#logger.warn({ slow: kind, ...fields, suppressed }, messageOf[kind]);
  }
}
