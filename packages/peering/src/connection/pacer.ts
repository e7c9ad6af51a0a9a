/**
 * Limits the bytes in flight on a bulk lane, even within a frame. The kernel would otherwise fill
 * the network's queues, which can hold seconds of data, and heartbeats would wait in them.
 *
 * Several times per window, the sender announces a byte offset of the lane in a `mark`. The
 * receiver answers with `reached` once it has read that far. Both messages travel on the votes
 * lane. The window grows with the rate, so a fast link carries few marks.
 */
import type { Chunk } from './chunk-queue.ts';
import type { OffsetType } from './framing.ts';

const KiB = 1024;
const windowBytesMin = 16 * KiB;
const initialWindowBytes = 32 * KiB;
/** Offsets wrap around at 2^32, so they can be compared only within a smaller range. */
const windowBytesMax = 256 * KiB * KiB;
/** How long bytes may queue in the network. */
const queueMs = 50;
/** Fewer bytes can arrive at once on a slow link too, in one large segment or TLS record. */
const bunchBytesMin = 128 * KiB;
/** After this long at the smallest window, the delay is taken to be that of a longer route. */
const routeChangeMs = 10_000;
const marksPerWindow = 4;
/** Each answer releases the bytes between two marks at once, and that burst must not queue long. */
const stepBytesMax = 2 * KiB * KiB;
/** Older marks are dropped, which is harmless: an answer also covers all earlier marks. */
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
  sendOffset(type: OffsetType, offset: number): void;
}

export class Pacer {
  readonly #ports: PacerPorts;
  #windowBytes = initialWindowBytes;
  #sentOffset = 0;
  #markedOffset = 0;
  #reachedOffset = 0;
  #reachedAtMs = -Infinity;
  readonly #marks: Mark[] = [];
  /** The part of a write that did not fit in the window. */
  #held: { readonly parts: Uint8Array[]; readonly done: () => void } | undefined;
  /** The round trip of bytes that do not queue. */
  #baseRoundTripMs = Infinity;
  #smallestSinceMs = Infinity;
  /** The start of the current period of `queueMs`, and `#reachedOffset` at that time. */
  #periodAtMs = -Infinity;
  #periodOffset = 0;
  #receivedOffset = 0;
  readonly #peerMarks: number[] = [];

  constructor(ports: PacerPorts) {
    this.#ports = ports;
  }

  /** True while a write waits for the window. The next write must not start until it is done. */
  get isHolding(): boolean {
    return this.#held !== undefined;
  }

  write(chunks: readonly Pick<Chunk, 'bytes'>[], bytes: number, done: () => void): void {
    if (bytes > this.#roomBytes) {
      this.#held = { parts: chunks.map((chunk) => chunk.bytes), done };
      return this.#release(this.#roomBytes);
    }
    this.#sentOffset += bytes;
    this.#ports.write(chunks, done);
    this.#sendMarks();
  }

  /** Writes what is held, whatever the window, because the connection is closing. */
  releaseAll(): void {
    this.#release(Infinity);
  }

  /** Counts bytes that were read from the bulk lane. */
  onReceived(bytes: number): void {
    this.#receivedOffset += bytes;
    const marks = this.#peerMarks;
    let reached: number | undefined;
    while (marks.length > 0 && ((this.#receivedOffset - (marks[0] ?? 0)) | 0) >= 0)
      reached = marks.shift();
    if (reached !== undefined) this.#ports.sendOffset('reached', reached);
  }

  onMark(offset: number): void {
    if (this.#peerMarks.push(offset) > peerMarksMax) this.#peerMarks.shift();
    this.onReceived(0);
  }

  /** Returns false, and does nothing, if no mark with this offset is unanswered. */
  onReached(offset: number): boolean {
    const index = this.#marks.findIndex((mark) => mark.offset >>> 0 === offset);
    const mark = this.#marks[index];
    if (mark === undefined) return false;
    this.#marks.splice(0, index + 1);
    const nowMs = this.#ports.nowMs();
    const isWithOthers = index > 0 || nowMs - this.#reachedAtMs < 1;
    this.#resizeWindow(mark, isWithOthers && this.#windowBytes >= bunchBytesMin, nowMs);
    this.#reachedOffset = mark.offset;
    this.#reachedAtMs = nowMs;
    this.#release(this.#roomBytes);
    return true;
  }

  get #roomBytes(): number {
    return Math.max(0, this.#reachedOffset + this.#windowBytes - this.#sentOffset);
  }

  /** `isBunched` means that several marks were reached at once. */
  #resizeWindow(mark: Mark, isBunched: boolean, nowMs: number): void {
    const ms = Math.max(1, nowMs - mark.atMs);
    this.#updateBase(ms, nowMs);
    const spareMs = this.#baseRoundTripMs + queueMs - ms;
    // A link may pass a short burst at full speed, so one round trip at most doubles the window.
    // A long link grows by half, as it would otherwise take minutes to fill.
    const factor = Math.min(2, 1 + spareMs / (spareMs > 0 ? Math.min(ms, 2 * queueMs) : ms));
    if (nowMs - this.#periodAtMs >= queueMs) {
      this.#periodAtMs = nowMs;
      this.#periodOffset = mark.offset;
    }
    // A slow link reaches one mark after another. A bunch is late because a process was busy.
    const allowedBytes = mark.inFlightBytes * (isBunched ? Math.max(1.25, factor) : factor);
    const bytes =
      factor < 1 && !isBunched
        ? Math.min(this.#windowBytes, allowedBytes)
        : Math.max(this.#windowBytes, allowedBytes, mark.offset - this.#periodOffset);
    this.#windowBytes = Math.floor(Math.min(windowBytesMax, Math.max(windowBytesMin, bytes)));
  }

  #updateBase(ms: number, nowMs: number): void {
    this.#baseRoundTripMs = Math.min(this.#baseRoundTripMs, ms);
    const isSmallest = this.#windowBytes === windowBytesMin;
    this.#smallestSinceMs = isSmallest ? Math.min(this.#smallestSinceMs, nowMs) : Infinity;
    if (nowMs - this.#smallestSinceMs < routeChangeMs) return;
    // Only just enough to grow again: lanes that share a link would outbid each other's queues.
    this.#baseRoundTripMs = Math.max(this.#baseRoundTripMs, ms - 0.8 * queueMs);
    this.#smallestSinceMs = Infinity;
  }

  #release(bytesMax: number): void {
    const held = this.#held;
    if (held !== undefined && bytesMax > 0) {
      const chunks: Pick<Chunk, 'bytes'>[] = [];
      for (let roomBytes = bytesMax; roomBytes > 0 && held.parts.length > 0; ) {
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
    // Even without a write: a full window must contain a mark, and the window may have shrunk.
    if (bytesMax < Infinity) this.#sendMarks();
  }

  #sendMarks(): void {
    // After the window has shrunk, many steps may be unmarked. They must not get a mark each.
    const unmarkedBytes = this.#sentOffset - this.#markedOffset;
    const shareBytes = Math.floor(Math.max(this.#windowBytes, unmarkedBytes) / marksPerWindow);
    const stepBytes = Math.min(shareBytes, stepBytesMax);
    while (this.#sentOffset - this.#markedOffset >= stepBytes) {
      const offset = (this.#markedOffset += stepBytes);
      this.#marks.push({
        offset,
        atMs: this.#ports.nowMs(),
        inFlightBytes: offset - this.#reachedOffset,
      });
      this.#ports.sendOffset('mark', offset >>> 0);
    }
  }
}
