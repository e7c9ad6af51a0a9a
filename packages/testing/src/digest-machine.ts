/** A minimal state machine for tests, whose state is a digest of the commands it has executed. */
import { crc32 as crc32OfText } from 'node:zlib';
import { crc32 } from '@rsl/bytes';
import type { Batch, BatchResults, StateMachine } from '@rsl/core';

/** Describes one batch that a `DigestMachine` has executed. */
export interface ExecutedDigest {
  readonly slot: number;
  readonly timeMs: number;
  readonly commands: readonly string[];
  /** The digest of all batches up to and including this one. */
  readonly digest: number;
}

/** Hashes every command into one digest. A command's result is `<slot>.<index in batch>`. */
export class DigestMachine implements StateMachine {
  readonly #onExecuted: ((executed: ExecutedDigest) => void) | undefined;
  digest = 0;
  slot = 0;

  constructor(onExecuted?: (executed: ExecutedDigest) => void) {
    this.#onExecuted = onExecuted;
  }

  execute(batch: Batch, results: BatchResults): void {
    const { slot, timeMs } = batch;
    for (let i = 0; i < batch.count; i += 1) {
      const [start, end] = [batch.start(i), batch.end(i)];
      this.digest = crc32(batch.bytes, this.#mixLength(end - start), start, end);
      results.push(Buffer.from(`${slot}.${i}`));
    }
    this.digest = crc32OfText(`${slot} at ${timeMs}`, this.digest);
    this.slot = slot;
    this.#onExecuted?.({ slot, timeMs, commands: commandsOf(batch), digest: this.digest });
  }

  /** Returns the last executed slot, as decimal text. */
  query(): Uint8Array {
    return Buffer.from(`${this.slot}`);
  }

  /**
   * Deliberately captures the state late, when the first chunk is read. Tests then catch a replica
   * that executes a slot between calling `save` and reading that chunk.
   */
  *save(): Iterable<Uint8Array> {
    yield Buffer.from(JSON.stringify([this.slot, this.digest]));
  }

  async load(chunks: AsyncIterable<Uint8Array>): Promise<void> {
    const parts: Uint8Array[] = [];
    for await (const chunk of chunks) parts.push(chunk);
    [this.slot, this.digest] = JSON.parse(Buffer.concat(parts).toString()) as [number, number];
  }

  /** Mixes in a command's length, so that command boundaries affect the digest. */
  #mixLength(length: number): number {
    return Math.imul(this.digest ^ length, 0x0100_0193) >>> 0; // The 32-bit FNV prime.
  }
}

const commandsOf = (batch: Batch): string[] =>
  Array.from({ length: batch.count }, (_, i) =>
    Buffer.from(batch.bytes.subarray(batch.start(i), batch.end(i))).toString(),
  );
