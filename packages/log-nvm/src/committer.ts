/**
 * Makes appends to the NVM log's ring buffer durable, in one commit per event loop iteration. On
 * persistent memory, a commit is synchronous. On a disk, it runs on the thread pool. Records are
 * added at the ring's tail, and advancing the head frees space.
 */
import { requires } from '@rsl/contracts';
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
import {
  type PackedRecords,
  recordBytesOf,
  writePackedRecords,
  writeKindAndValue,
} from './record.ts';
import { type RingHead, type RingState, withoutPromise } from './ring-state.ts';
import { forEachRecord } from './scan.ts';

export type AppendCallback = (error?: RslError) => void;

interface PendingAppend {
  readonly packed: PackedRecords;
  readonly done: AppendCallback;
  /**
   * Set if this entry replaces the log's identity record (which holds the store ID) instead of
   * appending. Builds the new record, once all earlier commits have finished.
   */
  readonly buildIdentity?: () => NvmIdentity;
}

/**
 * After this long without appends, an *end marker* is added to the identity record, which is
 * outside the ring. The marker holds the tail's position and the latest metadata. Recovery needs
 * both if the last records in the ring are unreadable.
 */
const endMarkerIdleMs = 100;

/** A commit exceeds this size only if it consists of a single append. */
const commitBytesMax = 8 * 1024 * 1024;
/** The log fails permanently if more than this many bytes are appended but not yet durable. */
const waitingBytesMax = 256 * 1024 * 1024;
const noBytes = new Uint8Array(0);
const noRecords: PackedRecords = { records: [], values: [], bytes: 0 };

export class Committer {
  readonly #path: string;
  readonly #native: NativeLog;
  readonly #state: RingState;
  readonly #clock: Clock;
  readonly #isPersistentMemory: boolean;
  #buffer: ByteView = byteViewOf(noBytes);
  #pending: PendingAppend[] = [];
  #waitingBytes = 0;
  #isScheduled = false;
  #isCommitting = false;
  /** The durable truncation point, which lags behind `#state.firstSlot`. */
  #durableFirstSlot: number;
  #failure: RslError | undefined;
  #drainWaiters: (() => void)[] = [];
  #stopIdleTimer: (() => void) | undefined;
  #isClosing = false;

