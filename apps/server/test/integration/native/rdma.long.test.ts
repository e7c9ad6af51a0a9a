/**
 * A server with the RDMA transport. Each group has a single member, because the fake verbs
 * libraries only connect endpoints within one process.
 */
import fs from 'node:fs';
import os from 'node:os';
import path from 'node:path';
import { rsl } from '@rsl/fixtures/cli/run.ts';
import { freePort } from '@rsl/fixtures/free-port.ts';
import { callOnce } from '@rsl/fixtures/server/redis-client.ts';
import { ServerProcess } from '@rsl/fixtures/server/server-process.ts';
import { expect, onTestFinished, test } from 'vitest';
import { buildFakeVerbs } from '@rsl/transport-rdma/fake-verbs';

function start(...options: readonly string[]): Promise<ServerProcess> {
  return startWithScheme('rdma:', ...options);
}

/** The placeholder `KEY` in `options` is replaced with the path of a shared key file. */
async function startWithScheme(
  scheme: 'rdma:' | '',
  ...options: readonly string[]
): Promise<ServerProcess> {
  const folder = fs.mkdtempSync(path.join(os.tmpdir(), 'rsl-rdma-server-'));
  onTestFinished(() => fs.rmSync(folder, { recursive: true, force: true }));
  const keyFile = path.join(folder, 'key');
  fs.writeFileSync(keyFile, 'known to all members\n');
  const members = `1=${scheme}127.0.0.1:${await freePort()}`;
  const args = ['--members', members, '--client', '127.0.0.1:0', '--data', `${folder}/data`];
  const resolvedOptions = options.map((option) => (option === 'KEY' ? keyFile : option));
  const server = new ServerProcess('start', '--id', '1', ...args, ...resolvedOptions);
  onTestFinished(() => server.signal('SIGKILL'));
  return server;
}

/** Makes the processes that this test starts load the fake verbs libraries. */
function useFakeVerbs(): void {
  process.env['LD_LIBRARY_PATH'] = buildFakeVerbs();
  onTestFinished(() => {
    delete process.env['LD_LIBRARY_PATH'];
  });
}

test('a server with the RDMA transport creates its group and serves clients', async () => {
  useFakeVerbs();
  const server = await start('--transport', 'rdma', '--shared-key-file', 'KEY');
  await server.createGroup();
  const port = await server.clientPort();
  const request = (...words: string[]): Promise<string> => callOnce(port, ...words);
  expect(await request('SET', 'key', 'kept')).toBe('OK');
  expect(await request('GET', 'key')).toBe('kept');
  const listed = JSON.stringify(await server.call('node.status'));
  expect(listed).toMatch(/"rdma":"127\.0\.0\.1:\d+"/);
});

test('reports a missing shared key, or member addresses for another transport', async () => {
  const keyless = await start('--transport', 'rdma');
  expect(await keyless.waitForStderr()).toMatch(/--shared-key-file/);
  const mismatched = await start();
  expect(await mismatched.waitForStderr()).toMatch(
    /not among --members \(1\): .* the same --transport/,
  );
});

test('a server with both transports can be given an RDMA address to migrate from TCP', async () => {
  useFakeVerbs();
  const address = `127.0.0.1:${await freePort()}`;
  const transportArgs = [
    '--transport',
    'both',
    '--listen-rdma',
    address,
    '--shared-key-file',
    'KEY',
  ];
  // With thread isolation, both transports are recreated on the engine's thread.
  const server = await startWithScheme('', ...transportArgs, '--isolation', 'thread');
  await server.createGroup();
  const port = await server.clientPort();
  const request = (...words: string[]): Promise<string> => callOnce(port, ...words);
  expect(await request('SET', 'key', 'kept')).toBe('OK');
  await rsl('members', 'address', '1', `rdma:${address}`, '--address', await server.address());
  expect(await server.call('node.status')).toMatchObject({
    members: [{ addresses: { rdma: address, tcp: expect.stringMatching(/^127\.0\.0\.1:\d+$/) } }],
  });
  const withoutRdmaAddress = await startWithScheme(
    '',
    '--transport',
    'both',
    '--shared-key-file',
    'KEY',
  );
  expect(await withoutRdmaAddress.waitForStderr()).toMatch(/--listen-rdma/);
});
