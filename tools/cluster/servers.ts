/** Starts, signals and queries the rsl-server processes of a test. */
import { type ChildProcess, spawn } from 'node:child_process';
import { createWriteStream } from 'node:fs';
import { fileURLToPath } from 'node:url';
import type { ReplicaStatus } from '@rsl/core';
import { type AdminConnection, connectAdmin } from '@rsl/node';
import { Redis } from 'ioredis';
import { atMostOnceOptions, type Endpoint } from './connection.ts';
import { hangTimeoutMs, waitUntil } from './deadline.ts';
import type { ClusterCertificates } from './certificates.ts';
import type { Host } from './hosts.ts';
import { readResidentBytes } from './resident-bytes.ts';

export type Build = 'production' | 'development';

export const serverProgramPath = (build: Build): string =>
  fileURLToPath(new URL(`../../apps/server/dist/${build}/main.js`, import.meta.url));

export interface ServerProcessOptions {
  readonly id: number;
  readonly host: Host;
  readonly peerPort: number;
  readonly clientPort: number;
  readonly directory: string;
  /** The server's stdout and stderr are appended to this file. */
  readonly logFile: string;
  /** The value of `--members`. */
  readonly members: string;
  /** Defaults to production. The development build checks contracts. */
  readonly build?: Build;
  /** The path of `rsl-server`. Defaults to the program of `build`. */
  readonly program?: string;
  /** The value of `--lease`. By default, the flag is omitted. */
  readonly lease?: string | undefined;
  /** The value of `--snapshot-every-slots`. A tenth as many slots are retained in the log. */
  readonly snapshotEverySlots?: number;
  /** If set, every port of the server requires mutual TLS. */
  readonly certificates?: ClusterCertificates | undefined;
  /** More arguments for `rsl-server start`. */
  readonly extraArgs?: readonly string[];
  /** Added to the environment of this process. */
  readonly environment?: Readonly<Record<string, string>>;
}

/** One server of a test. It can be stopped and started repeatedly. */
export class ServerProcess {
  readonly options: ServerProcessOptions;
  #process: ChildProcess | undefined;
  #wasSignalled = false;
  /** Describes each failed exit that the test did not cause with a signal. */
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

  /** Returns a new server with the same options but a different data directory. */
  withDirectory(directory: string): ServerProcess {
    return new ServerProcess({ ...this.options, directory });
  }

  get isRunning(): boolean {
    const child = this.#process;
    return child !== undefined && child.exitCode === null && child.signalCode === null;
  }

  /** Whether the process was signalled to terminate but is still running. */
  get isStopping(): boolean {
    return this.isRunning && this.#wasSignalled;
  }

