/** Raises alarms while saves fail, the newest snapshot is too large, or space is low. */
import type { Slot } from '@rsl/core';
import type { SnapshotAlarm, OpenContext, SnapshotMeta, SnapshotStore } from '@rsl/core/protocol';
import type { SaveOptions } from './save-options.ts';

/** How often to check the free space between saves, since other programs may also fill the disk. */
const checkIntervalMs = 10_000;

export interface SnapshotAlarmsContext extends Pick<OpenContext, 'clock' | 'logger' | 'self'> {
  readonly store: Pick<SnapshotStore, 'bytesFree'>;
  readonly options: Pick<SaveOptions, 'alarmBytes' | 'alarmHeadroomSnapshots'>;
  readonly setAlarms: (alarms: readonly SnapshotAlarm[]) => void;
}

export class SnapshotAlarms {
  readonly #context: SnapshotAlarmsContext;
  #newest: SnapshotMeta | undefined;
  #lastFailure: { readonly slot: Slot; readonly code: string } | undefined;
  #bytesFree = Infinity;
  #isMeasuring = false;
  #isClosed = false;
  #stopTimer: (() => void) | undefined;

  constructor(context: SnapshotAlarmsContext) {
    this.#context = context;
  }

  /** Called whenever the list of snapshots, newest first, has changed. */
  onSnapshots([newest]: readonly SnapshotMeta[]): void {
    if (this.#isClosed) return;
    const { clock, options, store } = this.#context;
    this.#newest = newest;
    this.#update();
    if (newest === undefined || store.bytesFree === undefined) return;
    if (options.alarmHeadroomSnapshots === 0) return;
    this.#stopTimer ??= clock.everyMs(checkIntervalMs, () => void this.#measure());
    void this.#measure();
  }

  /** Raises an alarm until a snapshot of `slot` or a later slot has been saved or downloaded. */
  onSaveFailed(slot: Slot, code: string): void {
    this.#lastFailure = { slot, code };
    if (!this.#isClosed) this.#update();
  }

  close(): void {
    this.#isClosed = true;
    this.#stopTimer?.();
  }

  async #measure(): Promise<void> {
    if (this.#isMeasuring) return;
    this.#isMeasuring = true;
    const { logger, store } = this.#context;
    try {
      this.#bytesFree = (await store.bytesFree?.()) ?? Infinity;
    } catch (err) {
      logger.debug({ err }, 'failed to measure the free space for snapshots');
    }
    this.#isMeasuring = false;
    if (!this.#isClosed) this.#update();
  }

  #update(): void {
    this.#context.setAlarms(this.#findAlarms());
  }

  #findAlarms(): SnapshotAlarm[] {
    const { options, self: member } = this.#context;
    const { alarmBytes, alarmHeadroomSnapshots } = options;
    const { bytes = 0, slot = 0 } = this.#newest ?? {};
    const alarms: SnapshotAlarm[] = [];
    if (this.#lastFailure !== undefined && this.#lastFailure.slot > slot) {
      // Leave out the error's message, which may quote the application's data.
      const message =
        `cannot save a snapshot (${this.#lastFailure.code}), so the log is not truncated; ` +
        "fix the cause, which is in the replica's log output and in the snapshots' `lastError`";
      alarms.push({ kind: 'snapshot-failed', member, message });
    }
    if (alarmBytes > 0 && bytes > alarmBytes) {
      const problem = `the newest snapshot has ${bytes} bytes (alarmBytes = ${alarmBytes})`;
      const message = `${problem}; reduce the state, or raise the threshold`;
      alarms.push({ kind: 'snapshot-large', member, message });
    }
    if (this.#bytesFree < alarmHeadroomSnapshots * bytes) {
      const message =
        `the snapshot store has ${this.#bytesFree} bytes free, ` +
        `too few for ${alarmHeadroomSnapshots} ` +
        `more snapshots of ${bytes} bytes; free some space, because the log cannot be ` +
        'truncated without new snapshots';
      alarms.push({ kind: 'snapshot-space', member, message });
    }
    return alarms;
  }
}
