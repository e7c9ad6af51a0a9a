/**
 * Limits the large frames that are on their way to a client to what the network carries in a round
 * trip and a short delay. The kernel and the network would otherwise queue seconds of them, which
 * no small frame can overtake. Pings between the frames show how far the client has read.
 */

const windowBytesMin = 256 * 1024;
/** How long frames may queue in the network. */
const queueDelayMs = 100;
const pingsPerWindow = 4;

interface Ping {
  readonly number: number;
  readonly atMs: number;
  /** The bytes that were sent before the ping, and those of them that were unread at that time. */
  readonly offset: number;
  readonly inFlightBytes: number;
}

export class LargeFrameWindow {
  readonly #nowMs: () => number;
  readonly #sendPing: () => number;
  #pings: Ping[] = [];
  #windowBytes = windowBytesMin;
  #sentOffset = 0;
  #pingedOffset = 0;
  #readOffset = 0;
  #shortestRoundTripMs = Infinity;

  /** `sendPing` queues a ping after the frames so far, and returns its number. */
  constructor(nowMs: () => number, sendPing: () => number) {
    this.#nowMs = nowMs;
    this.#sendPing = sendPing;
    // Measure the round trip before any large frame lengthens it.
    this.#ping();
  }

  /** A frame of any size may be sent unless this is true. */
  get isFull(): boolean {
    return this.#sentOffset - this.#readOffset >= this.#windowBytes;
  }

  onSent(bytes: number): void {
    this.#sentOffset += bytes;
    if (pingsPerWindow * (this.#sentOffset - this.#pingedOffset) >= this.#windowBytes) this.#ping();
  }

  #ping(): void {
    const offset = (this.#pingedOffset = this.#sentOffset);
    const inFlightBytes = offset - this.#readOffset;
    this.#pings.push({ number: this.#sendPing(), atMs: this.#nowMs(), offset, inFlightBytes });
  }

  onPong(number: number): void {
    // A pong with the number 0 answers no ping. `| 0` compares the others modulo 2^32.
    const count = this.#pings.findLastIndex((ping) => ((number - ping.number) | 0) >= 0) + 1;
    if (number === 0 || count === 0) return;
    const { atMs, inFlightBytes, offset } = this.#pings.splice(0, count).at(-1) as Ping;
    const tookMs = Math.max(1, this.#nowMs() - atMs);
    this.#shortestRoundTripMs = Math.min(this.#shortestRoundTripMs, tookMs);
    this.#readOffset = offset;
    // At most double, because a slow network may pass a short burst at full speed.
    const factor = Math.min(2, (this.#shortestRoundTripMs + queueDelayMs) / tookMs);
    const bytes = (factor < 1 ? Math.min : Math.max)(this.#windowBytes, factor * inFlightBytes);
    this.#windowBytes = Math.max(windowBytesMin, bytes);
    // The window may have shrunk below the bytes that no ping follows.
    this.onSent(0);
  }

  /** Counts all frames as read. Call it while pongs cannot be received. */
  clear(): void {
    this.#pings = [];
    this.#readOffset = this.#pingedOffset = this.#sentOffset;
  }
}
