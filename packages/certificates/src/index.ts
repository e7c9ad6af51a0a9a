/** Creates a certificate authority (CA), and certificates for members and clients. */
// @peculiar/x509 needs this polyfill to be loaded first.
import 'reflect-metadata';
import { createPrivateKey, KeyObject, webcrypto, X509Certificate } from 'node:crypto';
import { isIP } from 'node:net';
import * as x509 from '@peculiar/x509';

/** A private key and its certificate, both in PEM format. */
export interface KeyAndCertificate {
  readonly key: string;
  readonly cert: string;
}

/** The `tls` option of a member or client. `ca` is the certificate of the issuer. */
export interface Credentials extends KeyAndCertificate {
  readonly ca: string;
}

/** The period in which a certificate is valid. */
export interface Validity {
  /** Defaults to an hour ago, so that a machine with a slow clock accepts the certificate. */
  readonly notBefore?: Date;
  /** Defaults to ten years from now for a CA, and to one year for other certificates. */
  readonly notAfter?: Date;
}

export interface CertificateRequest extends Validity {
  readonly commonName: string;
  /** The identities of the holder, such as `rsl:member/default/1`. */
  readonly uris?: readonly string[];
  /** The host names and IP addresses under which the holder accepts connections. */
  readonly hosts?: readonly string[];
  /** Whether the holder may accept connections. */
  readonly isServer: boolean;
  /** Whether the holder may open connections. Defaults to true. */
  readonly isClient?: boolean;
}

export interface MemberRequest extends Validity {
  /** The group's name. Undefined means every group, for a transport that several groups share. */
  readonly group: string | undefined;
  readonly id: number;
  /** Defaults to `localhost`, `127.0.0.1` and `::1`. */
  readonly hosts?: readonly string[];
}

export interface ClientRequest extends Validity {
  /** The group's name. Undefined makes the certificate valid in every group. */
  readonly group: string | undefined;
  readonly name: string;
  readonly role: 'read-only' | 'read-write' | 'admin';
}

const algorithm = { name: 'ECDSA', namedCurve: 'P-256', hash: 'SHA-256' } as const;
const hourMs = 3_600_000;
const yearMs = 365 * 24 * hourMs;
const loopbackHosts = ['localhost', '127.0.0.1', '::1'];
/** Marks an extension that a verifier must not ignore. */
const critical = true;

/** Creates a CA that can sign certificates for members and clients, but not for other CAs. */
export async function createAuthority(
  commonName = 'RSL CA',
  validity: Validity = {},
): Promise<KeyAndCertificate> {
  const keys = await generateKeys();
  const usages = x509.KeyUsageFlags.keyCertSign | x509.KeyUsageFlags.cRLSign;
  const certificate = await x509.X509CertificateGenerator.createSelfSigned({
    name: [{ CN: [commonName] }],
    ...withDefaults(validity, 10 * yearMs),
    signingAlgorithm: algorithm,
    keys,
    extensions: [
      new x509.BasicConstraintsExtension(/* ca */ true, /* pathLength */ 0, critical),
      new x509.KeyUsagesExtension(usages, critical),
      await x509.SubjectKeyIdentifierExtension.create(keys.publicKey),
    ],
  });
  return toPem(keys.privateKey, certificate);
}

/** Issues a certificate with the identity `rsl:member/GROUP/ID`. */
export function issueMemberCertificate(
  authority: KeyAndCertificate,
  { group, id, hosts = loopbackHosts, ...validity }: MemberRequest,
): Promise<Credentials> {
  const uris = [`rsl:member/${encodeGroup(group)}/${id}`];
  const commonName = `member ${id}`;
  return issueCertificate(authority, { ...validity, commonName, uris, hosts, isServer: true });
}

