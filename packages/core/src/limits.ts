/** The limits, timings and warning thresholds of a replica, with their defaults. */

const KiB = 1024;
const MiB = 1024 * KiB;

/** The part of a network frame reserved for headers, as opposed to the Paxos values it carries. */
export const frameOverheadBytes = 64 * KiB;

/** Every replica accepts a command of this size from its peers, however low its own limits are. */
export const alwaysFitsBytes = 31 * KiB;

/** The limits that the `limits` option can set. Each is an integer from 1 to its stated maximum. */
export interface PrimaryLimits {
  /** The size of one encoded command. Larger ones are rejected. Default: 1 MiB, at most 16 MiB. */
  readonly commandBytesMax: number;
  /**
   * The target size of a batch. A batch with a large command can exceed it. Default: 256 KiB, at
   * most 16 MiB.
   */
  readonly batchBytesMax: number;
  /** Pipeline depth: slots that are proposed and not yet decided. Default: 64, at most 4,096. */
  readonly slotsInFlightMax: number;
  /**
   * The number of commands pending on this replica. Callers that hold little of this limit and of
   * `pendingBytesMax` may exceed them by a quarter. Default: 262,144, at most 2^23.
   */
  readonly pendingCommandsMax: number;
  /** The size of the commands pending on this replica. Default: 64 MiB, at most 2 GiB. */
  readonly pendingBytesMax: number;
  /**
   * The size of the cache of recent values, from which followers and a lagging state machine are
   * served without reading the log. Default: 32 MiB, at most 2 GiB.
   */
  readonly cacheBytesMax: number;
  /**
   * The total size of the recent slots retained for `Replica.executed` streams, including 256 bytes
   * of overhead per slot. Default: 16 MiB, at most 2 GiB.
   */
  readonly streamBytesMax: number;
  /** Members of one configuration. Default: 31, at most 255. */
  readonly membersMax: number;
}

/** The limits that are fixed or follow from the primary limits. They cannot be set. */
export interface DerivedLimits {
  /** The number of commands in one batch. */
  readonly batchCommandsMax: number;
  /** Reads pending on this replica. */
  readonly pendingReadsMax: number;
  /** Pending calls of each other kind, such as leadership transfers or waits of streams. */
  readonly pendingCallsMax: number;
  /** A leader stops proposing when its undecided values reach this total size. */
  readonly undecidedBytesMax: number;
  /** How far past its first missing slot a follower may vote. */
  readonly voteAheadSlotsMax: number;
  /** The size of one frame on the wire. */
  readonly frameBytesMax: number;
  /** The size of each send queue. There are two per peer: one for votes, one for bulk data. */
  readonly sendQueueBytesMax: number;
  /** The bytes of commands that other replicas forwarded and the leader has not yet proposed. */
  readonly forwardedBytesMax: number;
  /** How many frames of commands a follower may forward before the leader acknowledges any. */
  readonly forwardsInFlightMax: number;
  /** The size of the values in one 1b or catch-up reply. Further values need another request. */
  readonly replyValueBytesMax: number;
  /**
   * Bytes appended to the log but not yet durable. Above this limit, a leader stops proposing and a
   * follower stops voting and storing learned values until its disk catches up.
   */
  readonly logQueueBytesMax: number;
  /**
   * Disk space reserved for elections: promises, no-ops and re-proposed values. A leader rejects
   * commands if less than this is free, and a follower rejects values if less than half is free.
   */
  readonly logReserveBytes: number;
  /**
   * With `isolation: 'thread'`: the total size of the commands queued on the worker thread. The
   * buffer that carries them is twice this size.
   */
  readonly stagedBytesMax: number;
}

/** All limits of a replica. */
export interface Limits extends PrimaryLimits, DerivedLimits {}

export const defaultPrimaryLimits: PrimaryLimits = {
  commandBytesMax: 1 * MiB,
  batchBytesMax: 256 * KiB,
  slotsInFlightMax: 64,
  pendingCommandsMax: 262_144,
  pendingBytesMax: 64 * MiB,
  cacheBytesMax: 32 * MiB,
  streamBytesMax: 16 * MiB,
  membersMax: 31,
};

/** The highest value of each primary limit. */
export const highestLimits: PrimaryLimits = {
  // A Paxos value is at most the sum of these two limits, and must fit in one log append.
  commandBytesMax: 16 * MiB,
  batchBytesMax: 16 * MiB,
  slotsInFlightMax: 4_096,
  // These limits keep the number of pending calls, cached values and retained slots within the
  // capacity of a `Map` (2^24 entries).
  pendingCommandsMax: 2 ** 23,
  pendingBytesMax: 2 ** 31,
  cacheBytesMax: 2 ** 31,
  streamBytesMax: 2 ** 31,
  membersMax: 255,
};

/** The size of the largest command or batch that a replica with these limits creates. */
export const payloadBytesMaxOf = (limits: PrimaryLimits): number =>
  Math.max(limits.commandBytesMax, limits.batchBytesMax);

/** An allowance for the headers of a batch and its log record, which dominate in tiny slots. */
const slotOverheadBytes = 256;
/**
 * Caps the total size of undecided values to keep failover short. A new leader must collect these
 * values and write them again before it can serve.
 */
const pipelineBytesMax = 16 * MiB;

