/** The LogStore of one replica, whose records share a log with those of other Paxos groups. */
import { requires } from '@rsl/contracts';
import {
  CorruptionError,
  LogTruncatedError,
  type RslError,
  type Slot,
  type StoreId,
} from '@rsl/core';
import {
  type LogInfo,
  type LogRecord,
  type LogStore,
  type OpenContext,
  realTimers,
  type StoredValue,
} from '@rsl/core/protocol';
import { type LocatedValue, readValues } from '../read/log-reader.ts';
import { describeSync } from '../format/file-system.ts';
import { type WriteGroup, buildWriteGroup } from '../format/record.ts';
import { generateOwnerStoreId, isOwnerStoreId } from './owner-store-id.ts';
import type { RecordOwner } from './record-owner.ts';
import type { SharedStorage } from './shared-storage.ts';
import { withPinnedSegments } from '../read/segment.ts';
import { toStorageError } from '../format/directory.ts';
import { replayOwnerRecords } from './replay-owner.ts';
import { closedError } from '../write/errors.ts';
import type { AppendCallback } from '../write/write-buffer.ts';
import type { IoProgress } from '../write/writer.ts';

/** An append that stores nothing, and completes once all earlier appends have completed. */
const emptyAppend = buildWriteGroup([]);

export interface GroupLogDependencies {
  readonly storage: SharedStorage;
  /** This replica's state within the shared log. */
  readonly owner: RecordOwner;
  /** True if this replica's log did not exist before it was opened. */
  readonly created: boolean;
  readonly context: OpenContext;
  /** Releases this log's reference to the shared storage. */
  readonly release: () => Promise<void>;
}

export class GroupLog implements LogStore {
  readonly #deps: GroupLogDependencies;
  readonly #storage: SharedStorage;
  readonly #owner: RecordOwner;
  readonly #positionAtOpen: number;
  /**
   * The error of an append that was rejected for lack of capacity. Until that append's callback
   * runs, later appends fail with the same error.
   */
  #rejection: RslError | undefined;
  /** True if the log was truncated since the last append. */
  #isTruncationPending = false;
  /** Resolves when the latest probe has ended. */
  #probing: Promise<void> | undefined;
  #closing: Promise<void> | undefined;

  constructor(deps: GroupLogDependencies) {
    this.#deps = deps;
    this.#storage = deps.storage;
    this.#owner = deps.owner;
    this.#positionAtOpen = deps.owner.position;
  }

