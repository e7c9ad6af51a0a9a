/** The limits, timings and warning thresholds of a replica, with their defaults. */

const KiB = 1024;
const MiB = 1024 * KiB;

/** The part of a network frame reserved for headers, as opposed to the Paxos values it carries. */
export const frameOverheadBytes = 64 * KiB;

/** The default limits. Override individual ones with `limits: {…}`. */
export const defaultLimits = {
  /** The size of one encoded command. `propose` rejects larger commands. */
  commandBytesMax: 1 * MiB,
  /** The target size of a batch. A large command or forwarded commands can make a batch larger. */
  batchBytesMax: 256 * KiB,
  batchCommandsMax: 8_192,
  /** Pipeline depth: slots that the leader has proposed and that are not yet decided. */
  slotsInFlightMax: 64,
  /** Commands pending on this replica. A command counts until it and all older ones finish. */
  pendingCommandsMax: 262_144,
  pendingBytesMax: 64 * MiB,
  /** The bytes of commands that other replicas forwarded and the leader has not yet proposed. */
  forwardedBytesMax: 64 * MiB,
  /** Reads pending on this replica. */
  pendingReadsMax: 65_536,
  /** The size of one frame on the wire. */
  frameBytesMax: 8 * MiB,
  /** The size of each send queue. There are two per peer: one for votes, one for bulk data. */
  sendQueueBytesMax: 16 * MiB,
  /** Frames of forwarded commands that the leader has not yet acknowledged. */
  forwardsInFlightMax: 64,
  /**
   * Bytes appended to the log but not yet durable. Above this limit, a leader stops proposing and a
   * follower stops voting and storing learned values until its disk catches up.
   */
  logQueueBytesMax: 64 * MiB,
  /**
   * Disk space reserved for elections: promises, no-ops and re-proposed values. A leader rejects
   * commands if less than this is free, and a follower rejects values if less than half is free.
   */
  logReserveBytes: 16 * MiB,
  /** Recent values cached in memory to serve followers without reading the log. */
  cacheBytesMax: 32 * MiB,
  /** How far past its first missing slot a follower may vote. At least twice `slotsInFlightMax`. */
  voteAheadSlotsMax: 256,
  /** Recent slots retained for `Replica.executed` streams. Each counts as its size + 256 bytes. */
  streamBytesMax: 16 * MiB,
  /** The number of `Replica.executed` streams that may wait for the next slot at once. */
  streamsMax: 1_024,
  /**
   * With `isolation: 'thread'`: the ring buffer that carries decided slots to the state machine.
   * It is allocated at startup. Its size is rounded down to a power of two, and is at least 4 KiB.
   */
  slotRingBytesMax: 16 * MiB,
  /** With `isolation: 'thread'`: commands queued on the worker, whose buffer is twice this size. */
  stagedBytesMax: 4 * MiB,
  /** The size of the values in one 1b or catch-up reply. Further values need another request. */
  replyValueBytesMax: 1 * MiB,
  /** Members of one configuration. */
  membersMax: 31,
} as const;

/** The limits of a replica: integers from 1 to 2^31. */
export type Limits = { readonly [K in keyof typeof defaultLimits]: number };

/** The size of the largest command, batch or reply that a replica with these limits handles. */
export const payloadBytesMaxOf = (limits: Limits): number =>
  Math.max(limits.commandBytesMax, limits.batchBytesMax, limits.replyValueBytesMax);

/** The default timings, in milliseconds of a monotonic clock. */
export const defaultTimings = {
  /** How often a replica checks its timers. */
  tickMs: 10,
  heartbeatMs: 50,
  /** A follower campaigns after a random 100% to 200% of this time without leader contact. */
  electionTimeoutMsMin: 300,
  /** A pre-vote that reaches no quorum is retried after a random 100% to 200% of this time. */
  candidateTimeoutMsMin: 200,
  /** A new leader campaigns again after this long without progress in fetching decided slots. */
  learnStallMs: 2_000,
  /**
   * A leader transfers leadership after this long without progress in writing its log or in
   * fetching decided slots. Keep it below `learnStallMs`, or the leader campaigns again first.
   */
  leaderStallMs: 1_000,
  /** How long to wait for the reply to a request for missing decided slots. */
  learnRetryMs: 200,
  /** How often members compare their checksums, clocks, versions and log positions. */
  statusIntervalMs: 500,
  /** A member's wall clock counts as skewed if it is further than this from a quorum's. */
  clockSkewMsMax: 500,
  /** How often a replica without a configuration asks its peers for one. */
  discoveryIntervalMs: 500,
  /**
   * A group that is idle for this long suspends heartbeats and ticks until there is work; 0 turns
   * this off. Must be at least `electionTimeoutMsMin` and takes effect once all members set it.
   */
  quiesceAfterMs: 0,
} as const;

/** The default durations, in milliseconds, above which an operation is logged as slow. */
export const defaultSlowThresholds = {
  /** The time to execute one slot, during which votes and heartbeats wait. */
  executeMs: 50, // One default heartbeat interval.
  /** The time from a log append until it is durable. */
  appendMs: 500, // Half the default `leaderStallMs`.
  /** The time from when a timer tick is due until the replica has finished handling it. */
  turnMs: 150, // Half the default election timeout.
} as const;

/** Thresholds for slow-operation warnings: integers from 1 to 2^31 ms. */
export type SlowThresholds = { readonly [K in keyof typeof defaultSlowThresholds]: number };

/** The timings of a replica: integers from 1 to 2^31 ms (`quiesceAfterMs` may also be 0). */
export type Timings = { readonly [K in keyof typeof defaultTimings]: number };
