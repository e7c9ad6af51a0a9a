import { crc32 as crc32OfText } from 'node:zlib';
import { crc32 } from '../codec/crc32.ts';
import type { Batch, BatchResults, StateMachine } from '../ports/state-machine.ts';

/** What was executed in one slot. */
export interface ExecutedDigest {
  readonly slot: number;
  readonly timeMs: number;
  readonly commands: readonly string[];
  /** Of everything executed so far, in order. */
  readonly digest: number;
}

/** Remembers what it executed by a digest; the result of a command is its position. */
export class DigestMachine implements StateMachine {
  readonly #executed: ((what: ExecutedDigest) => void) | undefined;
  digest = 0;
  slot = 0;

  constructor(executed?: (what: ExecutedDigest) => void) {
    this.#executed = executed;
  }

  execute(batch: Batch, results: BatchResults): void {
    const { slot, timeMs } = batch;
    for (let i = 0; i < batch.count; i += 1) {
      const [start, end] = [batch.start(i), batch.end(i)];
      this.digest = crc32(batch.bytes, this.#mixed(end - start), start, end);
      results.push(Buffer.from(`${slot}.${i}`));
    }
    this.digest = crc32OfText(`${slot} at ${timeMs}`, this.digest);
    this.slot = slot;
    this.#executed?.({ slot, timeMs, commands: commandsOf(batch), digest: this.digest });
  }

  /** The slot that its state reflects. */
  query(): Uint8Array {
    return Buffer.from(`${this.slot}`);
  }

  /** A generator on purpose: simulations then fail if a replica requests the first chunk late. */
  *save(): Iterable<Uint8Array> {
    yield Buffer.from(JSON.stringify([this.slot, this.digest]));
  }

  async load(chunks: AsyncIterable<Uint8Array>): Promise<void> {
    const parts: Uint8Array[] = [];
    for await (const chunk of chunks) parts.push(chunk);
    [this.slot, this.digest] = JSON.parse(Buffer.concat(parts).toString()) as [number, number];
  }

  /** Where a command begins and ends counts as well as its bytes. */
  #mixed(length: number): number {
    return Math.imul(this.digest ^ length, 0x0100_0193) >>> 0;
  }
}

const commandsOf = (batch: Batch): string[] =>
  Array.from({ length: batch.count }, (_, i) =>
    Buffer.from(batch.bytes.subarray(batch.start(i), batch.end(i))).toString(),
  );
