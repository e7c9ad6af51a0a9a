/**
 * The sliding window of one snapshot download. Tracks these offsets:
 *
 *   0 …… written …… drained …… requested …… totalBytes      requested − written ≤ windowBytes
 *
 * Bytes before `written` are in the file. Bytes before `drained` have been handed to the writer.
 * Chunks between `drained` and `requested` are either in flight or were received out of order.
 */
import { ensures, invariant, old, requires } from '@rsl/contracts';
import { SendWindow } from '@rsl/core/internal';

export interface ChunkRange {
  readonly offset: number;
  readonly bytes: number;
}

interface PendingRequest {
  readonly bytes: number;
  readonly atMs: number;
  /** Numbers the requests in the order in which they were sent. */
  readonly sequence: number;
}

export class ChunkWindow {
  readonly totalBytes: number;
  readonly #chunkBytes: number;
  readonly #windowBytes: number;
  readonly #pending = new Map<number, PendingRequest>(); // Unanswered requests, by offset.
  readonly #received = new Map<number, Uint8Array>(); // Chunks that are not drained yet, by offset.
  /** Limits the unanswered requests according to the measured network speed. */
  readonly #congestionWindow = new SendWindow(/* bytesMax */ Infinity);
  #requested: number;
  #drained: number;
  #written: number;
  #sequence = 0;
  /** The highest sequence number of a request that has been answered. */
  #answeredSequence = 0;

  /** The download resumes at `offset`: the bytes before it are already written. */
  constructor(
    totalBytes: number,
    offset: number,
    sizes: { chunkBytes: number; windowChunks: number },
  ) {
    requires(() => offset <= totalBytes, 'fetch-1: a download resumes within the snapshot');
    this.totalBytes = totalBytes;
    this.#chunkBytes = sizes.chunkBytes;
    this.#windowBytes = sizes.chunkBytes * sizes.windowChunks;
    this.#requested = offset;
    this.#drained = offset;
    this.#written = offset;
  }

  get writtenBytes(): number {
    return this.#written;
  }

  /** True if no bytes have been received, either by this download attempt or an earlier one. */
  get hasReceivedNothing(): boolean {
    return this.#written === 0 && this.#drained === 0 && this.#received.size === 0;
  }

  get isComplete(): boolean {
    return this.#written === this.totalBytes;
  }

  get hasPendingRequests(): boolean {
    return this.#pending.size > 0;
  }

  /** Bytes that were requested but are not yet written. */
  get unwrittenBytes(): number {
    return this.#requested - this.#written;
  }

  /** Returns the next ranges that fit in the window, and marks them as requested. */
  requestNext(nowMs: number): ChunkRange[] {
    const ranges: ChunkRange[] = [];
    for (;;) {
      const bytes = Math.min(this.#chunkBytes, this.totalBytes - this.#requested);
      if (bytes === 0 || this.unwrittenBytes + bytes > this.#windowBytes) break;
      if (!this.#congestionWindow.hasRoomFor(bytes)) break;
      this.#congestionWindow.add(bytes, nowMs);
      ranges.push(this.#request(this.#requested, bytes, nowMs));
      this.#requested += bytes;
    }
    invariant(
      () => this.unwrittenBytes <= this.#windowBytes,
      'fetch-2: bytes requested but not yet written fit in the window',
    );
    return ranges;
  }

  /**
   * Retries each request that is at least `timeoutMs` old, but only if a later request was
   * answered. Replies arrive in order, so the earlier request or its reply must have been lost.
   * Retrying a request that is merely slow would add load.
   */
  retryOverdue(timeoutMs: number, nowMs: number): ChunkRange[] {
    const isOverdue = ({ atMs, sequence }: PendingRequest): boolean =>
      sequence < this.#answeredSequence && nowMs - atMs >= timeoutMs;
    return this.#retry(isOverdue, nowMs);
  }

  /** Retries every pending request. Called when the download switches to another peer. */
  retryAll(nowMs: number): ChunkRange[] {
    return this.#retry(() => true, nowMs);
  }

  #retry(shouldRetry: (request: PendingRequest) => boolean, nowMs: number): ChunkRange[] {
    return [...this.#pending]
      .filter(([, request]) => shouldRetry(request))
      .sort(([a], [b]) => a - b)
      .map(([offset, { bytes }]) => this.#request(offset, bytes, nowMs));
  }

  #request(offset: number, bytes: number, nowMs: number): ChunkRange {
    this.#sequence += 1;
    this.#pending.set(offset, { bytes, atMs: nowMs, sequence: this.#sequence });
    return { offset, bytes };
  }

  /**
   * Stores a chunk. Returns false instead if it is unrequested, a duplicate, empty or too large.
   */
  accept(offset: number, bytes: Uint8Array, nowMs: number): boolean {
    const request = this.#pending.get(offset);
    if (request === undefined || bytes.length === 0 || bytes.length > request.bytes) return false;
    this.#pending.delete(offset);
    this.#answeredSequence = Math.max(this.#answeredSequence, request.sequence);
    // A peer with a smaller chunk limit sends fewer bytes than requested. Record the missing bytes
    // as a request that is older than all others, so that `retryOverdue` asks for them.
    const rest = { bytes: request.bytes - bytes.length, atMs: -Infinity, sequence: 0 };
    if (rest.bytes > 0) this.#pending.set(offset + bytes.length, rest);
    else this.#congestionWindow.acknowledge(/* requests */ 1, nowMs);
    this.#received.set(offset, bytes);
    return true;
  }

  /** Removes and returns the received chunks that can be written next. */
  drainInOrder(): Uint8Array[] {
    const before = old(() => this.#drained);
    const chunks: Uint8Array[] = [];
    for (;;) {
      const bytes = this.#received.get(this.#drained);
      if (bytes === undefined) break;
      this.#received.delete(this.#drained);
      this.#drained += bytes.length;
      chunks.push(bytes);
    }
    ensures(
      () => this.#drained === before + chunks.reduce((sum, { length }) => sum + length, 0),
      'fetch-3: a download is written in order, without a gap',
    );
    return chunks;
  }

  /** Records that the file now holds the first `bytes` bytes of the snapshot. */
  onWritten(bytes: number): void {
    requires(
      () => bytes >= this.#written && bytes <= this.#drained,
      'fetch-4: only drained bytes are reported as written',
    );
    this.#written = bytes;
  }
}
