import type { ReplicaId, SnapshotMeta } from '@rsl/core/protocol';
import { ChunkWindow } from './chunk-window.ts';
import type { SnapshotProtocolOptions } from './protocol-options.ts';
import type { SnapshotOutbox } from './snapshot-outbox.ts';
import type { SourceSelector } from './source-selector.ts';

type Options = Pick<
  SnapshotProtocolOptions,
  'chunkBytes' | 'chunkRetryMs' | 'stallMs' | 'windowChunks'
>;

/** One snapshot on its way here, from one source after the other. */
export class SnapshotDownload {
  readonly meta: SnapshotMeta;
  /** Of the order that began it: the store's answers bear it. */
  readonly requestId: number;
  readonly #options: Options;
  readonly #sources: SourceSelector;
  /** Undefined until the store has said how much of it is there. */
  #window: ChunkWindow | undefined;
  #source: ReplicaId | undefined;
  /** Whoever was asked for some of it: to be told when it is over, or blamed. */
  readonly usedSources = new Set<ReplicaId>();
  /** When the source gave something last, or began to be asked. */
  #heardMs = 0;
  /** When anybody gave something last. */
  #givenMs: number;
  #isCommitting = false;

  constructor(
    { meta, requestId }: { readonly meta: SnapshotMeta; readonly requestId: number },
    sources: SourceSelector,
    options: Options,
    nowMs: number,
  ) {
    this.meta = meta;
    this.requestId = requestId;
    this.#sources = sources;
    this.#options = options;
    this.#givenMs = nowMs;
  }

  /** Nobody has given anything for `forMs`, and nobody is left who could be about to. */
  hasNoLiveSource(forMs: number, nowMs: number): boolean {
    const window = this.#window;
    if (window === undefined || this.#isCommitting || nowMs - this.#givenMs < forMs) return false;
    return this.#source === undefined || (window.hasPendingRequests && this.#isStalled(nowMs));
  }

  /** To leave it for another one costs nothing. */
  get isEmpty(): boolean {
    return this.#window?.isEmpty === true;
  }

  /** Somebody is heard again: whoever has it gets the time to say so. */
  resetTimeout(nowMs: number): void {
    this.#givenMs = nowMs;
  }

  #isStalled(nowMs: number): boolean {
    return nowMs - this.#heardMs >= this.#options.stallMs;
  }

  /** Bytes that are asked for or here, and not yet written. */
  get inFlightBytes(): number {
    return this.#window?.inFlightBytes ?? 0;
  }

  // ---- the store

  /** It has so many bytes of it already. */
  onCopyStarted(bytes: number, nowMs: number, out: SnapshotOutbox): void {
    if (this.#window !== undefined) return;
    this.#window = new ChunkWindow(this.meta.bytes, bytes, this.#options);
    this.#givenMs = nowMs;
    this.#goOn(nowMs, out);
  }

  onWritten(bytes: number, nowMs: number, out: SnapshotOutbox): void {
    if (this.#window === undefined || this.#isCommitting) return;
    this.#window.onWritten(bytes);
    // It was waiting for the store, and not for anybody else.
    this.#givenMs = nowMs;
    this.#goOn(nowMs, out);
  }

  // ---- the sources

  onChunk(
    from: ReplicaId,
    offset: number,
    bytes: Uint8Array,
    nowMs: number,
    out: SnapshotOutbox,
  ): void {
    if (this.#window === undefined || !this.usedSources.has(from)) return;
    if (!this.#window.accept(offset, bytes)) return;
    this.#givenMs = nowMs;
    if (from === this.#source) this.#heardMs = nowMs;
    for (const part of this.#window.drainInOrder()) out.request({ kind: 'write', bytes: part });
    this.#goOn(nowMs, out);
  }

  /** That one cannot be asked any more. */
  onSourceLost(from: ReplicaId, nowMs: number, out: SnapshotOutbox): void {
    if (from !== this.#source) return;
    this.#sources.recordFailure(from);
    this.#source = undefined;
    this.#goOn(nowMs, out);
  }

  onTick(nowMs: number, out: SnapshotOutbox): void {
    const source = this.#source;
    const isWaiting = source !== undefined && this.#window?.hasPendingRequests === true;
    if (isWaiting && this.#isStalled(nowMs)) {
      this.#sources.recordFailure(source);
      this.#source = undefined;
    }
    this.#goOn(nowMs, out);
  }

  /** Asks for whatever can be asked for now; commits what is complete. */
  #goOn(nowMs: number, out: SnapshotOutbox): void {
    const window = this.#window;
    if (window === undefined || this.#isCommitting) return;
    if (window.isComplete) {
      this.#isCommitting = true;
      return out.request({ kind: 'commit' });
    }
    const isNew = this.#source === undefined;
    this.#source ??= this.#sources.selectSource(this.meta.digest);
    const source = this.#source;
    if (source === undefined) return;
    this.usedSources.add(source);
    if (isNew || !window.hasPendingRequests) this.#heardMs = nowMs;
    // Another source begins where the last one ended: with what has not come from it.
    const { chunkRetryMs } = this.#options;
    const again = isNew ? window.retryAll(nowMs) : window.retryOverdue(chunkRetryMs, nowMs);
    for (const { offset, bytes } of [...again, ...window.requestNext(nowMs)]) {
      out.send(source, { kind: 'get', digest: this.meta.digest, offset, bytesMax: bytes });
    }
  }
}
