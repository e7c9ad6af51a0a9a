/**
 * Keeps the errors of calls in multicalls until their results are delivered. An exception's text
 * and cause cannot be part of a result, which must be the same on all replicas. The replica that
 * serves the caller takes them from here instead.
 */
import type { RslError } from '@rsl/core';

/**
 * Most results are delivered before the next slot executes. For the others, the errors of earlier
 * slots are kept up to this size. A call whose error was dropped gets the shorter encoded one.
 */
const earlierBytesMax = 1024 * 1024;
/** One slot can have hundreds of thousands of calls, so its own errors are limited too. */
const bytesMax = 8 * earlierBytesMax;
/** The heap of an error and its cause, with their stacks but without their messages. */
const errorOverheadBytes = 2_048;

export class RecentFailures {
  /** By the header of a multicall's result, and by the call's index in that multicall. */
  readonly #errors = new Map<string, Map<number, RslError>>();
  #bytes = 0;

  get isEmpty(): boolean {
    return this.#bytes === 0;
  }

  beginSlot(): void {
    if (this.#bytes <= earlierBytesMax) return;
    this.#errors.clear();
    this.#bytes = 0;
  }

  add(header: string, call: number, error: RslError): void {
    if (this.#bytes >= bytesMax) return;
    const errors = this.#errors.get(header) ?? new Map<number, RslError>();
    this.#errors.set(header, errors.set(call, error));
    // The cause usually holds the same text again.
    this.#bytes += errorOverheadBytes + 4 * error.message.length;
  }

  errorsOf(header: string): Iterable<[number, RslError]> {
    return this.#errors.get(header) ?? [];
  }
}
