// Inside the virtual machine: three `rsl-server` that reach each other over its RDMA device only.
// The one that leads is killed under load; another one goes on, and the first comes back. Then all
// three have all that was acknowledged. Each step is printed with the time since the beginning; the
// last line says `passed` or `FAILED`.
import assert from 'node:assert/strict';
import { mkdirSync, readFileSync, writeFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import type { Redis } from 'ioredis';
import pWaitFor from 'p-wait-for';
import { waitOptions } from '../../cluster/deadline.ts';
import { waitForLeader, ServerProcess, createServers } from '../../cluster/servers.ts';

const address = '10.9.0.1';
const keysEach = 50;
/** Three processes share two emulated processors: whoever looks often takes what they need. */
const pollMs = 250;
/** There a heartbeat may take seconds. */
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
  extraArgs.push('--election-timeout-ms', `${electionTimeoutMs}`);
  // Built beside this program.
  return new ServerProcess({
    ...options,
    program: join(dirname(program), 'rsl-server.js'),
    members,
    extraArgs,
  });
});
const clients = new Map<ServerProcess, Redis>();

try {
  console.log(`passed servers: ${await play()}`);
} catch (error) {
  for (const { options } of servers)
    console.log(readFileSync(options.logFile, 'utf8').slice(-2_000));
  console.log(`FAILED servers: ${String(error)}`);
  process.exitCode = 1;
} finally {
  for (const client of clients.values()) client.disconnect();
  await Promise.all(servers.map((server) => server.kill()));
}

async function play(): Promise<string> {
  const steps: string[] = [];
  const say = (step: string): void => {
    console.log(`${Math.round(performance.now() / 1_000)} s: ${step}`);
    steps.push(step);
  };
  await Promise.all(servers.map(start));
  say('three are ready');
  const first = await leader(servers);
  say(`replica ${first.id} leads`);
  await write('before', servers);
  const others = servers.filter((server) => server !== first);
  const writing = write('meanwhile', others);
  await first.kill();
  say('served, and it was killed');
  await writing;
  const second = await leader(others);
  say(`replica ${second.id} leads, and serves`);
  await start(first);
  say(`replica ${first.id} is back`);
  await write('after', servers);
  for (const server of servers) await hasAll(server);
  assert.equal(receiversNotReady(), 0, 'a message found its receiver without a slot');
  say('all have all keys');
  return steps.join('; ');
}

/** Resolves when it serves clients: one that tried before would be in its way. */
async function start(server: ServerProcess): Promise<void> {
  const readies = (): number =>
    readFileSync(server.options.logFile, 'utf8').split('"ready"').length;
  writeFileSync(server.options.logFile, '', { flag: 'a' });
  const before = readies();
  server.start();
  await pWaitFor(() => readies() > before, waitOptions(`server ${server.id} to start`, pollMs));
  clients.get(server)?.disconnect();
  clients.set(server, server.createClient());
}

function clientOf(server: ServerProcess): Redis {
  const client = clients.get(server);
  assert.ok(client !== undefined);
  return client;
}

/** Whom these agree on, once it is one of them. */
async function leader(among: readonly ServerProcess[]): Promise<ServerProcess> {
  let found: ServerProcess | undefined;
  const isFound = async (): Promise<boolean> => {
    const id = await waitForLeader(among.map(clientOf), pollMs);
    found = among.find((server) => server.id === id);
    return found !== undefined;
  };
  await pWaitFor(isFound, waitOptions('a running server to become leader', pollMs));
  assert.ok(found !== undefined);
  return found;
}

function keysOf(text: string): readonly string[] {
  return Array.from({ length: keysEach }, (_, i) => `${text} ${i}`);
}

/** Each key at one of these servers; a command that was not acknowledged is sent again. */
async function write(text: string, to: readonly ServerProcess[]): Promise<void> {
  const written = keysOf(text).map((key, i) => {
    const server = to[i % to.length];
    assert.ok(server !== undefined);
    const isWritten = async (): Promise<boolean> => (await clientOf(server).set(key, key)) === 'OK';
    return pWaitFor(
      () => isWritten().catch(() => false),
      waitOptions(`the write of "${key}"`, pollMs),
    );
  });
  await Promise.all(written);
}

async function hasAll(server: ServerProcess): Promise<void> {
  const keys = ['before', 'meanwhile', 'after'].flatMap(keysOf);
  assert.deepEqual(await clientOf(server).mget([...keys]), keys, `all keys at ${server.id}`);
}

function receiversNotReady(): number {
  const counters = '/sys/class/infiniband/rxe0/ports/1/hw_counters';
  return Number(readFileSync(`${counters}/rcvd_rnr_err`, 'utf8'));
}
