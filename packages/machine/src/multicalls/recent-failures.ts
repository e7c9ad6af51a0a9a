/**
 * Keeps the errors of calls in multicalls until their results are delivered. An exception's text
 * and cause cannot be part of a result, which must be the same on all replicas. The replica that
 * serves the caller takes them from here instead.
 */
import type { RslError } from '@rsl/core';

/**
 * Most results are delivered before the next slot executes. For the others, this many errors of
 * earlier slots are kept. A call whose error was dropped gets the less detailed encoded one.
 */
const earlierErrorsMax = 1_024;

export class RecentFailures {
  /** By the header of a multicall's result, and by the call's index in that multicall. */
  readonly #errors = new Map<string, Map<number, RslError>>();
  #count = 0;

  get isEmpty(): boolean {
    return this.#count === 0;
  }

  beginSlot(): void {
    if (this.#count <= earlierErrorsMax) return;
    this.#errors.clear();
    this.#count = 0;
  }

  add(header: string, call: number, error: RslError): void {
    const errors = this.#errors.get(header) ?? new Map<number, RslError>();
    this.#errors.set(header, errors.set(call, error));
    this.#count += 1;
  }

  errorsOf(header: string): Iterable<[number, RslError]> {
    return this.#errors.get(header) ?? [];
  }
}
