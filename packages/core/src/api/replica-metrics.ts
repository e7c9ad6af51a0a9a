/** The measurements that a replica collects. */

/** Summary of integer samples, accurate to three significant digits. All 0 without samples. */
export interface Distribution {
  readonly count: number;
  readonly min: number;
  readonly mean: number;
  readonly p50: number;
  readonly p90: number;
  readonly p99: number;
  readonly p999: number;
  readonly max: number;
}

/**
 * Measurements since the start or the last reset, as a JSON-serializable object. Fields ending in
 * `Us` are in microseconds, from 1 to 3,600,000,000; shorter durations count as 1.
 */
export interface ReplicaMetrics {
  /** The length of the measurement period. */
  readonly elapsedMs: number;
  /** The same counters as in the status. A reset does not clear them. */
  readonly counters: Readonly<Record<string, number>>;
  /** Latency from `propose` to the result on this replica, sampled for one command in 64. */
  readonly commandUs: Distribution;
  /** On the leader: latency from proposing a slot until it and all earlier slots are decided. */
  readonly decideUs: Distribution;
  /** Latency from a log append until it is durable. One append may hold many records. */
  readonly appendUs: Distribution;
  /**
   * The duration and size of each read from the log: for the replay at startup, for a peer that is
   * catching up, or for a state machine that has fallen behind.
   */
  readonly logReadUs: Distribution;
  readonly logReadBytes: Distribution;
  /** Time the state machine takes to execute one slot. Excludes log replay at startup. */
  readonly executeUs: Distribution;
  /** The duration of a turn (one pass of the protocol's loop), sampled at each timer tick. */
  readonly turnUs: Distribution;
  /** How late each of those turns began: event loop delay, plus about 1 ms of timer inaccuracy. */
  readonly turnDelayUs: Distribution;
  /** Commands and bytes per executed batch. Excludes batches without commands. */
  readonly batchCommands: Distribution;
  readonly batchBytes: Distribution;
}

/** All samples of one measurement since the replica started. A reset does not clear them. */
export interface HistogramTotals {
  readonly count: number;
  readonly sum: number;
  /**
   * The buckets that have samples, in ascending order. The counts are not cumulative. Upper bounds
   * are inclusive, and there are four per power of two: …, 8, 10, 12, 14, 16, 20, 24, …
   */
  readonly buckets: readonly (readonly [upperBound: number, count: number])[];
}

/** The measurements of `ReplicaMetrics`, with the same names and units, as bucket counts. */
export type ReplicaHistograms = Readonly<
  Record<Exclude<keyof ReplicaMetrics, 'counters' | 'elapsedMs'>, HistogramTotals>
>;
