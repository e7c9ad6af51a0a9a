/** A single-member group in a real process: startup, shutdown, restarts and startup errors. */
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { createServer } from 'node:net';
import { once } from 'node:events';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { setImmediate } from 'node:timers/promises';
import { connectClient } from '@rsl/client';
import { freePort } from '@rsl/fixtures/free-port.ts';
import { RedisClient } from '@rsl/fixtures/server/redis-client.ts';
import { ServerProcess } from '@rsl/fixtures/server/server-process.ts';
import { textCodec } from '@rsl/server/codec';
import { tcpConnector } from '@rsl/transport-tcp';
import { afterEach, beforeEach, expect, test } from 'vitest';

let folder: string;
let peerPort: number;
const running: ServerProcess[] = [];

beforeEach(async () => {
  folder = mkdtempSync(join(tmpdir(), 'rsl-server-'));
  peerPort = await freePort();
});

afterEach(async () => {
  for (const server of running.splice(0)) {
    server.signal('SIGKILL');
    await server.exitCode;
  }
  rmSync(folder, { recursive: true });
});

function start(...options: readonly string[]): ServerProcess {
  const members = `1=127.0.0.1:${peerPort}`;
  const args = ['--client', '127.0.0.1:0', '--data', join(folder, 'data')];
  const server = new ServerProcess('start', '--id', '1', '--members', members, ...args, ...options);
  running.push(server);
  return server;
}

test('serves with a lease, and rejects a lease longer than the election timeout', async () => {
  const leased = await start('--lease', '250:0.001').createGroup();
  const client = await RedisClient.connect(await leased.clientPort());
  expect(await client.call('SET', 'a', '1')).toBe('OK');
  expect(await client.call('GET', 'a')).toBe('1');
  client.close();
  leased.signal('SIGTERM');
  expect(await leased.exitCode).toBe(0);
  const refused = start('--lease', '3000:0.001');
  expect(await refused.exitCode).toBe(2);
  expect(await refused.waitForStderr()).toMatch(
    /RSL_INVALID_OPTION: lease\.durationMs: expected an integer from \d+ to 299/,
  );
});

test('serves, stops and restarts with the engine on a worker thread', async () => {
  const threadArgs = ['--isolation', 'thread'];
  const first = await start(...threadArgs).createGroup();
  const client = await RedisClient.connect(await first.clientPort());
  expect(await client.call('SET', 'a', 'kept')).toBe('OK');
  client.send('incr n\r\n'.repeat(1_000));
  first.signal('SIGTERM');
  expect(await first.exitCode).toBe(0);

  const second = start(...threadArgs);
  const secondClient = await RedisClient.connect(await second.clientPort());
  expect(await secondClient.call('GET', 'a')).toBe('kept');
  secondClient.close();
  // A second process cannot use the same data directory.
  const third = start(...threadArgs, '--listen', '127.0.0.1:0');
  expect(await third.exitCode).toBe(1);
  expect(await third.waitForStderr()).toContain('RSL_STORAGE_LOCKED');
});

test('shuts down cleanly with commands in flight, and retains its data', async () => {
  const first = await start().createGroup();
  const client = await RedisClient.connect(await first.clientPort());
  expect(await client.call('SET', 'a', 'kept')).toBe('OK');
  client.send('incr n\r\n'.repeat(1_000));
  first.signal('SIGTERM');
  expect(await first.exitCode).toBe(0);
  await client.waitForClose();

  const second = start();
  const secondClient = await RedisClient.connect(await second.clientPort());
  expect(await secondClient.call('GET', 'a')).toBe('kept');
  secondClient.close();

  // SIGKILL does not lose acknowledged writes either.
  second.signal('SIGKILL');
  await second.exitCode;
  const third = start();
  const thirdClient = await RedisClient.connect(await third.clientPort());
  expect(await thirdClient.call('GET', 'a')).toBe('kept');
  thirdClient.close();

  const status = new ServerProcess('status', '--json', '--address', `127.0.0.1:${peerPort}`);
  expect(await status.waitForStderr()).toBe('');
  expect(JSON.parse(status.output)).toMatchObject({ self: 1, state: 'leader' });
  third.signal('SIGINT');
  expect(await third.exitCode).toBe(0);
});

