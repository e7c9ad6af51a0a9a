/**
 * Runs targets in a child process. The child has a heap of its own to measure, and if it crashes,
 * the input that it was running is still in a file.
 */
import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { existsSync, mkdirSync, readdirSync, readFileSync, rmSync } from 'node:fs';
import { basename, join } from 'node:path';
import { fileURLToPath } from 'node:url';
import type { FindingKind } from './checker.ts';
import { meterOptions, type Resource } from './cost.ts';
import { readLastInput, saveFinding } from './input-files.ts';

export const pathOf = (file: string): string => fileURLToPath(new URL(file, import.meta.url));

/** Returns the paths of the files in a folder, which need not exist. */
export const filesIn = (folder: string): string[] =>
  existsSync(folder) ? readdirSync(folder).map((name) => join(folder, name)) : [];

export const nameOf = (targetFile: string): string => basename(targetFile, '.ts');

export interface Job {
  /** The paths of the targets' modules. */
  readonly targets: readonly string[];
  /** The child keeps the files of each target in a subfolder of this one. */
  readonly folder: string;
  /** The costs to check. */
  readonly resources: readonly Resource[];
  /** The files to run, instead of the seeds and the committed corpus. */
  readonly inputs?: readonly string[];
  /** How long to fuzz afterwards. A job that fuzzes has only one target. */
  readonly seconds?: number;
}

export interface FileCoverage {
  readonly file: string;
  readonly branches: number;
  /** The line of each branch that no input took. */
  readonly missedLines: readonly number[];
}

export interface Report {
  readonly executions: number;
  readonly worst: Partial<Record<Resource, { bytes: number; cost: number; file: string }>>;
  readonly coverage: readonly FileCoverage[];
  /** A target stops at its first finding. `file` holds the input. */
  readonly finding?: { kind: FindingKind; message: string; file: string };
}

export function filesOf(job: Job, target: string) {
  const folder = join(job.folder, nameOf(target));
  return { folder, report: join(folder, 'report.json'), input: join(folder, 'last-input') };
}

/** Returns one report for each target. */
export async function runJob(job: Job): Promise<Report[]> {
  for (const target of job.targets) {
    const files = filesOf(job, target);
    mkdirSync(files.folder, { recursive: true });
    for (const file of [files.report, files.input]) rmSync(file, { force: true });
  }
  const output = await runChild(job);
  const reports: Report[] = [];
  for (const target of job.targets) {
    const files = filesOf(job, target);
    if (existsSync(files.report)) {
      reports.push(JSON.parse(readFileSync(files.report, 'utf8')) as Report);
      continue;
    }
    if (!existsSync(files.input)) throw new Error(`cannot start ${nameOf(target)}:\n${output}`);
    const file = saveFinding(files.folder, readLastInput(files.input));
    const finding = { kind: 'crash', message: output, file } as const;
    reports.push({ executions: 0, worst: {}, coverage: [], finding });
    const targets = job.targets.slice(reports.length);
    return targets.length === 0 ? reports : [...reports, ...(await runJob({ ...job, targets }))];
  }
  return reports;
}

/** Returns the end of the child's output. */
async function runChild(job: Job): Promise<string> {
  const sources = ['--conditions=@rsl/source', '--import', pathOf('../repo/build/run-sources.mjs')];
  const options = [...sources, ...meterOptions, '--max-old-space-size=1024'];
  const child = spawn(process.execPath, [...options, pathOf('child.ts'), JSON.stringify(job)]);
  let output = '';
  for (const stream of [child.stdout, child.stderr]) {
    stream.on('data', (bytes: Buffer) => (output = (output + bytes.toString()).slice(-4_000)));
  }
  const [code, signal] = (await once(child, 'close')) as [number | null, string | null];
  return `${output}\nThe process ended with ${signal ?? `code ${code}`}.`;
}
