/** Settles the promise of one proposed command. */
import { copyBytes } from '@rsl/bytes';
import type { ResultListener } from '../api/api.ts';
import type { Cancelable } from '../api/multicall-target.ts';
import type { CommandCodec } from '../ports/state-machine.ts';
import type { AbortListeners } from '../system/abort-listeners.ts';
import type { LatencySampler } from './guarded-results.ts';

type ResultDecoder<R> = Pick<CommandCodec<never, R>, 'decodeResult' | 'decodeResultRange'>;

export class AwaitedResult<R> implements ResultListener {
  readonly #codec: ResultDecoder<R>;
  readonly #sampler: LatencySampler | undefined;
  readonly #resolve: (result: R) => void;
  readonly #reject: (error: unknown) => void;
  #removeAbortListener: (() => void) | undefined;

  constructor(
    codec: ResultDecoder<R>,
    sampler: LatencySampler | undefined,
    resolve: (result: R) => void,
    reject: (error: unknown) => void,
  ) {
    this.#codec = codec;
    this.#sampler = sampler;
    this.#resolve = resolve;
    this.#reject = reject;
  }

  /** Cancels `call` if `signal` aborts before the command has ended. */
  cancelOn(signal: AbortSignal, aborts: AbortListeners<Cancelable>, call: Cancelable): void {
    aborts.add(call, signal);
    this.#removeAbortListener = () => aborts.delete(call, signal);
  }

  result(i: number, result: Uint8Array): void {
    this.resultRange(i, result, 0, result.length);
  }

  resultRange(_: number, bytes: Uint8Array, start: number, end: number): void {
    const codec = this.#codec;
    const commandIndex = 0; // There is only one command.
    this.#sampler?.onResult(commandIndex);
    this.#removeAbortListener?.();
    try {
      this.#resolve(
        codec.decodeResultRange === undefined
          ? codec.decodeResult(copyBytes(bytes, start, end))
          : codec.decodeResultRange(bytes, start, end),
      );
    } catch (error) {
      this.#reject(error);
    }
  }

  error(_: number, error: unknown): void {
    this.#removeAbortListener?.();
    this.#reject(error);
  }
}
