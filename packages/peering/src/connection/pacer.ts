/**
 * Flow control for the *bulk lane*, the connection that carries large messages between two
 * processes. It limits the bytes in flight to a window, pausing mid-message if necessary. The
 * kernel would otherwise fill the network's queues, which can hold seconds of data, and delay
 * heartbeats.
 *
 * Several times per window, the sender announces a byte offset of the bulk lane in a `mark`
 * message. The receiver answers with `reached` once it has read that far. Both messages travel on
 * the processes' other connection, the *votes lane*. The window grows with the throughput, so a
 * fast network needs few marks. A receiver whose event loop was blocked first reports for how long,
 * in a `stalled` message, so that the sender does not mistake that delay for a slow network.
 */
import type { Chunk } from './chunk-queue.ts';

const KiB = 1024;
const MiB = 1024 * KiB;
const windowBytesMin = 16 * KiB;
const initialWindowBytes = 32 * KiB;
/** Offsets wrap around at 2^32, so the window must be much smaller for them to be comparable. */
const windowBytesMax = 256 * MiB;
/** How long bytes may queue in the network. */
const queueDelayMs = 50;
/**
 * If several marks are answered at once, the sender assumes that one of the processes was busy.
 * This does not apply to windows below this size, where one TCP segment or TLS record can span
 * several marks.
 */
const largeWindowBytes = 128 * KiB;
/**
 * After this long at the minimum window, assume that round trips are slow because the network route
 * has changed, not because of queueing.
 */
const routeChangeMs = 10_000;
const marksPerWindow = 4;
/**
 * The maximum distance between marks. Each answer releases that many bytes in one burst, which must
 * be small enough not to queue for long.
 */
const markSpacingBytesMax = 2 * MiB;
/**
 * How many of the peer's unanswered marks are kept. Dropping older marks is harmless, because an
 * answer also acknowledges all earlier marks.
 */
const peerMarksMax = 64;

interface Mark {
  readonly offset: number;
  readonly atMs: number;
  /** The unacknowledged bytes up to `offset` when the mark was sent. */
  readonly inFlightBytes: number;
}

export interface PacerPorts {
  nowMs(): number;
  /** Writes to the bulk lane's socket. */
  write(chunks: readonly Pick<Chunk, 'bytes'>[], done?: () => void): void;
  /** Sends a message on the votes lane. */
  sendFlowControl(type: 'mark' | 'reached', offset: number): void;
}

export class Pacer {
  readonly #ports: PacerPorts;
  #windowBytes = initialWindowBytes;
  #sentOffset = 0;
  #markedOffset = 0;
  #reachedOffset = 0;
  #reachedAtMs = -Infinity;
  /** How much of the next answer's delay may be due to the peer's event loop. */
  #peerStalledMs = 0;
  readonly #marks: Mark[] = [];
  /** The part of a write that did not fit in the window. */
  #held: { readonly parts: Uint8Array[]; readonly done: () => void } | undefined;
  /** The estimated round-trip time without any queueing delay. */
  #baseRoundTripMs = Infinity;
  #minWindowSinceMs = Infinity;
  /** The start of the current period for measuring throughput. A period lasts `queueDelayMs`. */
  #periodStartMs = -Infinity;
  #periodStartOffset = 0;
  #receivedOffset = 0;
  readonly #peerMarks: number[] = [];

  constructor(ports: PacerPorts) {
    this.#ports = ports;
  }

  /** True while a write waits for room in the window. No other write may start meanwhile. */
  get isWaitingForWindow(): boolean {
    return this.#held !== undefined;
  }

  write(chunks: readonly Pick<Chunk, 'bytes'>[], bytes: number, done: () => void): void {
    if (bytes > this.#roomBytes()) {
      this.#held = { parts: chunks.map((chunk) => chunk.bytes), done };
      return this.#release(this.#roomBytes());
    }
    this.#sentOffset += bytes;
    this.#ports.write(chunks, done);
    this.#sendMarks();
  }

  /** Writes all held data regardless of the window. Called when the connection is closing. */
  flushIgnoringWindow(): void {
    this.#release(/* bytesMax */ Infinity);
  }

