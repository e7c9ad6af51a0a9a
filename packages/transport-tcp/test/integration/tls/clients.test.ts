/** TLS between clients and replicas, and for other protocols through `tlsAcceptor`. */
import { once } from 'node:events';
import { type AddressInfo, connect, createServer } from 'node:net';
import type { ClientConnection } from '@rsl/core/protocol';
import { afterEach, describe, expect, onTestFinished, test } from 'vitest';
import {
  dialTls,
  type TcpConnectorOptions,
  type TlsOptions,
  tcpConnector,
  tcpEndpoint,
  tlsAcceptor,
} from '../../../src/index.ts';
import { RecordingConnection, rawClientHello } from '../../client-helpers.ts';
import { createPortContext, type LogLine, recordingLogger } from '../../context.ts';
import {
  closeAfterTest,
  closeEndpoints,
  type Mode,
  modes,
  openTransport,
} from '../../endpoint-helpers.ts';
import { closeAll, RawClient, until } from '../../peer-helpers.ts';
import {
  authority,
  clientTls,
  dialClient,
  fingerprintOf,
  memberTls,
  otherAuthority,
  RawTlsClient,
  untilLogged,
} from '../../tls/helpers.ts';

afterEach(closeEndpoints);
afterEach(closeAll);

const member = await memberTls(1);
const app = await clientTls();
const ca = authority.cert;

async function serve(tls: TlsOptions | undefined, mode: Mode = 'direct') {
  const lines: LogLine[] = [];
  const endpoint = tcpEndpoint({ listen: '127.0.0.1:0', tls });
  await openTransport(endpoint, mode, createPortContext({ lines }));
  const listener = closeAfterTest(await endpoint.clients.open(createPortContext({ lines })));
  const accepted: ClientConnection[] = [];
  listener.serve((connection) => (accepted.push(connection), new RecordingConnection().on));
  return { address: listener.address, accepted, endpoint, lines };
}

describe.each(modes)('a shared port, %s,', (mode) => {
  test('reports the identity of a client', async () => {
    const { accepted, address } = await serve(member, mode);
    await dialClient(address, { tls: await clientTls({ name: 'a/b, c', role: 'read-only' }) });
    expect(accepted.map(({ identity }) => identity)).toEqual([
      { name: 'a/b, c', role: 'read-only' },
    ]);
  });

  test('reports a member as such and without a role, so that it can be restricted', async () => {
    const { accepted, address } = await serve(member, mode);
    await dialClient(address, { tls: member });
    expect(accepted.map(({ identity }) => identity)).toEqual([
      { name: 'member 1', role: undefined, memberIds: [1] },
    ]);
  });

  test('runs the authorize hook again after a reload, and closes whom it refuses', async () => {
    let isAllowed = true;
    const { address, endpoint } = await serve({ ...member, authorize: () => isAllowed }, mode);
    const client = await dialClient(address, { tls: app });
    isAllowed = false;
    await endpoint.reloadTls({});
    await until(() => client.isClosed, 'the connection is closed');
    expect(client.events).toEqual(['open', 'closed']);
  });
});

describe('refuses a client, with an error on both sides, that has', async () => {
  const foreign = { ...(await clientTls({}, otherAuthority)), ca };
  test.each([
    ['no certificate', { ca }, /presented no certificate/, /certificate is required/],
    ['the wrong CA', foreign, /"CN=app" is neither signed/, /neither signed/],
    ["another group's", await clientTls({ group: 'x' }), /of group "x", instead/, /belongs to/],
    ["a foreign member's", await memberTls(1, { group: 'x' }), /member 1/, /belongs to another/],
    ['no TLS', undefined, /it uses plaintext/, /accepts only TLS/],
  ])('%s', async (_, tls, logged, message) => {
    const { accepted, address, lines } = await serve(member);
    const { error } = await dialClient(address, { tls });
    expect(error).toMatchObject({ reason: 'tls', message: expect.stringMatching(message) });
    await untilLogged(lines, logged);
    expect(accepted).toEqual([]);
  });
});

describe('a client refuses a server that has', async () => {
  const foreign = { ...(await memberTls(1, {}, otherAuthority)), ca };
  test.each([
    ['the wrong CA', foreign, /refused by .* neither signed/, /neither signed/],
    ["another group's", await memberTls(1, { group: 'x' }), /refused by/, /of group "x", instead/],
    ['no TLS', undefined, /this port does not/, /handshake in plaintext/],
  ])('%s', async (_, tls, logged, message) => {
    const { accepted, address, lines } = await serve(tls);
    const { error } = await dialClient(address, { tls: app });
    expect(error).toMatchObject({ reason: 'tls', message: expect.stringMatching(message) });
    await untilLogged(lines, logged);
    expect(accepted).toEqual([]);
  });
});

test('accepts a client without a certificate only while none is required', async () => {
  const { accepted, address, endpoint } = await serve({
    ...member,
    requiresClientCertificate: false,
  });
  const client = await dialClient(address, { tls: { ca } });
  expect(accepted).toMatchObject([{ identity: undefined, isEncrypted: true }]);
  await endpoint.reloadTls({ requiresClientCertificate: true });
  await until(() => client.isClosed, 'the connection is closed');
});

test('takes the name and role of a pinned client from its list', async () => {
  const { cert, key } = await clientTls({ role: 'admin' }, otherAuthority);
  const clients = { backup: { fingerprint: fingerprintOf({ cert }), role: 'read-only' } } as const;
  const { accepted, address } = await serve({ ...member, clients });
  await dialClient(address, {
    tls: { cert, key, members: { 1: { fingerprint: fingerprintOf(member) } } },
  });
  expect(accepted.map(({ identity }) => identity)).toEqual([{ name: 'backup', role: 'read-only' }]);
});

