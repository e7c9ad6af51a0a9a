// `npm run bench:nvm`: how long a command waits for the log. One commit at a time of 64 B, 1 KiB
// and 16 KiB: in C++ alone, from TypeScript, and from TypeScript with a log in files on the disk.
// Then a whole group with one command in flight, on each log. In the place of persistent memory
// stands a file in memory (tmpfs): lines of the cache are flushed and fenced, but into DRAM. The
// last line is JSON, and says whether a commit of 1 KiB is as quick as it is wanted to be.
import { execFileSync } from 'node:child_process';
import { existsSync, mkdtempSync, rmSync, truncateSync, writeFileSync } from 'node:fs';
import { cpus, tmpdir } from 'node:os';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { parseArgs } from 'node:util';
import { compile } from '@rsl/addon/build';
import { fileLog } from '@rsl/log-file';
import { nvmLog } from '@rsl/log-nvm';
import { type Latency, latencyOf } from './latency.ts';

const MiB = 1024 * 1024;
const { values } = parseArgs({
  options: { 'without-groups': { type: 'boolean', default: false } },
});
const sizes = [64, 1024, 16 * 1024];
const commits = 20_000;
const commitsOnDisk = 300;
/** Of 1 KiB, the one in the middle; nanoseconds. */
const wanted = { native: 2_000, typescript: 5_000 };

const inMemory = mkdtempSync(join(existsSync('/dev/shm') ? '/dev/shm' : tmpdir(), 'rsl-nvm-'));
const onDisk = mkdtempSync(join(tmpdir(), 'rsl-nvm-'));
try {
  await measure();
} finally {
  for (const folder of [inMemory, onDisk]) rmSync(folder, { recursive: true, force: true });
}

async function measure(): Promise<void> {
  const program = join(onDisk, 'commits');
  compile({ sources: [fileURLToPath(new URL('commits.cc', import.meta.url))], output: program });
  const rows: Record<string, Record<'native' | 'typescript' | 'file', Latency>> = {};
  console.log('one commit, nanoseconds: the one in the middle, and one in a hundred takes longer');
  for (const bytes of sizes) {
    const options = { bytes: 64 * MiB, assumePmem: true };
    const nvm = nvmLog(join(inMemory, `${bytes}`), options);
    const row = {
      native: native(program, bytes),
      typescript: await latencyOf(nvm, bytes, commits),
      file: await latencyOf(fileLog(join(onDisk, `${bytes}`)), bytes, commitsOnDisk),
    };
    console.log(`${bytes} B`, JSON.stringify(row));
    rows[`${bytes} B`] = row;
  }

  const groups = values['without-groups'] ? undefined : inGroups();
  const kib = rows['1024 B'];
  const reached = {
    native: kib !== undefined && kib.native.p50 < wanted.native,
    typescript: kib !== undefined && kib.typescript.p50 < wanted.typescript,
  };
  const machine = { node: process.version, processors: `${cpus().length} × ${cpus()[0]?.model}` };
  console.log(JSON.stringify({ wanted, reached, commits: rows, groups, machine }));
}

function native(program: string, bytes: number): Latency {
  const file = join(inMemory, 'native');
  writeFileSync(file, '');
  truncateSync(file, 65 * MiB);
  return JSON.parse(execFileSync(program, [file, `${bytes}`, `${commits}`]).toString()) as Latency;
}

/** Microseconds that a client waits for one command at a time; three replicas, each a process. */
function inGroups(): Record<string, number> {
  const bench = fileURLToPath(new URL('../../../dist/production/main.js', import.meta.url));
  const logs = {
    nvm: ['--log', `nvm:${inMemory}`, '--assume-pmem'],
    file: ['--directory', onDisk],
    memory: ['--store', 'memory'],
  };
  const how = ['--in-flight', '1', '--warm-up', '3', '--seconds', '4', '--runs', '1', '--json'];
  return Object.fromEntries(
    Object.entries(logs).map(([name, log]) => {
      const said = execFileSync(process.execPath, [bench, ...how, ...log]).toString();
      const { p50Us } = JSON.parse(said.trim().split('\n').at(-1) ?? '') as { p50Us: number };
      console.log(`one command in flight, ${name}: p50 ${p50Us} µs`);
      return [name, p50Us];
    }),
  );
}
