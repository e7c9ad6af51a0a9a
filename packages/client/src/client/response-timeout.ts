/**
 * Decides when a client gives up on an unresponsive replica and tries another. Switching resends
 * all pending commands, so the timeout is extended while large commands may still be in transit on
 * a slow network, while the round trip is long, and if the replica lets queries run for long.
 */
import { defaultQueryTimeoutMs } from '@rsl/machine/internal';
import { type ClientTimings, defaultClientTimings } from './client-options.ts';

/** The lowest bandwidth that the timeout allows for: about 0.5 Mbit/s, or 16 s per MiB. */
const bytesPerMsMin = 64;

/** A forwarded command takes three round trips: to the replica, the leader, and a quorum. */
const roundTripsPerResponseMax = 4;

const notWaiting = Infinity;

export class ResponseTimeout {
  readonly #timings: ClientTimings;
  #waitingSinceMs = notWaiting;
  /** The length of the current wait, as of the last tick. */
  #waitedMs = 0;
  #timeoutMs: number;
  /** The timeout that the recent responses call for. */
  #measuredMs = 0;
  /**
   * The time allowed for transferring the largest frame of commands. It applies until all commands
   * up to `#lastLargeSequence` have finished.
   */
  #transferMs = 0;
  #lastLargeSequence = 0;
  #previousPartialBytes = 0;
  /** True if no response was awaited at a tick since the last response. */
  #wasIdle = false;
  /** The shortest round trip to the connected replica so far. */
  #roundTripMs = 0;
  /** How long the connected replica may be silent because of one query or schema. */
  #queryMs = 0;

  constructor(timings: ClientTimings) {
    this.#timings = timings;
    this.#timeoutMs = timings.responseTimeoutMsMin;
  }

  onConnected(roundTripMs: number, queryTimeoutMs = 0): void {
    // The shortest timeout already allows for the default.
    const extraMs = queryTimeoutMs - defaultQueryTimeoutMs;
    const { responseTimeoutMsMin } = this.#timings;
    const shortestMs = Math.max(responseTimeoutMsMin, defaultClientTimings.responseTimeoutMsMin);
    this.#queryMs = extraMs > 0 ? shortestMs + extraMs : 0;
    this.#roundTripMs = roundTripMs;
    this.#wasIdle = false;
  }

  /** Sets the timeout to twice the time that this response took, within the configured range. */
  onResponse(): void {
    // Only the first response after an idle time shows a round trip. Later ones overlap with it.
    const isFirst = this.#wasIdle;
    if (isFirst) this.#roundTripMs = Math.min(this.#roundTripMs, this.#waitedMs);
    this.#wasIdle = false;
    // Several responses may arrive between two ticks. Only the first one ends the wait.
    const wasWaitingAtLastTick = this.#waitedMs !== 0;
    const hasWaitAlreadyEnded = wasWaitingAtLastTick && this.#waitingSinceMs === notWaiting;
    if (!hasWaitAlreadyEnded) {
      const { responseTimeoutMsMax, responseTimeoutMsMin } = this.#timings;
      // A later response may have waited for longer than it seems, so it shortens only gradually.
      const floorMs = isFirst ? 0 : this.#measuredMs - Math.max(1, this.#waitedMs);
      this.#measuredMs = Math.min(responseTimeoutMsMax, Math.max(2 * this.#waitedMs, floorMs));
      this.#timeoutMs = Math.max(responseTimeoutMsMin, this.#measuredMs);
    }
    this.#waitingSinceMs = notWaiting;
  }

  restartWait(): void {
    this.#waitingSinceMs = notWaiting;
  }

  /**
   * Extends the timeout if a frame of commands is large. The extension lasts until all commands up
   * to `lastSequence` have finished.
   */
  onCommandsSent(bytes: number, lastSequence: number): void {
    const transferMs = bytes / bytesPerMsMin;
    if (transferMs <= this.#timings.responseTimeoutMsMin) return;
    this.#transferMs = Math.max(this.#transferMs, transferMs);
    this.#lastLargeSequence = Math.max(this.#lastLargeSequence, lastSequence);
  }

  /**
   * Restarts the wait while a response is still arriving. Call on every tick. All commands up to
   * `doneThrough` have finished, and `partialBytes` of an incomplete response have been received.
   */
  onProgress(doneThrough: number, partialBytes: number): void {
    if (doneThrough >= this.#lastLargeSequence) this.#transferMs = 0;
    if (partialBytes > this.#previousPartialBytes) this.restartWait();
    this.#previousPartialBytes = partialBytes;
  }

  /** Call on every tick. Returns true, and doubles the timeout, if a response is overdue. */
  checkExpired(isAwaitingResponse: boolean, nowMs: number): boolean {
    this.#waitingSinceMs = isAwaitingResponse ? Math.min(this.#waitingSinceMs, nowMs) : notWaiting;
    this.#waitedMs = Math.max(0, nowMs - this.#waitingSinceMs);
    this.#wasIdle ||= !isAwaitingResponse;
    const { responseTimeoutMsMax } = this.#timings;
    const networkMs = Math.min(responseTimeoutMsMax, roundTripsPerResponseMax * this.#roundTripMs);
    const timeoutMs = Math.max(this.#timeoutMs, this.#transferMs, this.#queryMs, networkMs);
    if (this.#waitedMs < timeoutMs) return false;
    this.#waitingSinceMs = notWaiting;
    this.#waitedMs = 0;
    this.#timeoutMs = Math.min(responseTimeoutMsMax, 2 * this.#timeoutMs);
    return true;
  }
}
