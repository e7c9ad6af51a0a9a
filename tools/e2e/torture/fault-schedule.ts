/** Generates the fault schedule of a torture run from a seed, and runs it. */
import { setTimeout as delay } from 'node:timers/promises';
import type { SeededRandom } from '@rsl/testing';

export type FaultKind =
  | 'kill'
  | 'pause'
  | 'terminate'
  | 'partition'
  | 'partition-peers'
  | 'partition-inbound'
  | 'partition-outbound'
  | 'partition-pair';

/** A fault that affects `replicas` (zero-based indexes) from `fromMs` until `untilMs`. */
export interface Fault {
  readonly kind: FaultKind;
  readonly replicas: readonly number[];
  readonly fromMs: number;
  readonly untilMs: number;
}

/** Partitions need each replica to run in a separate network namespace. */
export const isPartition = ({ kind }: Fault): boolean => kind.startsWith('partition');

const weightedKinds: readonly FaultKind[] = [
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
const faultGapMsMax = 2_500;
const durationMsMin = 50;
const durationMsMax = 3_500;
const allReplicasPercent = 12;
const severalReplicasPercent = 30;

export interface ScheduleOptions {
  readonly replicas: number;
  readonly durationMs: number;
}

/**
 * Generates all faults of a run from the seed. Faults overlap: one replica may be down while a
 * second is paused and both are partitioned from the third. No fault destroys data on disk.
 */
export function generateSchedule(random: SeededRandom, options: ScheduleOptions): Fault[] {
  const { replicas, durationMs } = options;
  const faults: Fault[] = [];
  let atMs = firstFaultMs;
  while (atMs < durationMs) {
    const kind = random.pick(weightedKinds);
    const duration = durationMsMin + random.nextInt(durationMsMax - durationMsMin);
    faults.push({
      kind,
      replicas: pickReplicas(random, replicas, kind),
      fromMs: atMs,
      untilMs: Math.min(durationMs, atMs + duration),
    });
    atMs += random.nextInt(faultGapMsMax);
  }
  return faults;
}

function pickReplicas(random: SeededRandom, count: number, kind: FaultKind): number[] {
  const allReplicas = Array.from({ length: count }, (_, i) => i);
  if (kind === 'partition-pair') return shuffle(random, allReplicas).slice(0, 2);
  const canBeAll = kind === 'partition' || !kind.startsWith('partition');
  if (canBeAll && random.chance(allReplicasPercent)) return allReplicas;
  const affectedCount = random.chance(severalReplicasPercent) ? 1 + random.nextInt(count - 1) : 1;
  return shuffle(random, allReplicas).slice(0, affectedCount);
}

function shuffle(random: SeededRandom, items: readonly number[]): number[] {
  const remaining = [...items];
  return items.map(() => remaining.splice(random.nextInt(remaining.length), 1)[0] ?? 0);
}

export interface FaultInjector {
  inject(fault: Fault): void;
  revert(fault: Fault): void;
}

/**
 * Injects and reverts the faults. Whenever none is active, waits for `waitForProgress` first.
 * Otherwise a slow machine could spend the whole run restarting and record nothing to check.
 */
export async function runSchedule(
  faults: readonly Fault[],
  injector: FaultInjector,
  waitForProgress: () => Promise<void>,
): Promise<void> {
  const events = faults.flatMap((fault) => [
    { atMs: fault.fromMs, change: 1, perform: () => injector.inject(fault) },
    { atMs: fault.untilMs, change: -1, perform: () => injector.revert(fault) },
  ]);
  let startMs = performance.now();
  let active = 0;
  for (const { atMs, change, perform } of events.toSorted((a, b) => a.atMs - b.atMs)) {
    await delay(Math.max(0, startMs + atMs - performance.now()));
    if (active === 0) {
      await waitForProgress();
      startMs = performance.now() - atMs;
    }
    perform();
    active += change;
  }
}
