/** Startup on a read-only or full file system. Mounting one requires root. */
import { execFileSync, spawnSync } from 'node:child_process';
import { mkdirSync, mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { freePort } from '@rsl/fixtures/free-port.ts';
import { ServerProcess } from '@rsl/fixtures/server/server-process.ts';
import { afterEach, beforeEach, expect, test } from 'vitest';

const probe = mkdtempSync(join(tmpdir(), 'rsl-mount-'));
const canMount = spawnSync('mount', ['-t', 'tmpfs', 'probe', probe]).status === 0;
if (canMount) execFileSync('umount', [probe]);
rmSync(probe, { recursive: true });

const cannotMount = 'mounting a file system needs root on Linux';

let folder: string;
let mountPoint: string;

beforeEach(() => {
  folder = mkdtempSync(join(tmpdir(), 'rsl-server-'));
  mountPoint = join(folder, 'place');
  mkdirSync(mountPoint);
});

afterEach(() => {
  spawnSync('umount', [mountPoint]);
  rmSync(folder, { recursive: true });
});

async function start(data: string): Promise<ServerProcess> {
  const members = `1=127.0.0.1:${await freePort()}`;
  const args = ['--client', '127.0.0.1:0', '--data', data];
  return new ServerProcess('start', '--id', '1', '--members', members, ...args);
}

test('reports a read-only file system as RSL_STORAGE_UNUSABLE', async ({ skip }) => {
  skip(!canMount, cannotMount);
  execFileSync('mount', ['-t', 'tmpfs', '-o', 'ro', 'read-only', mountPoint]);
  const server = await start(join(mountPoint, 'data'));
  expect(await server.exitCode).toBe(1);
  expect(await server.waitForStderr()).toMatch(/^rsl-server: RSL_STORAGE_UNUSABLE: [^\n]+\n$/);
});

test('reports a full file system as RSL_STORAGE_FULL', async ({ skip }) => {
  skip(!canMount, cannotMount);
  execFileSync('mount', ['-t', 'tmpfs', '-o', 'size=1m', 'small', mountPoint]);
  const server = await start(join(mountPoint, 'data'));
  expect(await server.exitCode).toBe(1);
  expect(await server.waitForStderr()).toMatch(/^rsl-server: RSL_STORAGE_FULL: [^\n]+\n$/);
});
