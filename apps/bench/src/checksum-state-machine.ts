import type { Batch, BatchResults, StateMachine } from '@rsl/core';

/** The word that a command begins with says what its result must be. */
export const expectedResultOf = (word: number): number =>
  Math.imul(word ^ 0x5bd1_e995, 0x9e37_79b1) >>> 0;

/**
 * The least that a state machine can do and still be one: its state depends on every command and on
 * their order, and every command has a result of its own.
 */
export class ChecksumStateMachine implements StateMachine {
  count = 0;
  sum = 0;
  /** Copied each time it is pushed. */
  readonly #result = new Uint8Array(4);

  execute(batch: Batch, results: BatchResults): void {
    const { bytes, count } = batch;
    const view = new DataView(bytes.buffer, bytes.byteOffset, bytes.byteLength);
    let { sum } = this;
    for (let i = 0; i < count; i += 1) {
      const word = view.getUint32(batch.start(i), true);
      sum = (Math.imul(sum, 31) + word) >>> 0;
      results.push(this.#resultOf(word));
    }
    this.sum = sum;
    this.count += count;
  }

  /** What the same word gives as a command: a question has an answer of its own, too. */
  query(question: Uint8Array): Uint8Array {
    // Not by a DataView: to make one takes longer than all else that a question costs here.
    let word = 0;
    for (let at = 3; at >= 0; at -= 1) word = (word << 8) | (question[at] ?? 0);
    return this.#resultOf(word);
  }

  #resultOf(word: number): Uint8Array {
    const answer = expectedResultOf(word);
    const result = this.#result;
    result[0] = answer;
    result[1] = answer >>> 8;
    result[2] = answer >>> 16;
    result[3] = answer >>> 24;
    return result;
  }

  save(): Uint8Array[] {
    return [this.#state];
  }

  async load(chunks: AsyncIterable<Uint8Array>): Promise<void> {
    const parts: Uint8Array[] = [];
    for await (const chunk of chunks) parts.push(chunk);
    const state = Buffer.concat(parts);
    this.count = state.readDoubleLE(0);
    this.sum = state.readUInt32LE(8);
  }

  get #state(): Uint8Array {
    const state = Buffer.alloc(12);
    state.writeDoubleLE(this.count, 0);
    state.writeUInt32LE(this.sum, 8);
    return new Uint8Array(state);
  }
}