  start(): void {
    const { id, host, members, directory, clientPort, lease, peerPort } = this.options;
    const { build = 'production', extraArgs = [], snapshotEverySlots: everySlots } = this.options;
    const { program = serverProgramPath(build) } = this.options;
    const args = ['start', '--id', String(id), '--members', members, '--data', directory];
    args.push('--client', `${host.address}:${clientPort}`);
    args.push(...(this.options.certificates?.serverArgs(id) ?? ['--allow-plaintext']));
    args.push('--listen', `${host.address}:${peerPort}`);
    if (lease !== undefined) args.push('--lease', lease);
    if (everySlots !== undefined) {
      args.push('--snapshot-every-slots', `${everySlots}`);
      args.push('--retain-slots', `${Math.floor(everySlots / 10)}`);
    }
    args.push(...extraArgs);
    const node = [process.execPath, ...(build === 'development' ? ['-C', 'development'] : [])];
    const [command = '', ...rest] = [...host.commandPrefix, ...node, program, ...args];
    const env = { ...process.env, ...this.options.environment };
    const child = spawn(command, rest, { stdio: ['ignore', 'pipe', 'pipe'], env });
    this.#wasSignalled = false;
    child.once('exit', (code, signal) => {
      // Without a signal, a server exits with code 0 only after it was removed from its group.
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

  kill(): Promise<void> {
    return this.stop('SIGKILL');
  }

  /** Resumes the process in case it is paused, sends the signal, and waits for the exit. */
  async stop(signal: NodeJS.Signals = 'SIGTERM'): Promise<void> {
    const child = this.#process;
    if (child === undefined || !this.isRunning) return;
    const exited = new Promise((resolve) => child.once('exit', resolve));
    // SIGKILL also ends a paused process, which must not get to run first.
    if (signal !== 'SIGKILL') this.signal('SIGCONT');
    this.signal(signal);
    await exited;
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

  /** The address for peers, for the library's clients, and for the subcommands. */
  get address(): string {
    return `${this.options.host.address}:${this.options.peerPort}`;
  }

  /** Runs an operation as an admin, on a new connection. */
  readonly call: AdminConnection['call'] = async (name, args, options) => {
    const node = await connectAdmin({
      address: this.address,
      tls: this.options.certificates?.admin,
      // An emulated server can be silent for longer than the defaults allow.
      transport: { handshakeTimeoutMs: hangTimeoutMs, deadAfterMs: hangTimeoutMs },
      timeoutMs: hangTimeoutMs,
      ...options,
    });
    return node
      .call(name, args, options ?? { timeoutMs: hangTimeoutMs })
      .finally(() => node.close()) as never;
  };

  /** Waits for a server that is busy, or behind a slow link. */
  status(): Promise<ReplicaStatus> {
    return this.call('node.status', {}, { timeoutMs: hangTimeoutMs });
  }

  /** This server's entry in a `--members` list. */
  get memberSpec(): string {
    return `${this.id}=${this.address}`;
  }

  get endpoint(): Endpoint {
    const { certificates, clientPort, host } = this.options;
    return {
      host: host.address,
      port: clientPort,
      ...(certificates && { tls: certificates.admin }),
    };
  }

  /** Null while the process runs, and after it was killed by a signal. */
  get exitCode(): number | null {
    return this.#process?.exitCode ?? null;
  }

  /** Resident memory, in bytes. */
  memoryBytes(): number {
    return readResidentBytes(this.pid);
  }
}

/** Parses the reply to `INFO rsl`. */
export function parseInfo(reply: unknown) {
  const field = (name: string): string => {
    const value = new RegExp(`^rsl_${name}:(.*)`, 'm').exec(String(reply))?.[1];
    if (value !== undefined) return value;
    throw new Error(`the reply to INFO has no rsl_${name}: ${JSON.stringify(reply)}`);
  };
  return {
    leader: Number(field('leader')) || undefined,
    state: field('state'),
    executedThrough: Number(field('executed_through')),
    health: field('health'),
    logMode: field('log_mode'),
  };
}

/** Uses the client's connection, so it is cheaper to poll than `ServerProcess.status`. */
export const fetchInfo = async (client: Redis) => parseInfo(await client.call('INFO', 'rsl'));

export const portsPerServer = 3;

export interface ClusterOptions
  extends Pick<
    ServerProcessOptions,
    | 'build'
    | 'certificates'
    | 'environment'
    | 'extraArgs'
    | 'lease'
    | 'program'
    | 'snapshotEverySlots'
  > {
  readonly hosts: readonly Host[];
  /** Defaults to all servers. */
  readonly initialMemberIds?: readonly number[];
  readonly directory: string;
  /** The servers use `portsPerServer` consecutive ports each, starting here. */
  readonly firstPort: number;
}

export function createServers(options: ClusterOptions): ServerProcess[] {
  const { hosts, directory, firstPort, initialMemberIds, ...shared } = options;
  const peerPort = (i: number): number => firstPort + portsPerServer * i;
  const members = hosts
    .map(({ address }, i) => `${i + 1}=${address}:${peerPort(i)}`)
    .filter((_, i) => initialMemberIds?.includes(i + 1) ?? true)
    .join(',');
  return hosts.map(
    (host, i) =>
      new ServerProcess({
        ...shared,
        id: i + 1,
        host,
        peerPort: peerPort(i),
        clientPort: peerPort(i) + 2,
        directory: `${directory}/${i + 1}`,
        logFile: `${directory}/${i + 1}.log`,
        members,
      }),
  );
}

/** Creates the group of newly started servers, as `rsl-server create-group` does. */
export async function createGroup(servers: readonly ServerProcess[]): Promise<void> {
  const [first] = servers as [ServerProcess];
  const client = first.createClient();
  try {
    await waitUntil('the first server to listen', () => client.status === 'ready');
    await first.call('group.create');
  } finally {
    client.disconnect();
  }
}

/** Waits until these servers agree on a leader, and returns its ID. */
export async function waitForLeader(
  clients: readonly Redis[],
  intervalMs?: number,
): Promise<number> {
  let leader = 0;
  const agree = async (): Promise<boolean> => {
    const statuses = await Promise.all(clients.map((client) => fetchInfo(client)));
    leader = statuses[0]?.leader ?? 0;
    return leader !== 0 && statuses.every((status) => status.leader === leader);
  };
  await waitUntil('a leader', agree, intervalMs);
  return leader;
}

export const median = (values: readonly number[]): number =>
  [...values].sort((a, b) => a - b)[Math.floor(values.length / 2)] ?? Number.NaN;
