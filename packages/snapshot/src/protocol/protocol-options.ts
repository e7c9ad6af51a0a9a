/** The settings of log truncation and snapshot transfer, most of which are internal. */
import { defaultLimits, type Limits } from '@rsl/core';
import { defaultSnapshotsOptions, withDefaults } from '../options.ts';

const MiB = 1024 * 1024;

/** The largest chunk on the wire, whatever size the peer requests. */
export const wireChunkBytesMax = MiB;

/** The maximum number of chunk requests queued per peer, and the upper limit of `windowChunks`. */
export const requestsPerPeerMax = 64;

/** The largest chunk that a replica with these limits requests or sends. */
export const chunkBytesMaxOf = ({ frameBytesMax }: Pick<Limits, 'frameBytesMax'>): number =>
  Math.min(wireChunkBytesMax, Math.floor(frameBytesMax / 2));

/**
 * `stallMs` exceeds `chunkRetryMs`, or a source would be replaced before any retry. `noSourceMs`
 * leaves time to try two sources. `pinMs` exceeds `noSourceMs`, or a pin would expire while a peer
 * is still waiting.
 */
export const defaultProtocolOptions = {
  ...defaultSnapshotsOptions,

  // ---- log retention below the newest snapshot

  /** The log stays replayable from this many older snapshots, in case the newest is corrupt. */
  spareSnapshots: 1,
  /** How long the slots that an archiver lacks are retained after its last request. */
  retainArchiveMs: 600_000,

  // ---- fetching from a peer

  /** Bytes per request. */
  chunkBytes: MiB,
  /**
   * The most chunks that may be requested but not yet written. This limits memory use to
   * `windowChunks * chunkBytes`, which is itself capped at three quarters of `sendQueueBytesMax`.
   */
  windowChunks: 12,
  /** How often a replica asks its peers again for their snapshots or the hashes of their states. */
  queryIntervalMs: 1_000,
  /** How long to collect snapshot offers before choosing the source: the peer to download from. */
  offerWaitMs: 250,
  /** A chunk is requested again if it is missing for this long while later chunks arrive. */
  chunkRetryMs: 1_000,
  /** A source that sends nothing for this long (longer on a slow network) is replaced. */
  stallMs: 5_000,
  /**
   * If no peer serves the chosen snapshot for this long, the replica gives up on that snapshot and
   * looks for another. Also the interval between `no-source` warnings.
   */
  noSourceMs: 60_000,
  /** The delay before retrying after a failed write, for example on a full disk. */
  writeRetryMs: 5_000,
  /**
   * When the leader's newest snapshot is this many slots old, the leader downloads a newer one from
   * a follower instead of saving one itself. 0 disables this trigger.
   */
  downloadAfterSlots: 0,
  /** Like `downloadAfterSlots`, but measures the slots' total size. 0 disables this trigger. */
  downloadAfterBytes: 0,

  // ---- serving peers

  /** The limit on concurrent chunk reads across all peers. Each takes up to 1 MiB of memory. */
  readsMax: 16,
  /** The longest that a snapshot and the log after it are retained after a download stops. */
  pinMs: 600_000,
  /** How many snapshots can be pinned for peers. */
  pinsMax: 4,

  // ---- installing (loading) a downloaded snapshot

  /**
   * During an install, reads and other events wait in a queue. Once the queue has this many
   * entries, new reads are dropped and time out.
   */
  bufferedInputsMax: defaultLimits.pendingReadsMax,

  // ---- comparing states

  /**
   * Replicas compare digests (hashes) of their states. Suppose that two of three replicas disagree.
   * They wait this long for the third digest, and then start to reject reads. The wait restarts
   * whenever a member reports that it is still hashing its state.
   */
  digestWaitMs: 30_000,
} as const;

export type SnapshotProtocolOptions = {
  readonly [K in keyof typeof defaultProtocolOptions]: number;
};

export const resolveProtocolOptions = (
  options: Partial<SnapshotProtocolOptions> = {},
): SnapshotProtocolOptions => withDefaults(defaultProtocolOptions, options);

/**
 * Reduces the chunk size and window to what a peer with the same limits can send. The peer drops a
 * chunk that is larger than a frame or does not fit in its send queue. A quarter of that queue is
 * left for other messages.
 */
export function clampToLimits(
  options: SnapshotProtocolOptions,
  { frameBytesMax, sendQueueBytesMax }: Pick<Limits, 'frameBytesMax' | 'sendQueueBytesMax'>,
): SnapshotProtocolOptions {
  const chunkBytes = Math.min(options.chunkBytes, chunkBytesMaxOf({ frameBytesMax }));
  const queuedChunks = Math.floor((3 * sendQueueBytesMax) / (4 * chunkBytes));
  return { ...options, chunkBytes, windowChunks: Math.min(options.windowChunks, queuedChunks) };
}
