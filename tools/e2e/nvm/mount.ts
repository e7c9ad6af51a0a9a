/** Formats and mounts the NVDIMM with DAX, which bypasses the page cache. */
import { execFileSync } from 'node:child_process';
import { mkdirSync, readFileSync, writeFileSync } from 'node:fs';

const device = '/dev/pmem0';

/** The command that creates each file system with DAX support. */
const mkfsCommands = {
  // On a small device the default block size is less than a page, which DAX rejects.
  ext4: ['mkfs.ext4', '-q', '-b', '4096', device],
  // Linux 6.1 does not support reflink together with DAX.
  xfs: ['mkfs.xfs', '-q', '-f', '-m', 'reflink=0', device],
} as const;

export type FileSystem = keyof typeof mkfsCommands;

export function isFileSystem(name: string): name is FileSystem {
  return Object.hasOwn(mkfsCommands, name);
}

/** Gives the NVDIMM an unsafe shutdown count, which QEMU does not emulate. */
export function provideShutdownCount(): void {
  const folder = '/sys/bus/nd/devices/nmem0/nfit';
  const id = readFileSync(`${folder}/id`);
  execFileSync('mount', ['-t', 'tmpfs', 'none', folder]);
  writeFileSync(`${folder}/id`, id);
  writeFileSync(`${folder}/dirty_shutdown`, '0\n');
}

/** Mounts the NVDIMM, formatting it first if `isNew` is true. */
export function mountNvdimm(fileSystem: FileSystem, mountPoint: string, isNew: boolean): void {
  const [command, ...args] = mkfsCommands[fileSystem];
  if (isNew) execFileSync(command, args, { stdio: ['ignore', 'ignore', 'inherit'] });
  mkdirSync(mountPoint, { recursive: true });
  const mountArgs = ['-t', fileSystem, '-o', 'dax=always', device, mountPoint];
  execFileSync('mount', mountArgs, { stdio: ['ignore', 'ignore', 'inherit'] });
}
