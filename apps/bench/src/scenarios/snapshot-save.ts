// `rsl-bench snapshot-save`: measures how saving a large state affects throughput and latency. Three
// replica processes serve commands at half their maximum rate. Phases without a save alternate
// with phases in which one replica after another saves.
import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { freeAddresses } from '../free-ports.ts';
import type { Verdict } from '../verdict.ts';
import type { ValueStoreKind } from './shared/value-stores.ts';
import { waitForLeader, ReplicaProcess, waitForCatchUp } from './shared/replica-process.ts';
import type { LoadOptions, PhaseStats } from './shared/types.ts';

interface Options {
  readonly small?: boolean;
  readonly cached?: boolean;
  readonly values: ValueStoreKind;
  readonly stateMib?: number;
  readonly saveMibPerSecond: number;
  readonly quietSeconds?: number;
}

const MiB = 1024 * 1024;
const valueBytes = 1_024;
const commandBytes = 100;
const freeBytesPerSecondMax = 128 * MiB;

function settingsOf({ small = false, ...options }: Options) {
  const stateMiB = options.stateMib ?? (small ? 32 : 1_024);
  return {
    stateMiB,
    valueStoreKind: options.values,
    direct: options.cached !== true,
    saveMiBPerSecond: options.saveMibPerSecond,
    keys: (stateMiB * MiB) / valueBytes,
    quietMs: 1_000 * (options.quietSeconds ?? (small ? 2 : 20)),
    // --small only checks that the scenario works, possibly on a busy machine.
    dipMax: small ? 0.5 : 0.1,
    p99RatioMax: small ? 50 : 2,
    mostMs: small ? 2_000 : 6_000,
    settlingMs: small ? 1_000 : 2_000,
    // The time that deleting the previous snapshot takes after a save, plus 50 %.
    freeingMs: (1_500 * stateMiB * MiB) / freeBytesPerSecondMax,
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

async function startReplicas(folder: string, settings: Settings): Promise<ReplicaProcess[]> {
  const { direct, valueStoreKind } = settings;
  const saveBytesPerSecondMax = settings.saveMiBPerSecond * MiB;
  const ids = [1, 2, 3];
  const addresses = await freeAddresses(ids.length);
  const members = ids.map((id, i) => ({ id, addresses: { tcp: addresses[i] as string } }));
  return ids.map(
    (id, i) =>
      new ReplicaProcess({
        id,
        folder: join(folder, String(id)),
        members,
        listen: addresses[i] as string,
        routes: {},
        valueBytes,
        valueStoreKind,
        log: { direct },
        store: { direct, freeBytesPerSecondMax },
        // Only when it is told to; one is enough, and leaves room on the disk.
        snapshots: {
          everySlots: 0,
          everyBytes: 0,
          keep: 1,
          spareSnapshots: 0,
          saveBytesPerSecondMax,
        },
      }),
  );
}

async function measure(replicas: readonly ReplicaProcess[], settings: Settings): Promise<Verdict> {
  const { keys, mostMs } = settings;
  await Promise.all(replicas.map((replica) => replica.rpc.open()));
  await replicas[0]?.rpc.bootstrap();
  const leader = await waitForLeader(replicas);
  await leader.rpc.fill(0, keys);
  await waitForCatchUp([leader, ...replicas]);

  const load = { commandBytes, keys };
  const perSecondMax = await leader.rpc.measureMaxThroughput({ ...load, perSecond: 0 }, mostMs);
  await waitForCatchUp([leader, ...replicas]);
  const perSecond = Math.floor(perSecondMax / 2);
  const { phases, saves } = await underLoad(leader, replicas, { ...load, perSecond }, settings);
  const p99OverallMs = {
    quiet: await leader.rpc.p99Ms(Object.keys(phases).filter(isQuiet)),
    saving: await leader.rpc.p99Ms(saves.map(({ phase }) => phase)),
  };
  const p99WithDeletionMs = await Promise.all(
    saves.map(({ phase }) => leader.rpc.p99Ms([phase, after(phase)])),
  );
  return told(
    { perSecondMax, perSecond, phases, saves, p99OverallMs, p99WithDeletionMs },
    settings,
  );
}

async function underLoad(
  leader: ReplicaProcess,
  replicas: readonly ReplicaProcess[],
  load: LoadOptions,
  { freeingMs, quietMs, settlingMs }: Settings,
): Promise<{ phases: Readonly<Record<string, PhaseStats>>; saves: Save[] }> {
  const phase = (name: string) => leader.rpc.startPhase(name);
  const saves: Save[] = [];
  await leader.rpc.startLoad(load);
  // Nothing counts until code and heap of all three are what they are later on: who is slow in the
  // first quiet phase makes every save look good.
  await Promise.all(replicas.map((replica) => replica.rpc.save()));
  await sleep(settlingMs);
  for (const round of [1, 2]) {
    await phase(`${round} nobody saves`);
    await sleep(quietMs);
    for (const replica of replicas) {
      const isLeader = replica === leader;
      const name = `${round} ${replica.id} saves${isLeader ? ', the leader' : ''}`;
      await phase(name);
      const { bytes, ms } = await replica.rpc.save();
      saves.push({ id: replica.id, isLeader, bytes, ms, phase: name });
      await phase(after(name));
      await sleep(freeingMs);
    }
  }
  return { phases: await leader.rpc.stopLoad(), saves };
}

interface Measured {
  readonly perSecondMax: number;
  readonly perSecond: number;
  readonly phases: Readonly<Record<string, PhaseStats>>;
  readonly saves: readonly Save[];
  /** Of each save with the time after it: what is put off until then is judged as well. */
  readonly p99WithDeletionMs: readonly number[];
  /** Of all such times together, where one collection of V8's counts less. Told, not judged. */
  readonly p99OverallMs: { readonly quiet: number; readonly saving: number };
}

/** Prints all of it, and judges it. */
function told(
  { perSecondMax, perSecond, phases, saves, p99OverallMs, p99WithDeletionMs }: Measured,
  { dipMax, direct, valueStoreKind, p99RatioMax, saveMiBPerSecond, stateMiB }: Settings,
): Verdict {
  console.table(phases);
  console.table(saves);
  const all = Object.entries(phases);
  const quiet = all.filter(([name]) => isQuiet(name)).map(([, phase]) => phase);
  const during = saves.map(({ phase }) => phases[phase] as PhaseStats);
  const quietPerSecond = mean(quiet.map((phase) => phase.acknowledgedPerSecond));
  const slowest = Math.min(...during.map((phase) => phase.acknowledgedPerSecond));
  const dip = rounded(1 - slowest / quietPerSecond);
  // The worst save against the best time without one: no chance makes it look better than it is.
  const p99Ms = {
    quiet: Math.min(...quiet.map((phase) => phase.p99Ms)),
    saving: Math.max(...during.map((phase) => phase.p99Ms), ...p99WithDeletionMs),
  };
  const p99Ratio = rounded(p99Ms.saving / p99Ms.quiet);
  const errors = all.reduce((sum, [, phase]) => sum + phase.errors, 0);
  const verdict = { isCorrect: errors === 0, isFast: dip <= dipMax && p99Ratio <= p99RatioMax };
  const bars = {
    dip,
    dipMax,
    p99Ms,
    p99Ratio,
    p99RatioMax,
    p99OverallMs,
    p99WithDeletionMs,
    errors,
  };
  const what = { stateMiB, valueStoreKind, direct, saveMiBPerSecond, perSecondMax, perSecond };
  console.log(JSON.stringify({ ...what, phases, saves, ...bars, ...verdict }));
  return verdict;
}

const after = (phase: string): string => `${phase}: after`;
const isQuiet = (phase: string): boolean => phase.endsWith('nobody saves');
const mean = (of: readonly number[]): number => of.reduce((sum, one) => sum + one, 0) / of.length;
const rounded = (of: number): number => Number(of.toFixed(3));

export async function run(options: Options): Promise<Verdict> {
  const settings = settingsOf(options);
  const folder = mkdtempSync(join(tmpdir(), 'rsl-saving-'));
  const replicas = await startReplicas(folder, settings);
  try {
    return await measure(replicas, settings);
  } finally {
    await Promise.all(replicas.map((replica) => replica.kill()));
    rmSync(folder, { recursive: true, force: true });
  }
}
