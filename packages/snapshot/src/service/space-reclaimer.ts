/**
 * Frees space in the snapshot store when the store or the log is low on space, and reports how much
 * space the next snapshot needs. Older snapshots are deleted only after the newest one has been
 * read and found intact. Nothing is deleted while this replica's state may have diverged, because a
 * repair may need any of the files.
 */
import type { Logger } from '@rsl/core';
import type { SnapshotFootprint, SnapshotMeta } from '@rsl/core/protocol';
import { toError } from '../errors.ts';
import type { SnapshotResponse } from '../messages.ts';
import type { SnapshotCatalog } from './snapshot-catalog.ts';
import { isCorrupt } from './snapshot-loader.ts';
import { verifySnapshot } from './verify-snapshot.ts';

/** The size of a *draft* (a snapshot being saved) is reported when it has changed by this much. */
const draftStepBytes = 1024 * 1024;
/** How many bytes of a draft may still be in the store's buffers rather than on disk. */
const bufferedBytesMax = 2 * draftStepBytes;
/** Older snapshots are deleted after a save if there is no room for this many new ones. */
const headroomSnapshots = 2;
/** Used instead of `headroomSnapshots` once the log is filling up. */
const headroomSnapshotsIfLogFilling = 3;

export interface SpaceReclaimerContext {
  readonly catalog: SnapshotCatalog;
  readonly logger: Logger;
  readonly mayBeDiverged: () => boolean;
  readonly respond: (response: SnapshotResponse) => void;
  /** Queues `task`, so that it never overlaps a request to load, add or quarantine a snapshot. */
  readonly enqueue: (task: () => Promise<void>) => Promise<void>;
  readonly onCorrupt: (meta: SnapshotMeta, error: Error) => Promise<void>;
  /** Called when older snapshots have been deleted. */
  readonly onFreed: () => void;
}

/**
 * - `measure` reports the size of the newest snapshot, and `verify` checks that it is intact.
 * - `free` deletes the older and quarantined snapshots. `free-if-short` does so if space is low.
 * - `free-all` is like `free`, but also deletes any partial download.
 */
type Task = 'measure' | 'verify' | 'free-if-short' | 'free' | 'free-all';

export class SpaceReclaimer {
  readonly #context: SpaceReclaimerContext;
  /** The queued tasks, at most one of each kind. They run one at a time. */
  readonly #queuedTasks = new Set<Task>();
  #running: Promise<void> | undefined;
  #footprint: SnapshotFootprint | undefined;
  #draftBytes = 0;
  /** True if the list of snapshots has changed since the last successful `measure` task. */
  #isFootprintStale = false;
  #verifiedDigest: string | undefined;
  #hasWarned = false;
  #isClosed = false;

  constructor(context: SpaceReclaimerContext) {
    this.#context = context;
  }

