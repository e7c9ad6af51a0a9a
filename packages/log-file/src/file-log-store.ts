/** The LogStore of a directory: joins recovery, reading and writing. */
import { requires } from '@rsl/contracts';
import { ClosedError, type RslError } from '@rsl/core';
import type {
  LogInfo,
  LogRecord,
  LogStore,
  PortContext,
  Slot,
  StoredValue,
  StoreId,
} from '@rsl/core/protocol';
import { prepareDirectory, toStorageError } from './format/directory.ts';
import { type FileSystem, createFileSystem } from './format/file-system.ts';
import { lockDirectory } from '@rsl/storage/directory-lock';
import type { CopyStatus } from '@rsl/storage';
import { LogState } from './read/log-state.ts';
import {
  closeLogComponents,
  openLogComponents,
  type LogComponents,
} from './write/log-components.ts';
import type { ResolvedOptions } from './options.ts';
import { LogReader } from './read/log-reader.ts';
import { planRenewal } from './write/renewal.ts';
import { buildAppendGroup } from './format/record.ts';
import { findIntactCopies } from './read/recover.ts';
import { replayRecords } from './read/replay.ts';
import type { Writer } from './write/writer.ts';

const modes = {
  thread: 'file, O_DSYNC, writer thread',
  inline: 'file, O_DSYNC, calling thread',
  none: 'file, not synced',
} as const;

/** What a test puts in place of the system's. */
export interface TestOverrides {
  /** Goes with `sync: 'inline'`. */
  readonly files?: FileSystem | undefined;
  readonly writer?: Writer | undefined;
}

const knowledge = {
  createState: (store: StoreId) => new LogState(store),
  afterRecovery: async (state: LogState) => {
    if (state.lost.size > 0) await findIntactCopies(state);
  },
};

export class FileLogStore implements LogStore {
  readonly #parts: LogComponents<LogState>;
  readonly #state: LogState;
  readonly #reader: LogReader;
  /** The position at the opening. */
  readonly #found: number;
  #copied: CopyStatus;
  #closing: Promise<void> | undefined;

  private constructor(parts: LogComponents<LogState>) {
    this.#parts = parts;
    this.#state = parts.state;
    this.#reader = new LogReader(parts.state);
    this.#found = parts.state.position;
    this.#copied = parts.copied;
  }

  static async open(
    directory: string,
    options: ResolvedOptions,
    context: PortContext,
    { files: given, writer }: TestOverrides = {},
  ): Promise<FileLogStore> {
    const files = given ?? createFileSystem(options.sync === 'none' ? 'none' : 'durable');
    prepareDirectory(directory, files);
    const lock = await lockDirectory(directory);
    try {
      const opening = { directory, options, context, files, lock, writer };
      return new FileLogStore(await openLogComponents({ ...opening, ...knowledge }));
    } catch (error) {
      await lock.release();
      throw toStorageError(directory, error);
    }
  }

  async recover(visit: (record: LogRecord) => void): Promise<LogInfo> {
    await replayRecords(this.#state, visit);
    // A mark that is written meanwhile is nothing that the store was found with (S2a).
    return { ...this.info(), position: this.#found };
  }

  append(records: readonly LogRecord[], done: (error?: RslError) => void): void {
    if (this.#closing === undefined) this.#parts.groupSync.append(buildAppendGroup(records), done);
    else queueMicrotask(() => done(closed()));
  }

  async read(from: Slot, to: Slot, bytesMax: number): Promise<readonly StoredValue[]> {
    requires(
      () => Number.isSafeInteger(from) && Number.isSafeInteger(to),
      'file-8 a range of slots',
    );
    if (this.#closing !== undefined) throw closed();
    return this.#reader.read(from, to, bytesMax);
  }

  truncate(before: Slot): void {
    requires(() => Number.isSafeInteger(before), 'file-9 truncation is before a slot');
    if (before <= this.#state.firstSlot) return;
    this.#state.firstSlot = before;
    this.#parts.groupSync.onTruncate();
  }

  /**
   * Takes a new store id, durably before it resolves (S2). Appends called earlier complete first,
   * later ones are of the new store. What the old one stored stays as far as it is decided: learned
   * values, votes up to its last decided-through, configuration, bootstrap, start. Its promises and
   * its other votes are neither visited nor read any more.
   */
  renew(): Promise<StoreId> {
    if (this.#closing !== undefined) return Promise.reject(closed());
    const { directory, context, groupSync } = this.#parts;
    const renewal = () => planRenewal(directory, context, this.#state);
    return new Promise((resolve, reject) => {
      groupSync.renew(renewal, (error) => {
        if (error !== undefined) {
          reject(error);
          return;
        }
        this.#copied = 'no';
        resolve(this.#state.store);
      });
    });
  }

  info(): LogInfo {
    const { created, options, pool, diskMonitor } = this.#parts;
    diskMonitor.pollIfDue();
    const { store, firstSlot, lastSlot, bytesUsed, position } = this.#state;
    return {
      store,
      created,
      firstSlot,
      lastSlot,
      bytesUsed: bytesUsed + pool.bytesUsed,
      bytesFree: this.#bytesFree(),
      damaged: this.#state.lost.damagedSlots(firstSlot),
      position,
      copied: this.#copied,
      mode: modes[options.sync],
    };
  }

  /** What is allocated already, and whole segments of what the medium and the user leave (S5). */
  #bytesFree(): number {
    const { options, pool, diskMonitor, groupSync } = this.#parts;
    const { segmentBytes } = options;
    const canBeTaken = pool.hasAllocationFailed
      ? 0
      : Math.min(diskMonitor.freeBytes, pool.remainingQuotaBytes);
    const segments = Math.floor(canBeTaken / segmentBytes) * segmentBytes;
    return Math.max(0, groupSync.segmentFreeBytes + pool.bytesUsed + segments);
  }

  close(): Promise<void> {
    this.#closing ??= this.#close();
    return this.#closing;
  }

  async #close(): Promise<void> {
    const { groupSync, lock } = this.#parts;
    await groupSync.drain();
    try {
      await closeLogComponents(this.#parts);
    } finally {
      await lock.release();
    }
  }
}

const closed = () => new ClosedError('the log is closed; open it again');
