/**
 * Creates and deletes many groups on three hosts in this process. Prints the resources in use
 * before, while all groups exist, and afterwards. Needs `--expose-gc`.
 */
import fs from 'node:fs';
import { join } from 'node:path';
import timers from 'node:timers/promises';
import v8 from 'node:v8';
import { bank } from '@rsl/fixtures/node/bank.ts';
import { connect, type HostOptions, silentLogger, startHost } from '../src/index.ts';

export interface ChurnOptions {
  readonly hosts: readonly Pick<HostOptions, 'dataDir' | 'id' | 'members'>[];
  readonly segmentBytes: number;
  readonly groupCount: number;
}

export interface Usage {
  /** Excludes the code that V8 compiles during the run. */
  readonly heapBytes: number;
  readonly bufferBytes: number;
  readonly rssBytes: number;
  readonly descriptors: number;
  readonly timers: number;
  readonly diskBytes: number;
  readonly files: number;
  /** The logs' segments, including the preallocated ones. */
  readonly logFiles: number;
  /** The nodes and replicas that have not been garbage collected. */
  readonly liveObjects: number;
}

export type ChurnResult = Record<'before' | 'during' | 'after', Usage>;

const options = JSON.parse(process.argv[2] ?? '') as ChurnOptions;
const patiently = { timeoutMs: 600_000 };
const concurrency = 20;
/** Three hosts share this process's event loop, so their timers must be cheap. */
const timings = { tickMs: 250, heartbeatMs: 1_000, electionTimeoutMsMin: 3_000 };
const log = { segmentBytes: options.segmentBytes };
const hosts = await Promise.all(
  options.hosts.map((host) => startHost({ ...host, log, logger: silentLogger })),
);
const addresses = hosts.map(({ address }) => address);
let references: WeakRef<object>[] = [];

async function createGroup(group: string): Promise<void> {
  const nodes = await Promise.all(
    hosts.map((host) => host.startNode({ group, machine: bank, timings })),
  );
  references.push(...nodes.flatMap((node) => [new WeakRef(node), new WeakRef(node.replica)]));
  await nodes[0]?.createGroup(patiently);
  // This only saves the wait for an election, which may also have begun already.
  await nodes[0]?.campaign().catch(() => {});
  await nodes[0]?.commands.open('x'.repeat(20_000), patiently);
  // Every tenth group also has a client and a snapshot.
  if (!group.endsWith('0')) return;
  const client = connect<typeof bank>({ addresses, group, logger: silentLogger });
  await client.commands.open('alice', patiently);
  await client.close();
  await nodes[0]?.snapshots.saveNow();
}

async function deleteGroup(group: string): Promise<void> {
  await Promise.all(hosts.map((host) => host.deleteGroup(group)));
}

async function forEachGroup(prefix: string, count: number, run: typeof createGroup) {
  let next = 0;
  const work = async (): Promise<void> => {
    while (next < count) await run(`${prefix}-${next++}`);
  };
  await Promise.all(Array.from({ length: concurrency }, work));
}

function measure(): Usage {
  for (let i = 0; i < 3; i += 1) globalThis.gc?.();
  references = references.filter((reference) => reference.deref() !== undefined);
  const { arrayBuffers, heapUsed, rss } = process.memoryUsage();
  const paths = options.hosts.flatMap(({ dataDir }) =>
    fs.readdirSync(dataDir, { recursive: true }).map((name) => join(dataDir, String(name))),
  );
  const stats = paths.map((path) => fs.statSync(path, { throwIfNoEntry: false }));
  return {
    heapBytes: heapUsed - v8.getHeapCodeStatistics().code_and_metadata_size,
    bufferBytes: arrayBuffers,
    rssBytes: rss,
    descriptors: fs.readdirSync('/dev/fd').length,
    timers: process.getActiveResourcesInfo().filter((name) => name === 'Timeout').length,
    diskBytes: stats.reduce((sum, stat) => sum + (stat?.isFile() === true ? stat.size : 0), 0),
    files: paths.length,
    logFiles: paths.filter((path, i) => stats[i] && /\.log$|spare-\d+$/.test(path)).length,
    liveObjects: references.length,
  };
}

/** Measures until `isSettled`, because space is reclaimed in the background. */
async function measureWhen(isSettled: (usage: Usage) => boolean): Promise<Usage> {
  for (;;) {
    await timers.setTimeout(200);
    const usage = measure();
    if (isSettled(usage)) return usage;
    process.stderr.write(`${JSON.stringify(usage)}\n`);
  }
}

// The first groups load code and start the hosts' connections, which the starting level includes.
await forEachGroup('first', 3, createGroup);
await forEachGroup('first', 3, deleteGroup);
// An empty log has the segment that it writes to, and has preallocated the next one.
const before = await measureWhen(
  ({ liveObjects, logFiles }) => liveObjects === 0 && logFiles === 2 * hosts.length,
);
await forEachGroup('group', options.groupCount, createGroup);
const during = measure();
await forEachGroup('group', options.groupCount, deleteGroup);
const after = await measureWhen(
  (usage) =>
    usage.liveObjects === 0 &&
    (['descriptors', 'diskBytes', 'files', 'timers'] as const).every(
      (name) => usage[name] <= before[name],
    ),
);
console.log(JSON.stringify({ before, during, after } satisfies ChurnResult));
await Promise.all(hosts.map((host) => host.close()));
