/**
 * Backups, for `RslNode.backup` and `rsl backup`: saves a current snapshot, and copies it.
 *
 * A backup begins with a linearizable read. A node that is cut off from its group would otherwise
 * supply the same old state every time.
 */
import fs from 'node:fs';
import { basename, dirname, join, resolve, sep } from 'node:path';
import { describeValue } from '@rsl/client/internal';
import {
  type CallOptions,
  defaultLimits,
  InvalidOptionError,
  OverloadedError,
  type Replica,
  RslError,
  type Slot,
} from '@rsl/core';
import {
  checkPath,
  checkOptionNames,
  type OptionNames,
  type SnapshotReader,
} from '@rsl/core/protocol';
import { copySnapshot, type CopySnapshotOptions, type Snapshots } from '@rsl/snapshot';

/** The result of `RslNode.backup`. */
export interface Backup {
  /** The last slot that the backup includes. */
  readonly slot: Slot;
  /** The absolute path of the backup, which is a single file. */
  readonly location: string;
  /** The size of the snapshot's content. The file is slightly larger. */
  readonly bytes: number;
  /** The SHA-256 digest of that content, in hexadecimal. */
  readonly digest: string;
}

const optionNames: OptionNames<CallOptions> = { signal: true, timeoutMs: true };
const { pendingCallsMax } = defaultLimits;
export const readBytes = 1024 * 1024;

/** Makes one node's backups, one at a time. */
export class BackupQueue {
  readonly #replica: Pick<Replica, 'barrier' | 'confirm' | 'status'>;
  readonly #snapshots: Snapshots;
  readonly #dataDir: string | undefined;
  /** Aborts each call that has yet to settle. */
  readonly #pending = new Set<AbortController>();
  /** Resolves once all calls so far have closed their files. */
  #idle: Promise<unknown> = Promise.resolve();

  constructor(
    replica: Pick<Replica, 'barrier' | 'confirm' | 'status'>,
    snapshots: Snapshots,
    dataDir: string | undefined,
  ) {
    this.#replica = replica;
    this.#snapshots = snapshots;
    this.#dataDir = dataDir === undefined ? undefined : resolve(dataDir);
  }

  async add(directory: string, options: CallOptions = {}): Promise<Backup> {
    checkOptionNames(options, optionNames);
    const target = this.#resolveDirectory(directory);
    const { signal } = options;
    if (signal !== undefined && !(signal instanceof AbortSignal))
      throw new InvalidOptionError(
        'signal',
        `expected an AbortSignal, got ${describeValue(signal)}`,
      );
    if (this.#pending.size >= pendingCallsMax) {
      const reason = `too many pending backups (pendingCallsMax = ${pendingCallsMax})`;
      throw new OverloadedError('pendingCallsMax', `${reason}; wait for the earlier ones`);
    }
    const call = new AbortController();
    const onAbort = (): void =>
      call.abort(new RslError('RSL_ABORTED', 'the backup was aborted', { cause: signal?.reason }));
    if (signal?.aborted === true) onAbort();
    signal?.addEventListener('abort', onAbort);
    this.#pending.add(call);
    const previous = this.#idle;
    const backup = this.#run(previous, target, { ...options, signal: call.signal });
    this.#idle = Promise.allSettled([previous, backup]).then(() => {});
    try {
      return await backup;
    } catch (error) {
      throw call.signal.aborted ? call.signal.reason : error;
    } finally {
      this.#pending.delete(call);
      signal?.removeEventListener('abort', onAbort);
    }
  }

  /** Fails the pending calls, and waits until they have deleted their partial files. */
  async close(): Promise<void> {
    for (const call of this.#pending)
      call.abort(new RslError('RSL_CLOSED', 'the node was closed before the backup was complete'));
    await this.#idle;
  }

  async #run(
    previous: Promise<unknown>,
    directory: string,
    options: CallOptions & { readonly signal: AbortSignal },
  ): Promise<Backup> {
    const { signal } = options;
    await unlessAborted(previous, signal);
    const reader = await openCurrentSnapshot(this.#replica, this.#snapshots, options);
    return writeBackup(reader, { directory, group: this.#replica.status().group, signal });
  }

  #resolveDirectory(directory: string): string {
    checkPath('directory', directory);
    const absolute = resolve(directory);
    const dataDir = this.#dataDir;
    if (
      dataDir === undefined ||
      !join(realPathOf(absolute), sep).startsWith(join(realPathOf(dataDir), sep))
    )
      return absolute;
    const problem = `${directory} is within dataDir, so emptying that directory would delete it`;
    throw new InvalidOptionError('directory', `${problem}; back up to another directory`);
  }
}

/** Saves and opens a snapshot that has every command that was acknowledged before the call. */
export async function openCurrentSnapshot(
  replica: Pick<Replica, 'barrier' | 'confirm'>,
  snapshots: Snapshots,
  options: CallOptions & { readonly signal: AbortSignal },
): Promise<SnapshotReader> {
  // A node that is behind or cut off would otherwise supply the same old state day after day.
  await replica.barrier('linearizable', options);
  const saved = await unlessAborted(snapshots.saveNow(), options.signal);
  // A newer snapshot may already have replaced the saved one.
  const reader = await snapshots.open(snapshots.list[0] ?? saved.meta);
  try {
    // While runtimes differ, the others could still outvote the saved state.
    await replica.confirm(options);
    return reader;
  } catch (error) {
    await reader.close();
    throw error;
  }
}

/** Makes a verified and durable copy of a local or remote snapshot, and closes `reader`. */
export async function writeBackup(
  reader: Omit<SnapshotReader, 'verify'>,
  options: Omit<CopySnapshotOptions, 'meta' | 'read'>,
): Promise<Backup> {
  try {
    const read = (offset: number): Promise<Uint8Array> => reader.read(offset, readBytes);
    const { meta, location } = await copySnapshot({ ...options, meta: reader.meta, read });
    return { slot: meta.slot, location, bytes: meta.bytes, digest: meta.digest };
  } finally {
    await reader.close();
  }
}

/** Resolves the symbolic links in the part of an absolute path that exists. */
function realPathOf(path: string): string {
  try {
    return fs.realpathSync(path);
  } catch {
    return dirname(path) === path ? path : join(realPathOf(dirname(path)), basename(path));
  }
}

/** Settles like `work`, or rejects once `signal` has fired. The work itself continues. */
function unlessAborted<T>(work: Promise<T>, signal: AbortSignal): Promise<T> {
  return new Promise((onDone, onFailed) => {
    const onAbort = (): void => onFailed(signal.reason);
    if (signal.aborted) onAbort();
    signal.addEventListener('abort', onAbort);
    void work.then(onDone, onFailed).finally(() => signal.removeEventListener('abort', onAbort));
  });
}
