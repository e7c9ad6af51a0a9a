/**
 * Groups pending calls by their abort signal, so that each signal needs only one listener. Node.js
 * searches all listeners of a signal whenever one is added, and warns if there are many.
 */
import { abortedError, type RslError } from '../errors/errors.ts';

export class AbortListeners<Call extends object> {
  /** Most signals belong to one call, which is stored without a set. */
  readonly #bySignal = new Map<AbortSignal, Call | Set<Call>>();
  readonly #onAbort: (event: Event) => void;

  /** `abort` is called for each call of a signal that aborts. The error's cause is the reason. */
  constructor(abort: (call: Call, error: RslError) => void) {
    this.#onAbort = ({ target }) => {
      const signal = target as AbortSignal;
      const error = abortedError(signal.reason);
      const calls = this.#bySignal.get(signal);
      if (calls instanceof Set) for (const call of calls) abort(call, error);
      else if (calls !== undefined) abort(calls, error);
    };
  }

  get size(): number {
    return this.#bySignal.size;
  }

  add(call: Call, signal: AbortSignal | undefined): void {
    if (signal === undefined) return;
    const calls = this.#bySignal.get(signal);
    if (calls === undefined) signal.addEventListener('abort', this.#onAbort);
    if (calls instanceof Set) calls.add(call);
    else this.#bySignal.set(signal, calls === undefined ? call : new Set([calls, call]));
  }

  delete(call: Call, signal: AbortSignal | undefined): void {
    if (signal === undefined) return;
    const calls = this.#bySignal.get(signal);
    const wasLast = calls instanceof Set ? calls.delete(call) && calls.size === 0 : calls === call;
    if (!wasLast) return;
    this.#bySignal.delete(signal);
    signal.removeEventListener('abort', this.#onAbort);
  }
}