test.each(['TLSv1.2', 'TLSv1.3'] as const)('never resumes a session of %s', async (maxVersion) => {
  const { accepted, address } = await serve(member);
  const first = new RawTlsClient(address, { ...app, maxVersion });
  await first.exchange(rawClientHello, 16);
  const second = new RawTlsClient(address, { maxVersion, session: first.socket.getSession() });
  expect((await second.exchange(rawClientHello, 16))[7]).not.toBe(0);
  expect(accepted).toHaveLength(1);
});

test('refuses to renegotiate', async () => {
  const { address } = await serve(member);
  const raw = new RawTlsClient(address, { ...app, maxVersion: 'TLSv1.2' });
  await raw.exchange(rawClientHello, 16);
  const failure = once(raw.socket, 'error');
  raw.socket.renegotiate({}, () => raw.socket.destroy(new Error('the server renegotiated')));
  expect(await failure).toMatchObject([{ code: 'ERR_SSL_NO_RENEGOTIATION' }]);
});

test('a connector may carry a password to another machine only if it dials TLS', () => {
  const logger = recordingLogger([]);
  const isConfidential = (options: TcpConnectorOptions, address = 'db1:7001') =>
    tcpConnector({ logger, ...options }).isConfidential?.(address);
  expect(isConfidential({ tls: { ca } })).toBe(true);
  expect(isConfidential({ tls: { ca, mode: 'dial-plaintext' } })).toBe(false);
  expect(isConfidential({ resolve: () => 'db1:7001' }, 'localhost:7001')).toBe(false);
});

describe('tlsAcceptor', () => {
  async function serveEcho(tls: TlsOptions) {
    const logger = recordingLogger([]);
    const formatRefusal = (text: string): string => `-ERR ${text}\r\n`;
    const acceptor = tlsAcceptor({ tls, group: 'test', logger, formatRefusal });
    const server = createServer((raw) =>
      acceptor.accept(raw, ({ identity, socket }) => {
        socket.on('data', (bytes) => socket.write(`${identity?.name} ${bytes.toString()}`));
      }),
    );
    await once(server.listen(0, '127.0.0.1'), 'listening');
    onTestFinished(() => void (acceptor.close(), server.close()));
    const target = { host: '127.0.0.1', port: (server.address() as AddressInfo).port };
    return { acceptor, target, address: `127.0.0.1:${target.port}`, logger };
  }

  test('passes on a verified client, and refuses another in its protocol', async () => {
    const { logger, target } = await serveEcho(member);
    const ping = async (tls: TlsOptions, group = 'test'): Promise<string> => {
      const socket = await dialTls(target, { tls, group, logger });
      onTestFinished(() => void socket.destroy());
      socket.write('ping');
      return String(await once(socket, 'data'));
    };
    expect(await ping(app)).toBe('app ping');
    expect(await ping({ ca })).toMatch(/^-ERR a TLS certificate is required/);
    await expect(ping(app, 'other')).rejects.toThrow(/instead of a member of group "other"/);
  });

  test('passes on plaintext until the mode is tls-only', async () => {
    const { acceptor, address } = await serveEcho({ ...member, mode: 'dial-tls' });
    const early = new RawClient(address);
    early.socket.write('ping');
    await until(() => String(early.received) === 'undefined ping', 'the echo has arrived');
    await acceptor.reloadTls({ mode: 'tls-only' });
    const late = new RawClient(address);
    late.socket.write('ping');
    await until(() => early.closed && late.closed, 'both are closed');
    expect(String(late.received)).toMatch(/^-ERR the port accepts only TLS/);
  });
});

test('an acceptor closes a half-open socket whose client has abandoned the handshake', async () => {
  const lines: LogLine[] = [];
  const acceptor = tlsAcceptor({ tls: member, group: 'default', logger: recordingLogger(lines) });
  const server = createServer({ allowHalfOpen: true }, (raw) => acceptor.accept(raw, () => {}));
  onTestFinished(() => void server.close(() => acceptor.close()));
  await once(server.listen(0, '127.0.0.1'), 'listening');
  const client = connect((server.address() as AddressInfo).port, '127.0.0.1');
  await once(client.end(Uint8Array.of(0x16)).resume(), 'close');
  expect(lines).toEqual([]);
});

test('a flood of connections spares a handshake that waits for the authorize hook', async () => {
  const answers: ((isAllowed: boolean) => void)[] = [];
  const authorize = () => new Promise<boolean>((resolve) => answers.push(resolve));
  const options = { group: 'test', handshakesMax: 4, logger: recordingLogger([]) };
  const acceptor = tlsAcceptor({ ...options, tls: { ...member, authorize } });
  const server = createServer((raw) => acceptor.accept(raw, ({ socket }) => socket.end('hi')));
  await once(server.listen(0, '127.0.0.1'), 'listening');
  onTestFinished(() => {
    server.close();
    acceptor.close();
  });
  const { port } = server.address() as AddressInfo;
  const client = new RawTlsClient(`127.0.0.1:${port}`, app);
  await until(() => answers.length > 0, 'the hook is called');
  const flood = Array.from({ length: 8 }, () => connect(port, '127.0.0.1').on('error', () => {}));
  await until(() => flood.filter(({ closed }) => closed).length >= 4, 'the flood is evicted');
  answers[0]?.(true);
  expect(String(await client.exchange(new Uint8Array(0), 2))).toBe('hi');
});
