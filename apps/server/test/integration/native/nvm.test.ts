/** A server whose log is a fixed-size file for persistent memory (`--log nvm:PATH`). */
import fs from 'node:fs';
import os from 'node:os';
import path from 'node:path';
import { freePort } from '@rsl/fixtures/free-port.ts';
import { callOnce } from '@rsl/fixtures/server/redis-client.ts';
import { ServerProcess } from '@rsl/fixtures/server/server-process.ts';
import { expect, onTestFinished, test } from 'vitest';
import { hasLog } from '../../../src/cli/log-store.ts';

const MiB = 1024 * 1024;

function temporaryFolder(): string {
  const folder = fs.mkdtempSync(path.join(os.tmpdir(), 'rsl-nvm-server-'));
  onTestFinished(() => fs.rmSync(folder, { recursive: true, force: true }));
  return folder;
}

test('a server with a persistent-memory log retains its data after SIGKILL', async () => {
  const folder = temporaryFolder();
  const file = path.join(folder, 'log.nvm');
  const members = `1=127.0.0.1:${await freePort()}`;
  const start = () => {
    const args = ['--members', members, '--client', '127.0.0.1:0', '--data', folder];
    const logArgs = ['--log', `nvm:${file}`, '--log-bytes', `${32 * MiB}`];
    const server = new ServerProcess('start', '--id', '1', ...args, ...logArgs);
    onTestFinished(() => server.signal('SIGKILL'));
    return server;
  };
  const request = async (server: ServerProcess, ...words: string[]): Promise<string> => {
    const port = await server.clientPort();
    return callOnce(port, ...words);
  };

  const first = await start().createGroup();
  expect(await request(first, 'SET', 'key', 'kept')).toBe('OK');
  const status = await first.call('node.status');
  expect(status.log.mode).toMatch(/^nvm, /);
  expect(status.log.bytesFree).toBeLessThan(32 * MiB);
  // The log is in the given file, not under --data.
  expect(hasLog({ data: folder })).toBe(false);
  expect(hasLog({ data: folder, log: file })).toBe(true);
  first.signal('SIGKILL');
  await first.exitCode;

  const second = start();
  expect((await second.waitForEvent('open'))['log']).toMatch(/^nvm, /);
  expect(await request(second, 'GET', 'key')).toBe('kept');
});
