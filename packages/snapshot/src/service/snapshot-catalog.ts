/** Caches the list of stored snapshots, deletes old ones and quarantines (sets aside) bad ones. */
import type { Logger, Slot } from '@rsl/core';
import {
  emptyMembership,
  type ReplicatedState,
  type SnapshotMeta,
  type SnapshotStore,
} from '@rsl/core/protocol';
import { isEmptyState } from '../empty-state.ts';
import type { ProgressReporter } from './progress.ts';
import type { SaveOptions } from './save-options.ts';

/** What decides which snapshots are retained. */
interface Retention extends Pick<SaveOptions, 'keep' | 'retainMigrationMs'> {
  readonly state: Pick<ReplicatedState, 'leaderTimeMs' | 'migration'>;
}

export class SnapshotCatalog {
  readonly store: SnapshotStore;
  readonly #retention: Retention;
  readonly #logger: Logger;
  readonly #reporter: ProgressReporter;
  readonly #onChanged: (metas: readonly SnapshotMeta[]) => void;
  /** The stored snapshots as of the last `refresh`, newest first, except for `emptyState`. */
  snapshots: readonly SnapshotMeta[] = [];
  /** The snapshot of slot 0, if any; see `empty-state.ts`. */
  emptyState: SnapshotMeta | undefined;

  constructor(
    store: SnapshotStore,
    retention: Retention,
    logger: Logger,
    reporter: ProgressReporter,
    onChanged: (metas: readonly SnapshotMeta[]) => void,
  ) {
    this.store = store;
    this.#retention = retention;
    this.#logger = logger;
    this.#reporter = reporter;
    this.#onChanged = onChanged;
  }

  findByDigest(digest: string): SnapshotMeta | undefined {
    return this.snapshots.find((meta) => meta.digest === digest);
  }

  /**
   * Returns the snapshot of `slot`, provided that it records the group's membership. A snapshot
   * restored from a backup does not.
   */
  findBySlot(slot: Slot): SnapshotMeta | undefined {
    const hasMembership = ({ membership }: SnapshotMeta): boolean =>
      membership.number > emptyMembership.number;
    return this.snapshots.find((meta) => meta.slot === slot && hasMembership(meta));
  }

  async refresh(): Promise<readonly SnapshotMeta[]> {
    const stored = await this.store.list();
    this.snapshots = stored.filter((meta) => !isEmptyState(meta));
    this.emptyState = stored.find(isEmptyState);
    return this.snapshots;
  }

  /**
   * The slot of the last snapshot before the latest migration, or 0 without such a snapshot. A
   * replay from there undoes the migration. Undefined unless the migration is recent.
   */
  get recoverySlot(): Slot | undefined {
    const { retainMigrationMs, state } = this.#retention;
    const { leaderTimeMs, migration } = state;
    if (migration === undefined || leaderTimeMs - migration.leaderTimeMs >= retainMigrationMs)
      return undefined;
    return this.snapshots.find(({ slot }) => slot < migration.slot)?.slot ?? 0;
  }

  /** Call after committing a snapshot. Retains the newest `keep`, and that of `recoverySlot`. */
  async onAdded(): Promise<void> {
    await this.refresh();
    const { keep } = this.#retention;
    const oldestRetained = this.snapshots[keep - 1];
    if (oldestRetained !== undefined && this.snapshots.length > keep) {
      try {
        await this.store.discardBefore(oldestRetained.slot, this.recoverySlot);
      } catch (err) {
        this.#logger.warn({ err }, 'failed to delete old snapshots; check the disk');
      }
      await this.refresh();
    }
    this.#onChanged(this.snapshots);
  }

  /** Deletes the snapshots that are older than `meta`. The caller must have verified `meta`. */
  async discardBefore(meta: Pick<SnapshotMeta, 'slot'>): Promise<void> {
    await this.store.discardBefore(meta.slot);
    await this.refresh();
    this.#onChanged(this.snapshots);
  }

  /** Call when a listed snapshot has disappeared. */
  async onMissing({ digest, slot }: SnapshotMeta): Promise<void> {
    // Old snapshots are deleted routinely, so report a missing snapshot only if it is the newest.
    if (this.snapshots[0]?.digest === digest)
      this.#logger.error({ slot }, 'snapshot is missing; saving another, unless saves are paused');
    await this.refresh();
    this.#onChanged(this.snapshots);
  }

  /** Takes every snapshot out of use, so that a restart rebuilds the state. */
  async quarantineAll(error: Error): Promise<void> {
    // The store retains only the file that was quarantined last. Quarantine the newest snapshot
    // last, because it is the most useful for diagnosis.
    for (const meta of (await this.refresh()).toReversed()) await this.quarantine(meta, error);
  }

  /** Takes a corrupt or diverged snapshot out of use. */
  async quarantine(meta: SnapshotMeta, error: Error): Promise<void> {
    this.#logger.error({ err: error, slot: meta.slot }, 'quarantining a bad snapshot');
    this.#reporter.report({ kind: 'quarantined', meta, error });
    return this.exclude(meta);
  }

  /** Takes a snapshot out of use, without reporting it as bad. */
  async exclude(meta: SnapshotMeta): Promise<void> {
    const { slot } = meta;
    try {
      await this.store.quarantine(meta);
    } catch (err) {
      this.#logger.warn({ err, slot }, 'failed to quarantine the snapshot; check the disk');
    }
    await this.refresh();
    this.#onChanged(this.snapshots);
  }
}
