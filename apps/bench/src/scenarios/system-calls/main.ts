/**
 * `bench system-calls`: counts the system calls that three `rsl-server` processes make per SET,
 * with one command in flight. Uses kernel tracepoints, because `strace` would slow the servers down
 * and so change the counts.
 */
import { execFile } from 'node:child_process';
import { promisify } from 'node:util';
import { median, roundTo } from '../../math.ts';
import type { Verdict } from '../../verdict.ts';
import { redisBenchmark, type ServerProcesses, waitForLeaderPort, withServers } from './servers.ts';

const events = {
  total: 'raw_syscalls:sys_enter',
  write: 'syscalls:sys_enter_write',
  pwrite: 'syscalls:sys_enter_pwrite64',
  read: 'syscalls:sys_enter_read',
  futex: 'syscalls:sys_enter_futex',
} as const;

/** The number of system calls of each kind per command. `ms` is the time per command. */
export type SystemCallCounts = Record<keyof typeof events | 'ms', number>;

/**
 * The limits on system calls per command. A command needs eight `write` calls (two 2a messages, two
 * 2b messages, three log completion signals and the reply) and three `pwrite` calls (one per log).
 * One more message to each follower would exceed these limits. The total has more slack, because
 * the number of wakeups depends on the scheduler.
 *
 * `perMs` is an extra allowance per elapsed millisecond for heartbeats and timers, so that a slow
 * machine does not fail the check.
 */
const limits = [
  { name: 'total', perCommand: 48, perMs: 3 },
  { name: 'write', perCommand: 8.4, perMs: 0.5 },
  { name: 'pwrite', perCommand: 3.2, perMs: 0.02 },
] as const;
const roundCount = 3;
const commandCount = 2_000;
const load = ['-t', 'set', '-c', '1', '-d', '64', '-n', String(commandCount)];

export async function run(): Promise<Verdict> {
  const rounds = await withServers(async (servers) =>
    countSystemCalls(servers, await servers.startReplicas()),
  );
  console.table(rounds);
  const excesses = findExceededLimits(rounds);
  for (const excess of excesses) console.error(excess);
  return { isCorrect: excesses.length === 0, isFast: true };
}

export function findExceededLimits(rounds: readonly SystemCallCounts[]): string[] {
  return limits.flatMap(({ name, perCommand, perMs }) => {
    const max = roundTo(perCommand + perMs * median(rounds.map(({ ms }) => ms)), 2);
    const count = median(rounds.map((round) => round[name]));
    return count <= max
      ? []
      : `${name}: ${count} calls per command, but at most ${max} are allowed`;
  });
}

/**
 * Returns the system calls per command for each round. Every process in `servers` is counted, so
 * `servers` must contain only the replicas.
 */
async function countSystemCalls(
  servers: ServerProcesses,
  ports: readonly number[],
): Promise<SystemCallCounts[]> {
  // Warm up first, because V8's compiler threads make many system calls after startup.
  for (let i = 0; i < 3; i += 1) await redisBenchmark(await waitForLeaderPort(ports), load);
  const counts: SystemCallCounts[] = [];
  for (let i = 0; i < roundCount; i += 1) {
    const client = ['redis-benchmark', '-p', String(await waitForLeaderPort(ports)), '-q', ...load];
    const args = ['stat', '-x,', '-e', Object.values(events).join(), '-p', servers.pids.join()];
    const startMs = performance.now();
    const { stderr } = await promisify(execFile)('perf', [...args, '--', ...client]).catch(
      (cause: Error) => {
        const advice = 'install perf (linux-perf on Debian) and run as root';
        throw new Error(`cannot count system calls; ${advice}: ${cause.message}`, { cause });
      },
    );
    counts.push(parseCounts(stderr, performance.now() - startMs));
  }
  return counts;
}

/**
 * Parses the output of `perf stat`. Throws if a count is implausibly low, because a run that sent
 * no commands would otherwise pass every limit.
 */
export function parseCounts(csv: string, elapsedMs: number): SystemCallCounts {
  const rows = csv.split('\n').map((line) => line.split(','));
  const entries = Object.entries(events).map(([name, event]) => {
    const count = Number(rows.find((row) => row[2] === event)?.[0]) / commandCount;
    // A command involves at least two replicas. Each makes every kind of call, except perhaps
    // futex.
    if (count >= (name === 'futex' ? 0 : 2)) return [name, roundTo(count, 2)];
    throw new Error(`perf reported no plausible count of ${event}:\n${csv}`);
  });
  return {
    ...Object.fromEntries(entries),
    ms: roundTo(elapsedMs / commandCount, 2),
  } as SystemCallCounts;
}
