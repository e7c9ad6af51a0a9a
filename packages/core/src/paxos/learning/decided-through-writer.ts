/**
 * Periodically writes a `decided-through` record, which bounds what a restart must learn again and
 * hold in memory, and what a 1b reports. This is safe because the value of every dispatched slot
 * was appended earlier, as a decided record or as a vote that the leader announced as decided.
 */
import { ensures, old } from '@rsl/contracts';
import type { Executor } from '../executor.ts';
import type { Outbox } from '../outbox.ts';
import type { PaxosSettings } from '../settings.ts';
import type { Slot } from '../slot.ts';

const intervalMs = 500;

export class DecidedThroughWriter {
  readonly #slotsMax: number;
  readonly #executor: Executor;
  #writtenThrough: Slot;
  #writtenAtMs: number;

  constructor(settings: PaxosSettings, executor: Executor, nowMs: number) {
    this.#slotsMax = settings.limits.slotsInFlightMax;
    this.#executor = executor;
    this.#writtenThrough = executor.dispatchedThrough;
    this.#writtenAtMs = nowMs;
  }

  /** True if the last record covers every dispatched slot other than a stop. */
  get isUpToDate(): boolean {
    return this.#writtenThrough >= this.#lastRecordable();
  }

  /** Writes a record after `slotsInFlightMax` new slots or `intervalMs`, whichever comes first. */
  writeIfDue(nowMs: number, out: Outbox): void {
    const slot = this.#lastRecordable();
    const isDue =
      slot - this.#writtenThrough >= this.#slotsMax || nowMs - this.#writtenAtMs >= intervalMs;
    if (slot <= this.#writtenThrough || !isDue) return;
    const before = old(() => this.#writtenThrough);
    this.#writtenThrough = slot;
    this.#writtenAtMs = nowMs;
    ensures(() => this.#writtenThrough > before, 'record-1 decided-through only increases (P11)');
    out.persist([{ kind: 'decided-through', slot }]);
  }

  /**
   * Excludes the stop, or a restart would resume after it in the configuration that it ended. The
   * stop is recorded together with the next configuration.
   */
  #lastRecordable(): Slot {
    const { dispatchedThrough, stoppedAt } = this.#executor;
    return stoppedAt === undefined ? dispatchedThrough : stoppedAt - 1;
  }
}
