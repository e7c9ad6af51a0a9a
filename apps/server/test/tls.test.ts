/** Client certificates on the Redis port, and reloading the files of a server. */
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { X509Certificate } from 'node:crypto';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import {
  createAuthority,
  issueCertificate,
  issueClientCertificate,
  issueMemberCertificate,
} from '@rsl/certificates';
import { hashPassword } from '@rsl/client';
import { RedisClient } from '@rsl/fixtures/server/redis-client.ts';
import { respError } from '@rsl/fixtures/server/resp-reader.ts';
import { afterEach, beforeEach, expect, test } from 'vitest';
import type { SecuritySettings } from '../src/security/security-options.ts';
import { ServerSecurity } from '../src/security/server-security.ts';
import { recordingLogger } from './recording-logger.ts';
import { ServerUnderTest } from './server-under-test.ts';

const group = 'default';
const [authority, otherAuthority] = [await createAuthority(), await createAuthority()];
const own = await issueMemberCertificate(authority, { group, id: 1 });
const { ca } = own;
const admin = { group, name: 'ann', role: 'admin' } as const;
const usersFile = `root admin ${await hashPassword('sesame', { cost: 10 })}\n`;
const noAuth = respError('NOAUTH Authentication required.');

let dir: string;
let server: ServerUnderTest | undefined;
beforeEach(() => {
  dir = mkdtempSync(join(tmpdir(), 'rsl-tls-'));
});
afterEach(async () => {
  await server?.close();
  rmSync(dir, { recursive: true });
});

function write(name: string, contents: string): string {
  writeFileSync(join(dir, name), contents);
  return join(dir, name);
}

async function start(settings: Partial<SecuritySettings> = {}) {
  const logger = recordingLogger();
  const [tlsCert, tlsKey, tlsCa] = [
    write('cert', own.cert),
    write('key', own.key),
    write('ca', ca),
  ];
  const files = { tlsCert, tlsKey, tlsCa, allowPlaintext: false, group };
  const security = new ServerSecurity({ ...files, ...settings }, logger);
  const { tlsAcceptor: tls, users } = security;
  server = await ServerUnderTest.start({}, undefined, { tls, users, logger });
  const { machine, port } = server;
  const connect = (credentials: object = {}): Promise<RedisClient> =>
    RedisClient.connectTls(port, { ...credentials, ca });
  return { connect, keyspace: machine.keyspace, lines: logger.lines, port, security };
}

test("a certificate's role applies without AUTH, and again after RESET", async () => {
  const { connect } = await start({ usersFile: write('users', usersFile) });
  const request = { ...admin, role: 'read-only' } as const;
  const client = await connect(await issueClientCertificate(authority, request));
  const noPerm = { text: expect.stringMatching(/^NOPERM .*read-write, not read-only$/) };
  expect(await client.pipeline(['ACL', 'WHOAMI'], ['GET', 'k'], ['DEL', 'k'])).toEqual([
    'ann',
    null,
    noPerm,
  ]);
  expect(
    await client.pipeline(['AUTH', 'root', 'sesame'], ['DEL', 'k'], ['RESET'], ['DEL', 'k']),
  ).toEqual(['OK', 0, 'RESET', noPerm]);
  expect(await client.call('INFO', 'security')).toMatch(
    /rsl_tls_cert_expires_in_seconds:315\d{5}\r/,
  );
});

const past = { notBefore: new Date(0), notAfter: new Date(1_000) };

test.each([
  ['no certificate', {}, 'no-certificate', 'certificate is required'],
  [
    'an expired certificate',
    await issueClientCertificate(authority, { ...admin, ...past }),
    'certificate-expired',
    'has expired',
  ],
  [
    'a certificate of another CA',
    await issueClientCertificate(otherAuthority, admin),
    'certificate-untrusted',
    'neither signed by a trusted CA',
  ],
  [
    'a certificate of another group',
    await issueClientCertificate(authority, { ...admin, group: 'other' }),
    'wrong-certificate',
    'belongs to another',
  ],
  [
    "the certificate of another group's member",
    await issueMemberCertificate(authority, { group: 'other', id: 1 }),
    'wrong-certificate',
    'belongs to another',
  ],
  ['plaintext', undefined, 'tls-required', 'accepts only TLS'],
])('a client with %s is refused, and both sides learn why', async (_, tls, reason, message) => {
  const { connect, keyspace, lines, port } = await start({ usersFile: write('users', usersFile) });
  const client = await (tls === undefined ? RedisClient.connect(port) : connect(tls));
  expect(await client.pipeline(['AUTH', 'root', 'sesame'], ['SET', 'k', 'v'])).toEqual([
    { text: expect.stringMatching(`^ERR TLS: .*${message}`) },
    undefined,
  ]);
  expect(lines).toMatchObject([{ reason }]);
  expect(keyspace.size).toBe(0);
});

test("a member's certificate has no role on the Redis port", async () => {
  const { connect, lines } = await start();
  const client = await connect(await issueMemberCertificate(authority, { group, id: 1 }));
  expect(await client.call('GET', 'k')).toEqual({ text: expect.stringMatching(/^NOPERM/) });
  expect(lines).toMatchObject([{ event: 'missing-role', user: 'member' }]);
});

test('with optional certificates, a client without one needs a password', async () => {
  const settings = { tlsClientCerts: 'optional', usersFile: write('users', usersFile) } as const;
  const client = await (await start(settings)).connect();
  expect(await client.pipeline(['PING'], ['AUTH', 'root', 'sesame'], ['PING'])).toEqual([
    noAuth,
    'OK',
    'PONG',
  ]);
});

test('while a group moves to TLS, plaintext clients work as they did before', async () => {
  const { port } = await start({ tlsMode: 'dial-tls' });
  expect(await (await RedisClient.connect(port)).call('FLUSHALL')).toBe('OK');
});

test('subject names and fingerprints grant only the roles that the file lists', async () => {
  const issue = (commonName: string, issuer = authority) =>
    issueCertificate(issuer, { commonName, isServer: false });
  const [named, roleless] = [await issue('named'), await issue('roleless')];
  const pinned = await issue('pinned', otherAuthority);
  const clients = {
    a: { subject: 'CN=named', role: 'read-only' },
    b: { fingerprint: new X509Certificate(pinned.cert).fingerprint256, role: 'admin' },
    c: { subject: 'CN=roleless' },
  };
  const { connect } = await start({ tlsIdentities: write('ids', JSON.stringify({ clients })) });
  const whoAmI = async (tls: object) => (await connect(tls)).call('ACL', 'WHOAMI');
  expect(await Promise.all([named, pinned, roleless].map(whoAmI))).toEqual(['a', 'b', noAuth]);
});

test('a bad file is logged and changes nothing, but does not block the other files', async () => {
  const { connect, lines, security } = await start({ usersFile: write('users', usersFile) });
  const credentials = await issueClientCertificate(authority, admin);
  write('users', 'root sesame');
  write('ca', otherAuthority.cert);
  await security.reload();
  expect(lines).toMatchObject([
    { event: 'reload-failed', error: expect.stringMatching(/^--users-file: line 1/) },
    { event: 'reload-failed', error: expect.stringMatching(/^--tls-cert: peers would refuse/) },
  ]);
  expect(JSON.stringify(lines)).not.toContain('sesame');
  expect(await (await connect(credentials)).call('AUTH', 'root', 'sesame')).toBe('OK');
  write('users', '');
  await security.reload();
  expect(security.users?.size).toBe(0);
});
