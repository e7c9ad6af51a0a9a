/** Limits on client sessions. They affect execution, so they are constants and not options. */
export const sessionLimits = {
  /** The maximum number of open sessions per group. Opening another is refused. */
  sessionsMax: 16_384,
  /** How far a command's sequence number may exceed that of the last acknowledged result. */
  sessionWindowMax: 4_096,
  /**
   * The most bytes of results cached per session. A session that exceeds it loses all its results.
   */
  sessionResultBytesMax: 4 * 1024 * 1024,
  /**
   * The most bytes of results cached in total. Above it, the results of the least recently used
   * sessions are dropped.
   */
  resultBytesMax: 256 * 1024 * 1024,
  /** The bytes charged for each retained result in addition to its length. */
  resultOverheadBytes: 64,
  /** The bounds on a session's TTL. The TTL elapses only while a leader is able to propose. */
  sessionTtlMsMin: 1_000,
  sessionTtlMsMax: 86_400_000,
} as const;
