/**
 * Commits appends to the NVM log's ring buffer, one batch per event loop iteration. On persistent
 * memory a commit is synchronous. Otherwise it runs on the thread pool while new appends queue up.
 */
import type { Clock, RslError } from '@rsl/core';
import { type ByteView, byteViewOf, roundUp } from '@rsl/storage';
import {
  metadataAreaFullError,
  logFullError,
  commitFailedError,
  appendLimitError,
} from './errors.ts';
import type { NvmIdentity } from './identity.ts';
import { encodeMetadataArea, metadataBytesMax } from './metadata-area.ts';
import { layout } from './layout.ts';
import type { NativeLog, NativeStatus } from './native-log.ts';
import { type PackedRecords, recordBytesOf, writePacked, writeValue } from './record.ts';
import { type RingHead, type RingState, withoutPromise } from './ring-state.ts';
import { forEachRecord } from './scan.ts';

export type AppendCallback = (error?: RslError) => void;

interface PendingAppend {
  readonly packed: PackedRecords;
  readonly done: AppendCallback;
  /** Set for a change of store ID. Called once all earlier appends are durable. */
  readonly newIdentity?: () => NvmIdentity;
}

/** A commit exceeds this size only if it consists of a single append. */
const commitBytesMax = 8 * 1024 * 1024;
/** The log stops if more than this is appended but not yet durable. */
const waitingBytesMax = 256 * 1024 * 1024;
const noBytes = new Uint8Array(0);
const noRecords: PackedRecords = { records: [], values: [], bytes: 0 };

export class Committer {
  readonly #path: string;
  readonly #native: NativeLog;
  readonly #state: RingState;
  readonly #clock: Clock;
  readonly #isPersistent: boolean;
  #staging: ByteView = byteViewOf(noBytes);
  #pending: PendingAppend[] = [];
  #waitingBytes = 0;
  #isScheduled = false;
  #isCommitting = false;
  /** The durable truncation point, which lags behind `#state.firstSlot`. */
  #durableFirstSlot: number;
  #failure: RslError | undefined;
  #idleWaiters: (() => void)[] = [];

  constructor(path: string, native: NativeLog, state: RingState, clock: Clock) {
    this.#path = path;
    this.#native = native;
    this.#state = state;
    this.#clock = clock;
    this.#isPersistent = native.flushInstruction !== '';
    this.#durableFirstSlot = state.firstSlot;
  }

  /** Bytes appended but not yet durable. */
  get waitingBytes(): number {
    return this.#waitingBytes;
  }

  append(packed: PackedRecords, done: AppendCallback): void {
    this.#waitingBytes += packed.bytes;
    if (this.#waitingBytes > waitingBytesMax)
      this.#failure ??= appendLimitError(this.#path, waitingBytesMax);
    this.#pending.push({ packed, done });
    this.#schedule();
  }

  changeStoreId(newIdentity: () => NvmIdentity, done: AppendCallback): void {
    this.#pending.push({ packed: noRecords, done, newIdentity });
    this.#schedule();
  }

  /** Schedules a commit, which makes the truncation durable no later than any further append. */
  onTruncate(): void {
    this.#schedule();
  }

  /** Resolves once no commit is scheduled or running. */
  async drain(): Promise<void> {
    while (this.#isScheduled || this.#isCommitting) {
      await new Promise<void>((resolve) => this.#idleWaiters.push(resolve));
    }
  }

  /** Defers the commit, to batch appends and to keep the event loop responsive. */
  #schedule(): void {
    if (this.#isScheduled || this.#isCommitting) return;
    this.#isScheduled = true;
    this.#clock.defer(() => {
      this.#isScheduled = false;
      this.#run();
      this.#notifyIfIdle();
    });
  }

