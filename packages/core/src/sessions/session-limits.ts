/** The fixed limits on client sessions. */

/** These affect what is executed, so they must match on all replicas and are not configurable. */
export const sessionLimits = {
  /** The maximum number of open sessions per group. Opening another is refused. */
  sessionsMax: 16_384,
  /** How far a sequence number may be ahead of the last one that the client acknowledged. */
  sessionWindowMax: 4_096,
  /** The result bytes retained per session. Above this, all of its results are evicted. */
  sessionResultBytesMax: 4 * 1024 * 1024,
  /** The result bytes retained in total. Above this, the least recently used are evicted. */
  resultBytesMax: 256 * 1024 * 1024,
  /** The bytes charged for each retained result in addition to its length. */
  resultOverheadBytes: 64,
  /** The bounds on a session's TTL, which counts only time in which a leader could propose. */
  sessionTtlMsMin: 1_000,
  sessionTtlMsMax: 86_400_000,
} as const;
