/**
 * The caller's side of watches, on a node, in a remote client and in `testMachine` alike. A
 * *watcher* is the iterator that one caller reads. It holds only the newest result, so a slow
 * consumer costs no memory.
 */
import { type CallOptions, type Clock, InvalidOptionError } from '@rsl/core';
import { AbortListeners, callOptionNames } from '@rsl/core/internal';
import { abortedError, checkInteger, checkOptionNames, StreamEndPacer } from '@rsl/core/protocol';
import { RunningClock } from '@rsl/scheduling';
import type { Watch } from './definition.ts';

/** Receives the results of one watched query. Neither method may throw. */
export interface Subscriber {
  /** The bytes may be kept, but not changed. They may equal the previous result. */
  onResult(result: Uint8Array): void;
  /** Ends the subscription. */
  onError(error: unknown): void;
}

export interface WatchersOptions {
  /** Subscribes to an encoded query, and returns a function that cancels. Throws at a limit. */
  readonly subscribe: (query: Uint8Array, subscriber: Subscriber) => () => void;
  /** Returns bytes that nobody else changes. */
  readonly encodeQuery: (query: unknown) => Uint8Array;
  readonly decodeResult: (result: Uint8Array) => unknown;
  /** Absent if the results need no confirmation by a quorum. Watchers then never time out. */
  readonly confirmation?: Confirmation;
  readonly clock: Clock;
}

interface Confirmation {
  /** How often `onConfirmed` is normally called. */
  readonly intervalMs: number;
  /** Smaller results may be confirmed ahead of the others. */
  readonly largeResultBytes?: number;
  /** Returns the error for watchers whose results have gone unconfirmed for too long. */
  readonly timeoutError: () => Error;
}

const defaultTimeoutMs = 10_000;
const tickMs = 100;
/**
 * A longer gap between ticks means that this process was blocked, and does not count as waiting.
 */
const tickGapMsMax = 1_000;
const done = { done: true, value: undefined } as const;

/** Opens watchers, and ends them on an abort, a timeout, or when their node or client closes. */
export class Watchers {
  readonly #options: WatchersOptions;
  readonly #pacer: StreamEndPacer;
  /** The subscribed watchers, with the running time at which each one started. */
  readonly #active = new Map<Watcher, number>();
  readonly #aborts = new AbortListeners<Watcher>((watcher, error) => watcher.abandon({ error }));
  readonly #runningClock = new RunningClock(tickGapMsMax);
  #confirmedAtMs = -Infinity;
  #smallConfirmedAtMs = -Infinity;
  #stopTicks: (() => void) | undefined;
  #closed: Ending | undefined;

  constructor(options: WatchersOptions) {
    this.#options = options;
    this.#pacer = new StreamEndPacer(options.clock);
  }

  /** Never throws. The watch subscribes, or fails, when its first result is requested. */
  open(query: unknown, options: CallOptions = {}): Watch<unknown> {
    const watcher = new Watcher({
      decodeResult: this.#options.decodeResult,
      pause: () => this.#pacer.pause(this.#closed !== undefined),
    });
    try {
      checkOptionNames(options, callOptionNames);
      const { signal, timeoutMs = defaultTimeoutMs } = options;
      checkInteger('timeoutMs', timeoutMs, 1, 2 ** 31 - 1);
      if (signal !== undefined && typeof signal?.addEventListener !== 'function')
        throw new InvalidOptionError('signal', 'expected an AbortSignal');
      const bytes = this.#options.encodeQuery(query);
      watcher.timeoutMs = timeoutMs;
      watcher.start = () => this.#start(watcher, bytes, signal);
    } catch (error) {
      watcher.onError(error);
    }
    return watcher;
  }

  /** A quorum has shown that the results so far were current `ageMs` ago, or less if small. */
  onConfirmed(ageMs: number, smallAgeMs = ageMs): void {
    const runningMs = this.#runningMs();
    this.#confirmedAtMs = Math.max(this.#confirmedAtMs, runningMs - ageMs);
    this.#smallConfirmedAtMs = Math.max(this.#smallConfirmedAtMs, runningMs - smallAgeMs);
  }

