/**
 * Restarts every server with SIGTERM under load, and compares the longest pause with the pause
 * after the leader is killed. No command that was sent through a running server or a library client
 * may fail, be lost or run twice. Prints a JSON summary as the last line.
 */
import { mkdirSync, mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { parseArgs } from 'node:util';
import { connectClient } from '@rsl/client';
import { textCodec } from '@rsl/server/codec';
import { tcpConnector } from '@rsl/transport-tcp';
import type { Redis } from 'ioredis';
import pWaitFor from 'p-wait-for';
import { waitOptions } from '../cluster/deadline.ts';
import { localHosts } from '../cluster/hosts.ts';
import { freePortRange } from '../cluster/ports.ts';
import {
  createGroup,
  createServers,
  fetchInfo,
  median,
  portsPerServer,
  type ServerProcess,
  waitForLeader,
} from '../cluster/servers.ts';
import { checkSpeedOption, parseIntegerOption, reportMissedSpeedTarget } from './suite.ts';

const { values } = parseArgs({
  options: { rounds: { type: 'string', default: '3' }, ...checkSpeedOption },
});
const rounds = parseIntegerOption('rounds', values.rounds, 1);

/** Enforced only with --check-speed. */
const ratioMax = 0.25;
const writersPerConnection = 4;
/** This many commands are acknowledged before a stop, before the start, and after the catch-up. */
const surroundingCommands = 500;

const totals = { acknowledged: 0, errors: [] as string[] };

/** Increments one counter through each connection, and records the slowest command. */
class Load {
  longestMs = 0;
  #isRunning = true;
  readonly #writers: readonly Promise<void>[];

  constructor(connections: readonly (() => Promise<unknown>)[]) {
    this.#writers = connections.flatMap((increment) =>
      Array.from({ length: writersPerConnection }, () => this.#write(increment)),
    );
  }

  async stop(): Promise<void> {
    this.#isRunning = false;
    await Promise.all(this.#writers);
  }

  async #write(increment: () => Promise<unknown>): Promise<void> {
    while (this.#isRunning) {
      const sentAtMs = performance.now();
      try {
        await increment();
        totals.acknowledged += 1;
      } catch (error) {
        totals.errors.push(String(error));
        return;
      }
      this.longestMs = Math.max(this.longestMs, performance.now() - sentAtMs);
    }
  }
}

const directory = mkdtempSync(join(tmpdir(), 'rsl-rolling-restart-'));
const firstPort = await freePortRange(3 * portsPerServer);
const servers = createServers({ hosts: localHosts(3), directory, firstPort });
for (const server of servers) mkdirSync(server.options.directory, { recursive: true });
for (const server of servers) server.start();
await createGroup(servers);
const redisClients = servers.map((server) => server.createClient());
const libraryClient = connectClient({
  group: 'default',
  addresses: servers.map(({ options }) => `${options.host.address}:${options.peerPort}`),
  connector: tcpConnector(),
  codec: textCodec,
});
const pausesMs = { SIGTERM: [] as number[], SIGKILL: [] as number[] };

try {
  await waitForLeader(redisClients);
  await libraryClient.propose(['SET', 'count', '0']);
  for (let round = 0; round < rounds; round += 1) {
    // This order stops a leader, then a follower, and then the first leader's successor.
    const leader = await currentLeader();
    await restart(leader, 'SIGTERM');
    const successor = await currentLeader();
    for (const server of servers.filter((other) => other !== leader && other !== successor))
      await restart(server, 'SIGTERM');
    await restart(successor, 'SIGTERM');
    await restart(await currentLeader(), 'SIGKILL');
  }
  await verifyAndReport();
} finally {
  await libraryClient.close();
  for (const client of redisClients) client.disconnect();
  await Promise.all(servers.map((server) => server.stop('SIGKILL')));
  rmSync(directory, { recursive: true, force: true });
}

async function currentLeader(): Promise<ServerProcess> {
  return servers[(await waitForLeader(redisClients)) - 1] as ServerProcess;
}

async function restart(victim: ServerProcess, signal: keyof typeof pausesMs): Promise<void> {
  await waitUntilSafeToStop(victim);
  const role = victim === (await currentLeader()) ? 'leader' : 'follower';
  const victimClient = redisClients[victim.id - 1] as Redis;
  const survivors = redisClients.filter((client) => client !== victimClient);
  const load = new Load([
    ...survivors.map((client) => () => client.incr('count')),
    () => libraryClient.propose(['INCR', 'count']),
  ]);
  await waitForCommands();
  load.longestMs = 0;
  await victim.stop(signal);
  // On a busy machine, this tells a slow handover from one that did not happen.
  const { leader = victim.id } = await fetchInfo(survivors[0] as Redis);
  if (signal === 'SIGTERM' && leader === victim.id) console.log(`${victim.id} did not hand over`);
  await waitForCommands();
  const untilStartMs = Math.round(load.longestMs);
  victim.start();
  await waitForCatchUp(victimClient, survivors[0] as Redis);
  await waitForCommands();
  await load.stop();
  const pauseMs = Math.round(load.longestMs);
  pausesMs[signal].push(pauseMs);
  const pauses = `${untilStartMs} ms until it starts again, ${pauseMs} ms overall`;
  console.log(`${signal} to ${role} ${victim.id}: the slowest command took ${pauses}`);
}

async function waitForCommands(): Promise<void> {
  const count = totals.acknowledged + surroundingCommands;
  const isDone = (): boolean => totals.acknowledged >= count || totals.errors.length > 0;
  await pWaitFor(isDone, waitOptions(`${surroundingCommands} commands`));
}

/** Waits as an operator would before a restart; see docs/guide/health.md. */
async function waitUntilSafeToStop(server: ServerProcess): Promise<void> {
  const { id } = server;
  const canStop = async (): Promise<boolean> =>
    (await server.call('node.status')).health.members.some((m) => m.id === id && m.canStop);
  await pWaitFor(() => canStop().catch(() => false), waitOptions(`a quorum without server ${id}`));
}

async function waitForCatchUp(restarted: Redis, peer: Redis): Promise<void> {
  const hasCaughtUp = async (): Promise<boolean> => {
    const { executedThrough } = await fetchInfo(peer);
    const status = await fetchInfo(restarted);
    return status.leader !== undefined && status.executedThrough + 100 >= executedThrough;
  };
  await pWaitFor(() => hasCaughtUp().catch(() => false), waitOptions('a restarted server'));
}

async function verifyAndReport(): Promise<void> {
  const { acknowledged, errors } = totals;
  const counted = Number(await (redisClients[0] as Redis).get('count'));
  const restartPauseMs = Math.max(...pausesMs.SIGTERM);
  const killPauseMs = median(pausesMs.SIGKILL);
  const ratio = Number((restartPauseMs / killPauseMs).toFixed(2));
  const pauses = { restartPauseMs, killPauseMs, ratio, ratioMax };
  console.log(JSON.stringify({ rounds, ...pauses, acknowledged, counted, errors }));
  if (errors.length > 0 || counted !== acknowledged) process.exitCode = 1;
  if (values['check-speed'] && ratio > ratioMax)
    reportMissedSpeedTarget(`a restart pauses commands for ${ratio} times as long as a kill`);
}
