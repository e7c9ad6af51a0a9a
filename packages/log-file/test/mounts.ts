/** Mounts small file systems for tests. Functions return undefined if they lack the privileges. */
import { spawnSync } from 'node:child_process';
import fs from 'node:fs';
import os from 'node:os';
import path from 'node:path';
import { afterAll } from 'vitest';
import { createTempDirectory } from './fixture.ts';

export const mountSkipReason = 'mounting a file system needs root on Linux';

const mounts: string[] = [];
const immutableDirectories: string[] = [];

afterAll(() => {
  for (const mountPoint of mounts.splice(0).toReversed()) spawnSync('umount', ['-l', mountPoint]);
  for (const directory of immutableDirectories.splice(0)) {
    spawnSync('chattr', ['-i', directory]);
    fs.rmSync(directory, { recursive: true });
  }
});

function mount(mountPoint: string, args: readonly string[]): string | undefined {
  if (spawnSync('mount', [...args, mountPoint]).status !== 0) return undefined;
  mounts.push(mountPoint);
  return mountPoint;
}

export const mountTmpfs = (options: string): string | undefined =>
  mount(createTempDirectory(), ['-t', 'tmpfs', '-o', options, 'tmpfs']);

/** Bind-mounts `directory` read-only and returns the mount point. */
export function mountReadOnly(directory: string): string | undefined {
  const mountPoint = mount(createTempDirectory(), ['--bind', directory]);
  if (mountPoint !== undefined) spawnSync('mount', ['-o', 'remount,bind,ro', mountPoint]);
  return mountPoint;
}

/** Creates an empty directory with the immutable attribute, if the file system supports it. */
export function createImmutableDirectory(): string | undefined {
  const directory = fs.mkdtempSync(path.join(os.tmpdir(), 'rsl-log-'));
  const { status } = spawnSync('chattr', ['+i', directory]);
  if (status === 0) {
    immutableDirectories.push(directory);
    return directory;
  }
  fs.rmSync(directory, { recursive: true });
  return undefined;
}

export function resizeMount(mountPoint: string, size: string): void {
  spawnSync('mount', ['-o', `remount,size=${size}`, mountPoint]);
}
