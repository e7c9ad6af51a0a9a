/** Caches the list of a store's committed snapshots, and applies retention and quarantine. */
import {
  type Logger,
  emptyMembership,
  type Slot,
  type SnapshotMeta,
  type SnapshotStore,
} from '@rsl/core/protocol';
import { imageLayout } from '../image-layout.ts';
import type { ProgressReporter } from './progress.ts';

export class SnapshotCatalog {
  readonly store: SnapshotStore;
  readonly #keep: number;
  readonly #logger: Logger;
  readonly #reporter: ProgressReporter;
  readonly #onChanged: (metas: readonly SnapshotMeta[]) => void;
  snapshots: readonly SnapshotMeta[] = [];

  constructor(
    store: SnapshotStore,
    keep: number,
    logger: Logger,
    reporter: ProgressReporter,
    onChanged: (metas: readonly SnapshotMeta[]) => void,
  ) {
    this.store = store;
    this.#keep = keep;
    this.#logger = logger;
    this.#reporter = reporter;
    this.#onChanged = onChanged;
  }

  /** Excludes snapshots that another software version saved in a different layout. */
  get loadable(): readonly SnapshotMeta[] {
    return this.snapshots.filter(({ layout }) => layout === imageLayout);
  }

  findByDigest(digest: string): SnapshotMeta | undefined {
    return this.snapshots.find((meta) => meta.digest === digest);
  }

  /** Excludes a restored backup, which has no membership. */
  findBySlot(slot: Slot): SnapshotMeta | undefined {
    const hasMembership = ({ membership }: SnapshotMeta): boolean =>
      membership.number > emptyMembership.number;
    return this.snapshots.find((meta) => meta.slot === slot && hasMembership(meta));
  }

  async refresh(): Promise<readonly SnapshotMeta[]> {
    this.snapshots = await this.store.list();
    return this.snapshots;
  }

  /** Call after a commit. Discards all but the newest `keep` snapshots. */
  async onAdded(): Promise<void> {
    await this.refresh();
    const oldest = this.snapshots[this.#keep - 1];
    if (oldest !== undefined && this.snapshots.length > this.#keep) {
      try {
        await this.store.discard(oldest.slot);
      } catch (err) {
        this.#logger.warn({ err }, 'failed to delete old snapshots; check the disk');
      }
      await this.refresh();
    }
    this.#onChanged(this.loadable);
  }

  /** A snapshot disappeared without having been discarded. */
  async onLost(meta: SnapshotMeta): Promise<void> {
    this.#logger.error({ slot: meta.slot }, 'snapshot is missing; check the disk');
    await this.refresh();
    this.#onChanged(this.loadable);
  }

  /** Takes a corrupt or diverged snapshot out of use. */
  async quarantine(meta: SnapshotMeta, error: Error): Promise<void> {
    const { slot } = meta;
    this.#logger.error({ err: error, slot }, 'quarantining a bad snapshot');
    this.#reporter.report({ kind: 'quarantined', meta, error });
    try {
      await this.store.quarantine(meta);
    } catch (err) {
      this.#logger.warn({ err, slot }, 'failed to quarantine the snapshot; check the disk');
    }
    await this.refresh();
    this.#onChanged(this.loadable);
  }
}
