/**
 * Keeps the errors of calls in multicalls until their results are delivered. An exception's text
 * and cause cannot be part of a result, which must be the same on all replicas. The replica that
 * serves the caller takes them from here instead.
 */
import type { RslError, Slot } from '@rsl/core';

/**
 * Most results are delivered before the next slot executes. For the others, this many errors of
 * earlier slots are kept. A call whose error was dropped gets the less detailed encoded one.
 */
const earlierErrorsMax = 1_024;

export class RecentFailures {
  /** By slot, and by the call's index in its slot. */
  readonly #errors = new Map<Slot, Map<number, RslError>>();
  #count = 0;

  get isEmpty(): boolean {
    return this.#count === 0;
  }

  beginSlot(): void {
    if (this.#count <= earlierErrorsMax) return;
    this.#errors.clear();
    this.#count = 0;
  }

  add(slot: Slot, index: number, error: RslError): void {
    const errors = this.#errors.get(slot) ?? new Map<number, RslError>();
    this.#errors.set(slot, errors.set(index, error));
    this.#count += 1;
  }

  /** Returns the errors of `count` calls from `firstIndex` on, by their index among those calls. */
  errorsOf(slot: Slot, firstIndex: number, count: number): [number, RslError][] {
    const errors = this.#errors.get(slot);
    const found: [number, RslError][] = [];
    for (let call = 0; errors !== undefined && call < count; call += 1) {
      const error = errors.get(firstIndex + call);
      if (error !== undefined) found.push([call, error]);
    }
    return found;
  }
}
