// `rsl-bench scaling`: measures the cost of a durable command while one parameter grows and the
// others stay fixed. All parameters together take about eight minutes.
import type { Verdict } from '../verdict.ts';
import {
  selectByName,
  runBenchProcess,
  smallRunFlags,
  type SummaryJson,
} from './shared/run-workload.ts';

/** Unless it is said otherwise: three replicas, 64 bytes, one session, 1,024 in flight. */
const growing = {
  replicas: [1, 3, 5, 7].map((count) => `--replicas ${count}`),
  payload: [
    '--payload 16',
    '--payload 1024',
    // Four MiB on their way, as a client takes no more than sixteen.
    '--payload 65536 --in-flight 64',
    '--payload 1048576 --in-flight 4',
  ],
  clients: ['--sessions 16', '--sessions 128', '--clients 4'],
  'in-flight': [1, 64, 8_192].map((count) => `--in-flight ${count}`),
};
const briefly = '--warm-up 6 --runs 3 --seconds 2';

export async function run(
  { small }: { readonly small?: boolean },
  names: string[],
): Promise<Verdict> {
  const duration = small ? smallRunFlags : briefly;
  const found = selectByName(growing, names)
    .flatMap(([, all]) => all)
    .map((options) => ({ options, ...pointOf(runBenchProcess(`${options} ${duration}`)) }));
  console.table(found);
  console.log(JSON.stringify(found));
  return { isCorrect: found.every(({ errors }) => errors === 0), isFast: true };
}

/** `cpuUsPerCommand`: for one command, of clients and replicas together. */
function pointOf({ commandsPerSecond, errors, p50Us, p99Us, runs, baselineRatio }: SummaryJson) {
  const run = runs.find((one) => one.commandsPerSecond === commandsPerSecond);
  const cores = run?.cores.reduce((sum, one) => sum + one, run.clientCores) ?? NaN;
  const cpuUsPerCommand = Number(((1e6 * cores) / commandsPerSecond).toFixed(1));
  const leaderMiB = run?.memoryMiB[0];
  return { commandsPerSecond, p50Us, p99Us, baselineRatio, cpuUsPerCommand, leaderMiB, errors };
}
