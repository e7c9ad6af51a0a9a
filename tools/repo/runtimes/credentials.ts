/** Good and bad TLS credentials for a member and a client. All of them trust the same CA. */
import { createPrivateKey, X509Certificate } from 'node:crypto';
import {
  type Credentials,
  createAuthority,
  issueClientCertificate,
  issueMemberCertificate,
} from '@rsl/certificates';

export interface CredentialSet {
  readonly good: Credentials;
  /** One from another CA, and one with the wrong key. */
  readonly bad: readonly Credentials[];
  /** A certificate of an X.509 version before 3, with the wrong key. */
  readonly stolenLegacy: Credentials;
  /** The fingerprints of `good` and `stolenLegacy`, for pinning. */
  readonly fingerprints: readonly string[];
}

export async function createCredentials(): Promise<Record<'client' | 'member', CredentialSet>> {
  const [trusted, foreign] = [await createAuthority(), await createAuthority()];
  const member = { group: 'default', id: 1 };
  const client = { group: 'default', name: 'test', role: 'admin' } as const;
  return {
    member: createSet(
      await issueMemberCertificate(trusted, member),
      await issueMemberCertificate(foreign, member),
    ),
    client: createSet(
      await issueClientCertificate(trusted, client),
      await issueClientCertificate(foreign, client),
    ),
  };
}

function createSet(good: Credentials, foreign: Credentials): CredentialSet {
  const certificate = new X509Certificate(good.cert);
  // Lowering the version breaks the CA's signature, which a pinned certificate does not need.
  const der = Buffer.from(certificate.raw);
  der.write('a003020101', der.indexOf('a003020102', 0, 'hex'), 'hex');
  const legacy = new X509Certificate(der);
  const stolen = withWrongKey(good);
  return {
    good,
    // A member does not start unless it trusts its own certificate.
    bad: [{ ...foreign, ca: `${good.ca}\n${foreign.ca}` }, stolen],
    stolenLegacy: { ...stolen, cert: legacy.toString() },
    fingerprints: [certificate.fingerprint256, legacy.fingerprint256],
  };
}

/**
 * Imitates an attacker who has a valid certificate but not its key. Only the secret part of the key
 * changes, because OpenSSL refuses to load a key whose public part differs from the certificate.
 */
function withWrongKey(credentials: Credentials): Credentials {
  const original = createPrivateKey(credentials.key);
  const der = original.export({ type: 'sec1', format: 'der' });
  const secretAt = der.indexOf(
    Buffer.from(original.export({ format: 'jwk' }).d ?? '', 'base64url'),
  );
  der.fill(1, secretAt, secretAt + 32);
  const wrong = createPrivateKey({ key: der, type: 'sec1', format: 'der' });
  return { ...credentials, key: wrong.export({ type: 'pkcs8', format: 'pem' }).toString() };
}
