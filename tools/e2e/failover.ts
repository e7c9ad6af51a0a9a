/**
 * Measures how long writes are unavailable when the leader is killed, paused or partitioned under
 * load, and checks that no acknowledged write is lost. Prints a JSON summary as the last line.
 */
import { mkdirSync, mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { parseArgs } from 'node:util';
import type { Redis } from 'ioredis';
import pWaitFor from 'p-wait-for';
import { waitOptions } from '../cluster/deadline.ts';
import { localHosts, NamespaceHosts, namespacesUnavailableReason } from '../cluster/hosts.ts';
import { freePortRange } from '../cluster/ports.ts';
import {
  waitForLeader,
  median,
  portsPerServer,
  type ServerProcess,
  createGroup,
  createServers,
  fetchInfo,
} from '../cluster/servers.ts';
import {
  checkSpeedOption,
  parseIntegerOption,
  reportMissedSpeedTarget,
  skipPart,
} from './suite.ts';

const { values } = parseArgs({
  options: { rounds: { type: 'string', default: '20' }, ...checkSpeedOption },
});
const rounds = parseIntegerOption('rounds', values.rounds, 1);

/** Enforced only with --check-speed. */
const medianMsMax = 1_000;
const writersPerServer = 8;

type FaultKind = 'kill' | 'pause' | 'partition';

/** Continuously writes unique keys through one server and records the acknowledged ones. */
class WriteLoad {
  readonly server: ServerProcess;
  readonly client: Redis;
  readonly acknowledged: string[] = [];
  errors = 0;
  #isRunning = true;
  #sent = 0;
  /** Called for every acknowledgement, with the time at which the write was sent. */
  onAcknowledged: (sentAtMs: number) => void = () => {};

  constructor(server: ServerProcess) {
    this.server = server;
    this.client = server.createClient();
    for (let i = 0; i < writersPerServer; i += 1) void this.#write();
  }

  stop(): void {
    this.#isRunning = false;
  }

  async #write(): Promise<void> {
    while (this.#isRunning) {
      this.#sent += 1;
      const key = `s${this.server.id}:${this.#sent}`;
      const sentAtMs = performance.now();
      try {
        await this.client.set(key, key);
        this.acknowledged.push(key);
        this.onAcknowledged(sentAtMs);
      } catch {
        this.errors += 1;
        await new Promise((resolve) => setTimeout(resolve, 5));
      }
    }
  }
}

const noPartitionsReason = namespacesUnavailableReason();
const kinds: readonly FaultKind[] =
  noPartitionsReason === undefined ? ['kill', 'pause', 'partition'] : ['kill', 'pause'];
if (noPartitionsReason !== undefined) skipPart('network partitions', noPartitionsReason);
const firstPort = await freePortRange(3 * portsPerServer);
const namespaces = noPartitionsReason === undefined ? new NamespaceHosts(3) : undefined;
const directory = mkdtempSync(join(tmpdir(), 'rsl-failover-'));
const hosts = namespaces?.hosts ?? localHosts(3);
const servers = createServers({ hosts, directory, firstPort });
const downtimesMs: Record<FaultKind, number[]> = { kill: [], pause: [], partition: [] };
let loads: WriteLoad[] = [];

try {
  for (const server of servers) mkdirSync(server.options.directory, { recursive: true });
  for (const server of servers) server.start();
  await createGroup(servers);
  loads = servers.map((server) => new WriteLoad(server));
  await waitForLeader(loads.map(({ client }) => client));
  for (let round = 0; round < rounds; round += 1) {
    await runRound(round, kinds[round % kinds.length] as FaultKind);
  }
  for (const load of loads) load.stop();
  await verifyAndReport();
} finally {
  for (const load of loads) load.client.disconnect();
  await Promise.all(servers.map((server) => server.stop('SIGKILL')));
  namespaces?.remove();
  rmSync(directory, { recursive: true, force: true });
}

async function runRound(round: number, kind: FaultKind): Promise<void> {
  const leader = await waitForLeader(loads.map(({ client }) => client));
  const victim = leader - 1;
  const survivorLoads = loads.filter((_, i) => i !== victim);
  const faultAtMs = performance.now();
  let resumedAtMs = Number.POSITIVE_INFINITY;
  for (const load of survivorLoads) {
    load.onAcknowledged = (sentAtMs) => {
      if (sentAtMs >= faultAtMs) resumedAtMs = Math.min(resumedAtMs, performance.now());
    };
  }
  await injectFault(victim, kind);
  await pWaitFor(() => Number.isFinite(resumedAtMs), waitOptions(`a write after the ${kind}`));
  const downtimeMs = Math.round(resumedAtMs - faultAtMs);
  for (const load of survivorLoads) load.onAcknowledged = () => {};
  downtimesMs[kind].push(downtimeMs);
  console.log(`round ${round + 1}: ${kind} leader ${leader}: writes resume after ${downtimeMs} ms`);
  revertFault(victim, kind);
  const hasCaughtUp = async (): Promise<boolean> => {
    const [victimStatus, peerStatus] = await Promise.all([
      fetchInfo((loads[victim] as WriteLoad).client),
      fetchInfo((survivorLoads[0] as WriteLoad).client),
    ]);
    return (
      victimStatus.leader === peerStatus.leader &&
      victimStatus.executedThrough + 100 >= peerStatus.executedThrough
    );
  };
  await pWaitFor(
    () => hasCaughtUp().catch(() => false),
    waitOptions(`replica ${leader} to catch up`),
  );
}

async function injectFault(victim: number, kind: FaultKind): Promise<void> {
  if (kind === 'partition') namespaces?.isolate(victim);
  else if (kind === 'pause') servers[victim]?.signal('SIGSTOP');
  else await servers[victim]?.kill();
}

function revertFault(victim: number, kind: FaultKind): void {
  if (kind === 'partition') namespaces?.reconnect(victim);
  else if (kind === 'pause') servers[victim]?.signal('SIGCONT');
  else servers[victim]?.start();
}

/** Reads every acknowledged write back through every server, and prints the summary. */
async function verifyAndReport(): Promise<void> {
  const keys = loads.flatMap(({ acknowledged }) => acknowledged);
  let missing = 0;
  for (const { client } of loads) {
    for (let offset = 0; offset < keys.length; offset += 1_000) {
      const batch = keys.slice(offset, offset + 1_000);
      const storedValues = await client.mget(...batch);
      missing += batch.filter((key, i) => storedValues[i] !== key).length;
    }
  }
  const perKind = Object.fromEntries(
    kinds.map((kind) => [
      kind,
      {
        rounds: downtimesMs[kind].length,
        medianMs: median(downtimesMs[kind]),
        worstMs: Math.max(...downtimesMs[kind]),
      },
    ]),
  );
  const allDowntimesMs = Object.values(downtimesMs).flat();
  const medianMs = median(allDowntimesMs);
  const errors = loads.reduce((sum, load) => sum + load.errors, 0);
  console.log(
    JSON.stringify({
      rounds,
      ...perKind,
      medianMs,
      medianMsMax,
      acknowledged: keys.length,
      missing,
      errors,
    }),
  );
  if (missing > 0) process.exitCode = 1;
  const slowKinds = kinds.filter((kind) => median(downtimesMs[kind]) >= medianMsMax);
  if (values['check-speed'] && slowKinds.length > 0) {
    reportMissedSpeedTarget(
      `the median failover after ${slowKinds.join(', ')} is ${medianMsMax} ms or more`,
    );
  }
}
