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
/** Chunks that are written at a time, while the next are filled; one if that is larger. */
const runChunksMax = 4;
const runBytesMax = MiB;
/**
 * So much is made durable while as much is written: a log beside it never waits for more than both.
 * Nobody waits for a save, but a group that is short of a replica waits for a copy.
 */
const stepBytes = { save: 2 * MiB, copy: 8 * MiB };

export interface SnapshotWriterOptions {
  readonly files: FileSystem;
  /** Where it is written. */
  readonly file: string;
  /** Its name once it is committed. */
  readonly target: string;
  readonly directory: string;
  readonly header: SnapshotHeader;
  /** Of a copy: what it has to become. */
  readonly expected?: SnapshotMeta;
  /** Past the page cache. */
  readonly isDirect?: boolean;
  /** It is written no more. */
  readonly onClosed: () => void;
  readonly onCommitted: (meta: SnapshotMeta) => void;
}

/** Writes one snapshot: chunks, then the end, then the name, each durable before the next. */
export class FileSnapshotWriter implements SnapshotWriter {
  readonly #draft: SnapshotWriterOptions;
  readonly #places: ChunkOffsets;
  readonly #hash: Hash = createHash('sha256');
  readonly #headerBytes: Uint8Array;
  #file: OpenFile | undefined;
  /** Chunks as they will lie in the file; two that take turns, or they would be garbage. */
  #run: Buffer;
  #otherRun: Buffer | undefined;
  /** Its first chunk. */
  #runFirst = 0;
  /** Of the run: whole chunks, prefixes included. */
  #runBytes = 0;
  /** Of the chunk that is being filled behind them. */
  #partBytes = 0;
  #chunks = 0;
  /** The other run, on its way to the medium. */
  #writing: Promise<void> = Promise.resolve();
  /** Of the step before. A medium tells of a failure once: the next sync waits for this one. */
  #syncing: Promise<void> = Promise.resolve();
  #hasSyncFailed = false;
  /** Written since that began. */
  #unsyncedBytes = 0;
  /** A sync has not succeeded: what is read as it was written may never be on the medium (S4). */
  #isInDoubt = false;

  private constructor(draft: SnapshotWriterOptions) {
    this.#draft = draft;
    this.#headerBytes = encodeHeader(draft.header);
    this.#places = new ChunkOffsets(this.#headerBytes.length, draft.header);
    this.#run = this.#newRun();
  }

