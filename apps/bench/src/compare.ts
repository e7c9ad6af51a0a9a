/** `rsl-bench compare`: alternately measures a replica group and an external benchmark program. */
import { spawn } from 'node:child_process';
import { mean, roundTo } from './math.ts';
import { measureOnce } from './run.ts';
import { computeStats, type PerformanceStats } from './summary.ts';
import type { Workload } from './workload.ts';

export type ComparisonStats = Pick<PerformanceStats, 'commandsPerSecond' | 'p50Us' | 'p99Us'>;

export interface CompareOptions {
  readonly workload: Workload;
  readonly directory: string | undefined;
  readonly program: readonly string[];
  readonly rounds: number;
}

export interface Comparison {
  readonly workload: Workload;
  readonly program: readonly string[];
  /** `ours` is the replica group's result, and `theirs` is the external program's. */
  readonly rounds: readonly { readonly ours: ComparisonStats; readonly theirs: ComparisonStats }[];
  /** The median, over all rounds, of the group's throughput divided by the program's. */
  readonly throughputRatio: number;
  /**
   * The median of the group's p50 latency divided by the program's. Below 1, the group is faster.
   */
  readonly p50Ratio: number;
  readonly errors: number;
}

/** Alternates between the group and the program, so that background load affects both alike. */
export async function compare(options: CompareOptions): Promise<Comparison> {
  const { directory, program, workload } = options;
  const rounds: { ours: ComparisonStats; theirs: ComparisonStats }[] = [];
  let errors = 0;
  for (let i = 0; i < options.rounds; i += 1) {
    const measurement = await measureOnce(workload, directory);
    errors += measurement.errors;
    const { commandsPerSecond, p50Us, p99Us } = computeStats(measurement);
    const ours = { commandsPerSecond, p50Us, p99Us };
    rounds.push({ ours, theirs: await measureExternalProgram(program) });
  }
  const ratio = (metric: keyof ComparisonStats): number =>
    roundTo(interpolatedMedian(rounds.map(({ ours, theirs }) => ours[metric] / theirs[metric])), 3);
  const ratios = { throughputRatio: ratio('commandsPerSecond'), p50Ratio: ratio('p50Us') };
  return { workload, program, rounds, ...ratios, errors };
}

export function interpolatedMedian(values: readonly number[]): number {
  const sorted = values.toSorted((a, b) => a - b);
  const middle = (sorted.length - 1) / 2;
  return mean(sorted.slice(Math.floor(middle), Math.ceil(middle) + 1));
}

export async function measureExternalProgram(program: readonly string[]): Promise<ComparisonStats> {
  const [file = '', ...args] = program;
  const lines = (await captureStdout(file, args)).split('\n');
  const stats = lines.map(parseStats).findLast((parsed) => parsed !== undefined);
  if (stats !== undefined) return stats;
  const fields = 'commandsPerSecond, p50Us and p99Us, or ops_per_s, p50_us and p99_us';
  throw new Error(`${file} printed no JSON line with ${fields}`);
}

/** Parses a JSON line of results from rsl-bench or from a load generator in tools/compare. */
function parseStats(line: string): ComparisonStats | undefined {
  if (!line.startsWith('{')) return undefined;
  let json: Record<string, unknown>;
  try {
    json = JSON.parse(line) as Record<string, unknown>;
  } catch {
    return undefined;
  }
  const stats = {
    commandsPerSecond: Number(json['commandsPerSecond'] ?? json['ops_per_s']),
    p50Us: Number(json['p50Us'] ?? json['p50_us']),
    p99Us: Number(json['p99Us'] ?? json['p99_us']),
  };
  return Object.values(stats).every(Number.isFinite) ? stats : undefined;
}

function captureStdout(file: string, args: readonly string[]): Promise<string> {
  const child = spawn(file, args, { stdio: ['ignore', 'pipe', 'inherit'] });
  const chunks: Buffer[] = [];
  child.stdout.on('data', (chunk: Buffer) => chunks.push(chunk));
  return new Promise((resolve, reject) => {
    child.on('error', (cause) => reject(new Error(`failed to start ${file}`, { cause })));
    child.on('close', (code, signal) => {
      if (code === 0) resolve(Buffer.concat(chunks).toString());
      else reject(new Error(`${file} exited with ${signal ?? `code ${code}`}`));
    });
  });
}
