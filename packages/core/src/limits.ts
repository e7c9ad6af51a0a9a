/** The limits, timings and warning thresholds of a replica, with their defaults. */

const KiB = 1024;
const MiB = 1024 * KiB;

/** The part of a network frame reserved for headers, as opposed to the Paxos values it carries. */
export const frameOverheadBytes = 64 * KiB;

/** The default limits. Override individual ones with `limits: {…}`. */
export const defaultLimits = {
  /** The size of one encoded command. `propose` rejects larger commands. */
  commandBytesMax: 1 * MiB,
  /** A batch is closed at this size. A large command or forwarded commands may overshoot it. */
  batchBytesMax: 256 * KiB,
  batchCommandsMax: 8_192,
  /** Pipeline depth: slots that the leader has proposed and that are not yet decided. */
  slotsInFlightMax: 64,
  /** Pending commands on this replica. Finished ones count until all older ones have finished. */
  pendingCommandsMax: 262_144,
  pendingBytesMax: 64 * MiB,
  /** Commands forwarded by other replicas that the leader has queued but not yet proposed. */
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
   * Values appended to the log but not yet durable. Above this, the leader stops proposing and a
   * follower stops accepting votes and learned values until its disk catches up.
   */
  logQueueBytesMax: 64 * MiB,
  /**
   * Log space reserved for elections: promises, no-ops and re-proposed values. With less free space
   * than this, the leader rejects commands; with less than half, a follower rejects values.
   */
  logReserveBytes: 16 * MiB,
  /** Recent values cached in memory to serve followers without reading the log. */
  cacheBytesMax: 32 * MiB,
  /** How far a follower votes past its first missing slot. At least twice `slotsInFlightMax`. */
  voteAheadSlotsMax: 256,
  /** Recent slots kept for `Replica.executed`. Each counts as its size plus 256 bytes. */
  streamBytesMax: 16 * MiB,
  /** `Replica.executed` streams that are waiting for the next slot. */
  streamsMax: 1_024,
  /**
   * With `isolation: 'thread'`: the ring buffer that carries decided slots to the state machine.
   * It is allocated at startup and rounded down to a power of two, at least 4 KiB.
   */
  slotRingBytesMax: 16 * MiB,
  /** With `isolation: 'thread'`: commands queued on the worker. Twice this is preallocated. */
  stagedBytesMax: 4 * MiB,
  /** Values in one 1b or catch-up reply. The requester sends another request for the rest. */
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
  /** A follower campaigns after no leader contact for a random 100% to 200% of this time. */
  electionTimeoutMsMin: 300,
  /** A pre-vote that reaches no quorum is retried after a random 100% to 200% of this time. */
  candidateTimeoutMsMin: 200,
  /** A new leader campaigns again if it cannot fetch missing decided slots for this long. */
  learnStallMs: 2_000,
  /**
   * A leader transfers leadership if its log writes stall for this long. If this is less than
   * `learnStallMs`, it also transfers when fetching missing decided slots stalls for this long.
   */
  leaderStallMs: 1_000,
  /** How long to wait for the reply to a request for missing decided slots. */
  learnRetryMs: 200,
  /** How often a replica reports its log position, so peers can detect a restored backup. */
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
  /** From when a timer tick was due until it was handled. Half the default election timeout. */
  turnMs: 150,
} as const;

/** Thresholds for slow-operation warnings: integers from 1 to 2^31 ms. */
export type SlowThresholds = { readonly [K in keyof typeof defaultSlowThresholds]: number };

/** The timings of a replica: integers from 1 to 2^31 ms (`quiesceAfterMs` may also be 0). */
export type Timings = { readonly [K in keyof typeof defaultTimings]: number };
