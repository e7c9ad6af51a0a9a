import {
  type Logger,
  emptyMembership,
  type Slot,
  type SnapshotMeta,
  type SnapshotStore,
} from '@rsl/core/protocol';
import { imageLayout } from '../image-layout.ts';
import type { ProgressReporter } from './progress.ts';

/** The committed snapshots of a store, as they were listed last. */
export class SnapshotCatalog {
  readonly #store: SnapshotStore;
  readonly #keep: number;
  readonly #logger: Logger;
  readonly #teller: ProgressReporter;
  readonly #changed: (metas: readonly SnapshotMeta[]) => void;
  snapshots: readonly SnapshotMeta[] = [];

  constructor(
    store: SnapshotStore,
    keep: number,
    logger: Logger,
    teller: ProgressReporter,
    changed: (metas: readonly SnapshotMeta[]) => void,
  ) {
    this.#store = store;
    this.#keep = keep;
    this.#logger = logger;
    this.#teller = teller;
    this.#changed = changed;
  }

  /** Those that can be gone on from: another version of the software may have saved others. */
  get loadable(): readonly SnapshotMeta[] {
    return this.snapshots.filter(({ layout }) => layout === imageLayout);
  }

  get store(): SnapshotStore {
    return this.#store;
  }

  findByDigest(digest: string): SnapshotMeta | undefined {
    return this.snapshots.find((meta) => meta.digest === digest);
  }

  /** Not a restored backup, which says of no group that it is its state. */
  findBySlot(slot: Slot): SnapshotMeta | undefined {
    const isNamed = ({ membership }: SnapshotMeta): boolean =>
      membership.number > emptyMembership.number;
    return this.snapshots.find((meta) => meta.slot === slot && isNamed(meta));
  }

  async refresh(): Promise<readonly SnapshotMeta[]> {
    this.snapshots = await this.#store.list();
    return this.snapshots;
  }

  /** Another one is durable: the oldest ones go. */
  async onAdded(): Promise<void> {
    await this.refresh();
    const oldest = this.snapshots[this.#keep - 1];
    if (oldest !== undefined && this.snapshots.length > this.#keep) {
      try {
        await this.#store.discard(oldest.slot);
      } catch (err) {
        this.#logger.warn({ err }, 'older snapshots cannot be removed; look after the medium');
      }
      await this.refresh();
    }
    this.#changed(this.loadable);
  }

  /** One of them is not there any more, by nobody's order. */
  async onLost(meta: SnapshotMeta): Promise<void> {
    this.#logger.error({ slot: meta.slot }, 'a snapshot is gone; look after the medium');
    await this.refresh();
    this.#changed(this.loadable);
  }

  /** It cannot be verified, or says what is wrong: nobody is given it any more. */
  async quarantine(meta: SnapshotMeta, error: Error): Promise<void> {
    const { slot } = meta;
    this.#logger.error({ err: error, slot }, 'a snapshot is no good, and set aside');
    this.#teller.report({ kind: 'quarantined', meta, error });
    try {
      await this.#store.quarantine(meta);
    } catch (err) {
      this.#logger.warn({ err, slot }, 'it cannot be set aside either; look after the medium');
    }
    await this.refresh();
    this.#changed(this.loadable);
  }
}
