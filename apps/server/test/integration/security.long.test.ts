/** Server processes with TLS and passwords, against real clients and the admin subcommands. */
import { execFile } from 'node:child_process';
import { once } from 'node:events';
import { mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import type { IncomingMessage } from 'node:http';
import { type RequestOptions, request } from 'node:https';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { json } from 'node:stream/consumers';
import { promisify } from 'node:util';
import { connectClient } from '@rsl/client';
import { rsl } from '@rsl/fixtures/cli/run.ts';
import { freePort } from '@rsl/fixtures/free-port.ts';
import { RedisClient } from '@rsl/fixtures/server/redis-client.ts';
import { ServerProcess } from '@rsl/fixtures/server/server-process.ts';
import { textCodec } from '@rsl/server/codec';
import { tcpConnector } from '@rsl/transport-tcp';
import { Redis } from 'ioredis';
import { createClient } from 'redis';
import { afterAll, beforeAll, expect, onTestFinished, test, vi } from 'vitest';

const dir = mkdtempSync(join(tmpdir(), 'rsl-security-'));
const pathOf = (file: string): string => join(dir, file);
const password = 'open sesame';
const servers: ServerProcess[] = [];
let ports: number[];
let sessionAddresses: string[];

const certs = (...args: string[]): Promise<string> => rsl('certs', ...args, '--dir', dir);

function tlsArgs(name: string): string[] {
  const files = { cert: `${name}.crt`, key: `${name}.key`, ca: 'ca.crt' };
  return Object.entries(files).flatMap(([flag, file]) => [`--tls-${flag}`, pathOf(file)]);
}

function readTls(name: string): { cert: string; key: string; ca: string } {
  const read = (file: string): string => readFileSync(pathOf(file), 'utf8');
  return { cert: read(`${name}.crt`), key: read(`${name}.key`), ca: read('ca.crt') };
}

function spawnServer(subcommand: string, id: number, ...options: string[]): ServerProcess {
  const args = ['--id', `${id}`, '--client', '127.0.0.1:0', '--data', pathOf(`${id}`)];
  // A long election timeout keeps a busy machine from causing an election, which may fail commands.
  args.push('--election-timeout-ms', '1500', '--timeout-ms', '60000');
  args.push('--users-file', pathOf('users'), ...tlsArgs(`member-${id}`), ...options);
  return new ServerProcess(subcommand, ...args);
}

async function kill(server: ServerProcess): Promise<void> {
  server.signal('SIGKILL');
  await server.exitCode;
}

beforeAll(async () => {
  await certs();
  writeFileSync(pathOf('password'), password);
  for (const [name, role] of Object.entries({ root: 'admin', reader: 'read-only' })) {
    const files = ['--users-file', pathOf('users'), '--password-file', pathOf('password')];
    await rsl('users', 'add', name, '--role', role, ...files);
  }
  const list: string[] = [];
  for (const id of [1, 2, 3]) list.push(`${id}=127.0.0.1:${await freePort()}`);
  const common = ['--members', list.join()];
  common.push('--admin', '127.0.0.1:0');
  servers.push(
    spawnServer('start', 1, ...common),
    spawnServer('start', 2, ...common, '--isolation', 'thread'),
    spawnServer('start', 3, ...common, '--tls-client-certs', 'optional'),
  );
  ports = await Promise.all(servers.map((server) => server.clientPort()));
  const readyLines = await Promise.all(servers.map((server) => server.waitForEvent('ready')));
  sessionAddresses = readyLines.map(({ address }) => String(address));
  const creation = await runCli(1, 'create-group', ...tlsArgs('client-admin'));
  expect(creation).toMatch(/^0 /);
});

afterAll(async () => {
  await Promise.all(servers.map(kill));
  rmSync(dir, { recursive: true });
});

const portOf = (id: number): number => ports[id - 1] as number;

/** Returns the exit code, followed by the output. */
async function runCli(id: number, ...args: string[]): Promise<string> {
  const command = new ServerProcess(...args, '--address', `${sessionAddresses[id - 1]}`);
  const stderr = await command.waitForStderr();
  return `${await command.exitCode} ${command.output}${stderr}`;
}

test('redis-cli, ioredis, node-redis and openssl s_client connect', async () => {
  const run = promisify(execFile);
  const [cert, key, ca] = [pathOf('client-app.crt'), pathOf('client-app.key'), pathOf('ca.crt')];
  const cliArgs = ['-p', `${portOf(1)}`, '--tls', '--cert', cert, '--key', key, '--cacert', ca];
  expect((await run('redis-cli', [...cliArgs, 'SET', 'k', 'v'])).stdout).toBe('OK\n');

  const opensslArgs = ['-connect', `127.0.0.1:${portOf(2)}`, '-quiet', '-verify_return_error'];
  const openssl = run('openssl', [
    's_client',
    ...opensslArgs,
    '-cert',
    cert,
    '-key',
    key,
    '-CAfile',
    ca,
  ]);
  openssl.child.stdin?.end('GET k\r\nQUIT\r\n');
  expect((await openssl).stdout).toBe('$1\r\nv\r\n+OK\r\n');

  const ioredis = new Redis({ host: '127.0.0.1', port: portOf(2), tls: readTls('client-app') });
  expect(await ioredis.get('k')).toBe('v');
  await expect(ioredis.flushall()).rejects.toThrow(/^NOPERM/);
  await ioredis.quit();

  const server3 = { host: '127.0.0.1', port: portOf(3) };
  const reader = { username: 'reader', password };
  const trust = { ca: readTls('client-app').ca };
  const withPassword = new Redis({ ...server3, ...reader, tls: trust });
  expect(await withPassword.get('k')).toBe('v');
  await withPassword.quit();
  for (const RESP of [2, 3] as const) {
    const client = createClient({ ...reader, RESP, socket: { ...server3, ...trust, tls: true } });
    await client.connect();
    expect(await client.get('k')).toBe('v');
    await expect(client.del('k')).rejects.toThrow(/^NOPERM/);
    await client.close();
  }
});

async function callAdmin(id: number, path: string, options: RequestOptions = {}) {
  const { admin } = await (servers[id - 1] as ServerProcess).waitForEvent('ready');
  const method = path.startsWith('api/') ? 'POST' : 'GET';
  const headers = { 'content-type': 'application/json' };
  const all = { ca: readTls('client-app').ca, agent: false, method, headers, ...options };
  const sent = request(`${String(admin)}${path}`, all).end();
  const [response] = (await once(sent, 'response')) as [IncomingMessage];
  return { status: response.statusCode, body: await json(response) };
}

test('the admin port grants the same roles as the Redis port, and admits probes', async () => {
  const [root, reader] = [{ auth: `root:${password}` }, { auth: `reader:${password}` }];
  const cases: [id: number, path: string, options: RequestOptions, status: number][] = [
    [1, 'livez', {}, 200],
    [1, 'metrics', {}, 401],
    [1, 'status', root, 401], // This server also requires a certificate.
    [1, 'status', readTls('member-2'), 401],
    [1, 'status', readTls('client-app'), 200],
    [2, 'api/save-snapshot', readTls('client-app'), 403],
    [2, 'api/save-snapshot', readTls('client-admin'), 200],
    [3, 'status', {}, 401],
    [3, 'status', reader, 200],
    [3, 'api/save-snapshot', reader, 403],
    [3, 'api/save-snapshot', root, 200],
  ];
  await expect.poll(() => callAdmin(2, 'readyz')).toMatchObject({ status: 200 });
  for (const [i, [id, path, options, status]] of cases.entries())
    expect(await callAdmin(id, path, options), `case ${i}`).toMatchObject({ status });

  const member = { isStale: false, report: { certificateExpiresAtMs: expect.any(Number) } };
  await expect
    .poll(() => callAdmin(2, 'status', readTls('client-app')))
    .toMatchObject({ body: { members: [member, member, member] } });
  const { admin } = await (servers[0] as ServerProcess).waitForEvent('ready');
  const inPlaintext = await fetch(String(admin).replace('https', 'http'));
  expect([inPlaintext.status, await inPlaintext.text()]).toEqual([
    403,
    expect.stringMatching(/TLS/),
  ]);
});

test('the subcommands authenticate, and explain why they are refused', async () => {
  const ca = ['--tls-ca', pathOf('ca.crt')];
  vi.stubEnv('RSL_PASSWORD', 'wrong');
  const wrongPassword = runCli(3, 'leader', ...ca, '--user', 'root');
  vi.unstubAllEnvs();
  const root = ['--user', 'root', '--password-file', pathOf('password')];
  const results = await Promise.all([
    runCli(1, 'backup', '--to', pathOf('backup'), ...tlsArgs('client-admin')),
    runCli(3, 'leader', ...ca, ...root),
    runCli(1, 'members', 'remove', '3', ...tlsArgs('client-app')),
    runCli(1, 'leader', ...ca),
    runCli(1, 'leader'),
    wrongPassword,
  ]);
  expect(results).toEqual(
    [
      /^0 .*"digest"/,
      /^0 .*"leader"/,
      /^1 rsl-server: RSL_PERMISSION_DENIED: .*needs the role admin/,
      /^1 rsl-server: RSL_CLIENT_REFUSED: .*certificate is required/,
      /^1 rsl-server: RSL_CLIENT_REFUSED: .*only TLS/,
      /^1 rsl-server: RSL_AUTH_FAILED: /,
    ].map((pattern) => expect.stringMatching(pattern)),
  );
  await servers[0]?.waitForEvent('permission-denied');
  await servers[2]?.waitForEvent('auth-failed');
  expect(servers.map(({ output }) => output).join()).not.toMatch(/sesame|PRIVATE KEY/);
});

test('the session port applies the same roles', async () => {
  const connect = (options: object, tls: object) => {
    const addresses = sessionAddresses.slice(2);
    const connector = tcpConnector({ tls });
    const client = connectClient({
      group: 'default',
      addresses,
      connector,
      codec: textCodec,
      ...options,
    });
    onTestFinished(() => client.close());
    return client;
  };
  const denied = { code: 'RSL_PERMISSION_DENIED' };
  const app = connect({}, readTls('client-app'));
  expect(await app.propose(['INCR', 'session'], { timeoutMs: 60_000 })).toBe(1);
  await expect(app.propose({ multi: [['FLUSHALL']] })).rejects.toMatchObject(denied);
  const trust = { ca: readTls('client-app').ca };
  const reader = connect({ auth: { username: 'reader', password } }, trust);
  expect(await reader.query(['GET', 'session'])).toBe('1');
  await expect(reader.propose(['DEL', 'session'])).rejects.toMatchObject(denied);
  const stranger = connect({}, trust).query(['GET', 'session']);
  await expect(stranger).rejects.toMatchObject({ code: 'RSL_AUTH_FAILED' });
});

test('a server joins with its own certificate, and one without TLS survives SIGHUP', async () => {
  await certs('member', '4');
  const listen = `127.0.0.1:${await freePort()}`;
  const joiner = spawnServer('join', 4, '--listen', listen, '--member', `${sessionAddresses[0]}`);
  const addresses = ['--listen', `127.0.0.1:${await freePort()}`, '--client', '127.0.0.1:0'];
  const plain = new ServerProcess('start', '--id', '5', '--data', pathOf('5'), ...addresses);
  onTestFinished(async () => {
    await Promise.all([joiner, plain].map(kill));
  });
  await joiner.waitForEvent('ready');
  const client = await RedisClient.connect(await plain.clientPort());
  plain.signal('SIGHUP');
  await plain.waitForEvent('reloaded');
  expect(await client.call('PING')).toBe('PONG');
});

test('rotating the CA and all certificates with SIGHUP fails no command', async () => {
  // This handshake stalls for the whole rotation, until the server gives up on it.
  const stalled = await RedisClient.connect(portOf(1));
  stalled.send('\x16\x03\x01');
  const old = readTls('client-app');
  const connectAll = (): Promise<RedisClient[]> =>
    Promise.all(ports.map((port) => RedisClient.connectTls(port, readTls('client-app'))));
  const connector = tcpConnector({ tls: old });
  const options = { group: 'default', addresses: sessionAddresses, connector, codec: textCodec };
  const session = connectClient(options);
  onTestFinished(() => session.close());
  let clients = await connectAll();
  const replies: unknown[] = [];
  let isRunning = true;
  const keepSending = async (send: () => Promise<unknown>): Promise<void> => {
    while (isRunning) replies.push(await send().catch(String));
  };
  const load = [0, 1, 2].map((i) => keepSending(async () => clients[i]?.call('INCR', 'n')));
  load.push(keepSending(() => session.propose(['INCR', 'n'], { timeoutMs: 60_000 })));
  const waitForProgress = async (): Promise<void> => {
    const count = replies.length;
    await expect.poll(() => replies.length).toBeGreaterThan(count + 40);
  };

  for (const [i, step] of ['rotate-ca', 'renew', 'retire-ca'].entries()) {
    await waitForProgress();
    await certs(step);
    for (const server of servers) server.signal('SIGHUP');
    const countReloads = ({ lines }: ServerProcess): number =>
      lines.filter(({ event }) => event === 'reloaded').length;
    await expect.poll(() => servers.map(countReloads)).toEqual([i + 1, i + 1, i + 1]);
    await connector.reloadTls(readTls('client-app'));
    clients = await connectAll();
    await waitForProgress();
  }
  isRunning = false;
  await Promise.all(load);

  expect(replies.filter((reply) => typeof reply !== 'number')).toEqual([]);
  expect(await clients[0]?.call('GET', 'n')).toBe(`${replies.length}`);
  for (const port of ports) {
    const client = await RedisClient.connectTls(port, { ...old, ca: readTls('client-app').ca });
    expect(await client.call('PING')).toEqual({ text: expect.stringContaining('trusted CA') });
  }
  await stalled.waitForClose();
  await expect.poll(() => servers[0]?.output).toContain('did not complete the TLS handshake');
});