  /** Counts bytes read from the bulk lane, and answers the latest mark that has been reached. */
  onReceived(bytes: number): void {
    this.#receivedOffset += bytes;
    const marks = this.#peerMarks;
    let reached: number | undefined;
    // `| 0` compares the offsets modulo 2^32.
    while (marks.length > 0 && ((this.#receivedOffset - (marks[0] ?? 0)) | 0) >= 0)
      reached = marks.shift();
    if (reached !== undefined) this.#ports.sendFlowControl('reached', reached);
  }

  onMark(offset: number): void {
    if (this.#peerMarks.push(offset) > peerMarksMax) this.#peerMarks.shift();
    this.onReceived(/* bytes */ 0);
  }

  onPeerStalled(stalledMs: number): void {
    this.#peerStalledMs = stalledMs;
  }

  /** Handles the peer's answer to a mark. Returns false if no pending mark has this offset. */
  onReached(offset: number): boolean {
    const index = this.#marks.findIndex((mark) => mark.offset >>> 0 === offset);
    const mark = this.#marks[index];
    if (mark === undefined) return false;
    this.#marks.splice(0, index + 1);
    const nowMs = this.#ports.nowMs();
    const isAnsweredTogether = index > 0 || nowMs - this.#reachedAtMs < 1;
    const wasProcessBusy = isAnsweredTogether && this.#windowBytes >= largeWindowBytes;
    this.#resizeWindow(mark, wasProcessBusy, nowMs);
    this.#reachedOffset = mark.offset;
    this.#reachedAtMs = nowMs;
    this.#peerStalledMs = 0;
    this.#release(this.#roomBytes());
    return true;
  }

  #roomBytes(): number {
    return Math.max(0, this.#reachedOffset + this.#windowBytes - this.#sentOffset);
  }

  /** Adjusts the window according to the round-trip time of `mark`. */
  #resizeWindow(mark: Mark, wasProcessBusy: boolean, nowMs: number): void {
    const measuredMs = Math.max(1, nowMs - mark.atMs);
    this.#updateBaseRoundTrip(measuredMs, nowMs);
    const roundTripMs = Math.max(this.#baseRoundTripMs, measuredMs - this.#peerStalledMs);
    // The slack is negative if the mark's bytes queued for too long.
    const slackMs = this.#baseRoundTripMs + queueDelayMs - roundTripMs;
    // Let the window grow quickly even if round trips are long. With 50 ms of slack and a 500 ms
    // round trip, it grows by 50% (50/100) per round trip instead of 10% (50/500).
    const divisorMs = slackMs > 0 ? Math.min(roundTripMs, 2 * queueDelayMs) : roundTripMs;
    // At most double the window per round trip, because a slow network may pass a short burst at
    // full speed.
    const factor = Math.min(2, 1 + slackMs / divisorMs);
    if (nowMs - this.#periodStartMs >= queueDelayMs) {
      this.#periodStartMs = nowMs;
      this.#periodStartOffset = mark.offset;
    }
    // If a busy process delayed the answer, the network is not to blame, so grow the window anyway.
    const allowedBytes = mark.inFlightBytes * (wasProcessBusy ? Math.max(1.25, factor) : factor);
    const bytesAckedInPeriod = mark.offset - this.#periodStartOffset;
    const bytes =
      factor < 1 && !wasProcessBusy
        ? Math.min(this.#windowBytes, allowedBytes)
        : Math.max(this.#windowBytes, allowedBytes, bytesAckedInPeriod);
    this.#windowBytes = Math.floor(Math.min(windowBytesMax, Math.max(windowBytesMin, bytes)));
  }

  #updateBaseRoundTrip(roundTripMs: number, nowMs: number): void {
    this.#baseRoundTripMs = Math.min(this.#baseRoundTripMs, roundTripMs);
    const isSmallest = this.#windowBytes === windowBytesMin;
    this.#minWindowSinceMs = isSmallest ? Math.min(this.#minWindowSinceMs, nowMs) : Infinity;
    if (nowMs - this.#minWindowSinceMs < routeChangeMs) return;
    // Raise the estimate only enough for the window to grow again: to 160 ms if round trips take
    // 200 ms. Part of the 200 ms may still be queueing, caused by other connections.
    this.#baseRoundTripMs = Math.max(this.#baseRoundTripMs, roundTripMs - 0.8 * queueDelayMs);
    this.#minWindowSinceMs = Infinity;
  }

  #release(bytesMax: number): void {
    const held = this.#held;
    if (held !== undefined && bytesMax > 0) {
      const chunks: Pick<Chunk, 'bytes'>[] = [];
      for (let roomBytes = bytesMax; roomBytes > 0 && held.parts.length > 0;) {
        const part = held.parts.shift() as Uint8Array;
        if (part.length > roomBytes) held.parts.unshift(part.subarray(roomBytes));
        const bytes = part.length > roomBytes ? part.subarray(0, roomBytes) : part;
        chunks.push({ bytes });
        roomBytes -= bytes.length;
        this.#sentOffset += bytes.length;
      }
      if (held.parts.length === 0) this.#held = undefined;
      this.#ports.write(chunks, held.parts.length === 0 ? held.done : undefined);
    }
    const isClosing = bytesMax === Infinity;
    // Send marks even if nothing was written. The window may have shrunk and become full, and a
    // full window reopens only when a mark is answered.
    if (!isClosing) this.#sendMarks();
  }

  #sendMarks(): void {
    // After the window shrinks, the unmarked bytes may far exceed it. Space the marks by the larger
    // of the two sizes, to avoid a flood of marks.
    const unmarkedBytes = this.#sentOffset - this.#markedOffset;
    const uncappedBytes = Math.floor(Math.max(this.#windowBytes, unmarkedBytes) / marksPerWindow);
    const spacingBytes = Math.min(uncappedBytes, markSpacingBytesMax);
    while (this.#sentOffset - this.#markedOffset >= spacingBytes) {
      const offset = (this.#markedOffset += spacingBytes);
      this.#marks.push({
        offset,
        atMs: this.#ports.nowMs(),
        inFlightBytes: offset - this.#reachedOffset,
      });
      this.#ports.sendFlowControl('mark', offset >>> 0);
    }
  }
}
