/** Runs in the virtual machine: installs examples/composed on the NVDIMM, and runs its test. */
import { execFileSync } from 'node:child_process';
import { mkdirSync, symlinkSync } from 'node:fs';
import { join } from 'node:path';
import { copyExample, root } from '../../repo/packages/tarballs.ts';
import { mountNvdimm } from '../nvm/mount.ts';

const cwd = '/mnt/pmem';
mountNvdimm('ext4', cwd, /* isNew */ true);
copyExample('composed', cwd);
mkdirSync(join(cwd, 'node_modules'));
symlinkSync(join(root, 'packages'), join(cwd, 'node_modules/@rsl'));
// soft-roce.sh gives the RDMA device this address.
const env = { ...process.env, HOST: '10.9.0.1', KEY: 'the shared key of this test' };
// Under emulation, Node needs --liftoff-only; see virtual-machine.ts.
const args = ['--liftoff-only', 'test.mjs', '--log=nvm', '--transport=rdma'];
execFileSync(process.execPath, args, { cwd, env, stdio: 'inherit' });