  /** Goes on after what an earlier one has left, if that is the beginning of the same file. */
  static async open(
    draft: SnapshotWriterOptions,
    leftBehind: boolean,
  ): Promise<FileSnapshotWriter> {
    const writer = new FileSnapshotWriter(draft);
    try {
      await withStorageErrors(draft.file, () => writer.#open(leftBehind));
    } catch (error) {
      await writer.suspend().catch(() => {});
      throw error;
    }
    return writer;
  }

  get bytes(): number {
    return this.#chunks * this.#places.chunkBytes + this.#partBytes;
  }

  /** What the medium says of these bytes may be thrown by a later call. */
  async write(bytes: Uint8Array): Promise<void> {
    const { chunkBytes } = this.#places;
    for (let at = 0; at < bytes.length; ) {
      const end = Math.min(bytes.length, at + chunkBytes - this.#partBytes);
      this.#run.set(bytes.subarray(at, end), this.#runBytes + chunkPrefixBytes + this.#partBytes);
      this.#partBytes += end - at;
      at = end;
      if (this.#partBytes === chunkBytes) this.#endChunk();
      if (this.#runBytes === this.#run.length) await this.#writeRun();
    }
  }

  async commit(): Promise<SnapshotMeta> {
    const { directory, files, header, target, expected } = this.#draft;
    const { file: name } = this.#draft;
    const { bytes } = this;
    if (this.#partBytes > 0) this.#endChunk();
    await this.#writeRun();
    await this.#writing;
    await this.#syncing;
    const digest = this.#hash.digest('hex');
    if (expected !== undefined && (expected.bytes !== bytes || expected.digest !== digest)) {
      await this.abort();
      const what = 'a copy that is not what it was to be; it is removed, take it from elsewhere';
      throw new SnapshotCorruptError(name, 0, what);
    }
    const end = encodeFooter(this.#headerBytes, { bytes, digest });
    await withStorageErrors(name, async () => {
      await this.#opened.write([end], this.#places.footerOffset(bytes));
      this.#isInDoubt = true;
      await this.#opened.sync();
      await this.#close();
      await files.rename(name, target);
      await files.syncDirectory(directory);
    });
    const meta = toSnapshotMeta(header.descriptor, { bytes, digest });
    this.#draft.onCommitted(meta);
    return meta;
  }

  async abort(): Promise<void> {
    if (this.#file === undefined) return;
    const { file, files } = this.#draft;
    await withStorageErrors(file, async () => {
      await this.#close();
      await files.remove(file);
    });
  }

  async suspend(): Promise<void> {
    if (this.#draft.expected === undefined) return this.abort();
    if (this.#file === undefined) return;
    // Whoever goes on verifies what is there, also when not all of it has got there.
    await this.#writeRun().catch(() => {});
    await this.#rested();
    if (this.#isInDoubt) return this.abort();
    await withStorageErrors(this.#draft.file, () => this.#close());
  }

  get #opened(): OpenFile {
    const file = this.#file;
    if (file === undefined) throw new Error('a writer was used after its end');
    return file;
  }

  /** Nothing is on its way to the medium any more, whatever became of it. */
  async #rested(): Promise<void> {
    await this.#writing.catch(() => {});
    await this.#syncing.catch(() => {});
  }

  async #close(): Promise<void> {
    await this.#rested();
    const file = this.#file;
    this.#file = undefined;
    this.#draft.onClosed();
    await file?.close();
  }

  async #open(leftBehind: boolean): Promise<void> {
    const { file, files, isDirect } = this.#draft;
    this.#file = await files.open(file, leftBehind ? 'write' : 'create', isDirect);
    if (leftBehind) await this.#goOn(this.#file);
    await this.#file.write([this.#headerBytes], 0);
    if (this.#chunks > 0) await this.#sync();
  }

  /**
   * Takes in every whole chunk that is there; what comes behind the last one is cut off. The last
   * two steps are written again: whoever was killed may not have heard that their sync had failed.
   * They are read as they were written then, and no later sync brings them to the medium (S4).
   */
  async #goOn(file: OpenFile): Promise<void> {
    const { expected } = this.#draft;
    const header = await readBytesAt(file, 0, this.#headerBytes.length);
    if (Buffer.compare(header, this.#headerBytes) !== 0) return file.truncate(0);
    const durableBytes = (await file.length()) - 2 * (stepBytes.copy + this.#run.length);
    const full = this.#places.chunkIndexOf(expected?.bytes ?? 0);
    while (this.#chunks < full) {
      const which = { number: this.#chunks, bytes: Infinity };
      const content = await readChunk(file, this.#places, which);
      if (content === undefined) break;
      if (this.#places.chunkOffset(this.#chunks + 1) > durableBytes)
        await this.#writeAgain(content);
      this.#hash.update(content);
      this.#chunks += 1;
    }
    this.#runFirst = this.#chunks;
    await file.truncate(this.#places.chunkOffset(this.#chunks));
  }

  #writeAgain(content: Uint8Array): Promise<void> {
    const chunk = Buffer.concat([encodeChunkPrefix(this.#chunks, content), content]);
    return writeChunks(this.#opened, this.#places, this.#chunks, chunk);
  }

  #newRun(): Buffer {
    const { chunkBytes } = this.#places;
    const chunks = Math.max(1, Math.min(runChunksMax, Math.floor(runBytesMax / chunkBytes)));
    return Buffer.allocUnsafeSlow(chunks * (chunkPrefixBytes + chunkBytes));
  }

  /** All but the last one are full. */
  #endChunk(): void {
    requires(
      () =>
        this.#partBytes > 0 && this.#runBytes % (chunkPrefixBytes + this.#places.chunkBytes) === 0,
      'snapshot-writer-1 every chunk but the last is full, and none is empty',
    );
    const start = this.#runBytes + chunkPrefixBytes;
    const content = this.#run.subarray(start, start + this.#partBytes);
    this.#run.set(encodeChunkPrefix(this.#chunks, content), this.#runBytes);
    this.#hash.update(content);
    this.#runBytes = start + this.#partBytes;
    this.#partBytes = 0;
    this.#chunks += 1;
  }

  /** Hands the run to the medium, once that has the one before; the other one is filled then. */
  async #writeRun(): Promise<void> {
    await this.#writing;
    // Not a step later: whoever goes on after a crash would not know of it (S4).
    if (this.#hasSyncFailed) await this.#syncing;
    if (this.#runBytes === 0) return;
    const run = this.#run.subarray(0, this.#runBytes);
    this.#writing = this.#store(run, this.#runFirst);
    this.#writing.catch(() => {});
    [this.#run, this.#otherRun] = [this.#otherRun ?? this.#newRun(), this.#run];
    this.#runFirst = this.#chunks;
    this.#runBytes = 0;
  }

  async #store(run: Uint8Array, first: number): Promise<void> {
    const { file, expected } = this.#draft;
    const bytesMax = expected === undefined ? stepBytes.save : stepBytes.copy;
    await withStorageErrors(file, () => writeChunks(this.#opened, this.#places, first, run));
    this.#unsyncedBytes += run.length;
    if (this.#unsyncedBytes >= bytesMax) {
      await this.#syncing;
      this.#unsyncedBytes = 0;
      this.#syncing = withStorageErrors(file, () => this.#sync());
      this.#syncing.catch(() => (this.#hasSyncFailed = true));
    }
    ensures(
      () => this.#unsyncedBytes < bytesMax,
      'snapshot-writer-2 a bounded part is not durable',
    );
  }

  async #sync(): Promise<void> {
    this.#isInDoubt = true;
    await this.#opened.sync();
    this.#isInDoubt = false;
  }
}
