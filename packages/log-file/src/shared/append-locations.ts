/** Lists, in order, where one replica's appends are stored in a log that many replicas share. */

const capacityMin = 8;

export interface LogLocation {
  readonly segment: number; // The sequence number of the segment file.
  readonly offset: number;
}

export const isBefore = (a: LogLocation, b: LogLocation): boolean =>
  a.segment < b.segment || (a.segment === b.segment && a.offset < b.offset);

export class AppendLocations {
  /** Two words per location: segment, offset. */
  #words = new Uint32Array(2 * capacityMin);
  #count = 0;

  /** Adds a location, unless it repeats the last one. All records of an append share a location. */
  push(segment: number, offset: number): void {
    const end = 2 * this.#count;
    if (this.#words[end - 2] === segment && this.#words[end - 1] === offset) return;
    if (end === this.#words.length) {
      const larger = new Uint32Array(2 * end);
      larger.set(this.#words);
      this.#words = larger;
    }
    this.#words[end] = segment;
    this.#words[end + 1] = offset;
    this.#count += 1;
  }

  dropBefore(segment: number): void {
    let dropped = 0;
    while (dropped < this.#count && (this.#words[2 * dropped] as number) < segment) dropped += 1;
    if (dropped === 0) return;
    const remaining = this.#words.slice(2 * dropped, 2 * this.#count);
    this.#words = new Uint32Array(2 * Math.max(capacityMin, this.#count - dropped));
    this.#words.set(remaining);
    this.#count -= dropped;
  }

  toArray(): LogLocation[] {
    return Array.from({ length: this.#count }, (_, i) => ({
      segment: this.#words[2 * i] as number,
      offset: this.#words[2 * i + 1] as number,
    }));
  }
}
