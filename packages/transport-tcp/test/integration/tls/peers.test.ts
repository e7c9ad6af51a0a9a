/** TLS between replicas: who is accepted, and what both sides report about a refusal. */
import { randomBytes } from 'node:crypto';
import { once } from 'node:events';
import { type AddressInfo, connect, createServer } from 'node:net';
import { createAuthority, issueCertificate } from '@rsl/certificates';
import { encodeHandshake, encodeJoin, refusalReasons } from '@rsl/peering';
import { afterEach, describe, expect, onTestFinished, test } from 'vitest';
import type { TlsOptions } from '../../../src/index.ts';
import { realClock } from '../../context.ts';
import {
  closeAll,
  encodeEnvelope,
  FaultyProxy,
  openOnSameTransport,
  openTestPeer,
  RawClient,
  rawPeerHello,
  storeOf,
  type TestPeer,
  until,
  waitUntilConnected,
} from '../../peer-helpers.ts';
import {
  authority,
  clientTls,
  expiredPeriod,
  fingerprintOf,
  memberTls,
  otherAuthority,
  RawTlsClient,
  untilLogged,
} from '../../tls/helpers.ts';

afterEach(closeAll);

const [tls1, tls2, tls3] = await Promise.all([memberTls(1), memberTls(2), memberTls(3)]);

const bothCas = [authority.cert, otherAuthority.cert];
/** A replica with an `authorize` hook cannot check its own identity, and so starts with any. */
const skipOwnCheck = (tls: TlsOptions): TlsOptions => ({ ...tls, authorize: () => true });

/** Replica 2 dials replica 1. */
async function dial(first: TlsOptions | undefined, second: TlsOptions | undefined) {
  const acceptor = await openTestPeer(1, { tls: first });
  const dialer = await openTestPeer(2, { tls: second });
  acceptor.endpoint.setPeers([{ id: 2, addresses: {} }]);
  dialer.setPeers(acceptor);
  return { acceptor, dialer };
}

async function connectPair(first: TlsOptions, second: TlsOptions) {
  const pair = await dial(first, second);
  pair.acceptor.setPeers(pair.dialer);
  await waitUntilConnected(pair.acceptor, pair.dialer);
  return pair;
}

const untilLastError = (peer: TestPeer, id: number, pattern: RegExp): Promise<void> =>
  until(() => pattern.test(peer.endpoint.lastError?.(id) ?? ''), `the last error is ${pattern}`);

test('a TLS connection carries frames of about 4 MiB in both directions', async () => {
  const { acceptor, dialer } = await connectPair(tls1, tls2);
  const frames = [-1, 0, 1].map((extra) => randomBytes(4 * 1024 * 1024 + extra));
  for (const [from, to] of [
    [acceptor, dialer],
    [dialer, acceptor],
  ] as const) {
    for (const frame of frames) expect(from.endpoint.send(to.id, 'bulk', [frame])).toBe(true);
    await until(() => to.frames.length === 3, 'the frames have arrived');
    expect(to.frames.map((frame, i) => frames[i]?.equals(frame))).toEqual([true, true, true]);
  }
});

test('notices a dead peer although its own writes keep completing', async () => {
  const timings = { pingIntervalMs: 25, deadAfterMs: 200 };
  const acceptor = await openTestPeer(1, { tls: tls1 });
  const dialer = await openTestPeer(2, { tls: tls2, ...timings });
  const proxy = await FaultyProxy.start(acceptor.address);
  dialer.setPeers({ id: 1, address: proxy.address });
  await waitUntilConnected(acceptor, dialer);
  proxy.blackhole();
  await until(() => !dialer.up.has(1), 'the peer is down');
  expect(dialer.logLines.find(({ message }) => message === 'peer is down')?.fields).toMatchObject({
    reason: 'silent for 200 ms',
  });
});