  #notifyIfIdle(): void {
    if (this.#isScheduled || this.#isCommitting) return;
    for (const resolve of this.#idleWaiters.splice(0)) resolve();
  }

  #run(): void {
    if (this.#failure !== undefined) return this.#finish(this.#pending.length, this.#failure);
    const [first] = this.#pending;
    if (first?.newIdentity !== undefined) return this.#changeStoreId(first.newIdentity);
    const count = this.#countFitting();
    const newHead = this.#state.findFurthestHead();
    if (count === 0 && first !== undefined) {
      // The ring is full. Free space in a separate commit: no commit can reuse the space it frees.
      if (newHead.from > this.#state.head && this.#commit(0, newHead)) return;
      return this.#finish(this.#pending.length, logFullError(this.#path, first.packed.bytes));
    }
    const bytes = this.#stage(count);
    const isHalfFull = this.#state.tail + bytes - this.#state.head > this.#state.ringBytes / 2;
    const shouldAdvance = isHalfFull && newHead.from > this.#state.head;
    if (bytes === 0 && !shouldAdvance && this.#durableFirstSlot === this.#state.firstSlot)
      this.#finish(count);
    // If the metadata of the freed records does not fit its area, commit without freeing them.
    else if (!shouldAdvance || !this.#commit(count, newHead, bytes))
      this.#commit(count, undefined, bytes);
  }

  /** Returns how many pending appends fit into the next commit. */
  #countFitting(): number {
    const { head, tail, ringBytes } = this.#state;
    let bytes = 0;
    let count = 0;
    for (const { packed, newIdentity } of this.#pending) {
      bytes += packed.bytes;
      if (newIdentity !== undefined || tail + this.#padToBlock(bytes) - head > ringBytes) break;
      if (count > 0 && bytes > commitBytesMax) break;
      count += 1;
    }
    return count;
  }

  /** On a disk, pads each commit to whole blocks, so a torn write cannot damage earlier records. */
  #padToBlock(bytes: number): number {
    if (this.#isPersistent || bytes === 0) return bytes;
    const { tail } = this.#state;
    return roundUp(tail + bytes, layout.blockBytes) - tail;
  }

  /** Encodes the first `count` pending appends into `#staging`, and returns their size. */
  #stage(count: number): number {
    const batch = this.#pending.slice(0, count);
    const used = batch.reduce((sum, { packed }) => sum + packed.bytes, 0);
    const bytes = this.#padToBlock(used);
    if (bytes > this.#staging.bytes.length)
      this.#staging = byteViewOf(new Uint8Array(capacityFor(bytes)));
    let at = 0;
    for (const { packed } of batch) at = writePacked(this.#staging, at, packed);
    const pad = bytes - used;
    if (pad > 0)
      writeValue(this.#staging, used, layout.padKind, new Uint8Array(pad - recordBytesOf(0)));
    return bytes;
  }

  #changeStoreId(newIdentity: () => NvmIdentity): void {
    const identity = newIdentity();
    const { from, metadata } = this.#state.currentHead();
    const newHead = { from, metadata: withoutPromise(metadata) };
    const isStarted = this.#commit(1, newHead, 0, identity);
    if (!isStarted) this.#finish(1, metadataAreaFullError(this.#path, metadataBytesMax));
  }

  /** Returns false, without committing, if the metadata does not fit in the metadata area. */
  #commit(count: number, newHead?: RingHead, bytes = 0, identity = this.#state.identity): boolean {
    const area = newHead && encodeMetadataArea(identity, newHead.metadata);
    if (area !== undefined && area.length > metadataBytesMax) return false;
    const head = newHead?.from ?? this.#state.head;
    const { firstSlot } = this.#state;
    const finish = (status: NativeStatus) => {
      if (status === 'ok') {
        this.#durableFirstSlot = firstSlot;
        this.#applyCommit(head, bytes);
        if (identity !== this.#state.identity) this.#state.applyIdentity(identity);
        this.#finish(count);
      } else {
        this.#failure = commitFailedError(this.#path, status);
        this.#finish(this.#pending.length, this.#failure);
      }
    };
    const args = [this.#staging.bytes, bytes, head, firstSlot, area, area?.length ?? 0] as const;
    if (this.#isPersistent) finish(this.#native.commit(...args) as NativeStatus);
    else {
      this.#isCommitting = true;
      this.#native.commit(...args, (status) => {
        this.#isCommitting = false;
        finish(status);
        this.#notifyIfIdle();
      });
    }
    return true;
  }

  /** Updates the state from the staged records, the same way that recovery does. */
  #applyCommit(head: number, bytes: number): void {
    const { tail } = this.#state;
    this.#state.advanceHead(head);
    this.#state.tail = tail + bytes;
    forEachRecord(this.#staging, bytes, tail, (memory, stored, position) => {
      this.#state.applyRecord(memory, stored, position);
    });
    if (this.#staging.bytes.length > commitBytesMax) this.#staging = byteViewOf(noBytes);
  }

  #finish(count: number, error?: RslError): void {
    const finished = this.#pending.splice(0, count);
    for (const { packed } of finished) this.#waitingBytes -= packed.bytes;
    for (const { done } of finished) done(error);
    const isTruncationPending =
      this.#durableFirstSlot !== this.#state.firstSlot && this.#failure === undefined;
    if (this.#pending.length > 0 || isTruncationPending) this.#schedule();
  }
}

/** Rounds up to a power of two, so that the buffer is rarely reallocated. */
const capacityFor = (bytes: number): number =>
  Math.max(64 * 1024, 2 ** Math.ceil(Math.log2(bytes)));
