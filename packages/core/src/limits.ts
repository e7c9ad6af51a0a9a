/** The limits, timings and warning thresholds of a replica, with their defaults. */

const KiB = 1024;
const MiB = 1024 * KiB;

/** The part of a frame that is reserved for everything other than its values. */
export const frameOverheadBytes = 64 * KiB;

/** The default limits. Override individual ones with `limits: {…}`. */
export const defaultLimits = {
  /** The size of one encoded command. `propose` rejects larger commands. */
  commandBytesMax: 1 * MiB,
  /** A batch is sealed at this size. One large command or forwarded segment may overshoot it. */
  batchBytesMax: 256 * KiB,
  batchCommandsMax: 8_192,
  /** Pipeline depth: slots that the leader has proposed and that are not yet decided. */
  slotsInFlightMax: 64,
  /** Commands proposed on this replica, counted from the oldest pending one to the newest. */
  pendingCommandsMax: 262_144,
  pendingBytesMax: 64 * MiB,
  /** Commands forwarded by other replicas that the leader has queued but not yet proposed. */
  forwardedBytesMax: 64 * MiB,
  /** Reads pending on this replica. */
  pendingReadsMax: 65_536,
  /** The size of one frame on the wire. */
  frameBytesMax: 8 * MiB,
  /** The send queue for one peer and lane. */
  sendQueueBytesMax: 16 * MiB,
  /** Frames of forwarded commands that the leader has not yet acknowledged. */
  forwardsInFlightMax: 64,
  /**
   * Values appended to the log but not yet durable. Above this, the leader stops proposing and a
   * follower stops accepting votes and learned values until its disk catches up.
   */
  logQueueBytesMax: 64 * MiB,
  /**
   * Log space reserved for promises, no-ops and adopted values. With less free space the leader
   * rejects commands; with less than half of it a follower rejects values.
   */
  logReserveBytes: 16 * MiB,
  /** Recent values cached in memory to serve followers without reading the log. */
  cacheBytesMax: 32 * MiB,
  /** How far a follower votes past its first missing slot. At least twice `slotsInFlightMax`. */
  voteAheadSlotsMax: 256,
  /** Executed slots retained for `Replica.executed`. Each counts as its value plus 256 bytes. */
  streamBytesMax: 16 * MiB,
  /** `Replica.executed` streams that are waiting for the next slot. */
  streamsMax: 1_024,
  /**
   * With `isolation: 'thread'`: decided slots in flight to the state machine. Allocated at startup
   * and rounded down to a power of two, at least 4 KiB.
   */
  slotRingBytesMax: 16 * MiB,
  /** With `isolation: 'thread'`: commands queued in the engine. Twice this is preallocated. */
  stagedBytesMax: 4 * MiB,
  /** Values in one 1b or learn-reply. The requester sends another request for the rest. */
  replyValueBytesMax: 1 * MiB,
  /** Members of one configuration. */
  membersMax: 31,
} as const;

/** The limits of a replica: integers from 1 to 2^31. */
export type Limits = { readonly [K in keyof typeof defaultLimits]: number };

/** The default timings, in milliseconds of a monotonic clock. */
export const defaultTimings = {
  /** How often a replica checks its timers. */
  tickMs: 10,
  heartbeatMs: 50,
  /** A follower campaigns after a random time between this and twice this without a leader. */
  electionTimeoutMsMin: 300,
  /** A pre-candidate without a quorum retries after a random time between this and twice this. */
  candidateTimeoutMsMin: 200,
  /** A leader that cannot learn the slots below its first slot for this long campaigns again. */
  learnStallMs: 2_000,
  /**
   * A leader transfers leadership if its log stalls for this long. If this is less than
   * `learnStallMs`, it also does so after this long without progress in learning missing slots.
   */
  leaderStallMs: 1_000,
  /** How long to wait for the reply to a learn-request. */
  learnRetryMs: 200,
  /** How often a replica sends its store version, if changed, so peers can detect a rollback. */
  storeVersionIntervalMs: 500,
  /** How often a replica without a configuration asks its peers for one. */
  discoveryIntervalMs: 500,
  /**
   * A group that is idle for this long suspends heartbeats and ticks until there is work; 0 turns
   * this off. Must be at least `electionTimeoutMsMin` and the same on every member.
   */
  quiesceAfterMs: 0,
} as const;

/** The default durations, in milliseconds, above which an operation is logged as slow. */
export const defaultSlowThresholds = {
  /** Executing one slot, which delays votes and heartbeats. Defaults to one heartbeat interval. */
  executeMs: 50,
  /** From a log append until it is durable. Defaults to half the default `leaderStallMs`. */
  appendMs: 500,
  /** From when a turn was due until it ended. Defaults to half the default election timeout. */
  turnMs: 150,
} as const;

/** Thresholds for slow-operation warnings: integers from 1 to 2^31 ms. */
export type SlowThresholds = { readonly [K in keyof typeof defaultSlowThresholds]: number };

/** The timings of a replica: integers from 1 to 2^31 ms (`quiesceAfterMs` may also be 0). */
export type Timings = { readonly [K in keyof typeof defaultTimings]: number };
