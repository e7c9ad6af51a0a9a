/**
 * `bench snapshot-save`: measures how saving a large state affects throughput and latency.
 * Three replicas run at half their peak rate. Each round starts with a *quiet* phase, in which no
 * replica saves. Then the replicas save a snapshot one after another.
 */
import { setTimeout as sleep } from 'node:timers/promises';
import { withInternalOptions } from '@rsl/core/internal';
import { findFreeAddresses } from '../free-ports.ts';
import { mean, roundTo, sum } from '../math.ts';
import { type Testbed, withTestbed } from '../testbed.ts';
import type { Verdict } from '../verdict.ts';
import {
  type LargeStateGroup,
  type ReplicaProcess,
  startLargeStateGroup,
  waitForCatchUp,
} from './shared/large-state-group.ts';
import type { LoadOptions, PhaseStats } from './shared/types.ts';

interface Options {
  readonly small?: boolean;
  readonly cached?: boolean;
  readonly stateMib?: number;
  readonly saveMibPerSecond: number;
  readonly quietSeconds?: number;
}

const MiB = 1024 * 1024;
const valueBytes = 1_024;
const commandBytes = 100;
/** The rate limit for deleting old snapshots. */
const deleteBytesPerSecondMax = 128 * MiB;

function settingsOf({ small = false, ...options }: Options) {
  const stateMiB = options.stateMib ?? (small ? 32 : 1_024);
  return {
    stateMiB,
    direct: options.cached !== true,
    saveMiBPerSecond: options.saveMibPerSecond,
    keys: (stateMiB * MiB) / valueBytes,
    quietMs: 1_000 * (options.quietSeconds ?? (small ? 2 : 20)),
    // `dipMax` is the largest allowed drop in throughput during a save, as a fraction. The limits
    // are loose with --small, which only checks that the scenario works, even on a busy machine.
    dipMax: small ? 0.5 : 0.1,
    p99RatioMax: small ? 50 : 2,
    peakMeasurementMs: small ? 2_000 : 6_000,
    settlingMs: small ? 1_000 : 2_000,
    // The time needed to delete the previous snapshot after a save, plus a 50% margin.
    deletionMs: (1.5 * 1_000 * stateMiB * MiB) / deleteBytesPerSecondMax,
  };
}

type Settings = ReturnType<typeof settingsOf>;

interface Save {
  readonly id: number;
  readonly isLeader: boolean;
  readonly bytes: number;
  readonly ms: number;
  readonly phase: string;
}

async function startGroup(testbed: Testbed, settings: Settings): Promise<LargeStateGroup> {
  const { direct } = settings;
  const saveBytesPerSecondMax = settings.saveMiBPerSecond * MiB;
  // Save only on request, and retain a single snapshot to limit disk usage.
  const snapshots = withInternalOptions({
    everySlots: 0,
    everyBytes: 0,
    everyExecutionMs: 0,
    keep: 1,
    spareSnapshots: 0,
  });
  return startLargeStateGroup(testbed, await findFreeAddresses(3), {
    valueBytes,
    log: { direct },
    store: { direct, deleteBytesPerSecondMax },
    snapshots: { ...snapshots, saveBytesPerSecondMax },
  });
}

async function measure(group: LargeStateGroup, settings: Settings): Promise<Verdict> {
  const { keys, peakMeasurementMs } = settings;
  await group.callAll(({ rpc }) => rpc.open());
  await group.get(1).rpc.createGroup();
  const leader = await group.findLeader();
  await leader.rpc.fill(0, keys);
  await waitForCatchUp(group, leader);

  const load = { commandBytes, keys, perSecond: 0 }; // The rate is set once the peak is known.
  const perSecondMax = await leader.rpc.measureMaxThroughput(load, peakMeasurementMs);
  await waitForCatchUp(group, leader);
  const perSecond = Math.floor(perSecondMax / 2);
  const { phases, saves } = await runPhases(
    leader,
    group.running,
    { ...load, perSecond },
    settings,
  );
  const p99OverallMs = {
    quiet: await leader.rpc.p99Ms(Object.keys(phases).filter(isQuiet)),
    saving: await leader.rpc.p99Ms(saves.map(({ phase }) => phase)),
  };
  const p99WithDeletionMs = await Promise.all(
    saves.map(({ phase }) => leader.rpc.p99Ms([phase, deletionPhaseOf(phase)])),
  );
  const results = { perSecondMax, perSecond, phases, saves, p99OverallMs, p99WithDeletionMs };
  return report(results, settings);
}

