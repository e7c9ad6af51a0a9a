/** Validation of the `tls` option, and the parsing of names in certificates. */
import { createPrivateKey, X509Certificate } from 'node:crypto';
import { inspect } from 'node:util';
import { issueCertificate } from '@rsl/certificates';
import { lanes } from '@rsl/core';
import { describe, expect, test } from 'vitest';
import { type TlsOptions, tcp, tcpConnector, tcpEndpoint, tcpListener } from '../../src/index.ts';
import { findIdentities, parseSubject } from '../../src/tls/identity.ts';
import { authority, expiredPeriod, fingerprintOf, memberTls, otherAuthority } from './helpers.ts';

const tls = await memberTls(1);
const other = await memberTls(2);
const passphrase = 'open sesame';
const encryptedKey = createPrivateKey(tls.key).export({
  type: 'pkcs8',
  format: 'pem',
  cipher: 'aes-256-cbc',
  passphrase,
});
const create = (options: TlsOptions) => tcp({ listen: '0.0.0.0:0', tls: options });

function expectNoSecret(value: unknown): void {
  const text = inspect(value, { depth: null, showHidden: true, getters: true });
  for (const secret of ['PRIVATE KEY', tls.key.split('\n')[1] ?? '', passphrase])
    expect(text).not.toContain(secret);
}

describe('rejects, at the start and in a reload, and without showing a secret,', async () => {
  test.each<[string, TlsOptions, RegExp]>([
    ['an expired certificate', await memberTls(1, expiredPeriod), /^tls.cert: .* expired at/],
    ['the key of another certificate', { key: other.key }, /^tls.key: does not belong/],
    ['a path', { key: '/etc/member.key' }, /^tls.key: .* not its path/],
    ['no key', { key: undefined }, /^tls.key: is required/],
    ['a key as the certificate', { cert: tls.key }, /^tls.cert: contains no valid certificate/],
    ['a key as the mode', { mode: tls.key as never }, /^tls.mode: expected one of/],
    ['a wrong passphrase', { key: encryptedKey, passphrase: `${passphrase}!` }, /^tls.passphrase/],
    ['no CA', { ca: undefined }, /^tls.ca: is required/],
    ['a CA that is cut off', { ca: tls.ca + tls.ca.slice(0, 200) }, /^tls.ca: .* incomplete/],
    ['a SHA-1 fingerprint', { members: { 1: { fingerprint: 'a'.repeat(40) } } }, /64 hex digits/],
    ['an unknown option', { rejectUnauthorized: false } as never, /unknown option/],
  ])('%s', async (_, changes, message) => {
    expect(() => create({ ...tls, ...changes })).toThrow(message);
    const factory = create(tls);
    const before = factory.tlsStatus();
    const error = await factory.reloadTls(changes).catch((thrown: unknown) => thrown);
    expect(error).toMatchObject({
      code: 'RSL_INVALID_OPTION',
      message: expect.stringMatching(message),
    });
    expectNoSecret(error);
    expect(factory.tlsStatus()).toEqual(before);
  });
});

test('rejects a reload after which peers would refuse this member', async () => {
  const factory = create(tls);
  await expect(factory.reloadTls({ ca: otherAuthority.cert })).rejects.toThrow(/would refuse/);
  await expect(factory.reloadTls(other)).rejects.toThrow(/identifies member 2 .* member 1/);
  expect(factory.tlsStatus()?.fingerprint).toBe(fingerprintOf(tls));
  await expect(tcp('127.0.0.1:0').reloadTls(tls)).rejects.toThrow(/not set at startup/);
});

test('accepts Buffers and an encrypted key, and shows neither', async () => {
  const key = Buffer.from(encryptedKey);
  const options = { key, passphrase, cert: Buffer.from(tls.cert), ca: [Buffer.from(tls.ca)] };
  const factory = create(options);
  expectNoSecret([
    factory,
    factory.tlsStatus(),
    lanes({ votes: factory, bulk: create(tls) }),
    tcpEndpoint({ listen: '0.0.0.0:0', tls }),
    tcpListener('0.0.0.0:0', { tls }),
    tcpConnector({ tls: options }),
  ]);
  key.fill(0);
  await factory.reloadTls({ mode: 'dial-tls' });
  expect(factory.tlsStatus()?.mode).toBe('dial-tls');
});

test('finds no identity inside another name, or in a malformed one', async () => {
  const uris = [
    'x, URI:rsl:member/test/1',
    'x", URI:rsl:member/test/2, URI:"y',
    'rsl:member/test/3/x',
    'rsl:member/test/04',
    'rsl:member/%zz/5',
    'rsl:client/test/root/app',
    'rsl:member/%2A/6',
    "rsl:member/it's/7",
  ];
  const hosts = ['rsl:member/test/8', 'a, URI:rsl:member/test/9'];
  const { cert } = await issueCertificate(authority, {
    commonName: 'x',
    uris,
    hosts,
    isServer: true,
  });
  const rules = { member: undefined, client: undefined };
  expect(findIdentities(new X509Certificate(cert), rules, 'ca-signed')).toEqual([
    { kind: 'member', group: '*', id: 6 },
    { kind: 'member', group: "it's", id: 7 },
  ]);
});

test.each([
  ['CN=db1\nO=Corp', 'CN=db1', true],
  ['O=Corp\\, Inc.\nCN=db1', 'cn=db1, O=Corp\\, Inc.', true],
  ['CN=db1\nO=Other', 'CN=db1, O=Corp', false],
  ['CN=db10', 'CN=db1', false],
  ['CN=db1\\ ', 'CN=db1', false],
  ['CN=evil\nCN=db1', 'CN=db1', false],
  ['CN=evil + CN=db1', 'CN=db1', false],
  ['O=x\\, CN=db1', 'CN=db1', false],
  ['O=x\\0ACN=db1', 'CN=db1', false],
])('the subject %j matches %j: %s', (subject, wanted, isMatch) => {
  const subjects = [parseSubject(wanted, ',') ?? expect.unreachable()];
  const member = [{ identity: { kind: 'member', id: 1 } as const, subjects, fingerprints: [] }];
  const certificate = { subject } as X509Certificate;
  const identities = findIdentities(certificate, { member, client: undefined }, 'ca-signed');
  expect(identities.length > 0).toBe(isMatch);
});
