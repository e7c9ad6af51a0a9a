/** Derives the values of the charts from the history of measurements. */
import type { Measurements, Percentiles, Sample } from './data.ts';

export const historyMs = 300_000;

/** Inserts an empty sample wherever samples are missing. */
export function markGaps(samples: readonly Sample[]): Sample[] {
  return samples.flatMap((sample, i) => {
    const previousMs = samples[i - 1]?.atMs ?? sample.atMs;
    return sample.followsGap && i > 0 ? [{ atMs: previousMs + 1, members: {} }, sample] : sample;
  });
}

export function leaderMeasurements({ leader, members }: Sample): Measurements | undefined {
  return leader === undefined ? undefined : members[leader];
}

/**
 * Returns the leader's commands per second. Without a leader, returns the lowest rate of any
 * member, because a member that is catching up would overstate the throughput.
 */
export function throughput(sample: Sample): number | undefined {
  const leader = leaderMeasurements(sample);
  if (leader !== undefined) return leader.commandsPerSecond;
  const rates = Object.values(sample.members).map((member) => member.commandsPerSecond);
  return rates.length === 0 ? undefined : Math.min(...rates);
}

export function slowestFsyncMs(sample: Sample, percentile: keyof Percentiles): number | undefined {
  let slowest: number | undefined;
  for (const { fsyncMs } of Object.values(sample.members)) {
    if (fsyncMs !== undefined) slowest = Math.max(slowest ?? 0, fsyncMs[percentile]);
  }
  return slowest;
}

/** Returns the first sample of each new leader, except after a gap, which hides the true time. */
export function findLeaderChanges(samples: readonly Sample[]): Sample[] {
  const led = samples.filter(({ leader }) => leader !== undefined);
  return led.filter(
    ({ followsGap, leader }, i) => i > 0 && !followsGap && leader !== led[i - 1]?.leader,
  );
}
