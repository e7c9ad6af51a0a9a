/**
 * `rsl-bench nvm`: compares the commit latency of the persistent-memory (NVM) log, called from C++
 * and from TypeScript, with that of the file log. A file in tmpfs substitutes for the NVM device.
 */
import { execFileSync } from 'node:child_process';
import { existsSync, mkdtempSync, rmSync, truncateSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { compile } from '@rsl/addon/build';
import { withInternalOptions } from '@rsl/core/internal';
import { fileLog } from '@rsl/log-file';
import { nvmLog } from '@rsl/log-nvm';
import { programPath } from '../../child.ts';
import { describeMachine } from '../../summary.ts';
import type { Verdict } from '../../verdict.ts';
import { type AppendLatency, measureAppendLatency } from './latency.ts';

const MiB = 1024 * 1024;
const valueSizes = [64, 1024, 16 * 1024];
const commitCount = 20_000;
const fileCommitCount = 300;
/** Targets for the median latency of a 1 KiB commit. */
const targetsNs = { native: 2_000, typescript: 5_000 };

interface Folders {
  readonly memoryFolder: string;
  readonly diskFolder: string;
}

export async function run(options: { readonly withoutGroups?: boolean }): Promise<Verdict> {
  const memoryFolder = mkdtempSync(
    join(existsSync('/dev/shm') ? '/dev/shm' : tmpdir(), 'rsl-nvm-'),
  );
  const diskFolder = mkdtempSync(join(tmpdir(), 'rsl-nvm-'));
  try {
    return await measure({ memoryFolder, diskFolder }, options.withoutGroups === true);
  } finally {
    for (const folder of [memoryFolder, diskFolder])
      rmSync(folder, { recursive: true, force: true });
  }
}

async function measure(folders: Folders, withoutGroups: boolean): Promise<Verdict> {
  const { memoryFolder, diskFolder } = folders;
  const program = join(diskFolder, 'commits');
  const source = fileURLToPath(import.meta.resolve('#assets/nvm-commits.cc'));
  const headers = new URL('native', import.meta.resolve('@rsl/log-nvm/package.json'));
  compile({ sources: [source], output: program, flags: [`-I${fileURLToPath(headers)}`] });
  const rows: Record<string, Record<'native' | 'typescript' | 'file', AppendLatency>> = {};
  console.log('commit latency in nanoseconds:');
  for (const bytes of valueSizes) {
    const nvm = nvmLog(
      join(memoryFolder, `${bytes}`),
      withInternalOptions({ bytes: 64 * MiB, assumePmem: true }),
    );
    const row = {
      native: measureNative(program, memoryFolder, bytes),
      typescript: await measureAppendLatency(nvm, bytes, commitCount),
      file: await measureAppendLatency(
        fileLog(join(diskFolder, `${bytes}`)),
        bytes,
        fileCommitCount,
      ),
    };
    console.log(`${bytes} B`, JSON.stringify(row));
    rows[`${bytes} B`] = row;
  }

  const groups = withoutGroups ? undefined : measureReplicaGroups(folders);
  const oneKiBRow = rows['1024 B'];
  const targetsMet = {
    native: oneKiBRow !== undefined && oneKiBRow.native.p50 < targetsNs.native,
    typescript: oneKiBRow !== undefined && oneKiBRow.typescript.p50 < targetsNs.typescript,
  };
  const machine = describeMachine();
  console.log(JSON.stringify({ targetsNs, targetsMet, commits: rows, groups, machine }));
  return { isCorrect: true, isFast: targetsMet.native && targetsMet.typescript };
}

function measureNative(program: string, memoryFolder: string, bytes: number): AppendLatency {
  const file = join(memoryFolder, 'native');
  writeFileSync(file, '');
  truncateSync(file, 65 * MiB); // Room for the log's metadata and its 64 MiB ring buffer.
  const output = execFileSync(program, [file, `${bytes}`, `${commitCount}`]).toString();
  return JSON.parse(output) as AppendLatency;
}

/**
 * Runs a full replica group on each kind of log, with one command in flight. Returns each group's
 * median latency in µs.
 */
function measureReplicaGroups({ memoryFolder, diskFolder }: Folders): Record<string, number> {
  const bench = [...process.execArgv, programPath()];
  const logs = {
    nvm: ['--log', `nvm:${memoryFolder}`, '--assume-pmem'],
    file: ['--directory', diskFolder],
    memory: ['--store', 'memory'],
  };
  const flags = ['--in-flight', '1', '--warm-up', '3', '--seconds', '4', '--runs', '1', '--json'];
  return Object.fromEntries(
    Object.entries(logs).map(([name, log]) => {
      const stdout = execFileSync(process.execPath, [...bench, ...flags, ...log]).toString();
      const { p50Us } = JSON.parse(stdout.trim().split('\n').at(-1) ?? '') as { p50Us: number };
      console.log(`one command in flight, ${name}: p50 ${p50Us} µs`);
      return [name, p50Us];
    }),
  );
}