describe('refuses a dialer, with an error on both sides, that has', async () => {
  const foreign = { ...(await memberTls(2, {}, otherAuthority)), ca: bothCas };
  const otherGroup = skipOwnCheck(await memberTls(2, { group: 'other' }));
  const client = await issueCertificate(authority, {
    commonName: 'app',
    uris: ['rsl:client/test/admin/app'],
    isServer: true,
  });
  test.each([
    ['the wrong CA', foreign, /"CN=member 2" is neither signed/, /neither signed by a trusted CA/],
    [
      "another member's certificate",
      skipOwnCheck(tls3),
      /identifies member 3 of/,
      /belongs to another member/,
    ],
    ["another group's certificate", otherGroup, /of group "other", instead/, /belongs to another/],
    [
      "a client's certificate",
      skipOwnCheck(client),
      /identifies client "app"/,
      /belongs to another member/,
    ],
    ['no TLS', undefined, /it uses plaintext/, /accepts only TLS/],
  ])('%s', async (_, tls, logged, lastError) => {
    const { acceptor, dialer } = await dial(tls1, tls);
    await untilLogged(acceptor.logLines, logged);
    await untilLogged(dialer.logLines, lastError);
    await untilLastError(dialer, 1, lastError);
    expect([...acceptor.peerEvents, ...dialer.peerEvents]).toEqual([]);
  });
});

describe('refuses the hello of a connection that has', async () => {
  test.each([
    ['no certificate', {}, 'no-certificate', /presented no certificate/],
    ['an expired one', await memberTls(2, expiredPeriod), 'certificate-expired', /expired at/],
    ["a client's", await clientTls(), 'wrong-certificate', /identifies client "app"/],
    ['TLS 1.2', { ...tls2, maxVersion: 'TLSv1.2' }, 'tls-version', /TLSv1.2 instead/],
  ] as const)('%s', async (_, options, reason, logged) => {
    const peer = await openTestPeer(1, { tls: tls1 });
    const raw = new RawTlsClient(peer.address, options);
    const reply = await raw.exchange(encodeHandshake(rawPeerHello), 44);
    expect(reply.readUInt16LE(24)).toBe(refusalReasons[reason].code);
    await untilLogged(peer.logLines, logged);
  });
});

describe('refuses an acceptor that has', async () => {
  const foreign = { ...(await memberTls(1, {}, otherAuthority)), ca: bothCas };
  test.each([
    [
      'the wrong CA',
      foreign,
      /refused by .* neither signed/,
      /verification failed.*neither signed/,
    ],
    ['no TLS', undefined, /it uses TLS, but this port does not/, /handshake in plaintext/],
  ])('%s', async (_, tls, logged, lastError) => {
    const { acceptor, dialer } = await dial(tls, tls2);
    await untilLogged(acceptor.logLines, logged);
    await untilLastError(dialer, 1, lastError);
    expect([...acceptor.peerEvents, ...dialer.peerEvents]).toEqual([]);
  });
});

test("refuses an acceptor that has another member's certificate", async () => {
  const { acceptor, dialer } = await dial(skipOwnCheck(tls3), tls2);
  await untilLastError(dialer, 1, /identifies member 3 of/);
  expect([...acceptor.peerEvents, ...dialer.peerEvents]).toEqual([]);
});

test("a member's certificate cannot be used to impersonate another member", async () => {
  const peer = await openTestPeer(1, { tls: tls1 });
  peer.endpoint.setPeers([{ id: 2, addresses: {} }]);
  const openLink = async (tls: typeof tls2, id: number) => {
    const [votes, bulk] = [
      new RawTlsClient(peer.address, tls),
      new RawTlsClient(peer.address, tls),
    ];
    expect((await votes.exchange(encodeHandshake(rawPeerHello), 44))[4]).toBe(2);
    await bulk.exchange(encodeHandshake({ ...rawPeerHello, lane: 'bulk' }), 44);
    const join = encodeJoin({ group: 'test', id, store: storeOf(id), instance: 1 }, 1);
    return { votes, reply: await votes.exchange(encodeEnvelope('join', 1, join), 54) };
  };
  const impostor = await openLink(tls3, 2);
  expect(impostor.reply.readUInt16LE(52)).toBe(refusalReasons['wrong-certificate'].code);
  const real = await openLink(tls2, 2);
  real.votes.socket.write(encodeEnvelope('opened', 1));
  await until(() => peer.up.has(2), 'the real replica is up');
  await openLink(tls3, 2);
  expect(peer.peerEvents).toEqual(['up 2']);
});

