/** Options for log truncation and snapshot transfer. */
import { InvalidOptionError, type Limits } from '@rsl/core';
import { type Range, resolveIntegers } from '../integer-options.ts';

const KiB = 1024;
const MiB = 1024 * KiB;
const GiB = 1024 * MiB;

/** The largest chunk on the wire, whatever size the peer requests. */
export const wireChunkBytesMax = MiB;

/** The defaults for `SnapshotProtocolOptions`. */
export const defaultProtocolOptions = {
  // ---- log retention below the newest snapshot

  /** The number of slots retained so that a slightly lagging follower can catch up from the log. */
  retainSlots: 10_000,
  /** Like `retainSlots`, but in bytes of values. Whichever limit is reached first applies. */
  retainBytes: 64 * MiB,
  /** How many older snapshots the log must still reach back to, in case the newest is corrupt. */
  spareSnapshots: 1,
  /**
   * The most slots retained below the newest snapshot, even if spare snapshots or downloading peers
   * need more. A peer that falls further behind during its download must fetch another snapshot.
   */
  keepSlotsMax: 10_000_000,
  /** Like `keepSlotsMax`, but in bytes of values. */
  keepBytesMax: 4 * GiB,

  // ---- fetching from a peer

  /** Bytes per request, capped at half of `frameBytesMax`. A chunk must arrive within `stallMs`. */
  chunkBytes: MiB,
  /**
   * The most chunks that may be requested but not yet written. This limits memory use to
   * `windowChunks * chunkBytes`, which is itself capped at three quarters of `sendQueueBytesMax`.
   */
  windowChunks: 12,
  /** How often all peers are queried for their snapshots. */
  queryIntervalMs: 1_000,
  /** The delay before choosing a source peer. Meanwhile, a peer's log may supply the slots. */
  offerWaitMs: 250,
  /** A chunk is requested again if it is missing for this long while later chunks arrive. */
  chunkRetryMs: 1_000,
  /** A source that sends nothing for this long is replaced. */
  stallMs: 5_000,
  /** If no peer serves the chosen snapshot for this long, another snapshot is chosen. */
  giveUpMs: 60_000,
  /** The delay before retrying after a failed write, for example on a full disk. */
  writeRetryMs: 5_000,
  /**
   * A leader whose newest snapshot is this many slots old downloads a newer one from a follower, so
   * that the leader does not have to save snapshots itself. 0 disables this trigger.
   */
  copyAfterSlots: 0,
  /** Like `copyAfterSlots`, but in bytes of executed values. 0 disables this trigger. */
  copyAfterBytes: 0,

  // ---- serving peers

  /** Pending chunk requests per peer. Further requests are dropped, and the peer retries. */
  requestsPerPeerMax: 64,
  /** Concurrent chunk reads across all peers. Each takes up to 1 MiB of memory. */
  readsMax: 16,
  /** The rate limit across all peers. 0 means unlimited. */
  bytesPerSecondMax: 0,
  /** How long a snapshot and the log after it are retained once a download stalls or finishes. */
  pinMs: 600_000,
  /** How many snapshots can be pinned for peers. */
  pinsMax: 4,

  // ---- installing

  /** The most protocol inputs buffered during an install. Further read requests time out. */
  bufferedInputsMax: 65_536,
} as const;

/** Options for log truncation and snapshot transfer. See docs/reference/limits.md for ranges. */
export type SnapshotProtocolOptions = {
  readonly [K in keyof typeof defaultProtocolOptions]: number;
};

const ranges: Readonly<Record<keyof SnapshotProtocolOptions, Range>> = {
  retainSlots: [0, Number.MAX_SAFE_INTEGER],
  retainBytes: [0, Number.MAX_SAFE_INTEGER],
  spareSnapshots: [0, 1_024],
  keepSlotsMax: [0, Number.MAX_SAFE_INTEGER],
  keepBytesMax: [0, Number.MAX_SAFE_INTEGER],
  chunkBytes: [512, wireChunkBytesMax],
  windowChunks: [1, 1_024],
  queryIntervalMs: [1, 2 ** 31],
  offerWaitMs: [1, 2 ** 31],
  chunkRetryMs: [1, 2 ** 31],
  stallMs: [1, 2 ** 31],
  giveUpMs: [1, 2 ** 31],
  writeRetryMs: [1, 2 ** 31],
  copyAfterSlots: [0, Number.MAX_SAFE_INTEGER],
  copyAfterBytes: [0, Number.MAX_SAFE_INTEGER],
  requestsPerPeerMax: [1, 65_536],
  readsMax: [1, 1_024],
  bytesPerSecondMax: [0, Number.MAX_SAFE_INTEGER],
  pinMs: [1, 2 ** 31],
  pinsMax: [1, 1_024],
  bufferedInputsMax: [1, 2 ** 31],
};

/** Applies the defaults. Throws RSL_INVALID_OPTION for invalid or inconsistent options. */
export function resolveProtocolOptions(
  options: Partial<SnapshotProtocolOptions> = {},
): SnapshotProtocolOptions {
  const resolved = resolveIntegers(options, defaultProtocolOptions, ranges);
  checkTimeouts(resolved);
  return resolved;
}

/**
 * Limits requests to what a peer with the same limits can send. A chunk that exceeds a frame never
 * arrives. A chunk is also dropped if the send queue is full, and log values need that queue too.
 */
export function clampToLimits(
  options: SnapshotProtocolOptions,
  { frameBytesMax, sendQueueBytesMax }: Pick<Limits, 'frameBytesMax' | 'sendQueueBytesMax'>,
): SnapshotProtocolOptions {
  const chunkBytes = Math.min(options.chunkBytes, Math.floor(frameBytesMax / 2));
  const queuedChunks = Math.floor((3 * sendQueueBytesMax) / (4 * chunkBytes));
  return { ...options, chunkBytes, windowChunks: Math.min(options.windowChunks, queuedChunks) };
}

function checkTimeouts({ giveUpMs, pinMs, chunkRetryMs, stallMs }: SnapshotProtocolOptions): void {
  if (stallMs < chunkRetryMs) {
    const reason = 'must be at least chunkRetryMs, or a source is replaced before any retry';
    throw new InvalidOptionError('stallMs', reason);
  }
  if (giveUpMs < 2 * stallMs) {
    throw new InvalidOptionError('giveUpMs', 'must be at least twice stallMs, to try two sources');
  }
  if (pinMs < giveUpMs) {
    const reason = 'must be at least giveUpMs, or a pin expires while a peer is still waiting';
    throw new InvalidOptionError('pinMs', reason);
  }
}
