/** Writes a snapshot's chunks and footer to a temporary file, then fsyncs and renames the file. */
import { createHash, type Hash } from 'node:crypto';
import { SnapshotCorruptError } from '@rsl/core';
import type { SnapshotMeta, SnapshotWriter } from '@rsl/core/protocol';
import { ensures, requires } from '@rsl/contracts';
import { readChunk, writeChunks } from './chunks.ts';
import { withStorageErrors } from '../errors.ts';
import { readBytesAt, type FileSystem, type OpenFile } from './file-system.ts';
import {
  chunkPrefixBytes,
  encodeChunkPrefix,
  encodeFooter,
  encodeHeader,
  type SnapshotHeader,
  toSnapshotMeta,
  ChunkOffsets,
} from './file-format.ts';

const MiB = 1024 * 1024;
/** Chunks are written in batches. One batch is filled while the previous one is being written. */
const batchChunksMax = 4;
const batchBytesMax = MiB;
/**
 * The number of bytes written between fsyncs. Unsynced snapshot data can delay the log's fsyncs on
 * the same disk. Writing continues during an fsync, so up to twice this amount can be unsynced. A
 * snapshot that is copied from a peer is synced less often, for speed.
 */
const syncIntervalBytes = { save: 2 * MiB, copy: 8 * MiB };

export interface SnapshotWriterOptions {
  readonly files: FileSystem;
  readonly file: string; // The temporary path.
  readonly target: string; // The path after the commit.
  readonly directory: string;
  readonly header: SnapshotHeader;
  /** When copying an existing snapshot, the size and digest that the result must match. */
  readonly expected?: SnapshotMeta;
  /**
   * True if the store already lists a snapshot at `target`, or another writer may be committing one
   * there. A failed commit must then not delete that file.
   */
  readonly mustKeepTarget: () => boolean;
  readonly onClosed: () => void;
  readonly onCommitted: (meta: SnapshotMeta) => void;
}

export class FileSnapshotWriter implements SnapshotWriter {
  readonly #options: SnapshotWriterOptions;
  readonly #offsets: ChunkOffsets;
  readonly #hash: Hash = createHash('sha256');
  readonly #headerBytes: Uint8Array;
  #file: OpenFile | undefined;
  readonly #fullBatchBytes: number;
  /**
   * The batch being filled, in its on-disk form. It is swapped with `#spareBatch` when written.
   * Both grow on demand, because a process may write small snapshots for many groups at once.
   */
  #batch = Buffer.alloc(0);
  #spareBatch = Buffer.alloc(0);
  /** The index in the file of the batch's first chunk. */
  #batchFirstChunk = 0;
  /** The size of the batch's complete chunks, including their prefixes. */
  #batchBytes = 0;
  /** The content bytes in the incomplete chunk at the end of the batch. */
  #tailBytes = 0;
  #chunkCount = 0;
  /** The write of the previous batch. */
  #writing: Promise<void> = Promise.resolve();
  /**
   * The latest fsync. Fsyncs run one at a time, because the kernel might report a failure to only
   * one of two concurrent fsyncs.
   */
  #syncing: Promise<void> = Promise.resolve();
  #hasSyncFailed = false;
  /** Bytes written since the latest fsync started. */
  #unsyncedBytes = 0;
  /** True if an fsync is pending or has failed, so written data may be only in the page cache. */
  #isDurabilityInDoubt = false;

  private constructor(options: SnapshotWriterOptions) {
    this.#options = options;
    this.#headerBytes = encodeHeader(options.header);
    this.#offsets = new ChunkOffsets(this.#headerBytes.length, options.header);
    const { chunkBytes } = this.#offsets;
    const chunks = Math.max(1, Math.min(batchChunksMax, Math.floor(batchBytesMax / chunkBytes)));
    this.#fullBatchBytes = chunks * (chunkPrefixBytes + chunkBytes);
  }

