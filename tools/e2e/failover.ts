// How long nobody can write when the leader goes, and that nothing acknowledged is missing then.
// Three server processes; the leader is killed (-9), stopped (SIGSTOP), or cut off without a reset
// (network namespaces, where it is root), in turn, under load. The last line is JSON.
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
  createServers,
  fetchStatus,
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

type Kind = 'kill' | 'pause' | 'partition';

/** Writes a key of its own, again and again, and remembers which were acknowledged. */
class Load {
  readonly server: ServerProcess;
  readonly client: Redis;
  readonly acknowledged: string[] = [];
  errors = 0;
  #running = true;
  #sent = 0;
  /** Called for every acknowledgement, with the time at which the write was sent. */
  onAcknowledged: (sentAtMs: number) => void = () => {};

  constructor(server: ServerProcess) {
    this.server = server;
    this.client = server.createClient();
    for (let i = 0; i < writersPerServer; i += 1) void this.#write();
  }

  stop(): void {
    this.#running = false;
  }

  async #write(): Promise<void> {
    while (this.#running) {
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

const reason = namespacesUnavailableReason();
const kinds: readonly Kind[] =
  reason === undefined ? ['kill', 'pause', 'partition'] : ['kill', 'pause'];
if (reason !== undefined) skipPart('network partitions', reason);
const firstPort = await freePortRange(3 * portsPerServer);
const namespaces = reason === undefined ? new NamespaceHosts(3) : undefined;
const directory = mkdtempSync(join(tmpdir(), 'rsl-failover-'));
const hosts = namespaces?.hosts ?? localHosts(3);
const servers = createServers({ hosts, directory, firstPort });
const downMs: Record<Kind, number[]> = { kill: [], pause: [], partition: [] };
let loads: Load[] = [];

try {
  for (const server of servers) mkdirSync(server.options.directory, { recursive: true });
  for (const server of servers) server.start();
  loads = servers.map((server) => new Load(server));
  await waitForLeader(loads.map(({ client }) => client));
  for (let round = 0; round < rounds; round += 1)
    await play(round, kinds[round % kinds.length] as Kind);
  for (const load of loads) load.stop();
  await finish();
} finally {
  for (const load of loads) load.client.disconnect();
  await Promise.all(servers.map((server) => server.stop('SIGKILL')));
  namespaces?.remove();
  rmSync(directory, { recursive: true, force: true });
}

async function play(round: number, kind: Kind): Promise<void> {
  const leader = await waitForLeader(loads.map(({ client }) => client));
  const victim = leader - 1;
  const others = loads.filter((_, i) => i !== victim);
  const faultAtMs = performance.now();
  let resumedAtMs = Number.POSITIVE_INFINITY;
  for (const load of others) {
    load.onAcknowledged = (sentAtMs) => {
      if (sentAtMs >= faultAtMs) resumedAtMs = Math.min(resumedAtMs, performance.now());
    };
  }
  await harm(victim, kind);
  await pWaitFor(() => Number.isFinite(resumedAtMs), waitOptions(`a write after the ${kind}`));
  const tookMs = Math.round(resumedAtMs - faultAtMs);
  for (const load of others) load.onAcknowledged = () => {};
  downMs[kind].push(tookMs);
  console.log(`round ${round + 1}: ${kind} leader ${leader}: writes resume after ${tookMs} ms`);
  mend(victim, kind);
  const hasCaughtUp = async (): Promise<boolean> => {
    const [mine, others_] = await Promise.all([
      fetchStatus((loads[victim] as Load).client),
      fetchStatus((others[0] as Load).client),
    ]);
    return mine.leader === others_.leader && mine.executedThrough + 100 >= others_.executedThrough;
  };
  await pWaitFor(
    () => hasCaughtUp().catch(() => false),
    waitOptions(`replica ${leader} to catch up`),
  );
}

async function harm(victim: number, kind: Kind): Promise<void> {
  if (kind === 'partition') namespaces?.isolate(victim);
  else if (kind === 'pause') servers[victim]?.signal('SIGSTOP');
  else await servers[victim]?.kill();
}

function mend(victim: number, kind: Kind): void {
  if (kind === 'partition') namespaces?.reconnect(victim);
  else if (kind === 'pause') servers[victim]?.signal('SIGCONT');
  else servers[victim]?.start();
}

/** Every acknowledged write is read back, through every server. */
async function finish(): Promise<void> {
  const keys = loads.flatMap(({ acknowledged }) => acknowledged);
  let missing = 0;
  for (const { client } of loads) {
    for (let at = 0; at < keys.length; at += 1_000) {
      const some = keys.slice(at, at + 1_000);
      const found = await client.mget(...some);
      missing += some.filter((key, i) => found[i] !== key).length;
    }
  }
  const perKind = Object.fromEntries(
    kinds.map((kind) => [
      kind,
      {
        rounds: downMs[kind].length,
        medianMs: median(downMs[kind]),
        worstMs: Math.max(...downMs[kind]),
      },
    ]),
  );
  const all = Object.values(downMs).flat();
  const medianMs = median(all);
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
  const slow = kinds.filter((kind) => median(downMs[kind]) >= medianMsMax);
  if (values['check-speed'] && slow.length > 0) {
    reportMissedSpeedTarget(
      `the median failover after ${slow.join(', ')} is ${medianMsMax} ms or more`,
    );
  }
}
