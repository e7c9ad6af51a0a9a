import { execFileSync, spawnSync } from 'node:child_process';
import { mkdirSync, mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterEach, beforeEach, expect, test } from 'vitest';
import { freePort } from '../free-port.ts';
import { ServerProcess } from '../server-process.ts';

// File systems of our own: only root may mount them.

const probe = mkdtempSync(join(tmpdir(), 'rsl-mount-'));
const canMount = spawnSync('mount', ['-t', 'tmpfs', 'probe', probe]).status === 0;
if (canMount) execFileSync('umount', [probe]);
rmSync(probe, { recursive: true });

const cannotMount = 'mounting a file system needs root on Linux';

let folder: string;
let place: string;

beforeEach(() => {
  folder = mkdtempSync(join(tmpdir(), 'rsl-server-'));
  place = join(folder, 'place');
  mkdirSync(place);
});

afterEach(() => {
  spawnSync('umount', [place]);
  rmSync(folder, { recursive: true });
});

async function start(data: string): Promise<ServerProcess> {
  const members = `1=127.0.0.1:${await freePort()}`;
  const where = ['--client', '127.0.0.1:0', '--data', data];
  return new ServerProcess('start', '--id', '1', '--members', members, ...where, '--bootstrap');
}

test('a read-only place is named, with what to do', async ({ skip }) => {
  skip(!canMount, cannotMount);
  execFileSync('mount', ['-t', 'tmpfs', '-o', 'ro', 'read-only', place]);
  const server = await start(join(place, 'data'));
  expect(await server.exitCode).toBe(1);
  expect(await server.waitForStderr()).toMatch(/^rsl-server: RSL_STORAGE_UNUSABLE: [^\n]+\n$/);
});

test('a place without room is named, with what to do', async ({ skip }) => {
  skip(!canMount, cannotMount);
  execFileSync('mount', ['-t', 'tmpfs', '-o', 'size=1m', 'small', place]);
  const server = await start(join(place, 'data'));
  expect(await server.exitCode).toBe(1);
  expect(await server.waitForStderr()).toMatch(/^rsl-server: RSL_STORAGE_FULL: [^\n]+\n$/);
});
