/** The public interface of a host, which runs the nodes of many groups in one process. */
import type { CloseOptions, ReplicaId, RslError, TypedEmitter } from '@rsl/core';
import type { FileLogOptions } from '@rsl/log-file';
import type { FileSnapshotsOptions } from '@rsl/snapshot';
import type { RestoredBackup } from '@rsl/snapshot/offline';
import type { TcpListenerOptions, TcpOptions, TlsControl } from '@rsl/transport-tcp';
import type { MemberAddresses } from '../addresses.ts';
import type { NodeMachine, NodeOptions, NodeSnapshotOptions, RslNode } from '../api.ts';
import type { BackupSource, NewNode } from '../storage/initial-state.ts';

/**
 * Options for `startHost`. They mean the same as for `startNode`, and apply to all groups. Most
 * programs need only `id`, `members` and `dataDir`.
 */
export interface HostOptions
  extends Pick<
    NodeOptions,
    | 'allowMemoryStorage'
    | 'allowPlaintext'
    | 'limits'
    | 'listen'
    | 'logger'
    | 'resolve'
    | 'tls'
    | 'users'
  > {
  /** The ID of this host's node in every group, 1 to 65,535. */
  readonly id: ReplicaId;
  /** The hosts by ID. They are the members of each group, unless that group lists its own. */
  readonly members: MemberAddresses;
  /** The directory of the shared log and of all groups' files, created if it is missing. */
  readonly dataDir: string;
  /** Options for the shared log in `dataDir/log`. */
  readonly log?: FileLogOptions;
  /** Options for TCP between the hosts. */
  readonly transport?: Omit<TcpOptions, 'allowPlaintext' | 'listen' | 'resolve' | 'tls'>;
  /**
   * Options for serving clients, or `false` to serve none. `connectionsMax` counts the clients of
   * all groups, and defaults to 16,384.
   */
  readonly clients?: Omit<TcpListenerOptions, 'allowPlaintext' | 'tls'> | false;
}

/**
 * Options for `RslHost.startNode`: those of `startNode`, except for what the host provides. The
 * defaults of `limits`, `timings` and `snapshots` suit many small groups; see
 * docs/guide/many-groups.md.
 */
export interface HostedNodeOptions<M extends NodeMachine = NodeMachine>
  extends Omit<
    NodeOptions<M>,
    Exclude<keyof HostOptions, 'limits'> | 'clock' | 'isolation' | 'random' | 'snapshots'
  > {
  /** The group's name: any text of 1 to 128 bytes of UTF-8. Names are compared byte by byte. */
  readonly group: string;
  /** The hosts that run this group. Defaults to the host's `members`. */
  readonly members?: MemberAddresses;
  /** Options for snapshots, which are always stored in the group's directory. */
  readonly snapshots?: NodeSnapshotOptions & { readonly store?: FileSnapshotsOptions };
}

/** Options for `RslHost.restoreBackup`. */
export interface HostedRestoreOptions extends BackupSource, Pick<NewNode, 'slot'> {
  /** The name of the new group. */
  readonly group: string;
}

/** Maps each event of a host to its arguments. */
export interface HostEvents {
  /**
   * The shared log has failed or hangs, so the host is closing. Without a listener, this ends the
   * process. The failure of a single node is not an error of its host.
   */
  error: [error: RslError];
}

/**
 * Runs the nodes of many groups on one port and one log. Calls for the same group run one at a
 * time, in the order in which they were made. After `close`, calls reject with RSL_CLOSED.
 */
export interface RslHost extends TypedEmitter<HostEvents>, TlsControl {
  readonly id: ReplicaId;
  /** The address on which the host listens for peers. */
  readonly address: string;
  /**
   * Starts this host's member of a group, as `startNode` does. The node's `close` stops it and
   * keeps its data. If the node fails, it logs the error and stops, but does not end the process.
   *
   * Rejects with the errors of `startNode`. The error is RSL_STORAGE_LOCKED if the group is already
   * running on this host, and RSL_STORAGE_FULL if it would be the host's 4,097th.
   */
  startNode<M extends NodeMachine>(options: HostedNodeOptions<M>): Promise<RslNode<M>>;
  /** Returns the running nodes by the names of their groups. The map is a copy. */
  listNodes(): ReadonlyMap<string, RslNode>;
  /** Returns the sorted names of the groups that have data on this host, running or not. */
  listGroups(): string[];
  /**
   * Closes the group's node if it is running, and deletes the group's log and directory from this
   * host only. Resolves with false if the host had no such group. Once the deletion has begun, the
   * group is gone: after a crash or an error, the next start of the host or the group finishes it.
   *
   * To delete a whole group, call this on every member. To take one member out of a group, call
   * `members.remove` first. A later node of the same name never joins a group that still lists the
   * deleted member.
   */
  deleteGroup(group: string): Promise<boolean>;
  /**
   * Stores a verified copy of a snapshot as the initial state of a new group, like `restoreBackup`.
   * Call it on every member, start the nodes, and create the group. Rejects with RSL_INVALID_OPTION
   * if the host has a group of that name. A failed restore leaves nothing behind.
   */
  restoreBackup(options: HostedRestoreOptions): Promise<RestoredBackup>;
  /**
   * Returns the path of the group's directory, which the group's first start creates. Keep a
   * machine's own files there, so that `deleteGroup` deletes them too.
   */
  directoryOf(group: string): string;
  /** Replaces the users of all groups; see `RslNode.reloadUsers`, which does the same. */
  reloadUsers(contents: string | Uint8Array): void;
  /**
   * Closes all nodes, and releases the port and `dataDir`. A deletion or restore in progress
   * completes first. A start in progress rejects with RSL_CLOSED. Idempotent.
   */
  close(options?: CloseOptions): Promise<void>;
  /** Calls `close`, for `await using`. */
  [Symbol.asyncDispose](): Promise<void>;
}
