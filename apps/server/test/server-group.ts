/** Manages the server processes of a group whose membership may change. */
import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { freePort } from '@rsl/fixtures/free-port.ts';
import { RedisClient } from '@rsl/fixtures/server/redis-client.ts';
import { ServerProcess } from '@rsl/fixtures/server/server-process.ts';
import { expect } from 'vitest';

/** The outcome of a one-shot `rsl-server` command. */
export interface CliResult {
  readonly exitCode: number | null;
  readonly output: string;
  readonly stderr: string;
}

export class ServerGroup {
  readonly folder = mkdtempSync(join(tmpdir(), 'rsl-members-'));
  readonly #ports = new Map<number, number>();
  readonly #running = new Map<number, ServerProcess>();

  readonly #options: readonly string[];

  /** Allocates a peer port for each ID. `options` are passed to every server. */
  static async create(ids: readonly number[], ...options: readonly string[]): Promise<ServerGroup> {
    const group = new ServerGroup(options);
    for (const id of ids) group.#ports.set(id, await freePort());
    return group;
  }

  private constructor(options: readonly string[]) {
    this.#options = options;
  }

  /** Returns the value for `--members`. */
  formatMembers(...ids: readonly number[]): string {
    return ids.map((id) => `${id}=127.0.0.1:${this.#ports.get(id)}`).join(',');
  }

  dataDirectory(id: number): string {
    return join(this.folder, String(id));
  }

  start(id: number, ...options: readonly string[]): ServerProcess {
    return this.#spawn('start', id, ...options);
  }

  async join(id: number, member: number): Promise<ServerProcess> {
    return this.#spawn('join', id, '--member', await this.server(member).address());
  }

  #spawn(subcommand: string, id: number, ...options: readonly string[]): ServerProcess {
    const commonArgs = ['--client', '127.0.0.1:0', '--data', this.dataDirectory(id)];
    const listen = ['--listen', `127.0.0.1:${this.#ports.get(id)}`];
    const args = [...commonArgs, ...listen, ...this.#options, ...options];
    const server = new ServerProcess(subcommand, '--id', String(id), ...args);
    this.#running.set(id, server);
    return server;
  }

  server(id: number): ServerProcess {
    return this.#running.get(id) as ServerProcess;
  }

  async connect(id: number): Promise<RedisClient> {
    return RedisClient.connect(await this.server(id).clientPort());
  }

  /** Runs an `rsl-server` command against server `id`. */
  async runCli(id: number, ...args: readonly string[]): Promise<CliResult> {
    const command = new ServerProcess(...args, '--address', await this.server(id).address());
    const stderr = await command.waitForStderr();
    return { exitCode: await command.exitCode, output: command.output, stderr };
  }

  /** Starts the servers, and creates the group through the first one. */
  async createGroup(...ids: readonly number[]): Promise<void> {
    for (const id of ids) this.start(id, '--members', this.formatMembers(...ids));
    const result = await this.runCli(ids[0] ?? 1, 'create-group');
    expect(result).toMatchObject({ exitCode: 0, stderr: '' });
  }

  async stop(id: number): Promise<void> {
    this.server(id).signal('SIGTERM');
    expect(await this.server(id).exitCode).toBe(0);
  }

  async destroy(): Promise<void> {
    for (const server of this.#running.values()) {
      server.signal('SIGKILL');
      await server.exitCode;
    }
    rmSync(this.folder, { recursive: true, force: true });
  }
}
