/** A state machine that maps integer keys to fixed-size values, for the snapshot scenarios. */
import type { Batch, BatchResults, StateMachine } from '@rsl/core';
import {
  type ValueStore,
  type ValueStoreKind,
  type ValueWriter,
  valueStores,
} from './value-stores.ts';

const kinds = { fill: 1, patch: 2 } as const;
const keyBytes = 4;
const chunkBytes = 64 * 1024;
const emptyResult = new Uint8Array(0);

/** Encodes a command that creates `count` values, starting at key `from`, when it executes. */
export function encodeFill(from: number, count: number): Uint8Array {
  const command = Buffer.alloc(9);
  command.writeUInt8(kinds.fill, 0);
  command.writeUInt32LE(from, 1);
  command.writeUInt32LE(count, 5);
  return new Uint8Array(command);
}

/** Encodes a command that overwrites the start of one value. Its size `bytes` is at least 5. */
export function encodePatch(key: number, bytes: number): Uint8Array {
  const command = Buffer.alloc(bytes, key & 0xff);
  command.writeUInt8(kinds.patch, 0);
  command.writeUInt32LE(key, 1);
  return new Uint8Array(command);
}

export class LargeStateMachine implements StateMachine {
  readonly #valueBytes: number;
  readonly #valueStoreKind: ValueStoreKind;
  #store: ValueStore;

  constructor(options: { readonly valueStoreKind: ValueStoreKind; readonly valueBytes: number }) {
    this.#valueBytes = options.valueBytes;
    this.#valueStoreKind = options.valueStoreKind;
    this.#store = new valueStores[options.valueStoreKind](options.valueBytes);
  }

  get count(): number {
    return this.#store.size;
  }

  execute(batch: Batch, results: BatchResults): void {
    const bytes = bufferOf(batch.bytes);
    for (let i = 0; i < batch.count; i += 1) {
      const at = batch.start(i);
      const key = bytes.readUInt32LE(at + 1);
      if (bytes[at] === kinds.patch) this.#store.patch(key, bytes.subarray(at + 5, batch.end(i)));
      else this.#fill(key, bytes.readUInt32LE(at + 5));
      results.push(emptyResult);
    }
  }

  save(): Iterable<Uint8Array> {
    return this.#encodeChunks(this.#store.freeze());
  }

  async load(chunks: AsyncIterable<Uint8Array>): Promise<void> {
    this.#store = new valueStores[this.#valueStoreKind](this.#valueBytes);
    const entryBytes = keyBytes + this.#valueBytes;
    const loadEntry = (bytes: Buffer, at: number): void => {
      this.#store.patch(bytes.readUInt32LE(at), bytes.subarray(at + keyBytes, at + entryBytes));
    };
    // Holds the first entry of each chunk, which may have started in an earlier chunk.
    const partial = Buffer.alloc(entryBytes);
    let partialBytes = 0;
    for await (const chunk of chunks) {
      const bytes = bufferOf(chunk);
      let at = bytes.copy(partial, partialBytes);
      partialBytes += at;
      if (partialBytes < entryBytes) continue;
      loadEntry(partial, 0);
      for (; at + entryBytes <= bytes.length; at += entryBytes) loadEntry(bytes, at);
      partialBytes = bytes.copy(partial, 0, at);
    }
  }

  *#encodeChunks(frozen: Iterable<[number, ValueWriter]>): Generator<Uint8Array> {
    const entryBytes = keyBytes + this.#valueBytes;
    let [chunk, at] = [Buffer.allocUnsafeSlow(chunkBytes), 0];
    for (const [key, write] of frozen) {
      if (at + entryBytes > chunkBytes) {
        yield chunk.subarray(0, at);
        [chunk, at] = [Buffer.allocUnsafeSlow(chunkBytes), 0];
      }
      chunk.writeUInt32LE(key, at);
      write(chunk, at + keyBytes);
      at += entryBytes;
    }
    yield chunk.subarray(0, at);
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
