/**
 * Tells the leader whether a replica is caught up. Lag is measured in time, because the same delay
 * amounts to more slots under heavier load.
 */
import type { Slot } from '@rsl/core';

/** At time `atMs`, the slots up to `decidedThrough` were decided. */
interface Sample {
  readonly atMs: number;
  readonly decidedThrough: Slot;
}

const sampleIntervalMs = 50;
/** A replica is caught up if it has everything that was decided this long ago. */
export const lagMsMax = 500;
const samplesMax = 4 * (lagMsMax / sampleIntervalMs);

export class LagTracker {
  #samples: Sample[] = [];

  record(decidedThrough: Slot, nowMs: number): void {
    const last = this.#samples.at(-1);
    if (last !== undefined && nowMs - last.atMs < sampleIntervalMs) return;
    this.#samples.push({ atMs: nowMs, decidedThrough });
    if (this.#samples.length > samplesMax) this.#samples.shift();
  }

  /**
   * Whether a replica is at most `lagMsMax` behind. For example, a replica that reports its
   * progress at 2,000 ms must have every slot that was decided by 1,500 ms.
   */
  isCaughtUp(reportedThrough: Slot, reportedAtMs: number, decidedThrough: Slot): boolean {
    if (reportedThrough >= decidedThrough) return true;
    const baseline = this.#samples.findLast((sample) => sample.atMs <= reportedAtMs - lagMsMax);
    return baseline !== undefined && reportedThrough >= baseline.decidedThrough;
  }
}
