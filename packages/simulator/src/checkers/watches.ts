/** Checks what watches yield. The result of every watched query is a slot that never decreases. */
import type { Slot } from '@rsl/core';
import type { Invocation } from '@rsl/machine';
import { check } from './check.ts';

export interface WatchProgress {
  readonly description: string;
  readonly query: Invocation;
  /** The checker of the group that was in service when the watch started. */
  readonly origin: WatchChecker;
  /** The newest value at that time. A `local` read could have seen it, so the watch must too. */
  readonly valueMin: Slot;
  /** The last result, if there was one. */
  last: Slot | undefined;
}

export class WatchChecker {
  readonly #newest = new Map<Invocation, Slot>();
  /** The values that each query has had in this group or its predecessor, except the initial 0. */
  #values = new Map<Invocation, Set<Slot>>();
  resultCount = 0;

  /** A slow consumer may take a result of the old group after the new one has started. */
  inherit(predecessor: WatchChecker): void {
    this.#values = predecessor.#values;
  }

  /** Records that the state of some replica gives `value` for `query`. */
  onValue(query: Invocation, value: Slot): void {
    if (value <= this.newestValueOf(query)) return;
    this.#newest.set(query, value);
    this.#values.set(query, (this.#values.get(query) ?? new Set<Slot>()).add(value));
  }

  newestValueOf(query: Invocation): Slot {
    return this.#newest.get(query) ?? 0;
  }

  begin(description: string, query: Invocation): WatchProgress {
    const valueMin = this.newestValueOf(query);
    return { description, query, origin: this, valueMin, last: undefined };
  }

  onResult(watch: WatchProgress, value: Slot): void {
    const { description, last, origin, query, valueMin } = watch;
    const yielded = `${description} yielded ${value}`;
    const isReal = value === 0 || this.#values.get(query)?.has(value) === true;
    check(isReal, () => `${yielded}, which no state has had`);
    check(last === undefined || value > last, () => `${yielded} after ${last}`);
    // A restored group may lack what its predecessor had executed.
    check(value >= valueMin || origin !== this, () => {
      return `${yielded}, but the value was already ${valueMin} when it started`;
    });
    watch.last = value;
    this.resultCount += 1;
  }
}
