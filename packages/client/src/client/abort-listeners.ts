/** Groups a client's calls by their abort signal, so that each signal needs only one listener. */
import type { RslError } from '@rsl/core';
import { abortedError } from '@rsl/core/protocol';

export class AbortListeners<Call> {
  readonly #bySignal = new Map<AbortSignal, Set<Call>>();
  readonly #onAbort: (event: Event) => void;

  /** `abort` is called for each call of a signal that aborts. */
  constructor(abort: (call: Call, error: RslError) => void) {
    this.#onAbort = ({ target }) => {
      const signal = target as AbortSignal;
      const error = abortedError(signal.reason);
      for (const call of this.#bySignal.get(signal) ?? []) abort(call, error);
    };
  }

  get size(): number {
    return this.#bySignal.size;
  }

  add(call: Call, signal: AbortSignal): void {
    const calls = this.#bySignal.get(signal);
    if (calls === undefined) signal.addEventListener('abort', this.#onAbort);
    this.#bySignal.set(signal, (calls ?? new Set<Call>()).add(call));
  }

  delete(call: Call, signal: AbortSignal): void {
    const calls = this.#bySignal.get(signal);
    calls?.delete(call);
    if (calls?.size !== 0) return;
    this.#bySignal.delete(signal);
    signal.removeEventListener('abort', this.#onAbort);
  }
}
