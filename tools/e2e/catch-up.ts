/**
 * Pauses a follower for 200,000 commands, then lets it catch up under load. The leader's memory
 * growth must stay within what its buffer limits allow. Prints a JSON summary as the last line.
 */
import { mkdirSync, mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { parseArgs } from 'node:util';
import pWaitFor from 'p-wait-for';
import { waitOptions } from '../cluster/deadline.ts';
import { localHosts } from '../cluster/hosts.ts';
import { freePortRange } from '../cluster/ports.ts';
import {
  waitForLeader,
  portsPerServer,
  createGroup,
  createServers,
  fetchInfo,
} from '../cluster/servers.ts';
import { parseIntegerOption } from './suite.ts';

const { values } = parseArgs({ options: { commands: { type: 'string', default: '200000' } } });
const commands = parseIntegerOption('commands', values.commands, 1_000);

const MiB = 1024 * 1024;
// Send queues (two peers with two lanes each), values in flight, the cache, and headroom for V8.
const senderGrowthMiBMax = 4 * 16 + 16 + 32 + 128;
const pipelineDepth = 500;
const directory = mkdtempSync(join(tmpdir(), 'rsl-catch-up-'));
const servers = createServers({
  hosts: localHosts(3),
  directory,
  firstPort: await freePortRange(3 * portsPerServer),
  // The suite measures one leader, so a busy machine must not cause an election.
  extraArgs: ['--election-timeout-ms', '10000'],
});

try {
  for (const server of servers) mkdirSync(server.options.directory, { recursive: true });
  for (const server of servers) server.start();
  await createGroup(servers);
  const clients = servers.map((server) => server.createClient());
  const leaderId = await waitForLeader(clients);
  const leader = servers[leaderId - 1];
  const leaderClient = clients[leaderId - 1];
  const follower = servers.find(({ id }) => id !== leaderId);
  if (leader === undefined || leaderClient === undefined || follower === undefined) {
    throw new Error(`the leader, replica ${leaderId}, is not one of the three servers`);
  }
  const value = 'x'.repeat(64);
  let written = 0;
  const write = async (count: number): Promise<void> => {
    for (let sent = 0; sent < count; sent += pipelineDepth) {
      const pipeline = leaderClient.pipeline();
      for (let i = 0; i < pipelineDepth; i += 1) {
        pipeline.set(`key:${(written += 1) % 10_000}`, value);
      }
      for (const [error] of (await pipeline.exec()) ?? []) if (error) throw error;
    }
  };
  await write(20_000);
  const baselineBytes = leader.memoryBytes();
  let peakBytes = baselineBytes;
  const sampler = setInterval(() => (peakBytes = Math.max(peakBytes, leader.memoryBytes())), 20);

  follower.signal('SIGSTOP');
  const pausedAtMs = performance.now();
  await write(commands);
  const pausedMs = performance.now() - pausedAtMs;

  const lastMissedSlot = (await fetchInfo(leaderClient)).executedThrough;
  follower.signal('SIGCONT');
  const resumedAtMs = performance.now();
  let isWriting = true;
  let writesDuringCatchUp = 0;
  const load = (async () => {
    while (isWriting) {
      await write(pipelineDepth);
      writesDuringCatchUp += pipelineDepth;
    }
  })();
  const followerClient = clients[follower.id - 1] ?? leaderClient;
  await pWaitFor(async () => {
    return (await fetchInfo(followerClient)).executedThrough >= lastMissedSlot;
  }, waitOptions('the follower to execute the commands that it missed'));
  const caughtUpMs = performance.now() - resumedAtMs;
  await pWaitFor(async () => {
    const [leaderStatus, followerStatus] = await Promise.all([
      fetchInfo(leaderClient),
      fetchInfo(followerClient),
    ]);
    return followerStatus.executedThrough + 200 >= leaderStatus.executedThrough;
  }, waitOptions('the follower to come within 200 slots of the leader'));
  isWriting = false;
  await load;
  clearInterval(sampler);
  for (const connection of clients) connection.disconnect();
  const senderGrowthMiB = Math.round((peakBytes - baselineBytes) / MiB);
  console.log(
    JSON.stringify({
      commands,
      pausedMs: Math.round(pausedMs),
      caughtUpMs: Math.round(caughtUpMs),
      writesDuringCatchUp,
      senderBeforeMiB: Math.round(baselineBytes / MiB),
      senderGrowthMiB,
      senderGrowthMiBMax,
    }),
  );
  if (senderGrowthMiB > senderGrowthMiBMax) {
    console.error(`The leader grew by ${senderGrowthMiB} MiB; the limit is ${senderGrowthMiBMax}.`);
    process.exitCode = 1;
  }
} finally {
  await Promise.all(servers.map((server) => server.stop('SIGKILL')));
  rmSync(directory, { recursive: true, force: true });
}
