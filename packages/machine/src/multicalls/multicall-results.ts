/**
 * Collects the results of a *multicall*: one command that holds many calls. The encoded result
 * marks which calls failed, but omits their errors: the result must be identical on all replicas,
 * and error messages may not be. The errors are passed in memory instead, which works because all
 * callers are on the replica that proposed the multicall.
 */
import type { BatchResults, RslError, Slot } from '@rsl/core';
import { type MachineCodec, resultKinds } from '../machine-codec.ts';
import { ValueListWriter } from './value-lists.ts';

/** The error (or encoded error) of each failed call, by its slot and its index in the slot. */
export type CallFailures = Map<Slot, Map<number, RslError | Uint8Array>>;

/** The entry for a failed call. Its value, 0, is a placeholder. */
const failedCallTokens = [resultKinds.exception, 0];
const emptyBytes = new Uint8Array(0);

export class MulticallResults implements BatchResults {
  readonly #results: BatchResults;
  readonly #codec: MachineCodec;
  readonly #failures: CallFailures;
  readonly #slot: Slot;
  /** Encodes the first call's position, then each result. Undefined if no results are needed. */
  readonly #writer: ValueListWriter | undefined;
  /** The index of the current call among all calls in the slot. */
  #offset: number;

  /**
   * `i` is the multicall's index in its batch. `offset` is the index of the multicall's first call
   * among all calls in `slot`.
   */
  constructor(
    { codec, failures }: { readonly codec: MachineCodec; readonly failures: CallFailures },
    results: BatchResults,
    i: number,
    slot: Slot,
    offset: number,
  ) {
    this.#slot = slot;
    this.#results = results;
    this.#codec = codec;
    this.#failures = failures;
    this.#writer = results.isWanted(i)
      ? new ValueListWriter(`${slot}.${offset}`, /* bytesMax */ Infinity)
      : undefined;
    this.#offset = offset;
  }

  isWanted(): boolean {
    return this.#writer !== undefined;
  }

  /** Adds the result of a call that succeeded. */
  pushValue(value: unknown): void {
    try {
      const writer = this.#writer;
      if (writer !== undefined && !writer.tryAddToRun(resultKinds.value, value))
        writer.add(this.#codec.tokenizeResult(value));
      this.#offset += 1;
    } catch {
      // The value cannot be encoded. `encodeResult` returns an encoded error that explains why.
      this.push(this.#codec.encodeResult(resultKinds.value, value));
    }
  }

  /** Adds the result of a call that failed. Successful calls use `pushValue`. */
  push(result: Uint8Array, error?: RslError): void {
    if (this.#writer !== undefined) {
      this.#writer.add(failedCallTokens);
      let failures = this.#failures.get(this.#slot);
      if (failures === undefined) this.#failures.set(this.#slot, (failures = new Map()));
      failures.set(this.#offset, error ?? new Uint8Array(result));
    }
    this.#offset += 1;
  }

  recordError(code: string, exception?: unknown): void {
    this.#results.recordError(code, exception, this.#offset);
  }

  /** Pushes the result of the whole multicall. */
  end(): void {
    this.#results.push(this.#writer?.end() ?? emptyBytes);
  }
}