/** Issues a certificate with the identity `rsl:client/GROUP/ROLE/NAME`. */
export function issueClientCertificate(
  authority: KeyAndCertificate,
  { group, name, role, ...validity }: ClientRequest,
): Promise<Credentials> {
  const uris = [`rsl:client/${encodeGroup(group)}/${role}/${encodeURIComponent(name)}`];
  return issueCertificate(authority, { ...validity, commonName: name, uris, isServer: false });
}

/** Issues a certificate for a new key. Rejects if `authority` is not a CA with a P-256 key. */
export async function issueCertificate(
  authority: KeyAndCertificate,
  request: CertificateRequest,
): Promise<Credentials> {
  const signingKey = await importSigningKey(authority);
  const issuer = new x509.X509Certificate(authority.cert);
  const keys = await generateKeys();
  const { clientAuth, serverAuth } = x509.ExtendedKeyUsage;
  const names: x509.JsonGeneralName[] = [
    ...(request.uris ?? []).map((value) => ({ type: 'url', value }) as const),
    ...(request.hosts ?? []).map((value) => ({ type: isIP(value) ? 'ip' : 'dns', value }) as const),
  ];
  const certificate = await x509.X509CertificateGenerator.create({
    subject: [{ CN: [request.commonName] }],
    issuer: issuer.subjectName,
    ...withDefaults(request, yearMs),
    signingAlgorithm: algorithm,
    publicKey: keys.publicKey,
    signingKey,
    extensions: [
      new x509.BasicConstraintsExtension(/* ca */ false, /* pathLength */ undefined, critical),
      new x509.KeyUsagesExtension(x509.KeyUsageFlags.digitalSignature, critical),
      new x509.ExtendedKeyUsageExtension(
        [
          request.isServer ? [serverAuth] : [],
          request.isClient === false ? [] : [clientAuth],
        ].flat(),
      ),
      // The key identifiers distinguish two CAs of the same name during a rotation.
      await x509.SubjectKeyIdentifierExtension.create(keys.publicKey),
      await x509.AuthorityKeyIdentifierExtension.create(issuer.publicKey),
      ...(names.length === 0 ? [] : [new x509.SubjectAlternativeNameExtension(names)]),
    ],
  });
  return { ...toPem(keys.privateKey, certificate), ca: authority.cert };
}

/** Encodes a group name for a URI. `*` means every group, so a literal `*` is escaped. */
const encodeGroup = (group: string | undefined): string =>
  group === undefined ? '*' : encodeURIComponent(group).replaceAll('*', '%2A');

const generateKeys = (): Promise<webcrypto.CryptoKeyPair> =>
  webcrypto.subtle.generateKey(algorithm, /* extractable */ true, ['sign', 'verify']);

function importSigningKey({ cert, key }: KeyAndCertificate): Promise<webcrypto.CryptoKey> {
  const certificate = new X509Certificate(cert);
  const privateKey = createPrivateKey(key);
  const name = `'${certificate.subject}'`;
  if (!certificate.ca) throw new Error(`${name} is not a CA; pass the certificate of the CA`);
  if (!certificate.checkPrivateKey(privateKey))
    throw new Error(`the key does not belong to the CA ${name}; pass the key of that CA`);
  if (privateKey.asymmetricKeyDetails?.namedCurve !== 'prime256v1')
    throw new Error(`the CA ${name} has no P-256 key; sign with the tool that created the CA`);
  const der = privateKey.export({ type: 'pkcs8', format: 'der' });
  return webcrypto.subtle.importKey('pkcs8', der, algorithm, /* extractable */ false, ['sign']);
}

function withDefaults({ notBefore, notAfter }: Validity, durationMs: number): Required<Validity> {
  return {
    notBefore: notBefore ?? new Date(Date.now() - hourMs),
    notAfter: notAfter ?? new Date(Date.now() + durationMs),
  };
}

function toPem(key: webcrypto.CryptoKey, certificate: x509.X509Certificate): KeyAndCertificate {
  return {
    key: KeyObject.from(key).export({ type: 'pkcs8', format: 'pem' }).toString(),
    cert: `${certificate.toString('pem')}\n`,
  };
}
