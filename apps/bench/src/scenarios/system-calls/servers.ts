/** Starts three rsl-server replicas, and runs the Redis tools against them. */
import { execFile, spawn } from 'node:child_process';
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { createInterface } from 'node:readline';
import { fileURLToPath } from 'node:url';
import { promisify } from 'node:util';
import { findFreeAddresses, findFreePorts } from '../../free-ports.ts';
import { type Testbed, withTestbed } from '../../testbed.ts';
import { waitFor } from '../../wait-for.ts';

const exec = promisify(execFile);

/** Calls `use`. Afterwards, kills the servers that `use` started and deletes their data. */
export const withServers = <T>(use: (servers: ServerProcesses) => Promise<T>): Promise<T> =>
  withTestbed((testbed) => use(new ServerProcesses(testbed)));

export class ServerProcesses {
  readonly #testbed: Testbed;
  readonly pids: (number | undefined)[] = [];

  constructor(testbed: Testbed) {
    this.#testbed = testbed;
  }

  /** Starts three durable replicas of rsl-server. Returns their Redis ports, in order of ID. */
  async startReplicas(): Promise<number[]> {
    const ports = await findFreePorts(3);
    const peers = await findFreeAddresses(3);
    const members = peers.map((peer, i) => `${i + 1}=${peer}`).join(',');
    const startArgs = [serverProgramPath(), 'start'];
    await Promise.all(
      ports.map((port, i) => {
        const args = [...startArgs, '--id', String(i + 1), '--members', members];
        args.push(
          '--data',
          join(this.#testbed.directory, String(i + 1)),
          '--client',
          `127.0.0.1:${port}`,
        );
        return this.#start(process.execPath, args, '"event":"ready"');
      }),
    );
    const createArgs = ['create-group', '--address', peers.join()];
    await exec(process.execPath, [serverProgramPath(), ...createArgs]);
    return ports;
  }

  #start(file: string, args: readonly string[], readyText: string): Promise<void> {
    const child = spawn(file, args, { stdio: ['ignore', 'pipe', 'inherit'] });
    const closed = new Promise((resolve) => child.on('close', resolve));
    this.#testbed.adopt({
      kill() {
        child.kill('SIGKILL');
        return closed;
      },
    });
    this.pids.push(child.pid);
    return new Promise((resolve, reject) => {
      let lastLine = '';
      createInterface(child.stdout).on('line', (line) => {
        lastLine = line;
        if (line.includes(readyText)) resolve();
      });
      child.on('error', ({ message }) => {
        reject(new Error(`cannot start ${file} (${message}); install it and add it to PATH`));
      });
      child.on('close', (code, signal) => {
        const command = [file, ...args].join(' ');
        reject(new Error(`${command} exited with ${signal ?? `code ${code}`}: ${lastLine}`));
      });
    });
  }
}

function serverProgramPath(): string {
  const manifest = new URL(import.meta.resolve('@rsl/server/package.json'));
  const { bin } = JSON.parse(readFileSync(manifest, 'utf8')) as { bin: { 'rsl-server': string } };
  return fileURLToPath(new URL(bin['rsl-server'], manifest));
}

async function redisCli(port: number, ...args: string[]): Promise<string> {
  return (await exec('redis-cli', ['-p', String(port), ...args])).stdout.trim();
}

/** Waits until the replicas agree on a leader, and returns its port. */
export function waitForLeaderPort(ports: readonly number[]): Promise<number> {
  return waitFor('the replicas to agree on a leader', async () => {
    const replies = await Promise.all(ports.map((port) => redisCli(port, 'info', 'rsl')));
    const leaders = new Set(replies.map((reply) => Number(/^rsl_leader:(\d+)/m.exec(reply)?.[1])));
    return leaders.size === 1 && ports.find((_, i) => leaders.has(i + 1));
  });
}

/** Runs one test of redis-benchmark, and throws if a request fails. */
export async function redisBenchmark(port: number, args: readonly string[]): Promise<void> {
  const { stdout } = await exec('redis-benchmark', ['-p', `${port}`, ...args, '--csv']);
  const rows = stdout.trim().split('\n').slice(1);
  if (/error/i.test(stdout) || rows.length !== 1) {
    throw new Error(`redis-benchmark failed on port ${port}: ${stdout}`);
  }
}
