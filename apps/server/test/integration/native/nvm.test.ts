import fs from 'node:fs';
import os from 'node:os';
import path from 'node:path';
import type { ReplicaStatus } from '@rsl/core';
import { expect, onTestFinished, test } from 'vitest';
import { hasLog, computeSnapshotLimits } from '../../../src/cli/log-store.ts';
import { withAdminClient } from '../../../src/cli/admin-client.ts';
import { freePort } from '../../free-port.ts';
import { ServerProcess } from '../../server-process.ts';

const MiB = 1024 * 1024;

function temporaryFolder(): string {
  const folder = fs.mkdtempSync(path.join(os.tmpdir(), 'rsl-nvm-server-'));
  onTestFinished(() => fs.rmSync(folder, { recursive: true, force: true }));
  return folder;
}

test('a server with its log in a file for persistent memory goes on after kill -9', async () => {
  const folder = temporaryFolder();
  const file = path.join(folder, 'log.nvm');
  const members = `1=127.0.0.1:${await freePort()}`;
  const start = () => {
    const where = ['--members', members, '--client', '127.0.0.1:0', '--data', folder];
    const log = ['--log', `nvm:${file}`, '--log-bytes', `${32 * MiB}`];
    const server = new ServerProcess('start', '--id', '1', '--bootstrap', ...where, ...log);
    onTestFinished(() => server.signal('SIGKILL'));
    return server;
  };
  const ask = async (server: ServerProcess, ...words: string[]): Promise<string> => {
    const port = await server.clientPort();
    return withAdminClient({ host: '127.0.0.1', port }, async (it) =>
      String(await it.request(...words)),
    );
  };

  const first = start();
  expect(await ask(first, 'SET', 'key', 'kept')).toBe('OK');
  const status = JSON.parse(await ask(first, 'RSL.STATUS')) as ReplicaStatus;
  expect(status.log.mode).toMatch(/^nvm, /);
  expect(status.log.bytesFree).toBeLessThan(32 * MiB);
  // Nothing of the log is in --data: who looks there finds none.
  expect(hasLog({ data: folder })).toBe(false);
  expect(hasLog({ data: folder, log: file })).toBe(true);
  first.signal('SIGKILL');
  await first.exitCode;

  const second = start();
  expect((await second.waitForEvent('open'))['log']).toMatch(/^nvm, /);
  expect(await ask(second, 'GET', 'key')).toBe('kept');
});

test('snapshots come before a log of a fixed size is full', () => {
  const settings = {
    data: 'data',
    logBytes: 64 * MiB,
    snapshotEveryBytes: 512 * MiB,
    snapshotEverySlots: 0,
    retainBytes: 64 * MiB,
    retainSlots: 10_000,
  };
  expect(computeSnapshotLimits(settings)).toMatchObject({ everyBytes: 512 * MiB, everySlots: 0 });
  expect(computeSnapshotLimits({ ...settings, log: 'none/yet' })).toEqual({
    everyBytes: 8 * MiB,
    everySlots: 32_768,
    retainBytes: 8 * MiB,
    retainSlots: 10_000,
    keepBytesMax: 24 * MiB,
  });
});
