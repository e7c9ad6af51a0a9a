/** Runs the locally installed redis-server on a free port, without persistence. */
import { type ChildProcess, spawn } from 'node:child_process';
import { once } from 'node:events';
import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { freePort } from '@rsl/fixtures/free-port.ts';

export class RealRedis {
  readonly port: number;
  readonly #process: ChildProcess;
  readonly #directory: string;

  /** Returns the reason as a string if Redis cannot be started. */
  static async start(): Promise<RealRedis | string> {
    const port = await freePort();
    const directory = mkdtempSync(join(tmpdir(), 'rsl-redis-'));
    const options = ['--save', '', '--appendonly', 'no', '--databases', '1', '--bind', '127.0.0.1'];
    const redis = spawn('redis-server', ['--port', String(port), '--dir', directory, ...options], {
      stdio: ['ignore', 'pipe', 'ignore'],
      // SORT ALPHA depends on the locale.
      env: { ...process.env, LC_ALL: 'C' },
    });
    const outcome = await Promise.race([waitUntilReady(redis), waitForFailure(redis)]);
    if (outcome === undefined) return new RealRedis(port, redis, directory);
    rmSync(directory, { recursive: true });
    return outcome;
  }

  private constructor(port: number, redis: ChildProcess, directory: string) {
    this.port = port;
    this.#process = redis;
    this.#directory = directory;
  }

  async stop(): Promise<void> {
    const exited = once(this.#process, 'exit');
    this.#process.kill('SIGKILL');
    await exited;
    rmSync(this.#directory, { recursive: true });
  }
}

async function waitUntilReady(redis: ChildProcess): Promise<undefined> {
  let output = '';
  for await (const chunk of redis.stdout ?? []) {
    output += String(chunk);
    if (output.includes('Ready to accept connections')) break;
  }
}

async function waitForFailure(redis: ChildProcess): Promise<string> {
  return await new Promise((resolve) => {
    redis.once('error', (error) => resolve(`failed to start redis-server: ${error.message}`));
    redis.once('exit', (code) => resolve(`redis-server exited with code ${code}`));
  });
}
