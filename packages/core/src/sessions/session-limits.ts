/** Limits on client sessions. They are constants because they must match on all replicas. */
export const sessionLimits = {
  /** The maximum number of open sessions per group. Opening another is refused. */
  sessionsMax: 16_384,
  /** The maximum number of commands per session whose results the client has not acknowledged. */
  sessionWindowMax: 4_096,
  /** The limit on one session's cached results. If it is exceeded, all of them are dropped. */
  sessionResultBytesMax: 4 * 1024 * 1024,
  /**
   * The limit on the cached results of all sessions. If it is exceeded, the results of the least
   * recently used sessions are dropped.
   */
  totalResultBytesMax: 256 * 1024 * 1024,
  /** For these limits, a cached result counts as its length plus this many bytes. */
  resultOverheadBytes: 64,
  /**
   * The bounds on a session's TTL: how long it may go unused before it expires. Time counts only
   * while a leader is able to propose.
   */
  sessionTtlMsMin: 1_000,
  sessionTtlMsMax: 86_400_000,
  /**
   * The limits on a remote client's multicall: one command that holds many calls. They are low,
   * because a replica validates a multicall without a pause.
   */
  multicallCallsMax: 256,
  multicallBytesMax: 8 * 1024,
} as const;
