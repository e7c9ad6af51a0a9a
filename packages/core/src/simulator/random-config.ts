import type { LeaseOptions } from '../api.ts';
import { defaultTimings, type Limits, type Timings } from '../limits.ts';
import { leaseMsMax, leaseMsMin } from '../paxos/reads/lease.ts';
import type { SeededRandom } from '../testing/seeded-random.ts';

const KiB = 1024;

/** Limits of one replica: some so small that they are met all the time. */
export function randomLimits(random: SeededRandom): Partial<Limits> {
  const small = random.chance(50);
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
    pendingCommandsMax: small ? 128 : 10_000,
    pendingReadsMax: small ? 4 : 1_000,
    forwardsInFlightMax: random.pick([1, 4, 64]),
    logQueueBytesMax: random.pick([1, 4 * KiB, 1_024 * KiB]),
    voteAheadSlotsMax: random.pick([128, 256]),
  };
}

/** Timings of a group; one that is simulated for hours has members who are far from each other. */
export function randomTimings(random: SeededRandom, isLong: boolean): Partial<Timings> {
  const heartbeatMs = random.pick(isLong ? [250, 500] : [50, 100, 150]);
  return {
    tickMs: random.pick(isLong ? [50, 100] : [10, 20, 25]),
    heartbeatMs,
    electionTimeoutMsMin: heartbeatMs * random.pick([4, 6]),
    candidateTimeoutMsMin: random.pick(isLong ? [500, 1_000] : [100, 200, 400]),
    // One for ten heartbeats, as shipped.
    ...(isLong ? { storeVersionIntervalMs: 10 * heartbeatMs } : {}),
  };
}

/** In a third of the seeds idle groups sleep, soon enough for a seed to see it often. */
export function randomQuiescenceDelayMs(random: SeededRandom, timings: Partial<Timings>): number {
  const { electionTimeoutMsMin } = { ...defaultTimings, ...timings };
  return random.pick([0, 0, electionTimeoutMsMin + random.nextInt(1_500)]);
}

/** Whether a client that takes one turn of so many takes this one; none while it is to be quiet. */
export function shouldTakeTurn(
  { isPaused, turnDivisor }: { readonly isPaused: boolean; readonly turnDivisor: number },
  random: SeededRandom,
): boolean {
  return !isPaused && (turnDivisor === 1 || random.nextInt(turnDivisor) === 0);
}

/** How wrong clocks are, and what is built on that. */
export interface ClockConfig {
  /** Undefined: leases are off. */
  readonly lease: LeaseOptions | undefined;
  /** How fast the clocks of machines run at first, and after a change. */
  readonly initialRates: readonly number[];
  readonly changedRates: readonly number[];
}

/**
 * In every other seed leaders ask for leases, with a bound that is true of all clocks. Where they
 * do not, clocks may do what no bound covers.
 */
export function randomClockConfig(random: SeededRandom, timings: Partial<Timings>): ClockConfig {
  const few = [0.95, 1, 1.05];
  const many = [0.8, 0.95, 1, 1.05, 1.25];
  const isOff = random.chance(50);
  const drift = random.pick([0.05, 0.25]);
  const all = { ...defaultTimings, ...timings };
  const msMin = leaseMsMin(drift, all);
  const msMax = Math.min(leaseMsMax, all.electionTimeoutMsMin - 1);
  if (isOff || msMin > msMax) return { lease: undefined, initialRates: few, changedRates: many };
  const durationMs = random.pick([msMax, msMin + random.nextInt(msMax - msMin + 1)]);
  const initialRates = drift === 0.25 ? many : few;
  return { lease: { durationMs, drift }, initialRates, changedRates: initialRates };
}
