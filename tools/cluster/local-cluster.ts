/** What `npm start` starts, for tools that look at it as its users do: with redis-cli. */
import { type ChildProcess, execFile, execFileSync, spawn } from 'node:child_process';
import { createInterface } from 'node:readline';
import { fileURLToPath } from 'node:url';
import { promisify } from 'node:util';
import type { ReplicaStatus } from '@rsl/core';
import { freePortRange } from './ports.ts';

const main = fileURLToPath(new URL('./main.mjs', import.meta.url));

const firstPort = await freePortRange(9);

/** The client ports of replicas 1 to 3. */
export const clientPorts = [firstPort, firstPort + 1, firstPort + 2] as const;

/** Runs the cluster, and waits until it says that it is up. */
export function startCluster(data: string): Promise<ChildProcess> {
  const args = ['--data', data, '--client-port', `${firstPort}`];
  args.push('--peer-port', `${firstPort + 3}`, '--session-port', `${firstPort + 6}`);
  const child = spawn(process.execPath, [main, ...args], { stdio: ['ignore', 'pipe', 'inherit'] });
  // The replicas must not outlive a test that fails.
  process.once('exit', () => child.kill('SIGTERM'));
  return new Promise((resolve, reject) => {
    child.on('exit', (code) => reject(new Error(`the cluster ended with ${code}`)));
    createInterface(child.stdout).on('line', (line) => {
      console.log(line);
      if (line.includes('Ctrl-C stops')) resolve(child);
    });
  });
}

/** As Ctrl-C does it; throws unless it has ended well. */
export async function stopCluster(child: ChildProcess): Promise<void> {
  const isRunning = child.exitCode === null && child.signalCode === null;
  if (isRunning) {
    await new Promise((resolve) => {
      child.once('exit', resolve);
      child.kill('SIGINT');
    });
  }
  if (child.exitCode !== 0) throw new Error(`it ended with ${child.exitCode ?? child.signalCode}`);
}

export function redisCli(port: number, ...args: string[]): string {
  return execFileSync('redis-cli', ['-p', String(port), ...args], { encoding: 'utf8' }).trim();
}

export function leaderPort(): number {
  const { leader } = JSON.parse(redisCli(clientPorts[0], 'rsl.status')) as ReplicaStatus;
  return clientPorts[(leader ?? 1) - 1] as number;
}

/** Requests a second, by the name of each of `tests`; throws if one has failed. */
export async function redisBenchmark(
  port: number,
  tests: readonly string[],
  more: readonly string[],
  signal?: AbortSignal,
): Promise<Record<string, number>> {
  const args = ['-p', String(port), '-t', tests.join(','), ...more, '--csv'];
  const { stdout: csv } = await promisify(execFile)('redis-benchmark', args, { signal });
  const rows = csv.trim().split('\n').slice(1);
  if (/error/i.test(csv) || rows.length !== tests.length) {
    throw new Error(`redis-benchmark says: ${csv}`);
  }
  return Object.fromEntries(
    rows.map((row) => {
      const [name = '', rate = ''] = row.split(',').map((cell) => cell.replaceAll('"', ''));
      return [name, Math.round(Number(rate))];
    }),
  );
}
