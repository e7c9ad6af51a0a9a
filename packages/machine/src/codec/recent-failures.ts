/**
 * Keeps the errors of calls in multicalls until their results are delivered. An exception's text
 * and cause cannot be part of a result, which must be the same on all replicas. The replica that
 * serves the caller takes them from here instead.
 */
import type { RslError } from '@rsl/core';
import { messageOf } from '@rsl/core/protocol';

/**
 * Most results are delivered before the next slot executes. For the others, the errors of earlier
 * slots are kept up to this size. A call whose error was dropped gets the shorter encoded one.
 */
const earlierBytesMax = 1024 * 1024;
/** One slot can have hundreds of thousands of calls, so its own errors are limited too. */
const bytesMax = 8 * earlierBytesMax;
/** The heap of an error and its cause, with their stacks but without their messages. */
const errorOverheadBytes = 2_048;

/** Clears the one instance above `earlierBytesMax`, whose group may execute no further slot. */
let clearExcess: (() => void) | undefined;

export class RecentFailures {
  /** By the header of a multicall's result, and by the call's index in that multicall. */
  readonly #errors = new Map<string, Map<number, RslError>>();
  #bytes = 0;

  get isEmpty(): boolean {
    return this.#bytes === 0;
  }

  beginSlot(): void {
    clearExcess?.();
  }

  readonly #clear = (): void => {
    this.#errors.clear();
    this.#bytes = 0;
    clearExcess = undefined;
  };

  add(header: string, call: number, error: RslError): void {
    // `error.message` has only the start of the cause's message. A stack repeats each message.
    const { cause, message } = error;
    const length = message.length + (cause === undefined ? 0 : messageOf(cause).length);
    const bytes = this.#bytes + errorOverheadBytes + 4 * length;
    if (bytes > bytesMax) return;
    const errors = this.#errors.get(header) ?? new Map<number, RslError>();
    this.#errors.set(header, errors.set(call, error));
    this.#bytes = bytes;
    if (bytes > earlierBytesMax) clearExcess = this.#clear;
  }

  errorsOf(header: string): Iterable<[number, RslError]> {
    return this.#errors.get(header) ?? [];
  }
}
