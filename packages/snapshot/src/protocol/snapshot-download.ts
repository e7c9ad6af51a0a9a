/**
 * Downloads one snapshot from a peer (the source), and switches peers if the source fails. The
 * chunks go to the local snapshot store, through `out.sendToApplication`.
 */
import { TransferTimer } from '@rsl/core/internal';
import type { ReplicaId } from '@rsl/core';
import type { LinkView, SnapshotMeta } from '@rsl/core/protocol';
import { ChunkWindow } from './chunk-window.ts';
import type { SnapshotProtocolOptions } from './protocol-options.ts';
import type { SnapshotOutbox } from './snapshot-outbox.ts';
import type { SourceSelector } from './source-selector.ts';

type Options = Pick<
  SnapshotProtocolOptions,
  'chunkBytes' | 'chunkRetryMs' | 'stallMs' | 'windowChunks'
>;

export class SnapshotDownload {
  readonly meta: SnapshotMeta;
  /** The ID of the `copy` request to the local snapshot store. The store's responses carry it. */
  readonly requestId: number;
  readonly #options: Options;
  readonly #sources: SourceSelector;
  /** Tracks the requested chunks. Undefined until the store reports how many bytes it has. */
  #window: ChunkWindow | undefined;
  #source: ReplicaId | undefined;
  /** Every peer that has been the source of this download. */
  readonly usedSources = new Set<ReplicaId>();
  /** Measures the wait for the source's next chunk. Restarts whenever the source delivers one. */
  readonly #stallTimer: TransferTimer;
  /** When the download last made progress, from any source. */
  #lastProgressAtMs: number;
  #isCommitting = false;

  constructor(
    { meta, requestId }: { readonly meta: SnapshotMeta; readonly requestId: number },
    sources: SourceSelector,
    options: Options,
    nowMs: number,
    links: LinkView, // Tells the stall timer whether data is still in transit.
  ) {
    this.#stallTimer = new TransferTimer(links, 'inbound');
    this.meta = meta;
    this.requestId = requestId;
    this.#sources = sources;
    this.#options = options;
    this.#lastProgressAtMs = nowMs;
  }

  /** True if `timeoutMs` passed without progress, and the current source is missing or stalled. */
  pollStuck(timeoutMs: number, nowMs: number): boolean {
    const window = this.#window;
    if (window === undefined || this.#isCommitting) return false;
    if (nowMs - this.#lastProgressAtMs < timeoutMs) return false;
    return this.#source === undefined || (window.hasPendingRequests && this.#pollStall(nowMs));
  }

  /** True while the store verifies and commits the complete file. */
  get isCommitting(): boolean {
    return this.#isCommitting;
  }

  /** True if no bytes have been received, so abandoning this download would lose nothing. */
  get isEmpty(): boolean {
    return this.#window?.hasReceivedNothing === true;
  }

  /** Restarts the timeout of `pollStuck`. Called when an isolated replica regains contact. */
  resetTimeout(nowMs: number): void {
    this.#lastProgressAtMs = nowMs;
  }

  #pollStall(nowMs: number): boolean {
    return this.#stallTimer.pollExpiry(this.#source, this.#options.stallMs, nowMs);
  }

  get unwrittenBytes(): number {
    return this.#window?.unwrittenBytes ?? 0;
  }

  /**
   * Starts requesting chunks once the store has opened the file, which already holds `resumeOffset`
   * bytes from earlier attempts.
   */
  onFileOpened(resumeOffset: number, nowMs: number, out: SnapshotOutbox): void {
    if (this.#window !== undefined) return;
    this.#window = new ChunkWindow(this.meta.bytes, resumeOffset, this.#options);
    this.#lastProgressAtMs = nowMs;
    this.#advance(nowMs, out);
  }

  onWritten(totalWrittenBytes: number, nowMs: number, out: SnapshotOutbox): void {
    if (this.#window === undefined || this.#isCommitting) return;
    this.#window.onWritten(totalWrittenBytes);
    // Count a write as progress, so that a slow local disk is not mistaken for a stalled source.
    this.#lastProgressAtMs = nowMs;
    this.#advance(nowMs, out);
  }

  onChunk(
    from: ReplicaId,
    offset: number,
    bytes: Uint8Array,
    nowMs: number,
    out: SnapshotOutbox,
  ): void {
    if (this.#window === undefined || !this.usedSources.has(from)) return;
    if (!this.#window.accept(offset, bytes, nowMs)) return;
    this.#lastProgressAtMs = nowMs;
    if (from === this.#source) this.#stallTimer.start(nowMs);
    for (const chunk of this.#window.drainInOrder())
      out.sendToApplication({ kind: 'write', bytes: chunk });
    this.#advance(nowMs, out);
  }

  onSourceLost(from: ReplicaId, nowMs: number, out: SnapshotOutbox): void {
    if (from !== this.#source) return;
    this.#sources.recordFailure(from);
    this.#source = undefined;
    this.#advance(nowMs, out);
  }

  onTick(nowMs: number, out: SnapshotOutbox): void {
    const source = this.#source;
    const isWaiting = source !== undefined && this.#window?.hasPendingRequests === true;
    if (isWaiting && this.#pollStall(nowMs)) {
      this.#sources.recordFailure(source);
      this.#source = undefined;
    }
    this.#advance(nowMs, out);
  }

  /** Sends the requests that are due, or commits the file if the download is complete. */
  #advance(nowMs: number, out: SnapshotOutbox): void {
    const window = this.#window;
    if (window === undefined || this.#isCommitting) return;
    if (window.isComplete) {
      this.#isCommitting = true;
      return out.sendToApplication({ kind: 'commit' });
    }
    const isNewSource = this.#source === undefined;
    this.#source ??= this.#sources.selectSource(this.meta.digest);
    const source = this.#source;
    if (source === undefined) return;
    this.usedSources.add(source);
    if (isNewSource || !window.hasPendingRequests) this.#stallTimer.start(nowMs);
    // Resend all pending requests to a new source, or only the overdue ones to the same source.
    const { chunkRetryMs } = this.#options;
    const retries = isNewSource ? window.retryAll(nowMs) : window.retryOverdue(chunkRetryMs, nowMs);
    for (const { offset, bytes } of [...retries, ...window.requestNext(nowMs)]) {
      out.send(source, { kind: 'get', digest: this.meta.digest, offset, bytesMax: bytes });
    }
  }
}
