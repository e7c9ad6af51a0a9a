/**
 * Runs three rsl-server processes over the virtual machine's RDMA device, kills and restarts the
 * leader under load, and checks that every server has every acknowledged key. The last line of
 * output starts with `passed` or `FAILED`.
 */
import assert from 'node:assert/strict';
import { mkdirSync, readFileSync, writeFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import type { Redis } from 'ioredis';
import pWaitFor from 'p-wait-for';
import { waitOptions } from '../../cluster/deadline.ts';
import { waitForLeader, ServerProcess, createGroup, createServers } from '../../cluster/servers.ts';

const address = '10.9.0.1';
const keysPerPhase = 50;
/** Three servers share two emulated CPUs, so frequent polling would starve them. */
const pollMs = 250;
/** Under emulation a heartbeat can take seconds. */
const electionTimeoutMs = 10_000;
const directory = '/run/servers';
const keyFile = `${directory}/key`;
const [, program = ''] = process.argv;

mkdirSync(directory, { recursive: true });
writeFileSync(keyFile, 'known to all members');
const hosts = Array.from({ length: 3 }, () => ({ address, commandPrefix: [] }));
const servers = createServers({ hosts, directory, firstPort: 27_900 }).map(({ options }) => {
  const members = options.members.replaceAll('=', '=rdma:');
  const extraArgs = ['--transport', 'rdma', '--shared-key-file', keyFile];
  extraArgs.push('--listen-rsl', `${address}:${options.peerPort}`);
  extraArgs.push('--election-timeout-ms', `${electionTimeoutMs}`);
  extraArgs.push('--allow-memory-storage');
  // rsl-server.js is bundled into the same folder as this program.
  return new ServerProcess({
    ...options,
    program: join(dirname(program), 'rsl-server.js'),
    members,
    extraArgs,
  });
});
const clients = new Map<ServerProcess, Redis>();

try {
  console.log(`passed servers: ${await runScenario()}`);
} catch (error) {
  for (const { options } of servers) {
    console.log(readFileSync(options.logFile, 'utf8').slice(-2_000));
  }
  console.log(`FAILED servers: ${String(error)}`);
  process.exitCode = 1;
} finally {
  for (const client of clients.values()) client.disconnect();
  await Promise.all(servers.map((server) => server.kill()));
}

async function runScenario(): Promise<string> {
  const steps: string[] = [];
  const logStep = (step: string): void => {
    console.log(`${Math.round(performance.now() / 1_000)} s: ${step}`);
    steps.push(step);
  };
  await Promise.all(servers.map(startServer));
  await createGroup(servers);
  logStep('all servers are ready');
  const oldLeader = await findLeader(servers);
  logStep(`replica ${oldLeader.id} is the leader`);
  await write('before', servers);
  const followers = servers.filter((server) => server !== oldLeader);
  const writing = write('meanwhile', followers);
  await oldLeader.kill();
  logStep('killed the leader under load');
  await writing;
  const newLeader = await findLeader(followers);
  logStep(`replica ${newLeader.id} is the new leader and accepts writes`);
  await startServer(oldLeader);
  logStep(`replica ${oldLeader.id} has restarted`);
  await write('after', servers);
  for (const server of servers) await assertHasAllKeys(server);
  assert.equal(readRnrErrorCount(), 0, 'a message arrived with no receive buffer posted (RNR)');
  logStep('every server has every key');
  return steps.join('; ');
}

/** Connects only once the server is ready, because connection retries would slow its startup. */
async function startServer(server: ServerProcess): Promise<void> {
  const countReadyEvents = (): number =>
    readFileSync(server.options.logFile, 'utf8').split('"ready"').length;
  writeFileSync(server.options.logFile, '', { flag: 'a' });
  const readyEventsBefore = countReadyEvents();
  server.start();
  await pWaitFor(
    () => countReadyEvents() > readyEventsBefore,
    waitOptions(`server ${server.id} to start`, pollMs),
  );
  clients.get(server)?.disconnect();
  clients.set(server, server.createClient());
}

function clientOf(server: ServerProcess): Redis {
  const client = clients.get(server);
  assert.ok(client !== undefined);
  return client;
}

/** Waits until these servers agree on a leader that is one of them. */
async function findLeader(candidates: readonly ServerProcess[]): Promise<ServerProcess> {
  let leader: ServerProcess | undefined;
  const isFound = async (): Promise<boolean> => {
    const id = await waitForLeader(candidates.map(clientOf), pollMs);
    leader = candidates.find((server) => server.id === id);
    return leader !== undefined;
  };
  await pWaitFor(isFound, waitOptions('a running server to become leader', pollMs));
  assert.ok(leader !== undefined);
  return leader;
}

function keysOf(phase: string): readonly string[] {
  return Array.from({ length: keysPerPhase }, (_, i) => `${phase} ${i}`);
}

/** Spreads the writes over `targets`, and retries each until it is acknowledged. */
async function write(phase: string, targets: readonly ServerProcess[]): Promise<void> {
  const writes = keysOf(phase).map((key, i) => {
    const server = targets[i % targets.length];
    assert.ok(server !== undefined);
    const isWritten = async (): Promise<boolean> => (await clientOf(server).set(key, key)) === 'OK';
    return pWaitFor(
      () => isWritten().catch(() => false),
      waitOptions(`the write of "${key}"`, pollMs),
    );
  });
  await Promise.all(writes);
}

async function assertHasAllKeys(server: ServerProcess): Promise<void> {
  const keys = ['before', 'meanwhile', 'after'].flatMap(keysOf);
  assert.deepEqual(await clientOf(server).mget([...keys]), keys, `keys on server ${server.id}`);
}

function readRnrErrorCount(): number {
  const counters = '/sys/class/infiniband/rxe0/ports/1/hw_counters';
  return Number(readFileSync(`${counters}/rcvd_rnr_err`, 'utf8'));
}
