/** Runs three local servers with the arguments and settings of the files in deploy/systemd. */
import { type ChildProcess, execFile, execFileSync, spawn } from 'node:child_process';
import { once } from 'node:events';
import { mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import https from 'node:https';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { text as readText } from 'node:stream/consumers';
import { fileURLToPath } from 'node:url';
import { promisify } from 'node:util';
import { Redis } from 'ioredis';
import pWaitFor from 'p-wait-for';
import { atMostOnceOptions } from './connection.ts';
import { waitOptions } from './deadline.ts';
import { freePortRange } from './ports.ts';
import { serverProgramPath } from './servers.ts';

export const deployPath = (file: string): string =>
  fileURLToPath(new URL(`../../deploy/${file}`, import.meta.url));
export const readDeployFile = (file: string): string => readFileSync(deployPath(file), 'utf8');

export const memberIds = [1, 2, 3];
const ports = { client: 6401, peer: 7401, admin: 8401 };
const program = serverProgramPath('production');

export class DeployedGroup {
  readonly directory = mkdtempSync(join(tmpdir(), 'rsl-deploy-'));
  /** The stdout and stderr of all servers. */
  output = '';
  readonly #firstPort: number;
  readonly #processes = new Map<number, ChildProcess>();

  static async create(): Promise<DeployedGroup> {
    const portCount = memberIds.length * Object.keys(ports).length;
    return new DeployedGroup(await freePortRange(portCount));
  }

  private constructor(firstPort: number) {
    this.#firstPort = firstPort;
    this.runCerts('init');
  }

  /** Runs `rsl-server certs`, which writes to `certs` in the group's directory. */
  runCerts(...args: readonly string[]): void {
    execFileSync(process.execPath, [program, 'certs', ...args], { cwd: this.directory });
  }

  /** Replaces the members' addresses, such as db2:8401 and rsl-2:8401, by local ones. */
  localizeAddresses(text: string): string {
    return text.replaceAll(
      /\b(?:db|rsl-)(\d):(\d+)/g,
      (_, id, port) => `127.0.0.1:${this.#localPort(Number(id), Number(port))}`,
    );
  }

  /** Starts the members, creates their group, and waits until each of them is ready. */
  async start(): Promise<void> {
    const children = memberIds.map((id) => this.#spawn(id));
    await this.#createGroup();
    const areReady = async (): Promise<boolean> => {
      if (!children.every(isRunning)) throw new Error(`A server has exited:\n${this.output}`);
      const replies = await Promise.allSettled(memberIds.map((id) => this.get(id, '/readyz')));
      return replies.every((reply) => reply.status === 'fulfilled' && reply.value.status === 200);
    };
    await pWaitFor(areReady, waitOptions('the servers to be ready', 100));
  }

  /** Requests a path from the admin port. Without `client`, it sends no certificate. */
  async get(id: number, path: string, client?: string): Promise<{ status: number; body: string }> {
    const port = this.#localPort(id, ports.admin);
    const options = { host: '127.0.0.1', port, path, agent: false };
    const request = https.get({ ...options, ...this.#tlsOf(client) });
    const [response] = await once(request, 'response');
    return { status: response.statusCode, body: await readText(response) };
  }

  /** Sends one Redis command as an admin. */
  async call(id: number, command: string, ...args: readonly string[]): Promise<unknown> {
    const options = { ...atMostOnceOptions, tls: this.#tlsOf('admin') };
    const client = new Redis(this.#localPort(id, ports.client), '127.0.0.1', options);
    try {
      await once(client, 'ready');
      return await client.call(command, ...args);
    } finally {
      client.disconnect();
    }
  }

  async kill(ids: readonly number[]): Promise<void> {
    await Promise.all(ids.flatMap((id) => this.#processes.get(id) ?? []).map(killProcess));
  }

  async close(): Promise<void> {
    await this.kill(memberIds);
    rmSync(this.directory, { recursive: true, force: true });
  }

  #localPort(id: number, port: number): number {
    const index = Object.values(ports).indexOf(port);
    if (index < 0) throw new Error(`Port ${port} is not one of ${JSON.stringify(ports)}.`);
    return this.#firstPort + index * memberIds.length + id - 1;
  }

  #tlsOf(client: string | undefined): { ca: Buffer; cert?: Buffer; key?: Buffer } {
    const read = (file: string): Buffer => readFileSync(join(this.directory, 'certs', file));
    const ca = read('ca.crt');
    if (client === undefined) return { ca };
    return { ca, cert: read(`client-${client}.crt`), key: read(`client-${client}.key`) };
  }

  /** Runs `rsl-server create-group` as the guide does. */
  async #createGroup(): Promise<void> {
    const args = this.localizeAddresses(
      '--address db1:7401 --tls-ca certs/ca.crt ' +
        '--tls-cert certs/client-admin.crt --tls-key certs/client-admin.key',
    ).split(' ');
    const options = { cwd: this.directory, env: {} };
    await promisify(execFile)(process.execPath, [program, 'create-group', ...args], options);
  }

  #localize(id: number, text: string): string {
    return this.localizeAddresses(text.replaceAll('0.0.0.0', `db${id}`))
      .replaceAll(/\/etc\/rsl\/(member|server)\./g, `/etc/rsl/$1-${id}.`)
      .replaceAll('/etc/rsl', join(this.directory, 'certs'))
      .replaceAll('/var/lib/rsl', join(this.directory, `data-${id}`));
  }

  #spawn(id: number): ChildProcess {
    const localize = (text: string): string => this.#localize(id, text);
    const unit = readDeployFile('systemd/rsl-server.service');
    const [, args = ''] = /^ExecStart=\S+ (.+)/m.exec(unit) ?? [];
    const config = readDeployFile('systemd/server.yaml').replace(/^id: 1/m, `id: ${id}`);
    writeFileSync(localize('/etc/rsl/server.yaml'), localize(config));
    const child = spawn(process.execPath, [program, ...args.split(' ').map(localize)], { env: {} });
    for (const stream of [child.stdout, child.stderr]) {
      stream.on('data', (bytes) => (this.output += String(bytes)));
    }
    this.#processes.set(id, child);
    return child;
  }
}

export const isRunning = (child: ChildProcess): boolean =>
  child.exitCode === null && child.signalCode === null;

/** Sends SIGKILL, and waits for the exit. */
export async function killProcess(child: ChildProcess): Promise<void> {
  if (child.kill('SIGKILL')) await once(child, 'exit');
}
