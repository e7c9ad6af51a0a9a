/**
 * Compares the log's free space with the *reserve*, which is kept free so that elections work. A
 * leader stops accepting commands before followers stop voting, so slots in flight can still be
 * decided. Free space is measured on each tick; in between, each new value's size is deducted.
 *
 * IDs such as (S5) refer to rules in docs/internals/protocol.md.
 */
import { ensures } from '@rsl/contracts';

export class DiskSpaceMonitor {
  readonly #reserveBytes: number;
  #bytesFree = Infinity;
  /** The size of the values accepted but not yet appended, which measurements do not reflect. */
  #unappendedBytes = 0;
  /** Free space is below the reserve: a leader accepts no commands. */
  isLow = false;
  /** Free space is below half the reserve: a follower accepts no values. */
  isExhausted = false;

  constructor(reserveBytes: number) {
    this.#reserveBytes = reserveBytes;
  }

  /** Records a new measurement of the free space. Returns true if `isLow` changed. */
  update(bytesFree: number): boolean {
    return this.#setFree(bytesFree - this.#unappendedBytes);
  }

  /** Deducts values that are about to be appended. Returns true if `isLow` changed. */
  consume(bytes: number): boolean {
    this.#unappendedBytes += bytes;
    return this.#setFree(this.#bytesFree - bytes);
  }

  /** Call after each pass of the event loop, once its records have been appended. */
  onAppended(): void {
    this.#unappendedBytes = 0;
  }

  /** True if writing `bytes` would leave an eighth of the reserve free for Paxos promises. */
  leavesRoomForPromises(bytes: number): boolean {
    return this.#bytesFree - bytes >= this.#reserveBytes / 8;
  }

  /**
   * Updates both flags, and returns true if `isLow` changed. To avoid flapping, a flag clears only
   * at 125% of its threshold.
   */
  #setFree(bytesFree: number): boolean {
    const wasLow = this.isLow;
    const reserve = this.#reserveBytes;
    this.#bytesFree = bytesFree;
    this.isLow = bytesFree < (wasLow ? 1.25 * reserve : reserve);
    const halfReserve = reserve / 2;
    this.isExhausted = bytesFree < (this.isExhausted ? 1.25 * halfReserve : halfReserve);
    ensures(() => this.isLow || !this.isExhausted, 'disk-1: isExhausted implies isLow (S5)');
    return this.isLow !== wasLow;
  }
}
