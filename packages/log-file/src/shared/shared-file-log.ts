/** A log shared by many Paxos groups. Its files stay open while at least one group uses them. */
import { resolve } from 'node:path';
import type { Factory, ReplicaId, RslError } from '@rsl/core';
import {
  coreModuleUrl,
  type LogStore,
  type OpenContext,
  type ProcessContext,
} from '@rsl/core/protocol';
import type { FileLogOptions, ResolvedOptions } from '../options.ts';
import { checkElectionReserveFits, checkSegmentsFit, resolveOptions } from '../options.ts';
import { closedError } from '../write/errors.ts';
import type { TestOverrides } from '../write/log-components.ts';
import { GroupLog } from './group-log.ts';
import { SharedStorage } from './shared-storage.ts';

/**
 * The log needs room for four segment files: one being written, one being prepared, one being
 * reclaimed, and one for compaction to copy records into.
 */
const segmentsMin = 4;

/** A log directory shared by the replica groups of one process. */
export interface SharedFileLog {
  /**
   * Returns a factory for a replica's `log` option. The replica supplies the group's name when it
   * opens the log. The directory stays open while any group's log is open. Opening rejects with
   * `RSL_STORAGE_LOCKED` if the group's log is already open.
   */
  group(): Factory<LogStore>;
  /**
   * Opens the directory to list and delete groups, and keeps it open until `close`. Create the
   * context with `createOpenContext`. Rejects with the same errors as opening a group's log.
   */
  open(context: ProcessContext & Pick<OpenContext, 'refusesCopies'>): Promise<OpenSharedLog>;
}

/** The directory of a {@link SharedFileLog}, while it is open. */
export interface OpenSharedLog {
  /** The error that has stopped the log for all groups, if any. */
  readonly failure: RslError | undefined;
  /** Returns the names of the stored groups, each with the ID of its replica. */
  listGroups(): ReadonlyMap<string, ReplicaId>;
  /**
   * Deletes all records of a group atomically, and resolves once that is durable: with true, or
   * with false if there is no such group. Their space is reclaimed in the background. Delete the
   * replica's snapshots too. A later replica of that name is a new acceptor, and does not join a
   * group that still lists the deleted one.
   *
   * Rejects with `RSL_STORAGE_LOCKED` if the group's log is open, or with an append's error.
   */
  deleteGroup(group: string): Promise<boolean>;
  /** Closes the directory, or lets it close with the last group's log. Idempotent. */
  close(): Promise<void>;
}

/** A reference-counted handle to the open directory. */
interface StorageHandle {
  readonly opening: Promise<SharedStorage>;
  opened: SharedStorage | undefined;
  referenceCount: number;
}

/**
 * Returns a log in `directory` for up to 4,096 groups at a time. The groups share one lock and one
 * writer, and their concurrent appends share one fsync. Each group has the same guarantees as with
 * `fileLog`, but a disk failure affects all of them. `storeBytesMax` must allow at least four
 * segments. Throws `RSL_INVALID_OPTION` for invalid options.
 */
export function sharedFileLog(directory: string, options: FileLogOptions = {}): SharedFileLog {
  const resolved = resolveSharedOptions(directory, options);
  const shared = createSharedFileLog(directory, resolved);
  const open = async (context: OpenContext): Promise<LogStore> => {
    checkElectionReserveFits(context.limits, resolved);
    return shared.group().open(context);
  };
  return {
    group: () => ({ coreModuleUrl, open, location: resolve(directory) }),
    async open(context) {
      checkElectionReserveFits(context.limits, resolved);
      return shared.open(context);
    },
  };
}

export function resolveSharedOptions(directory: string, options: FileLogOptions): ResolvedOptions {
  const resolved = resolveOptions(directory, options);
  checkSegmentsFit(resolved, segmentsMin);
  return resolved;
}

/** Like `sharedFileLog`, but accepts overrides for tests. */
export function createSharedFileLog(
  directory: string,
  options: ResolvedOptions,
  overrides: TestOverrides = {},
): SharedFileLog {
  let current: StorageHandle | undefined;
  /** Resolves once the directory has finished closing. Reopening waits for it. */
  let lastClose: Promise<void> = Promise.resolve();

  function acquire(context: ProcessContext): StorageHandle {
    if (current === undefined) {
      const open = () => SharedStorage.open(directory, options, context, overrides);
      const handle: StorageHandle = {
        opening: lastClose.then(open),
        opened: undefined,
        referenceCount: 0,
      };
      handle.opening.then(
        (storage) => {
          handle.opened = storage;
        },
        // Every caller that is waiting for this handle gets the error. The next open tries again.
        () => detach(handle),
      );
      current = handle;
    }
    current.referenceCount += 1;
    return current;
  }

  function detach(handle: StorageHandle): void {
    if (current === handle) current = undefined;
  }

  async function release(handle: StorageHandle): Promise<void> {
    handle.referenceCount -= 1;
    if (handle.referenceCount > 0 || handle.opened === undefined) return;
    detach(handle);
    const closing = handle.opened.close();
    lastClose = closing.catch(() => undefined);
    await closing;
  }

  async function open(context: OpenContext): Promise<LogStore> {
    const handle = acquire(context);
    try {
      const storage = await handle.opening;
      const acquired = await storage.acquireGroup(context);
      return new GroupLog({ storage, context, release: () => release(handle), ...acquired });
    } catch (error) {
      await release(handle);
      throw error;
    }
  }
  return { group: () => ({ open }), open: (context) => manageGroups(acquire(context), release) };
}

async function manageGroups(
  handle: StorageHandle,
  release: (handle: StorageHandle) => Promise<void>,
): Promise<OpenSharedLog> {
  // If opening fails, the handle is discarded together with its references.
  const storage = await handle.opening;
  let closing: Promise<void> | undefined;
  return {
    get failure() {
      return closing === undefined ? storage.failure : undefined;
    },
    listGroups: () =>
      new Map([...storage.state.owners.values()].map(({ group, replica }) => [group, replica])),
    async deleteGroup(group) {
      if (closing !== undefined) throw closedError();
      return storage.deleteGroup(group);
    },
    close: () => (closing ??= release(handle)),
  };
}
