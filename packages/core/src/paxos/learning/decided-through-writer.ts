import { ensures, old } from '@rsl/contracts';
import type { Executor } from '../executor.ts';
import type { Outbox } from '../outbox.ts';
import type { PaxosSettings } from '../settings.ts';
import type { Slot } from '../slot.ts';

const recordMs = 500;

/**
 * Writes "decided through s" now and then: it bounds what a restart has to learn again, what it
 * keeps in memory, and what a 1b reports. Every released slot has its value in the log by then, as
 * a vote proved by P8 or as a decided record, appended earlier (P11).
 *
 * Never through the stop: a restart would go on behind it, in the configuration that it has ended
 * (R9). That record is written with the next configuration, by whoever begins it.
 */
export class DecidedThroughWriter {
  readonly #slotsMax: number;
  readonly #executor: Executor;
  #through: Slot;
  #atMs: number;

  constructor(settings: PaxosSettings, executor: Executor, nowMs: number) {
    this.#slotsMax = settings.limits.slotsInFlightMax;
    this.#executor = executor;
    this.#through = executor.dispatchedThrough;
    this.#atMs = nowMs;
  }

  /** Everything that was released, but for a stop, is told of in the log. */
  get isUpToDate(): boolean {
    return this.#through >= this.#last();
  }

  /** At least every `slotsInFlightMax` slots, or after half a second. */
  writeIfDue(nowMs: number, out: Outbox): void {
    const slot = this.#last();
    const due = slot - this.#through >= this.#slotsMax || nowMs - this.#atMs >= recordMs;
    if (slot <= this.#through || !due) return;
    const before = old(() => this.#through);
    this.#through = slot;
    this.#atMs = nowMs;
    ensures(() => this.#through > before, 'record-1 decided-through never goes back (P11)');
    out.persist([{ kind: 'decided-through', slot }]);
  }

  #last(): Slot {
    const { dispatchedThrough, stoppedAt } = this.#executor;
    return stoppedAt === undefined ? dispatchedThrough : stoppedAt - 1;
  }
}
