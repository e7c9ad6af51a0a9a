/** A latency histogram from 1 µs to 60 s, with three significant digits. */
import * as hdr from 'hdr-histogram-js';

/** Latencies below this are first counted in a plain array, which is cheaper than the histogram. */
const arrayLimitUs = 65_536;
const latencyUsMax = 60_000_000;
const bitBucketSize = 32;
const useWebAssembly = false;

export class LatencyHistogram {
  readonly #counts = new Uint32Array(arrayLimitUs);
  readonly #histogram = hdr.build({
    bitBucketSize,
    lowestDiscernibleValue: 1,
    highestTrackableValue: latencyUsMax,
    numberOfSignificantValueDigits: 3,
    useWebAssembly,
  });

  record(ms: number, count = 1): void {
    const us = Math.min(latencyUsMax, Math.max(1, Math.round(1_000 * ms)));
    if (us < arrayLimitUs) this.#counts[us] = (this.#counts[us] ?? 0) + count;
    else this.#histogram.recordValueWithCount(us, count);
  }

  /** The HDR histogram, after the counts in the array have been moved into it. */
  get #flushedHistogram(): hdr.Histogram {
    for (const [us, count] of this.#counts.entries()) {
      if (count > 0) this.#histogram.recordValueWithCount(us, count);
    }
    this.#counts.fill(0);
    return this.#histogram;
  }

  get count(): number {
    return this.#flushedHistogram.totalCount;
  }

  percentileUs(percent: number): number {
    // Cap the result at the true maximum, because the histogram rounds up.
    return Math.min(this.#flushedHistogram.getValueAtPercentile(percent), this.maxUs);
  }

  get meanUs(): number {
    return this.#flushedHistogram.mean;
  }

  get maxUs(): number {
    return this.#flushedHistogram.maxValue;
  }

  /** A serialized form that another process can pass to `merge`. */
  get encoded(): string {
    return hdr.encodeIntoCompressedBase64(this.#flushedHistogram);
  }

  static merge(histograms: readonly string[]): LatencyHistogram {
    const merged = new LatencyHistogram();
    for (const encoded of histograms) {
      merged.#histogram.add(hdr.decodeFromCompressedBase64(encoded, bitBucketSize, useWebAssembly));
    }
    return merged;
  }
}
