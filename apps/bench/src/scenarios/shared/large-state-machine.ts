/** A state machine of so many values by number: the state that is saved, copied and loaded. */
import type { Batch, BatchResults, StateMachine } from '@rsl/core';
import {
  type ValueStore,
  valueStores,
  type ValueStoreKind,
  type ValueWriter,
} from './value-stores.ts';
import type { LargeStateReplicaOptions } from './types.ts';

const kinds = { fill: 1, patch: 2 } as const;
const numberBytes = 4;
const pieceBytes = 64 * 1024;
const nothing = new Uint8Array(0);

/** Values `from` to `from + count - 1`, each as long as all. Not a byte of them is in the log. */
export function encodeFill(from: number, count: number): Uint8Array {
  const command = Buffer.alloc(9);
  command.writeUInt8(kinds.fill, 0);
  command.writeUInt32LE(from, 1);
  command.writeUInt32LE(count, 5);
  return new Uint8Array(command);
}

/** Puts new bytes in front of one value; `bytes` with what says which, 5 at least. */
export function encodePatch(key: number, bytes: number): Uint8Array {
  const command = Buffer.alloc(bytes, key & 0xff);
  command.writeUInt8(kinds.patch, 0);
  command.writeUInt32LE(key, 1);
  return new Uint8Array(command);
}

export class LargeStateMachine implements StateMachine {
  readonly #valueBytes: number;
  readonly #valueStoreKind: ValueStoreKind;
  #holder: ValueStore;

  constructor({
    valueStoreKind,
    valueBytes,
  }: Pick<LargeStateReplicaOptions, 'valueStoreKind' | 'valueBytes'>) {
    this.#valueBytes = valueBytes;
    this.#valueStoreKind = valueStoreKind;
    this.#holder = new valueStores[valueStoreKind](valueBytes);
  }

  get count(): number {
    return this.#holder.size;
  }

  execute(batch: Batch, results: BatchResults): void {
    const bytes = bufferOf(batch.bytes);
    for (let i = 0; i < batch.count; i += 1) {
      const at = batch.start(i);
      const key = bytes.readUInt32LE(at + 1);
      if (bytes[at] === kinds.patch) this.#holder.patch(key, bytes.subarray(at + 5, batch.end(i)));
      else this.#fill(key, bytes.readUInt32LE(at + 5));
      results.push(nothing);
    }
  }

  save(): Iterable<Uint8Array> {
    return this.#pieces(this.#holder.freeze());
  }

  async load(chunks: AsyncIterable<Uint8Array>): Promise<void> {
    this.#holder = new valueStores[this.#valueStoreKind](this.#valueBytes);
    const entryBytes = numberBytes + this.#valueBytes;
    const take = (bytes: Buffer, at: number): void => {
      this.#holder.patch(bytes.readUInt32LE(at), bytes.subarray(at + numberBytes, at + entryBytes));
    };
    // Only an entry that lies in several chunks is put together.
    const begun = Buffer.alloc(entryBytes);
    let begunBytes = 0;
    for await (const chunk of chunks) {
      const bytes = bufferOf(chunk);
      let at = bytes.copy(begun, begunBytes);
      begunBytes += at;
      if (begunBytes < entryBytes) continue;
      take(begun, 0);
      for (; at + entryBytes <= bytes.length; at += entryBytes) take(bytes, at);
      begunBytes = bytes.copy(begun, 0, at);
    }
  }

  *#pieces(frozen: Iterable<[number, ValueWriter]>): Generator<Uint8Array> {
    const entryBytes = numberBytes + this.#valueBytes;
    let [piece, at] = [Buffer.allocUnsafeSlow(pieceBytes), 0];
    for (const [key, put] of frozen) {
      if (at + entryBytes > pieceBytes) {
        yield piece.subarray(0, at);
        [piece, at] = [Buffer.allocUnsafeSlow(pieceBytes), 0];
      }
      piece.writeUInt32LE(key, at);
      put(piece, at + numberBytes);
      at += entryBytes;
    }
    yield piece.subarray(0, at);
  }

  #fill(from: number, count: number): void {
    const value = Buffer.alloc(this.#valueBytes, 1);
    for (let key = from; key < from + count; key += 1) {
      value.writeUInt32LE(key, 0);
      this.#holder.patch(key, value);
    }
  }
}

const bufferOf = (bytes: Uint8Array): Buffer =>
  Buffer.from(bytes.buffer, bytes.byteOffset, bytes.byteLength);
