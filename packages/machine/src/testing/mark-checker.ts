/**
 * Finds a missing call of `context.markChanged`. It remembers the latest calls of the queries in
 * `watchKeys`, and repeats them after each slot, as if they were watched.
 */
import { RslError } from '@rsl/core';
import { messageOf } from '@rsl/core/protocol';
import type { Invocation, WatchKey } from '../definition.ts';
import type { RunningMachine } from '../running-machine.ts';

interface RememberedQuery {
  readonly name: string;
  readonly bytes: Uint8Array;
  readonly keys: readonly WatchKey[];
  outcome: string;
}

const queriesMax = 32;

export class MarkChecker {
  readonly #machine: RunningMachine;
  /** By the text of the encoded query, with the latest call last. */
  readonly #queries = new Map<string, RememberedQuery>();
  /** The keys that the current slot has marked. Undefined stands for all keys. */
  readonly #marked = new Set<WatchKey | undefined>();

  constructor(machine: RunningMachine) {
    this.#machine = machine;
    machine.changes.subscribe((key) => void this.#marked.add(key));
  }

  /** Throws RSL_QUERY_FAILED if the query's function in `watchKeys` fails. */
  remember(query: Invocation): void {
    const bytes = this.#machine.codec.encodeQuery(query);
    const keys = this.#machine.changes.keysOf(bytes);
    if (keys.length === 0) return;
    const text = textOf(bytes);
    this.#queries.delete(text);
    this.#queries.set(text, { name: query.name, bytes, keys, outcome: this.#evaluate(bytes) });
    const [oldest = text] = this.#queries.keys();
    if (this.#queries.size > queriesMax) this.#queries.delete(oldest);
  }

  /** Throws RSL_INVALID_MACHINE if `cause`, which has just run, changed an unmarked result. */
  checkSlot(cause: string): void {
    for (const query of this.#queries.values()) {
      const previous = query.outcome;
      query.outcome = this.#evaluate(query.bytes);
      const isMarked = [undefined, ...query.keys].some((key) => this.#marked.has(key));
      if (isMarked || query.outcome === previous) continue;
      const key = JSON.stringify(query.keys[0]);
      throw new RslError(
        'RSL_INVALID_MACHINE',
        `${cause} changed the result of the query ${query.name} without marking its key, so ` +
          `watchers would see the change late; call context.markChanged(${key})`,
      );
    }
    this.#marked.clear();
  }

  #evaluate(query: Uint8Array): string {
    try {
      return textOf(this.#machine.query(query));
    } catch (error) {
      return messageOf(error);
    }
  }
}

const textOf = (bytes: Uint8Array): string => Buffer.from(bytes).toString('latin1');
