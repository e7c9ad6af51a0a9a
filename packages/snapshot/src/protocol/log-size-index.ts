/**
 * Estimates the size of the log between two slots. It adds up the sizes of the values executed or
 * replayed since startup, and samples that total every `intervalBytes`. The estimate is off by at
 * most one interval. The interval doubles whenever there are too many samples.
 */
import { requires } from '@rsl/contracts';
import type { Slot } from '@rsl/core';

const samplesMax = 4_096;

/** The cumulative bytes of values up to and including `slot`. */
interface Sample {
  readonly slot: Slot;
  readonly bytes: number;
}

export class LogSizeIndex {
  #intervalBytes: number;
  #samples: Sample[] = [];
  #totalBytes = 0;

  constructor(intervalBytes = 1024 * 1024) {
    this.#intervalBytes = intervalBytes;
  }

  get lastSampledSlot(): Slot {
    return this.#samples.at(-1)?.slot ?? 0;
  }

  /** Adds `bytes`, the size of the values executed since the previous call. Call in slot order. */
  add(slot: Slot, bytes: number): void {
    const last = this.#samples.at(-1);
    requires(
      () => last === undefined || slot > last.slot,
      'snap-1: bytes are counted in slot order',
    );
    this.#totalBytes += bytes;
    if (last !== undefined && this.#totalBytes - last.bytes < this.#intervalBytes) return;
    this.#samples.push({ slot, bytes: this.#totalBytes });
    if (this.#samples.length <= samplesMax) return;
    this.#intervalBytes *= 2;
    this.#samples = this.#samples.filter((_, i) => i % 2 === 0);
  }

  /**
   * Estimates the lowest slot S such that the slots from S to `through` fit in `bytesMax`. Returns
   * 0 if all slots up to `through` fit.
   */
  firstSlotWithinBytes(bytesMax: number, through: Slot): Slot {
    const endBytes = this.#samples.find(({ slot }) => slot >= through)?.bytes ?? this.#totalBytes;
    if (endBytes <= bytesMax) return 0;
    const startSample = this.#samples.find(({ bytes }) => endBytes - bytes <= bytesMax);
    return Math.min(startSample?.slot ?? through, through) + 1;
  }

  /** The size of the values after `slot`, overestimated by at most one interval. */
  bytesAfter(slot: Slot): number {
    return this.#totalBytes - (this.#samples.findLast((other) => other.slot <= slot)?.bytes ?? 0);
  }

  /** Drops the samples below slot `before`, but keeps the newest of them for `bytesAfter`. */
  truncateBefore(before: Slot): void {
    const lastIndex = this.#samples.findLastIndex(({ slot }) => slot < before);
    if (lastIndex > 0) this.#samples = this.#samples.slice(lastIndex);
  }
}
