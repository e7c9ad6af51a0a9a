/** Wraps a caller's result listener, so that its exceptions are logged and affect nothing else. */
import { copyBytes } from '@rsl/bytes';
import type { ResultListener } from '../api/api.ts';
import type { RslError } from '../errors/errors.ts';
import type { Logger } from '../ports/logger.ts';

/** Measures the latency of commands that were proposed in one call. `i` is a command's index. */
export interface LatencySampler {
  onResult(i: number): void;
}

export class GuardedResultListener implements ResultListener {
  readonly #listener: ResultListener;
  readonly #sampler: LatencySampler | undefined;
  readonly #logger: Logger;

  constructor(listener: ResultListener, sampler: LatencySampler | undefined, logger: Logger) {
    this.#listener = listener;
    this.#sampler = sampler;
    this.#logger = logger;
  }

  result(i: number, result: Uint8Array): void {
    this.#sampler?.onResult(i);
    try {
      this.#listener.result(i, result);
    } catch (error) {
      this.#logError(error);
    }
  }

  resultRange(i: number, bytes: Uint8Array, start: number, end: number): void {
    const listener = this.#listener;
    if (listener.resultRange === undefined) return this.result(i, copyBytes(bytes, start, end));
    this.#sampler?.onResult(i);
    try {
      listener.resultRange(i, bytes, start, end);
    } catch (error) {
      this.#logError(error);
    }
  }

  error(i: number, error: RslError): void {
    try {
      this.#listener.error(i, error);
    } catch (thrown) {
      this.#logError(thrown);
    }
  }

  #logError(error: unknown): void {
    this.#logger.error({ err: error }, 'a result handler threw');
  }
}
