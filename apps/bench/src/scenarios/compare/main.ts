/** `bench compare`: measures workloads on three durable replicas of RSL, PostgreSQL and etcd. */
import { randomUUID } from 'node:crypto';
import { mkdirSync, readFileSync, writeFileSync } from 'node:fs';
import { dirname } from 'node:path';
import { computeStats, describeMachine } from '../../summary.ts';
import { type Testbed, withTestbed } from '../../testbed.ts';
import type { Verdict } from '../../verdict.ts';
import type { Measurement } from '../../workload.ts';
import { type ComparedClient, type SystemName, systems } from './client.ts';
import { createHosts, type Host, measureRoundTripMs, runProgram } from './hosts.ts';
import { drawChart, onLeader, printResults, type Results, type Sample } from './results.ts';
import { type RunningSystem, type WorkloadName, workloadNames } from './system.ts';

interface Settings {
  readonly small?: boolean;
  readonly workload?: WorkloadName;
  readonly rounds?: number;
  /** The round trips between replicas. 0 stands for the loopback interface. */
  readonly roundTripMs: readonly number[];
  readonly chart?: string;
  readonly save?: string;
  readonly load?: readonly string[];
}

/**
 * In each round, a load runs for `settleMs` before it is measured. Concurrent orders run longer, so
 * that their rounds include snapshots.
 */
const fullTiming = { settleMs: 200, measureMs: 1_000, concurrentOrdersMs: 3_000, rounds: 5 };
const smallTiming = { settleMs: 0, measureMs: 200, concurrentOrdersMs: 200, rounds: 1 };
type Load = (ms: number) => Promise<Measurement>;
type Setup = Pick<Sample, 'roundTripMs' | 'workload'>;

export async function run(settings: Settings): Promise<Verdict> {
  const { chart, load, save, small } = settings;
  const results = load ? readResults(load) : await measure(settings);
  const isFast = printResults(results) || small === true;
  for (const problem of results.problems) console.error(`error: ${problem}`);
  const verdict = { isCorrect: results.problems.length === 0, isFast };
  if (save !== undefined) writeFile(save, `${JSON.stringify(results)}\n`);
  if (chart !== undefined) writeFile(chart, drawChart(results));
  console.log(JSON.stringify({ ...results, ...verdict }));
  return verdict;
}

function readResults(files: readonly string[]): Results {
  const all = files.map((file) => JSON.parse(readFileSync(file, 'utf8')) as Results);
  return {
    samples: all.flatMap(({ samples }) => samples),
    problems: all.flatMap(({ problems }) => problems),
    machine: (all[0] as Results).machine,
  };
}

function writeFile(path: string, text: string): void {
  mkdirSync(dirname(path), { recursive: true });
  writeFileSync(path, text);
}

async function measure(settings: Settings): Promise<Results> {
  if (settings.roundTripMs.some((ms) => ms > 0)) await checkCanDelay();
  const samples: Sample[] = [];
  const problems: string[] = [];
  for (const roundTripMs of settings.roundTripMs) {
    for (const workload of settings.workload ? [settings.workload] : workloadNames) {
      const title = `${workload} with a delay of ${roundTripMs} ms`;
      console.log(`Measuring ${title}...`);
      await withTestbed(async (testbed) => {
        samples.push(...(await measureSystems(testbed, { roundTripMs, workload }, settings)));
      }).catch((error: unknown) => problems.push(`${title}: ${String(error)}`));
    }
  }
  return { samples, problems, machine: describeMachine() };
}

/** Only one system has load at a time. Throws if a command fails or a check at the end does. */
async function measureSystems(testbed: Testbed, setup: Setup, { rounds, small }: Settings) {
  const timing = small ? smallTiming : fullTiming;
  const all = [];
  for (const name of Object.keys(systems) as SystemName[]) {
    if (systems[name].forms[setup.workload].length > 0)
      all.push(await startSystem(testbed, name, setup, small === true));
  }
  // Finish writing the files of the setup, which would otherwise compete for the disk.
  await runProgram(['sync', '--file-system', testbed.directory]);
  for (const { runLoads, warmUpMsPerLoad } of all)
    await runLoads(/* settleMs */ 0, () => (small ? 1 : warmUpMsPerLoad));
  const msOf = (callers: number): number =>
    setup.workload === 'orders' && callers > 1 ? timing.concurrentOrdersMs : timing.measureMs;
  const samples: Sample[] = [];
  for (let round = 0; round < (rounds ?? timing.rounds); round += 1) {
    for (const { runLoads } of all) samples.push(...(await runLoads(timing.settleMs, msOf)));
  }
  for (const system of all) await system.verify({ allowsElection: small === true });
  return samples;
}

