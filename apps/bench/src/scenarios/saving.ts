// What saving costs who is served meanwhile: three processes, each with a replica, its engine on a
// thread, its log and snapshots in files, one machine. Commands are due at a steady rate, half of
// what gets through, at the leader; while one after the other saves its whole state, and while
// nobody does, twice. Fails if throughput dips or latencies rise too much. The last line is JSON.
import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { parseArgs } from 'node:util';
import { exitCodeOf, type Verdict } from '../../../../tools/cluster/verdict.ts';
import { holdingOf } from './holders.ts';
import { freeAddresses } from './ports.ts';
import { leading, Remote, settled } from './remote.ts';
import type { Load, Phase } from './words.ts';

const { values } = parseArgs({
  options: {
    small: { type: 'boolean', default: false },
    // Logs and saves go through the page cache, as they do unless they are told otherwise.
    cached: { type: 'boolean', default: false },
    values: { type: 'string' },
    'state-mib': { type: 'string' },
    // Half of what it is unless given: here three replicas share two cores and a disk.
    'save-mib-per-second': { type: 'string', default: '16' },
    'quiet-seconds': { type: 'string' },
  },
});

const MiB = 1024 * 1024;
const stateMiB = Number(values['state-mib'] ?? (values.small ? 32 : 1_024));
/** How long nobody saves. */
const quietMs = 1_000 * Number(values['quiet-seconds'] ?? (values.small ? 2 : 20));
const saveMiBPerSecond = Number(values['save-mib-per-second']);
const isCount = (one: number): boolean => Number.isSafeInteger(one) && one >= 1;
if (!isCount(stateMiB) || !isCount(saveMiBPerSecond) || !(quietMs >= 1_000)) {
  console.error('--state-mib, --save-mib-per-second: an integer from 1; --quiet-seconds: from 1');
  process.exit(2);
}

const holding = holdingOf(values.values);
const direct = !values.cached;
const valueBytes = 1_024;
const commandBytes = 100;
const keys = (stateMiB * MiB) / valueBytes;
/** With --small it is only seen whether it works: the machine may be doing other things. */
const dipMax = values.small ? 0.5 : 0.1;
const p99RatioMax = values.small ? 50 : 2;
const mostMs = values.small ? 2_000 : 6_000;
const settlingMs = values.small ? 1_000 : 2_000;
const saveBytesPerSecondMax = saveMiBPerSecond * MiB;
const freeBytesPerSecondMax = 128 * MiB;
/** The snapshot before is freed for so long after a save, with half as much to spare. */
const freeingMs = (1_500 * stateMiB * MiB) / freeBytesPerSecondMax;

interface Save {
  readonly id: number;
  readonly leads: boolean;
  readonly bytes: number;
  readonly ms: number;
  readonly phase: string;
}