  /** Called whenever the list of snapshots has changed. */
  onSnapshots(): void {
    this.#draftBytes = 0;
    if (this.#context.catalog.store.footprint === undefined) return;
    this.#isFootprintStale = true;
    this.#schedule('measure');
  }

  /**
   * Reports the disk usage of the running save, which has written `bytes` before compression.
   * Assumes the same compression ratio as in the newest snapshot.
   */
  onSaveProgress(bytes: number): void {
    const contentBytes = this.#context.catalog.snapshots[0]?.bytes ?? 0;
    const storedBytes = this.#footprint?.newestBytes ?? 0;
    const ratio = storedBytes < contentBytes ? storedBytes / contentBytes : 1;
    const draftBytes = Math.max(0, bytes - bufferedBytesMax) * ratio;
    if (Math.abs(draftBytes - this.#draftBytes) < draftStepBytes) return;
    this.#draftBytes = draftBytes;
    this.#report();
  }

  verifyNewest(): void {
    this.#schedule('verify');
  }

  onRecoveryPointLost(): void {
    const message =
      'deleted the log or the snapshot from before the latest migration to save disk space; ' +
      'undoing that migration now needs another member or a backup';
    this.#context.logger.warn({}, message);
  }

  onSpaceNeeded(isCritical: boolean): void {
    if (this.#isFootprintStale) this.#schedule('measure');
    this.#schedule(isCritical ? 'free' : 'free-if-short');
  }

  /**
   * Frees space after a save or a download has found the store full. The partial download is
   * deleted only if a save failed, because a failed download resumes from that file.
   */
  onStoreFull(failed: 'download' | 'save'): void {
    this.#context.respond({ kind: 'store-full' });
    this.#schedule(failed === 'save' ? 'free-all' : 'free');
  }

  async close(): Promise<void> {
    this.#isClosed = true;
    await this.#running;
  }

  #schedule(task: Task): void {
    if (this.#isClosed) return;
    this.#queuedTasks.add(task);
    this.#running ??= this.#runQueuedTasks();
  }

  async #runQueuedTasks(): Promise<void> {
    for (const task of this.#queuedTasks) {
      this.#queuedTasks.delete(task);
      await this.#run(task).catch((err: unknown) => this.#onFailure(err));
    }
    this.#running = undefined;
  }

  #onFailure(err: unknown): void {
    if (this.#isClosed || this.#hasWarned) return;
    this.#hasWarned = true;
    this.#context.logger.warn({ err }, 'failed to measure or free snapshot space; check the disk');
  }

  async #run(task: Task): Promise<void> {
    const { catalog, mayBeDiverged, respond } = this.#context;
    if (this.#isClosed) return;
    if (task === 'measure') return this.#measure();
    if (mayBeDiverged()) return;
    if (task === 'verify') {
      const [newest] = catalog.snapshots;
      if (newest === undefined) return;
      if (newest.digest !== this.#verifiedDigest && !(await this.#verify(newest))) return;
      return respond({ kind: 'verified', digest: newest.digest });
    }
    if (task === 'free-if-short' && (await this.#hasSpaceFor(headroomSnapshotsIfLogFilling)))
      return;
    await this.#free({ partialCopy: task === 'free-all' });
  }

  /**
   * Measures and reports the size of the newest snapshot. The log then leaves that much space free
   * for the next snapshot. On a nearly full disk, this could leave the log no room to grow, so
   * older snapshots are deleted before the report.
   */
  async #measure(): Promise<void> {
    const { catalog } = this.#context;
    try {
      this.#footprint = await catalog.store.footprint?.();
      if (catalog.snapshots.length > 0 && !(await this.#hasSpaceFor(headroomSnapshots)))
        await this.#free({ partialCopy: false });
      this.#isFootprintStale = this.#queuedTasks.has('measure');
    } finally {
      // After a failure, such as a lack of file descriptors, the last known size is reported.
      this.#report();
    }
  }

  async #hasSpaceFor(snapshotCount: number): Promise<boolean> {
    const bytesFree = (await this.#context.catalog.store.bytesFree?.()) ?? Infinity;
    return bytesFree >= snapshotCount * (this.#footprint?.newestBytes ?? 0);
  }

  /** Deletes older and quarantined snapshots and, if `partialCopy` is set, a partial download. */
  async #free(options: { readonly partialCopy: boolean }): Promise<void> {
    const { catalog, mayBeDiverged } = this.#context;
    const [newest] = catalog.snapshots;
    if (newest !== undefined && !mayBeDiverged()) await this.#discardBefore(newest);
    if (!this.#isClosed && !mayBeDiverged()) await catalog.store.reclaim?.(options);
  }

  async #discardBefore(newest: SnapshotMeta): Promise<void> {
    const { catalog, enqueue, logger, mayBeDiverged, onFreed } = this.#context;
    const slots = catalog.snapshots.map(({ slot }) => slot).filter((slot) => slot < newest.slot);
    if (slots.length === 0 || !(await this.#verify(newest))) return;
    await enqueue(async () => {
      if (mayBeDiverged() || catalog.findByDigest(newest.digest) === undefined) return;
      const { recoverySlot } = catalog;
      try {
        await catalog.discardBefore(newest);
        await catalog.store.reclaim?.({ partialCopy: false });
      } catch (err) {
        return this.#onFailure(err);
      }
      logger.info({ slots }, 'deleted older snapshots, because disk space is short');
      if (catalog.recoverySlot !== recoverySlot) this.onRecoveryPointLost();
      onFreed();
    });
  }

  /** Returns true if the snapshot is intact. Passes a corrupt snapshot to `onCorrupt`. */
  async #verify(meta: SnapshotMeta): Promise<boolean> {
    const { catalog, enqueue, onCorrupt } = this.#context;
    try {
      await verifySnapshot(catalog.store, meta);
    } catch (error) {
      if (catalog.findByDigest(meta.digest) === undefined) return false;
      if (!isCorrupt(error)) throw error;
      await enqueue(() => onCorrupt(meta, toError(error)));
      return false;
    }
    this.#verifiedDigest = meta.digest;
    this.#hasWarned = false;
    return true;
  }

  #report(): void {
    if (this.#footprint === undefined) return;
    this.#context.respond({ kind: 'footprint', ...this.#footprint, draftBytes: this.#draftBytes });
  }
}
