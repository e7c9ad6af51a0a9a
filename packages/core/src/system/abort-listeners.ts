/**
 * Groups pending calls by their abort signal, so that each signal needs only one listener. Node.js
 * searches all listeners of a signal whenever one is added, and warns if there are many.
 */
import { abortedError, type RslError } from '../errors/errors.ts';

interface Entry<Call> {
  /** Most signals belong to one call, which is stored without a set. */
  calls: Call | Set<Call>;
  /** Each signal has its own, because the event's target differs from a signal that is a proxy. */
  readonly onAbort: () => void;
}

export class AbortListeners<Call extends object> {
  readonly #bySignal = new Map<AbortSignal, Entry<Call>>();
  readonly #abort: (call: Call, error: RslError) => void;

  /** `abort` is called for each call of a signal that aborts. The error's cause is the reason. */
  constructor(abort: (call: Call, error: RslError) => void) {
    this.#abort = abort;
  }

  get size(): number {
    return this.#bySignal.size;
  }

  add(call: Call, signal: AbortSignal | undefined): void {
    if (signal === undefined) return;
    const entry = this.#bySignal.get(signal);
    if (entry === undefined) this.#listen(call, signal);
    else if (entry.calls instanceof Set) entry.calls.add(call);
    else entry.calls = new Set([entry.calls, call]);
  }

  #listen(first: Call, signal: AbortSignal): void {
    const onAbort = (): void => {
      const error = abortedError(signal.reason);
      const { calls } = entry;
      for (const call of calls instanceof Set ? calls : [calls]) this.#abort(call, error);
    };
    const entry: Entry<Call> = { calls: first, onAbort };
    signal.addEventListener('abort', onAbort);
    this.#bySignal.set(signal, entry);
  }

  delete(call: Call, signal: AbortSignal | undefined): void {
    if (signal === undefined) return;
    const entry = this.#bySignal.get(signal);
    if (entry === undefined) return;
    const { calls, onAbort } = entry;
    const wasLast = calls instanceof Set ? calls.delete(call) && calls.size === 0 : calls === call;
    if (!wasLast) return;
    this.#bySignal.delete(signal);
    signal.removeEventListener('abort', onAbort);
  }
}