  constructor(path: string, native: NativeLog, state: RingState, clock: Clock) {
    this.#path = path;
    this.#native = native;
    this.#state = state;
    this.#clock = clock;
    this.#isPersistentMemory = native.flushInstruction !== '';
    this.#durableFirstSlot = state.firstSlot;
    this.#queueEndMarkerWhenIdle();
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

  changeStoreId(buildIdentity: () => NvmIdentity, done: AppendCallback): void {
    this.#pending.push({ packed: noRecords, done, buildIdentity });
    this.#schedule();
  }

  /** Commits the identity record again, which takes no space in the ring. */
  probe(done: AppendCallback): void {
    this.#pending.push({ packed: noRecords, done, buildIdentity: () => this.#state.identity });
    this.#schedule();
  }

  /** Schedules a commit, so that the truncation becomes durable before or with the next append. */
  onTruncate(): void {
    this.#schedule();
  }

  /** Completes all appends, then writes the end marker. */
  async close(): Promise<void> {
    this.#isClosing = true;
    this.#stopIdleTimer?.();
    await this.#drain();
    this.#queueEndMarker();
    await this.#drain();
  }

  #queueEndMarkerWhenIdle(): void {
    if (this.#stopIdleTimer !== undefined || this.#isClosing || this.#state.isEndMarkerCurrent)
      return;
    let { tail } = this.#state;
    this.#stopIdleTimer = this.#clock.everyMs(endMarkerIdleMs, () => {
      const isIdle = tail === this.#state.tail && this.#pending.length === 0;
      tail = this.#state.tail;
      if (!isIdle) return;
      this.#stopIdleTimer?.();
      this.#stopIdleTimer = undefined;
      this.#queueEndMarker();
    });
  }

  /** Queues a commit that writes the end marker, unless the marker is already up to date. */
  #queueEndMarker(): void {
    if (this.#state.isEndMarkerCurrent || this.#failure !== undefined) return;
    const buildIdentity = () => this.#state.identityWithEndMarker();
    // If the commit fails, the next append reports the failure.
    this.#pending.push({ packed: noRecords, done: () => {}, buildIdentity });
    this.#schedule();
  }

  /** Resolves once no commit is scheduled or running. */
  async #drain(): Promise<void> {
    while (this.#isScheduled || this.#isCommitting) {
      await new Promise<void>((resolve) => this.#drainWaiters.push(resolve));
    }
  }

  /** Defers the commit, to batch appends and to keep the event loop responsive. */
  #schedule(): void {
    if (this.#isScheduled || this.#isCommitting) return;
    this.#isScheduled = true;
    this.#clock.defer(() => {
      this.#isScheduled = false;
      this.#commitNext();
      this.#notifyIfDrained();
    });
  }

  #notifyIfDrained(): void {
    if (this.#isScheduled || this.#isCommitting) return;
    for (const resolve of this.#drainWaiters.splice(0)) resolve();
  }

  #commitNext(): void {
    if (this.#failure !== undefined) return this.#complete(this.#pending.length, this.#failure);
    const [first] = this.#pending;
    if (first?.buildIdentity !== undefined) return this.#replaceIdentity(first.buildIdentity);
    const count = this.#countAppendsThatFit();
    const newHead = this.#state.findHeadAfterTruncation();
    const canAdvanceHead = newHead.position > this.#state.head;
    if (count === 0 && first !== undefined) {
      // The ring is full. A commit cannot write into space that it frees itself, so first advance
      // the head in a commit without appends.
      if (canAdvanceHead && this.#commit(/* count */ 0, newHead)) return;
      return this.#complete(this.#pending.length, logFullError(this.#path, first.packed.bytes));
    }
    const bytes = this.#encodeAppends(count);
    const isHalfFull = this.#state.tail + bytes - this.#state.head > this.#state.ringBytes / 2;
    const shouldFreeSpace = isHalfFull && canAdvanceHead;
    if (bytes === 0 && !shouldFreeSpace && this.#durableFirstSlot === this.#state.firstSlot)
      return this.#complete(count);
    // When the head advances past metadata records, such as a promise, they move to the fixed-size
    // metadata area. If they do not fit there, commit without advancing the head.
    const isStarted = shouldFreeSpace && this.#commit(count, newHead, bytes);
    if (!isStarted) this.#commit(count, undefined, bytes);
  }

  /** Returns how many pending appends fit into the next commit. */
  #countAppendsThatFit(): number {
    const { head, tail, ringBytes } = this.#state;
    let bytes = 0;
    let count = 0;
    for (const { packed, buildIdentity } of this.#pending) {
      bytes += packed.bytes;
      if (buildIdentity !== undefined || tail + this.#padToBlock(bytes) - head > ringBytes) break;
      if (count > 0 && bytes > commitBytesMax) break;
      count += 1;
    }
    return count;
  }

  /** On a disk, pads a commit to whole blocks, so that a torn write cannot damage older records. */
  #padToBlock(bytes: number): number {
    if (this.#isPersistentMemory || bytes === 0) return bytes;
    const { tail } = this.#state;
    return roundUp(tail + bytes, layout.blockBytes) - tail;
  }

  /** Encodes the first `count` pending appends into `#buffer`. Returns the padded size. */
  #encodeAppends(count: number): number {
    const batch = this.#pending.slice(0, count);
    const usedBytes = bytesOf(batch);
    const bytes = this.#padToBlock(usedBytes);
    if (bytes > this.#buffer.bytes.length)
      this.#buffer = byteViewOf(new Uint8Array(capacityFor(bytes)));
    let offset = 0;
    for (const { packed } of batch) offset = writePackedRecords(this.#buffer, offset, packed);
    const pad = bytes - usedBytes;
    if (pad > 0)
      writeKindAndValue(
        this.#buffer,
        usedBytes,
        layout.padKind,
        new Uint8Array(pad - recordBytesOf(0)),
      );
    return bytes;
  }

  #replaceIdentity(buildIdentity: () => NvmIdentity): void {
    const identity = buildIdentity();
    const { position, metadata } = this.#state.currentHead();
    const isNewStore = identity.store !== this.#state.identity.store;
    const newHead = { position, metadata: isNewStore ? withoutPromise(metadata) : metadata };
    const entryCount = 1;
    const appendedBytes = 0;
    const isStarted = this.#commit(entryCount, newHead, appendedBytes, identity);
    if (!isStarted) this.#complete(entryCount, metadataAreaFullError(this.#path, metadataBytesMax));
  }

  /**
   * Commits `count` appends, which are encoded at the start of `#buffer`, and advances the head to
   * `newHead`. Returns false, without committing, if the metadata is too large.
   */
  #commit(count: number, newHead?: RingHead, bytes = 0, identity = this.#state.identity): boolean {
    requires(() => !this.#isCommitting, 'nvm-commit-1: one commit runs at a time');
    requires(
      () => (this.#state.tail + bytes) % layout.blockBytes === 0,
      'nvm-commit-2: on a disk, the records of a commit end with a block',
      () => bytes > 0 && this.#native.flushInstruction === '',
    );
    const area = newHead && encodeMetadataArea(identity, newHead.metadata);
    if (area !== undefined && area.length > metadataBytesMax) return false;
    const head = newHead?.position ?? this.#state.head;
    const { firstSlot } = this.#state;
    const onCommitted = (status: NativeStatus) => {
      if (status === 'ok') {
        requires(
          () =>
            this.#native.readState().tail >=
            this.#state.tail + bytesOf(this.#pending.slice(0, count)),
          'nvm-commit-3: an append succeeds only once the durable tail has passed its records',
        );
        this.#durableFirstSlot = firstSlot;
        this.#applyCommit(head, bytes);
        if (identity.store === this.#state.identity.store) this.#state.identity = identity;
        else this.#state.applyIdentity(identity);
        this.#queueEndMarkerWhenIdle();
        this.#complete(count);
      } else {
        this.#failure = commitFailedError(this.#path, status);
        this.#complete(this.#pending.length, this.#failure);
      }
    };
    const args = [this.#buffer.bytes, bytes, head, firstSlot, area, area?.length ?? 0] as const;
    if (this.#isPersistentMemory) onCommitted(this.#native.commit(...args) as NativeStatus);
    else {
      this.#isCommitting = true;
      this.#native.commit(...args, (status) => {
        this.#isCommitting = false;
        onCommitted(status);
        this.#notifyIfDrained();
      });
    }
    return true;
  }

  /** Applies the committed records to `#state`, in the same way as recovery does. */
  #applyCommit(head: number, bytes: number): void {
    const { tail } = this.#state;
    this.#state.advanceHead(head);
    this.#state.tail = tail + bytes;
    forEachRecord(this.#buffer, bytes, tail, (memory, stored, position) => {
      this.#state.applyRecord(memory, stored, position);
    });
    if (this.#buffer.bytes.length > commitBytesMax) this.#buffer = byteViewOf(noBytes);
  }

  #complete(count: number, error?: RslError): void {
    const finished = this.#pending.splice(0, count);
    for (const { packed } of finished) this.#waitingBytes -= packed.bytes;
    for (const { done } of finished) done(error);
    const isTruncationPending =
      this.#durableFirstSlot !== this.#state.firstSlot && this.#failure === undefined;
    if (this.#pending.length > 0 || isTruncationPending) this.#schedule();
  }
}

const bytesOf = (appends: readonly PendingAppend[]): number =>
  appends.reduce((sum, { packed }) => sum + packed.bytes, 0);

/** Rounds up to a power of two, so that the buffer is rarely reallocated. */
const capacityFor = (bytes: number): number =>
  Math.max(64 * 1024, 2 ** Math.ceil(Math.log2(bytes)));
