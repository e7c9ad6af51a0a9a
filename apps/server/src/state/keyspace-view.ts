/** An immutable point-in-time view of a keyspace, from which a snapshot is saved. */
import type { Entry } from './entry.ts';
import type { RemovedKeys } from './watch/removed-keys.ts';
import type { PubSubState } from './pubsub/pubsub-state.ts';
import type { ScriptState } from './scripts/script-state.ts';
import type { WaiterRegistry } from './waiter-registry.ts';
import type { WorkMeter } from './work.ts';

type CopiedField = 'timeMs' | 'timeOffsetMs' | 'changes' | 'size' | 'usedBytes';

export class KeyspaceView {
  readonly timeMs: number;
  /**
   * How far `timeMs`, the clock for key expiry, is ahead of the timestamps in the log. The offset
   * keeps `timeMs` from going back when an operator sets the group's time back.
   */
  readonly timeOffsetMs: number;
  /** The number of changes made to the keyspace before this view was opened. */
  readonly changes: number;
  readonly size: number;
  readonly usedBytes: number;
  /** The encoded history of recently removed keys, which WATCH needs. */
  readonly removedKeys: readonly number[];
  /** The snapshot records of pub/sub, scripts and blocked commands. */
  readonly otherRecords: readonly (readonly (number | string)[])[];
  /** The levels of the rate limiter's two buckets. Cheap commands have a separate bucket. */
  readonly meteredSteps: number;
  readonly meteredCheapSteps: number;
  /** The sequence number of this view in its keyspace, starting at 1. */
  readonly generation: number;
  readonly #shards: Generator<readonly Entry[], void, undefined>;
  readonly #onClose: () => void;

  constructor(
    source: Pick<KeyspaceView, CopiedField> & {
      readonly removedKeys: RemovedKeys;
      readonly workMeter: WorkMeter;
      readonly pubsub: PubSubState;
      readonly scripts: ScriptState;
      readonly waiters: WaiterRegistry;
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
    this.removedKeys = source.removedKeys.save();
    this.meteredSteps = source.workMeter.steps;
    this.meteredCheapSteps = source.workMeter.cheapSteps;
    const { pubsub, scripts, waiters } = source;
    this.otherRecords = [...pubsub.toRecords(), ...scripts.toRecords(), ...waiters.toRecords()];
    this.generation = generation;
    this.#shards = shards;
    this.#onClose = onClose;
  }

  *entries(): Generator<Entry, void, undefined> {
    for (const shard of this.#shards) yield* shard;
  }

  /** Releases the view. Safe to call more than once. */
  close(): void {
    this.#shards.return();
    this.#onClose();
  }
}
