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

/** A system warms up once. Each load then runs for `settleMs` before it is measured. */
const fullTiming = { warmUpMs: 3_000, settleMs: 200, measureMs: 1_000, rounds: 3 };
const smallTiming = { warmUpMs: 0, settleMs: 0, measureMs: 200, rounds: 1, allowsElection: true };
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

/** Only one system runs at a time, and each round starts it with new data. */
async function measure(settings: Settings): Promise<Results> {
  if (settings.roundTripMs.some((ms) => ms > 0)) await checkCanDelay();
  const timing = settings.small ? smallTiming : fullTiming;
  const samples: Sample[] = [];
  const problems: string[] = [];
  for (const roundTripMs of settings.roundTripMs) {
    for (let round = 1; round <= (settings.rounds ?? timing.rounds); round += 1) {
      for (const name of Object.keys(systems) as SystemName[]) {
        const title = `${name} with a delay of ${roundTripMs} ms, round ${round}`;
        console.log(`Measuring ${title}...`);
        await withTestbed(async (testbed) => {
          samples.push(...(await measureSystem(testbed, name, roundTripMs, timing)));
        }).catch((error: unknown) => problems.push(`${title}: ${String(error)}`));
      }
    }
  }
  return { samples, problems, machine: describeMachine() };
}

async function checkCanDelay(): Promise<void> {
  const script = 'for name in ip ping vde_switch wirefilter; do command -v $name || exit; done';
  await runProgram(['unshare', '--net', 'sh', '-c', script]).catch((cause: unknown) => {
    const packages = 'iproute2, iputils-ping, vde-switch and vde-wirefilter';
    throw new Error(`cannot delay packets; run as root, and install ${packages}`, { cause });
  });
}

/** Throws if a transfer fails, the leader changes or a balance is wrong. */
async function measureSystem(
  testbed: Testbed,
  name: SystemName,
  roundTripMs: number,
  { allowsElection, measureMs, settleMs, warmUpMs }: Timing,
): Promise<Sample[]> {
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
  // Finish writing the files of the setup, which would otherwise compete for the disk.
  await runProgram(['sync', '--file-system', testbed.directory]);

  const samples: Sample[] = [];
  const labels = { system: `${name} ${running.version}`.trim(), roundTripMs, idlePingMs };
  const statsOf = (measurement: Measurement) => {
    if (measurement.errors === 0) return computeStats(measurement);
    throw new Error(`${measurement.errors} transfers failed in ${name}: ${measurement.firstError}`);
  };
  const sample = async (
    form: string,
    callers: number,
    load: (ms: number) => Promise<Measurement>,
  ) => {
    statsOf(await load(samples.length === 0 ? warmUpMs : settleMs));
    const [measurement, pingMs] = await Promise.all([load(measureMs), ping(leader, measureMs)]);
    const { commandsPerSecond: perSecond, p50Us } = statsOf(measurement);
    samples.push({ ...labels, form, callers, perSecond, p50Ms: p50Us / 1_000, pingMs });
  };
  for (const form of forms) {
    await client.useForm(form);
    for (const callers of form.callerCounts)
      await sample(form.name, callers, (ms) => client.measure(callers, ms));
  }
  const { leaderBalances, measureOnLeader } = running;
  if (measureOnLeader !== undefined)
    await sample(onLeader.form, 0, (ms) => measureOnLeader(onLeader.perSecond, ms));
  await client.verify(await leaderBalances?.());
  if (!allowsElection && (await running.findLeader()) !== leader)
    throw new Error(`the leader of ${name} changed`);
  return samples;
}
