/**
 * Group commit: one durable write in flight; what arrives meanwhile is gathered in the other half
 * of a double buffer and is the next write. What does not fit there waits in a queue.
 */
import { requires } from '@rsl/contracts';
import { ClosedError, type RslError } from '@rsl/core';
import { roundUp } from '@rsl/storage';
import { fileOperationError, groupBytesMax, appendLimitError, writeFailedError } from './errors.ts';
import type { GroupSyncOptions, GroupSyncContext } from './group-sync-context.ts';
import type { SegmentCatalog } from '../read/segment-catalog.ts';
import { SyncMarkers } from './sync-markers.ts';
import type { ActiveFile } from './disk-monitor.ts';
import {
  blockBytes,
  type EncodedGroup,
  groupHeaderBytes,
  buildAppendGroup,
} from '../format/record.ts';
import { performRenewal, type RenewalPlan } from './renewal.ts';
import { SegmentReclaimer } from './segment-reclaimer.ts';
import { syncMarkerReserveBytes, SegmentSpace } from './segment-space.ts';
import type { Segment } from '../read/segment.ts';
import { SegmentRotator } from './segment-rotator.ts';
import { type AppendCallback, WriteBuffer } from './write-buffer.ts';

/** A barrier has no group, and a mark nobody who waits for it. */
interface Waiting {
  readonly group?: EncodedGroup | undefined;
  readonly done?: AppendCallback | undefined;
  /** A new name for the store: what is appended later is stored under that. */
  readonly renewal?: (() => RenewalPlan) | undefined;
}

export class GroupSync {
  readonly #options: GroupSyncOptions;
  readonly #parts: GroupSyncContext;
  readonly #state: SegmentCatalog;
  #filling: WriteBuffer;
  #other: WriteBuffer;
  #inFlight: WriteBuffer | undefined;
  /** Another segment is begun, or the store is renewed. */
  #switching = false;
  /** What is in the queue is refused at the end of this turn. */
  #refusing = false;
  #scheduled = false;
  readonly #queue: Waiting[] = [];
  #waitingBytes = 0;
  #failure: RslError | undefined;
  readonly #switch: SegmentRotator;
  readonly #marks: SyncMarkers;
  #drained: (() => void)[] = [];
  readonly #retirement: SegmentReclaimer;
  readonly #room: SegmentSpace;

