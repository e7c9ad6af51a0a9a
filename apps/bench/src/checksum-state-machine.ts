/**
 * A minimal state machine whose state depends on every command and on their order. The first four
 * bytes of a command are its ID, and the command's result is a hash of that ID.
 */
import type { Batch, BatchResults, StateMachine } from '@rsl/core';

export const expectedResultOf = (commandId: number): number =>
  Math.imul(commandId ^ 0x5bd1_e995, 0x9e37_79b1) >>> 0;

export class ChecksumStateMachine implements StateMachine {
  commandCount = 0;
  checksum = 0;
  /** Reused for every result, since `results.push` copies it. */
  readonly #result = new Uint8Array(4);

  execute(batch: Batch, results: BatchResults): void {
    const { bytes, count } = batch;
    const view = new DataView(bytes.buffer, bytes.byteOffset, bytes.byteLength);
    let { checksum } = this;
    for (let i = 0; i < count; i += 1) {
      const commandId = view.getUint32(batch.start(i), true);
      checksum = (Math.imul(checksum, 31) + commandId) >>> 0;
      results.push(this.#resultOf(commandId));
    }
    this.checksum = checksum;
    this.commandCount += count;
  }

  /** A query also starts with an ID, and returns the same result as a command with that ID. */
  query(query: Uint8Array): Uint8Array {
    // Decode the ID by hand: creating a DataView would cost more than the rest of the query.
    let commandId = 0;
    for (let i = 3; i >= 0; i -= 1) commandId = (commandId << 8) | (query[i] ?? 0);
    return this.#resultOf(commandId);
  }

  #resultOf(commandId: number): Uint8Array {
    const value = expectedResultOf(commandId);
    const result = this.#result;
    result[0] = value;
    result[1] = value >>> 8;
    result[2] = value >>> 16;
    result[3] = value >>> 24;
    return result;
  }

  save(): Uint8Array[] {
    return [this.#encodedState];
  }

  async load(chunks: AsyncIterable<Uint8Array>): Promise<void> {
    const received: Uint8Array[] = [];
    for await (const chunk of chunks) received.push(chunk);
    const state = Buffer.concat(received);
    this.commandCount = state.readDoubleLE(0);
    this.checksum = state.readUInt32LE(8);
  }

  get #encodedState(): Uint8Array {
    const state = Buffer.alloc(12);
    state.writeDoubleLE(this.commandCount, 0);
    state.writeUInt32LE(this.checksum, 8);
    return new Uint8Array(state);
  }
}
