/**
 * Limits the bytes that were sent to one peer and are not yet acknowledged. The limit is the
 * measured throughput × (round-trip time + a short queuing delay). Acknowledgments are cumulative.
 *
 * IDs such as (L6) refer to rules in docs/internals/protocol.md.
 */
import { ensures } from '@rsl/contracts';

const windowBytesMin = 64 * 1024;
const initialWindowBytes = 1024 * 1024;
/** The target queuing delay. It keeps the link busy during a pause of the disk or event loop. */
const queueDelayMs = 200;
/** This many messages may be in flight whatever the rate, so that the link never runs idle. */
const messagesMin = 2;
/** An upper bound on the header bytes that each message adds to a send queue. */
const headerBytes = 128;
const resendMsMax = 2_000;

/** The messages in flight to one peer, limited by the measured rate of its link. */
export class SendWindow {
  readonly #bytesMax: number;
  /** The sizes of the unacknowledged messages, oldest first. */
  readonly #sizes: number[] = [];
  #bytes = 0;
  #windowBytes = initialWindowBytes;
  /** The 1-based position in `#sizes` of the one message that is being timed, or 0 for none. */
  #timedPosition = 0;
  #timedAtMs = 0;
  /** The bytes in flight when the timed message was sent, including that message. */
  #timedBytes = 0;
  #wasTimedUnderLowLoad = false;
  #resentAtMs = -Infinity;
  /** The round-trip time without any queuing delay. */
  #baseRoundTripMs = Infinity;
  #lastRoundTripMs = 0;
  /** The lower of the last two round-trip times, because a lost message may inflate one of them. */
  #roundTripMs = 0;

  /** `bytesMax` caps the bytes in flight. A larger message can still be sent, but only alone. */
  constructor(bytesMax: number) {
    this.#bytesMax = bytesMax;
  }

  get roundTripMs(): number {
    return this.#lastRoundTripMs;
  }

  /** Whether a message of this size may be sent now. An empty window has room for any message. */
  hasRoomFor(bytes: number): boolean {
    const count = this.#sizes.length;
    if (count === 0) return true;
    const total = this.#bytes + bytes + headerBytes;
    return total <= this.#bytesMax && (count < messagesMin || total <= this.#windowBytes);
  }

  /** Records a message as in flight. Do not call it again when the message is resent. */
  add(bytes: number, nowMs: number): void {
    const count = this.#sizes.push(bytes + headerBytes);
    this.#bytes += bytes + headerBytes;
    if (this.#timedPosition > 0) return;
    this.#timedPosition = count;
    this.#timedAtMs = nowMs;
    this.#timedBytes = this.#bytes;
    this.#wasTimedUnderLowLoad = count <= messagesMin || this.#bytes <= windowBytesMin;
  }

  /** Removes the oldest `count` messages, or all if there are fewer. */
  acknowledge(count: number, nowMs: number): void {
    for (let i = Math.min(count, this.#sizes.length); i > 0; i -= 1)
      this.#bytes -= this.#sizes.shift() ?? 0;
    if (this.#timedPosition === 0) return;
    this.#timedPosition = Math.max(0, this.#timedPosition - count);
    if (this.#timedPosition === 0) this.#onRoundTrip(Math.max(1, nowMs - this.#timedAtMs), nowMs);
  }

  /**
   * Records a resend, so that the round trip is timed from the resend rather than from the first
   * send. Otherwise each lost message would lengthen the next resend timeout.
   */
  onResend(nowMs: number): void {
    this.#resentAtMs = nowMs;
  }

  /**
   * Returns the wait before a resend. It starts at two round trips, but at least `msMin`, and
   * doubles with each resend, up to `resendMsMax`.
   */
  resendTimeoutMs(msMin: number, resendCount: number): number {
    const firstMs = Math.max(msMin, Math.min(resendMsMax, 2 * this.#roundTripMs));
    if (resendCount === 0) return firstMs;
    const timeoutMs = Math.min(resendMsMax, firstMs * 2 ** Math.min(resendCount, 16));
    ensures(() => timeoutMs <= resendMsMax, 'progress-4: the backoff is bounded (L6)');
    return timeoutMs;
  }

  #onRoundTrip(ms: number, nowMs: number): void {
    const sinceLastSendMs = Math.min(ms, nowMs - this.#resentAtMs);
    this.#roundTripMs = Math.min(sinceLastSendMs, this.#lastRoundTripMs);
    this.#lastRoundTripMs = sinceLastSendMs;
    // Under low load there is little queuing, so the sample replaces the base even if it is higher,
    // as after a change to a slower route. Any other sample can only lower the base.
    if (this.#wasTimedUnderLowLoad || ms < this.#baseRoundTripMs) this.#baseRoundTripMs = ms;
    const targetMs = this.#baseRoundTripMs + queueDelayMs;
    const allowedBytes = (this.#timedBytes / ms) * targetMs;
    // Shrink the window only after a slow round trip. After a fast one, a low `allowedBytes` only
    // means that little was being sent.
    const floorBytes = ms > targetMs ? windowBytesMin : this.#windowBytes;
    this.#windowBytes = Math.max(floorBytes, allowedBytes);
  }
}