async function runPhases(
  leader: ReplicaProcess,
  replicas: readonly ReplicaProcess[],
  load: LoadOptions,
  { deletionMs, quietMs, settlingMs }: Settings,
): Promise<{ phases: Readonly<Record<string, PhaseStats>>; saves: Save[] }> {
  const startPhase = (name: string) => leader.rpc.startPhase(name);
  const saves: Save[] = [];
  await leader.rpc.startLoad(load);
  // Warm up every replica with one save, which is not measured.
  await Promise.all(replicas.map((replica) => replica.rpc.save()));
  await sleep(settlingMs);
  for (const round of [1, 2]) {
    await startPhase(`round ${round}: quiet`);
    await sleep(quietMs);
    for (const replica of replicas) {
      const isLeader = replica === leader;
      const name = `round ${round}: save on ${isLeader ? 'leader' : 'follower'} ${replica.id}`;
      await startPhase(name);
      const { bytes, ms } = await replica.rpc.save();
      saves.push({ id: replica.id, isLeader, bytes, ms, phase: name });
      await startPhase(deletionPhaseOf(name));
      await sleep(deletionMs);
    }
  }
  return { phases: await leader.rpc.stopLoad(), saves };
}

interface Results {
  readonly perSecondMax: number;
  readonly perSecond: number;
  readonly phases: Readonly<Record<string, PhaseStats>>;
  readonly saves: readonly Save[];
  /** One p99 per save, covering both the save and the later deletion of the previous snapshot. */
  readonly p99WithDeletionMs: readonly number[];
  /** The p99 over all quiet phases and over all saving phases. For information only. */
  readonly p99OverallMs: { readonly quiet: number; readonly saving: number };
}

function report(
  { perSecondMax, perSecond, phases, saves, p99OverallMs, p99WithDeletionMs }: Results,
  { dipMax, direct, p99RatioMax, saveMiBPerSecond, stateMiB }: Settings,
): Verdict {
  console.table(phases);
  console.table(saves);
  const entries = Object.entries(phases);
  const quiet = entries.filter(([name]) => isQuiet(name)).map(([, phase]) => phase);
  const saving = saves.map(({ phase }) => phases[phase] as PhaseStats);
  const quietPerSecond = mean(quiet.map((phase) => phase.acknowledgedPerSecond));
  const slowest = Math.min(...saving.map((phase) => phase.acknowledgedPerSecond));
  const dip = roundTo(1 - slowest / quietPerSecond, 3);
  // Compare the worst save with the best quiet phase, so that noise cannot improve the result.
  const p99Ms = {
    quiet: Math.min(...quiet.map((phase) => phase.p99Ms)),
    saving: Math.max(...saving.map((phase) => phase.p99Ms), ...p99WithDeletionMs),
  };
  const p99Ratio = roundTo(p99Ms.saving / p99Ms.quiet, 3);
  const errors = sum(entries.map(([, phase]) => phase.errors));
  const verdict = { isCorrect: errors === 0, isFast: dip <= dipMax && p99Ratio <= p99RatioMax };
  const setup = { stateMiB, direct, saveMiBPerSecond, perSecondMax, perSecond };
  const latency = { p99Ms, p99Ratio, p99RatioMax, p99OverallMs, p99WithDeletionMs };
  const results = { phases, saves, dip, dipMax, ...latency, errors };
  console.log(JSON.stringify({ ...setup, ...results, ...verdict }));
  return verdict;
}

const deletionPhaseOf = (phase: string): string => `${phase}, deletion`;
const isQuiet = (phase: string): boolean => phase.endsWith('quiet');

export function run(options: Options): Promise<Verdict> {
  const settings = settingsOf(options);
  return withTestbed(async (testbed) => measure(await startGroup(testbed, settings), settings));
}
