/** The LogStore on persistent memory: joins opening, reading and committing. */
import { ClosedError, CorruptionError, LogTruncatedError, type RslError } from '@rsl/core';
import {
  type Ballot,
  compareBallots,
  type LogInfo,
  type LogRecord,
  type LogStore,
  type PortContext,
  type Slot,
  type StoredValue,
  type StoreId,
} from '@rsl/core/protocol';
import { type CopyStatus, generateStoreId } from '@rsl/storage';
import { Committer } from './committer.ts';
import { statFileOrigin } from './draft.ts';
import { openNativeLog, type NativeLog } from './native-log.ts';
import { openLog, type OpenLogResult, type NativeLogFactory } from './open-log.ts';
import type { ResolvedOptions } from './options.ts';
import { ballotOf, isSlotRecord, packRecords, readRecord } from './record.ts';
import type { RingState } from './ring-state.ts';
import { scanRing } from './scan.ts';

export class NvmLogStore implements LogStore {
  readonly #path: string;
  readonly #context: PortContext;
  readonly #native: NativeLog;
  readonly #state: RingState;
  readonly #committer: Committer;
  readonly #created: boolean;
  readonly #mode: string;
  #copied: CopyStatus;
  #closing: Promise<void> | undefined;

  private constructor(
    path: string,
    { assumePmem }: ResolvedOptions,
    context: PortContext,
    { native, state, created, copied }: OpenLogResult,
  ) {
    this.#path = path;
    this.#context = context;
    this.#native = native;
    this.#state = state;
    this.#created = created;
    this.#copied = copied;
    this.#mode = modeOf(native, assumePmem);
    this.#committer = new Committer(path, native, state, context.clock);
  }

  /** A test may put another addon in the place of ours. */
  static async open(
    path: string,
    options: ResolvedOptions,
    context: PortContext,
    openNative: NativeLogFactory = openNativeLog,
  ): Promise<NvmLogStore> {
    const opened = await openLog(path, options, context, openNative);
    const log = new NvmLogStore(path, options, context, opened);
    if (opened.native.flushing === '') {
      context.logger.warn({ path, mode: log.#mode }, 'the log is on no persistent memory: slow');
    }
    return log;
  }

  async recover(visit: (record: LogRecord) => void): Promise<LogInfo> {
    let promise: Ballot | undefined;
    const visitNoting = (record: LogRecord): void => {
      const ballot = record.kind === 'vote' ? record.vote.ballot : undefined;
      const raised = record.kind === 'promise' ? record.ballot : ballot;
      if (raised !== undefined && isHigher(raised, promise)) promise = raised;
      visit(record);
    };
    for (const record of this.#state.currentHead().retained) visitNoting(record);
    this.#visitRing(visitNoting);
    // A vote raises the promise (P1), also one whose slot is forgotten, or whose value is lost.
    const highest = this.#state.promise;
    if (highest !== undefined && isHigher(highest, promise)) {
      visit({ kind: 'promise', ballot: highest });
    }
    return this.info();
  }

  #visitRing(visit: (record: LogRecord) => void): void {
    const state = this.#state;
    scanRing(this.#path, this.#native, state.head, state.tail, (memory, stored, position) => {
      const ballot = ballotOf(memory, stored);
      const ofSlot = isSlotRecord(stored);
      if (ofSlot && stored.slot < state.firstSlot) return;
      if (ofSlot && !state.isValueValid(position, stored.slot, ballot)) return;
      if (stored.isLost) {
        // It may have been lost since the log was opened.
        state.markLost(stored.slot, ballot, position);
        return;
      }
      const record = readRecord(memory, stored);
      const isFormer = record?.kind === 'promise' && position < state.identity.lifeFrom;
      if (record !== undefined && !isFormer) visit(record);
    });
  }

  append(records: readonly LogRecord[], done: (error?: RslError) => void): void {
    if (this.#closing === undefined) this.#committer.append(packRecords(records), done);
    else queueMicrotask(() => done(closed()));
  }

  async read(from: Slot, to: Slot, bytesMax: number): Promise<readonly StoredValue[]> {
    if (this.#closing !== undefined) throw closed();
    const { firstSlot, lost } = this.#state;
    if (from < firstSlot) throw new LogTruncatedError(from, firstSlot);
    const values: StoredValue[] = [];
    let bytes = 0;
    for (let slot = from; slot <= to; slot += 1) {
      // An older vote never stands in for a lost one (S3).
      if (lost.isDamaged(slot)) throw this.#lostAt(slot, 0);
      const found = this.#state.find(slot);
      if (found === undefined) break;
      bytes += found.length;
      if (values.length > 0 && bytes > bytesMax) break;
      const value = new Uint8Array(found.length);
      if (!this.#native.read(found.position, this.#state.tail, value)) {
        throw this.#lostAt(slot, found.position);
      }
      const { ballot, checksum } = found;
      values.push({ slot, ballot, value: { bytes: value, checksum } });
    }
    return values;
  }

  #lostAt(slot: Slot, position: number): CorruptionError {
    return new CorruptionError(this.#path, position, `the value of slot ${slot} is lost`);
  }

  truncate(before: Slot): void {
    if (before <= this.#state.firstSlot) return;
    this.#state.truncate(before);
    if (this.#closing === undefined) this.#committer.onTruncate();
  }

  /** What the old store has stored stays as far as it is decided; see the port. */
  renew(): Promise<StoreId> {
    if (this.#closing !== undefined) return Promise.reject(closed());
    const store = generateStoreId(this.#context.random);
    const renewal = () => this.#state.nextIncarnation(store, statFileOrigin(this.#path));
    return new Promise((resolve, reject) => {
      this.#committer.renew(renewal, (error) => {
        if (error !== undefined) return reject(error);
        this.#copied = 'no';
        resolve(store);
      });
    });
  }

  info(): LogInfo {
    const { identity, firstSlot, lastSlot, tail, lost, ringBytes } = this.#state;
    const bytesUsed = tail - this.#state.findCompactedHead().from;
    return {
      store: identity.store,
      created: this.#created,
      firstSlot,
      lastSlot,
      bytesUsed,
      bytesFree: Math.max(0, ringBytes - bytesUsed - this.#committer.waitingBytes),
      damaged: lost.damagedSlots(firstSlot),
      position: tail,
      copied: this.#copied,
      mode: this.#mode,
    };
  }

  close(): Promise<void> {
    this.#closing ??= this.#committer.drain().then(() => this.#native.close());
    return this.#closing;
  }
}

function modeOf({ flushing, refusal }: NativeLog, isAssumed: boolean): string {
  if (flushing === '') return `nvm, msync: no persistent memory is mapped here (${refusal})`;
  return isAssumed ? `nvm, pmem assumed, ${flushing}` : `nvm, pmem, ${flushing}`;
}

const isHigher = (ballot: Ballot, than: Ballot | undefined): boolean =>
  than === undefined || compareBallots(ballot, than) > 0;

const closed = () => new ClosedError('the log is closed; open it again');
