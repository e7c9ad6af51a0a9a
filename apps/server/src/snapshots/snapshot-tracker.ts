import type { Logger } from '@rsl/core';
import type { SnapshotMeta } from '@rsl/core/protocol';
import type { SnapshotProgress } from '@rsl/snapshot';

/** What is on its way, of how many bytes if that is known. */
export interface SnapshotOperation {
  readonly kind: 'saving' | 'copying' | 'loading';
  readonly slot: number;
  readonly bytes: number;
  readonly bytesTotal: number | undefined;
}

/** One moment of a replica's snapshots, for people and for JSON. */
export interface SnapshotStatus {
  /** The newest first. */
  readonly retained: readonly Pick<SnapshotMeta, 'slot' | 'bytes' | 'digest'>[];
  readonly isSavingPaused: boolean;
  readonly inProgress: readonly SnapshotOperation[];
  /** Of the last one that was saved since the start. */
  readonly lastSave: {
    readonly atMs: number;
    readonly durationMs: number;
    readonly location: string;
  } | null;
  /** Why the last try failed; null if it did not. */
  readonly lastError: string | null;
  /** Since the start. */
  readonly counters: Readonly<
    Record<'saved' | 'failed' | 'copied' | 'loaded' | 'quarantined', number>
  >;
}

/** Remembers what happens to snapshots, and says in the log what nobody else says there. */
export class SnapshotTracker {
  readonly #logger: Logger;
  readonly #inProgress = new Map<SnapshotOperation['kind'], SnapshotOperation>();
  readonly #counters = { saved: 0, failed: 0, copied: 0, loaded: 0, quarantined: 0 };
  #lastSave: SnapshotStatus['lastSave'] = null;
  #lastError: string | null = null;

  constructor(logger: Logger) {
    this.#logger = logger;
  }

  get lastSaveMs(): number {
    return this.#lastSave?.atMs ?? 0;
  }

  getStatus(kept: readonly SnapshotMeta[], isSavingPaused: boolean): SnapshotStatus {
    return {
      retained: kept.map(({ slot, bytes, digest }) => ({ slot, bytes, digest })),
      isSavingPaused,
      inProgress: [...this.#inProgress.values()],
      lastSave: this.#lastSave,
      lastError: this.#lastError,
      counters: { ...this.#counters },
    };
  }

  onProgress(progress: SnapshotProgress): void {
    switch (progress.kind) {
      case 'saving':
        return this.#isUnderWay('saving', progress.slot, progress.bytes);
      case 'copying':
      case 'loading': {
        const { kind, meta, bytes } = progress;
        return this.#isUnderWay(kind, meta.slot, bytes, meta.bytes);
      }
      case 'saved': {
        const { ms, location } = progress;
        this.#lastError = null;
        this.#lastSave = { atMs: Date.now(), durationMs: Math.round(ms), location };
        this.#counters.saved++;
        this.#inProgress.delete('saving');
        return;
      }
      case 'save-failed':
        this.#lastError = progress.error.message;
        this.#counters.failed++;
        this.#inProgress.delete('saving');
        return;
      case 'copied':
        this.#logger.info(
          { event: 'snapshot-copied', slot: progress.meta.slot, bytes: progress.meta.bytes },
          'a snapshot was copied from another replica',
        );
        this.#counters.copied++;
        this.#inProgress.delete('copying');
        return;
      case 'loaded':
        this.#counters.loaded++;
        this.#inProgress.delete('loading');
        return;
      case 'quarantined':
        this.#counters.quarantined++;
        return;
      case 'diverged':
      case 'awaiting-snapshot':
        this.#lastError = progress.error.message;
        return;
      case 'no-source':
        this.#lastError = `no peer gives a snapshot with slot ${progress.neededSlot} in it`;
        return;
    }
  }

  #isUnderWay(
    kind: SnapshotOperation['kind'],
    slot: number,
    bytes: number,
    bytesTotal?: number,
  ): void {
    const before = this.#inProgress.get(kind);
    this.#inProgress.set(kind, { kind, slot, bytes, bytesTotal });
    const isNew = before?.slot !== slot || bytes < before.bytes;
    const line = { event: `snapshot-${kind}`, slot, bytes, bytesTotal };
    if (!isNew) this.#logger.debug(line, sentences[kind]);
    else this.#logger.info(line, sentences[kind]);
  }
}

const sentences = {
  saving: 'a snapshot is being saved',
  copying: 'a snapshot is being copied from another replica',
  loading: 'a snapshot is being loaded',
} as const;
