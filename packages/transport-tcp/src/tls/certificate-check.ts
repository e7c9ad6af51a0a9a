/**
 * Decides whether a certificate chain is trusted. OpenSSL verifies a chain only during a handshake.
 * While a connection is open, the trusted CAs can change and certificates can expire, so this
 * module checks the issuers and expiry dates itself.
 */
import { X509Certificate } from 'node:crypto';
import type { DetailedPeerCertificate, TLSSocket } from 'node:tls';
import type { TlsIdentity } from './api.ts';
import { findIdentities, type IdentityRules } from './identity.ts';
import type { TlsProblem } from './refusals.ts';

export interface PresentedChain {
  readonly certificate: X509Certificate;
  readonly intermediates: readonly X509Certificate[];
  /** The code with which OpenSSL rejected the chain, such as `INVALID_PURPOSE`. */
  readonly opensslError: string | undefined;
  readonly opensslMessage?: string | undefined;
}

export interface Trust {
  readonly authorities: readonly X509Certificate[];
  readonly rules: IdentityRules;
}

export interface Verified {
  readonly identities: readonly TlsIdentity[];
  /** The wall time at which the certificate, or a CA that it depends on, expires. */
  readonly expiresAtMs: number;
}

export const expiryOf = ({ validTo }: X509Certificate): number => Date.parse(validTo);

export const subjectNameOf = ({ subject }: X509Certificate): string =>
  JSON.stringify((subject ?? '').replaceAll('\n', ', ').slice(0, 200));

/** Returns a phrase such as `expired at …` if the certificate is not valid at `nowMs`. */
export function describeInvalidity(
  certificate: X509Certificate,
  nowMs: number,
): string | undefined {
  const { validFrom, validTo } = certificate;
  // An unparsable date is NaN. Both checks are written so that they reject NaN.
  if (!(nowMs < expiryOf(certificate))) return `expired at ${validTo}`;
  return nowMs >= Date.parse(validFrom) ? undefined : `is not valid before ${validFrom}`;
}

export function checkChain(
  { certificate, intermediates, opensslError, opensslMessage }: PresentedChain,
  { authorities, rules }: Trust,
  nowMs: number,
): Verified | TlsProblem {
  const name = `its certificate ${subjectNameOf(certificate)}`;
  // On Deno, require X.509 version 3. With an older certificate, Deno completes the handshake even
  // if the other end lacks the private key.
  if ('deno' in process.versions && ![certificate, ...intermediates].every(isVersion3)) {
    const problem = 'or one of its CAs is older than X.509 version 3, which Deno cannot verify';
    return {
      reason: 'certificate-untrusted',
      detail: `${name} ${problem}; reissue it as version 3`,
    };
  }
  const invalidity = describeInvalidity(certificate, nowMs);
  if (invalidity !== undefined)
    return { reason: 'certificate-expired', detail: `${name} ${invalidity}` };
  const expiresAtMs = findChainExpiry(certificate, intermediates, authorities);
  if (opensslError === undefined && nowMs < expiresAtMs)
    return { identities: findIdentities(certificate, rules, 'ca-signed'), expiresAtMs };
  // A certificate that the rules list by fingerprint (a pinned certificate) needs no CA.
  const pinned = findIdentities(certificate, rules, 'fingerprint-only');
  if (pinned.length > 0) return { identities: pinned, expiresAtMs: expiryOf(certificate) };
  if (Number.isFinite(expiresAtMs) && expiresAtMs <= nowMs) {
    const detail = `a CA of ${name} expired at ${new Date(expiresAtMs).toISOString()}`;
    return { reason: 'certificate-expired', detail };
  }
  if (Number.isFinite(expiresAtMs)) {
    const cause = `${opensslMessage ?? 'invalid'}, ${opensslError}`;
    const detail = `${name} has a trusted CA, but OpenSSL rejects it (${cause})`;
    return { reason: 'certificate-unusable', detail };
  }
  const code = opensslError === undefined ? '' : `${opensslError}, `;
  const evidence = `(${code}SHA-256 fingerprint ${certificate.fingerprint256})`;
  const detail = `${name} is neither signed by a trusted CA nor pinned ${evidence}`;
  return { reason: 'certificate-untrusted', detail };
}

/**
 * Returns true for an X.509 version 3 certificate. In DER, the version is the first field inside
 * two nested sequences, and version 3 is encoded as the integer 2.
 */
function isVersion3({ raw }: X509Certificate): boolean {
  // A header is a tag byte and a length byte. A length byte of 0x80 + n adds n more bytes.
  const skipHeader = (at: number): number => at + 2 + Math.max(0, raw.readUInt8(at + 1) - 0x80);
  const versionAt = skipHeader(skipHeader(0));
  const version3Field = 'a003020102'; // Field header a003, integer header 0201, value 02.
  return raw.toString('hex', versionAt, versionAt + 5) === version3Field;
}

const isIssuedBy = (certificate: X509Certificate, issuer: X509Certificate): boolean =>
  issuer.ca && certificate.checkIssued(issuer) && certificate.verify(issuer.publicKey);

/**
 * Returns the expiry time of the longest-lived chain from `certificate` to one of `authorities`, or
 * -Infinity if there is no such chain.
 */
function findChainExpiry(
  certificate: X509Certificate,
  intermediates: readonly X509Certificate[],
  authorities: readonly X509Certificate[],
): number {
  const anchors = authorities.filter(
    (authority) => authority.raw.equals(certificate.raw) || isIssuedBy(certificate, authority),
  );
  // Follow only the first matching issuer, and use each intermediate at most once. This limits the
  // work that a malicious chain can cause.
  const issuer = intermediates.find((candidate) => isIssuedBy(certificate, candidate));
  const remaining = intermediates.filter((candidate) => candidate !== issuer);
  const viaIssuerMs = issuer ? findChainExpiry(issuer, remaining, authorities) : -Infinity;
  return Math.min(expiryOf(certificate), Math.max(viaIssuerMs, ...anchors.map(expiryOf)));
}

/**
 * Exposes OpenSSL's verification result. The public `authorized` property cannot be used, because
 * Node sets it only on sockets created by `tls.connect` or a `tls.Server`.
 */
interface SocketWithHandle {
  readonly ssl?: { verifyError?(): NodeJS.ErrnoException | string | null };
}

const intermediatesMax = 6;

/** Returns what the other end has presented, after the handshake. */
export function readChain(socket: TLSSocket): PresentedChain | undefined {
  const certificates: X509Certificate[] = [];
  let entry: Partial<DetailedPeerCertificate> | null | undefined = socket.getPeerCertificate(
    /* detailed */ true,
  );
  while (entry?.raw !== undefined && certificates.length <= intermediatesMax) {
    certificates.push(new X509Certificate(entry.raw));
    entry = entry.issuerCertificate === entry ? undefined : entry.issuerCertificate;
  }
  const [certificate, ...intermediates] = certificates;
  if (certificate === undefined) return undefined;
  const error = (socket as SocketWithHandle).ssl?.verifyError?.();
  // Deno returns the error code as a string, which is empty if the chain is valid.
  if (typeof error === 'string')
    return { certificate, intermediates, opensslError: error || undefined };
  // Only null means success. Treat a missing `verifyError` as a failed verification.
  const opensslError = error === null ? undefined : (error?.code ?? 'UNVERIFIED');
  return { certificate, intermediates, opensslError, opensslMessage: error?.message };
}
