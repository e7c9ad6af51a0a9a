/** An immutable point-in-time view of a keyspace, from which a snapshot is saved. */
import type { Entry } from './entry.ts';
import type { MemoryLimits } from './memory-limits.ts';
import type { RemovedKeys } from './watch/removed-keys.ts';
import type { PubSubState } from './pubsub/pubsub-state.ts';
import type { ScriptState } from './scripts/script-state.ts';
import type { WorkMeter } from './work.ts';

type CopiedField = 'timeMs' | 'timeOffsetMs' | 'changes' | 'size' | 'usedBytes' | 'memoryLimits';

export class KeyspaceView {
  readonly timeMs: number;
  /** How far operators have set the replicated clock back, in total. */
  readonly timeOffsetMs: number;
  /** The number of changes made to the keyspace before this view was opened. */
  readonly changes: number;
  readonly size: number;
  readonly usedBytes: number;
  readonly memoryLimits: MemoryLimits;
  /** The encoded history of recently removed keys, which WATCH needs. */
  readonly removedKeys: readonly number[];
  /** The snapshot records of pub/sub and scripting. */
  readonly records: readonly (readonly (number | string)[])[];
  /**
   * The state of the `WorkMeter`, a rate limiter for commands: the levels of its main leaky bucket
   * and of its bucket for cheap commands.
   */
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
    this.records = [...source.pubsub.toRecords(), ...source.scripts.toRecords()];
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
