/** Tracks snapshot progress for SAVE and INFO, and logs what @rsl/snapshot does not log. */
import type { Logger } from '@rsl/core';
import type { SavedSnapshot, SnapshotOperation, SnapshotProgress, Snapshots } from '@rsl/snapshot';

type OperationKind = SnapshotOperation['kind'];

export class SnapshotTracker {
  /** Zero until the first save since startup. */
  lastSaveMs = 0;
  /** Whether a snapshot error has occurred since the last successful save. */
  hasFailed = false;
  readonly #logger: Logger;
  readonly #lastLogged = new Map<OperationKind, Pick<SnapshotOperation, 'bytes' | 'slot'>>();
  #snapshots: Snapshots | undefined;

  constructor(logger: Logger) {
    this.#logger = logger;
  }

  get isSaving(): boolean {
    return this.#snapshots?.operations.some(({ kind }) => kind === 'saving') ?? false;
  }

  /** Call this with the result of `snapshots()`. */
  attach(snapshots: Snapshots): void {
    this.#snapshots = snapshots;
  }

  /** Resolves once the snapshot is durable. Rejects with a storage error or RSL_CLOSED. */
  async save(): Promise<SavedSnapshot> {
    if (this.#snapshots === undefined) throw new Error('the snapshots are not attached yet');
    return this.#snapshots.saveNow();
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
      case 'saved':
        this.hasFailed = false;
        this.lastSaveMs = Date.now();
        return;
      case 'copied':
        this.#logger.info(
          { event: 'snapshot-copied', slot: progress.meta.slot, bytes: progress.meta.bytes },
          'snapshot copied from a peer',
        );
        return;
      case 'loaded':
      case 'quarantined':
        return;
      case 'save-failed':
      case 'diverged':
      case 'awaiting-snapshot':
      case 'no-source':
        this.hasFailed = true;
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
