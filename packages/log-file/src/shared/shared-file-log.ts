/** A log shared by many Paxos groups. Its files stay open while at least one group uses them. */
import { resolve } from 'node:path';
import type { Factory } from '@rsl/core';
import { coreModuleUrl, type LogStore, type OpenContext } from '@rsl/core/protocol';
import type { FileLogOptions, ResolvedOptions } from '../options.ts';
import { checkElectionReserveFits, checkSegmentsFit, resolveOptions } from '../options.ts';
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
}

/** A reference-counted handle to the open directory. */
interface StorageHandle {
  readonly opening: Promise<SharedStorage>;
  opened: SharedStorage | undefined;
  referenceCount: number;
}

/**
 * Returns a log in `directory` for up to 4,096 groups. Groups cannot be deleted from it. The groups
 * share one lock and one writer, and their concurrent appends share one fsync. Each group has the
 * same guarantees as with `fileLog`, but a disk failure affects all of them. `storeBytesMax` must
 * allow at least four segments. Throws `RSL_INVALID_OPTION` for invalid options.
 */
export function sharedFileLog(directory: string, options: FileLogOptions = {}): SharedFileLog {
  const resolved = resolveSharedOptions(directory, options);
  const shared = createSharedFileLog(directory, resolved);
  const open = async (context: OpenContext): Promise<LogStore> => {
    checkElectionReserveFits(context.limits, resolved);
    return shared.group().open(context);
  };
  return { group: () => ({ coreModuleUrl, open, location: resolve(directory) }) };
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

  function acquire(context: OpenContext): StorageHandle {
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
  return { group: () => ({ open }) };
}
