/** Derives the limits, timings and clocks of a simulation from its seed. */
import { defaultTimings, type LeaseOptions, type Limits, type Timings } from '@rsl/core';
import { leaseRangeOf, withInternalOptions } from '@rsl/core/internal';
import type { SeededRandom } from '@rsl/testing';
import type { NodeMode } from './nodes/modes.ts';
import type { FixedNodeOptions } from './nodes/process.ts';
import { canSimulateZlib } from './system/system-calls.ts';

const KiB = 1024;

/** Returns random limits, some so small that the simulation reaches them constantly. */
export function randomLimits(random: SeededRandom): Partial<Limits> {
  const isSmall = random.chance(50);
  return {
    slotsInFlightMax: random.pick([1, 4, 64]),
    replyValueBytesMax: random.pick([64, 4 * KiB]),
    cacheBytesMax: random.pick([1, 2_000, 1_000_000]),
    batchCommandsMax: random.pick([1, 4, 8_192]),
    batchBytesMax: random.pick([256, 4 * KiB, 64 * KiB]),
    commandBytesMax: 4 * KiB,
    frameBytesMax: 256 * KiB,
    sendQueueBytesMax: 256 * KiB,
    forwardedBytesMax: 256 * KiB,
    pendingCommandsMax: isSmall ? 128 : 10_000,
    pendingReadsMax: isSmall ? 4 : 1_000,
    forwardsInFlightMax: random.pick([1, 4, 64]),
    // Far below the production limit, so that the queue fills and followers drop frames.
    logQueueBytesMax: random.pick([1 * KiB, 4 * KiB, 1_024 * KiB]),
    voteAheadSlotsMax: random.pick([128, 256]),
  };
}

/**
 * Returns random timings. Long runs use the slower timings of a geographically distributed
 * group.
 */
export function randomTimings(random: SeededRandom, isSoak: boolean): Partial<Timings> {
  const heartbeatMs = random.pick(isSoak ? [250, 500] : [50, 100, 150]);
  return {
    tickMs: random.pick(isSoak ? [50, 100] : [10, 20, 25]),
    heartbeatMs,
    electionTimeoutMsMin: heartbeatMs * random.pick([4, 6]),
    candidateTimeoutMsMin: random.pick(isSoak ? [500, 1_000] : [100, 200, 400]),
    // Keep the default ratio between this interval and the heartbeat interval.
    ...(isSoak ? { statusIntervalMs: 10 * heartbeatMs } : {}),
  };
}

/** Returns a mode that suits `timings`: a replica with an engine thread cannot quiesce. */
export function randomMode(random: SeededRandom, { quiesceAfterMs }: Partial<Timings>): NodeMode {
  return random.pick(['inline', 'inline', quiesceAfterMs ? 'inline' : 'thread', 'host'] as const);
}

/** Returns the idle time after which heartbeats stop, or 0 for never. On a host, they always do. */
export function randomQuiescenceDelayMs(
  random: SeededRandom,
  timings: Partial<Timings>,
  mode: NodeMode,
): number {
  const { electionTimeoutMsMin } = { ...defaultTimings, ...timings };
  const delayMs = electionTimeoutMsMin + random.nextInt(1_500);
  return { inline: random.pick([0, 0, delayMs]), thread: 0, host: delayMs }[mode];
}

/**
 * Returns a node's options for its log and snapshots. Segments are small, snapshots are frequent
 * and little of the log is retained, so that files are created, recycled and fetched constantly.
 * `groupRandom` must be in the same state for every node.
 */
