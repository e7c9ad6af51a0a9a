/**
 * Appends to the log with double buffering: one durable write is in flight while new appends fill
 * the other buffer, which becomes the next write. Appends that do not fit wait in a queue.
 *
 * Each append is stored as one *write group*: a header and its records. The log also adds its own
 * write groups. A *carry-over* starts each segment file and repeats the metadata of older segments.
 * A *sync marker* has no records, and proves to recovery that the previous write was synced.
 *
 * A *probe* tests the disk of an idle log, by writing zeros where the next append will go.
 */
import { requires } from '@rsl/contracts';
import type { Clock, RslError } from '@rsl/core';
import { realTimers } from '@rsl/core/protocol';
import { roundUp } from '@rsl/storage';
import {
  appendLimitError,
  closedError,
  fileOperationError,
  appendBytesMax,
  probeError,
  writeFailedError,
} from './errors.ts';
import type { SegmentCatalog } from '../read/segment-catalog.ts';
import { ProbeQueue } from './probe-queue.ts';
import { SyncMarkerScheduler } from './sync-markers.ts';
import type { ActiveFile } from './disk-monitor.ts';
import type { WriteGroup } from '../format/record.ts';
import { blockBytes, buildWriteGroup, writeGroupHeaderBytes } from '../format/record.ts';
import { runStoreIdChange, type StoreIdChange } from './store-id-change.ts';
import { SegmentReclaimer } from './segment-reclaimer.ts';
import { syncMarkerReserveBytes, SegmentSpace } from './segment-space.ts';
import type { Segment } from '../read/segment.ts';
import type { SegmentRotatorContext, SegmentRotatorOptions } from './segment-rotator.ts';
import { SegmentRotator } from './segment-rotator.ts';
import { type AppendCallback, runCallback, WriteBuffer } from './write-buffer.ts';
import type { IoCallback, Writer } from './writer.ts';

export interface AppenderOptions extends SegmentRotatorOptions {
  readonly waitingBytesMax: number; // The limit on bytes that are appended but not yet durable.
  readonly syncMarkerDelayMs: number;
}

export interface AppenderContext extends SegmentRotatorContext {
  readonly writer: Writer;
  readonly clock: Clock;
  /** Called after each durable write, and after each rotation to a new segment. */
  onProgress(this: void, hasRotated: boolean): void;
  /** Called after a segment has been recycled or deleted. */
  onReclaimed(this: void): void;
  /** Writes a copy of the end marker (the record of how far the log is durable) again. */
  rewriteEndMarker(this: void): Promise<Error | undefined>;
}

/**
 * One of the following:
 * - an append: `writeGroup` and `done`
 * - an empty append: only `done`
 * - a sync marker: only `writeGroup`
 * - a change of the store ID (the log's identity): `planIdChange` and `done`
 */
interface QueueEntry {
  readonly writeGroup?: WriteGroup | undefined;
  readonly done?: AppendCallback | undefined;
  readonly planIdChange?: (() => StoreIdChange) | undefined;
}

const buildSyncMarker = (): WriteGroup => buildWriteGroup([]);

export class Appender {
  readonly #options: AppenderOptions;
  readonly #context: AppenderContext;
  readonly #catalog: SegmentCatalog;
  #filling: WriteBuffer;
  #standby: WriteBuffer;
  #inFlight: WriteBuffer | undefined;
  #isChangingSegmentOrStoreId = false;
  #isProbing = false;
  readonly #probes: ProbeQueue;
  #isRejecting = false; // True while a microtask that rejects the whole queue is pending.
  #isAdvanceScheduled = false;
  readonly #queue: QueueEntry[] = [];
  #waitingBytes = 0;
  #failure: RslError | undefined;
  readonly #rotator: SegmentRotator;
  readonly #markers: SyncMarkerScheduler;
  #idleWaiters: (() => void)[] = [];
  readonly #reclaimer: SegmentReclaimer;
  readonly #space: SegmentSpace;

