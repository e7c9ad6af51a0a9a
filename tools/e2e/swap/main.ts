/**
 * `npm run e2e -- swap [startReplica|startNode] [--no-vm]`: a group of three processes moves from
 * files to an emulated NVDIMM and back, and then from TCP to Soft-RoCE, in a virtual machine. With
 * `--no-vm`, it swaps only its logs, and the NVM log is an ordinary file.
 */
import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { parseArgs } from 'node:util';
import { freePortRange } from '../../cluster/ports.ts';
import { ensureAddonBuilt } from '../../repo/native/ensure-addon.ts';
import { describeMissingPrograms, exitWithUsageError, printCounts, skipSuite } from '../suite.ts';
import { requiredVmPrograms, VirtualMachine } from '../vm/virtual-machine.ts';
import { checkSwaps, entries, portCount } from './scenario.ts';

const { positionals, values } = parseArgs({
  allowPositionals: true,
  options: { 'no-vm': { type: 'boolean', default: false } },
});
const selected = entries.filter((entry) => positionals.length === 0 || positionals.includes(entry));
if (selected.length < positionals.length) exitWithUsageError(`Name ${entries.join(' or ')}.`);

const pathOf = (path: string): string => fileURLToPath(new URL(path, import.meta.url));
const programs = { ...requiredVmPrograms, ndctl: 'ndctl', 'mkfs.ext4': 'e2fsprogs' };
const skipReason =
  ensureAddonBuilt(pathOf('../../../packages/log-nvm')) ??
  (values['no-vm']
    ? undefined
    : (describeMissingPrograms(programs) ??
      ensureAddonBuilt(pathOf('../../../packages/transport-rdma'))));
if (skipReason !== undefined) skipSuite('swap', skipReason);

const counts = { passed: 0, failed: 0 };
for (const entry of selected) counts[await (values['no-vm'] ? runOnHost : runInVm)(entry)] += 1;
if (counts.failed > 0) process.exitCode = 1;
printCounts(counts);

async function runOnHost(entry: (typeof entries)[number]): Promise<'passed' | 'failed'> {
  return checkSwaps({ entry, firstPort: await freePortRange(portCount), pmemFolder: undefined });
}

/** Each entry has its own machine, because without KVM, two could exceed a machine's timeout. */
async function runInVm(entry: (typeof entries)[number]): Promise<'passed' | 'failed'> {
  const folder = mkdtempSync(join(tmpdir(), 'rsl-swap-'));
  process.once('exit', () => rmSync(folder, { recursive: true, force: true }));
  let result: 'passed' | 'failed' = 'failed';
  await new VirtualMachine({
    script: 'soft-roce.sh',
    guestArgs: [pathOf('guest.ts'), entry],
    environment: { VM_PMEM: join(folder, 'nvdimm.img'), VM_MODULES: 'ext4' },
    onLine(line) {
      console.log(line);
      if (line.startsWith('passed ')) result = 'passed';
    },
  }).exitCode;
  return result;
}
