import type { Slot } from '@rsl/core/protocol';

interface Sample {
  readonly atMs: number;
  readonly through: Slot;
}

const sampleMs = 50;
/** Whoever has what was decided this long ago is caught up. */
export const lagMsMax = 500;
const samplesMax = 4 * (lagMsMax / sampleMs);

/** When a leader had decided how much: the lag of others in time, which no load can change. */
export class LagTracker {
  #samples: Sample[] = [];

  record(through: Slot, nowMs: number): void {
    const last = this.#samples.at(-1);
    if (last !== undefined && nowMs - last.atMs < sampleMs) return;
    this.#samples.push({ atMs: nowMs, through });
    if (this.#samples.length > samplesMax) this.#samples.shift();
  }

  /** Whoever had `through` at that time had everything that was decided shortly before. */
  isCaughtUp(through: Slot, atMs: number, decidedThrough: Slot): boolean {
    if (through >= decidedThrough) return true;
    const then = this.#samples.findLast((sample) => sample.atMs <= atMs - lagMsMax);
    return then !== undefined && through >= then.through;
  }
}