  #runningMs(): number {
    return this.#runningClock.read(this.#options.clock.nowMs());
  }

  /** Ends all present and future watchers: with `failure`, or else without an error. */
  close(failure?: Error): void {
    this.#closed ??= failure === undefined ? {} : { error: failure };
    for (const watcher of this.#active.keys()) watcher.end(this.#closed);
  }

  #start(watcher: Watcher, query: Uint8Array, signal: AbortSignal | undefined): void {
    if (signal?.aborted === true) return watcher.onError(abortedError(signal.reason));
    if (this.#closed !== undefined) return watcher.end(this.#closed);
    const cancel = this.#options.subscribe(query, watcher);
    this.#active.set(watcher, this.#runningMs());
    this.#aborts.add(watcher, signal);
    const { clock, confirmation } = this.#options;
    if (confirmation !== undefined)
      this.#stopTicks ??= clock.everyMs(tickMs, () => this.#expire(confirmation));
    watcher.stop = () => {
      cancel();
      this.#forget(watcher, signal);
    };
  }

  #forget(watcher: Watcher, signal: AbortSignal | undefined): void {
    this.#active.delete(watcher);
    this.#aborts.delete(watcher, signal);
    if (this.#active.size > 0) return;
    this.#stopTicks?.();
    this.#stopTicks = undefined;
    this.#confirmedAtMs = this.#smallConfirmedAtMs = -Infinity;
  }

  #expire({ intervalMs, largeResultBytes = 0, timeoutError }: Confirmation): void {
    // A watcher's timeout starts after two intervals. A result that keeps changing can be that old,
    // because it counts as current only from the confirmation before its last evaluation.
    const graceMs = 2 * intervalMs;
    const runningMs = this.#runningMs();
    if (runningMs <= this.#confirmedAtMs + graceMs) return;
    let error: Error | undefined;
    for (const [watcher, startedAtMs] of this.#active) {
      const isSmall = watcher.resultBytes < largeResultBytes;
      const overdueAtMs = (isSmall ? this.#smallConfirmedAtMs : this.#confirmedAtMs) + graceMs;
      if (runningMs < Math.max(startedAtMs, overdueAtMs) + watcher.timeoutMs) continue;
      watcher.onError((error ??= timeoutError()));
    }
  }
}

/** How a watcher ends. It throws `error` if that property exists. */
interface Ending {
  readonly error?: unknown;
}

interface WatcherOptions extends Pick<WatchersOptions, 'decodeResult'> {
  readonly pause: () => Promise<void>;
}

/** Not an async generator, whose `return` would have to wait for the next change. */
class Watcher implements Watch<unknown>, Subscriber {
  readonly #options: WatcherOptions;
  timeoutMs = defaultTimeoutMs;
  /** The size of the last result, once there is one. */
  resultBytes = Infinity;
  start: (() => void) | undefined;
  stop: (() => void) | undefined;
  /** The newest result, if it differs from the one that was yielded last. */
  #newest: Uint8Array | undefined;
  #yielded: Uint8Array | undefined;
  #ending: Ending | undefined;
  /** The calls of `next` that are waiting for a result. */
  readonly #waiting: (() => void)[] = [];

  constructor(options: WatcherOptions) {
    this.#options = options;
  }

  [Symbol.asyncIterator](): this {
    return this;
  }

  async next(): Promise<IteratorResult<unknown, undefined>> {
    try {
      const { start } = this;
      this.start = undefined;
      start?.();
      while (this.#newest === undefined && this.#ending === undefined)
        await new Promise<void>((resolve) => void this.#waiting.push(resolve));
      if (this.#newest !== undefined) {
        this.#yielded = this.#newest;
        this.#newest = undefined;
        return { done: false, value: this.#options.decodeResult(this.#yielded) };
      }
    } catch (error) {
      this.abandon({ error });
    }
    const ending = this.#ending ?? {};
    this.#ending = {};
    await this.#options.pause();
    if ('error' in ending) throw ending.error;
    return done;
  }

  async return(): Promise<IteratorResult<unknown, undefined>> {
    this.abandon({});
    return done;
  }

  onResult(result: Uint8Array): void {
    if (this.#ending !== undefined) return;
    this.resultBytes = result.length;
    const isUnchanged = this.#yielded !== undefined && Buffer.compare(result, this.#yielded) === 0;
    this.#newest = isUnchanged ? undefined : result;
    if (!isUnchanged) this.#waiting.shift()?.();
  }

  onError(error: unknown): void {
    this.end({ error });
  }

  /** Ends the watcher once it has yielded its newest result. */
  end(ending: Ending): void {
    this.#ending ??= ending;
    const { stop } = this;
    this.start = this.stop = undefined;
    stop?.();
    for (const resume of this.#waiting.splice(0)) resume();
  }

  /** Ends the watcher without yielding another result. */
  abandon(ending: Ending): void {
    this.#newest = this.#yielded = undefined;
    this.#ending = ending;
    this.end(ending);
  }
}
