/** The in-memory LogStore. */
import {
  CorruptionError,
  type Factory,
  LogTruncatedError,
  type Random,
  RslError,
  type Slot,
} from '@rsl/core';
import { crc32 } from '@rsl/bytes';
import {
  coreModuleUrl,
  type LogInfo,
  type LogRecord,
  type LogStore,
  type OpenContext,
  type StoredValue,
} from '@rsl/core/protocol';
import { type PendingAppend, MemoryDisk, valueBytesOf } from './memory-disk.ts';

/** Options for `memoryLog`. */
export interface MemoryLogOptions {
  /** The disk to open. Defaults to a new, empty one. */
  readonly disk?: MemoryDisk;
  /** Simulates write latency: calls `run` to complete a write. Defaults to `clock.defer`. */
  readonly scheduleWrite?: (run: () => void) => void;
}

/**
 * Returns a factory for a log on a `MemoryDisk`, for tests and examples. Its `open` rejects with
 * RSL_STORAGE_LOCKED if the disk is already open, or RSL_WRONG_STORE if it is another replica's.
 */
export function memoryLog(options: MemoryLogOptions = {}): Factory<LogStore> {
  const disk = options.disk ?? new MemoryDisk();
  return {
    coreModuleUrl,
    isInMemory: true,
    open: async (context) => {
      if (disk.isOpen) throw new RslError('RSL_STORAGE_LOCKED', 'the disk is already open');
      const owner = `replica ${context.self} of group ${JSON.stringify(context.group)}`;
      disk.owner ??= owner;
      if (disk.owner !== owner) {
        const problem = `the disk belongs to ${disk.owner}, not ${owner}`;
        throw new RslError('RSL_WRONG_STORE', `${problem}; give each replica its own disk`);
      }
      return new MemoryLogStore(disk, context, options);
    },
  };
}

class MemoryLogStore implements LogStore {
  readonly #disk: MemoryDisk;
  readonly #scheduleWrite: (run: () => void) => void;
  readonly #random: Random;
  readonly #diskGenerationAtOpen: number;
  readonly #isNewStore: boolean;
  #idleWaiters: (() => void)[] = [];
  #isWriting = false;
  #failure: RslError | undefined;
  #closing: Promise<void> | undefined;

  constructor(disk: MemoryDisk, context: OpenContext, options: MemoryLogOptions) {
    this.#disk = disk;
    this.#scheduleWrite = options.scheduleWrite ?? ((run) => context.clock.defer(run));
    this.#diskGenerationAtOpen = disk.generation;
    this.#isNewStore = disk.store === undefined;
    this.#random = context.random;
    disk.store ??= this.#newStoreId();
    disk.isOpen = true;
  }

  async recover(visit: (record: LogRecord) => void): Promise<LogInfo> {
    this.#disk.recover(visit);
    return this.info();
  }

