/**
 * Runs servers on the NVDIMM inside the virtual machine. Checks that every server has the keys that
 * were acknowledged before the last power cut, then writes more and prints each acknowledged key
 * until the machine is killed. Exit codes: 128 liveness, 129 safety.
 */
import { execFileSync } from 'node:child_process';
import { mkdirSync, readFileSync, writeSync } from 'node:fs';
import { parseArgs } from 'node:util';
import type { Redis } from 'ioredis';
import pWaitFor from 'p-wait-for';
import { hangTimeoutMs } from '../../cluster/deadline.ts';
import { localHosts } from '../../cluster/hosts.ts';
import { ServerProcess, createGroup, createServers, fetchInfo } from '../../cluster/servers.ts';
import { type FileSystem, isFileSystem, mountNvdimm, provideShutdownCount } from './mount.ts';

const { values } = parseArgs({
  options: {
    'file-system': { type: 'string', default: 'ext4' },
    replicas: { type: 'string', default: '3' },
    /** The path of rsl-server. This file is bundled, so it cannot derive the path itself. */
    server: { type: 'string', default: '' },
    /** The path of the compiled granularity.cc. */
    granularity: { type: 'string', default: '' },
    /** A file listing the keys acknowledged in earlier boots. If absent, formats the NVDIMM. */
    acknowledged: { type: 'string' },
    /** The boot number, which makes keys unique across boots. */
    boot: { type: 'string', default: '1' },
    /** Exit after the check instead of writing. */
    last: { type: 'boolean', default: false },
  },
});

const MiB = 1024 * 1024;
const readyTimeoutMs = 3 * hangTimeoutMs;
const electionTimeoutMs = 5_000;
const writersPerServer = 4;
const keysPerRequest = 500;
const mountPoint = '/mnt/nvm';
const print = (line: string): void => void writeSync(1, `${line}\n`);

const fileSystemName = values['file-system'];
if (!isFileSystem(fileSystemName)) {
  throw new Error(`--file-system must be ext4 or xfs, got ${fileSystemName}`);
}
await main(fileSystemName);

async function main(fileSystem: FileSystem): Promise<void> {
  mountNvdimm(fileSystem, mountPoint, values.acknowledged === undefined);
  const probe = execFileSync(values.granularity, [`${mountPoint}/granularity`]);
  print(`memory ${probe.toString().trim()}`);

  provideShutdownCount();
  const servers = createNvmServers(mountPoint);
  for (const server of servers) server.start();
  if (values.acknowledged === undefined) await createGroup(servers);
  const clients = servers.map((server) => server.createClient());
  if (!(await waitUntilReady(clients))) {
    for (const { options } of servers) print(readFileSync(options.logFile, 'utf8').slice(-2_000));
    process.exit(128);
  }

  const modes = await Promise.all(clients.map(async (client) => (await fetchInfo(client)).logMode));
  print(`logs ${JSON.stringify([...new Set(modes)])}`);
  // A log has format 2 only if it has found the module under its file, and recorded the count.
  const version = execFileSync('od', ['-An', '-j8', '-N1', '-tu1', `${mountPoint}/1.log`]);
  print(`format ${version.toString().trim()}`);
  if (values.acknowledged !== undefined) await checkAcknowledgedKeys(clients, values.acknowledged);
  if (values.last) process.exit(0);
  print('load');
  for (const server of servers) {
    for (let writer = 1; writer <= writersPerServer; writer += 1) void write(server, writer);
  }
}

/** Creates servers whose logs and data directories are both on the NVDIMM. */
function createNvmServers(nvmDirectory: string): ServerProcess[] {
  const directory = '/run/servers';
  mkdirSync(directory, { recursive: true });
  const hosts = localHosts(Number(values.replicas));
  return createServers({ hosts, directory, firstPort: 27_900 }).map(({ options }) => {
    const extraArgs = [
      '--log',
      `nvm:${nvmDirectory}/${options.id}.log`,
      '--log-bytes',
      `${64 * MiB}`,
    ];
    extraArgs.push('--election-timeout-ms', `${electionTimeoutMs}`);
    return new ServerProcess({
      ...options,
      directory: `${nvmDirectory}/${options.id}`,
      program: values.server,
      extraArgs,
    });
  });
}

function waitUntilReady(clients: readonly Redis[]): Promise<boolean> {
  const options = { interval: 250, timeout: readyTimeoutMs };
  return pWaitFor(() => areVotersWithLeader(clients).catch(() => false), options).then(
    () => true,
    () => false,
  );
}

/** A replica that lost data rejoins as a non-voter, so all replicas must still be voters. */
async function areVotersWithLeader(clients: readonly Redis[]): Promise<boolean> {
  const statuses = await Promise.all(clients.map((client) => fetchInfo(client)));
  const leader = statuses[0]?.leader ?? 0;
  return (
    leader !== 0 &&
    statuses.every((status) => status.leader === leader && status.state !== 'non-voter')
  );
}

async function checkAcknowledgedKeys(clients: readonly Redis[], file: string): Promise<void> {
  const keys = readFileSync(file, 'utf8').split('\n').filter(Boolean);
  for (const [i, client] of clients.entries()) {
    const lost: string[] = [];
    for (let offset = 0; offset < keys.length; offset += keysPerRequest) {
      const batch = keys.slice(offset, offset + keysPerRequest);
      const storedValues = await client.mget(batch);
      lost.push(...batch.filter((key, index) => storedValues[index] !== key));
    }
    if (lost.length === 0) continue;
    print(`replica ${i + 1} lost ${lost.length} of ${keys.length} keys, such as ${lost[0]}`);
    process.exit(129);
  }
  print(`checked ${keys.length}`);
}

/** Writes unique keys one at a time, and prints `+key` for each acknowledged write. */
async function write(server: ServerProcess, writer: number): Promise<void> {
  const client = server.createClient();
  for (let i = 1; ; i += 1) {
    const key = `${values.boot}:${server.id}:${writer}:${i}`;
    try {
      await client.set(key, key);
      print(`+${key}`);
    } catch {
      await new Promise((resolve) => setTimeout(resolve, 100));
    }
  }
}
