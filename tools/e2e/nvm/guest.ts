// Inside the virtual machine: servers whose data is on its NVDIMM. First everything that was
// acknowledged before the power cut must be there, at each of them; then they are under load, and
// each acknowledged key is said on stdout, until the machine is killed. Exit codes: 128 liveness,
// 129 safety.
import { execFileSync } from 'node:child_process';
import { mkdirSync, readFileSync, writeSync } from 'node:fs';
import { parseArgs } from 'node:util';
import type { Redis } from 'ioredis';
import pWaitFor from 'p-wait-for';
import { hangTimeoutMs } from '../../cluster/deadline.ts';
import { localHosts } from '../../cluster/hosts.ts';
import { ServerProcess, createServers, fetchStatus } from '../../cluster/servers.ts';
import { type FileSystem, isFileSystem, mountNvdimm } from './mount.ts';

const { values } = parseArgs({
  options: {
    'file-system': { type: 'string', default: 'ext4' },
    replicas: { type: 'string', default: '3' },
    /** The path of rsl-server, which a bundle cannot derive from its own. */
    server: { type: 'string', default: '' },
    /** The program that asks the system about the memory behind a file. */
    granularity: { type: 'string', default: '' },
    /** A file with the keys that were acknowledged before; without it the NVDIMM is new. */
    acknowledged: { type: 'string' },
    /** How often the machine has been started; keys are of one start. */
    start: { type: 'string', default: '1' },
    /** Ends after it has checked. */
    last: { type: 'boolean', default: false },
  },
});

const MiB = 1024 * 1024;
const readyMsMax = 3 * hangTimeoutMs;
const electionTimeoutMs = 5_000;
const writersPerServer = 4;
const keysInOneQuestion = 500;
const mountPoint = '/mnt/nvm';
const say = (line: string): void => void writeSync(1, `${line}\n`);

const name = values['file-system'];
if (!isFileSystem(name)) throw new Error(`--file-system: ext4 or xfs, not ${name}`);
await play(name);

async function play(fileSystem: FileSystem): Promise<void> {
  mountNvdimm(fileSystem, mountPoint, values.acknowledged === undefined);
  say(
    `memory ${execFileSync(values.granularity, [`${mountPoint}/granularity`])
      .toString()
      .trim()}`,
  );

  const servers = serversIn(mountPoint);
  for (const server of servers) server.start();
  const clients = servers.map((server) => server.createClient());
  if (!(await areReady(clients))) {
    for (const { options } of servers) say(readFileSync(options.logFile, 'utf8').slice(-2_000));
    process.exit(128);
  }

  const modes = await Promise.all(
    clients.map(async (client) => (await fetchStatus(client)).log.mode),
  );
  say(`logs ${JSON.stringify([...new Set(modes)])}`);
  if (values.acknowledged !== undefined) await check(clients, values.acknowledged);
  if (values.last) process.exit(0);
  say('load');
  for (const server of servers) {
    for (let writer = 1; writer <= writersPerServer; writer += 1) void write(server, writer);
  }
}

/** Their logs are on the NVDIMM, and so is all else that they must not lose. */
function serversIn(place: string): ServerProcess[] {
  const directory = '/run/servers';
  mkdirSync(directory, { recursive: true });
  const hosts = localHosts(Number(values.replicas));
  return createServers({ hosts, directory, firstPort: 27_900 }).map(({ options }) => {
    const extraArgs = ['--log', `nvm:${place}/${options.id}.log`, '--log-bytes', `${64 * MiB}`];
    extraArgs.push('--election-timeout-ms', `${electionTimeoutMs}`);
    return new ServerProcess({
      ...options,
      directory: `${place}/${options.id}`,
      program: values.server,
      extraArgs,
    });
  });
}

function areReady(clients: readonly Redis[]): Promise<boolean> {
  const options = { interval: 250, timeout: readyMsMax };
  return pWaitFor(() => haveVotes(clients).catch(() => false), options).then(
    () => true,
    () => false,
  );
}

/** A store that came back as another one is a newcomer, without a vote: it has lost something. */
async function haveVotes(clients: readonly Redis[]): Promise<boolean> {
  const seen = await Promise.all(clients.map((client) => fetchStatus(client)));
  const leader = seen[0]?.leader ?? 0;
  return (
    leader !== 0 && seen.every((status) => status.leader === leader && status.state !== 'non-voter')
  );
}

async function check(clients: readonly Redis[], file: string): Promise<void> {
  const keys = readFileSync(file, 'utf8').split('\n').filter(Boolean);
  for (const [i, client] of clients.entries()) {
    const lost: string[] = [];
    for (let from = 0; from < keys.length; from += keysInOneQuestion) {
      const asked = keys.slice(from, from + keysInOneQuestion);
      const found = await client.mget(asked);
      lost.push(...asked.filter((key, at) => found[at] !== key));
    }
    if (lost.length === 0) continue;
    say(
      `replica ${i + 1}: of ${keys.length} acknowledged keys ${lost.length} are lost: ${lost[0]} …`,
    );
    process.exit(129);
  }
  say(`checked ${keys.length}`);
}

/** Writes keys of its own, one after the other, and says which were acknowledged. */
async function write(server: ServerProcess, writer: number): Promise<void> {
  const client = server.createClient();
  for (let i = 1; ; i += 1) {
    const key = `${values.start}:${server.id}:${writer}:${i}`;
    try {
      await client.set(key, key);
      say(`+${key}`);
    } catch {
      await new Promise((resolve) => setTimeout(resolve, 100));
    }
  }
}
