// Draws the faults of a torture run from a seed, and performs them.
import { setTimeout as delay } from 'node:timers/promises';
import type { SeededRandom } from '@rsl/core/testing';

export type FaultKind =
  | 'kill'
  | 'pause'
  | 'terminate'
  | 'partition'
  | 'partition-peers'
  | 'partition-inbound'
  | 'partition-outbound'
  | 'partition-pair';

/** What happens to these replicas (from 0) for a while. */
export interface Fault {
  readonly kind: FaultKind;
  readonly replicas: readonly number[];
  readonly fromMs: number;
  readonly untilMs: number;
}

/** Only where hosts have networks of their own. */
export const isPartition = ({ kind }: Fault): boolean => kind.startsWith('partition');

const kinds: readonly FaultKind[] = [
  'kill',
  'kill',
  'kill',
  'pause',
  'pause',
  'terminate',
  'partition',
  'partition-peers',
  'partition-inbound',
  'partition-outbound',
  'partition-pair',
];

const firstFaultMs = 500;
const pauseMsMax = 2_500;
const durationMsMin = 50;
const durationMsMax = 3_500;
const allPercent = 12;
const severalPercent = 30;

export interface ScheduleOptions {
  readonly replicas: number;
  readonly durationMs: number;
}

/**
 * All faults of a run, from the seed alone. They overlap: while one replica is down, another may be
 * stopped, and both cut off from the third. No fault takes what is on a disk.
 */
export function generateSchedule(random: SeededRandom, options: ScheduleOptions): Fault[] {
  const { replicas, durationMs } = options;
  const faults: Fault[] = [];
  let atMs = firstFaultMs;
  while (atMs < durationMs) {
    const kind = random.pick(kinds);
    const duration = durationMsMin + random.nextInt(durationMsMax - durationMsMin);
    faults.push({
      kind,
      replicas: drawReplicas(random, replicas, kind),
      fromMs: atMs,
      untilMs: Math.min(durationMs, atMs + duration),
    });
    atMs += random.nextInt(pauseMsMax);
  }
  return faults;
}

function drawReplicas(random: SeededRandom, count: number, kind: FaultKind): number[] {
  const all = Array.from({ length: count }, (_, i) => i);
  if (kind === 'partition-pair') return shuffled(random, all).slice(0, 2);
  const canBeAll = kind === 'partition' || !kind.startsWith('partition');
  if (canBeAll && random.chance(allPercent)) return all;
  const several = random.chance(severalPercent) ? 1 + random.nextInt(count - 1) : 1;
  return shuffled(random, all).slice(0, several);
}

function shuffled(random: SeededRandom, from: readonly number[]): number[] {
  const left = [...from];
  return from.map(() => left.splice(random.nextInt(left.length), 1)[0] ?? 0);
}

export interface FaultInjector {
  inject(fault: Fault): void;
  revert(fault: Fault): void;
}

/**
 * Performs the faults. Whenever none is active, the schedule pauses until `progress` resolves.
 * Otherwise a slow machine could spend the whole run restarting, and leave nothing to check.
 */
export async function runSchedule(
  faults: readonly Fault[],
  group: FaultInjector,
  progress: () => Promise<void>,
): Promise<void> {
  const events = faults.flatMap((fault) => [
    { atMs: fault.fromMs, change: 1, perform: () => group.inject(fault) },
    { atMs: fault.untilMs, change: -1, perform: () => group.revert(fault) },
  ]);
  let startMs = performance.now();
  let active = 0;
  for (const { atMs, change, perform } of events.toSorted((a, b) => a.atMs - b.atMs)) {
    await delay(Math.max(0, startMs + atMs - performance.now()));
    if (active === 0) {
      await progress();
      startMs = performance.now() - atMs;
    }
    perform();
    active += change;
  }
}
