/** `rsl-bench scaling`: measures the cost of a durable command as one parameter grows. */
import type { WorkloadSummary } from '../summary.ts';
import type { Verdict } from '../verdict.ts';
import { runBenchProcess, selectByName, smallRunFlags } from './shared/run-workload.ts';

/**
 * The flags to measure for each parameter. The other parameters keep their defaults: 3 replicas,
 * 64-byte commands, 1 session and 1,024 commands in flight.
 */
const dimensions = {
  replicas: [1, 3, 5, 7].map((count) => `--replicas ${count}`),
  payload: [
    '--payload 16',
    '--payload 1024',
    // Keep fewer large commands in flight, to stay below a client's limit of 16 MiB.
    '--payload 65536 --in-flight 64',
    '--payload 1048576 --in-flight 4',
  ],
  clients: ['--sessions 16', '--sessions 128', '--clients 4'],
  'in-flight': [1, 64, 8_192].map((count) => `--in-flight ${count}`),
};
const normalRunFlags = '--warm-up 6 --runs 3 --seconds 2';

export async function run(flags: { readonly small?: boolean }, names: string[]): Promise<Verdict> {
  const durationFlags = flags.small ? smallRunFlags : normalRunFlags;
  const rows = selectByName(dimensions, names)
    .flatMap(([, variants]) => variants)
    .map((options) => ({ options, ...toRow(runBenchProcess(`${options} ${durationFlags}`)) }));
  console.table(rows);
  console.log(JSON.stringify(rows));
  // This scenario has no speed target.
  return { isCorrect: rows.every(({ errors }) => errors === 0), isFast: true };
}

function toRow(summary: WorkloadSummary) {
  const { commandsPerSecond, errors, p50Us, p99Us, runs, baselineRatio } = summary;
  // The summary's throughput is that of the median run.
  const medianRun = runs.find((stats) => stats.commandsPerSecond === commandsPerSecond);
  const { leaderCpuUs } = summary;
  const leaderMiB = medianRun?.memoryMiB[0]; // The leader is listed first.
  return { commandsPerSecond, p50Us, p99Us, baselineRatio, leaderCpuUs, leaderMiB, errors };
}
