/**
 * The soak test: runs a `defineMachine` group and an rsl-server group under a light, varied load,
 * first with faults and then without, and checks that their use of resources levels off.
 */
import { fork } from 'node:child_process';
import { once } from 'node:events';
import { appendFileSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { setTimeout as delay } from 'node:timers/promises';
import { parseArgs } from 'node:util';
import { SeededRandom } from '@rsl/testing';
import pWaitFor from 'p-wait-for';
import { waitOptions } from '../../cluster/deadline.ts';
import { parseIntegerOption, printCounts, skipSuite } from '../suite.ts';
import { faults, Group, roles } from './group.ts';
import { valuesMin } from './growth.ts';
import type { LoadOptions, Ports } from './load.ts';
import {
  findNewestSnapshotSlot,
  measureCpuSeconds,
  measureDisk,
  measureProcess,
  probeEnvironment,
} from './measure.ts';
import { machineProgram, serverProgram } from './programs.ts';
import {
  findMissingActivities,
  findStalledActivities,
  format,
  judgeGrowth,
  type Phase,
  type Sample,
} from './verdict.ts';

const { values } = parseArgs({
  options: {
    minutes: { type: 'string', default: '60' },
    seed: { type: 'string', default: '1' },
    speed: { type: 'string', default: '1' },
    samples: { type: 'string', default: join(tmpdir(), `rsl-soak-${process.pid}.jsonl`) },
  },
});
const minutes = parseIntegerOption('minutes', values.minutes, 1);
const seed = parseIntegerOption('seed', values.seed, 0);
const speed = parseIntegerOption('speed', values.speed, 1);
if (process.platform !== 'linux') skipSuite('soak', 'it reads /proc, which needs Linux');

/** In a shorter run, caches are still filling when the measurements are compared. */
const judgesGrowth = minutes >= 60;
const calmMs = (minutes * 60_000) / 3;
const faultsMs = 2 * calmMs;
const sampleIntervalMs = calmMs / 120;
const faultIntervalMs = Math.min(30_000 / speed, faultsMs / 10);

const directory = mkdtempSync(join(tmpdir(), 'rsl-soak-'));
const random = new SeededRandom(seed);
const machine = new Group(machineProgram, directory, random.fork('machine'));
const server = new Group(serverProgram, directory, random.fork('server'));
const groups = [machine, server];
const currentPorts = (): Ports => ({ machine: machine.ports, server: server.ports });
const samples: Sample[] = [];
const counts: Record<string, number> = {};
const lastSeen = new Map<Group, { firstSlot: number; snapshotSlot: number }>();

// Any exception ends up here. The other processes exit when they see that this one has.
process.on('uncaughtException', (error) => {
  console.error(error);
  finish(groups.flatMap(findUnexpectedExits).concat(error.message));
});
setInterval(() => {
  const exits = groups.flatMap(findUnexpectedExits);
  if (exits.length > 0) finish(exits);
}, 1_000);

console.log(`Soak test of ${minutes} min with seed ${seed}. The samples go to ${values.samples}.`);
writeFileSync(values.samples, '');
await Promise.all(groups.map((group) => group.start()));
const loadOptions: LoadOptions = { seed, speed, ports: currentPorts() };
const clients = fork(new URL('./clients.ts', import.meta.url), [JSON.stringify(loadOptions)], {
  env: { ...process.env, ...probeEnvironment(directory) },
});
clients.on('message', (message) => Object.assign(counts, message));
clients.on('exit', (code, signal) => {
  if (code !== 0) throw new Error(`The clients exited with ${signal ?? code}; see above.`);
});
await once(clients, 'message');
const startMs = performance.now();

await runPhase('faults', (group) => injectFaults(group));
await runPhase('calm', (group) => keepCalm(group));
const cores = measureCpuSeconds(runningPids()) / (performance.now() / 1_000);
clients.send('stop');
await pWaitFor(() => clients.exitCode === 0, waitOptions('the final checks of the clients', 200));
await Promise.all(groups.map((group) => group.checkStatesAgree()));
report();

/** Runs `work` for each group, and takes samples meanwhile. */
async function runPhase(phase: Phase, work: (group: Group) => Promise<void>): Promise<void> {
  await takeSample(phase);
  let isDone = false;
  void Promise.all(groups.map(work)).then(() => (isDone = true));
  for (let isLast = false; !isLast;) {
    await delay(Math.max(1_000, sampleIntervalMs));
    isLast = isDone;
    await takeSample(phase);
  }
}

/** Injects every kind of fault in turn, and each at least once. */
async function injectFaults(group: Group): Promise<void> {
  for (let i = 0; i < faults.length || performance.now() - startMs < faultsMs; i += 1) {
    const fault = faults[i % faults.length] as (typeof faults)[number];
    await keepLeader(group, faultIntervalMs);
    await group.inject(fault);
    count(group, fault, true);
  }
}

/** Lasts longer if the machine is so slow that there would be too few samples. */
async function keepCalm(group: Group): Promise<void> {
  const samplesMin = samples.length + (judgesGrowth ? valuesMin : 0);
  await keepLeader(group, calmMs);
  while (samples.length < samplesMin) await keepLeader(group, sampleIntervalMs);
}

/** Waits, and meanwhile undoes any election that a stall of the machine has caused. */
async function keepLeader(group: Group, durationMs: number): Promise<void> {
  const endMs = performance.now() + durationMs;
  while (performance.now() < endMs) {
    await delay(Math.min(5_000, durationMs));
    await group.restoreLeader();
  }
}

function count(group: Group, activity: string, hasHappened: boolean): void {
  const name = `${group.program.name} ${activity}`;
  counts[name] = (counts[name] ?? 0) + Number(hasHappened);
}

async function takeSample(phase: Phase): Promise<void> {
  clients.send(currentPorts());
  const usage: Sample['usage'] = { clients: await measureProcess(directory, clients.pid ?? 0) };
  await Promise.all(groups.map((group) => measureGroup(group, phase, usage)));
  const seconds = Math.round((performance.now() - startMs) / 1_000);
  const sample = { seconds, phase, usage, counts: { ...counts } };
  if (Math.floor(seconds / 60) > Math.floor((samples.at(-1)?.seconds ?? 0) / 60))
    printProgress(sample);
  samples.push(sample);
  appendFileSync(values.samples, `${JSON.stringify(sample)}\n`);
}

async function measureGroup(group: Group, phase: Phase, usage: Sample['usage']): Promise<void> {
  for (const role of roles) {
    const { options, pid } = group.member(role);
    const keepsProcess = phase === 'calm' || role === 'survivor';
    if (!keepsProcess && role === 'replaced') continue;
    usage[`${group.program.name} ${role}`] = {
      ...(keepsProcess && (await measureProcess(directory, pid))),
      ...measureDisk(options.directory),
    };
  }
  // The test never asks the survivor to save, so these are automatic snapshots.
  const survivor = group.member('survivor');
  const snapshotSlot = findNewestSnapshotSlot(survivor.options.directory);
  const { firstSlot, state } = await group.program.status(survivor);
  const last = lastSeen.get(group) ?? { firstSlot, snapshotSlot };
  count(group, 'snapshots', snapshotSlot > last.snapshotSlot);
  count(group, 'log truncations', firstSlot > last.firstSlot);
  count(group, 'samples led by the survivor', state === 'leader');
  lastSeen.set(group, { firstSlot, snapshotSlot });
}

function printProgress({ phase, seconds, usage }: Sample): void {
  const parts = (['machine survivor', 'server survivor', 'clients'] as const).map((subject) => {
    const { descriptors = 0, external = 0, heap = 0, rss = 0 } = usage[subject] ?? {};
    const sizes = [heap, external, rss].map((bytes) => format('heap', bytes)).join('/');
    return `${subject} ${sizes}, ${descriptors} fds`;
  });
  const time = `${Math.floor(seconds / 60)} min (${phase})`;
  console.log(`${time}, heap/external/RSS in MiB: ${parts.join('; ')}`);
}

function runningPids(): number[] {
  const members = groups.flatMap((group) => roles.map((role) => group.member(role)));
  return [clients, ...members].map(({ pid }) => pid ?? 0);
}

function findUnexpectedExits({ all, program }: Group): string[] {
  return all.flatMap((member) => member.unexpectedExits.map((exit) => `${program.name} ${exit}`));
}

/** Node warns of leaked listeners, and of files that only the garbage collector has closed. */
function findLeakWarnings({ all }: Group): string[] {
  return all.flatMap(({ options: { logFile } }) => {
    const warning = /MaxListenersExceeded.*|Closing file descriptor.*/;
    const match = warning.exec(readFileSync(logFile, 'utf8'));
    return match === null ? [] : [`${logFile}: ${match[0]}`];
  });
}

function report(): void {
  for (const name of Object.keys(counts).sort())
    console.log(`${String(counts[name]).padStart(8)} ${name}`);
  console.log(`No write was lost or doubled, no watch went back, and the final states agree.`);
  console.log(`All processes together used ${cores.toFixed(2)} cores.`);
  const problems = [
    ...groups.flatMap(findUnexpectedExits),
    ...groups.flatMap(findLeakWarnings),
    ...findMissingActivities(samples),
  ];
  const growth = judgeGrowth(samples);
  if (growth.table !== '')
    console.log(`The floor in the second and in the last quarter of each phase:\n${growth.table}`);
  if (judgesGrowth) problems.push(...growth.problems, ...findStalledActivities(samples));
  else console.log('Growth was NOT checked: that needs a run of at least 60 minutes.');
  finish(problems);
}

function finish(problems: readonly string[]): never {
  for (const member of groups.flatMap(({ all }) => all)) member.signal('SIGKILL');
  for (const problem of problems) console.error(`FAILED ${problem}`);
  if (problems.length > 0) console.error(`The data and the logs are in ${directory}.`);
  else rmSync(directory, { recursive: true, maxRetries: 5 });
  printCounts(problems.length > 0 ? { failed: 1 } : { passed: 1 });
  process.exit(problems.length > 0 ? 1 : 0);
}
