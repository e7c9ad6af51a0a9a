// Starts, signals and queries the rsl-server processes of a test.
import { type ChildProcess, spawn } from 'node:child_process';
import { createWriteStream, readFileSync } from 'node:fs';
import { fileURLToPath } from 'node:url';
import type { ReplicaStatus } from '@rsl/core';
import { Redis } from 'ioredis';
import pWaitFor from 'p-wait-for';
import { atMostOnceOptions, type Endpoint } from './connection.ts';
import { hangTimeoutMs, waitOptions } from './deadline.ts';
import type { Host } from './hosts.ts';

export type Build = 'production' | 'development';

export const serverProgramPath = (build: Build): string =>
  fileURLToPath(new URL(`../../apps/server/dist/${build}/main.js`, import.meta.url));

export interface ServerProcessOptions {
  readonly id: number;
  readonly host: Host;
  readonly peerPort: number;
  readonly clientPort: number;
  /** For clients with sessions. */
  readonly sessionPort: number;
  readonly directory: string;
  /** Beside the directory, unless given. */
  readonly logFile: string;
  /** The first ones; the first of them forms the group. */
  readonly members: string;
  /** Production, unless given; development has contracts. */
  readonly build?: Build;
  /** The file of `rsl-server`, if it is not that of the build. */
  readonly program?: string;
  /** As `--lease` of the server says it; none unless given. */
  readonly lease?: string;
  /** A snapshot after so many slots, a tenth of which stay in the log; unless the usual. */
  readonly snapshotEverySlots?: number;
  /** What else `rsl-server start` is told. */
  readonly extraArgs?: readonly string[];
  /** Of its process, besides ours. */
  readonly environment?: Readonly<Record<string, string>>;
}

/** One server process of a test, with whatever happens to it. */
export class ServerProcess {
  readonly options: ServerProcessOptions;
  #process: ChildProcess | undefined;
  #wasSignalled = false;
  /** How it ended when nobody had asked it to. */
  readonly unexpectedExits: string[] = [];

  constructor(options: ServerProcessOptions) {
    this.options = options;
  }

  get id(): number {
    return this.options.id;
  }

  get pid(): number {
    return this.#process?.pid ?? 0;
  }

  /** The same with its data somewhere else. */
  withDirectory(directory: string): ServerProcess {
    return new ServerProcess({ ...this.options, directory });
  }

  get isRunning(): boolean {
    const child = this.#process;
    return child !== undefined && child.exitCode === null && child.signalCode === null;
  }

  /** It has been told to end, and has not yet. */
  get isStopping(): boolean {
    return this.isRunning && this.#wasSignalled;
  }

  start(): void {
    const { id, host, members, directory, clientPort, lease, peerPort, sessionPort } = this.options;
    const { build = 'production', extraArgs = [], snapshotEverySlots: every } = this.options;
    const { program = serverProgramPath(build) } = this.options;
    const args = ['start', '--id', String(id), '--members', members, '--data', directory];
    args.push('--client', `${host.address}:${clientPort}`, '--allow-plaintext');
    args.push('--session-listen', `${host.address}:${sessionPort}`);
    args.push('--listen', `${host.address}:${peerPort}`);
    if (members.startsWith(`${id}=`)) args.push('--bootstrap');
    if (lease !== undefined) args.push('--lease', lease);
    if (every !== undefined) {
      args.push(
        '--snapshot-every-slots',
        `${every}`,
        '--retain-slots',
        `${Math.floor(every / 10)}`,
      );
    }
    args.push(...extraArgs);
    const node = [process.execPath, ...(build === 'development' ? ['-C', 'development'] : [])];
    const [command = '', ...rest] = [...host.commandPrefix, ...node, program, ...args];
    const env = { ...process.env, ...this.options.environment };
    const child = spawn(command, rest, { stdio: ['ignore', 'pipe', 'pipe'], env });
    this.#wasSignalled = false;
    child.once('exit', (code, signal) => {
      // By itself and well only one that was removed from its group.
      const isExpected = this.#wasSignalled || code === 0;
      if (!isExpected) this.unexpectedExits.push(`replica ${id}: ${signal ?? code}`);
    });
    const log = createWriteStream(this.options.logFile, { flags: 'a' });
    child.stdout.pipe(log);
    child.stderr.pipe(log);
    this.#process = child;
  }

  signal(signal: NodeJS.Signals): void {
    if (signal !== 'SIGSTOP' && signal !== 'SIGCONT') this.#wasSignalled = true;
    this.#process?.kill(signal);
  }

