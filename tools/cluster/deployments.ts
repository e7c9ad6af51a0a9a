/** Runs three local servers with the arguments and settings of the files in deploy/. */
import { type ChildProcess, execFile, execFileSync, spawn } from 'node:child_process';
import { once } from 'node:events';
import { mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import http from 'node:http';
import https from 'node:https';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { text as readText } from 'node:stream/consumers';
import { fileURLToPath } from 'node:url';
import { promisify } from 'node:util';
import { Redis } from 'ioredis';
import pWaitFor from 'p-wait-for';
import { parse, parseAllDocuments } from 'yaml';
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

interface MemberSettings {
  readonly args: readonly string[];
  readonly env?: Readonly<Record<string, string>>;
  /** The contents of /etc/rsl/server.yaml. */
  readonly config?: string;
}

const deployments = {
  systemd(id: number): MemberSettings {
    const [, args = ''] =
      /^ExecStart=\S+ (.+)/m.exec(readDeployFile('systemd/rsl-server.service')) ?? [];
    const config = readDeployFile('systemd/server.yaml').replace(/^id: 1/m, `id: ${id}`);
    return { args: args.split(' '), config };
  },
  compose(id: number): MemberSettings {
    const { services } = parse(readDeployFile('docker/compose.yaml'), { merge: true });
    const { command: args, environment: env } = services[`rsl-${id}`];
    return { args, env };
  },
  kubernetes(id: number): MemberSettings {
    const { spec } = parseAllDocuments(readDeployFile('kubernetes/rsl.yaml'))
      .map((document) => document.toJS())
      .find(({ kind }) => kind === 'StatefulSet');
    const [container] = spec.template.spec.containers;
    const podIndex = String(spec.ordinals.start + id - 1);
    const env: Record<string, string> = {};
    // Only the ID has no literal value. Kubernetes expands $(NAME) from the earlier variables.
    for (const { name, value = podIndex } of container.env as { name: string; value?: string }[]) {
      env[name] = value.replaceAll(/\$\((\w+)\)/g, (all, other: string) => env[other] ?? all);
    }
    return { args: container.args, env };
  },
};

export type Deployment = keyof typeof deployments;

export class DeployedGroup {
  readonly directory = mkdtempSync(join(tmpdir(), 'rsl-deploy-'));
  /** The stdout and stderr of all servers. */
  output = '';
  readonly #deployment: Deployment;
  readonly #firstPort: number;
  readonly #processes = new Map<number, ChildProcess>();

  static async create(deployment: Deployment): Promise<DeployedGroup> {
    const portCount = memberIds.length * Object.keys(ports).length;
    return new DeployedGroup(deployment, await freePortRange(portCount));
  }

  private constructor(deployment: Deployment, firstPort: number) {
    this.#deployment = deployment;
    this.#firstPort = firstPort;
    if (this.#usesTls) this.runCerts('init');
  }

  /** Runs `rsl-server certs`, which writes to `certs` in the group's directory. */
  runCerts(...args: readonly string[]): void {
    execFileSync(process.execPath, [program, 'certs', ...args], { cwd: this.directory });
  }

  /** Replaces the members' addresses, such as db2:8401 and rsl-2.rsl-peers:7401, by local ones. */
  localizeAddresses(text: string): string {
    return text.replaceAll(
      /\b(?:db|rsl-)(\d)[a-z.-]*:(\d+)/g,
      (_, id, port) => `127.0.0.1:${this.#localPort(Number(id), Number(port))}`,
    );
  }

  /** Starts the members, creates their group, and waits until each of them is ready. */
  async start(): Promise<void> {
    const children = memberIds.map((id) => this.#spawn(id));
    await this.#init();
    const areReady = async (): Promise<boolean> => {
      if (!children.every(isRunning)) throw new Error(`A server has exited:\n${this.output}`);
      const replies = await Promise.allSettled(memberIds.map((id) => this.get(id, '/readyz')));
      return replies.every((reply) => reply.status === 'fulfilled' && reply.value.status === 200);
    };
    await pWaitFor(areReady, waitOptions('the servers to be ready', 100));
  }

  /** Requests a path from the admin port. Without `client`, it sends no certificate. */
  async get(id: number, path: string, client?: string): Promise<{ status: number; body: string }> {
    const options = {
      host: '127.0.0.1',
      port: this.#localPort(id, ports.admin),
      path,
      agent: false,
    };
    const request = this.#usesTls
      ? https.get({ ...options, ...this.#tlsOf(client) })
      : http.get(options);
    const [response] = await once(request, 'response');
    return { status: response.statusCode, body: await readText(response) };
  }

  /** Sends one Redis command as an admin. */
  async call(id: number, command: string, ...args: readonly string[]): Promise<unknown> {
    const options = { ...atMostOnceOptions, ...(this.#usesTls && { tls: this.#tlsOf('admin') }) };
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

  get #usesTls(): boolean {
    return deployments[this.#deployment](1).env?.['RSL_ALLOW_PLAINTEXT'] !== 'true';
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

  /** Runs `rsl-server init` as the guide does: with the admin's certificate, or in a container. */
  async #init(): Promise<void> {
    const asAdmin = this.localizeAddresses(
      '--members 1=db1:7401,2=db2:7401,3=db3:7401 --client db1:6401 --tls-ca certs/ca.crt ' +
        '--tls-cert certs/client-admin.crt --tls-key certs/client-admin.key',
    ).split(' ');
    const [args, env] = this.#usesTls ? [asAdmin, {}] : [[], this.#environmentOf(1)];
    const options = { cwd: this.directory, env };
    await promisify(execFile)(process.execPath, [program, 'init', ...args], options);
  }

  #localize(id: number, text: string): string {
    return this.localizeAddresses(text.replaceAll('0.0.0.0', `db${id}`))
      .replaceAll(/\/etc\/rsl\/(member|server)\./g, `/etc/rsl/$1-${id}.`)
      .replaceAll('/etc/rsl', join(this.directory, 'certs'))
      .replaceAll('/var/lib/rsl', join(this.directory, `data-${id}`));
  }

  #environmentOf(id: number): Record<string, string> {
    const entries = Object.entries(deployments[this.#deployment](id).env ?? {});
    return Object.fromEntries(entries.map(([name, value]) => [name, this.#localize(id, value)]));
  }

  #spawn(id: number): ChildProcess {
    const localize = (text: string): string => this.#localize(id, text);
    const { args, config } = deployments[this.#deployment](id);
    if (config !== undefined) writeFileSync(localize('/etc/rsl/server.yaml'), localize(config));
    const env = this.#environmentOf(id);
    const child = spawn(process.execPath, [program, ...args.map(localize)], { env });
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
