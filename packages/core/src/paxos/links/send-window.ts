/**
 * Limits the bytes that were sent to one peer and are not yet acknowledged. The limit follows the
 * measured rate: it covers a round trip, plus a short queue. Acknowledgments are cumulative.
 */
import { ensures } from '@rsl/contracts';

const windowBytesMin = 64 * 1024;
const initialWindowBytes = 1024 * 1024;
/** How long messages may queue. It is long enough to hide a pause of the disk or the event loop. */
const queueMs = 200;
/** This many messages may be in flight whatever the rate, so that the link never runs idle. */
const messagesMin = 2;
/** At least the size of the headers that a message takes up in a send queue. */
const headerBytes = 128;
const resendMsMax = 2_000;

/** The messages in flight to one peer, limited by the measured rate of its link. */
export class SendWindow {
  readonly #bytesMax: number;
  /** The sizes of the unacknowledged messages, oldest first. */
  readonly #sizes: number[] = [];
  #bytes = 0;
  #windowBytes = initialWindowBytes;
  /** One message at a time is timed. This is its position in `#sizes` plus 1, or 0 for none. */
  #timedCount = 0;
  #timedAtMs = 0;
  /** The bytes in flight when the timed message was sent, including that message. */
  #timedBytes = 0;
  #isTimedUnqueued = false;
  #resentAtMs = -Infinity;
  /** The round trip of a message that does not queue. */
  #baseRoundTripMs = Infinity;
  #lastRoundTripMs = 0;
  /** The lower of the last two measurements, because one may include a loss. */
  #roundTripMs = 0;

  /** More than `bytesMax` is in flight only if it is a single message. */
  constructor(bytesMax: number) {
    this.#bytesMax = bytesMax;
  }

  /** Whether a message of this size may be sent now. An empty window has room for any message. */
  hasRoomFor(bytes: number): boolean {
    const count = this.#sizes.length;
    if (count === 0) return true;
    const total = this.#bytes + bytes + headerBytes;
    return total <= this.#bytesMax && (count < messagesMin || total <= this.#windowBytes);
  }

  /** Call for the first transmission of a message only. */
  add(bytes: number, nowMs: number): void {
    const count = this.#sizes.push(bytes + headerBytes);
    this.#bytes += bytes + headerBytes;
    if (this.#timedCount > 0) return;
    this.#timedCount = count;
    this.#timedAtMs = nowMs;
    this.#timedBytes = this.#bytes;
    this.#isTimedUnqueued = count <= messagesMin || this.#bytes <= windowBytesMin;
  }

  /** Removes the oldest `count` messages, or all if there are fewer. */
  acknowledge(count: number, nowMs: number): void {
    for (let i = Math.min(count, this.#sizes.length); i > 0; i -= 1)
      this.#bytes -= this.#sizes.shift() ?? 0;
    if (this.#timedCount === 0) return;
    this.#timedCount = Math.max(0, this.#timedCount - count);
    if (this.#timedCount === 0) this.#onRoundTrip(Math.max(1, nowMs - this.#timedAtMs), nowMs);
  }

  /** The wait for a timeout is not part of a round trip, or each loss would lengthen the next. */
  onResend(nowMs: number): void {
    this.#resentAtMs = nowMs;
  }

  /** The wait before a resend: two round trips or `msMin`, doubled for each earlier resend. */
  resendTimeoutMs(msMin: number, resendCount: number): number {
    const firstMs = Math.max(msMin, Math.min(resendMsMax, 2 * this.#roundTripMs));
    if (resendCount === 0) return firstMs;
    const timeoutMs = Math.min(resendMsMax, firstMs * 2 ** Math.min(resendCount, 16));
    ensures(() => timeoutMs <= resendMsMax, 'progress-4 the backoff is bounded (L6)');
    return timeoutMs;
  }

  #onRoundTrip(ms: number, nowMs: number): void {
    const sinceLastSendMs = Math.min(ms, nowMs - this.#resentAtMs);
    this.#roundTripMs = Math.min(sinceLastSendMs, this.#lastRoundTripMs);
    this.#lastRoundTripMs = sinceLastSendMs;
    // The base must be able to rise, or a route that became longer would look like a queue.
    if (this.#isTimedUnqueued || ms < this.#baseRoundTripMs) this.#baseRoundTripMs = ms;
    const targetMs = this.#baseRoundTripMs + queueMs;
    const allowedBytes = (this.#timedBytes / ms) * targetMs;
    // A prompt answer to a few bytes says nothing against a larger window.
    const floorBytes = ms > targetMs ? windowBytesMin : this.#windowBytes;
    this.#windowBytes = Math.max(floorBytes, allowedBytes);
  }
}