  /** As `kill -9` does it, also while it is stopped; waits until it is gone. */
  async kill(): Promise<void> {
    const child = this.#process;
    if (child === undefined || !this.isRunning) return;
    const gone = new Promise((resolve) => child.once('exit', resolve));
    this.signal('SIGKILL');
    await gone;
  }

  /** Ends it and waits until it is gone. */
  async stop(signal: NodeJS.Signals = 'SIGTERM'): Promise<void> {
    const child = this.#process;
    if (child === undefined || !this.isRunning) return;
    const gone = new Promise((resolve) => child.once('exit', resolve));
    this.signal('SIGCONT');
    this.signal(signal);
    await gone;
  }

  /** A client that reconnects after a restart of the server, but never sends a command twice. */
  createClient(): Redis {
    const redis = new Redis({
      ...atMostOnceOptions,
      ...this.endpoint,
      retryStrategy: () => 50,
      connectTimeout: 5_000,
      commandTimeout: hangTimeoutMs,
    });
    redis.on('error', () => {});
    return redis;
  }

  /** As the members of a group name it. */
  get memberSpec(): string {
    const { host, id, peerPort, sessionPort } = this.options;
    return `${id}=${host.address}:${peerPort}/${host.address}:${sessionPort}`;
  }

  get endpoint(): Endpoint {
    return { host: this.options.host.address, port: this.options.clientPort };
  }

  /** Null while it runs, and when a signal has ended it. */
  get exitCode(): number | null {
    return this.#process?.exitCode ?? null;
  }

  /** Resident memory, in bytes. */
  memoryBytes(): number {
    const status = readFileSync(`/proc/${this.pid}/status`, 'utf8');
    return Number(/VmRSS:\s+(\d+) kB/.exec(status)?.[1] ?? 0) * 1024;
  }
}

export async function fetchStatus(client: Redis): Promise<ReplicaStatus> {
  return JSON.parse(String(await client.call('RSL.STATUS'))) as ReplicaStatus;
}

export const portsPerServer = 3;

export interface ClusterOptions {
  /** The ids of those that write past the page cache. */
  readonly directIoIds?: readonly number[];
  readonly hosts: readonly Host[];
  /** Ids of the members at first; all of them unless given. */
  readonly initialMemberIds?: readonly number[];
  readonly directory: string;
  /** The servers use `portsPerServer` consecutive ports each, starting here. */
  readonly firstPort: number;
  /** More arguments for `rsl-server start`. */
  readonly extraArgs?: readonly string[];
  readonly build?: Build;
  readonly lease?: string;
  readonly snapshotEverySlots?: number;
  readonly environment?: Readonly<Record<string, string>>;
}

export function createServers(options: ClusterOptions): ServerProcess[] {
  const { hosts, directory, firstPort, build = 'production', environment = {} } = options;
  const { directIoIds = [], extraArgs = [], lease, snapshotEverySlots } = options;
  const peerPort = (i: number): number => firstPort + portsPerServer * i;
  const sessionPort = (i: number): number => peerPort(i) + 1;
  const { initialMemberIds = hosts.map((_, i) => i + 1) } = options;
  const members = hosts
    .map(({ address }, i) => `${i + 1}=${address}:${peerPort(i)}/${address}:${sessionPort(i)}`)
    .filter((_, i) => initialMemberIds.includes(i + 1))
    .join(',');
  return hosts.map(
    (host, i) =>
      new ServerProcess({
        id: i + 1,
        host,
        peerPort: peerPort(i),
        clientPort: peerPort(i) + 2,
        sessionPort: sessionPort(i),
        directory: `${directory}/${i + 1}`,
        logFile: `${directory}/${i + 1}.log`,
        members,
        build,
        environment,
        extraArgs: directIoIds.includes(i + 1) ? [...extraArgs, '--direct'] : extraArgs,
        ...(lease === undefined ? {} : { lease }),
        ...(snapshotEverySlots === undefined ? {} : { snapshotEverySlots }),
      }),
  );
}

/** Waits until these servers agree on a leader, and returns its id. */
export async function waitForLeader(
  clients: readonly Redis[],
  intervalMs?: number,
): Promise<number> {
  let leader = 0;
  const agree = async (): Promise<boolean> => {
    const seen = await Promise.all(clients.map((client) => fetchStatus(client)));
    leader = seen[0]?.leader ?? 0;
    return leader !== 0 && seen.every((status) => status.leader === leader);
  };
  await pWaitFor(() => agree().catch(() => false), waitOptions('a leader', intervalMs));
  return leader;
}

export const median = (values: readonly number[]): number =>
  [...values].sort((a, b) => a - b)[Math.floor(values.length / 2)] ?? Number.NaN;
