/**
 * Periodically logs a `decided-through` record, which marks every slot sent to the state machine so
 * far as decided. After a restart, the replica need not learn those slots again. The record holds
 * only a slot number, because each decided value is already in a `vote` or `decided` record.
 *
 * IDs such as (P11) refer to rules in docs/internals/protocol.md.
 */
import { ensures, old } from '@rsl/contracts';
import type { Executor } from '../executor.ts';
import type { LinkView } from '../links/link-view.ts';
import type { Outbox } from '../outbox.ts';
import type { PaxosSettings } from '../settings.ts';
import type { Slot } from '../slot.ts';

/** Short, because a restart can verify only the slots that it replays before it joins its group. */
export const recordIntervalMsMin = 50;
const recordIntervalMsMax = 500;
/** A vote may have to wait for a record, so an interval lasts this many writes. */
const writesPerInterval = 10;

/** The time between two records, which is longer on a slow disk. */
export function recordIntervalOf(links: Pick<LinkView, 'delays'> | undefined): number {
  const writeMs = links === undefined ? 0 : links.delays.voteMs - links.delays.roundTripMs;
  return Math.min(recordIntervalMsMax, Math.max(recordIntervalMsMin, writesPerInterval * writeMs));
}

export class DecidedThroughWriter {
  readonly #intervalSlots: number;
  readonly #executor: Executor;
  readonly #links: LinkView | undefined;
  #writtenThrough: Slot;
  #writtenAtMs: number;

  constructor(settings: PaxosSettings, executor: Executor, nowMs: number) {
    this.#intervalSlots = settings.limits.slotsInFlightMax;
    this.#executor = executor;
    this.#links = settings.links;
    this.#writtenThrough = executor.dispatchedThrough;
    this.#writtenAtMs = nowMs;
  }

  /** True if the last record covers every slot that can be recorded. */
  get isUpToDate(): boolean {
    return this.#writtenThrough >= this.#lastRecordable();
  }

  /** Writes a record after `#intervalSlots` new slots or after the interval, if that is sooner. */
  writeIfDue(nowMs: number, out: Outbox): void {
    const isDue =
      this.#lastRecordable() - this.#writtenThrough >= this.#intervalSlots ||
      nowMs - this.#writtenAtMs >= recordIntervalOf(this.#links);
    if (isDue) this.write(nowMs, out);
  }

  /** Writes a record, unless the last one is up to date. */
  write(nowMs: number, out: Outbox): void {
    const slot = this.#lastRecordable();
    if (slot <= this.#writtenThrough) return;
    const before = old(() => this.#writtenThrough);
    this.#writtenThrough = slot;
    this.#writtenAtMs = nowMs;
    ensures(() => this.#writtenThrough > before, 'record-1: decided-through only increases (P11)');
    out.persist([{ kind: 'decided-through', slot }]);
  }

  /**
   * Returns the last slot that the record may include. A *stop* (the value that ends a
   * configuration) is excluded, because it is recorded atomically with the next configuration.
   * Otherwise a restarted replica could be past the stop but still use the old configuration.
   */
  #lastRecordable(): Slot {
    const { dispatchedThrough, stoppedAt } = this.#executor;
    return stoppedAt === undefined ? dispatchedThrough : stoppedAt - 1;
  }
}
