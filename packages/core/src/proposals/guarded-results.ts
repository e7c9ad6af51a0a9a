/** Wraps a caller's result listener, so that its exceptions are logged and affect nothing else. */
import type { ResultListener } from '../api.ts';
import { copyBytes } from '../codec/bytes.ts';
import type { RslError } from '../errors/errors.ts';
import type { Logger } from '../ports/logger.ts';

/** Measures the latency of a sample of the commands in one call. */
export interface LatencySample {
  onResult(i: number): void;
}

export class GuardedResults implements ResultListener {
  readonly #results: ResultListener;
  readonly #sample: LatencySample | undefined;
  readonly #logger: Logger;

  constructor(results: ResultListener, sample: LatencySample | undefined, logger: Logger) {
    this.#results = results;
    this.#sample = sample;
    this.#logger = logger;
  }

  result(i: number, result: Uint8Array): void {
    this.#sample?.onResult(i);
    try {
      this.#results.result(i, result);
    } catch (error) {
      this.#logError(error);
    }
  }

  resultRange(i: number, bytes: Uint8Array, start: number, end: number): void {
    const results = this.#results;
    if (results.resultRange === undefined) return this.result(i, copyBytes(bytes, start, end));
    this.#sample?.onResult(i);
    try {
      results.resultRange(i, bytes, start, end);
    } catch (error) {
      this.#logError(error);
    }
  }

  error(i: number, error: RslError): void {
    try {
      this.#results.error(i, error);
    } catch (thrown) {
      this.#logError(thrown);
    }
  }

  #logError(error: unknown): void {
    this.#logger.error({ err: error }, 'a result handler threw');
  }
}
