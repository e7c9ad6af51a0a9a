import * as hdr from 'hdr-histogram-js';

/** Shorter ones are only counted, each microsecond by itself: that costs next to nothing. */
const countedUs = 65_536;

/** Of one kind of event, in microseconds: 1 µs to 60 s, three exact figures. */
export class LatencyHistogram {
  readonly #histogram: hdr.Histogram;
  readonly #counts = new Uint32Array(countedUs);

  constructor(histogram?: hdr.Histogram) {
    this.#histogram =
      histogram ??
      hdr.build({
        bitBucketSize: 32,
        lowestDiscernibleValue: 1,
        highestTrackableValue: 60_000_000,
        numberOfSignificantValueDigits: 3,
        useWebAssembly: false,
      });
  }

  /** So many took that long. */
  record(ms: number, count = 1): void {
    const us = Math.min(60_000_000, Math.max(1, Math.round(1_000 * ms)));
    if (us < countedUs) this.#counts[us] = (this.#counts[us] ?? 0) + count;
    else this.#histogram.recordValueWithCount(us, count);
  }

  /** With what was only counted until now. */
  get #all(): hdr.Histogram {
    for (const [us, count] of this.#counts.entries()) {
      if (count > 0) this.#histogram.recordValueWithCount(us, count);
    }
    this.#counts.fill(0);
    return this.#histogram;
  }

  get count(): number {
    return this.#all.totalCount;
  }

  /** Microseconds that so many percent of all took at most. */
  percentile(percent: number): number {
    // The histogram rounds up.
    return Math.min(this.#all.getValueAtPercentile(percent), this.max);
  }

  get max(): number {
    return this.#all.maxValue;
  }

  /** For another process, which adds it to its own. */
  get encoded(): string {
    return hdr.encodeIntoCompressedBase64(this.#all);
  }

  /** All of them together. */
  static merge(packed: readonly string[]): LatencyHistogram {
    const sum = new LatencyHistogram();
    for (const one of packed) {
      sum.#histogram.add(hdr.decodeFromCompressedBase64(one, 32, false));
    }
    return sum;
  }
}
