/** The factories through which users supply a replica's stores and transport. */
import type { Limits } from '../limits.ts';
import type { GroupId, ReplicaId } from '../paxos/membership.ts';
import type { Slot } from '../paxos/slot.ts';
import type { Clock } from './clock.ts';
import type { Logger } from './logger.ts';
import type { Random } from './random.ts';

/** The context for opening an instance that all replicas in a process share. */
export interface ProcessContext {
  readonly limits: Limits;
  readonly clock: Clock;
  readonly random: Random;
  readonly logger: Logger;
}

/** The context for opening an instance that belongs to one replica. */
export interface OpenContext extends ProcessContext {
  /** The group name that the user configured: 1 to 128 bytes of UTF-8. */
  readonly group: string;
  readonly self: ReplicaId;
  /**
   * Resolves with the slot of this replica's newest verified snapshot, or 0 if it has none for
   * `groupId`. A log store that finds corruption may discard the slots that this snapshot covers,
   * instead of failing to open. This function reads the whole snapshot. Call it only while opening
   * the log.
   */
  readonly findSnapshotSlot?: (groupId: GroupId) => Promise<Slot>;
  /**
   * True if the caller will refuse a log whose `copyStatus` is `copied`. A log store may then throw
   * `copiedLogError` itself, so that it leaves the copy unchanged.
   */
  readonly refusesCopies?: boolean;
}

/**
 * Opens a `T`. Users pass factories instead of instances, so that the replica can open each on the
 * right thread. A `Factory<T, ProcessContext>` can be used wherever a `Factory<T>` is expected.
 */
export interface Factory<T, Context extends ProcessContext = OpenContext> {
  /** Opens an instance. On failure, releases everything and rejects with an RslError. */
  open(context: Context): Promise<T>;
  /**
   * Where a store keeps its data: an absolute path or a URL. It appears in messages, and lets
   * `startNode` notice that the store was replaced by another one. It must hold no secret.
   */
  readonly location?: string;
  /**
   * True for a log store whose data ends with the process. Any other log counts as durable, and may
   * later be opened by other code; see `Releases.checkDurableLog`.
   */
  readonly isInMemory?: boolean;
  /**
   * Set this to the `coreModuleUrl` export of `@rsl/core/protocol`. If `@rsl/core` is installed
   * twice, and the factory and the replica use different copies, opening fails with
   * RSL_DUPLICATE_CORE.
   */
  readonly coreModuleUrl?: string;
  /**
   * How to recreate the factory on a worker thread: import `module` and call its export `name` with
   * `options`. Absent if the factory cannot be used on another thread.
   */
  readonly remote?: {
    readonly module: string;
    readonly name: string;
    /** Must support structured cloning. */
    readonly options: unknown;
  };
}
