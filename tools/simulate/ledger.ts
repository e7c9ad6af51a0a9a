import { readFileSync, writeFileSync } from 'node:fs';
import { cpus } from 'node:os';
import { fileURLToPath } from 'node:url';
import type { Summary } from './summary.ts';

const file = fileURLToPath(new URL('../../docs/testing.md', import.meta.url));

export interface Run
  extends Pick<Summary, 'commands' | 'faults' | 'simulatedSeconds' | 'traceHash'> {
  readonly day: string;
  readonly which: string;
  readonly build: string;
  readonly machine: string;
}

type Row = readonly (number | string)[];

/** Adds a run to the ledger in docs/testing.md. */
export function addToLedger(summary: Summary, which: string, build: string): void {
  const machine = `${cpus().length} × ${cpus()[0]?.model ?? process.arch}`;
  const day = new Date().toISOString().slice(0, 10);
  const run = { ...summary, day, which, build, machine };
  writeFileSync(file, withRun(readFileSync(file, 'utf8'), run));
}

/** The document with a row for the run, its faults counted in, and the sums made anew. */
export function withRun(text: string, run: Run): string {
  const { build, commands, day, machine, traceHash, which } = run;
  const hours = (run.simulatedSeconds / 3_600).toFixed(1);
  const faults = Object.values(run.faults).reduce((a, b) => a + b, 0);
  const row = [day, which, hours, commands, faults, build, machine, traceHash];
  const runs = [...rowsOf(text, 'day'), row];
  const counts = new Map(rowsOf(text, 'fault').map(([kind, n]) => [String(kind), Number(n)]));
  for (const [kind, n] of Object.entries(run.faults)) counts.set(kind, (counts.get(kind) ?? 0) + n);
  const kinds = [...counts].sort(([a], [b]) => a.localeCompare(b));
  return withRows(withRows(withRows(text, 'day', runs), 'fault', kinds), 'runs', sumsOf(runs));
}

function sumsOf(runs: readonly Row[]): Row[] {
  const long = runs.filter(([, which]) => String(which).endsWith('long'));
  const dense = runs.filter((run) => !long.includes(run));
  return Object.entries<readonly Row[]>({ dense, long, all: runs }).map(([name, rows]) => {
    const sum = (column: number): number => rows.reduce((n, row) => n + Number(row[column]), 0);
    return [name, sum(2).toFixed(1), sum(3), sum(4)];
  });
}

/** A table is known by the title of its first column: its head, and its rows. */
const tableOf = (title: string): RegExp =>
  new RegExp(String.raw`^(\| ${title} \|.*\n\|-.*\n)((?:\|.*\n)*)`, 'm');

function rowsOf(text: string, title: string): Row[] {
  const rows = tableOf(title).exec(text)?.[2];
  if (rows === undefined) throw new Error(`${file} has no table that begins with "${title}"`);
  const lines = rows.split('\n').slice(0, -1);
  return lines.map((line) => line.slice(2, -2).split(' | '));
}

function withRows(text: string, title: string, rows: readonly Row[]): string {
  const lines = rows.map((row) => `| ${row.join(' | ')} |\n`).join('');
  return text.replace(tableOf(title), (_, head: string) => head + lines);
}
