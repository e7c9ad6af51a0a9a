/** A state machine that maps integer keys to fixed-size values, for the snapshot scenarios. */
import type { Batch, BatchResults, StateMachine } from '@rsl/core';
import { PagedStore, type ValueWriter } from './paged-store.ts';

const opcodes = { fill: 1, patch: 2 } as const;
const keyBytes = 4;
/** Every command starts with an opcode and a key. */
const headerBytes = 1 + keyBytes;
const chunkBytes = 64 * 1024;
const emptyResult = new Uint8Array(0);

/** Encodes a command that creates `count` values under consecutive keys, starting at `from`. */
export function encodeFill(from: number, count: number): Uint8Array {
  const command = Buffer.alloc(headerBytes + 4);
  command.writeUInt8(opcodes.fill, 0);
  command.writeUInt32LE(from, 1);
  command.writeUInt32LE(count, headerBytes);
  return new Uint8Array(command);
}

/** Encodes a command of the given size (at least 5) that overwrites the start of one value. */
export function encodePatch(key: number, bytes: number): Uint8Array {
  const command = Buffer.alloc(bytes, key & 0xff);
  command.writeUInt8(opcodes.patch, 0);
  command.writeUInt32LE(key, 1);
  return new Uint8Array(command);
}

export class LargeStateMachine implements StateMachine {
  readonly #valueBytes: number;
  #store: PagedStore;

  constructor(valueBytes: number) {
    this.#valueBytes = valueBytes;
    this.#store = new PagedStore(valueBytes);
  }

  get count(): number {
    return this.#store.size;
  }

  execute(batch: Batch, results: BatchResults): void {
    const bytes = bufferOf(batch.bytes);
    for (let i = 0; i < batch.count; i += 1) {
      const pos = batch.start(i);
      const key = bytes.readUInt32LE(pos + 1);
      if (bytes[pos] === opcodes.patch)
        this.#store.patch(key, bytes.subarray(pos + headerBytes, batch.end(i)));
      else this.#fill(key, bytes.readUInt32LE(pos + headerBytes));
      results.push(emptyResult);
    }
  }

  save(): Iterable<Uint8Array> {
    return this.#encodeChunks(this.#store.freeze());
  }

  async load(chunks: AsyncIterable<Uint8Array>): Promise<void> {
    this.#store = new PagedStore(this.#valueBytes);
    const entryBytes = keyBytes + this.#valueBytes;
    const loadEntry = (bytes: Buffer, pos: number): void => {
      this.#store.patch(bytes.readUInt32LE(pos), bytes.subarray(pos + keyBytes, pos + entryBytes));
    };
    // Assembles an entry that may be split across chunks.
    const splitEntry = Buffer.alloc(entryBytes);
    let filledBytes = 0;
    for await (const chunk of chunks) {
      const bytes = bufferOf(chunk);
      let pos = bytes.copy(splitEntry, filledBytes);
      filledBytes += pos;
      if (filledBytes < entryBytes) continue;
      loadEntry(splitEntry, 0);
      for (; pos + entryBytes <= bytes.length; pos += entryBytes) loadEntry(bytes, pos);
      filledBytes = bytes.copy(splitEntry, 0, pos);
    }
  }

  *#encodeChunks(entries: Iterable<[number, ValueWriter]>): Generator<Uint8Array> {
    const entryBytes = keyBytes + this.#valueBytes;
    let [chunk, pos] = [Buffer.allocUnsafeSlow(chunkBytes), 0];
    for (const [key, write] of entries) {
      if (pos + entryBytes > chunkBytes) {
        yield chunk.subarray(0, pos);
        [chunk, pos] = [Buffer.allocUnsafeSlow(chunkBytes), 0];
      }
      chunk.writeUInt32LE(key, pos);
      write(chunk, pos + keyBytes);
      pos += entryBytes;
    }
    yield chunk.subarray(0, pos);
  }

  #fill(from: number, count: number): void {
    const value = Buffer.alloc(this.#valueBytes, 1);
    for (let key = from; key < from + count; key += 1) {
      value.writeUInt32LE(key, 0);
      this.#store.patch(key, value);
    }
  }
}

const bufferOf = (bytes: Uint8Array): Buffer =>
  Buffer.from(bytes.buffer, bytes.byteOffset, bytes.byteLength);
