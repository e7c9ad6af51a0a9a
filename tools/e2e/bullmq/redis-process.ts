/** Runs the installed redis-server as a durable server or as a Sentinel. */
import { type ChildProcess, spawn } from 'node:child_process';
import { once } from 'node:events';
import { mkdirSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import pWaitFor from 'p-wait-for';
import { connectAndSend, type Endpoint, type Reply } from '../../cluster/connection.ts';
import { waitOptions } from '../../cluster/deadline.ts';
import type { Host } from '../../cluster/hosts.ts';

/** Makes Redis sync each write to its disk before it replies. */
export const durableSettings = ['appendonly yes', 'appendfsync always', 'save ""'];

export interface RedisProcessOptions {
  readonly host: Host;
  readonly port: number;
  readonly directory: string;
  /** Lines of the configuration file. Redis rewrites the file when its role changes. */
  readonly settings: readonly string[];
  readonly isSentinel?: boolean;
}

export class RedisProcess {
  readonly endpoint: Endpoint;
  readonly #command: readonly string[];
  #process: ChildProcess | undefined;

  constructor({ host, port, directory, settings, isSentinel }: RedisProcessOptions) {
    this.endpoint = { host: host.address, port };
    const file = join(directory, 'redis.conf');
    const location = [`bind ${host.address}`, `port ${port}`, `dir "${directory}"`];
    const lines = [...location, 'protected-mode no', 'logfile redis.log', ...settings];
    mkdirSync(directory, { recursive: true });
    writeFileSync(file, `${lines.join('\n')}\n`);
    const mode = isSentinel ? ['--sentinel'] : [];
    this.#command = [...host.commandPrefix, 'redis-server', file, ...mode];
  }

  /** Resolves once the process has loaded its data. */
  async start(): Promise<void> {
    const [program = '', ...args] = this.#command;
    this.#process = spawn(program, args, { stdio: ['ignore', 'ignore', 'inherit'] });
    const answers = async (): Promise<boolean> => (await this.request('PING')) === 'PONG';
    await pWaitFor(answers, waitOptions(`redis-server on port ${this.endpoint.port}`));
  }

  /** Returns null if the process cannot be reached. */
  request(...args: string[]): Promise<Reply> {
    return connectAndSend(this.endpoint, args, 1_000).catch(() => null);
  }

  async kill(): Promise<void> {
    const child = this.#process;
    if (child === undefined || child.exitCode !== null || child.signalCode !== null) return;
    child.kill('SIGKILL');
    await once(child, 'exit');
  }
}
