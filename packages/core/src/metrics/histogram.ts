/**
 * An HDR-style histogram of integers, accurate to three significant figures. Buckets are allocated
 * in pages on first use, so that a process with many idle groups needs little memory.
 */
import type { Distribution, HistogramTotals } from '../api/replica-metrics.ts';

/** One hour in microseconds. Larger values are clamped. */
const valueMax = 3_600_000_000;
/**
 * Each power of two has up to 2^10 buckets. For example, buckets from 4,096 to 8,191 are 4 wide.
 */
const bucketBits = 10;
/** `totals()` uses only 4 buckets per power of two, since totals are read and copied often. */
const coarseBucketBits = 2;
/** A page holds 2^7 buckets. */
const pageBits = 7;

export class Histogram {
  #pages: (Uint32Array | undefined)[] = [];
  #count = 0;
  #sum = 0;
  #min = Infinity;
  #max = 0;
  /** The bucket counts and the sum that `totals()` reports. `reset` does not clear them. */
  readonly #totalCounts: number[] = [];
  #totalSum = 0;

  /** Records `value`, rounded to an integer. Values below 1 are recorded as 1. */
  record(value: number): void {
    const clamped = Math.min(valueMax, Math.max(1, Math.round(value)));
    const bucket = bucketOf(clamped, bucketBits);
    const page = this.#pages[bucket >>> pageBits] ?? this.#allocatePage(bucket >>> pageBits);
    const offset = bucket & (page.length - 1);
    page[offset] = (page[offset] as number) + 1;
    this.#count += 1;
    this.#sum += clamped;
    if (clamped < this.#min) this.#min = clamped;
    if (clamped > this.#max) this.#max = clamped;
    this.#addToTotals(clamped);
  }

  #addToTotals(value: number): void {
    const counts = this.#totalCounts;
    // Subtract 1 so that the inclusive upper bounds are round numbers, such as 16 rather than 15.
    const bucket = bucketOf(value - 1, coarseBucketBits);
    while (counts.length <= bucket) counts.push(0);
    counts[bucket] = (counts[bucket] as number) + 1;
    this.#totalSum += value;
  }

  totals(): HistogramTotals {
    const buckets: [number, number][] = [];
    let count = 0;
    this.#totalCounts.forEach((inBucket, bucket) => {
      if (inBucket > 0) buckets.push([upperBoundOf(bucket, coarseBucketBits) + 1, inBucket]);
      count += inBucket;
    });
    return { count, sum: this.#totalSum, buckets };
  }

  /** Summarizes the values since the last reset. All fields are zero if nothing was recorded. */
  distribution(): Distribution {
    if (this.#count === 0) return empty;
    const percentile = (percent: number): number => this.#percentile(percent);
    const range = { count: this.#count, min: this.#min, max: this.#max };
    const mean = this.#sum / this.#count;
    return {
      ...range,
      mean,
      p50: percentile(50),
      p90: percentile(90),
      p99: percentile(99),
      p999: percentile(99.9),
    };
  }

  reset(): void {
    this.#pages = [];
    this.#count = 0;
    this.#sum = 0;
    this.#min = Infinity;
    this.#max = 0;
  }

  #allocatePage(index: number): Uint32Array {
    // Avoid a sparse array, which V8 handles slowly.
    while (this.#pages.length <= index) this.#pages.push(undefined);
    const page = new Uint32Array(1 << pageBits);
    this.#pages[index] = page;
    return page;
  }

  /** Returns the upper bound of the bucket that holds the percentile, but at most `#max`. */
  #percentile(percent: number): number {
    let remaining = Math.max(1, Math.floor((percent / 100) * this.#count + 0.5));
    // The inner loop uses an index, because an iterator would allocate for every bucket.
    for (const [index, page] of this.#pages.entries()) {
      if (page === undefined) continue;
      for (let offset = 0; offset < page.length; offset += 1) {
        remaining -= page[offset] as number;
        if (remaining <= 0)
          return Math.min(this.#max, upperBoundOf((index << pageBits) + offset, bucketBits));
      }
    }
    return this.#max;
  }
}

/**
 * Returns the bucket index for `value`. Values below 2^(bits + 1) get one bucket each. Above that,
 * the bucket width doubles at each power of two.
 */
function bucketOf(value: number, bits: number): number {
  const shift = Math.max(0, 31 - bits - Math.clz32(value));
  return (shift << bits) + (value >>> shift);
}

function upperBoundOf(bucket: number, bits: number): number {
  const shift = Math.max(0, (bucket >>> bits) - 1);
  return (bucket - (shift << bits) + 1) * 2 ** shift - 1;
}

const empty: Distribution = { count: 0, min: 0, mean: 0, p50: 0, p90: 0, p99: 0, p999: 0, max: 0 };