const folder = mkdtempSync(join(tmpdir(), 'rsl-saving-'));
const ids = [1, 2, 3];
const addresses = await freeAddresses(ids.length);
const members = ids.map((id, i) => ({ id, addresses: { tcp: addresses[i] as string } }));
const remotes = ids.map(
  (id, i) =>
    new Remote({
      id,
      folder: join(folder, String(id)),
      members,
      listen: addresses[i] as string,
      routes: {},
      valueBytes,
      holding,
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

async function measure(): Promise<Verdict> {
  await Promise.all(remotes.map((remote) => remote.ask({ kind: 'open' })));
  await remotes[0]?.ask({ kind: 'bootstrap' });
  const leader = await leading(remotes);
  await leader.ask({ kind: 'fill', from: 0, count: keys });
  await settled([leader, ...remotes]);

  const load = { commandBytes, keys };
  const most = await leader.ask({
    kind: 'most',
    load: { ...load, perSecond: 0 },
    ms: mostMs,
  });
  await settled([leader, ...remotes]);
  const perSecond = Math.floor(most / 2);
  const { phases, saves } = await underLoad(leader, { ...load, perSecond });
  const p99OfAllMs = {
    quiet: await leader.ask({ kind: 'p99', phases: Object.keys(phases).filter(isQuiet) }),
    saving: await leader.ask({ kind: 'p99', phases: saves.map(({ phase }) => phase) }),
  };
  const p99WithFreeingMs = await Promise.all(
    saves.map(({ phase }) => leader.ask({ kind: 'p99', phases: [phase, after(phase)] })),
  );
  return told({ most, perSecond, phases, saves, p99OfAllMs, p99WithFreeingMs });
}

async function underLoad(
  leader: Remote,
  load: Load,
): Promise<{ phases: Readonly<Record<string, Phase>>; saves: Save[] }> {
  const phase = (name: string) => leader.ask({ kind: 'phase', name });
  const saves: Save[] = [];
  await leader.ask({ kind: 'load', load });
  // Nothing counts until code and heap of all three are what they are later on: who is slow in the
  // first quiet phase makes every save look good.
  await Promise.all(remotes.map((remote) => remote.ask({ kind: 'save' })));
  await sleep(settlingMs);
  for (const round of [1, 2]) {
    await phase(`${round} nobody saves`);
    await sleep(quietMs);
    for (const remote of remotes) {
      const leads = remote === leader;
      const name = `${round} ${remote.id} saves${leads ? ', the leader' : ''}`;
      await phase(name);
      const { bytes, ms } = await remote.ask({ kind: 'save' });
      saves.push({ id: remote.id, leads, bytes, ms, phase: name });
      await phase(after(name));
      await sleep(freeingMs);
    }
  }
  return { phases: await leader.ask({ kind: 'unload' }), saves };
}

interface Measured {
  readonly most: number;
  readonly perSecond: number;
  readonly phases: Readonly<Record<string, Phase>>;
  readonly saves: readonly Save[];
  /** Of each save with the time after it: what is put off until then is judged as well. */
  readonly p99WithFreeingMs: readonly number[];
  /** Of all such times together, where one collection of V8's counts less. Told, not judged. */
  readonly p99OfAllMs: { readonly quiet: number; readonly saving: number };
}

/** Prints all of it, and judges it. */
function told({ most, perSecond, phases, saves, p99OfAllMs, p99WithFreeingMs }: Measured): Verdict {
  console.table(phases);
  console.table(saves);
  const all = Object.entries(phases);
  const quiet = all.filter(([name]) => isQuiet(name)).map(([, phase]) => phase);
  const during = saves.map(({ phase }) => phases[phase] as Phase);
  const quietPerSecond = mean(quiet.map((phase) => phase.acknowledgedPerSecond));
  const slowest = Math.min(...during.map((phase) => phase.acknowledgedPerSecond));
  const dip = rounded(1 - slowest / quietPerSecond);
  // The worst save against the best time without one: no chance makes it look better than it is.
  const p99Ms = {
    quiet: Math.min(...quiet.map((phase) => phase.p99Ms)),
    saving: Math.max(...during.map((phase) => phase.p99Ms), ...p99WithFreeingMs),
  };
  const p99Ratio = rounded(p99Ms.saving / p99Ms.quiet);
  const errors = all.reduce((sum, [, phase]) => sum + phase.errors, 0);
  const verdict = { isRight: errors === 0, isFast: dip <= dipMax && p99Ratio <= p99RatioMax };
  const bars = { dip, dipMax, p99Ms, p99Ratio, p99RatioMax, p99OfAllMs, p99WithFreeingMs, errors };
  const what = { stateMiB, holding, direct, saveMiBPerSecond, most, perSecond };
  console.log(JSON.stringify({ ...what, phases, saves, ...bars, ...verdict }));
  return verdict;
}

const after = (phase: string): string => `${phase}: after`;
const isQuiet = (phase: string): boolean => phase.endsWith('nobody saves');
const mean = (of: readonly number[]): number => of.reduce((sum, one) => sum + one, 0) / of.length;
const rounded = (of: number): number => Number(of.toFixed(3));

let verdict: Verdict = { isRight: false, isFast: false };
try {
  verdict = await measure();
} finally {
  await Promise.all(remotes.map((remote) => remote.kill()));
  rmSync(folder, { recursive: true, force: true });
}
process.exit(exitCodeOf(verdict));