  async recover(visit: (record: LogRecord) => void): Promise<LogInfo> {
    await replayOwnerRecords(this.#storage.state, this.#owner, visit).catch((error: unknown) => {
      throw toStorageError(this.#storage.directory, error);
    });
    return { ...this.info(), position: this.#positionAtOpen };
  }

  append(records: readonly LogRecord[], done: AppendCallback): void {
    if (this.#closing !== undefined) return realTimers.queueMicrotask(() => done(closedError()));
    const writeGroup = this.#buildAppend(records);
    if (records.length > 0) this.#rejection ??= this.#storage.checkCapacity(writeGroup.bytes);
    const rejection = this.#rejection;
    if (rejection !== undefined) {
      // Wait for earlier appends before reporting the rejection, so that callbacks run in order.
      this.#storage.append(emptyAppend, (error) => {
        if (this.#rejection === rejection) this.#rejection = undefined;
        done(error ?? rejection);
      });
      return;
    }
    const includesTruncation = this.#isTruncationPending && records.length > 0;
    if (includesTruncation) this.#isTruncationPending = false;
    const { pendingAppends } = this.#owner;
    pendingAppends.push(records);
    this.#storage.append(writeGroup, (error) => {
      const completed = pendingAppends.shift();
      requires(() => completed === records, "file-13: a replica's appends complete in call order");
      // If the append failed, so did its truncation. Include the truncation again when the replica
      // retries.
      if (includesTruncation && error !== undefined) this.#isTruncationPending = true;
      done(error);
    });
  }

  /**
   * Builds one append from `records` and any pending truncation, so that a crash keeps both or
   * neither. For example, a replica with an empty log installs a snapshot of slot 100. It truncates
   * slots 1-100 and marks them as decided. If only the mark survived, the log would have decided
   * slots without values.
   */
  #buildAppend(records: readonly LogRecord[]): WriteGroup {
    const { acceptor, id } = this.#owner;
    if (!this.#isTruncationPending || records.length === 0) return buildWriteGroup(records, id);
    return buildWriteGroup([{ kind: 'first-slot', slot: acceptor.firstSlot }, ...records], id);
  }

  probe(done: AppendCallback, mayReuseWrite = false): void {
    if (this.#closing !== undefined) return realTimers.queueMicrotask(() => done(closedError()));
    this.#probing = new Promise((resolve) => {
      this.#storage.probe((error) => {
        resolve();
        done(error);
      }, mayReuseWrite);
    });
  }

  ioProgress(): IoProgress {
    return this.#storage.ioProgress();
  }

  async read(from: Slot, to: Slot, bytesMax: number): Promise<readonly StoredValue[]> {
    const isRange = () => Number.isSafeInteger(from) && Number.isSafeInteger(to);
    requires(isRange, 'file-14: a read range has integer bounds');
    if (this.#closing !== undefined) throw closedError();
    const { firstSlot } = this.#owner.acceptor;
    if (from < firstSlot) throw new LogTruncatedError(from, firstSlot);
    const located = this.#locateValues(from, to, bytesMax);
    const segments = new Set(located.map(({ segment }) => segment));
    return withPinnedSegments([...segments], () =>
      this.#storage.shortageWaiter.run(() => readValues(located)),
    ).catch((error: unknown) => {
      throw toStorageError(this.#storage.directory, error);
    });
  }

  #locateValues(from: Slot, to: Slot, bytesMax: number): LocatedValue[] {
    const { state, directory } = this.#storage;
    const { index, acceptor } = this.#owner;
    const located: LocatedValue[] = [];
    let bytes = 0;
    for (let slot = from; slot <= to; slot++) {
      const location = index.find(slot);
      // If the slot's value is corrupt, fail rather than fall back to an older vote.
      if (acceptor.lost.isDamaged(slot)) {
        const file = location === undefined ? directory : state.segmentAt(location.segment).file;
        throw new CorruptionError(file, location?.offset ?? 0, `slot ${slot} has a corrupt value`);
      }
      if (location === undefined) break;
      bytes += location.length;
      if (located.length > 0 && bytes > bytesMax) break;
      located.push({ segment: state.segmentAt(location.segment), location });
    }
    return located;
  }

  truncate(before: Slot): void {
    requires(() => Number.isSafeInteger(before), 'file-15: a truncation point is an integer');
    if (before <= this.#owner.acceptor.firstSlot) return;
    this.#isTruncationPending = true;
    this.#storage.truncate(this.#owner, before);
  }

  /** Durably assigns a new random store ID, so that this replica counts as a new acceptor. */
  async changeStoreId(): Promise<StoreId> {
    if (this.#closing !== undefined) throw closedError();
    const owner = this.#owner;
    const { random } = this.#deps.context;
    const store = generateOwnerStoreId(this.#storage.state.store, owner.group, random);
    const entry = { ...owner.entry, store, copied: false };
    owner.isChangingStoreId = true;
    try {
      await this.#storage.appendAsync(buildWriteGroup([{ kind: 'owner', owner: entry }], owner.id));
    } finally {
      owner.isChangingStoreId = false;
    }
    return owner.store;
  }

  hasDiscardedStore(store: StoreId): boolean {
    const owner = this.#owner;
    return store !== owner.store && isOwnerStoreId(this.#storage.state.store, owner.group, store);
  }

  /** Asks the shared log to leave `bytes` of `volume` free for this replica's snapshots. */
  leaveSpaceForSnapshots(volume: string, bytes: number): void {
    if (this.#closing === undefined)
      this.#storage.leaveSpaceForSnapshots(this.#owner, volume, bytes);
  }

  info(): LogInfo {
    const { created } = this.#deps;
    const { store, liveBytes, position, copied, acceptor } = this.#owner;
    const { firstSlot, lastSlot, damaged, lostTail } = acceptor;
    const { bytesFree, options, isOnOtherDevice } = this.#storage;
    return {
      store,
      created,
      firstSlot,
      lastSlot,
      bytesUsed: liveBytes,
      bytesFree,
      damaged,
      lostTail,
      position,
      copyStatus: copied ? 'copied' : isOnOtherDevice ? 'device-changed' : 'original',
      mode: `shared file, ${describeSync(options.sync)}`,
    };
  }

  close(): Promise<void> {
    this.#closing ??= this.#close();
    return this.#closing;
  }

  /** Does not wait for a full disk. The group then cannot be reopened until its writes end. */
  async #close(): Promise<void> {
    let stopListening = (): void => {};
    await new Promise<void>((resolve, reject) => {
      stopListening = this.#storage.shortageWaiter.onDiskFull(resolve);
      this.#finishWrites().then(resolve, reject);
    });
    stopListening();
    await this.#deps.release();
  }

  /** Waits for pending appends and probes, and makes any pending truncation durable. */
  async #finishWrites(): Promise<void> {
    const owner = this.#owner;
    try {
      await this.#storage.appendAsync(emptyAppend);
      const slot = owner.acceptor.firstSlot;
      if (slot > owner.durableFirstSlot) {
        await this.#storage.appendAsync(buildWriteGroup([{ kind: 'first-slot', slot }], owner.id));
      }
    } catch {
      // Ignore the error: only `append` reports a failed or full log.
    }
    await this.#probing;
    this.#storage.releaseGroup(owner);
  }
}
