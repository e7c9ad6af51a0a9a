/**
 * Tracks this server's *readers*: blocked commands that only read, which are the calls of XREAD.
 * Readers do not compete for entries, so they need neither an order nor replicated state.
 */
import { type IndexKey, indexKeyOf } from '@rsl/bytes';
import type { WorkLane } from '@rsl/core/internal';

export interface Reader {
  readonly keys: readonly string[];
  /** Called during execution, before the first write that this server received after the reader. */
  beforeLaterWrite(): void;
  /** Called between slots. The key may have changed. */
  onKeyChanged(key: string): void;
  onQuorumLost(error: unknown): void;
}

interface ReadersOfKey {
  readonly key: string;
  readonly readers: Set<Reader>;
}

export class Readers {
  /** The readers that are waiting. */
  readonly all = new Set<Reader>();
  /**
   * The readers that have not looked at their keys yet. Each has the sequence number of the
   * server's last bundle header at its arrival.
   */
  readonly starting = new Map<Reader, number>();
  readonly #byKey = new Map<IndexKey, ReadersOfKey>();
  readonly #changed = new Set<ReadersOfKey>();
  readonly #lane: WorkLane;
  #isNotifying = false;

  constructor(lane: WorkLane) {
    this.#lane = lane;
  }

  add(reader: Reader): void {
    this.starting.delete(reader);
    this.all.add(reader);
    for (const key of reader.keys) {
      const indexKey = indexKeyOf(key);
      const ofKey = this.#byKey.get(indexKey) ?? { key, readers: new Set() };
      ofKey.readers.add(reader);
      this.#byKey.set(indexKey, ofKey);
    }
  }

  /** Does nothing if the reader has not been added. */
  remove(reader: Reader): void {
    this.starting.delete(reader);
    if (!this.all.delete(reader)) return;
    for (const indexKey of reader.keys.map((key) => indexKeyOf(key))) {
      const readers = this.#byKey.get(indexKey)?.readers;
      readers?.delete(reader);
      if (readers?.size === 0) this.#byKey.delete(indexKey);
    }
  }

  /** Called before this server's bundle with the header `sequence` executes. */
  beforeBundle(sequence: number): void {
    for (const [reader, sequenceAtArrival] of this.starting) {
      if (sequenceAtArrival >= sequence) return;
      this.starting.delete(reader);
      reader.beforeLaterWrite();
    }
  }

  /** May be called during execution. */
  onKeyChanged(key: string): void {
    const ofKey = this.all.size === 0 ? undefined : this.#byKey.get(indexKeyOf(key));
    if (ofKey === undefined) return;
    this.#changed.add(ofKey);
    if (this.#isNotifying) return;
    this.#isNotifying = true;
    // Defer the calls, so that readers do not see a half-executed transaction.
    queueMicrotask(() => void this.#lane.run(this, this.#notify()));
  }

  /** Called when a snapshot has replaced all keys. */
  onLoaded(): void {
    for (const { key } of this.#byKey.values()) this.onKeyChanged(key);
  }

  *#notify(): Generator<undefined, void> {
    for (const ofKey of this.#changed) {
      this.#changed.delete(ofKey);
      for (const reader of ofKey.readers) {
        reader.onKeyChanged(ofKey.key);
        yield;
      }
    }
    this.#isNotifying = false;
  }
}
