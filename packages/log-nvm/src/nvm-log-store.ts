/** The LogStore for non-volatile memory, which keeps its records in a ring buffer. */
import { CorruptionError, LogTruncatedError, RslError, type Slot, type StoreId } from '@rsl/core';
import {
  type LogInfo,
  type LogRecord,
  type LogStore,
  type OpenContext,
  realTimers,
  type StoredValue,
} from '@rsl/core/protocol';
import { type CopyStatus, generateStoreId } from '@rsl/storage';
import { Committer } from './committer.ts';
import { fileIdOfPath } from './temp-file.ts';
import { openNativeLog, type NativeLog } from './native-log.ts';
import { openLog, type OpenLogResult, type NativeLogFactory } from './open-log.ts';
import type { ResolvedOptions } from './options.ts';
import { ballotOf, isSlotRecord, packRecords, readRecord } from './record.ts';
import type { RingState } from './ring-state.ts';
import { corruptRecordError, scanRing } from './scan.ts';

const unknownPosition = 0;

export class NvmLogStore implements LogStore {
  readonly #path: string;
  readonly #context: OpenContext;
  readonly #native: NativeLog;
  readonly #state: RingState;
  readonly #committer: Committer;
  readonly #created: boolean;
  readonly #mode: string;
  #copyStatus: CopyStatus;
  #closing: Promise<void> | undefined;
  #reportedPages = 0;
  #lostThrough: Slot = 0;

  private constructor(
    path: string,
    { assumePmem }: ResolvedOptions,
    context: OpenContext,
    { native, state, created, copyStatus }: OpenLogResult,
  ) {
    this.#path = path;
    this.#context = context;
    this.#native = native;
    this.#state = state;
    this.#created = created;
    this.#copyStatus = copyStatus;
    this.#mode = describeMode(native, assumePmem);
    this.#committer = new Committer(path, native, state, context.clock);
  }

  /** Tests pass `openNative` to replace the addon. */
  static async open(
    path: string,
    options: ResolvedOptions,
    context: OpenContext,
    openNative: NativeLogFactory = openNativeLog,
  ): Promise<NvmLogStore> {
    const opened = await openLog(path, options, context, openNative);
    const log = new NvmLogStore(path, options, context, opened);
    if (opened.native.flushInstruction === '')
      context.logger.warn(
        { path, mode: log.#mode },
        'no persistent memory; using slower fdatasync',
      );
    log.#reportClearedPages();
    return log;
  }

  /** A bad page that an append has replaced may also have held earlier records. */
  pollLostThrough(): Slot {
    if (this.#closing === undefined && this.#native.clearedPages > this.#reportedPages) {
      this.#lostThrough = this.#state.acceptor.lastSlot;
      this.#reportClearedPages();
    }
    return this.#lostThrough;
  }

  #reportClearedPages(): void {
    const pages = this.#native.clearedPages - this.#reportedPages;
    if (pages === 0) return;
    this.#reportedPages += pages;
    this.#context.logger.warn({ path: this.#path, pages }, 'replaced bad pages; check the device');
  }

  async recover(visit: (record: LogRecord) => void): Promise<LogInfo> {
    const replay = this.#state.acceptor.startReplay(visit);
    // First replay the metadata records, such as the promise, that are no longer in the ring.
    for (const record of this.#state.currentHead().metadata) replay.visit(record);
    this.#replayRing(replay.visit);
    replay.finish();
    return this.info();
  }

  #replayRing(visit: (record: LogRecord) => void): void {
    const state = this.#state;
    scanRing(this.#path, this.#native, state, state.identity.gaps, (memory, header, position) => {
      const ballot = ballotOf(memory, header);
      const hasOldStoreId = state.hasOldStoreId(position);
      const hasSlot = isSlotRecord(header);
      if (hasSlot && !state.acceptor.isRetained(header.slot, ballot, hasOldStoreId)) return;
      if (header.isValueCorrupt) {
        if (!hasSlot) throw corruptRecordError(this.#path, position);
        // The slot's current value may have become corrupt since the log was opened. Any other
        // value was either superseded, or already known to be corrupt.
        if (state.find(header.slot)?.position === position)
          state.acceptor.lost.markLost(header.slot, ballot);
        return;
      }
      const record = readRecord(memory, header);
      // Skip promises from before the last `changeStoreId`, which made this replica a new acceptor.
      const isObsoletePromise = record?.kind === 'promise' && hasOldStoreId;
      if (record !== undefined && !isObsoletePromise) visit(record);
    });
  }