  constructor(options: GroupSyncOptions, parts: GroupSyncContext, unmarked: boolean) {
    this.#options = options;
    this.#parts = parts;
    this.#state = parts.state;
    this.#marks = new SyncMarkers(parts.clock, options.syncMarkerDelayMs, unmarked, () =>
      this.#mark(),
    );
    this.#switch = new SegmentRotator(options, parts);
    this.#filling = new WriteBuffer(0, options.writeBytesMax, this.#state.current);
    this.#other = new WriteBuffer(1, options.writeBytesMax, this.#state.current);
    for (const staging of [this.#filling, this.#other]) {
      parts.writer.setBuffer(staging.index, staging.sharedBuffer);
    }
    const { current } = this.#state;
    if (current.end === blockBytes && !this.#state.isFormerIncarnation(current)) {
      this.#addCarried(this.#state.buildCarryOver());
    }
    this.#retirement = new SegmentReclaimer(parts.state, parts.pool, (error) => {
      if (error !== undefined) this.#fail(fileOperationError(options.directory, error));
      this.#pump();
    });
    this.#room = new SegmentSpace(parts.state, parts.pool, this.#retirement);
    parts.pool.preallocate();
    this.#marks.schedule();
  }

  get failure(): RslError | undefined {
    return this.#failure;
  }

  get activeFile(): ActiveFile {
    return this.#switch.activeFile;
  }

  /** Appended, and not yet durable. */
  get waitingBytes(): number {
    return this.#waitingBytes;
  }

  /** Negative if what waits needs another segment. */
  get segmentFreeBytes(): number {
    const { waitingBytes } = this.#filling;
    const queuedBytes = this.#waitingBytes - waitingBytes - (this.#inFlight?.waitingBytes ?? 0);
    return this.#room.remainingBytes(this.#filling, queuedBytes);
  }

  append(group: EncodedGroup, done: AppendCallback): void {
    if (this.#failure !== undefined) {
      const failure = this.#failure;
      queueMicrotask(() => done(failure));
    } else if (group.records.length === 0) this.#barrier(done);
    else this.#enqueue(group, done);
  }

  /** firstSlot has changed: the next group says so; see to it that there is one. */
  onTruncate(): void {
    this.#marks.isNeeded = true;
    this.#markSoon();
  }

  /** What is appended later is of the renewed store (S2); `done` runs as that of an append does. */
  renew(renewal: () => RenewalPlan, done: AppendCallback): void {
    if (this.#failure !== undefined) {
      const failure = this.#failure;
      queueMicrotask(() => done(failure));
      return;
    }
    this.#queue.push({ renewal, done });
    this.#schedule();
  }

  /** There may be room now that there was not. */
  onSpaceAvailable(): void {
    if (this.#failure !== undefined) return;
    this.#parts.pool.preallocate();
    this.#markSoon();
  }

  /** What is written would not be found again. */
  fail(error: RslError): void {
    this.#fail(error);
  }

  /** Resolves when nothing waits, or after a failure. */
  async drain(): Promise<void> {
    await this.#idle();
    // A mark that begins a segment is written with what is carried on, and does not vouch for that.
    while (this.#marks.isNeeded && this.#failure === undefined && this.#mayMark()) {
      this.#enqueue(buildAppendGroup([]), undefined);
      await this.#idle();
    }
    this.#marks.cancel();
  }

  /** After `drain`. */
  close(): void {
    this.#failure ??= new ClosedError('the log is closed; open it again');
    this.#switch.close();
  }

  #barrier(done: AppendCallback): void {
    if (this.#queue.length > 0) this.#queue.push({ done });
    else if (this.#filling.usedBytes > 0) {
      this.#filling.callbacks.push(done);
      // It may be the first of a new segment, which nobody has asked for.
      this.#schedule();
    } else if (this.#inFlight !== undefined) this.#inFlight.callbacks.push(done);
    else queueMicrotask(() => done());
  }

  #enqueue(group: EncodedGroup, done: AppendCallback | undefined): void {
    const { bytes } = group;
    const { waitingBytesMax } = this.#options;
    if (bytes > groupBytesMax || this.#waitingBytes + bytes > waitingBytesMax) {
      this.#queue.push({ done });
      this.#fail(appendLimitError(bytes, this.#waitingBytes, waitingBytesMax));
      return;
    }
    this.#waitingBytes += bytes;
    const isMark = done === undefined;
    if (
      this.#queue.length === 0 &&
      !this.#switching &&
      this.#room.fits(this.#filling, bytes, isMark)
    ) {
      this.#fill(group, done);
    } else this.#queue.push({ group, done });
    this.#schedule();
  }

  #schedule(): void {
    if (this.#options.writeImmediately) this.#pump();
    else if (!this.#scheduled) {
      this.#scheduled = true;
      queueMicrotask(() => {
        this.#scheduled = false;
        this.#pump();
      });
    }
  }

  /** The only place that starts a write or a new segment. */
  #pump(): void {
    if (this.#inFlight !== undefined || this.#switching || this.#refusing) return;
    if (this.#failure !== undefined) return;
    this.#fillFromQueue();
    if (this.#switching) return;
    if (this.#filling.usedBytes > 0) this.#write();
    else this.#rest();
  }

  #fillFromQueue(): void {
    for (;;) {
      const next = this.#queue[0];
      if (next === undefined) return;
      const { group, done, renewal } = next;
      if (renewal !== undefined) {
        if (this.#filling.usedBytes === 0) this.#renew(renewal());
        return;
      }
      if (group !== undefined && !this.#makeRoom(group.bytes, done === undefined)) return;
      this.#queue.shift();
      if (group !== undefined) this.#fill(group, done);
      else if (this.#filling.usedBytes > 0 && done !== undefined)
        this.#filling.callbacks.push(done);
      else if (done !== undefined) queueMicrotask(() => done());
    }
  }

  /** False if the group has to wait for the next write, or for the next segment. */
  #makeRoom(bytes: number, isMark: boolean): boolean {
    const filling = this.#filling;
    if (this.#room.fits(filling, bytes, isMark)) return true;
    if (filling.usedBytes > 0) return false;
    if (!this.#room.fitsInSegment(filling, roundUp(bytes, blockBytes), isMark)) {
      this.#switchSegment(bytes);
      return false;
    }
    filling.grow(bytes);
    this.#parts.writer.setBuffer(filling.index, filling.sharedBuffer);
    return true;
  }

  #fill(group: EncodedGroup, done: AppendCallback | undefined): void {
    this.#addGroup(group, false);
    this.#filling.waitingBytes += group.bytes;
    if (done !== undefined) this.#filling.callbacks.push(done);
  }

  #addGroup(group: EncodedGroup, isCarryOver: boolean): void {
    const { firstSlot, nextGroupNumber } = this.#state;
    this.#filling.add(group, {
      number: nextGroupNumber,
      firstSlot,
      oldestNeededSegment: this.#state.oldestNeededSegment(),
      isCarryOver,
    });
    this.#state.nextGroupNumber = nextGroupNumber + 1;
  }

  #write(): void {
    const batch = this.#filling;
    const news = this.#state.buildTruncationGroup();
    if (news !== undefined && this.#room.fits(batch, news.bytes, true)) this.#addGroup(news, false);
    const length = batch.seal();
    this.#marks.cancel();
    this.#filling = this.#other;
    this.#other = batch;
    this.#inFlight = batch;
    this.#filling.reset(batch.segment, batch.start + length);
    this.#parts.writer.write(batch.index, length, this.#switch.fd, batch.start, (error) =>
      error === undefined ? this.#written(batch) : this.#fail(writeFailedError(batch, error)),
    );
  }

  #written(batch: WriteBuffer): void {
    if (this.#failure !== undefined) return;
    const { nextGroupNumber } = this.#state;
    for (const { at, header } of batch.groups()) {
      this.#state.applyGroup(batch.segment, batch.memory, at, header);
    }
    this.#state.nextGroupNumber = nextGroupNumber;
    this.#waitingBytes -= batch.waitingBytes;
    this.#marks.isNeeded =
      batch.needsSyncMarker || this.#state.hasPendingTruncation(batch.firstSlot);
    this.#inFlight = undefined;
    const { callbacks } = batch;
    this.#retirement.oldestNeededSegment = batch.oldestNeededSegment;
    this.#pump();
    this.#retirement.reclaimNext();
    this.#parts.onProgress(false);
    for (const done of callbacks) run(done);
  }

  /** Nothing to write. */
  #rest(): void {
    this.#markSoon();
    if (this.#retirement.isBusy || this.#queue.length > 0) return;
    for (const drained of this.#drained.splice(0)) drained();
  }

  #markSoon(): void {
    if (this.#inFlight === undefined && this.#failure === undefined) this.#marks.schedule();
  }

  #mark(): void {
    if (this.#inFlight !== undefined || this.#switching || this.#failure !== undefined) return;
    if (this.#marks.isNeeded && this.#mayMark()) this.#enqueue(buildAppendGroup([]), undefined);
  }

  /** A mark is not worth being refused. */
  #mayMark(): boolean {
    return this.#parts.pool.hasSpare || this.#room.fits(this.#filling, groupHeaderBytes, true);
  }

  #switchSegment(bytes: number): void {
    const isIdle = () => this.#inFlight === undefined && this.#filling.usedBytes === 0;
    requires(isIdle, 'file-1 a segment is left when everything in it is durable');
    if (!this.#parts.pool.hasSpare) {
      // A segment that is about to be recycled is the next one, all the more on a full medium.
      this.#retirement.reclaimNext();
      if (this.#retirement.isDue) return;
      if (
        this.#room.wouldFreeSegments() &&
        this.#room.fits(this.#filling, groupHeaderBytes, true)
      ) {
        this.#addGroup(buildAppendGroup([]), false);
        return;
      }
    }
    this.#switching = true;
    this.#switch.rotate(bytes, syncMarkerReserveBytes, {
      onRotated: (segment, carried) => this.#begin(segment, carried),
      onRefused: (error) => this.#refuse(error),
      onFailed: (error) => this.#fail(error),
    });
  }

  #begin(segment: Segment, carried: EncodedGroup): void {
    if (this.#failure !== undefined) return;
    this.#state.add(segment);
    this.#switching = false;
    this.#filling.reset(segment, blockBytes);
    this.#addCarried(carried);
    this.#parts.pool.preallocate();
    this.#parts.onProgress(true);
    this.#pump();
  }

  /** What many groups carry on may be more than is gathered otherwise. */
  #addCarried(carried: EncodedGroup): void {
    if (this.#filling.size < carried.bytes + blockBytes) {
      this.#filling.grow(carried.bytes + blockBytes);
      this.#parts.writer.setBuffer(this.#filling.index, this.#filling.sharedBuffer);
    }
    this.#addGroup(carried, true);
  }

  /**
   * Nothing that waits is written. All of it is refused, also what is appended before the first
   * `done` runs: who appended it could not know that what it builds on is not stored (P2).
   */
  #refuse(error: RslError): void {
    this.#switching = false;
    this.#refusing = true;
    queueMicrotask(() => {
      this.#refusing = false;
      const refused = this.#queue.splice(0);
      for (const { group } of refused) this.#waitingBytes -= group?.bytes ?? 0;
      for (const { done } of refused) if (done !== undefined) run(done, error);
      this.#pump();
    });
  }

  #renew(renewal: RenewalPlan): void {
    this.#switching = true;
    performRenewal(renewal, this.#parts.writer, {
      onRefused: (error) => this.#refuse(error),
      onFailed: (error) => this.#fail(error),
      onRenewed: () => {
        if (this.#failure !== undefined) return;
        this.#state.beginIncarnation(renewal.store);
        const done = this.#queue.shift()?.done;
        this.#switching = false;
        this.#pump();
        if (done !== undefined) run(done);
      },
    });
  }

  #fail(error: RslError): void {
    if (this.#failure !== undefined) return;
    this.#failure = error;
    this.#retirement.stop();
    this.#marks.cancel();
    const dones = [...(this.#inFlight?.callbacks ?? []), ...this.#filling.callbacks];
    for (const { done } of this.#queue.splice(0)) if (done !== undefined) dones.push(done);
    // Never before `append` returns, and after everything that has completed.
    queueMicrotask(() => {
      for (const done of dones) run(done, error);
    });
    for (const drained of this.#drained.splice(0)) drained();
  }

  #idle(): Promise<void> {
    if (this.#failure !== undefined) return Promise.resolve();
    return new Promise((resolve) => {
      this.#drained.push(resolve);
      this.#schedule();
    });
  }
}

/** A callback that throws must not stop the others from being called. */
function run(done: AppendCallback, error?: RslError): void {
  try {
    done(error);
  } catch (thrown) {
    queueMicrotask(() => {
      throw thrown;
    });
  }
}
