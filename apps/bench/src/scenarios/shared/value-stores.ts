/** Two ways to hold many values of one length. What is saved of them is the same. */
import { SnapshotMap } from '@rsl/snapshot';

/** Writes one value, as it was when it was frozen. */
export type ValueWriter = (into: Buffer, at: number) => void;

export interface ValueStore {
  readonly size: number;
  /** The value begins with these bytes from now on; of a new one, the rest is zeros. */
  patch(key: number, bytes: Buffer): void;
  /** To be walked once; each value is put before the next one is asked for. */
  freeze(): Iterable<[key: number, put: ValueWriter]>;
}

/**
 * Strings of one byte a character: the simple way. A GiB of them that change keeps V8's collector
 * busy for longer than any save, whether there is one or not.
 */
class Strings implements ValueStore {
  readonly #map = new SnapshotMap<number, string>();
  readonly #patched: Buffer;

  constructor(valueBytes: number) {
    this.#patched = Buffer.alloc(valueBytes);
  }

  get size(): number {
    return this.#map.size;
  }

  patch(key: number, bytes: Buffer): void {
    const value = bytes.length === this.#patched.length ? bytes : this.#withRest(key, bytes);
    this.#map.set(key, value.toString('latin1'));
  }

  freeze(): Iterable<[number, ValueWriter]> {
    return this.#walk(this.#map.freeze());
  }

  *#walk(frozen: Iterable<[number, string]>): Generator<[number, ValueWriter]> {
    for (const [key, value] of frozen) yield [key, (into, at) => into.write(value, at, 'latin1')];
  }

  #withRest(key: number, bytes: Buffer): Buffer {
    const before = this.#map.get(key);
    if (before === undefined) this.#patched.fill(0);
    else this.#patched.write(before, 'latin1');
    this.#patched.set(bytes);
    return this.#patched;
  }
}

const placesPerPage = 65_536;

/**
 * A few large buffers, which V8 never looks into; the map says at which place a value is. One that
 * a view may still want moves to another place before it changes (copy on write).
 */
class Pages implements ValueStore {
  readonly #valueBytes: number;
  readonly #map = new SnapshotMap<number, number>();
  readonly #pages: Buffer[] = [];
  #places = 0;
  #free: number[] = [];
  #views = 0;
  /** By page, 1 for places that were taken since the last view began: none has them. */
  readonly #unseen: Uint8Array[] = [];
  /** Places that only views have. */
  readonly #left: number[] = [];

  constructor(valueBytes: number) {
    this.#valueBytes = valueBytes;
  }

  get size(): number {
    return this.#map.size;
  }

  patch(key: number, bytes: Buffer): void {
    const before = this.#map.get(key);
    const stays = before !== undefined && (this.#views === 0 || this.#isUnseen(before));
    const place = stays ? before : this.#move(key, before);
    this.#pageOf(place).set(bytes, this.#startOf(place));
  }

  freeze(): Iterable<[number, ValueWriter]> {
    this.#views += 1;
    for (const page of this.#unseen) page.fill(0);
    return this.#walk(this.#map.freeze());
  }

  *#walk(frozen: Iterable<[number, number]>): Generator<[number, ValueWriter]> {
    try {
      for (const [key, place] of frozen) yield [key, (into, at) => this.#copy(place, into, at)];
    } finally {
      this.#views -= 1;
      if (this.#views === 0) this.#free = this.#free.concat(this.#left.splice(0));
    }
  }

  #move(key: number, before: number | undefined): number {
    // A new value gets a place that nothing was ever in: zeros.
    const place = (before === undefined ? undefined : this.#free.pop()) ?? this.#newPlace();
    if (before !== undefined) {
      this.#copy(before, this.#pageOf(place), this.#startOf(place));
      this.#left.push(before);
    }
    this.#unseenOf(place)[place % placesPerPage] = 1;
    this.#map.set(key, place);
    return place;
  }

  #newPlace(): number {
    const isFull = this.#places % placesPerPage === 0;
    if (isFull) {
      this.#pages.push(Buffer.alloc(placesPerPage * this.#valueBytes));
      this.#unseen.push(new Uint8Array(placesPerPage));
    }
    this.#places += 1;
    return this.#places - 1;
  }

  #copy(place: number, into: Buffer, at: number): void {
    const start = this.#startOf(place);
    this.#pageOf(place).copy(into, at, start, start + this.#valueBytes);
  }

  #isUnseen(place: number): boolean {
    return this.#unseenOf(place)[place % placesPerPage] === 1;
  }

  #unseenOf(place: number): Uint8Array {
    return this.#unseen[Math.floor(place / placesPerPage)] as Uint8Array;
  }

  #pageOf(place: number): Buffer {
    return this.#pages[Math.floor(place / placesPerPage)] as Buffer;
  }

  #startOf(place: number): number {
    return (place % placesPerPage) * this.#valueBytes;
  }
}

export const valueStores = { pages: Pages, strings: Strings } as const;
export type ValueStoreKind = keyof typeof valueStores;