test('checks the group of each join on a shared link', async () => {
  const { acceptor, dialer } = await connectPair(
    await memberTls(1, { group: undefined }),
    skipOwnCheck(tls2),
  );
  const other1 = openOnSameTransport(acceptor, 1, 'other');
  const other2 = openOnSameTransport(dialer, 2, 'other');
  other1.setPeers(other2);
  other2.setPeers(other1);
  await untilLastError(other1, 2, /instead of member 2 of group "other"/);
  await untilLastError(other2, 1, /belongs to another/);
  expect([other1.peerEvents, acceptor.peerEvents]).toEqual([[], ['up 2']]);
});

describe('identities from', () => {
  test('subjects replace the names in certificates', async () => {
    const issue = (commonName: string) =>
      issueCertificate(authority, { commonName, isServer: true });
    const members = { 1: { subject: 'CN=db1' }, 2: { subject: ['CN=db2', 'CN=db2-new'] } };
    const first = { ...(await issue('db1')), members };
    await connectPair(first, { ...(await issue('db2-new')), members });
    const { acceptor } = await dial(first, skipOwnCheck({ ...tls2, members }));
    await untilLogged(acceptor.logLines, /identifies no member or client/);
  });

  test('subjects do not make a member of a client that is named like one', async () => {
    const members = { 1: { subject: 'CN=member 1' }, 2: { subject: 'CN=db2' } };
    const request = { commonName: 'db2', uris: ['rsl:client/test/admin/db2'], isServer: true };
    const client = skipOwnCheck({ ...(await issueCertificate(authority, request)), members });
    const { acceptor } = await dial({ ...tls1, members }, client);
    await untilLogged(acceptor.logLines, /identifies client "db2"/);
    expect(acceptor.peerEvents).toEqual([]);
  });

  test('subjects need a trusted CA, even if a fingerprint is pinned too', async () => {
    const members = { 1: { fingerprint: fingerprintOf(tls1) }, 2: { subject: 'CN=member 2' } };
    const forged = { ...(await memberTls(2, {}, otherAuthority)), members };
    const { acceptor } = await dial({ ...tls1, members }, forged);
    await untilLogged(acceptor.logLines, /neither signed by a trusted CA nor pinned/);
  });

  test('fingerprints need no CA, and each belongs to one member', async () => {
    const [a, b, spare] = await Promise.all([
      createAuthority(),
      createAuthority(),
      createAuthority(),
    ]);
    const members = {
      1: { fingerprint: fingerprintOf(a).replaceAll(':', '').toLowerCase() },
      2: { fingerprint: [fingerprintOf(spare), fingerprintOf(b)] },
    };
    await connectPair({ ...a, members }, { ...b, members });
    const { acceptor } = await dial({ ...a, members }, skipOwnCheck({ ...a, members }));
    await untilLogged(acceptor.logLines, /identifies member 1 of any group, instead of member 2/);
  });

  test('the authorize hook replace those of the certificate', async () => {
    const authorize = async () => [{ kind: 'member', group: 'test', id: 2 } as const];
    const { acceptor, dialer } = await dial({ ...tls1, authorize }, skipOwnCheck(tls3));
    await waitUntilConnected(acceptor, dialer);
    expect(acceptor.peerEvents).toEqual(['up 2']);
  });
});

test.each([
  ['returns false', () => false, /hook refused/],
  ['returns something else', () => 'yes' as never, /hook failed.*neither true/],
  ['rejects', () => Promise.reject(new Error('no database')), /hook failed.*no database/],
])('refuses a peer if the authorize hook %s', async (_, authorize, logged) => {
  const { acceptor, dialer } = await dial({ ...tls1, authorize }, tls2);
  await untilLogged(acceptor.logLines, logged);
  await untilLastError(dialer, 1, /authorize hook/);
  expect(acceptor.peerEvents).toEqual([]);
});

