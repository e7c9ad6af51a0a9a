/**
 * Saves the live state of a diverged replica, apart from its snapshots. Its code may not be
 * deterministic, so a replay need not reproduce the results that callers have received.
 */
import type { Clock, Logger, Membership } from '@rsl/core';
import type { SnapshotsServiceContext, SnapshotStore } from '@rsl/core/protocol';
import { imageLayout } from '../image-layout.ts';
import { saveImage } from './save-image.ts';

const backupsMax = 2;

export interface DivergenceBackupContext {
  readonly replica: Pick<SnapshotsServiceContext, 'divergence' | 'state'>;
  readonly store: SnapshotStore;
  readonly membership: () => Membership | undefined;
  readonly saveRetryMs: number;
  readonly clock: Clock;
  readonly logger: Logger;
}

export class DivergenceBackup {
  readonly #context: DivergenceBackupContext;
  /** Set until the backup is durable, or the divergence has ended. */
  #stopRetryTimer: (() => void) | undefined;
  #runningSave: Promise<void> | undefined;

  constructor(context: DivergenceBackupContext) {
    this.#context = context;
  }

  onDiverged(): void {
    const { clock, saveRetryMs, store } = this.#context;
    if (store.openDivergedStore === undefined) return;
    this.#stopRetryTimer ??= clock.everyMs(saveRetryMs, () => this.#saveIfDue());
    this.#saveIfDue();
  }

  /** Call before the state is replaced or closed. Makes a last attempt if the backup is missing. */
  async finish(): Promise<void> {
    this.#saveIfDue();
    await this.#runningSave;
    this.#stopRetrying();
  }

  #stopRetrying(): void {
    this.#stopRetryTimer?.();
    this.#stopRetryTimer = undefined;
  }

  #saveIfDue(): void {
    const { logger, replica } = this.#context;
    if (replica.divergence() === undefined) this.#stopRetrying();
    if (this.#stopRetryTimer === undefined) return;
    this.#runningSave ??= this.#save()
      .catch((err: unknown) => {
        const advice = 'it is lost when this replica stops, so free space or repair the disk first';
        logger.warn({ err }, `failed to back up the diverged state; ${advice}`);
      })
      .finally(() => (this.#runningSave = undefined));
  }

  /** Captures the state before the first `await`, so that no later slot can affect the backup. */
  async #save(): Promise<void> {
    const { clock, logger, replica } = this.#context;
    const membership = this.#context.membership();
    if (!replica.state.canBackUp || membership === undefined) return;
    const slot = replica.state.executedThrough;
    const image = replica.state.save();
    let store: SnapshotStore | undefined;
    try {
      store = await this.#context.store.openDivergedStore?.();
      if (store === undefined) return;
      const meta = await saveImage(store, { slot, membership, layout: imageLayout }, image, {
        isAborted: () => false,
        onWritten: () => {},
        nowMs: () => clock.nowMs(),
        throttle: () => new Promise((resolve) => clock.defer(resolve)),
      });
      this.#stopRetrying();
      const fields = { event: 'diverged-backup', slot, location: store.locationOf(meta) };
      logger.warn(fields, 'saved the diverged state as a backup');
      await store.discardBefore((await store.list())[backupsMax - 1]?.slot ?? 0);
    } finally {
      await image.return?.();
      await store?.close();
    }
  }
}