  /** Opens a writer. With `resume`, continues an existing partial file if its header matches. */
  static async open(options: SnapshotWriterOptions, resume: boolean): Promise<FileSnapshotWriter> {
    const writer = new FileSnapshotWriter(options);
    try {
      await withStorageErrors(options.file, () => writer.#open(resume));
    } catch (error) {
      await writer.suspend().catch(() => {});
      throw error;
    }
    return writer;
  }

  get bytes(): number {
    return this.#chunkCount * this.#offsets.chunkBytes + this.#tailBytes;
  }

  /** Writes in the background, so a disk error may be thrown only by a later call. */
  async write(bytes: Uint8Array): Promise<void> {
    const { chunkBytes } = this.#offsets;
    for (let offset = 0; offset < bytes.length;) {
      const end = Math.min(bytes.length, offset + chunkBytes - this.#tailBytes);
      const batchOffset = this.#batchBytes + chunkPrefixBytes + this.#tailBytes;
      this.#growBatch(batchOffset + end - offset);
      this.#batch.set(bytes.subarray(offset, end), batchOffset);
      this.#tailBytes += end - offset;
      offset = end;
      if (this.#tailBytes === chunkBytes) this.#finishChunk();
      if (this.#batchBytes === this.#fullBatchBytes) await this.#flushBatch();
    }
  }

  async commit(): Promise<SnapshotMeta> {
    const { file: tempFile, header, expected } = this.#options;
    const { bytes } = this;
    if (this.#tailBytes > 0) this.#finishChunk();
    await this.#flushBatch();
    await this.#writing;
    await this.#syncing;
    const digest = this.#hash.digest('hex');
    if (expected !== undefined && (expected.bytes !== bytes || expected.digest !== digest)) {
      await this.abort();
      const problem = 'the copy does not match its digest and was deleted; use another source';
      throw new SnapshotCorruptError(tempFile, 0, problem);
    }
    const footer = encodeFooter(this.#headerBytes, { bytes, digest });
    await withStorageErrors(tempFile, async () => {
      await this.#openFile.write([footer], this.#offsets.footerOffset(bytes));
      this.#isDurabilityInDoubt = true;
      await this.#openFile.sync();
      await this.#close();
      await this.#moveIntoPlace();
    });
    const meta = toSnapshotMeta(header.descriptor, { bytes, digest });
    this.#options.onCommitted(meta);
    return meta;
  }

  /**
   * Durably renames the temporary file to `target`. Deletes the file on failure, because the store
   * would not know about a leftover file and would never free its space.
   */
  async #moveIntoPlace(): Promise<void> {
    const { directory, file, files, mustKeepTarget, target } = this.#options;
    try {
      await files.rename(file, target);
      await files.syncDirectory(directory);
    } catch (error) {
      await files.remove(file).catch(() => {});
      if (!mustKeepTarget()) await files.remove(target).catch(() => {});
      throw error;
    }
  }

  async abort(): Promise<void> {
    if (this.#file === undefined) return;
    const { file, files } = this.#options;
    await withStorageErrors(file, async () => {
      await this.#close();
      await files.remove(file);
    });
  }

  /** Closes the writer. Deletes the file unless it is a partial copy that is safe to resume. */
  async suspend(): Promise<void> {
    if (this.#options.expected === undefined) return this.abort();
    if (this.#file === undefined) return;
    // A failed write is harmless here, because resuming verifies the file.
    await this.#flushBatch().catch(() => {});
    await this.#waitForPendingIo();
    if (this.#isDurabilityInDoubt) return this.abort();
    await withStorageErrors(this.#options.file, () => this.#close());
  }

  get #openFile(): OpenFile {
    const file = this.#file;
    if (file === undefined) throw new Error('the snapshot writer is closed');
    return file;
  }

  /** Waits for the pending write and fsync, ignoring their errors. */
  async #waitForPendingIo(): Promise<void> {
    await this.#writing.catch(() => {});
    await this.#syncing.catch(() => {});
  }

  async #close(): Promise<void> {
    await this.#waitForPendingIo();
    const file = this.#file;
    this.#file = undefined;
    this.#options.onClosed();
    await file?.close();
  }

  async #open(resume: boolean): Promise<void> {
    const { file, files } = this.#options;
    this.#file = await files.open(file, resume ? 'write' : 'create');
    if (resume) await this.#resume(this.#file);
    await this.#file.write([this.#headerBytes], 0);
    if (this.#chunkCount > 0) await this.#sync();
  }

  /**
   * Keeps the valid full chunks at the start of the file, and truncates the file after them.
   *
   * Also rewrites the data of the last two sync intervals, in case an fsync failed just before the
   * process crashed. After a failed fsync, data can look valid in the page cache but never reach
   * the disk unless it is written again.
   */
  async #resume(file: OpenFile): Promise<void> {
    const { expected } = this.#options;
    const header = await readBytesAt(file, 0, this.#headerBytes.length);
    if (Buffer.compare(header, this.#headerBytes) !== 0) return file.truncate(0);
    const durableBytes =
      (await file.length()) - 2 * (syncIntervalBytes.copy + this.#fullBatchBytes);
    const fullChunks = this.#offsets.chunkNumberAt(expected?.bytes ?? 0);
    while (this.#chunkCount < fullChunks) {
      // Only full chunks are read here, so the snapshot's real size does not matter.
      const chunk = { number: this.#chunkCount, totalBytes: Infinity };
      const content = await readChunk(file, this.#offsets, chunk);
      if (content === undefined) break;
      const chunkEnd = this.#offsets.chunkOffset(this.#chunkCount + 1);
      if (chunkEnd > durableBytes) await this.#rewriteChunk(content);
      this.#hash.update(content);
      this.#chunkCount += 1;
    }
    this.#batchFirstChunk = this.#chunkCount;
    await file.truncate(this.#offsets.chunkOffset(this.#chunkCount));
  }

  #rewriteChunk(content: Uint8Array): Promise<void> {
    const chunk = Buffer.concat([encodeChunkPrefix(this.#chunkCount, content), content]);
    return writeChunks(this.#openFile, this.#offsets, this.#chunkCount, chunk);
  }

  #growBatch(bytesMin: number): void {
    if (bytesMin <= this.#batch.length) return;
    const grown = Buffer.allocUnsafeSlow(Math.min(this.#fullBatchBytes, 4 * bytesMin));
    grown.set(this.#batch);
    this.#batch = grown;
  }

  #finishChunk(): void {
    const strideBytes = chunkPrefixBytes + this.#offsets.chunkBytes;
    requires(
      () => this.#tailBytes > 0 && this.#batchBytes % strideBytes === 0,
      'snapshot-writer-1: every chunk but the last is full, and none is empty',
    );
    const start = this.#batchBytes + chunkPrefixBytes;
    const content = this.#batch.subarray(start, start + this.#tailBytes);
    this.#batch.set(encodeChunkPrefix(this.#chunkCount, content), this.#batchBytes);
    this.#hash.update(content);
    this.#batchBytes = start + this.#tailBytes;
    this.#tailBytes = 0;
    this.#chunkCount += 1;
  }

  /** Waits for the previous batch, starts writing this one, and swaps the buffers. */
  async #flushBatch(): Promise<void> {
    await this.#writing;
    // Rethrow the error of a failed fsync instead of writing more. The unsynced data must stay near
    // the end of the file, because `#resume` rewrites only that part.
    if (this.#hasSyncFailed) await this.#syncing;
    if (this.#batchBytes === 0) return;
    const batch = this.#batch.subarray(0, this.#batchBytes);
    this.#writing = this.#writeBatch(batch, this.#batchFirstChunk);
    this.#writing.catch(() => {});
    [this.#batch, this.#spareBatch] = [this.#spareBatch, this.#batch];
    this.#batchFirstChunk = this.#chunkCount;
    this.#batchBytes = 0;
  }

  async #writeBatch(batch: Uint8Array, first: number): Promise<void> {
    const { file, expected } = this.#options;
    const bytesMax = expected === undefined ? syncIntervalBytes.save : syncIntervalBytes.copy;
    await withStorageErrors(file, () => writeChunks(this.#openFile, this.#offsets, first, batch));
    this.#unsyncedBytes += batch.length;
    if (this.#unsyncedBytes >= bytesMax) {
      await this.#syncing;
      this.#unsyncedBytes = 0;
      this.#syncing = withStorageErrors(file, () => this.#sync());
      this.#syncing.catch(() => (this.#hasSyncFailed = true));
    }
    ensures(() => this.#unsyncedBytes < bytesMax, 'snapshot-writer-2: unsynced bytes are bounded');
  }

  async #sync(): Promise<void> {
    this.#isDurabilityInDoubt = true;
    await this.#openFile.sync();
    this.#isDurabilityInDoubt = false;
  }
}
