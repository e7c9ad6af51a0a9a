/** `rsl-server migrate`, and the offline commands on a migrated log. */
import fs from 'node:fs';
import os from 'node:os';
import { join } from 'node:path';
import { expect, onTestFinished, test } from 'vitest';
import { withAdminClient } from '../../../src/cli-common/admin-client.ts';
import { freePort } from '../../free-port.ts';
import { ServerProcess } from '../../server-process.ts';

test('a server is migrated to persistent memory, where the offline commands work', async () => {
  const folder = fs.mkdtempSync(join(os.tmpdir(), 'rsl-migration-'));
  onTestFinished(() => fs.rmSync(folder, { recursive: true, force: true }));
  const data = ['--data', join(folder, 'data')];
  const nvm = `nvm:${join(folder, 'log.nvm')}`;
  const members = ['--members', `1=127.0.0.1:${await freePort()}`, '--client', '127.0.0.1:0'];
  // With a window of 1, the log marks each slot as decided at once, so that `replay` executes it.
  const start = ['start', '--id', '1', '--window', '1', ...members];
  const migrate = ['migrate', '--id', '1', ...data, '--from', 'file', '--to', nvm];
  const spawn = (args: string[]) => {
    const child = new ServerProcess(...args);
    onTestFinished(() => child.signal('SIGKILL'));
    return child;
  };
  const run = async (code: number, ...args: string[]): Promise<string> => {
    const child = spawn(args);
    const text = (await child.waitForStderr()) + child.output;
    expect(await child.exitCode, text).toBe(code);
    return text;
  };
  const increment = async (...args: string[]): Promise<string> => {
    const server = await spawn([...start, ...args]).createGroup();
    const address = { host: '127.0.0.1', port: await server.clientPort() };
    const reply = await withAdminClient(address, async (client) => {
      await client.request('INCR', 'count');
      return client.request('GET', 'count');
    });
    server.signal('SIGTERM');
    await server.exitCode;
    return String(reply);
  };

  expect(await increment(...data)).toBe('1');
  expect(await run(1, ...start, ...data, '--log', nvm)).toContain('rsl-server migrate');
  expect(await run(0, ...migrate, '--log-bytes', `${2 ** 25}`)).toContain(`with --log ${nvm}`);
  expect(await run(1, 'replay', ...data)).toContain('was migrated to');
  expect(await increment(...data, '--log', nvm)).toBe('2');
  expect(await run(0, 'inspect', 'log', nvm)).toMatch(/this log is active.*damage: none/s);
  expect(await run(0, 'replay', ...data, '--log', nvm)).toContain('"keys":1');
  await run(0, 'recover', ...data, '--log', nvm, '--to', join(folder, 'new'), '--yes');
  expect(await run(1, ...start, ...data, '--log', nvm)).toContain('was abandoned');
  expect(await increment('--data', join(folder, 'new'))).toBe('3');
});
