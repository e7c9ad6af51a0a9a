/** Tracks snapshot progress for SAVE and INFO, and logs what @rsl/snapshot does not log. */
import type { Logger } from '@rsl/core';
import type { SnapshotMeta } from '@rsl/core/protocol';
import type { SavedSnapshot, SnapshotOperation, SnapshotProgress, Snapshots } from '@rsl/snapshot';

type OperationKind = SnapshotOperation['kind'];

export interface SnapshotStatus {
  /** The snapshots on disk, newest first. */
  readonly retained: readonly Pick<SnapshotMeta, 'slot' | 'bytes' | 'digest'>[];
  readonly isSavingPaused: boolean;
  readonly inProgress: readonly SnapshotOperation[];
  /** Null until the first save since startup. */
  readonly lastSave: {
    readonly atMs: number;
    readonly durationMs: number;
    readonly location: string;
  } | null;
  /** The most recent snapshot error. A successful save clears it. */
  readonly lastError: string | null;
  /**
   * How many snapshots were saved, failed to save, were copied from a peer, were loaded, or were
   * set aside as unusable since startup.
   */
  readonly counters: Readonly<
    Record<'saved' | 'failed' | 'copied' | 'loaded' | 'quarantined', number>
  >;
}

export class SnapshotTracker {
  readonly #logger: Logger;
  readonly #lastLogged = new Map<OperationKind, Pick<SnapshotOperation, 'bytes' | 'slot'>>();
  readonly #counters = { saved: 0, failed: 0, copied: 0, loaded: 0, quarantined: 0 };
  #lastSave: SnapshotStatus['lastSave'] = null;
  #lastError: string | null = null;
  #snapshots: Snapshots | undefined;

  constructor(logger: Logger) {
    this.#logger = logger;
  }

  get lastSaveMs(): number {
    return this.#lastSave?.atMs ?? 0;
  }

  /** Call this with the result of `snapshots()`. */
  attach(snapshots: Snapshots): void {
    this.#snapshots = snapshots;
  }

  /** Resolves once the snapshot is durable. Rejects with a storage error or RSL_CLOSED. */
  async save(): Promise<SavedSnapshot> {
    if (this.#snapshots === undefined) throw new Error('the snapshot layer is not attached yet');
    return this.#snapshots.saveNow();
  }

  get status(): SnapshotStatus {
    const snapshots = this.#snapshots;
    return {
      retained: (snapshots?.list ?? []).map(({ slot, bytes, digest }) => ({ slot, bytes, digest })),
      isSavingPaused: snapshots?.isSavingPaused ?? false,
      inProgress: snapshots?.operations ?? [],
      lastSave: this.#lastSave,
      lastError: this.#lastError,
      counters: { ...this.#counters },
    };
  }

  /** Pass this as the `onProgress` option of `snapshots()`. */
  readonly onProgress = (progress: SnapshotProgress): void => {
    switch (progress.kind) {
      case 'saving':
        return this.#logProgress('saving', progress.slot, progress.bytes);
      case 'copying':
      case 'loading': {
        const { kind, meta, bytes } = progress;
        return this.#logProgress(kind, meta.slot, bytes, meta.bytes);
      }
      case 'saved': {
        const { ms, location } = progress;
        this.#lastError = null;
        this.#lastSave = { atMs: Date.now(), durationMs: Math.round(ms), location };
        this.#counters.saved++;
        return;
      }
      case 'save-failed':
        this.#lastError = progress.error.message;
        this.#counters.failed++;
        return;
      case 'copied':
        this.#logger.info(
          { event: 'snapshot-copied', slot: progress.meta.slot, bytes: progress.meta.bytes },
          'snapshot copied from a peer',
        );
        this.#counters.copied++;
        return;
      case 'loaded':
        this.#counters.loaded++;
        return;
      case 'quarantined':
        this.#counters.quarantined++;
        return;
      case 'diverged':
      case 'awaiting-snapshot':
        this.#lastError = progress.error.message;
        return;
      case 'no-source':
        this.#lastError = `no peer offers a snapshot that includes slot ${progress.neededSlot}`;
        return;
    }
  };

  #logProgress(kind: OperationKind, slot: number, bytes: number, bytesTotal?: number): void {
    const previous = this.#lastLogged.get(kind);
    this.#lastLogged.set(kind, { slot, bytes });
    const isNew = previous?.slot !== slot || bytes < previous.bytes;
    const fields = { event: `snapshot-${kind}`, slot, bytes, bytesTotal };
    if (isNew) this.#logger.info(fields, `${kind} a snapshot`);
    else this.#logger.debug(fields, `${kind} a snapshot`);
  }
}
