/** A member refuses to use a certificate that its peers would refuse. */
import { execFileSync } from 'node:child_process';
import fs from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { issueCertificate } from '@rsl/certificates';
import { encodeHandshake, refusalReasons } from '@rsl/peering';
import { afterEach, expect, onTestFinished, test } from 'vitest';
import { tcpListener } from '../../src/index.ts';
import { createPortContext } from '../context.ts';
import { closeAll, openTestPeer, rawPeerHello } from '../peer-helpers.ts';
import * as helpers from './helpers.ts';

afterEach(closeAll);

const { authority, fingerprintOf, memberTls, otherAuthority } = helpers;
const tls = await memberTls(1);
const request = { commonName: 'db1', uris: ['rsl:member/test/1'] };
const serverOnly = await issueCertificate(authority, {
  ...request,
  isServer: true,
  isClient: false,
});
const clientOnly = await issueCertificate(authority, { ...request, isServer: false });

/** Issues member 1's certificate from a new CA, with extra arguments for `openssl req`. */
function issueWithOpenssl({ ca = '', caKey = 'ed25519', leaf = '' }) {
  const cwd = fs.mkdtempSync(join(tmpdir(), 'rsl-tls-'));
  onTestFinished(() => fs.rmSync(cwd, { recursive: true }));
  const run = (args: string) =>
    execFileSync('openssl', `req -x509 -nodes ${args}`.trim().split(' '), { cwd, stdio: 'pipe' });
  run(`-newkey ${caKey} -subj /CN=ca -keyout ca.key -out ca ${ca}`);
  const names = '-addext subjectAltName=URI:rsl:member/test/1,DNS:db1.example';
  run(`-newkey ed25519 -subj /CN=db1 -keyout key -out cert -CA ca -CAkey ca.key ${names} ${leaf}`);
  const read = (name: string) => fs.readFileSync(join(cwd, name), 'utf8');
  return { key: read('key'), cert: read('cert'), ca: read('ca') };
}

async function expectRefused(changes: typeof tls, cause: RegExp) {
  const error = { code: 'RSL_INVALID_OPTION', message: expect.stringMatching(cause) };
  await expect(openTestPeer(1, { tls: changes })).rejects.toMatchObject(error);
  const peer = await openTestPeer(1, { tls });
  await expect(peer.reloadTls(changes)).rejects.toMatchObject(error);
  expect(peer.tlsStatus()?.fingerprint).toBe(fingerprintOf(tls));
  await peer.reloadTls(await memberTls(1));
}

test.each([
  ['without clientAuth', serverOnly, /INVALID_PURPOSE.*serverAuth and clientAuth/],
  ['without serverAuth', clientOnly, /INVALID_PURPOSE/],
  ['of another CA', { ...(await memberTls(1, {}, otherAuthority)), ca: tls.ca }, /neither signed/],
  ['of another member', await memberTls(2), /identifies member 2/],
  ['of another group', await memberTls(1, { group: 'other' }), /of group "other"/],
])('the start and a reload refuse a certificate %s', (_, changes, cause) =>
  expectRefused(changes, cause),
);

test.each([
  ['a CA only for servers', { ca: '-addext extendedKeyUsage=serverAuth' }, /purpose/],
  ['a name constraint', { ca: '-addext nameConstraints=permitted;DNS:other' }, /subtree/],
  ['a weak key of the CA', { caKey: 'rsa:512' }, /too.(weak|small)/i],
  ['an unknown critical extension', { leaf: '-addext 1.2.3=critical,DER:0500' }, /critical/],
])('the start and a reload refuse a certificate with %s', (_, args, cause) =>
  expectRefused(issueWithOpenssl(args), cause),
);

test('a pinned certificate needs no key usage', async () => {
  const members = { 1: { fingerprint: fingerprintOf(serverOnly) } };
  const peer = await openTestPeer(1, { tls: { ...serverOnly, members } });
  expect(peer.tlsStatus()?.fingerprint).toBe(fingerprintOf(serverOnly));
});

test('a port for clients needs serverAuth, but not clientAuth', async () => {
  const factory = tcpListener('127.0.0.1:0', { tls: serverOnly });
  const listener = await factory.open(createPortContext());
  onTestFinished(() => listener.close());
  await factory.reloadTls(serverOnly);
  await expect(factory.reloadTls(clientOnly)).rejects.toThrow(/clients would refuse.*PURPOSE/);
});

test('concurrent reloads build on each other', async () => {
  const peer = await openTestPeer(1, { tls });
  const renewed = await memberTls(1);
  await Promise.all([peer.reloadTls(renewed), peer.reloadTls({ mode: 'dial-tls' })]);
  expect(peer.tlsStatus()).toMatchObject({ mode: 'dial-tls', fingerprint: fingerprintOf(renewed) });
});

test('a refusal names the key usage, and not the CA, on both sides', async () => {
  const peer = await openTestPeer(2, { tls: await memberTls(2) });
  const raw = new helpers.RawTlsClient(peer.address, serverOnly);
  const reply = await raw.exchange(encodeHandshake(rawPeerHello), 44);
  expect(reply.readUInt16LE(24)).toBe(refusalReasons['certificate-unusable'].code);
  await helpers.untilLogged(peer.logLines, /has a trusted CA, but .*INVALID_PURPOSE/);
});
