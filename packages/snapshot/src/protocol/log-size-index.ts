/**
 * Estimates the bytes of values between two slots. Counts only slots executed or replayed since
 * startup. The error is at most one sampling interval, which doubles when there are too many marks.
 */
import { requires } from '@rsl/contracts';
import type { Slot } from '@rsl/core/protocol';

const marksMax = 4_096;

/** The cumulative bytes of values up to and including `slot`. */
interface Mark {
  readonly slot: Slot;
  readonly bytes: number;
}

export class LogSizeIndex {
  #intervalBytes: number;
  #marks: Mark[] = [];
  #bytes = 0;

  constructor(intervalBytes = 1024 * 1024) {
    this.#intervalBytes = intervalBytes;
  }

  /** The slot of the latest mark. */
  get lastSlot(): Slot {
    return this.#marks.at(-1)?.slot ?? 0;
  }

  /** Call in slot order. `bytes` is the amount since the previous call. */
  add(slot: Slot, bytes: number): void {
    const last = this.#marks.at(-1);
    requires(
      () => last === undefined || slot > last.slot,
      'snap-1 bytes are counted in slot order',
    );
    this.#bytes += bytes;
    if (last !== undefined && this.#bytes - last.bytes < this.#intervalBytes) return;
    this.#marks.push({ slot, bytes: this.#bytes });
    if (this.#marks.length <= marksMax) return;
    this.#intervalBytes *= 2;
    this.#marks = this.#marks.filter((_, i) => i % 2 === 0);
  }

  /** The first slot from which at most `bytesMax` lie up to `through`, or 0 if everything fits. */
  firstWithin(bytesMax: number, through: Slot): Slot {
    const end = this.#marks.find(({ slot }) => slot >= through)?.bytes ?? this.#bytes;
    if (end <= bytesMax) return 0;
    const before = this.#marks.find(({ bytes }) => end - bytes <= bytesMax);
    return Math.min(before?.slot ?? through, through) + 1;
  }

  truncateBefore(before: Slot): void {
    const last = this.#marks.findLastIndex(({ slot }) => slot < before);
    if (last > 0) this.#marks = this.#marks.slice(last);
  }
}
