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

const passed = await (values['no-vm'] ? runOnHost() : runInVm());
if (passed < selected.length) process.exitCode = 1;
printCounts({ passed, failed: selected.length - passed });

/** Returns the number of entries that passed, as `runInVm` does. */
async function runOnHost(): Promise<number> {
  let count = 0;
  for (const entry of selected) {
    const firstPort = await freePortRange(portCount);
    if ((await checkSwaps({ entry, firstPort, pmemFolder: undefined })) === 'passed') count += 1;
  }
  return count;
}

async function runInVm(): Promise<number> {
  const folder = mkdtempSync(join(tmpdir(), 'rsl-swap-'));
  process.once('exit', () => rmSync(folder, { recursive: true, force: true }));
  let count = 0;
  await new VirtualMachine({
    script: 'soft-roce.sh',
    guestArgs: [pathOf('guest.ts'), ...selected],
    environment: { VM_PMEM: join(folder, 'nvdimm.img'), VM_MODULES: 'ext4' },
    onLine(line) {
      console.log(line);
      if (line.startsWith('passed ')) count += 1;
    },
  }).exitCode;
  return count;
}
