/**
 * Collects the results of a *multicall*: one command that holds many calls. Its result is a list of
 * values (see value-lists.ts) whose header is the position of the first call.
 */
import type { BatchResults, OverloadedError, RslError, Slot } from '@rsl/core';
import { type MachineCodec, resultKinds } from '../codec/machine-codec.ts';
import type { ResultMeter } from '../codec/result-meter.ts';
import { packTokens, packTokensIntoScratch } from '../values/tokens.ts';
import { tokensOf } from '../values/value-codec.ts';
import { ValueListWriter } from '../codec/value-lists.ts';

/** The label of each call's value in the list. */
export const callOutcomes = {
  succeeded: resultKinds.value, // The value is the call's result.
  encoded: 1, // The value holds the bytes that the call would have as its result on its own.
  refused: 2, // The call did not enter the log. The value is the error's code.
} as const;

const emptyBytes = new Uint8Array(0);
/** A larger result is encoded at once, because its tokens would stay on the heap. */
const tokenizedBytesMax = 1_024;

export class MulticallResults implements BatchResults {
  readonly #results: BatchResults;
  readonly #codec: MachineCodec;
  readonly #header: string;
  /** Undefined if no results are needed. */
  readonly #writer: ValueListWriter | undefined;
  /** The index of the current call among all calls in the slot. */
  #offset: number;
  #hasErrors = false;

  /**
   * `i` is the multicall's index in its batch. `offset` is the index of the multicall's first call
   * among all calls in `slot`.
   */
  constructor(
    codec: MachineCodec,
    results: BatchResults,
    { i, offset, slot }: { readonly i: number; readonly offset: number; readonly slot: Slot },
  ) {
    this.#header = `${slot}.${offset}`;
    this.#results = results;
    this.#codec = codec;
    this.#writer = results.isWanted(i) ? new ValueListWriter(this.#header) : undefined;
    this.#offset = offset;
  }

  isWanted(): boolean {
    return this.#writer !== undefined;
  }

  /** Adds the result of a call that succeeded, which `meter` has just measured. */
  pushValue(value: unknown, { bytes, tokens }: ResultMeter): void {
    const isLarge = tokens !== undefined && bytes > tokenizedBytesMax;
    const isUnsupported = tokens !== undefined && tokens[0] !== resultKinds.value;
    if (this.isWanted() && (isLarge || isUnsupported)) this.push(packTokensIntoScratch(tokens));
    else this.#add(callOutcomes.succeeded, value, tokens);
  }

  /** Adds the result of a call that failed, or one that `pushValue` has encoded. */
  push(result: Uint8Array, error?: RslError): void {
    if (error !== undefined && this.#writer !== undefined)
      this.#codec.failures.add(this.#header, this.#writer.count, error);
    this.#add(callOutcomes.encoded, result);
  }

  pushRefusal(code: string): void {
    this.#add(callOutcomes.refused, code);
  }

  #add(outcome: number, value: unknown, tokens?: unknown[]): void {
    const writer = this.#writer;
    if (tokens !== undefined) writer?.add(tokens);
    else if (writer?.tryAddToRun(outcome, value) === false)
      writer.add(tokensOf(outcome, value, 'result'));
    this.#offset += 1;
  }

  recordError(code: string, exception?: unknown): void {
    this.#hasErrors = true;
    this.#results.recordError(code, exception, this.#offset);
  }

  countRefusal(error: OverloadedError): void {
    this.#results.countRefusal?.(error);
  }

  /** Pushes the result of the whole multicall. */
  end(): void {
    // Replicas must not compare the messages of errors, which may differ by RSL version. They
    // still compare the codes, and `Release.slotChecksum` covers the other calls.
    if (this.#hasErrors) this.#results.summarize?.(this.#offset);
    this.#results.push(this.#writer === undefined ? emptyBytes : packTokens(this.#writer.end()));
  }
}
