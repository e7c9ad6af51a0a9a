/**
 * Finds missing calls of `context.markChanged` on one instance of a machine. It keeps the last few
 * generated queries that have `watchKeys`, and runs them again after each slot.
 */
import type { MachineInstance, WatchKey } from '@rsl/machine';
import { Finding, show } from './failure.ts';
import { exceptionFinding, showEncodedCall, showResult } from './step.ts';

interface WatchedQuery {
  readonly call: Uint8Array;
  readonly keys: readonly WatchKey[];
  answer: Uint8Array;
  /** True if one of `keys` has been marked since `answer` was computed. */
  isMarked: boolean;
}

const watchedQueriesMax = 4;

export class MarkChecker {
  readonly #instance: MachineInstance;
  #queries: readonly WatchedQuery[] = [];

  constructor(instance: MachineInstance) {
    this.#instance = instance;
    instance.changes.subscribe((key) => {
      for (const query of this.#queries)
        query.isMarked ||= key === undefined || query.keys.includes(key);
    });
  }

  /** `answer` is the present result of the encoded query `call`. */
  watch(call: Uint8Array, answer: Uint8Array): void {
    let keys: readonly WatchKey[];
    try {
      keys = this.#instance.changes.keysOf(call);
    } catch (error) {
      const source = `watchKeys, for ${showEncodedCall(this.#instance, call)},`;
      throw exceptionFinding(source, (error as Error).cause ?? error, 'This fails the watch.');
    }
    if (keys.length === 0) return;
    const query = { call, keys, answer, isMarked: false };
    this.#queries = [...this.#queries, query].slice(-watchedQueriesMax);
  }

  /** Throws a `Finding` if a result has changed without a mark. `when` names the slot. */
  check(when: string, runQuery: (call: Uint8Array) => Uint8Array): void {
    for (const query of this.#queries) {
      const answer = runQuery(query.call);
      if (!query.isMarked && Buffer.compare(answer, query.answer) !== 0)
        throw this.#missingMarkFinding(when, query, answer);
      query.answer = answer;
      query.isMarked = false;
    }
  }

  #missingMarkFinding(when: string, query: WatchedQuery, answer: Uint8Array): Finding {
    const source = showEncodedCall(this.#instance, query.call);
    const [before, after] = [query.answer, answer].map((one) => showResult(this.#instance, one));
    return new Finding(
      'watch',
      `The result of ${source} changed from ${before} to ${after} ${when}, but none of its keys ` +
        `${show(query.keys)} was marked.\nIts watchers would see the change late. Call ` +
        'context.markChanged(key) in every command and hook that can change the result.',
    );
  }
}
