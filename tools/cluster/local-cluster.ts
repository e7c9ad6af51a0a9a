/** Runs the cluster of `npm start` on free ports, and accesses it with the Redis CLI tools. */
import { type ChildProcess, execFile, execFileSync, spawn } from 'node:child_process';
import { createInterface } from 'node:readline';
import { fileURLToPath } from 'node:url';
import { promisify } from 'node:util';
import { freePortRange } from './ports.ts';

const main = fileURLToPath(new URL('./main.mjs', import.meta.url));

const firstPort = await freePortRange(9);

/** The client ports of replicas 1 to 3. */
export const clientPorts = [firstPort, firstPort + 1, firstPort + 2] as const;

export interface LocalCluster {
  readonly child: ChildProcess;
  readonly dashboardUrl: string;
}

/** Starts the cluster and waits until it reports that it is ready. */
export function startCluster(
  data: string,
  print = console.log,
  extraArgs: readonly string[] = [],
): Promise<LocalCluster> {
  const args = ['--data', data, '--client-port', `${firstPort}`];
  args.push('--peer-port', `${firstPort + 3}`);
  const child = spawn(process.execPath, [main, ...args, ...extraArgs], {
    stdio: ['ignore', 'pipe', 'inherit'],
  });
  // The replicas must not outlive a test that fails.
  process.once('exit', () => child.kill('SIGTERM'));
  return new Promise((resolve, reject) => {
    let dashboardUrl = '';
    child.on('close', (code) => reject(new Error(`the cluster exited with code ${code}`)));
    createInterface(child.stdout).on('line', (line) => {
      print(line);
      dashboardUrl = /^Dashboard: (.+)/.exec(line)?.[1] ?? dashboardUrl;
      if (line.includes('Ctrl-C stops')) resolve({ child, dashboardUrl });
    });
  });
}

/** Sends SIGINT, as Ctrl-C does. Throws unless the cluster exits with code 0. */
export async function stopCluster({ child }: LocalCluster): Promise<void> {
  const isRunning = child.exitCode === null && child.signalCode === null;
  if (isRunning) {
    await new Promise((resolve) => {
      child.once('exit', resolve);
      child.kill('SIGINT');
    });
  }
  if (child.exitCode !== 0) {
    throw new Error(`the cluster exited with ${child.signalCode ?? `code ${child.exitCode}`}`);
  }
}

export function redisCli(port: number, ...args: string[]): string {
  return execFileSync('redis-cli', ['-p', String(port), ...args], { encoding: 'utf8' }).trim();
}

export function leaderPort(): number {
  const [, leader = 1] = /^rsl_leader:(\d+)/m.exec(redisCli(clientPorts[0], 'info', 'rsl')) ?? [];
  return clientPorts[Number(leader) - 1] as number;
}

/** Returns the requests per second of each test, by name. Throws if any test fails. */
export async function redisBenchmark(
  port: number,
  tests: readonly string[],
  extraArgs: readonly string[],
  signal?: AbortSignal,
): Promise<Record<string, number>> {
  const args = ['-p', String(port), '-t', tests.join(','), ...extraArgs, '--csv'];
  const { stdout: csv } = await promisify(execFile)('redis-benchmark', args, { signal });
  const rows = csv.trim().split('\n').slice(1);
  if (/error/i.test(csv) || rows.length !== tests.length) {
    throw new Error(`redis-benchmark failed: ${csv}`);
  }
  return Object.fromEntries(
    rows.map((row) => {
      const [name = '', rate = ''] = row.split(',').map((cell) => cell.replaceAll('"', ''));
      return [name, Math.round(Number(rate))];
    }),
  );
}
