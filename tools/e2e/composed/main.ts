/**
 * `npm run e2e -- composed`: runs the test of examples/composed in a virtual machine, with its logs
 * on an emulated NVDIMM and its traffic on Soft-RoCE, a software RDMA device.
 */
import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { ensureAddonBuilt } from '../../repo/native/ensure-addon.ts';
import { root } from '../../repo/packages/tarballs.ts';
import { describeMissingPrograms, printCounts, skipSuite } from '../suite.ts';
import { requiredVmPrograms, VirtualMachine } from '../vm/virtual-machine.ts';

const skipReason =
  describeMissingPrograms({ ...requiredVmPrograms, ndctl: 'ndctl', 'mkfs.ext4': 'e2fsprogs' }) ??
  ensureAddonBuilt(join(root, 'packages/log-nvm')) ??
  ensureAddonBuilt(join(root, 'packages/transport-rdma'));
if (skipReason !== undefined) skipSuite('composed', skipReason);

const folder = mkdtempSync(join(tmpdir(), 'rsl-composed-'));
process.once('exit', () => rmSync(folder, { recursive: true, force: true }));
let usesPersistentMemory = false;
const machine = new VirtualMachine({
  script: 'soft-roce.sh',
  guestArgs: [fileURLToPath(new URL('guest.ts', import.meta.url))],
  // The four members have a log of 256 MiB each.
  environment: { VM_PMEM: `${join(folder, 'nvdimm.img')}:2G`, VM_MODULES: 'ext4' },
  onLine(line) {
    console.log(line);
    usesPersistentMemory ||= line.includes('log mode: nvm, pmem,');
  },
});
const code = await machine.exitCode;
if (code !== 0) console.log(`FAILED: the guest exited with code ${code}`);
else if (!usesPersistentMemory) console.log('FAILED: the logs were not on persistent memory');
const hasPassed = code === 0 && usesPersistentMemory;
if (!hasPassed) process.exitCode = 1;
printCounts(hasPassed ? { passed: 1 } : { failed: 1 });
