/**
 * `npm run e2e -- nvm`: runs servers with logs on an emulated NVDIMM, on ext4 and xfs with DAX.
 * The virtual machine is killed under load, and no acknowledged write may be lost. `--smoke` uses
 * one server, ext4 and one kill. Exit codes: 127 crash or contract, 128 liveness, 129 safety.
 *
 * The emulated NVDIMM is backed by the host's page cache, which retains unflushed stores, so this
 * suite cannot detect a missing flush. `npm run check -- nvm-model` covers that.
 */
import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { parseArgs } from 'node:util';
import { compile } from '@rsl/addon/build';
import { isRslError } from '@rsl/core';
import { build } from 'tsup';
import {
  parseIntegerOption,
  describeMissingPrograms,
  printCounts,
  exitWithUsageError,
  skipSuite,
} from '../suite.ts';
import { requiredVmPrograms } from '../vm/virtual-machine.ts';
import { runKillTrial } from './kill-trial.ts';

const { values } = parseArgs({
  options: { kills: { type: 'string' }, smoke: { type: 'boolean', default: false } },
});
if (values.smoke && values.kills !== undefined) {
  exitWithUsageError('Use either --smoke or --kills.');
}
const kills = values.smoke ? 1 : parseIntegerOption('kills', values.kills ?? '3', 1);
const replicas = values.smoke ? 1 : 3;
const fileSystems = values.smoke ? (['ext4'] as const) : (['ext4', 'xfs'] as const);

const programs = {
  ...requiredVmPrograms,
  ndctl: 'ndctl',
  'mkfs.ext4': 'e2fsprogs',
  ...(values.smoke ? {} : { 'mkfs.xfs': 'xfsprogs' }),
};
const folder = mkdtempSync(join(tmpdir(), 'rsl-nvm-'));
process.once('exit', () => rmSync(folder, { recursive: true, force: true }));
const granularity = join(folder, 'granularity');
const skipReason = describeMissingPrograms(programs) ?? tryCompileProbe(granularity);
if (skipReason !== undefined) skipSuite('nvm', skipReason);

const guest = await bundleGuest();
const counts = { passed: 0, failed: 0 };
for (const fileSystem of fileSystems) {
  const startMs = performance.now();
  const result = await runKillTrial({ fileSystem, folder, guest, granularity, kills, replicas });
  const seconds = Math.round((performance.now() - startMs) / 1_000);
  console.log(JSON.stringify({ ...result, seconds }));
  counts[result.code === 0 ? 'passed' : 'failed'] += 1;
  process.exitCode ||= result.code;
}
printCounts(counts);

/** Bundles guest.ts on the host, because compiling TypeScript under emulation is slow. */
async function bundleGuest(): Promise<string> {
  await build({
    config: false,
    entry: { guest: fileURLToPath(new URL('guest.ts', import.meta.url)) },
    outDir: folder,
    outExtension: () => ({ js: '.mjs' }),
    format: 'esm',
    target: 'node26',
    splitting: false,
    silent: true,
    noExternal: [/.*/],
    // ioredis is CommonJS and needs `require`.
    banner: { js: "const require = (await import('node:module')).createRequire(import.meta.url);" },
  });
  return join(folder, 'guest.mjs');
}

/** Compiles granularity.cc. Returns the reason if this machine lacks the tools to do so. */
function tryCompileProbe(output: string): string | undefined {
  const sources = [fileURLToPath(new URL('granularity.cc', import.meta.url))];
  const headers = { 'libpmem2.h': 'libpmem2-dev' };
  try {
    compile({ sources, output, flags: ['-lpmem2'], headers });
    return undefined;
  } catch (error) {
    if (isRslError(error, 'RSL_DEVICE_UNAVAILABLE')) return error.message;
    throw error;
  }
}
