import fs from 'node:fs';
import os from 'node:os';
import path from 'node:path';
import { expect, onTestFinished, test } from 'vitest';
import { buildFakeVerbs } from '@rsl/transport-rdma/fake-verbs';
import { withAdminClient } from '../../../src/cli/admin-client.ts';
import { freePort } from '../../free-port.ts';
import { ServerProcess } from '../../server-process.ts';

/** A server alone in its group: libraries that behave like verbs connect nobody but themselves. */
function start(...more: readonly string[]): Promise<ServerProcess> {
  return startAt('rdma:', ...more);
}

async function startAt(kind: 'rdma:' | '', ...more: readonly string[]): Promise<ServerProcess> {
  const folder = fs.mkdtempSync(path.join(os.tmpdir(), 'rsl-rdma-server-'));
  onTestFinished(() => fs.rmSync(folder, { recursive: true, force: true }));
  const key = path.join(folder, 'key');
  fs.writeFileSync(key, 'known to all members\n');
  const members = `1=${kind}127.0.0.1:${await freePort()}`;
  const where = ['--members', members, '--client', '127.0.0.1:0', '--data', `${folder}/data`];
  const wanted = more.map((each) => (each === 'KEY' ? key : each));
  const server = new ServerProcess('start', '--id', '1', '--bootstrap', ...where, ...wanted);
  onTestFinished(() => server.signal('SIGKILL'));
  return server;
}

/** Where the loader looks for libibverbs in what is started from now on. */
function withVerbs(): void {
  process.env['LD_LIBRARY_PATH'] = buildFakeVerbs();
  onTestFinished(() => void delete process.env['LD_LIBRARY_PATH']);
}

test('a server whose replicas meet over RDMA forms its group and serves', async () => {
  withVerbs();
  const server = await start('--transport', 'rdma', '--shared-key-file', 'KEY');
  const port = await server.clientPort();
  const ask = (...words: string[]): Promise<string> =>
    withAdminClient({ host: '127.0.0.1', port }, async (it) => String(await it.request(...words)));
  expect(await ask('SET', 'key', 'kept')).toBe('OK');
  expect(await ask('GET', 'key')).toBe('kept');
  expect(await ask('INFO')).toMatch(/rsl_members_1:role=\w+,address=rdma:127\.0\.0\.1:\d+,/);
});

test('without a key, or with members of another transport, it says what is missing', async () => {
  const keyless = await start('--transport', 'rdma');
  expect(await keyless.waitForStderr()).toMatch(/--shared-key-file/);
  const other = await start();
  expect(await other.waitForStderr()).toMatch(/not among --members \(1\): .* the same --transport/);
});

test('a server moves from TCP to RDMA: it has both, and gets its other address', async () => {
  withVerbs();
  const address = `127.0.0.1:${await freePort()}`;
  const over = ['--transport', 'both', '--listen-rdma', address, '--shared-key-file', 'KEY'];
  // On the engine's thread both are opened anew.
  const server = await startAt('', ...over, '--isolation', 'thread');
  const port = await server.clientPort();
  const ask = (...words: string[]): Promise<string> =>
    withAdminClient({ host: '127.0.0.1', port }, async (it) => String(await it.request(...words)));
  expect(await ask('SET', 'key', 'kept')).toBe('OK');
  await ask('RSL.MEMBERS', 'ADDRESS', '1', `rdma:${address}`);
  expect(JSON.parse(await ask('RSL.STATUS'))).toMatchObject({
    members: [{ addresses: { rdma: address, tcp: expect.stringMatching(/^127\.0\.0\.1:\d+$/) } }],
  });
  const half = await startAt('', '--transport', 'both', '--shared-key-file', 'KEY');
  expect(await half.waitForStderr()).toMatch(/--listen-rdma/);
});
