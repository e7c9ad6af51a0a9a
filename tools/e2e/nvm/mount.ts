import { execFileSync } from 'node:child_process';
import { mkdirSync } from 'node:fs';

const device = '/dev/pmem0';

/** How to make each so that files can be mapped without a page cache between (dax). */
const make = {
  // On a small device its blocks would be smaller than a page, and dax refused.
  ext4: ['mkfs.ext4', '-q', '-b', '4096', device],
  // Linux 6.1 cannot share blocks between files and have dax.
  xfs: ['mkfs.xfs', '-q', '-f', '-m', 'reflink=0', device],
} as const;

export type FileSystem = keyof typeof make;

export function isFileSystem(name: string): name is FileSystem {
  return Object.hasOwn(make, name);
}

/** Mounts the NVDIMM; a new one gets its file system first. */
export function mountNvdimm(fileSystem: FileSystem, mountPoint: string, isNew: boolean): void {
  const [command, ...args] = make[fileSystem];
  if (isNew) execFileSync(command, args, { stdio: ['ignore', 'ignore', 'inherit'] });
  mkdirSync(mountPoint, { recursive: true });
  const options = ['-t', fileSystem, '-o', 'dax=always', device, mountPoint];
  execFileSync('mount', options, { stdio: ['ignore', 'ignore', 'inherit'] });
}