describe('a stalled handshake', () => {
  const startOfHandshake = Uint8Array.of(0x16, 3, 1, 2, 0, 1);

  test('a stalled incoming handshake times out, and members can still connect', async () => {
    const acceptor = await openTestPeer(1, { tls: tls1, handshakeTimeoutMs: 200 });
    const [silent, stalled] = [new RawClient(acceptor.address), new RawClient(acceptor.address)];
    stalled.socket.write(startOfHandshake);
    await until(() => silent.closed && stalled.closed, 'both are closed');
    await untilLogged(acceptor.logLines, /did not complete the TLS handshake within 200 ms/);
    const dialer = await openTestPeer(2, { tls: tls2 });
    dialer.setPeers(acceptor);
    await waitUntilConnected(acceptor, dialer);
  });

  test('a stalled outgoing handshake times out', async () => {
    const server = createServer((socket) => socket.on('error', () => {}).resume());
    await once(server.listen(0, '127.0.0.1'), 'listening');
    onTestFinished(() => void server.close());
    const dialer = await openTestPeer(2, { tls: tls2, handshakeTimeoutMs: 100 });
    dialer.setPeers({ id: 1, address: `127.0.0.1:${(server.address() as AddressInfo).port}` });
    await untilLastError(dialer, 1, /did not complete the TLS handshake within 100 ms/);
  });

  test('is closed once it is too large', async () => {
    const acceptor = await openTestPeer(1, { tls: tls1, handshakeTimeoutMs: 600_000 });
    const raw = new RawClient(acceptor.address);
    const record = Buffer.concat([Uint8Array.of(0x16, 3, 1, 0x40, 0), Buffer.alloc(0x4000)]);
    const first = Buffer.from(record).fill(Uint8Array.of(1, 1, 0, 0), 5, 9); // Announces 64 KiB.
    raw.socket.write(Buffer.concat([first, record, record]));
    await untilLogged(acceptor.logLines, /TLS handshake exceeds 32768 bytes/);
  });

  test('displaces only those of its own host', async ({ skip }) => {
    if (process.platform !== 'linux') skip('needs the loopback address 127.0.0.2');
    const acceptor = await openTestPeer(1, { tls: tls1, handshakesMax: 4 });
    const port = Number(acceptor.address.split(':')[1]);
    const slow = connect({ host: '127.0.0.1', port });
    await once(slow, 'connect');
    for (let i = 0; i < 20; i++) {
      const socket = connect({ host: '127.0.0.1', port, localAddress: '127.0.0.2' });
      socket.on('error', () => {}).write(startOfHandshake);
      onTestFinished(() => void socket.destroy());
    }
    await until(() => acceptor.counter('refused.too-many-handshakes') === 17, 'all have arrived');
    const member = new RawTlsClient(acceptor.address, { ...tls2, socket: slow });
    expect((await member.exchange(encodeHandshake(rawPeerHello), 44))[4]).toBe(2);
  });
});