export function randomStorageOptions(
  groupRandom: SeededRandom,
  id: number,
  { isSoak, mode }: { readonly isSoak: boolean; readonly mode: NodeMode },
): Required<Pick<FixedNodeOptions, 'log' | 'snapshots'>> {
  const random = groupRandom.fork(`replica ${id}`);
  const store = withInternalOptions({
    compression: random.pick(['none', 'none', canSimulateZlib ? 'deflate' : 'none'] as const),
    deleteBytesPerSecondMax: random.pick([0, 0, 8 * KiB]),
    chunkBytes: random.pick([4 * KiB, 64 * KiB]),
  });
  const snapshots = withInternalOptions({
    store,
    chunkBytes: groupRandom.pick([512, 4 * KiB]),
    windowChunks: groupRandom.pick([1, 4, 16]),
    // Long runs have time for the default interval.
    queryIntervalMs: isSoak ? 1_000 : 200,
    offerWaitMs: groupRandom.pick([1, 100]),
    chunkRetryMs: 200,
    stallMs: 500,
    noSourceMs: 2_000,
    pinMs: groupRandom.pick([2_000, 20_000]),
    pinsMax: groupRandom.pick([1, 4]),
    saveRetryMs: 500,
    writeRetryMs: 300,
    followersOnly: groupRandom.chance(20),
    downloadAfterSlots: groupRandom.pick([0, 0, 100]),
    compareEverySlots: groupRandom.pick([0, 10, 50]),
    everySlots: random.pick([5, 20, 50, 100]),
    everyBytes: random.pick([0, 2 * KiB, 64 * KiB]),
    everyMs: random.pick([0, 0, 3_000]),
    keep: random.pick([1, 2, 3]),
    retainSlots: random.pick([0, 0, 10, 200]),
    retainBytes: random.pick([0, 16 * KiB, 1_024 * KiB]),
    spareSnapshots: random.pick([0, 1]),
    // Must exceed the slots executed during a copy, or a lagging replica never catches up.
    retainMigrationMs: 2_000,
    retainSlotsMax: random.pick([1_000, 10_000]),
    bytesPerSecondMax: random.pick([0, 0, 64 * KiB]),
  });
  const log = { segmentBytes: random.pick([64, 64, 256, 256, 2_048]) * KiB };
  if (!groupRandom.chance(25)) return { log: () => log, snapshots };
  // Close to the smallest log that is allowed. It is full until a snapshot makes room.
  // A shared log needs another segment to compact into.
  const segmentsMax = random.pick([3, 4, 8]) + Number(mode === 'host');
  const smallLog = ({ logReserveBytes }: Limits) => ({
    ...log,
    storeBytesMax: 2 * logReserveBytes + segmentsMax * log.segmentBytes,
  });
  return { log: smallLog, snapshots };
}

/** How much load some clients currently offer. */
export interface ClientLoad {
  readonly isPaused: boolean;
  readonly loadDivisor: number;
  readonly loadFactor: number;
}

/**
 * Returns how many times a client acts now: `loadFactor` times with probability 1 / `loadDivisor`,
 * and never if paused.
 */
export function randomActionCount(
  { isPaused, loadDivisor, loadFactor }: ClientLoad,
  random: SeededRandom,
): number {
  return !isPaused && (loadDivisor === 1 || random.nextInt(loadDivisor) === 0) ? loadFactor : 0;
}

/** The lease setting of a simulated group, and the clock rates that are safe with it. */
export interface ClockConfig {
  /** Undefined disables leases. */
  readonly lease: LeaseOptions | undefined;
  /** The clock rates that a machine may start with. A rate of 1 means no drift. */
  readonly initialRates: readonly number[];
  /** The rates that the `clockRate` fault may switch to. */
  readonly changedRates: readonly number[];
}

/**
 * Returns random lease and clock settings. With leases, clock rates stay within the drift that a
 * lease tolerates.
 */
export function randomClockConfig(random: SeededRandom, timings: Partial<Timings>): ClockConfig {
  const narrowRates = [0.95, 1, 1.05];
  const wideRates = [0.8, 0.95, 1, 1.05, 1.25];
  const isLeaseOff = random.chance(50);
  const drift = random.pick([0.05, 0.25]);
  const resolved = { ...defaultTimings, ...timings };
  const { durationMsMin, durationMsMax } = leaseRangeOf(drift, resolved);
  if (isLeaseOff || durationMsMin > durationMsMax)
    return { lease: undefined, initialRates: narrowRates, changedRates: wideRates };
  const durationMs = random.pick([
    durationMsMax,
    durationMsMin + random.nextInt(durationMsMax - durationMsMin + 1),
  ]);
  const initialRates = drift === 0.25 ? wideRates : narrowRates;
  return { lease: { durationMs, drift }, initialRates, changedRates: initialRates };
}
