/** Migrations between the real log stores, and the offline commands on a migrated log. */
import { fork } from 'node:child_process';
import { once } from 'node:events';
import fs from 'node:fs';
import os from 'node:os';
import { join } from 'node:path';
import { expect, onTestFinished, test } from 'vitest';
import * as scenario from '../../../../../packages/core/test/migration/scenario.ts';
import { withAdminClient } from '../../../src/cli-common/admin-client.ts';
import { freePort } from '../../free-port.ts';
import { ServerProcess } from '../../server-process.ts';
import { pairIn, storeNames } from './migration-stores.ts';

const fastRoot = fs.existsSync('/dev/shm') ? '/dev/shm' : os.tmpdir();

function temporaryFolder(root = os.tmpdir()): string {
  const folder = fs.mkdtempSync(join(root, 'rsl-migration-'));
  onTestFinished(() => fs.rmSync(folder, { recursive: true, force: true }));
  return folder;
}

test.each(storeNames.flatMap((from) => storeNames.map((to) => [from, to] as const)))(
  'exactly one log is usable if a migration from %s to %s stops at any step',
  async (from, to) => {
    const createPair = () => pairIn(temporaryFolder(fastRoot), from, to);
    expect(await scenario.checkEveryStep(createPair, 'forth')).toBe(12);
  },
);

test.each([
  ['shared', 'file', 'decided-through'],
  ['nvm', 'shared', 'outgoing'],
  ['file', 'nvm', 'retired'],
  ['nvm', 'file', 'active'],
] as const)('survives SIGKILL from %s to %s, before the %s record', async (from, to, step) => {
  const pair = pairIn(temporaryFolder(), from, to);
  await scenario.fill(pair.from);
  const expected = await scenario.stateOf(pair.from);
  const script = new URL('migration-child.ts', import.meta.url);
  const child = fork(script, [pair.directory, from, to, step]);
  expect(await once(child, 'exit')).toEqual([null, 'SIGKILL']);
  await scenario.checkRerun(pair, await scenario.voteInUsableLog(pair, expected));
});

test('a server is migrated to persistent memory, where the offline commands work', async () => {
  const folder = temporaryFolder();
  const data = ['--data', join(folder, 'data')];
  const nvm = `nvm:${join(folder, 'log.nvm')}`;
  const members = ['--members', `1=127.0.0.1:${await freePort()}`, '--client', '127.0.0.1:0'];
  const start = ['start', '--id', '1', '--bootstrap', ...members];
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
    const server = spawn([...start, ...args]);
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
