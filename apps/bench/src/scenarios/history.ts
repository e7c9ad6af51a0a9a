/**
 * `bench history`: archives a load of orders, and compares `rsl history` with `rsl replay` on that
 * archive. A further run samples the memory of `rsl history`.
 */
import { spawn } from 'node:child_process';
import { once } from 'node:events';
import type { Readable } from 'node:stream';
import { text } from 'node:stream/consumers';
import { connect } from '@rsl/node';
import { openArchive } from '@rsl/snapshot/archive';
import { findFreeAddresses } from '../free-ports.ts';
import { median, roundTo } from '../math.ts';
import { ProcessGroup } from '../process-group.ts';
import { rslCommandPath } from '../rsl-command.ts';
import { type Testbed, withTestbed } from '../testbed.ts';
import type { shop } from '../typed/machines/shop.ts';
import type { NodeProcess } from '../typed/processes.ts';
import { RandomOrders } from '../typed/shop.ts';
import type { Verdict } from '../verdict.ts';
import { startArchiver } from './archiver/main.ts';

const fullSize = { calls: 180_000, callers: 256, rounds: 3 };
const smallSize = { calls: 1, callers: 8, rounds: 1 };
const targets = { ratioMin: 0.6, growthMbMax: 4 };
const workload = { typedLoad: 'orders', store: 'file', isolation: 'inline', inFlight: 1 };

interface Usage {
  readonly cpuMs: number;
  /** The live memory, several times per second. Only a process with `--expose-gc` has samples. */
  readonly samplesMb: readonly number[];
}

/** Runs in the measured process, and writes its `Usage` to file descriptor 3. */
const probe = `
import { writeSync } from 'node:fs';
const samplesMb = [];
setInterval(() => {
  if (globalThis.gc === undefined) return;
  gc(), gc();
  const { external, heapUsed } = process.memoryUsage();
  samplesMb.push((heapUsed + external) / 1e6);
}, 300).unref();
process.on('exit', () => {
  const { system, user } = process.cpuUsage();
  writeSync(3, JSON.stringify({ cpuMs: (system + user) / 1e3, samplesMb }));
});`;

/** Runs `rsl`, and counts the lines that it prints. */
async function measureRsl(args: readonly string[], nodeFlags: readonly string[] = []) {
  const flags = [...nodeFlags, `--import=data:text/javascript,${encodeURIComponent(probe)}`];
  const startMs = performance.now();
  const child = spawn(process.execPath, [...flags, rslCommandPath(), ...args], {
    stdio: ['ignore', 'pipe', 'inherit', 'pipe'],
  });
  let lines = 0;
  child.stdout?.on('data', (chunk: Buffer) => {
    for (let i = chunk.indexOf(10); i >= 0; i = chunk.indexOf(10, i + 1)) lines += 1;
  });
  const [usage, [code]] = await Promise.all([
    text(child.stdio[3] as Readable),
    once(child, 'close'),
  ]);
  if (code !== 0) throw new Error(`rsl ${args.join(' ')} has exited with code ${code}`);
  return { ...(JSON.parse(usage) as Usage), lines, ms: performance.now() - startMs };
}

async function fillArchive(testbed: Testbed, size: typeof fullSize) {
  const addresses = await findFreeAddresses(1);
  const options = { setup: { workload } };
  const group = new ProcessGroup<NodeProcess>(testbed, 'typed-node', addresses, options);
  await group.findLeader();
  const client = connect<typeof shop>({ addresses });
  const { catchUp, directory, kill } = await startArchiver({ addresses, client, testbed });
  const callers = Array.from({ length: size.callers }, () => client.commands);
  let calls = 0;
  while (calls < size.calls) {
    const load = await new RandomOrders().measure(callers, { ms: 200, withReceipt: true });
    if (load.errors > 0) throw new Error(`a call has failed: ${load.firstError}`);
    calls += load.completed;
  }
  await catchUp();
  await client.close();
  await Promise.all([kill(), ...group.running.map((node) => node.kill())]);
  return { calls, directory };
}

export function run({ small }: { readonly small?: boolean }): Promise<Verdict> {
  return withTestbed(async (testbed) => {
    const size = small ? smallSize : fullSize;
    const { calls, directory } = await fillArchive(testbed, size);
    const { decidedThrough, firstSlot, releasesDirectory } = await openArchive(directory);
    const source = [`--archive=${directory}`, `--releases=${releasesDirectory}`];
    const rounds = [];
    while (rounds.length < size.rounds) {
      const replay = await measureRsl(['replay', ...source, `--start-through=${firstSlot - 1}`]);
      rounds.push({ replay, history: await measureRsl(['history', ...source]) });
    }
    const { lines, samplesMb } = await measureRsl(['history', ...source], ['--expose-gc']);
    // The first samples include the start of the process.
    const [, earlyMb = 0, , lateMb = 0] = [0, 1, 2, 3].map((quarter) => {
      const [start, end] = [quarter, quarter + 1].map((n) => (n * samplesMb.length) / 4);
      return roundTo(Math.max(0, ...samplesMb.slice(start, end)), 1);
    });
    const speed = {
      replayPerSecond: Math.round(median(rounds.map(({ replay }) => (1e3 * calls) / replay.ms))),
      historyPerSecond: Math.round(median(rounds.map(({ history }) => (1e3 * calls) / history.ms))),
      ratio: roundTo(median(rounds.map(({ history, replay }) => replay.ms / history.ms)), 2),
      cpuRatio: roundTo(median(rounds.map((one) => one.replay.cpuMs / one.history.cpuMs)), 2),
    };
    const isFast = speed.ratio >= targets.ratioMin && lateMb - earlyMb <= targets.growthMbMax;
    const verdict = { isCorrect: lines > calls, isFast: small === true || isFast };
    const range = { calls, lines, slots: decidedThrough - firstSlot + 1 };
    console.log(
      JSON.stringify({ ...range, speed, memory: { earlyMb, lateMb }, targets, ...verdict }),
    );
    return verdict;
  });
}
