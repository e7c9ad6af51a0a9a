/** The types of `readHistory`, which lists what a group has executed, and what that has changed. */
import type { Logger, ReplicaId, SessionId, Slot } from '@rsl/core';
import type { Machine, Queries } from '@rsl/machine';

/**
 * The keys that lead from the root of the state to a value: names of properties, indexes of arrays,
 * keys of maps and members of sets. The root's path is empty. An object that is a key or a member
 * has no path, so a change of its entry lists the whole map or set.
 */
export type StatePath = readonly (string | number | bigint | boolean | null | undefined)[];

/** Options for `readHistory`. Pass either `archive` or `dataDir`. */
export interface HistoryOptions<M extends Machine = Machine> {
  /** The folder that `rsl backup --follow` writes, or a copy of it. */
  readonly archive?: string | undefined;
  /** The data directory of a stopped node or host. Its history is as long as its log. */
  readonly dataDir?: string | undefined;
  /** The group, if `dataDir` belongs to a host. */
  readonly group?: string | undefined;
  /**
   * A folder of stored releases, such as `ARCHIVE/releases`. Their code runs in this process, so
   * pass only a folder that you trust. Defaults to that of `dataDir`, but never to an archive's.
   */
  readonly releases?: string | undefined;
  /** The application's machine. Without `releases`, it must be the code that ran all slots. */
  readonly machine?: M | undefined;
  /** For a state on disk: creates a store in `directory`, which is new, and deleted by `close`. */
  readonly store?: ((directory: string) => unknown) | undefined;
  /**
   * The `position` of the last entry that the consumer has handled. Without it, the first entry
   * lists the root, and the history starts as early as it can after the archive's last gap.
   */
  readonly after?: string | null | undefined;
  /** Without `after`, starts at this Unix time. `Date.now()` gives the latest state. */
  readonly sinceMs?: number | undefined;
  /**
   * Ends the history after the last slot at or before this Unix time. Without `follow`, an archive
   * that ends earlier fails the iteration with RSL_INVALID_OPTION after its last slot.
   */
  readonly untilMs?: number | undefined;
  /** At the end of the archive, waits for further slots. Defaults to false. */
  readonly follow?: boolean | undefined;
  /** Ends the iteration without an error. */
  readonly signal?: AbortSignal | undefined;
  /** Receives a warning for each corrupt snapshot that is passed over. */
  readonly logger?: Logger | undefined;
}

/** Who has sent a call. */
export interface HistoryCaller {
  /** The member that has made the call, or has received it from a client. */
  readonly member: ReplicaId;
  readonly session?: SessionId;
  /**
   * For a client that has logged in: the first 22 characters of the SHA-256 hash, in base64url, of
   * `user:NAME` or `certificate:NAME`. The log has no names.
   */
  readonly user?: string;
}

/** One run of a handler. Its values are copies, which the consumer may keep. */
export interface HistoryCall {
  /** `SLOT.INDEX`, which `rsl replay --without` takes. */
  readonly id: string;
  /**
   * Each switch of releases is one `migration`. A `snapshot` is no run of a handler: it starts a
   * history that has no `after`, and lists the root.
   */
  readonly kind: 'call' | 'timer' | 'hook' | 'migration' | 'snapshot';
  readonly name: string;
  /** As the handler has received them. */
  readonly args: unknown;
  /** Defined only for the kind `call`. */
  readonly caller: HistoryCaller | undefined;
  readonly result?: unknown;
  /** Set if the call has failed. It has then changed nothing. */
  readonly error?: { readonly code: string; readonly message: string; readonly data?: unknown };
  /**
   * Every change lies at or under one of these paths. A listed value may be unchanged. The order of
   * keys is not tracked. For a state on disk, each call that has succeeded lists the root.
   */
  readonly changed: readonly StatePath[];
}

/** One slot of the log. */
export interface HistoryEntry {
  /** Store it together with your data, and pass it as `after` to continue. */
  readonly position: string;
  readonly slot: Slot;
  /** The replicated time, in Unix milliseconds. */
  readonly timeMs: number;
  /** In the order of execution. Many slots have none. */
  readonly calls: readonly HistoryCall[];
}

/**
 * The result of `readHistory`. It executes a slot only when the loop asks for the next entry, so
 * `get`, `has` and `queries` see the state as of the latest entry. Loop over it once.
 */
export interface History<M = Machine> extends AsyncIterable<HistoryEntry>, AsyncDisposable {
  /**
   * Returns a deep copy of the value at `path`, or undefined if there is none. For a member of a
   * set, that is the member. Throws RSL_INVALID_OPTION for a state on disk.
   */
  get(path: StatePath): unknown;
  /** Distinguishes a value that is undefined from one that was deleted. */
  has(path: StatePath): boolean;
  /** The queries of the release that was running at the latest entry. */
  readonly queries: Queries<M>;
  /** How many executed slots had no record of their original outcomes, and so were not checked. */
  readonly unverifiedSlots: number;
  /** Ends the iteration, and frees the state. Later calls fail with RSL_CLOSED. */
  close(): Promise<void>;
}
