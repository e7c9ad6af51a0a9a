// A follower is stopped for 200,000 commands and catches up while the cluster serves. The memory of
// the sender stays under a bound that follows from its limits. The last line is JSON.
import { mkdirSync, mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { parseArgs } from 'node:util';
import pWaitFor from 'p-wait-for';
import { waitOptions } from '../cluster/deadline.ts';
import { localHosts } from '../cluster/hosts.ts';
import { freePortRange } from '../cluster/ports.ts';
import { waitForLeader, portsPerServer, createServers, fetchStatus } from '../cluster/servers.ts';
import { parseIntegerOption } from './suite.ts';

const { values } = parseArgs({ options: { commands: { type: 'string', default: '200000' } } });
const commands = parseIntegerOption('commands', values.commands, 1_000);

const MiB = 1024 * 1024;
// Queues to two peers with two lanes each, values in flight and the cache, and room for V8.
const senderGrowthMiBMax = 4 * 16 + 16 + 32 + 128;
const depth = 500;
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
  const clients = servers.map((server) => server.createClient());
  const leaderId = await waitForLeader(clients);
  const leader = servers[leaderId - 1];
  const client = clients[leaderId - 1];
  const follower = servers.find(({ id }) => id !== leaderId);
  if (leader === undefined || client === undefined || follower === undefined) throw new Error();
  const value = 'x'.repeat(64);
  let written = 0;
  const write = async (count: number): Promise<void> => {
    for (let done = 0; done < count; done += depth) {
      const pipeline = client.pipeline();
      for (let i = 0; i < depth; i += 1) pipeline.set(`key:${(written += 1) % 10_000}`, value);
      for (const [error] of (await pipeline.exec()) ?? []) if (error) throw error;
    }
  };
  await write(20_000);
  const beforeBytes = leader.memoryBytes();
  let mostBytes = beforeBytes;
  const sample = setInterval(() => (mostBytes = Math.max(mostBytes, leader.memoryBytes())), 20);

  follower.signal('SIGSTOP');
  const awayFromMs = performance.now();
  await write(commands);
  const pausedMs = performance.now() - awayFromMs;

  const behindFrom = (await fetchStatus(client)).executedThrough;
  follower.signal('SIGCONT');
  const backAtMs = performance.now();
  let serving = true;
  let writesDuringCatchUp = 0;
  const load = (async () => {
    while (serving) {
      await write(depth);
      writesDuringCatchUp += depth;
    }
  })();
  const their = clients[follower.id - 1] ?? client;
  await pWaitFor(async () => {
    return (await fetchStatus(their)).executedThrough >= behindFrom;
  }, waitOptions('the follower to execute the commands that it missed'));
  const caughtUpMs = performance.now() - backAtMs;
  await pWaitFor(async () => {
    const [mine, theirs] = await Promise.all([fetchStatus(client), fetchStatus(their)]);
    return theirs.executedThrough + 200 >= mine.executedThrough;
  }, waitOptions('the follower to come within 200 slots of the leader'));
  serving = false;
  await load;
  clearInterval(sample);
  for (const each of clients) each.disconnect();
  const senderGrowthMiB = Math.round((mostBytes - beforeBytes) / MiB);
  console.log(
    JSON.stringify({
      commands,
      pausedMs: Math.round(pausedMs),
      caughtUpMs: Math.round(caughtUpMs),
      writesDuringCatchUp,
      senderBeforeMiB: Math.round(beforeBytes / MiB),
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
