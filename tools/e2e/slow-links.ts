/**
 * Writes large values over links of 2 Mbit/s whose queues hold several seconds of data. No command
 * may fail, and the leader must not change. Prints one line of JSON for each scenario.
 */
import { randomBytes } from 'node:crypto';
import { mkdirSync, mkdtempSync, readFileSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { parseArgs } from 'node:util';
import { defaultLimits } from '@rsl/core';
import type { Redis } from 'ioredis';
import pWaitFor from 'p-wait-for';
import { ClusterCertificates } from '../cluster/certificates.ts';
import { waitOptions } from '../cluster/deadline.ts';
import { NamespaceHosts, namespacesUnavailableReason } from '../cluster/hosts.ts';
import { freePortRange } from '../cluster/ports.ts';
import {
  createGroup,
  createServers,
  fetchInfo,
  portsPerServer,
  type ServerProcess,
  waitForLeader,
} from '../cluster/servers.ts';
import { exitWithUsageError, parseIntegerOption, printCounts, skipSuite } from './suite.ts';

const { values, positionals } = parseArgs({
  allowPositionals: true,
  options: {
    tls: { type: 'boolean', default: false },
    isolation: { type: 'string', default: 'inline' },
    'election-timeout-ms': { type: 'string', default: '300' },
    'queue-ms': { type: 'string', default: '5000' },
  },
});
const slow = {
  megabitsPerSecond: 2,
  queueMs: parseIntegerOption('queue-ms', values['queue-ms'], 1),
};
const snapshotEverySlots = 100;
const largeBytes = 400_000;

interface Member {
  readonly index: number;
  readonly server: ServerProcess;
}

interface Group {
  readonly network: NamespaceHosts;
  readonly leader: Member;
  readonly follower: Member;
  /** Opens a connection, which is closed at the end of the scenario. */
  readonly connect: (member: Member) => Promise<Redis>;
}

/** Prepares the group, and returns the work to do while small commands run on the leader. */
type Scenario = (group: Group) => Promise<() => Promise<unknown>>;

const scenarios: Readonly<Record<string, Scenario>> = {
  async leader(group) {
    for (const i of group.network.hosts.keys()) group.network.limitRate(i, 'from', slow);
    return () => Promise.all([0, 1].map(() => writeLarge(group, group.leader, 2)));
  },
  async follower(group) {
    for (const i of group.network.hosts.keys()) group.network.limitRate(i, 'from', slow);
    return () => writeLarge(group, group.follower, 2);
  },
  async 'one-slow-follower'(group) {
    group.network.limitRate(group.follower.index, 'to', slow);
    return () => writeLarge(group, group.leader, 6).then(() => waitForFollower(group));
  },
  async snapshot(group) {
    const { follower, leader, network } = group;
    await follower.server.stop();
    // Overflow the cache, from which the leader resends values even after it has truncated its log.
    for (let bytes = 0; bytes <= defaultLimits.cacheBytesMax; bytes += 6 * largeBytes)
      await writeLarge(group, leader, 6);
    const client = await group.connect(leader);
    for (let i = 0; i < 4 * snapshotEverySlots; i += 1) await client.incr('slots');
    network.limitRate(follower.index, 'to', slow);
    return async () => {
      follower.server.start();
      await waitForFollower(group);
      if (
        !/snapshot copied from a peer/.test(readFileSync(follower.server.options.logFile, 'utf8'))
      )
        throw new Error('the follower caught up without a snapshot');
    };
  },
};

async function writeLarge(group: Group, through: Member, count: number): Promise<void> {
  const client = await group.connect(through);
  for (let i = 0; i < count; i += 1) await client.set(`large:${i}`, randomBytes(largeBytes));
}

async function waitForFollower({ connect, follower, leader }: Group): Promise<void> {
  const { executedThrough } = await fetchInfo(await connect(leader));
  const client = await connect(follower);
  const hasCaughtUp = async (): Promise<boolean> =>
    (await fetchInfo(client)).executedThrough >= executedThrough;
  await pWaitFor(() => hasCaughtUp().catch(() => false), waitOptions('the follower', 200));
}

/** Runs `work` alongside small writes and linearizable reads. Returns true if all went well. */
async function measure(name: string, group: Group, work: () => Promise<unknown>): Promise<boolean> {
  const before = await group.leader.server.status();
  const errors: string[] = [];
  const onError = (error: Error): void => void errors.push(error.message);
  let isWorking = true;
  const repeat = async (command: (redis: Redis) => Promise<unknown>): Promise<number> => {
    const redis = await group.connect(group.leader);
    let slowestMs = 0;
    for (; isWorking; await sleep(100)) {
      const sentAtMs = performance.now();
      await command(redis).catch(onError);
      slowestMs = Math.max(slowestMs, performance.now() - sentAtMs);
    }
    return Math.round(slowestMs);
  };
  const startMs = performance.now();
  const small = [repeat((redis) => redis.incr('count')), repeat((redis) => redis.get('count'))];
  await work().catch(onError);
  const tookMs = Math.round(performance.now() - startMs);
  isWorking = false;
  const [slowestWriteMs, slowestReadMs] = await Promise.all(small);
  const elections = (await group.leader.server.status()).ballot.round - before.ballot.round;
  console.log(JSON.stringify({ name, tookMs, slowestWriteMs, slowestReadMs, elections, errors }));
  return elections === 0 && errors.length === 0;
}

async function run(name: string, scenario: Scenario): Promise<boolean> {
  const firstPort = await freePortRange(3 * portsPerServer);
  const directory = mkdtempSync(join(tmpdir(), 'rsl-slow-links-'));
  const network = new NamespaceHosts(3);
  const { hosts } = network;
  const clients: Redis[] = [];
  const connect = async ({ server }: Member): Promise<Redis> => {
    const client = server.createClient();
    clients.push(client);
    await pWaitFor(() => client.status === 'ready', waitOptions(`a connection to ${server.id}`));
    return client;
  };
  let servers: ServerProcess[] = [];
  try {
    servers = createServers({
      hosts,
      directory,
      firstPort,
      extraArgs: [
        '--isolation',
        values.isolation,
        '--election-timeout-ms',
        values['election-timeout-ms'],
      ],
      ...(name === 'snapshot' && { snapshotEverySlots }),
      ...(values.tls && { certificates: new ClusterCertificates(directory, hosts) }),
    });
    for (const server of servers) mkdirSync(server.options.directory, { recursive: true });
    for (const server of servers) server.start();
    await createGroup(servers);
    const members = servers.map((server, index) => ({ server, index }));
    const leaderId = await waitForLeader(await Promise.all(members.map(connect)));
    const leader = members[leaderId - 1] as Member;
    const follower = members[leaderId % 3] as Member;
    const group = { network, leader, follower, connect };
    const hasPassed = await measure(name, group, await scenario(group));
    if (!hasPassed)
      for (const { options } of servers) console.error(readFileSync(options.logFile, 'utf8'));
    return hasPassed;
  } finally {
    for (const client of clients) client.disconnect();
    await Promise.all(servers.map((server) => server.stop('SIGKILL')));
    network.remove();
    rmSync(directory, { recursive: true, force: true });
  }
}

const selected = (positionals.length > 0 ? positionals : Object.keys(scenarios)).map((name) => {
  const usage = `There is no scenario "${name}". Choose from ${Object.keys(scenarios).join(', ')}.`;
  return [name, scenarios[name] ?? exitWithUsageError(usage)] as const;
});
const unavailableReason = namespacesUnavailableReason();
if (unavailableReason !== undefined) skipSuite('slow links', unavailableReason);
let failed = 0;
for (const [name, scenario] of selected) if (!(await run(name, scenario))) failed += 1;
printCounts({ passed: selected.length - failed, failed });
if (failed > 0) process.exitCode = 1;
