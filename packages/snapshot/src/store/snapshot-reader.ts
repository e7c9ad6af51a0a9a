import { createHash } from 'node:crypto';
import { SnapshotCorruptError } from '@rsl/core';
import type { SnapshotMeta, SnapshotReader } from '@rsl/core/protocol';
import { readChunk } from './chunks.ts';
import { withStorageErrors } from '../errors.ts';
import type { OpenFile } from './file-system.ts';
import type { ChunkOffsets } from './file-format.ts';

/** Read before they are asked for; one if that is larger. Node has four threads for files. */
const aheadChunksMax = 3;
const aheadBytesMax = 4 * 1024 * 1024;

const nothing = (): void => {};

/** Reads one committed snapshot, a chunk at a time, each verified. */
export class FileSnapshotReader implements SnapshotReader {
  readonly meta: SnapshotMeta;
  readonly #name: string;
  readonly #places: ChunkOffsets;
  readonly #ended: () => void;
  #file: OpenFile | undefined;
  /** The chunk that was read last; its content, unless that was given away. */
  #number = -1;
  #content: Uint8Array | undefined;
  /** Those behind it, on their way: most are read one after the other. */
  readonly #ahead: Promise<Uint8Array>[] = [];
  /** Of a chunk that nobody was given: new memory for the next would be garbage. */
  #spare: Uint8Array | undefined;
  #calls: Promise<void> = Promise.resolve();

  constructor(
    name: string,
    meta: SnapshotMeta,
    file: OpenFile,
    places: ChunkOffsets,
    ended: () => void,
  ) {
    this.#name = name;
    this.meta = meta;
    this.#file = file;
    this.#places = places;
    this.#ended = ended;
  }

  read(offset: number, bytesMax: number): Promise<Uint8Array> {
    return this.#inTurn(() => this.#read(offset, bytesMax));
  }

  verify(): Promise<void> {
    return this.#inTurn(() => this.#verify());
  }

  close(): Promise<void> {
    return this.#inTurn(() => this.#close());
  }

  /** Calls that overlap would take each other's chunks. */
  #inTurn<T>(call: () => Promise<T>): Promise<T> {
    const result = this.#calls.then(call);
    this.#calls = result.then(nothing, nothing);
    return result;
  }

  async #read(offset: number, bytesMax: number): Promise<Uint8Array> {
    if (offset >= this.meta.bytes || bytesMax <= 0) return new Uint8Array(0);
    const number = this.#places.chunkIndexOf(offset);
    const content = await this.#take(number);
    const from = offset - number * this.#places.chunkBytes;
    if (from > 0 || bytesMax < content.length) return content.slice(from, from + bytesMax);
    this.#content = undefined;
    return content;
  }

  async #verify(): Promise<void> {
    const hash = createHash('sha256');
    const { bytes, digest } = this.meta;
    for (let number = 0; number * this.#places.chunkBytes < bytes; number += 1) {
      hash.update(await this.#take(number));
    }
    if (hash.digest('hex') === digest) return;
    throw new SnapshotCorruptError(this.#name, 0, 'not the content that was committed');
  }

  async #close(): Promise<void> {
    const file = this.#file;
    this.#file = undefined;
    if (file === undefined) return;
    await this.#rested();
    this.#ended();
    await withStorageErrors(this.#name, () => file.close());
  }

  /** Reads one, and begins with those behind it if they are read in order. */
  async #take(number: number): Promise<Uint8Array> {
    if (number === this.#number && this.#content !== undefined) return this.#content;
    const isNext = number === this.#number + 1;
    this.#spare = this.#content;
    this.#content = undefined;
    // Should this one fail, none is the next.
    this.#number = NaN;
    // One that has failed leaves those behind it: they are of no use to whoever comes next.
    if (!isNext) await this.#rested();
    const content = await (this.#ahead.shift() ?? this.#chunk(number));
    this.#content = content;
    this.#number = number;
    if (isNext) this.#readAhead();
    return content;
  }

  #readAhead(): void {
    const { chunkBytes } = this.#places;
    const chunksMax = Math.max(1, Math.min(aheadChunksMax, Math.floor(aheadBytesMax / chunkBytes)));
    while (this.#ahead.length < chunksMax) {
      const number = this.#number + 1 + this.#ahead.length;
      if (number * chunkBytes >= this.meta.bytes) return;
      const chunk = this.#chunk(number);
      // Said to whoever asks for it.
      chunk.catch(nothing);
      this.#ahead.push(chunk);
    }
  }

  /** Nothing is being read any more, whatever became of it. */
  async #rested(): Promise<void> {
    await Promise.allSettled(this.#ahead.splice(0));
  }

  async #chunk(number: number): Promise<Uint8Array> {
    const file = this.#file;
    if (file === undefined) throw new Error('a reader was used after its end');
    const { bytes } = this.meta;
    const memory = this.#spare;
    this.#spare = undefined;
    const content = await withStorageErrors(this.#name, () =>
      readChunk(file, this.#places, { number, bytes }, memory),
    );
    if (content !== undefined) return content;
    const place = this.#places.chunkOffset(number);
    throw new SnapshotCorruptError(this.#name, place, 'a chunk whose checksum does not fit');
  }
}