  append(records: readonly LogRecord[], done: (error?: RslError) => void): void {
    if (this.#closing === undefined) this.#committer.append(packRecords(records), done);
    else realTimers.queueMicrotask(() => done(closedError()));
  }

  probe(done: (error?: RslError) => void): void {
    if (this.#closing === undefined) this.#committer.probe(done);
    else realTimers.queueMicrotask(() => done(closedError()));
  }

  async read(from: Slot, to: Slot, bytesMax: number): Promise<readonly StoredValue[]> {
    if (this.#closing !== undefined) throw closedError();
    const { firstSlot, lost } = this.#state.acceptor;
    if (from < firstSlot) throw new LogTruncatedError(from, firstSlot);
    const values: StoredValue[] = [];
    let bytes = 0;
    for (let slot = from; slot <= to; slot += 1) {
      // If the slot's latest value is corrupt, fail rather than return an older vote.
      if (lost.isDamaged(slot)) throw this.#corruptValueError(slot, unknownPosition);
      const entry = this.#state.find(slot);
      if (entry === undefined) break;
      bytes += entry.length;
      if (values.length > 0 && bytes > bytesMax) break;
      const value = new Uint8Array(entry.length);
      if (!this.#native.read(entry.position, this.#state.tail, value)) {
        throw this.#corruptValueError(slot, entry.position);
      }
      const { ballot, checksum } = entry;
      values.push({ slot, ballot, value: { bytes: value, checksum } });
    }
    return values;
  }

  #corruptValueError(slot: Slot, position: number): CorruptionError {
    return new CorruptionError(this.#path, position, `the value of slot ${slot} is corrupt`);
  }

  truncate(before: Slot): void {
    if (before <= this.#state.firstSlot) return;
    this.#state.truncate(before);
    if (this.#closing === undefined) this.#committer.onTruncate();
  }

  /**
   * Makes the replica a new acceptor: picks a new store ID, and drops the promise and undecided
   * votes.
   */
  changeStoreId(): Promise<StoreId> {
    if (this.#closing !== undefined) return Promise.reject(closedError());
    const store = generateStoreId(this.#context.random);
    const newIdentity = () => this.#state.nextIdentity(store, fileIdOfPath(this.#path));
    return new Promise((resolve, reject) => {
      this.#committer.changeStoreId(newIdentity, (error) => {
        if (error !== undefined) return reject(error);
        this.#copyStatus = 'original';
        resolve(store);
      });
    });
  }

  info(): LogInfo {
    const { identity, tail, ringBytes, acceptor } = this.#state;
    const { firstSlot, lastSlot, damaged, lostTail } = acceptor;
    // Exclude truncated records, even if the ring's head has not yet advanced past them.
    const bytesUsed = tail - this.#state.findHeadAfterTruncation().position;
    return {
      store: identity.store,
      created: this.#created,
      firstSlot,
      lastSlot,
      bytesUsed,
      bytesFree: Math.max(0, ringBytes - bytesUsed - this.#committer.waitingBytes),
      damaged,
      lostTail,
      position: tail,
      copyStatus: this.#copyStatus,
      mode: this.#mode,
    };
  }

  close(): Promise<void> {
    this.#closing ??= this.#committer.close().then(() => {
      this.#reportClearedPages();
      this.#native.close();
    });
    return this.#closing;
  }
}

function describeMode(native: NativeLog, isPmemAssumed: boolean): string {
  const { flushInstruction: flush, pmemUnavailableReason: reason } = native;
  if (flush === '') return `nvm, fdatasync: not on persistent memory (${reason})`;
  return isPmemAssumed ? `nvm, pmem assumed, ${flush}` : `nvm, pmem, ${flush}`;
}

const closedError = () => new RslError('RSL_CLOSED', 'the log is closed; open it again');