describe('reloadTls', () => {
  const both = [authority.cert, otherAuthority.cert];

  test('closes a connection whose CA is no longer trusted', async () => {
    const second = { ...(await memberTls(2, {}, otherAuthority)), ca: both };
    const { acceptor, dialer } = await connectPair({ ...tls1, ca: both }, second);
    await acceptor.reloadTls({ ca: authority.cert });
    await untilLastError(dialer, 1, /neither signed/);
    expect(acceptor.peerEvents).toEqual(['up 2', 'down 2']);
    const closed = acceptor.logLines.find(({ message }) => message.startsWith('closed the conn'));
    expect(closed?.message).toMatch(/neither signed/);
  });

  test('closes a connection whose certificate has lost its identity', async () => {
    const { acceptor } = await connectPair(tls1, tls2);
    await acceptor.reloadTls({ members: { 1: { subject: 'CN=member 1' } } });
    await untilLogged(acceptor.logLines, /no longer identifies member 2/);
    await until(() => !acceptor.up.has(2), 'the peer is down');
  });

  test('renews one link at a time, so that dropping the old CA closes none', async () => {
    const peers = await Promise.all(
      [tls1, tls2, tls3].map((tls, i) => openTestPeer(i + 1, { tls: { ...tls, ca: both } })),
    );
    for (const peer of peers) peer.setPeers(...peers);
    const isComplete = (): boolean => peers.every(({ up }) => up.size === 2);
    await until(isComplete, 'all are connected');
    for (const peer of peers) {
      peer.peerEvents.length = 0;
      const { cert, key } = await memberTls(peer.id, {}, otherAuthority);
      await peer.reloadTls({ cert, key });
      expect(peer.peerEvents.join(' ')).toMatch(/^down (\d) up \1 down (\d) up \2$/);
      await until(isComplete, 'all are connected');
    }
    for (const peer of peers) await peer.reloadTls({ ca: otherAuthority.cert });
    expect(
      peers.flatMap(({ logLines }) => logLines.filter(({ level }) => level === 'warn')),
    ).toEqual([]);
    expect(isComplete()).toBe(true);
  });

  test('moves from plaintext to TLS, and tls-only closes a plaintext connection', async () => {
    const acceptor = await openTestPeer(1, { tls: { ...tls1, mode: 'dial-plaintext' } });
    const moving = await openTestPeer(2, { tls: { ...tls2, mode: 'dial-plaintext' } });
    const old = await openTestPeer(3);
    acceptor.setPeers(moving, old);
    moving.setPeers(acceptor);
    old.setPeers(acceptor);
    await until(() => acceptor.up.size === 2 && moving.up.has(1), 'all are connected');
    await acceptor.reloadTls({ mode: 'tls-only' });
    await untilLastError(old, 1, /accepts only TLS/);
    await untilLastError(acceptor, 3, /handshake in plaintext/);
    await waitUntilConnected(acceptor, moving);
    expect(acceptor.peerEvents).toEqual(expect.arrayContaining(['down 2', 'down 3']));
    await untilLogged(acceptor.logLines, /closed the connection with .* it uses plaintext/);
  });
});

test('warns before a certificate expires, and closes its connections when it does', async () => {
  const dayMs = 86_400_000;
  let offsetMs = 0;
  const clock = { ...realClock, wallMs: () => Date.now() + offsetMs };
  const notAfter = new Date(Math.floor(Date.now() / 1_000) * 1_000 + 40 * dayMs);
  const acceptor = await openTestPeer(1, { tls: tls1, clock });
  const dialer = await openTestPeer(2, { tls: await memberTls(2, { notAfter }), clock });
  dialer.setPeers(acceptor);
  await waitUntilConnected(acceptor, dialer);
  expect(dialer.tlsStatus()?.expiresAt).toEqual(notAfter);
  expect(dialer.logLines.filter(({ level }) => level === 'warn')).toEqual([]);
  offsetMs = 11 * dayMs;
  await untilLogged(dialer.logLines, /TLS certificate "CN=member 2" expires at/);
  offsetMs = 41 * dayMs;
  await untilLastError(dialer, 1, /has expired/);
  expect(acceptor.peerEvents).toEqual(['up 2', 'down 2']);
});

test('calls the resolve hook for each dial, and reports its failure', async () => {
  const acceptor = await openTestPeer(1, { tls: tls1 });
  let target = 'nonsense';
  const asked = new Set<string>();
  const resolve = async (address: string) => (asked.add(address), target);
  const dialer = await openTestPeer(2, { tls: tls2, resolve });
  dialer.setPeers({ id: 1, address: 'db1.invalid:1' });
  await untilLastError(dialer, 1, /resolve hook failed: it returned 'nonsense'/);
  target = acceptor.address;
  await waitUntilConnected(acceptor, dialer);
  expect([...asked]).toEqual(['db1.invalid:1']);
});
