/** Limits on client sessions. They affect what executes, so they are fixed for all replicas. */
export const sessionLimits = {
  /** The maximum number of open sessions per group. Opening another is refused. */
  sessionsMax: 16_384,
  /** How far a sequence number may be ahead of the last one that the client acknowledged. */
  sessionWindowMax: 4_096,
  /** The result bytes retained per session. A session that exceeds this loses all its results. */
  sessionResultBytesMax: 4 * 1024 * 1024,
  /** The result bytes retained in total. The least recently used sessions lose results first. */
  resultBytesMax: 256 * 1024 * 1024,
  /** The bytes charged for each retained result in addition to its length. */
  resultOverheadBytes: 64,
  /** The bounds on a session's TTL. The TTL elapses only while a leader is able to propose. */
  sessionTtlMsMin: 1_000,
  sessionTtlMsMax: 86_400_000,
} as const;
