/**
 * Compares the log's free space with the reserve that elections need for their writes. A leader
 * stops accepting commands before followers stop voting, so slots in flight can still be decided.
 */
import { ensures } from '@rsl/contracts';

export class DiskSpaceMonitor {
  readonly #reserveBytes: number;
  /** Free space is below the reserve: a leader accepts no commands. */
  isLow = false;
  /** Free space is below half the reserve: a follower accepts no values. */
  isExhausted = false;

  constructor(reserveBytes: number) {
    this.#reserveBytes = reserveBytes;
  }

  /** Returns true if `isLow` changed. To avoid flapping, a flag clears at 125% of its threshold. */
  update(bytesFree: number): boolean {
    const wasLow = this.isLow;
    const reserve = this.#reserveBytes;
    this.isLow = bytesFree < (wasLow ? 1.25 * reserve : reserve);
    this.isExhausted = bytesFree < (this.isExhausted ? 0.625 * reserve : 0.5 * reserve);
    ensures(() => this.isLow || !this.isExhausted, 'disk-1 commands are refused first (S5)');
    return this.isLow !== wasLow;
  }
}