async function checkCanDelay(): Promise<void> {
  const script = 'for name in ip ping vde_switch wirefilter; do command -v $name || exit; done';
  await runProgram(['unshare', '--net', 'sh', '-c', script]).catch((cause: unknown) => {
    const packages = 'iproute2, iputils-ping, vde-switch and vde-wirefilter';
    throw new Error(`cannot delay packets; run as root, and install ${packages}`, { cause });
  });
}

/** The time includes the leader's last receipts, so that a backlog cannot raise the rate. */
async function measureLoad(name: SystemName, running: RunningSystem, load: Load, ms: number) {
  const countSnapshots = async (): Promise<number> => (await running.countSnapshots?.()) ?? 0;
  const snapshotsBefore = await countSnapshots();
  const measurement = await load(ms);
  const { errors, firstError } = measurement;
  if (errors > 0) throw new Error(`${errors} commands failed in ${name}: ${firstError}`);
  const endMs = performance.now();
  await running.waitForReceipts?.();
  const stats = computeStats({ ...measurement, ms: measurement.ms + performance.now() - endMs });
  const snapshots = (await countSnapshots()) - snapshotsBefore;
  return { perSecond: stats.commandsPerSecond, p50Ms: stats.p50Us / 1_000, snapshots };
}

async function startSystem(testbed: Testbed, name: SystemName, setup: Setup, isSmall: boolean) {
  const { roundTripMs, workload } = setup;
  const callersMax = (isSmall ? systems[name].smallCallersMax : undefined) ?? Infinity;
  const forms = systems[name].forms[workload].map((form) => ({
    ...form,
    callerCounts: form.callerCounts.filter((callers) => callers <= callersMax),
  }));
  const hosts = await createHosts(testbed, roundTripMs);
  const ping = async (from: Host, ms: number) =>
    roundTripMs === 0 ? 0 : measureRoundTripMs(from, hosts[from === hosts[0] ? 1 : 0] as Host, ms);
  const idlePingMs = await ping(hosts[0] as Host, 500);
  const secret = randomUUID();
  const running = await systems[name].start(testbed, hosts, secret, workload);
  const leader = await running.findLeader();
  const options = { launcher: leader.launcher, nodeFlags: [] };
  const { rpc: client } = testbed.start<ComparedClient>(`${workload}-client`, options);
  await client.open(name, leader, secret);

  const labels = { system: `${name} ${running.version}`.trim(), ...setup, idlePingMs };
  const { measureOnLeader, readActivity } = running;
  const loadCount = forms.flatMap((form) => form.callerCounts).length + (measureOnLeader ? 1 : 0);
  return {
    warmUpMsPerLoad: systems[name].warmUpMs / loadCount,
    async runLoads(this: void, settleMs: number, msOf: (callers: number) => number) {
      const samples: Sample[] = [];
      const sample = async (form: string, callers: number, load: Load): Promise<void> => {
        if (settleMs > 0) await measureLoad(name, running, load, settleMs);
        const measuring = measureLoad(name, running, load, msOf(callers));
        const [figures, pingMs] = await Promise.all([measuring, ping(leader, msOf(callers))]);
        samples.push({ ...labels, form, callers, ...figures, pingMs });
      };
      for (const form of forms) {
        await client.useForm(form);
        for (const callers of form.callerCounts)
          await sample(form.name, callers, (ms) => client.measure(callers, ms));
      }
      if (measureOnLeader !== undefined)
        await sample(onLeader.form, 0, (ms) => measureOnLeader(onLeader.perSecond, ms));
      return samples;
    },
    /** Throws if the state is wrong or the leader has changed. */
    async verify({ allowsElection }: { readonly allowsElection: boolean }): Promise<void> {
      await client.verify((await readActivity?.()) ?? {});
      if (!allowsElection && (await running.findLeader()) !== leader)
        throw new Error(`the leader of ${name} changed`);
    },
  };
}
