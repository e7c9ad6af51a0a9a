import { X509Certificate } from 'node:crypto';
import { expect, test } from 'vitest';
import { createAuthority, issueClientCertificate, issueMemberCertificate } from './index.ts';

const authority = await createAuthority();
const serverAuth = '1.3.6.1.5.5.7.3.1';

test('a member certificate names its group, ID and hosts, and is signed by the CA', async () => {
  const request = { group: 'a/b*', id: 7, hosts: ['db7', '10.0.0.7'] };
  const certificate = new X509Certificate((await issueMemberCertificate(authority, request)).cert);
  expect(certificate.subjectAltName).toBe(
    'URI:rsl:member/a%2Fb%2A/7, DNS:db7, IP Address:10.0.0.7',
  );
  expect(certificate.verify(new X509Certificate(authority.cert).publicKey)).toBe(true);
  expect(certificate.keyUsage).toContain(serverAuth);
  expect(certificate.ca).toBe(false);
});

test('a client certificate names its role and cannot be used by a server', async () => {
  const request = { group: undefined, name: 'web shop', role: 'read-only' } as const;
  const certificate = new X509Certificate((await issueClientCertificate(authority, request)).cert);
  expect(certificate.subjectAltName).toBe('URI:rsl:client/*/read-only/web%20shop');
  expect(certificate.keyUsage).not.toContain(serverAuth);
});

test('refuses to sign with a certificate that is not a CA, or with the wrong key', async () => {
  const request = { group: 'g', id: 1 };
  const member = await issueMemberCertificate(authority, request);
  await expect(issueMemberCertificate(member, request)).rejects.toThrow('is not a CA');
  const mismatched = { ...authority, key: member.key };
  await expect(issueMemberCertificate(mismatched, request)).rejects.toThrow('does not belong');
});
