// `npm run nvm-guest`: a virtual machine with an emulated NVDIMM. On ext4 and on xfs, with dax:
// memory is mapped so that flushing cache lines makes stores durable, and libpmem2 agrees; three
// servers with their data there survive `kill -9` of the machine, again and again, with nothing
// acknowledged missing. What it cannot find is a flush that is missing: the emulated NVDIMM is this
// machine's page cache, where every store stays. The checker of the log finds those.
// Where no machine can run, the reason is printed and nothing fails, unless RSL_VM=required.
// The last line is JSON. Exit codes: 127 crash or contract, 128 liveness, 129 safety.
import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { parseArgs } from 'node:util';
import { compile } from '@rsl/addon/build';
import { DeviceUnavailableError } from '@rsl/core';
import { machinePrograms, whyNoMachine } from '../vm/machine.ts';
import { type Outcome, surviveKills } from './survive-kills.ts';

const { values } = parseArgs({ options: { kills: { type: 'string', default: '3' } } });
const kills = Number(values.kills);
if (!Number.isSafeInteger(kills) || kills < 1) {
  console.error(`--kills: an integer from 1, not ${values.kills}`);
  process.exit(2);
}

const programs = {
  ...machinePrograms,
  ndctl: 'ndctl',
  'mkfs.ext4': 'e2fsprogs',
  'mkfs.xfs': 'xfsprogs',
};
const folder = mkdtempSync(join(tmpdir(), 'rsl-nvm-guest-'));
try {
  process.exitCode = await play();
} finally {
  rmSync(folder, { recursive: true, force: true });
}

async function play(): Promise<number> {
  const granularity = join(folder, 'granularity');
  const whyNot = whyNoMachine(programs) ?? whyNotCompiled(granularity);
  if (whyNot !== undefined) {
    console.error(`skipped: ${whyNot}`);
    return process.env['RSL_VM'] === 'required' ? 2 : 0;
  }
  const startMs = performance.now();
  const outcomes: Outcome[] = [];
  for (const fileSystem of ['ext4', 'xfs'] as const) {
    const outcome = await surviveKills({ fileSystem, folder, granularity, kills });
    outcomes.push(outcome);
    if (outcome.code !== 0) break;
  }
  const code = outcomes.at(-1)?.code ?? 127;
  const seconds = Math.round((performance.now() - startMs) / 1_000);
  console.log(JSON.stringify({ verdict: code === 0 ? 'ok' : code, seconds, outcomes }));
  return code;
}

/** Compiles what asks the system about its memory. */
function whyNotCompiled(output: string): string | undefined {
  const sources = [fileURLToPath(new URL('granularity.cc', import.meta.url))];
  const headers = { 'libpmem2.h': 'libpmem2-dev' };
  try {
    compile({ sources, output, flags: ['-lpmem2'], headers });
    return undefined;
  } catch (error) {
    if (error instanceof DeviceUnavailableError) return error.message;
    throw error;
  }
}