  append(records: readonly LogRecord[], done: (error?: RslError) => void): void {
    if (!this.#ownsDisk()) return;
    this.#disk.pending.push({ records, done });
    if (!this.#isWriting) this.#writeNext();
  }

  /** An empty append waits for `scheduleWrite` and reports a failed disk, like any other write. */
  probe(done: (error?: RslError) => void): void {
    this.append([], done);
  }

  async read(from: Slot, to: Slot, bytesMax: number): Promise<readonly StoredValue[]> {
    const { firstSlot, values, damaged } = this.#disk;
    if (from < firstSlot) throw new LogTruncatedError(from, firstSlot);
    const result: StoredValue[] = [];
    let bytes = 0;
    for (let slot = from; slot <= to; slot += 1) {
      const stored = values.get(slot);
      if (damaged.has(slot) || (stored !== undefined && this.#disk.isUnreadable(slot))) {
        throw new CorruptionError('memory', slot, `the value of slot ${slot} cannot be read`);
      }
      if (stored === undefined) break;
      if (crc32(stored.value.bytes) !== stored.value.checksum) {
        throw new CorruptionError('memory', slot, `the value of slot ${slot} is damaged`);
      }
      bytes += stored.value.bytes.length;
      if (result.length > 0 && bytes > bytesMax) break;
      result.push(stored);
    }
    return result;
  }

  async changeStoreId(): Promise<string> {
    if (this.#isWriting) await new Promise<void>((resolve) => this.#idleWaiters.push(resolve));
    const store = this.#newStoreId();
    if (this.#ownsDisk()) this.#disk.changeStoreId(store);
    return store;
  }

  #newStoreId(): string {
    const parts = Array.from({ length: 4 }, () => this.#random.nextInt(2 ** 16));
    return parts.map((part) => part.toString(16).padStart(4, '0')).join('');
  }

  truncate(before: Slot): void {
    if (this.#ownsDisk()) this.#disk.truncate(before);
  }

  info(): LogInfo {
    const { store, firstSlot, lastSlot, bytes, bytesFree, copyStatus, damaged, position } =
      this.#disk;
    return {
      store: store as string,
      created: this.#isNewStore,
      firstSlot,
      lastSlot,
      bytesUsed: bytes,
      bytesFree: Math.min(bytesFree, this.#unusedBytes),
      position,
      copyStatus,
      damaged,
      lostTail: this.#disk.lostTail,
      mode: 'memory',
    };
  }

  get #unusedBytes(): number {
    const disk = this.#disk;
    if (disk.capacityBytes === Infinity) return Number.MAX_SAFE_INTEGER - disk.bytes;
    return Math.max(0, disk.capacityBytes - disk.bytes - disk.pendingBytes);
  }

  close(): Promise<void> {
    this.#closing ??= this.#close();
    return this.#closing;
  }

  async #close(): Promise<void> {
    if (this.#isWriting) await new Promise<void>((resolve) => this.#idleWaiters.push(resolve));
    if (!this.#ownsDisk()) return;
    this.#disk.isOpen = false;
    this.#disk.pending = [];
    this.#disk.generation += 1;
  }

  /** Whether this store may use the disk. False once the store is closed or the disk crashes. */
  #ownsDisk(): boolean {
    return this.#disk.generation === this.#diskGenerationAtOpen;
  }

  /** Runs one write at a time. Each write contains every append that is pending when it starts. */
  #writeNext(): void {
    const disk = this.#disk;
    const appends = disk.pending;
    if (appends.length === 0) {
      this.#isWriting = false;
      while (this.#idleWaiters.length > 0) this.#idleWaiters.shift()?.();
      return;
    }
    this.#isWriting = true;
    const count = appends.length;
    this.#scheduleWrite(() => {
      if (!this.#ownsDisk()) return;
      const fitCount = this.#countAppendsThatFit(appends, count);
      // `splice` is slow, and usually a write has one append.
      const written =
        fitCount === 1 ? [appends.shift() as PendingAppend] : appends.splice(0, fitCount);
      this.#failure ??= disk.failure;
      for (const { records } of written) if (this.#failure === undefined) disk.persist(records);
      for (const { done } of written) done(this.#failure);
      if (written.length < count) this.#failAsFull(appends);
      this.#writeNext();
    });
  }

  /** Returns how many of the first `count` appends fit on the disk. */
  #countAppendsThatFit(appends: readonly PendingAppend[], count: number): number {
    const disk = this.#disk;
    if (!disk.isFull && disk.capacityBytes === Infinity) return count;
    let bytesLeft = Math.max(0, disk.capacityBytes - disk.bytes);
    const firstRejected = appends.findIndex(({ records }) => {
      bytesLeft -= valueBytesOf(records);
      return records.length > 0 && (disk.isFull || bytesLeft < 0);
    });
    return firstRejected < 0 ? count : Math.min(firstRejected, count);
  }

  /** Fails the append that did not fit and all appends queued after it. */
  #failAsFull(appends: PendingAppend[]): void {
    const error = new RslError('RSL_STORAGE_FULL', 'the disk is full; free some space');
    for (const { done } of appends.splice(0)) done(error);
  }
}
