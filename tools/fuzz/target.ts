/**
 * What a fuzz target is, and helpers for writing one. A target is a module in targets/ that exports
 * `target`. It does not depend on the fuzzer, so the tests can run it too.
 */
import { deepStrictEqual } from 'node:assert';

/**
 * Runs one decoding step and returns its result, which may be a promise. The costs of all steps of
 * an input are added up. See `FuzzTarget.isBeforeLogin`.
 */
export type Measure = <T>(step: () => T) => T;

export interface Decoder {
  /** Returns valid inputs. Build them with the encoders, so that they follow format changes. */
  seeds(): readonly Uint8Array[] | Promise<readonly Uint8Array[]>;
  /**
   * Decodes `input` inside `measure`, and checks the result outside it. Lets every error escape.
   * It may modify `input`, and must keep no state, because an input may be run several times.
   */
  run(input: Uint8Array, measure: Measure): void | Promise<void>;
}

export interface FuzzTarget extends Decoder {
  /**
   * The decoder's files or folders, relative to the repository. Only their coverage guides the
   * fuzzer and is reported.
   */
  readonly files: readonly string[];
  /** True if someone who has not logged in can send the input. Only then is its cost limited. */
  readonly isBeforeLogin?: boolean;
  /** The length of the longest input to generate. Defaults to 4,096, or the longest seed. */
  readonly inputBytesMax?: number;
  /**
   * Returns true for the documented ways to refuse an input. Any other error is a finding, and so
   * is any error that is thrown outside `measure`.
   */
  isRefusal(error: unknown): boolean;
}

/** Returns an `isRefusal` that accepts errors with the given codes. */
export const hasCode =
  (...codes: readonly string[]) =>
  (error: unknown): boolean =>
    error instanceof Error && 'code' in error && codes.includes(String(error.code));

/** Combines related decoders into one. The first byte of an input selects the decoder. */
export function oneOf(...decoders: readonly Decoder[]): Decoder {
  return {
    async seeds() {
      const lists = await Promise.all(decoders.map(async (decoder) => decoder.seeds()));
      return lists.flatMap((seeds, i) => seeds.map((seed) => Buffer.concat([Buffer.of(i), seed])));
    },
    run: (input, measure) =>
      decoders[(input[0] ?? 0) % decoders.length]?.run(input.subarray(1), measure),
  };
}

/** Throws unless encoding a decoded value and decoding the result yields an equal value. */
export function assertRoundTrip<T, E>(
  decoded: T,
  encode: (value: T) => E,
  decode: (encoded: E) => T | undefined,
): void {
  deepStrictEqual(decode(encode(decoded)), decoded);
}

/** The decoder for a format that needs no repairs. Its seeds are the encodings of `samples`. */
export const roundTrip = <T>(
  samples: readonly T[],
  encode: (value: T) => Uint8Array,
  decode: (bytes: Uint8Array) => T,
): Decoder => ({
  seeds: () => samples.map((sample) => encode(sample)),
  run: (input, measure) =>
    assertRoundTrip(
      measure(() => decode(input)),
      encode,
      decode,
    ),
});
