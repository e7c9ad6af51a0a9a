// `rsl-bench nvm`: measures the latency of one commit of 64 B, 1 KiB and 16 KiB: on the NVM log in
// C++ and from TypeScript, and on the file log. It then measures a group on each log with one
// command in flight. A file in tmpfs replaces persistent memory, so cache lines are flushed to
// DRAM. Needs a C++ compiler.
import { execFileSync } from 'node:child_process';
import { existsSync, mkdtempSync, rmSync, truncateSync, writeFileSync } from 'node:fs';
import { cpus, tmpdir } from 'node:os';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { compile } from '@rsl/addon/build';
import { fileLog } from '@rsl/log-file';
import { nvmLog } from '@rsl/log-nvm';
import { programPath } from '../../child.ts';
import type { Verdict } from '../../verdict.ts';
import { type AppendLatency, measureAppendLatency } from './latency.ts';

const MiB = 1024 * 1024;
const sizes = [64, 1024, 16 * 1024];
const commits = 20_000;
const commitsOnDisk = 300;
/** Of 1 KiB, the one in the middle; nanoseconds. */
const targetsNs = { native: 2_000, typescript: 5_000 };

interface Folders {
  readonly inMemory: string;
  readonly onDisk: string;
}

export async function run({
  withoutGroups = false,
}: {
  readonly withoutGroups?: boolean;
}): Promise<Verdict> {
  const inMemory = mkdtempSync(join(existsSync('/dev/shm') ? '/dev/shm' : tmpdir(), 'rsl-nvm-'));
  const onDisk = mkdtempSync(join(tmpdir(), 'rsl-nvm-'));
  try {
    return await measure({ inMemory, onDisk }, withoutGroups);
  } finally {
    for (const folder of [inMemory, onDisk]) rmSync(folder, { recursive: true, force: true });
  }
}

async function measure(folders: Folders, withoutGroups: boolean): Promise<Verdict> {
  const { inMemory, onDisk } = folders;
  const program = join(onDisk, 'commits');
  const source = fileURLToPath(import.meta.resolve('#assets/nvm-commits.cc'));
  const headers = fileURLToPath(
    new URL('native', import.meta.resolve('@rsl/log-nvm/package.json')),
  );
  compile({ sources: [source], output: program, flags: [`-I${headers}`] });
  const rows: Record<string, Record<'native' | 'typescript' | 'file', AppendLatency>> = {};
  console.log('one commit, nanoseconds: the one in the middle, and one in a hundred takes longer');
  for (const bytes of sizes) {
    const options = { bytes: 64 * MiB, assumePmem: true };
    const nvm = nvmLog(join(inMemory, `${bytes}`), options);
    const row = {
      native: native(program, inMemory, bytes),
      typescript: await measureAppendLatency(nvm, bytes, commits),
      file: await measureAppendLatency(fileLog(join(onDisk, `${bytes}`)), bytes, commitsOnDisk),
    };
    console.log(`${bytes} B`, JSON.stringify(row));
    rows[`${bytes} B`] = row;
  }

  const groups = withoutGroups ? undefined : inGroups(folders);
  const kib = rows['1024 B'];
  const targetsMet = {
    native: kib !== undefined && kib.native.p50 < targetsNs.native,
    typescript: kib !== undefined && kib.typescript.p50 < targetsNs.typescript,
  };
  const machine = { node: process.version, processors: `${cpus().length} × ${cpus()[0]?.model}` };
  console.log(JSON.stringify({ targetsNs, targetsMet, commits: rows, groups, machine }));
  return { isCorrect: true, isFast: targetsMet.native && targetsMet.typescript };
}

function native(program: string, inMemory: string, bytes: number): AppendLatency {
  const file = join(inMemory, 'native');
  writeFileSync(file, '');
  truncateSync(file, 65 * MiB);
  return JSON.parse(
    execFileSync(program, [file, `${bytes}`, `${commits}`]).toString(),
  ) as AppendLatency;
}

/** Microseconds that a client waits for one command at a time; three replicas, each a process. */
function inGroups({ inMemory, onDisk }: Folders): Record<string, number> {
  const bench = [...process.execArgv, programPath()];
  const logs = {
    nvm: ['--log', `nvm:${inMemory}`, '--assume-pmem'],
    file: ['--directory', onDisk],
    memory: ['--store', 'memory'],
  };
  const how = ['--in-flight', '1', '--warm-up', '3', '--seconds', '4', '--runs', '1', '--json'];
  return Object.fromEntries(
    Object.entries(logs).map(([name, log]) => {
      const said = execFileSync(process.execPath, [...bench, ...how, ...log]).toString();
      const { p50Us } = JSON.parse(said.trim().split('\n').at(-1) ?? '') as { p50Us: number };
      console.log(`one command in flight, ${name}: p50 ${p50Us} µs`);
      return [name, p50Us];
    }),
  );
}
