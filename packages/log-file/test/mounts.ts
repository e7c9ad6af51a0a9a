/** Small file systems of a test's own. Each function returns undefined if it is not allowed. */
import { spawnSync } from 'node:child_process';
import fs from 'node:fs';
import os from 'node:os';
import path from 'node:path';
import { afterAll } from 'vitest';
import { createTempDirectory } from './fixture.ts';

export const mountSkipReason = 'mounting a file system needs root on Linux';

const mounts: string[] = [];
const immutables: string[] = [];

afterAll(() => {
  for (const at of mounts.splice(0).toReversed()) spawnSync('umount', ['-l', at]);
  for (const directory of immutables.splice(0)) {
    spawnSync('chattr', ['-i', directory]);
    fs.rmSync(directory, { recursive: true });
  }
});

function mountAt(at: string, given: readonly string[]): string | undefined {
  if (spawnSync('mount', [...given, at]).status !== 0) return undefined;
  mounts.push(at);
  return at;
}

export const mountTmpfs = (options: string): string | undefined =>
  mountAt(createTempDirectory(), ['-t', 'tmpfs', '-o', options, 'tmpfs']);

/** Has no `O_DIRECT`. */
export const mountRamfs = (): string | undefined =>
  mountAt(createTempDirectory(), ['-t', 'ramfs', 'ramfs']);

/** The same directory again, which can be read only there. */
export function mountReadOnly(directory: string): string | undefined {
  const at = mountAt(createTempDirectory(), ['--bind', directory]);
  if (at !== undefined) spawnSync('mount', ['-o', 'remount,bind,ro', at]);
  return at;
}

/** An empty directory in which nothing can be made, on a file system that knows that. */
export function createImmutableDirectory(): string | undefined {
  const directory = fs.mkdtempSync(path.join(os.tmpdir(), 'rsl-log-'));
  const { status } = spawnSync('chattr', ['+i', directory]);
  if (status === 0) {
    immutables.push(directory);
    return directory;
  }
  fs.rmSync(directory, { recursive: true });
  return undefined;
}

export function resizeMount(at: string, size: string): void {
  spawnSync('mount', ['-o', `remount,size=${size}`, at]);
}
