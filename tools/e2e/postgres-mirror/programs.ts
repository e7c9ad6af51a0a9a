/** Starts the processes of the suite, including PostgreSQL, and ends them when the suite exits. */
import { type ChildProcess, execFile, spawn } from 'node:child_process';
import { randomUUID } from 'node:crypto';
import { once } from 'node:events';
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { promisify } from 'node:util';
import { freePort } from '@rsl/fixtures/free-port.ts';
import { waitUntil } from '../../cluster/deadline.ts';
import { installFromCondaForge } from '../../repo/runtimes/install.ts';

type Command = readonly string[];

export async function run([file = '', ...args]: Command, env = process.env): Promise<string> {
  return (await promisify(execFile)(file, args, { env, maxBuffer: 2 ** 28 })).stdout;
}

/** A process that can be restarted. If it exits by itself, the suite fails. */
export class Program {
  /** What all of its runs have printed. */
  output = '';
  readonly #name: string;
  readonly #signal: NodeJS.Signals;
  #child: ChildProcess | undefined;

  constructor(name: string, signal: NodeJS.Signals = 'SIGKILL') {
    this.#name = name;
    this.#signal = signal;
    process.once('exit', () => this.#child?.kill(signal));
  }

  start(
    [file = '', ...args]: Command,
    options: { cwd?: string; env?: NodeJS.ProcessEnv } = {},
  ): void {
    const child = (this.#child = spawn(file, args, options));
    for (const stream of [child.stdout, child.stderr])
      stream.on('data', (bytes) => (this.output += String(bytes)));
    child.once('close', (code) => {
      if (!child.killed)
        throw new Error(`${this.#name} exited with ${code}:\n${this.output.slice(-4_000)}`);
    });
  }

  async kill(): Promise<void> {
    const child = this.#child;
    this.#child = undefined;
    if (child?.kill(this.#signal)) await once(child, 'close');
  }
}

export interface Database {
  readonly server: Program;
  /** The variables with which a client connects. */
  readonly env: NodeJS.ProcessEnv;
  /** Runs a query that selects one JSON value. */
  select(sql: string): Promise<unknown>;
}

export async function startPostgres(folder: string): Promise<Database> {
  const bin = join(installFromCondaForge('postgresql', '18.6'), 'bin');
  // PostgreSQL refuses to run as root. In a user namespace, root has another ID.
  const asUser =
    process.getuid?.() === 0 ? ['unshare', '--map-user=65534', '--map-group=65534'] : [];
  const [data, passwordFile] = [join(folder, 'postgresql'), join(folder, 'password')];
  const [PGHOST, PGPORT, PGUSER, PGPASSWORD] = [
    '127.0.0.1',
    `${await freePort()}`,
    'rsl',
    randomUUID(),
  ];
  const env = {
    PATH: process.env['PATH'],
    PGHOST,
    PGPORT,
    PGUSER,
    PGPASSWORD,
    PGDATABASE: 'postgres',
  };
  writeFileSync(passwordFile, PGPASSWORD);
  const login = ['--username', PGUSER, '--pwfile', passwordFile, '--auth', 'scram-sha-256'];
  await run([
    ...asUser,
    join(bin, 'initdb'),
    '--no-sync',
    '--no-locale',
    '-E',
    'UTF8',
    '-D',
    data,
    ...login,
  ]);
  // After SIGKILL, the server's other processes and its shared memory would remain.
  const server = new Program('PostgreSQL', 'SIGQUIT');
  server.start([
    ...asUser,
    join(bin, 'postgres'),
    '-D',
    data,
    '-h',
    PGHOST,
    '-p',
    PGPORT,
    '-k',
    '',
  ]);
  const select = async (sql: string): Promise<unknown> =>
    JSON.parse(await run([join(bin, 'psql'), '-XAt', '-c', sql], env));
  await waitUntil('PostgreSQL to start', async () => (await select('SELECT 1')) === 1, 200);
  return { server, env, select };
}
