/**
 * Compares the log's free space with a reserve for the writes of an election. As space runs out,
 * the leader rejects commands before followers reject values, so slots in flight can be decided.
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

  /** Returns true if `isLow` changed. To avoid flapping, flags clear at 125% of their threshold. */
  update(bytesFree: number): boolean {
    const wasLow = this.isLow;
    const reserve = this.#reserveBytes;
    this.isLow = bytesFree < (wasLow ? 1.25 * reserve : reserve);
    this.isExhausted = bytesFree < (this.isExhausted ? 0.625 * reserve : 0.5 * reserve);
    ensures(() => this.isLow || !this.isExhausted, 'disk-1 commands are refused first (S5)');
    return this.isLow !== wasLow;
  }
}
