/** A "port" is a factory that plugs in a store, transport or middleware; not a network port. */
import type { Limits } from '../limits.ts';
import type { ReplicaId } from '../paxos/membership.ts';
import type { Clock } from './clock.ts';
import type { Logger } from './logger.ts';
import type { Random } from './random.ts';

/** The context of a port that all replicas of a process share. */
export interface ProcessContext {
  readonly limits: Limits;
  readonly clock: Clock;
  readonly random: Random;
  readonly logger: Logger;
}

/** The context of a port that belongs to one replica. */
export interface PortContext extends ProcessContext {
  /** The group name that the user configured: 1 … 128 bytes of UTF-8. */
  readonly group: string;
  readonly self: ReplicaId;
}

/**
 * A factory for a `T`. Users pass ports rather than open instances, so that the replica can open
 * them on the right thread. A port that needs only a `ProcessContext` also works for one replica.
 */
export interface Port<T, Context extends ProcessContext = PortContext> {
  /** Opens an instance. On failure, releases everything and rejects with an RslError. */
  open(context: Context): Promise<T>;
  /**
   * How to recreate the port on a worker thread: call the export `name` of `module` with `options`.
   * Absent if the port cannot be used on another thread.
   */
  readonly remote?: {
    readonly module: string;
    readonly name: string;
    /** Must support structured cloning. */
    readonly options: unknown;
  };
}
