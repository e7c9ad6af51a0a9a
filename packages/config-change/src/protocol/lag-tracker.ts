/**
 * Tells the leader whether a replica is caught up. Lag is measured in time, because the same delay
 * amounts to more slots under heavier load.
 */
import type { Slot } from '@rsl/core';
import type { ChangeTimeouts } from './change-timeouts.ts';

/** At time `atMs`, the slots up to `decidedThrough` were decided. */
interface Sample {
  readonly atMs: number;
  readonly decidedThrough: Slot;
}

/** How many samples are taken within the allowed lag. */
const samplesPerLag = 10;
const samplesMax = 4 * samplesPerLag;

export class LagTracker {
  readonly #timeouts: Pick<ChangeTimeouts, 'lagMs'>;
  #samples: Sample[] = [];

  constructor(timeouts: Pick<ChangeTimeouts, 'lagMs'>) {
    this.#timeouts = timeouts;
  }

  record(decidedThrough: Slot, nowMs: number): void {
    const last = this.#samples.at(-1);
    if (last !== undefined && nowMs - last.atMs < this.#timeouts.lagMs / samplesPerLag) return;
    this.#samples.push({ atMs: nowMs, decidedThrough });
    if (this.#samples.length > samplesMax) this.#samples.shift();
  }

  /**
   * Whether a replica is at most `lagMs` behind. If that is 500 ms, a replica that reports its
   * progress at 2,000 ms must have every slot that was decided by 1,500 ms.
   */
  isCaughtUp(reportedThrough: Slot, reportedAtMs: number, decidedThrough: Slot): boolean {
    if (reportedThrough >= decidedThrough) return true;
    const dueAtMs = reportedAtMs - this.#timeouts.lagMs;
    const baseline = this.#samples.findLast(({ atMs }) => atMs <= dueAtMs);
    return baseline !== undefined && reportedThrough >= baseline.decidedThrough;
  }
}
