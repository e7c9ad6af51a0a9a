/** Caches the latest dispatched values, so that slightly lagging followers cost no log read. */
import { ensures, requires } from '@rsl/contracts';
import type { Slot } from '../slot.ts';
import type { Value } from '../value.ts';

export class ValueCache {
  readonly #values = new Map<Slot, Value>();
  readonly #bytesMax: number;
  #bytes = 0;
  #first: Slot;
  #next: Slot;

  constructor(next: Slot, bytesMax: number) {
    this.#first = next;
    this.#next = next;
    this.#bytesMax = bytesMax;
  }

  get bytes(): number {
    return this.#bytes;
  }

  /** The oldest cached slot, or the next slot to be added if the cache is empty. */
  get firstSlot(): Slot {
    return this.#first;
  }

  at(slot: Slot): Value | undefined {
    return this.#values.get(slot);
  }

  add(slot: Slot, value: Value): void {
    requires(() => slot === this.#next, 'cache-1 slots are consecutive');
    this.#values.set(slot, value);
    this.#bytes += value.bytes.length;
    this.#next = slot + 1;
    this.#evict();
    ensures(
      () => this.#bytes <= this.#bytesMax || this.#first === slot,
      'cache-2 only a single large value may exceed the byte limit',
    );
    ensures(() => this.#values.size === this.#next - this.#first, 'cache-3 there are no gaps');
  }

  /** Empties the cache. The next slot to be added is `slot + 1`. */
  skipTo(slot: Slot): void {
    this.#values.clear();
    this.#bytes = 0;
    this.#first = slot + 1;
    this.#next = slot + 1;
  }

  /** Evicts the oldest values down to `bytesMax`, but never the newest value. */
  #evict(): void {
    while (this.#bytes > this.#bytesMax && this.#first < this.#next - 1) {
      const oldest = this.#values.get(this.#first) as Value;
      this.#bytes -= oldest.bytes.length;
      this.#values.delete(this.#first);
      this.#first += 1;
    }
  }
}
