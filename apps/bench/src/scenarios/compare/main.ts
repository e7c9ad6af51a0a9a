/** `bench compare`: measures one workload on three durable replicas of RSL, PostgreSQL and etcd. */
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

interface Settings {
  readonly small?: boolean;
  readonly rounds?: number;
  /** The round trips between replicas. 0 stands for the loopback interface. */
  readonly roundTripMs: readonly number[];
  readonly chart?: string;
  readonly save?: string;
  readonly load?: string;
}

/**
 * Each load first runs for `warmUpMs`, because V8 needs about 20 s to optimize a node on two cores.
 * In each round, it then runs for `settleMs` before it is measured.
 */
const fullTiming = { warmUpMs: 3_000, settleMs: 200, measureMs: 1_000, rounds: 5 };
const smallTiming = { warmUpMs: 1, settleMs: 0, measureMs: 200, rounds: 1, allowsElection: true };
type Load = (ms: number) => Promise<Measurement>;
type Timing = typeof fullTiming & { readonly allowsElection?: boolean };

export async function run(settings: Settings): Promise<Verdict> {
  const { chart, load, save, small } = settings;
  const results = load
    ? (JSON.parse(readFileSync(load, 'utf8')) as Results)
    : await measure(settings);
  const isFast = printResults(results) || small === true;
  for (const problem of results.problems) console.error(`error: ${problem}`);
  const verdict = { isCorrect: results.problems.length === 0, isFast };
  if (save !== undefined) writeFile(save, `${JSON.stringify(results)}\n`);
  if (chart !== undefined) writeFile(chart, drawChart(results));
  console.log(JSON.stringify({ ...results, ...verdict }));
  return verdict;
}

function writeFile(path: string, text: string): void {
  mkdirSync(dirname(path), { recursive: true });
  writeFileSync(path, text);
}

async function measure(settings: Settings): Promise<Results> {
  if (settings.roundTripMs.some((ms) => ms > 0)) await checkCanDelay();
  const defaults = settings.small ? smallTiming : fullTiming;
  const timing = { ...defaults, rounds: settings.rounds ?? defaults.rounds };
  const samples: Sample[] = [];
  const problems: string[] = [];
  for (const roundTripMs of settings.roundTripMs) {
    console.log(`Measuring with a delay of ${roundTripMs} ms...`);
    await withTestbed(async (testbed) => {
      samples.push(...(await measureSystems(testbed, roundTripMs, timing)));
    }).catch((error: unknown) => problems.push(`delay of ${roundTripMs} ms: ${String(error)}`));
  }
  return { samples, problems, machine: describeMachine() };
}

/** Only one system has load at a time. Throws if a transfer fails or a check at the end does. */
async function measureSystems(testbed: Testbed, roundTripMs: number, timing: Timing) {
  const all = [];
  for (const name of Object.keys(systems) as SystemName[])
    all.push(await startSystem(testbed, name, roundTripMs));
  // Finish writing the files of the setup, which would otherwise compete for the disk.
  await runProgram(['sync', '--file-system', testbed.directory]);
  for (const system of all) await system.runLoads(/* settleMs */ 0, timing.warmUpMs);
  const samples: Sample[] = [];
  for (let round = 0; round < timing.rounds; round += 1) {
    for (const system of all)
      samples.push(...(await system.runLoads(timing.settleMs, timing.measureMs)));
  }
  for (const system of all) await system.verify(timing);
  return samples;
}

async function checkCanDelay(): Promise<void> {
  const script = 'for name in ip ping vde_switch wirefilter; do command -v $name || exit; done';
  await runProgram(['unshare', '--net', 'sh', '-c', script]).catch((cause: unknown) => {
    const packages = 'iproute2, iputils-ping, vde-switch and vde-wirefilter';
    throw new Error(`cannot delay packets; run as root, and install ${packages}`, { cause });
  });
}

async function startSystem(testbed: Testbed, name: SystemName, roundTripMs: number) {
  const { forms, start } = systems[name];
  const hosts = await createHosts(testbed, roundTripMs);
  const ping = async (from: Host, ms: number) =>
    roundTripMs === 0 ? 0 : measureRoundTripMs(from, hosts[from === hosts[0] ? 1 : 0] as Host, ms);
  const idlePingMs = await ping(hosts[0] as Host, 500);
  const secret = randomUUID();
  const running = await start(testbed, hosts, secret);
  const leader = await running.findLeader();
  const options = { launcher: leader.launcher, nodeFlags: [] };
  const { rpc: client } = testbed.start<ComparedClient>('compared-client', options);
  await client.open(name, leader, secret);

  const labels = { system: `${name} ${running.version}`.trim(), roundTripMs, idlePingMs };
  const statsOf = (measurement: Measurement) => {
    if (measurement.errors === 0) return computeStats(measurement);
    throw new Error(`${measurement.errors} transfers failed in ${name}: ${measurement.firstError}`);
  };
  const { leaderBalances, measureOnLeader } = running;
  return {
    async runLoads(settleMs: number, measureMs: number): Promise<Sample[]> {
      const samples: Sample[] = [];
      const sample = async (form: string, callers: number, load: Load): Promise<void> => {
        statsOf(await load(settleMs));
        const [measurement, pingMs] = await Promise.all([load(measureMs), ping(leader, measureMs)]);
        const { commandsPerSecond: perSecond, p50Us } = statsOf(measurement);
        samples.push({ ...labels, form, callers, perSecond, p50Ms: p50Us / 1_000, pingMs });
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
    /** Throws if a balance is wrong or the leader has changed. */
    async verify({ allowsElection }: Timing): Promise<void> {
      await client.verify(await leaderBalances?.());
      if (!allowsElection && (await running.findLeader()) !== leader)
        throw new Error(`the leader of ${name} changed`);
    },
  };
}
