/** An immutable point-in-time view of a keyspace, from which a snapshot is saved. */
import type { FrozenMap } from '@rsl/core';
import type { Entry } from './entry.ts';
import { LargeHash, LargeSet } from './large-collections.ts';
import type { MemoryLimits } from './memory-limits.ts';
import type { RemovedKeys } from './watch/removed-keys.ts';
import type { PubSubState } from './pubsub/pubsub-state.ts';
import type { WorkMeter } from './work.ts';

type LargeValue = LargeHash | LargeSet;
type Copied = 'timeMs' | 'timeOffsetMs' | 'changes' | 'size' | 'usedBytes' | 'memoryLimits';

export class KeyspaceView {
  readonly timeMs: number;
  readonly timeOffsetMs: number;
  /** The number of changes made to the keyspace before this view was opened. */
  readonly changes: number;
  readonly size: number;
  readonly usedBytes: number;
  readonly memoryLimits: MemoryLimits;
  readonly removedKeys: readonly number[];
  readonly pubsubRecords: readonly (readonly (number | string)[])[];
  readonly meteredSteps: number;
  readonly meteredCheapSteps: number;
  /** The sequence number of this view in its keyspace, starting at 1. */
  readonly generation: number;
  readonly #shards: Generator<readonly Entry[], void, undefined>;
  /** A read-only, copy-on-write view of each large hash or set that was preserved or read. */
  readonly #frozenItems = new Map<Entry, FrozenMap<string, string | true>>();
  readonly #onClose: () => void;

  constructor(
    source: Pick<KeyspaceView, Copied> & {
      readonly removedKeys: RemovedKeys;
      readonly workMeter: WorkMeter;
      readonly pubsub: PubSubState;
    },
    shards: Generator<readonly Entry[], void, undefined>,
    generation: number,
    onClose: () => void,
  ) {
    this.timeMs = source.timeMs;
    this.timeOffsetMs = source.timeOffsetMs;
    this.changes = source.changes;
    this.size = source.size;
    this.usedBytes = source.usedBytes;
    this.memoryLimits = source.memoryLimits;
    this.removedKeys = source.removedKeys.save();
    this.meteredSteps = source.workMeter.steps;
    this.meteredCheapSteps = source.workMeter.cheapSteps;
    this.pubsubRecords = source.pubsub.toRecords();
    this.generation = generation;
    this.#shards = shards;
    this.#onClose = onClose;
  }

  *entries(): Generator<Entry, void, undefined> {
    for (const shard of this.#shards) yield* shard;
  }

  /** Returns the items that a large hash or set had when this view was opened. */
  itemsOf(entry: Entry, value: LargeValue): FrozenMap<string, string | true> {
    return this.#freezeOnce(entry, value);
  }

  /** Retains the current items of a large hash or set. Call it before those items are changed. */
  preserve(entry: Entry): void {
    const { value } = entry;
    // An entry created after this view was opened is not part of the view.
    if (entry.generation >= this.generation) return;
    if (value instanceof LargeHash || value instanceof LargeSet) this.#freezeOnce(entry, value);
  }

  /** Releases the view. Safe to call more than once. */
  close(): void {
    this.#shards.return();
    for (const frozen of this.#frozenItems.values()) frozen.close();
    this.#frozenItems.clear();
    this.#onClose();
  }

  #freezeOnce(entry: Entry, value: LargeValue): FrozenMap<string, string | true> {
    let frozen = this.#frozenItems.get(entry);
    if (frozen === undefined) this.#frozenItems.set(entry, (frozen = value.freeze()));
    return frozen;
  }
}
