/** The LogStore of one replica, kept in a directory of log segment files. */
import { requires } from '@rsl/contracts';
import type { RslError, Slot, StoreId } from '@rsl/core';
import {
  type LogInfo,
  type LogRecord,
  type LogStore,
  type OpenContext,
  realTimers,
  type StoredValue,
} from '@rsl/core/protocol';
import type { CopyStatus } from '@rsl/storage';
import { DeletedSegments } from './read/deleted-segments.ts';
import { LogState } from './read/log-state.ts';
import { closedError } from './write/errors.ts';
import type { LogComponents, TestOverrides } from './write/log-components.ts';
import { closeLogComponents, openLogComponents, lockAndOpen } from './write/log-components.ts';
import { ioProgressOf } from './write/log-components.ts';
import type { IoProgress } from './write/writer.ts';
import type { ResolvedOptions } from './options.ts';
import { LogReader } from './read/log-reader.ts';
import { planStoreIdChange } from './write/store-id-change.ts';
import { toStorageError } from './format/directory.ts';
import { describeSync } from './format/file-system.ts';
import { buildWriteGroup } from './format/record.ts';
import { findIntactValues } from './read/recover.ts';
import { replayRecords } from './read/replay.ts';

const stateHooks = {
  createState: (store: StoreId) => new LogState(store),
  afterRecovery: async (state: LogState) => {
    const hasCorruptValues = state.acceptor.lost.size > 0;
    if (hasCorruptValues) await findIntactValues(state);
  },
};

export class FileLogStore implements LogStore {
  readonly #components: LogComponents<LogState>;
  readonly #state: LogState;
  readonly #reader: LogReader;
  readonly #deleted: DeletedSegments;
  readonly #positionAtOpen: number;
  /** Whether the log appears to have been copied, for example from a backup. */
  #copyStatus: CopyStatus;
  #closing: Promise<void> | undefined;

  private constructor(components: LogComponents<LogState>) {
    this.#components = components;
    this.#state = components.state;
    this.#reader = new LogReader(components.state);
    const { context, directory, state } = components;
    this.#deleted = new DeletedSegments(directory, state, context.logger);
    this.#positionAtOpen = components.state.position;
    this.#copyStatus = components.copyStatus;
  }

  static open(
    directory: string,
    options: ResolvedOptions,
    context: OpenContext,
    overrides: TestOverrides = {},
  ): Promise<FileLogStore> {
    return lockAndOpen(directory, options, overrides, async (locked) => {
      return new FileLogStore(await openLogComponents({ ...locked, ...stateHooks, context }));
    });
  }

  async recover(visit: (record: LogRecord) => void): Promise<LogInfo> {
    await replayRecords(this.#state, visit).catch((error: unknown) => {
      throw toStorageError(this.#components.directory, error);
    });
    // `position` counts the log's writes, and peers detect a restored backup by a drop in that
    // count. Report the count as of `open`, because later appends could hide the drop.
    return { ...this.info(), position: this.#positionAtOpen };
  }

  append(records: readonly LogRecord[], done: (error?: RslError) => void): void {
    if (this.#closing === undefined)
      this.#components.appender.append(buildWriteGroup(records), done);
    else realTimers.queueMicrotask(() => done(closedError()));
  }

  probe(done: (error?: RslError) => void): void {
    if (this.#closing === undefined) this.#components.appender.probe(done);
    else realTimers.queueMicrotask(() => done(closedError()));
  }

  ioProgress(): IoProgress {
    return ioProgressOf(this.#components);
  }

  async read(from: Slot, to: Slot, bytesMax: number): Promise<readonly StoredValue[]> {
    const isRange = () => Number.isSafeInteger(from) && Number.isSafeInteger(to);
    requires(isRange, 'file-8: a read range has integer bounds');
    if (this.#closing !== undefined) throw closedError();
    // The read is retried if no file descriptor is free.
    const { shortageWaiter, directory } = this.#components;
    return shortageWaiter
      .run(() => this.#reader.read(from, to, bytesMax))
      .catch((error: unknown) => {
        throw toStorageError(directory, error);
      });
  }

  truncate(before: Slot): void {
    requires(() => Number.isSafeInteger(before), 'file-9: a truncation point is an integer');
    if (before <= this.#state.firstSlot) return;
    this.#state.acceptor.truncate(before);
    this.#components.appender.scheduleTruncationWrite();
  }

  /**
   * Durably assigns a new random store ID, which makes this replica a new acceptor. Earlier appends
   * complete first, and later appends use the new ID. Discards the promised ballot, and every vote
   * whose slot is not known to be decided. Keeps all other records.
   */
  changeStoreId(): Promise<StoreId> {
    if (this.#closing !== undefined) return Promise.reject(closedError());
    const { directory, context, appender } = this.#components;
    const plan = () => planStoreIdChange(directory, context, this.#state);
    return new Promise((resolve, reject) => {
      appender.changeStoreId(plan, (error) => {
        if (error !== undefined) return reject(error);
        this.#copyStatus = 'original';
        // The end marker file still contains the old store ID, so rewrite it.
        this.#components.endMarker.schedule();
        resolve(this.#state.store);
      });
    });
  }

  info(): LogInfo {
    const { created, shortageWaiter, options, pool, diskMonitor } = this.#components;
    diskMonitor.pollIfDue(pool.isVolumeLowOnSpace);
    const { store, bytesUsed, position, acceptor } = this.#state;
    const { firstSlot, lastSlot, damaged, lostTail } = acceptor;
    return {
      store,
      created,
      firstSlot,
      lastSlot,
      bytesUsed: bytesUsed + pool.spareBytes,
      bytesFree: shortageWaiter.isDiskFull ? 0 : pool.bytesFree,
      damaged,
      lostTail,
      position,
      copyStatus: this.#copyStatus,
      mode: `file, ${describeSync(options.sync)}`,
    };
  }

  pollLostThrough(): Slot {
    return this.#deleted.poll();
  }

  /** Leaves `bytes` of disk space free for snapshots, if the log is on `volume`. */
  leaveSpaceForSnapshots(volume: string, bytes: number): void {
    const { appender, pool, volume: ownVolume } = this.#components;
    if (volume !== ownVolume || this.#closing !== undefined) return;
    pool.setHeadroom(bytes);
    appender.retryBackgroundWork();
  }

  close(): Promise<void> {
    this.#closing ??= this.#close();
    return this.#closing;
  }

  async #close(): Promise<void> {
    const { appender, lock } = this.#components;
    this.#components.shortageWaiter.stop();
    await appender.drain();
    try {
      await closeLogComponents(this.#components);
    } finally {
      await lock.release();
    }
  }
}