/** Returns `primary` together with the limits that are derived from it. */
export function deriveLimits(primary: PrimaryLimits): Limits {
  const { slotsInFlightMax } = primary;
  const slotBytes = payloadBytesMaxOf(primary) + slotOverheadBytes;
  const undecidedBytesMax = Math.min(slotsInFlightMax * slotBytes, pipelineBytesMax);
  // The leader's `slotsInFlightMax` may be higher than this replica's. Assume at least the default.
  const leaderPipelineSlots = Math.max(slotsInFlightMax, defaultPrimaryLimits.slotsInFlightMax);
  // A frame can hold the largest value that the highest limits allow: a full batch plus one
  // command. A replica can therefore exchange values with members that have higher limits. It can
  // also send values that it logged before its own limits were lowered.
  const frameBytesMax = 2 * payloadBytesMaxOf(highestLimits) + frameOverheadBytes;
  return {
    ...primary,
    // This must fit in the 16 bits in which a batch stores its number of sub-batches (runs of
    // commands from one replica). In the worst case, each command is a separate sub-batch.
    batchCommandsMax: 8_192,
    pendingReadsMax: 65_536,
    pendingCallsMax: 1_024,
    undecidedBytesMax,
    // Several times the pipeline depth, so that a follower keeps voting while it fetches a missing
    // slot. Otherwise it would miss the new proposals, and would have to fetch those slots too.
    voteAheadSlotsMax: 4 * leaderPipelineSlots,
    frameBytesMax,
    // An empty queue must accept any frame, with the transport's own headers.
    sendQueueBytesMax: frameBytesMax + frameOverheadBytes,
    // Several followers can each have a full pipeline of commands waiting.
    forwardedBytesMax: 4 * undecidedBytesMax,
    // Each frame holds up to one batch, so this many frames let one follower fill the pipeline.
    forwardsInFlightMax: slotsInFlightMax,
    // Large enough for a follower to catch up faster than the group advances, but capped because a
    // large reply delays the frames behind it.
    replyValueBytesMax: Math.min(2 * undecidedBytesMax, 1 * MiB),
    // Always at least `sendQueueBytesMax`, which is the most that a leader has in flight to a
    // follower. A follower with a slow disk can therefore queue all 2a messages instead of dropping
    // some.
    logQueueBytesMax: 4 * pipelineBytesMax,
    // A new leader needs space to write new votes for all undecided values.
    logReserveBytes: Math.max(undecidedBytesMax, 4 * payloadBytesMaxOf(primary), 64 * KiB),
    // Commands queued on the worker cannot be canceled, so queue just enough to keep the pipeline
    // busy.
    stagedBytesMax: Math.ceil(undecidedBytesMax / 4),
  };
}

/** The defaults of all limits. Not valid as the `limits` option, which excludes derived limits. */
export const defaultLimits: Limits = deriveLimits(defaultPrimaryLimits);

/** The defaults of the `timings` option, in milliseconds of a monotonic clock. */
export const defaultPrimaryTimings = {
  /**
   * How often a busy replica checks its timers. An idle replica sleeps until its next deadline. The
   * default is at most half of `heartbeatMs`.
   */
  tickMs: 25,
  heartbeatMs: 50,
  /**
   * A follower campaigns after a random wait of 1 to 2 election timeouts without leader contact.
   * The election timeout is this long, or four times the measured round trip if that is longer.
   */
  electionTimeoutMsMin: 300,
  /**
   * A leader transfers leadership after this long without progress in writing its log or in
   * fetching decided slots. It waits longer if the other members are as slow.
   */
  leaderStallMs: 1_000,
  /**
   * A replica stops with RSL_STORAGE_STALLED if a log write makes no progress for this long. At
   * least 1,000.
   */
  diskStallMsMax: 30_000,
  /** A member's wall clock is skewed if it differs from a quorum's clocks by more than this. */
  clockSkewMsMax: 500,
  /**
   * A group that is idle for this long suspends heartbeats and ticks until there is work; 0 turns
   * this off. Must be at least `electionTimeoutMsMin` and takes effect once all members set it.
   */
  quiesceAfterMs: 0,
} as const;

/** The timings that can be set: integers from 1 to 2^31 ms (`quiesceAfterMs` may also be 0). */
export type PrimaryTimings = { readonly [K in keyof typeof defaultPrimaryTimings]: number };

/** All timings of a replica, including those that are fixed or follow from the primary ones. */
export interface Timings extends PrimaryTimings {
  /** A pre-vote that reaches no quorum is retried after a random wait of 1 to 2 times this long. */
  readonly candidateTimeoutMsMin: number;
  /** A new leader campaigns again after this long without progress in fetching decided slots. */
  readonly learnStallMs: number;
  /** How long to wait for the reply to a request for missing decided slots. */
  readonly learnRetryMs: number;
  /** How often members compare their checksums, clocks, versions and log positions. */
  readonly statusIntervalMs: number;
  /** How often a replica probes its idle log, and sends each peer a full-size packet. */
  readonly probeIntervalMs: number;
  /** How often a replica without a configuration asks its peers for one. */
  readonly discoveryIntervalMs: number;
}

/** Returns `primary` together with the timings that are derived from it. */
export const deriveTimings = (primary: PrimaryTimings): Timings => ({
  ...primary,
  // A slow network needs a longer heartbeat interval, and so also gets longer to reply.
  candidateTimeoutMsMin: 4 * primary.heartbeatMs,
  learnRetryMs: 4 * primary.heartbeatMs,
  // This exceeds `leaderStallMs`, so that a leader that cannot fetch slots transfers leadership
  // instead of campaigning again. It has a minimum, because catching up also depends on the disk.
  learnStallMs: Math.max(2_000, 40 * primary.heartbeatMs, 2 * primary.leaderStallMs),
  statusIntervalMs: 500,
  probeIntervalMs: 2_000,
  discoveryIntervalMs: 500,
});

/** The defaults of all timings. Not valid as the `timings` option, which excludes derived ones. */
export const defaultTimings: Timings = deriveTimings(defaultPrimaryTimings);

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