  constructor(options: AppenderOptions, context: AppenderContext, isMarkerNeeded: boolean) {
    this.#options = options;
    this.#context = context;
    this.#catalog = context.catalog;
    this.#probes = new ProbeQueue(context.clock);
    const onDue = () => this.#writeMarker();
    this.#markers = new SyncMarkerScheduler(
      context.clock,
      options.syncMarkerDelayMs,
      isMarkerNeeded,
      onDue,
    );
    this.#rotator = new SegmentRotator(options, context);
    this.#filling = new WriteBuffer(/* index */ 0, options.writeBytesMax, this.#catalog.current);
    this.#standby = new WriteBuffer(1, options.writeBytesMax, this.#catalog.current);
    for (const buffer of [this.#filling, this.#standby]) {
      context.writer.setBuffer(buffer.index, buffer.sharedBuffer);
    }
    const { current } = this.#catalog;
    const acceptsAppends = !this.#catalog.hasOldStoreId(current);
    // An empty segment still needs its carry-over.
    if (current.end === blockBytes && acceptsAppends) {
      this.#addCarryOver(this.#catalog.buildMetadataCarryOver());
    }
    this.#reclaimer = new SegmentReclaimer(context.catalog, context.pool, (error) => {
      if (error !== undefined) this.fail(fileOperationError(options.directory, error));
      this.#advance();
      context.onReclaimed();
    });
    this.#space = new SegmentSpace(context.catalog, context.pool, this.#reclaimer);
    context.shortageWaiter.onDiskFull(() => context.pool.giveUpSpare());
    this.#markers.schedule();
  }

  get failure(): RslError | undefined {
    return this.#failure;
  }

  get activeFile(): ActiveFile {
    return this.#rotator.activeFile;
  }

  /** The number of bytes that are appended but not yet durable. */
  get waitingBytes(): number {
    return this.#waitingBytes;
  }

  /** The space left in the active segment after all pending appends; negative if they overflow. */
  get segmentFreeBytes(): number {
    const { waitingBytes } = this.#filling;
    const queuedBytes = this.#waitingBytes - waitingBytes - (this.#inFlight?.waitingBytes ?? 0);
    return this.#space.remainingBytes(this.#filling, queuedBytes);
  }

  /** Like `segmentFreeBytes`, but ignores the queued appends. */
  get segmentUnwrittenBytes(): number {
    return this.#space.remainingBytes(this.#filling, /* queuedBytes */ 0);
  }

  append(group: WriteGroup, done: AppendCallback): void {
    const failure = this.#failure;
    if (failure !== undefined) realTimers.queueMicrotask(() => done(failure));
    else if (group.records.length === 0) this.#callAfterEarlierAppends(done);
    else this.#enqueue(group, done);
  }

  /**
   * Calls `done` after the next durable write, and makes one if the log is idle. A write that ended
   * less than `ageMsMax` ago serves too, unless another is in flight.
   */
  probe(done: AppendCallback, ageMsMax = 0): void {
    const failure = this.#failure;
    if (failure !== undefined) return realTimers.queueMicrotask(() => done(failure));
    const isBusy =
      this.#inFlight !== undefined || this.#isProbing || this.#isChangingSegmentOrStoreId;
    this.#probes.add(done, isBusy ? 0 : ageMsMax);
    this.#scheduleAdvance();
  }

  /** Schedules a sync marker, which records the truncation on disk if no append does so first. */
  scheduleTruncationWrite(): void {
    this.#markers.isNeeded = true;
    this.#scheduleMarker();
  }

  /** Queues a change of the store ID. Only later appends use the new ID. */
  changeStoreId(planIdChange: () => StoreIdChange, done: AppendCallback): void {
    const failure = this.#failure;
    if (failure !== undefined) return realTimers.queueMicrotask(() => done(failure));
    this.#queue.push({ planIdChange, done });
    this.#scheduleAdvance();
  }

  /** Retries background work: reclaiming old segments, preallocating files, and sync markers. */
  retryBackgroundWork(): void {
    if (this.#failure !== undefined) return;
    // Segments are normally reclaimed after each write, but a full log has no writes.
    this.#reclaimer.reclaimNext();
    this.#context.pool.adjustSpares();
    this.#scheduleMarker();
  }

  /** Resolves once everything is durable and confirmed by a sync marker, or after a failure. */
  async drain(): Promise<void> {
    await this.#waitUntilIdle();
    // If the marker starts a new segment, that segment's carry-over needs another marker, so loop.
    while (this.#markers.isNeeded && this.#failure === undefined && this.#canWriteMarker()) {
      this.#enqueue(buildSyncMarker(), undefined);
      await this.#waitUntilIdle();
    }
    this.#markers.cancel();
  }

  /** Closes the active segment file. Call `drain` first. */
  close(): void {
    this.#failure ??= closedError();
    this.#rotator.close();
  }

  #callAfterEarlierAppends(done: AppendCallback): void {
    if (this.#queue.length > 0) this.#queue.push({ done });
    else if (this.#filling.usedBytes > 0) {
      this.#filling.callbacks.push(done);
      // Schedule a write. None is scheduled yet if the buffer holds only a carry-over.
      this.#scheduleAdvance();
    } else if (this.#inFlight !== undefined) this.#inFlight.callbacks.push(done);
    else realTimers.queueMicrotask(() => done());
  }

  #enqueue(writeGroup: WriteGroup, done: AppendCallback | undefined): void {
    const { bytes } = writeGroup;
    const { waitingBytesMax } = this.#options;
    if (bytes > appendBytesMax || this.#waitingBytes + bytes > waitingBytesMax) {
      this.#queue.push({ done }); // `fail` passes the error to every queued callback.
      this.fail(appendLimitError(bytes, this.#waitingBytes, waitingBytesMax));
      return;
    }
    this.#waitingBytes += bytes;
    const isMarker = done === undefined;
    const isNext = this.#queue.length === 0 && !this.#isChangingSegmentOrStoreId;
    if (isNext && this.#space.fits(this.#filling, bytes, isMarker))
      this.#addAppendToBuffer(writeGroup, done);
    else this.#queue.push({ writeGroup, done });
    this.#scheduleAdvance();
  }

  /** Calls `#advance` in a microtask, so that appends made together share a write. */
  #scheduleAdvance(): void {
    if (this.#isAdvanceScheduled) return;
    this.#isAdvanceScheduled = true;
    realTimers.queueMicrotask(() => {
      this.#isAdvanceScheduled = false;
      this.#advance();
    });
  }

  /** Starts the next write, rotation or store ID change, unless one is already in progress. */
  #advance(): void {
    if (this.#inFlight !== undefined || this.#isChangingSegmentOrStoreId || this.#isRejecting)
      return;
    if (this.#failure !== undefined || this.#isProbing) return;
    this.#fillFromQueue();
    if (this.#isChangingSegmentOrStoreId) return;
    if (this.#filling.usedBytes > 0) this.#write();
    else if (this.#probes.isEmpty) this.#onIdle();
    else this.#writeProbe();
  }

  /**
   * Zeroes the block after the end of the log. Recovery treats whatever a crash leaves there as a
   * torn append. A full segment has no such block, and a block with data must never be rewritten,
   * so the end marker is written instead: it has a second copy.
   */
  #writeProbe(): void {
    const { segment, start } = this.#filling;
    const isSegmentFull = start + blockBytes > segment.size;
    const onEnded: IoCallback = (cause) => {
      const error =
        cause && probeError(isSegmentFull ? this.#options.directory : segment.file, cause);
      this.#isProbing = false;
      if (error?.code === 'RSL_STORAGE_FAILED') return this.fail(error);
      this.#probes.onWriteEnded(error);
      this.#advance();
    };
    this.#isProbing = true;
    if (isSegmentFull) {
      void this.#context.rewriteEndMarker().then(onEnded);
      return;
    }
    this.#standby.zeroFirstBlock();
    this.#context.writer.write(this.#standby.index, blockBytes, this.#rotator.fd, start, onEnded);
  }

  #fillFromQueue(): void {
    for (;;) {
      const next = this.#queue[0];
      if (next === undefined) return;
      const { writeGroup, done, planIdChange } = next;
      if (planIdChange !== undefined) {
        if (this.#filling.usedBytes === 0) this.#changeStoreId(planIdChange());
        return;
      }
      const isMarker = done === undefined;
      if (writeGroup !== undefined && !this.#ensureSpace(writeGroup.bytes, isMarker)) return;
      this.#queue.shift();
      if (writeGroup !== undefined) this.#addAppendToBuffer(writeGroup, done);
      else if (this.#filling.usedBytes > 0 && done !== undefined)
        this.#filling.callbacks.push(done);
      else if (done !== undefined) realTimers.queueMicrotask(() => done());
    }
  }

  /**
   * Makes room for a write group by growing the buffer or starting a new segment. Returns false if
   * the write group must wait for the next write or the next segment.
   */
  #ensureSpace(bytes: number, isMarker: boolean): boolean {
    const filling = this.#filling;
    if (this.#space.fits(filling, bytes, isMarker)) return true;
    if (filling.usedBytes > 0) return false;
    if (!this.#space.fitsInSegment(filling, roundUp(bytes, blockBytes), isMarker)) {
      this.#rotate(bytes);
      return false;
    }
    filling.grow(bytes);
    this.#context.writer.setBuffer(filling.index, filling.sharedBuffer);
    return true;
  }

  #addAppendToBuffer(group: WriteGroup, done: AppendCallback | undefined): void {
    this.#addToBuffer(group);
    this.#filling.waitingBytes += group.bytes;
    if (done !== undefined) this.#filling.callbacks.push(done);
  }

  #addToBuffer(group: WriteGroup, isCarryOver = false): void {
    const { firstSlot, nextGroupNumber } = this.#catalog;
    this.#filling.add(group, {
      number: nextGroupNumber,
      firstSlot,
      oldestNeededSegment: this.#catalog.oldestNeededSegment(),
      isCarryOver,
    });
    this.#catalog.nextGroupNumber = nextGroupNumber + 1;
  }

  #write(): void {
    const batch = this.#filling;
    // A log that several replicas share stores truncations as records. If they do not fit, they
    // wait for a later write.
    const truncations = this.#catalog.buildTruncationWriteGroup();
    if (truncations && this.#space.fitsUsingReserve(batch, truncations.bytes))
      this.#addToBuffer(truncations);
    const length = batch.seal();
    this.#markers.onWriteStarted();
    this.#filling = this.#standby;
    this.#standby = batch;
    this.#inFlight = batch;
    this.#filling.reset(batch.segment, batch.start + length);
    this.#context.writer.write(batch.index, length, this.#rotator.fd, batch.start, (error) =>
      error === undefined ? this.#onWritten(batch) : this.#onWriteFailed(batch, length, error),
    );
  }

  /**
   * On a copy-on-write volume, even an overwrite can fail for lack of space. Then repeats the whole
   * write from the buffer, because the kernel may have dropped any part of it.
   */
  #onWriteFailed(batch: WriteBuffer, length: number, failure: Error): void {
    const { shortageWaiter, writer } = this.#context;
    shortageWaiter.repeatWhileFull(
      failure,
      (done) => writer.write(batch.index, length, this.#rotator.fd, batch.start, done),
      (error) => (error ? this.fail(writeFailedError(batch, error)) : this.#onWritten(batch)),
    );
  }

  #onWritten(batch: WriteBuffer): void {
    if (this.#failure !== undefined) return;
    // `applyWriteGroup` resets `nextGroupNumber` to follow the write group that it applies. Restore
    // the counter afterwards, because the other buffer may already use higher numbers.
    const { nextGroupNumber } = this.#catalog;
    for (const { at, header } of batch.writeGroups()) {
      this.#catalog.applyWriteGroup(batch.segment, batch.memory, at, header);
    }
    this.#catalog.nextGroupNumber = nextGroupNumber;
    this.#waitingBytes -= batch.waitingBytes;
    this.#markers.isNeeded =
      batch.needsSyncMarker || this.#catalog.hasPendingTruncation(batch.firstSlot);
    this.#inFlight = undefined;
    this.#probes.onWriteEnded();
    const { callbacks } = batch;
    this.#reclaimer.oldestNeededSegment = batch.oldestNeededSegment;
    this.#advance();
    this.#reclaimer.reclaimNext();
    this.#context.onProgress(/* hasRotated */ false);
    for (const done of callbacks) runCallback(done);
  }

  #onIdle(): void {
    this.#scheduleMarker();
    if (this.#idleWaiters.length === 0 || this.#reclaimer.isBusy || this.#queue.length > 0) return;
    for (const resolve of this.#idleWaiters.splice(0)) resolve();
  }

  #scheduleMarker(): void {
    if (this.#inFlight === undefined && this.#failure === undefined) this.#markers.schedule();
  }

  #writeMarker(): void {
    if (
      this.#inFlight !== undefined ||
      this.#isChangingSegmentOrStoreId ||
      this.#failure !== undefined
    )
      return;
    if (this.#markers.isNeeded && this.#canWriteMarker())
      this.#enqueue(buildSyncMarker(), undefined);
  }

  /** False if a sync marker would need a new segment and no preallocated file is ready. */
  #canWriteMarker(): boolean {
    return (
      this.#context.pool.hasSpare ||
      this.#space.fitsUsingReserve(this.#filling, writeGroupHeaderBytes)
    );
  }

  #rotate(bytes: number): void {
    const isIdle = () => this.#inFlight === undefined && this.#filling.usedBytes === 0;
    requires(isIdle, 'file-1: a segment is fully durable before rotation');
    if (!this.#context.pool.hasSpare) {
      // No preallocated file is ready, and the disk may be full, so try to recycle an old segment.
      this.#reclaimer.reclaimNext();
      if (this.#reclaimer.isReclaimPending) return;
      const canFreeSegments = this.#space.hasNewlyObsoleteSegments();
      if (canFreeSegments && this.#space.fitsUsingReserve(this.#filling, writeGroupHeaderBytes)) {
        // Obsolete segments can be freed only after a write has recorded them as obsolete. Write a
        // sync marker for that purpose.
        this.#addToBuffer(buildSyncMarker());
        return;
      }
    }
    this.#isChangingSegmentOrStoreId = true;
    this.#rotator.rotate(bytes, syncMarkerReserveBytes, {
      onRotated: (segment, carryOver) => this.#onRotated(segment, carryOver),
      onDiskFull: (error) => this.#rejectQueue(error),
      onFailed: (error) => this.fail(error),
    });
  }

  #onRotated(segment: Segment, carryOver: WriteGroup): void {
    if (this.#failure !== undefined) return;
    this.#catalog.add(segment);
    this.#isChangingSegmentOrStoreId = false;
    this.#filling.reset(segment, blockBytes);
    this.#addCarryOver(carryOver);
    this.#context.pool.adjustSpares();
    this.#context.onProgress(/* hasRotated */ true);
    this.#advance();
  }

  /** Adds the carry-over to the buffer, growing the buffer if necessary. */
  #addCarryOver(carryOver: WriteGroup): void {
    if (this.#filling.size < carryOver.bytes + blockBytes) {
      this.#filling.grow(carryOver.bytes + blockBytes);
      this.#context.writer.setBuffer(this.#filling.index, this.#filling.sharedBuffer);
    }
    const isCarryOver = true;
    this.#addToBuffer(carryOver, isCarryOver);
  }

  /**
   * Rejects the queued appends in a microtask. Appends made in the meantime are rejected too,
   * because they may depend on the earlier ones.
   */
  #rejectQueue(error: RslError): void {
    this.#isChangingSegmentOrStoreId = false;
    this.#isRejecting = true;
    realTimers.queueMicrotask(() => {
      this.#isRejecting = false;
      const rejected = this.#queue.splice(0);
      for (const { writeGroup } of rejected) this.#waitingBytes -= writeGroup?.bytes ?? 0;
      for (const { done } of rejected) if (done !== undefined) runCallback(done, error);
      this.#advance();
    });
  }

  #changeStoreId(plan: StoreIdChange): void {
    this.#isChangingSegmentOrStoreId = true;
    runStoreIdChange(plan, this.#context.writer, {
      onDiskFull: (error) => this.#rejectQueue(error),
      onFailed: (error) => this.fail(error),
      onChanged: () => {
        if (this.#failure !== undefined) return;
        this.#catalog.changeStoreId(plan.store);
        const done = this.#queue.shift()?.done;
        this.#isChangingSegmentOrStoreId = false;
        this.#advance();
        if (done !== undefined) runCallback(done);
      },
    });
  }

  /** Stops the log permanently. All pending and future appends fail with `error`. */
  fail(error: RslError): void {
    if (this.#failure !== undefined) return;
    this.#failure = error;
    this.#reclaimer.stop();
    this.#markers.cancel();
    this.#probes.onWriteEnded(error);
    const callbacks = [...(this.#inFlight?.callbacks ?? []), ...this.#filling.callbacks];
    for (const { done } of this.#queue.splice(0)) if (done !== undefined) callbacks.push(done);
    // Deferred, so that callbacks run after `append` returns and after earlier completions.
    realTimers.queueMicrotask(() => {
      for (const done of callbacks) runCallback(done, error);
    });
    for (const resolve of this.#idleWaiters.splice(0)) resolve();
  }

  #waitUntilIdle(): Promise<void> {
    if (this.#failure !== undefined) return Promise.resolve();
    return new Promise((resolve) => {
      this.#idleWaiters.push(resolve);
      this.#scheduleAdvance();
    });
  }
}