test('executes each command of a session client exactly once across kills', async () => {
  const sessionAddress = `127.0.0.1:${peerPort}`;
  let server = await start().createGroup();
  expect(await server.waitForEvent('ready')).toMatchObject({ address: sessionAddress });
  const client = connectClient({
    group: 'default',
    addresses: [sessionAddress],
    connector: tcpConnector(),
    codec: textCodec,
  });
  let acknowledged = 0;
  const increment = async (): Promise<void> => {
    await client.propose(['INCR', 'n'], { timeoutMs: 50_000 });
    acknowledged += 1;
  };
  const increments: Promise<void>[] = [];
  for (let kills = 0; kills < 3; kills++) {
    const before = acknowledged;
    for (let i = 0; i < 200; i++) increments.push(increment());
    while (acknowledged < before + 20) await setImmediate();
    server.signal('SIGKILL');
    await server.exitCode;
    server = start();
  }
  await Promise.all(increments);
  expect(await client.query(['GET', 'n'])).toBe('600');
  expect(await client.propose(['INCR', 'n'])).toBe(601);
  await client.close();
  server.signal('SIGTERM');
  expect(await server.exitCode).toBe(0);
});

test('refuses a data directory that another process is using', async () => {
  await start().waitForEvent('ready');
  const port = await freePort();
  const second = start('--listen', `127.0.0.1:${port}`);
  expect(await second.exitCode).toBe(1);
  expect(await second.waitForStderr()).toMatch(/^rsl-server: RSL_STORAGE_LOCKED: [^\n]+\n$/);
});

test('refuses a data directory that belongs to another group', async () => {
  const first = await start().createGroup();
  await first.waitForEvent('configuration');
  first.signal('SIGTERM');
  await first.exitCode;

  const other = start('--group', 'other');
  expect(await other.exitCode).toBe(1);
  expect(await other.waitForStderr()).toMatch(/^rsl-server: RSL_WRONG_STORE: [^\n]+\n$/);
});

test('reports an unusable data path as RSL_STORAGE_UNUSABLE', async () => {
  writeFileSync(join(folder, 'data'), 'a file');
  const server = start();
  expect(await server.exitCode).toBe(1);
  expect(await server.waitForStderr()).toMatch(/^rsl-server: RSL_STORAGE_UNUSABLE: [^\n]+\n$/);
});

test('fails if the client, session or peer address is already in use', async () => {
  const blocker = createServer().listen(0, '127.0.0.1');
  await once(blocker, 'listening');
  const address = blocker.address();
  const port = typeof address === 'object' && address !== null ? address.port : 0;

  const clientClash = start('--client', `127.0.0.1:${port}`);
  expect(await clientClash.exitCode).toBe(1);
  expect(await clientClash.waitForStderr()).toMatch(
    new RegExp(`^rsl-server: RSL_LISTEN_FAILED: cannot listen on 127.0.0.1:${port}[^\n]+\n$`),
  );
  const peerClash = start('--listen', `127.0.0.1:${port}`);
  expect(await peerClash.exitCode).toBe(1);
  expect(await peerClash.waitForStderr()).toMatch(/^rsl-server: RSL_LISTEN_FAILED: [^\n]+\n$/);
  blocker.close();
});

test('refuses to skip a slot that it has executed, and loses nothing', async () => {
  const first = await start().createGroup();
  const client = await RedisClient.connect(await first.clientPort());
  for (let i = 0; i < 6; i++) await client.call('INCR', 'n');
  client.close();
  first.signal('SIGTERM');
  expect(await first.exitCode).toBe(0);

  const refused = start('--skip-slot', '3');
  expect(await refused.exitCode).toBe(2);
  expect(await refused.waitForStderr()).toMatch(/RSL_INVALID_OPTION: .*executed slot 3/);
  const secondClient = await RedisClient.connect(await start().clientPort());
  expect(await secondClient.call('GET', 'n')).toBe('6');
  secondClient.close();
});

test('exits with code 2 for invalid options', async () => {
  const server = start('--timeout-ms', '0');
  expect(await server.exitCode).toBe(2);
  expect(await server.waitForStderr()).toMatch(/^rsl-server: RSL_INVALID_OPTION: [^\n]+\n$/);
});
