/** Reads a committed snapshot file, verifying each chunk and reading ahead. */
import { createHash } from 'node:crypto';
import { RslError, SnapshotCorruptError } from '@rsl/core';
import type { SnapshotMeta, SnapshotReader } from '@rsl/core/protocol';
import { readChunk } from './chunks.ts';
import { withStorageErrors } from '../errors.ts';
import type { OpenFile } from './file-system.ts';
import type { ChunkOffsets } from './file-format.ts';

/** Read ahead by at most three chunks, which leaves one of Node's four I/O threads free. */
const readAheadChunksMax = 3;
const readAheadBytesMax = 4 * 1024 * 1024;

const noop = (): void => {};

export class FileSnapshotReader implements SnapshotReader {
  readonly meta: SnapshotMeta;
  readonly #path: string;
  readonly #offsets: ChunkOffsets;
  readonly #onClosed: (closing: Promise<void>) => void;
  #file: OpenFile | undefined;
  #lastChunkNumber = -1;
  /** The content of the last chunk read, unless `read` has handed that buffer to its caller. */
  #lastContent: Uint8Array | undefined;
  /** Reads in progress for the following chunks, since most access is sequential. */
  readonly #readAheads: Promise<Uint8Array>[] = [];
  /** A buffer that was never handed to a caller, and so can be reused for the next chunk. */
  #spareBuffer: Uint8Array | undefined;
  #queue: Promise<void> = Promise.resolve();

  constructor(
    path: string,
    meta: SnapshotMeta,
    file: OpenFile,
    offsets: ChunkOffsets,
    onClosed: (closing: Promise<void>) => void,
  ) {
    this.#path = path;
    this.meta = meta;
    this.#file = file;
    this.#offsets = offsets;
    this.#onClosed = onClosed;
  }

  read(offset: number, bytesMax: number): Promise<Uint8Array> {
    return this.#enqueue(() => this.#read(offset, bytesMax));
  }

  verify(onBytes?: (bytes: number) => void): Promise<void> {
    return this.#enqueue(() => this.#verify(onBytes));
  }

  close(): Promise<void> {
    return this.#enqueue(() => this.#close());
  }

  /** Runs calls one at a time, because overlapping calls would consume each other's read-ahead. */
  #enqueue<T>(call: () => Promise<T>): Promise<T> {
    const result = this.#queue.then(call);
    this.#queue = result.then(noop, noop);
    return result;
  }

  async #read(offset: number, bytesMax: number): Promise<Uint8Array> {
    if (offset >= this.meta.bytes || bytesMax <= 0) return new Uint8Array(0);
    const chunkNumber = this.#offsets.chunkNumberAt(offset);
    const content = await this.#getChunk(chunkNumber);
    const from = offset - chunkNumber * this.#offsets.chunkBytes;
    if (from > 0 || bytesMax < content.length) return content.slice(from, from + bytesMax);
    this.#lastContent = undefined;
    return content;
  }

  async #verify(onBytes?: (bytes: number) => void): Promise<void> {
    const hash = createHash('sha256');
    const { bytes, digest } = this.meta;
    for (let chunkNumber = 0; chunkNumber * this.#offsets.chunkBytes < bytes; chunkNumber += 1) {
      hash.update(await this.#getChunk(chunkNumber));
      onBytes?.(Math.min(bytes, (chunkNumber + 1) * this.#offsets.chunkBytes));
    }
    if (hash.digest('hex') === digest) return;
    throw new SnapshotCorruptError(this.#path, 0, 'the content does not match the digest');
  }

  async #close(): Promise<void> {
    const file = this.#file;
    this.#file = undefined;
    if (file === undefined) return;
    await this.#dropReadAhead();
    const closing = withStorageErrors(this.#path, () => file.close());
    this.#onClosed(closing);
    await closing;
  }

  /** Returns a chunk, and starts read-ahead if access is sequential. */
  async #getChunk(chunkNumber: number): Promise<Uint8Array> {
    if (chunkNumber === this.#lastChunkNumber && this.#lastContent !== undefined)
      return this.#lastContent;
    const isSequential = chunkNumber === this.#lastChunkNumber + 1;
    this.#spareBuffer = this.#lastContent;
    this.#lastContent = undefined;
    // If this read fails, the next one must not count as sequential.
    this.#lastChunkNumber = NaN;
    // After a seek or a failure, discard the read-ahead, which holds the wrong chunks.
    if (!isSequential) await this.#dropReadAhead();
    const content = await (this.#readAheads.shift() ?? this.#fetchChunk(chunkNumber));
    this.#lastContent = content;
    this.#lastChunkNumber = chunkNumber;
    if (isSequential) this.#startReadAhead();
    return content;
  }

  #startReadAhead(): void {
    const { chunkBytes } = this.#offsets;
    const chunksMax = Math.max(
      1,
      Math.min(readAheadChunksMax, Math.floor(readAheadBytesMax / chunkBytes)),
    );
    while (this.#readAheads.length < chunksMax) {
      const chunkNumber = this.#lastChunkNumber + 1 + this.#readAheads.length;
      if (chunkNumber * chunkBytes >= this.meta.bytes) return;
      const chunk = this.#fetchChunk(chunkNumber);
      // Avoid an unhandled rejection. `#getChunk` throws the error if the chunk is ever requested.
      chunk.catch(noop);
      this.#readAheads.push(chunk);
    }
  }

  async #dropReadAhead(): Promise<void> {
    await Promise.allSettled(this.#readAheads.splice(0));
  }

  async #fetchChunk(chunkNumber: number): Promise<Uint8Array> {
    const file = this.#file;
    if (file === undefined) {
      const problem = `cannot read snapshot ${this.meta.slot}: the reader or its replica is closed`;
      throw new RslError('RSL_CLOSED', `${problem}; open the snapshot again`);
    }
    const { bytes } = this.meta;
    const spareBuffer = this.#spareBuffer;
    this.#spareBuffer = undefined;
    const content = await withStorageErrors(this.#path, () =>
      readChunk(file, this.#offsets, { number: chunkNumber, totalBytes: bytes }, spareBuffer),
    );
    if (content !== undefined) return content;
    const position = this.#offsets.chunkOffset(chunkNumber);
    throw new SnapshotCorruptError(this.#path, position, `chunk ${chunkNumber} fails its checksum`);
  }
}
