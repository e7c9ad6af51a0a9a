/** Caches the latest decided values, so that serving a slightly lagging peer needs no log read. */
import { ensures, requires } from '@rsl/contracts';
import type { Slot } from '../slot.ts';
import type { Value } from '../value.ts';
import { SlotQueue } from './slot-queue.ts';

/**
 * Each entry has a memory overhead, so the number of values is limited too. For example, a 1 MiB
 * cache holds at most 4,096 values.
 */
const assumedBytesPerValue = 256;
const lowestCountLimit = 1_024;

export class ValueCache {
  readonly #values: SlotQueue<Value>;
  readonly #bytesMax: number;
  readonly #valuesMax: number;
  #bytes = 0;

  constructor(nextSlot: Slot, bytesMax: number) {
    this.#values = new SlotQueue(nextSlot);
    this.#bytesMax = bytesMax;
    this.#valuesMax = Math.max(lowestCountLimit, bytesMax / assumedBytesPerValue);
  }

  get bytes(): number {
    return this.#bytes;
  }

  /** The oldest cached slot, or the next slot to be added if the cache is empty. */
  get firstSlot(): Slot {
    return this.#values.firstSlot;
  }

  at(slot: Slot): Value | undefined {
    return this.#values.at(slot);
  }

  /** Adds a value, and evicts the oldest values down to the limits, but never the newest value. */
  add(slot: Slot, value: Value): void {
    const values = this.#values;
    requires(() => slot === values.nextSlot, 'cache-1: slots are consecutive');
    values.push(value);
    this.#bytes += value.bytes.length;
    while (this.#isOverfull() && values.size > 1) this.#bytes -= values.shift().bytes.length;
    ensures(
      () => this.#bytes <= this.#bytesMax || values.firstSlot === slot,
      'cache-2: only a single large value may exceed the byte limit',
    );
  }

  /** Empties the cache. The next slot to be added is `slot + 1`. */
  skipThrough(slot: Slot): void {
    this.#values.reset(slot + 1);
    this.#bytes = 0;
  }

  #isOverfull(): boolean {
    return this.#bytes > this.#bytesMax || this.#values.size > this.#valuesMax;
  }
}
