/** Tests how the admin port treats slow, oversized, malformed and excessive requests. */
import { once } from 'node:events';
import fs from 'node:fs';
import { connect } from 'node:net';
import { text } from 'node:stream/consumers';
import { expect, onTestFinished, test, vi } from 'vitest';
import { AdminServer, adminLimits } from '../src/admin/admin-server.ts';
import { recordingLogger } from './recording-logger.ts';

const security = {
  tls: undefined,
  users: undefined,
  allowPlaintext: false,
  createAcceptorWithOptionalCerts: () => undefined,
};
const get = (path: string): string => `GET ${path} HTTP/1.1\r\nHost: localhost\r\n\r\n`;

async function start(limits: Partial<typeof adminLimits> = {}) {
  const logger = recordingLogger();
  const server = new AdminServer(security, logger, { ...adminLimits, ...limits });
  server.handler = (_, response) => response.end('ok');
  const port = Number((await server.listen({ host: '127.0.0.1', port: 0 })).split(':')[1]);
  onTestFinished(() => server.close());
  const open = (input: string) => {
    const socket = connect(port, '127.0.0.1');
    onTestFinished(() => void socket.destroy());
    socket.write(input);
    return socket;
  };
  return { logger, open, port, server, exchange: (input: string) => text(open(input).end()) };
}

test.each(['starting', 'stopping'] as const)('is live but not ready while %s', async (phase) => {
  const { exchange, server } = await start();
  server.handler = phase;
  expect(await exchange(get('/livez'))).toMatch(/^HTTP\/1.1 200/);
  expect(await exchange(get('/readyz'))).toMatch(new RegExp(`^HTTP/1.1 503.*is ${phase}`, 's'));
});

test.each([
  [400, '*1\r\n$4\r\nPING\r\n'],
  [400, 'GET / HTTP/1.1\r\n\r\n'],
  [405, 'CONNECT example.com:443 HTTP/1.1\r\nHost: example.com\r\n\r\n'],
  [417, 'GET / HTTP/1.1\r\nHost: localhost\r\nExpect: more\r\n\r\n'],
  [431, get(`/${'x'.repeat(1_000_000)}`)],
])('answers %i to a malformed or unsupported request, and logs it', async (status, input) => {
  const { exchange, logger } = await start();
  expect(await exchange(input)).toMatch(new RegExp(`^HTTP/1.1 ${status}.*"message"`, 's'));
  expect(logger.lines).toMatchObject([{ event: 'admin-bad-request', status }]);
});

test('does not log the password in a URL', async () => {
  const { exchange, logger, server } = await start();
  server.handler = (_, response) => response.writeHead(404).end();
  await exchange(get('http://ann:sesame@localhost/'));
  expect(logger.lines).toMatchObject([{ status: 404, path: undefined }]);
});

test('a request gets its own response, even if malformed input follows it', async () => {
  const { exchange, logger, server } = await start();
  const refused = () => expect(logger.lines).toMatchObject([{ status: 400 }]);
  server.handler = (_, response) => void vi.waitFor(refused).then(() => response.end('ok'));
  expect(await exchange(`${get('/')}nonsense`)).toMatch(/^HTTP\/1.1 200.*okHTTP\/1.1 400/s);
});

test('a malformed body is refused while the handler waits for it', async () => {
  const { exchange, server } = await start();
  server.handler = () => {};
  const head = 'POST / HTTP/1.1\r\nHost: localhost\r\nTransfer-Encoding: chunked\r\n\r\n';
  expect(await exchange(`${head}nonsense`)).toMatch(/^HTTP\/1.1 400/);
});

test('a client that leaves within a request does not keep its connection', async () => {
  const { exchange } = await start({ requestTimeoutMs: 600_000, guestResponseTimeoutMs: 600_000 });
  expect(await exchange(`GET /${'x'.repeat(10_000)}`)).toBe('');
});

test('answers 408 to a slow request', async () => {
  const { open } = await start({ requestTimeoutMs: 50 });
  expect(await text(open('GET / HT'))).toMatch(/^HTTP\/1.1 408/);
});

test('idle connections do not keep a new client out', async () => {
  const { exchange, open } = await start({
    connectionsMax: 2,
    requestTimeoutMs: 600_000,
    guestResponseTimeoutMs: 600_000,
  });
  const oldest = open('');
  await once(oldest, 'connect');
  await once(open(''), 'connect');
  expect(await exchange(get('/'))).toMatch(/ok$/);
  expect(await text(oldest)).toContain('more than 2 connections');
});

test('later requests do not displace one whose account is being looked up', async ({ skip }) => {
  if (process.platform !== 'linux') skip('needs Linux');
  const { exchange, open } = await start({ connectionsMax: 2, guestResponseTimeoutMs: 600_000 });
  const { promise: released, resolve: release } = Promise.withResolvers<void>();
  const { open: openFile } = fs;
  const lookup = vi.spyOn(fs, 'open').mockImplementation((...args) => {
    void released.then(() => openFile(...args));
  });
  onTestFinished(() => lookup.mockRestore());
  const first = exchange(get('/'));
  await vi.waitFor(() => expect(lookup).toHaveBeenCalled(), { timeout: 20_000 });
  const later = [open(get('/')), open(get('/'))].map((socket) => once(socket, 'data'));
  await Promise.race([first, ...later]).finally(release);
  expect(await first).toMatch(/ok$/);
});

test('pipelined requests yield to the event loop and to other clients', async () => {
  const { exchange, open, server } = await start();
  const counts = { total: 0, inPass: 0, inPassMax: 0 };
  // This callback runs first in every pass, so that no count includes turns from two passes.
  let nextPass = setImmediate(function onPass() {
    counts.inPass = 0;
    nextPass = setImmediate(onPass);
  });
  onTestFinished(() => clearImmediate(nextPass));
  server.handler = (_, response) => {
    counts.total++;
    counts.inPassMax = Math.max(counts.inPassMax, ++counts.inPass);
    response.end('ok');
  };
  await once(open(get('/').repeat(2_000)), 'data');
  expect(await exchange(get('/'))).toMatch(/ok$/);
  expect(counts.inPassMax).toBeLessThanOrEqual(2);
  expect(counts.total).toBeLessThan(100);
});

test('a port that is in use is reported', async () => {
  const { logger, port } = await start();
  const listening = new AdminServer(security, logger).listen({ host: '127.0.0.1', port });
  await expect(listening).rejects.toMatchObject({ code: 'RSL_LISTEN_FAILED' });
});
