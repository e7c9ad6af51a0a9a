/** The pluggable interface for time and scheduling. */

/** A replica's clocks and timers. Tests use a simulated implementation. */
export interface Clock {
  /** Monotonic time in fractional milliseconds, from an arbitrary origin. Used for timeouts. */
  nowMs(): number;
  /** Unix time in milliseconds, which may jump in either direction. Used to timestamp batches. */
  wallMs(): number;
  /** Calls `tick` about every `periodMs` until the returned function is called. */
  everyMs(periodMs: number, tick: () => void): () => void;
  /** Calls `run` once, after the events that are already queued (`setImmediate` in Node). */
  defer(run: () => void): void;
}
