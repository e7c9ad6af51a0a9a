/**
 * Collects the results of the calls in one bundle. Only the replica that proposed a bundle waits
 * for it, so errors reach their callers in memory. The encoded result merely marks the calls that
 * failed. It holds no error message, so replicas can compare all of it.
 */
import type { RslError } from '../../errors/errors.ts';
import type { BatchResults } from '../../ports/state-machine.ts';
import { packTokens } from '../../values/tokens.ts';
import { type MachineCodec, resultKinds } from '../machine-codec.ts';
import { TokenListWriter } from './token-lists.ts';

/** Why calls of the executing slot failed, by offset: an error, or the encoding of one. */
export type CallFailures = Map<number, RslError | Uint8Array>;

const failedCall = [resultKinds.exception];
const emptyBytes = new Uint8Array(0);

export class BundleResults implements BatchResults {
  readonly #results: BatchResults;
  readonly #codec: MachineCodec;
  readonly #failures: CallFailures;
  /** Undefined if nobody wants the results. The header is the offset of the first call. */
  readonly #lists: TokenListWriter | undefined;
  #offset: number;

  /** The bundle is command `i` of the slot, and its first call has the offset `offset`. */
  constructor(
    { codec, failures }: { readonly codec: MachineCodec; readonly failures: CallFailures },
    results: BatchResults,
    i: number,
    offset: number,
  ) {
    this.#results = results;
    this.#codec = codec;
    this.#failures = failures;
    this.#lists = results.isWanted(i) ? new TokenListWriter(offset) : undefined;
    this.#offset = offset;
  }

  isWanted(): boolean {
    return this.#lists !== undefined;
  }

  /** Adds the result of a call that succeeded. */
  pushValue(value: unknown): void {
    try {
      this.#lists?.add(this.#codec.resultTokens(value));
      this.#offset += 1;
    } catch {
      // Encoding the value alone gives the error that explains what is wrong with it.
      this.push(this.#codec.encodeResult(resultKinds.value, value));
    }
  }

  /** Adds the result of a call that failed. */
  push(result: Uint8Array, error?: RslError): void {
    if (this.#lists !== undefined) {
      this.#lists.add(failedCall);
      this.#failures.set(this.#offset, error ?? new Uint8Array(result));
    }
    this.#offset += 1;
  }

  recordError(code: string, exception?: unknown): void {
    this.#results.recordError(code, exception, this.#offset);
  }

  /** Pushes the result of the whole bundle. */
  end(): void {
    this.#results.push(this.#lists === undefined ? emptyBytes : packTokens(this.#lists.tokens));
  }
}
