/**
 * Tests the limits of rsl-server. Sends the costliest requests that they allow to groups of three
 * processes, with the default heap and with a small one. Prints what each request costs, and fails
 * if one ends a process or blocks the leader for long. Costs are read from Linux's /proc.
 */
import { mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { parseArgs } from 'node:util';
import { exitWithUsageError, parseIntegerOption, printCounts, skipSuite } from '../suite.ts';
import { type PreparedRequest, ServerGroup, settle } from './server-group.ts';
import { worstRequests } from './server-requests.ts';

const { values, positionals: filters } = parseArgs({
  options: { 'heap-mib': { type: 'string', multiple: true, default: ['0', '128'] } },
  allowPositionals: true,
});
/** 0 stands for Node's default. */
const heapsMiB = values['heap-mib'].map((text) => parseIntegerOption('heap-mib', text, 0));
const pingIntervalMs = 10;
/** In CPU time. A longer stall means that the limits on work have missed a cost. */
const stallMsMax = 1_000;

if (process.platform !== 'linux') skipSuite('worst-requests', 'it needs Linux');
const counts = { passed: 0, failed: 0 };
let longestStall = { ms: 0, name: '' };
const requests = worstRequests.filter(
  ({ name }) => filters.length === 0 || filters.some((filter) => name.includes(filter)),
);
if (requests.length === 0)
  exitWithUsageError(`No request has a name that contains "${filters.join('" or "')}".`);
for (const heapMiB of heapsMiB) await runRequests(heapMiB);
console.log(`\nThe longest stall was ${longestStall.ms.toFixed(0)} ms: ${longestStall.name}.`);
printCounts(counts);
process.exitCode = counts.failed > 0 ? 1 : 0;

async function runRequests(heapMiB: number): Promise<void> {
  console.log(`\nWith ${heapMiB === 0 ? 'the default' : `a ${heapMiB} MiB`} heap`);
  printRow('request', ['bytes', 'CPU ms', 'stall ms', 'µs/byte', 'MiB', 'bytes/byte'], 'reply');
  const environment = heapMiB === 0 ? {} : { NODE_OPTIONS: `--max-old-space-size=${heapMiB}` };
  const directory = mkdtempSync(join(tmpdir(), 'rsl-worst-requests-'));
  let group: ServerGroup | undefined;
  try {
    for (const request of requests) {
      const isNew = group === undefined;
      group ??= await ServerGroup.start(mkdtempSync(join(directory, 'group-')), environment);
      try {
        const leaderIndex = await group.reset();
        if (isNew) await settle();
        await measure(request.name, await request.prepare(group), group, leaderIndex);
        counts.passed++;
      } catch (error) {
        counts.failed++;
        console.log(`FAILED ${request.name}: ${String(error)}`);
        await group.close();
        group = undefined;
      }
    }
  } finally {
    await group?.close();
    rmSync(directory, { recursive: true, force: true });
  }
}

/** Prints the highest cost of the request on any process. Throws if it exceeds `stallMsMax`. */
async function measure(
  name: string,
  request: PreparedRequest,
  group: ServerGroup,
  leaderIndex: number,
): Promise<void> {
  const meters = group.pids.map(startMeter);
  const stopWatching = watchForStalls(group, leaderIndex);
  const reply = await request.send().catch(String);
  const stallMs = await stopWatching();
  if (stallMs > longestStall.ms) longestStall = { ms: stallMs, name };
  const pingAll = () => Promise.all(group.pids.map((_, index) => group.ping(index)));
  await pingAll();
  const costs = meters.map((read) => read());
  const cpuMs = Math.max(...costs.map((cost) => cost.cpuMs));
  const memoryBytes = Math.max(...costs.map((cost) => cost.memoryBytes));
  const { bytes } = request;
  const times = [cpuMs.toFixed(0), stallMs.toFixed(0), ((1_000 * cpuMs) / bytes).toFixed(2)];
  const memory = [(memoryBytes / 2 ** 20).toFixed(0), (memoryBytes / bytes).toFixed(0)];
  printRow(name, [String(bytes), ...times, ...memory], JSON.stringify(reply.slice(0, 40)));
  if (stallMs > stallMsMax) throw new Error(`it blocked the leader for over ${stallMsMax} ms`);
  await settle();
  await pingAll(); // A process may also end after its reply.
}

/** Returns a function that reports the CPU time and the peak growth in resident memory so far. */
function startMeter(pid: number): () => { cpuMs: number; memoryBytes: number } {
  writeFileSync(`/proc/${pid}/clear_refs`, '5'); // Resets the peak to the current size.
  const [cpuMsBefore, bytesBefore] = [cpuMsOf(pid), peakBytesOf(pid)];
  return () => ({
    cpuMs: cpuMsOf(pid) - cpuMsBefore,
    memoryBytes: Math.max(0, peakBytesOf(pid) - bytesBefore),
  });
}

/**
 * Pings a process until the returned function is called. That function returns the most CPU time
 * that the process used between two answers, which depends little on the machine's other load.
 */
function watchForStalls(group: ServerGroup, index: number): () => Promise<number> {
  const pid = group.pids[index] as number;
  const state = { isWatching: true, longestMs: 0 };
  const watch = async (): Promise<void> => {
    for (let beforeMs = cpuMsOf(pid); state.isWatching;) {
      await sleep(pingIntervalMs);
      await group.ping(index);
      const afterMs = cpuMsOf(pid);
      state.longestMs = Math.max(state.longestMs, afterMs - beforeMs);
      beforeMs = afterMs;
    }
  };
  const watching = watch();
  watching.catch(() => {}); // The returned function reports the error.
  return async () => {
    state.isWatching = false;
    await watching;
    return state.longestMs;
  };
}

/** The CPU time of the process's main thread. */
function cpuMsOf(pid: number): number {
  return Number.parseInt(readFileSync(`/proc/${pid}/schedstat`, 'utf8'), 10) / 1e6;
}

function peakBytesOf(pid: number): number {
  return 1024 * Number(/VmHWM:\s+(\d+)/.exec(readFileSync(`/proc/${pid}/status`, 'utf8'))?.[1]);
}

function printRow(name: string, numbers: readonly string[], reply: string): void {
  console.log(`${name.padEnd(50)}${numbers.map((text) => text.padStart(11)).join('')}  ${reply}`);
}
