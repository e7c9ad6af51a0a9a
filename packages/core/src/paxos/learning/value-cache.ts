/** Caches the latest decided values, so that serving a slightly lagging peer needs no log read. */
import { ensures, requires } from '@rsl/contracts';
import type { Slot } from '../slot.ts';
import type { Value } from '../value.ts';

/**
 * Each entry has a memory overhead, so the number of values is limited too. For example, a 1 MiB
 * cache holds at most 4,096 values.
 */
const assumedBytesPerValue = 256;
const lowestCountLimit = 1_024;

export class ValueCache {
  readonly #values = new Map<Slot, Value>();
  readonly #bytesMax: number;
  readonly #valuesMax: number;
  #bytes = 0;
  #firstSlot: Slot;
  #nextSlot: Slot;

  constructor(nextSlot: Slot, bytesMax: number) {
    this.#firstSlot = nextSlot;
    this.#nextSlot = nextSlot;
    this.#bytesMax = bytesMax;
    this.#valuesMax = Math.max(lowestCountLimit, bytesMax / assumedBytesPerValue);
  }

  get bytes(): number {
    return this.#bytes;
  }

  /** The oldest cached slot, or the next slot to be added if the cache is empty. */
  get firstSlot(): Slot {
    return this.#firstSlot;
  }

  at(slot: Slot): Value | undefined {
    return this.#values.get(slot);
  }

  add(slot: Slot, value: Value): void {
    requires(() => slot === this.#nextSlot, 'cache-1: slots are consecutive');
    this.#values.set(slot, value);
    this.#bytes += value.bytes.length;
    this.#nextSlot = slot + 1;
    this.#evict();
    ensures(
      () => this.#bytes <= this.#bytesMax || this.#firstSlot === slot,
      'cache-2: only a single large value may exceed the byte limit',
    );
    ensures(
      () => this.#values.size === this.#nextSlot - this.#firstSlot,
      'cache-3: there are no gaps',
    );
  }

  /** Empties the cache. The next slot to be added is `slot + 1`. */
  skipThrough(slot: Slot): void {
    this.#values.clear();
    this.#bytes = 0;
    this.#firstSlot = slot + 1;
    this.#nextSlot = slot + 1;
  }

  get #isOverfull(): boolean {
    return this.#bytes > this.#bytesMax || this.#values.size > this.#valuesMax;
  }

  /** Evicts the oldest values down to the limits, but never the newest value. */
  #evict(): void {
    while (this.#isOverfull && this.#firstSlot < this.#nextSlot - 1) {
      const oldest = this.#values.get(this.#firstSlot) as Value;
      this.#bytes -= oldest.bytes.length;
      this.#values.delete(this.#firstSlot);
      this.#firstSlot += 1;
    }
  }
}
