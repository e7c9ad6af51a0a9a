/** Validates the `tls` option. Errors never quote option values, which might hold a private key. */
import { constants, createPrivateKey, KeyObject, X509Certificate } from 'node:crypto';
import { createSecureContext, type SecureContext } from 'node:tls';
import { InvalidOptionError } from '@rsl/core';
import { decodeText, checkOptionNames, type OptionNames } from '@rsl/core/protocol';
import type { ClientCertificateMatch, TlsIdentity, TlsMode, TlsOptions, TlsStatus } from './api.ts';
import {
  checkChain,
  describeInvalidity,
  expiryOf,
  subjectNameOf,
  type Trust,
  type Verified,
} from './certificate-check.ts';
import {
  describeIdentities,
  hasMemberIdentity,
  type IdentityRule,
  isMemberId,
  isRole,
  parseSubject,
} from './identity.ts';
import type { TlsProblem } from './refusals.ts';

/** Validated options. They survive structured cloning, and `util.inspect` does not show the key. */
export interface TlsSettings extends Trust {
  readonly key: KeyObject | undefined;
  /** Our certificate and its intermediate CAs. Empty for a client without a certificate. */
  readonly chain: readonly X509Certificate[];
  readonly hasAuthorizeHook: boolean;
  readonly mode: TlsMode;
  readonly requiresClientCertificate: boolean;
}

/** A `member` accepts and dials its peers. A `server` only accepts, and a `client` only dials. */
export type CertificateUse = 'member' | 'server' | 'client';

const optionNames: OptionNames<TlsOptions> = {
  key: true,
  cert: true,
  passphrase: true,
  ca: true,
  members: true,
  clients: true,
  authorize: true,
  mode: true,
  requiresClientCertificate: true,
};

const modes: readonly TlsMode[] = ['dial-plaintext', 'dial-tls', 'tls-only'];

function check(isValid: boolean, option: string, problem: string): asserts isValid {
  if (!isValid) throw new InvalidOptionError(`tls.${option}`, problem);
}

export function checkTlsOptionNames(options: unknown): void {
  if (ArrayBuffer.isView(options) || Array.isArray(options))
    throw new InvalidOptionError('tls', 'expected an object such as { key, cert, ca }');
  checkOptionNames(options, optionNames, 'tls.');
}

/** Validates the options, or throws RSL_INVALID_OPTION. `nowMs` is the wall time. */
export function parseTlsOptions(
  options: TlsOptions,
  usedBy: CertificateUse,
  nowMs: number,
): TlsSettings {
  checkTlsOptionNames(options);
  const { authorize, mode = 'tls-only' } = options;
  const { requiresClientCertificate = true } = options;
  check(modes.includes(mode), 'mode', `expected one of ${modes.join(', ')}`);
  const hasAuthorizeHook = authorize !== undefined;
  check(!hasAuthorizeHook || typeof authorize === 'function', 'authorize', 'expected a function');
  const isBoolean = typeof requiresClientCertificate === 'boolean';
  check(isBoolean, 'requiresClientCertificate', 'expected true or false');
  const settings: TlsSettings = {
    ...parseCredentials(options, usedBy, nowMs),
    ...parseTrust(options, nowMs),
    hasAuthorizeHook,
    mode,
    requiresClientCertificate,
  };
  try {
    createSecureContextFor(settings);
  } catch (error) {
    throw new InvalidOptionError('tls', `OpenSSL rejects it: ${(error as Error).message}`);
  }
  return settings;
}

function parseCredentials(
  { cert, key, passphrase }: TlsOptions,
  usedBy: CertificateUse,
  nowMs: number,
): Pick<TlsSettings, 'chain' | 'key'> {
  if (usedBy === 'client' && key === undefined && cert === undefined)
    return { key: undefined, chain: [] };
  const privateKey = parseKey(key, passphrase);
  const chain = parseCertificates('cert', cert);
  for (const [index, certificate] of chain.entries()) {
    const name = `the certificate ${subjectNameOf(certificate)}`;
    const invalidity = describeInvalidity(certificate, nowMs);
    check(invalidity === undefined, 'cert', `${name} ${invalidity}; renew it, or fix the clock`);
    const isMatch = index > 0 || certificate.checkPrivateKey(privateKey);
    check(isMatch, 'key', `does not belong to ${name}, which is the first in tls.cert`);
  }
  return { key: privateKey, chain };
}

function parseKey(key: TlsOptions['key'], passphrase: string | undefined): KeyObject {
  if (key instanceof KeyObject && key.type === 'private') return key;
  const text = textOf('key', key);
  const isValidType = passphrase === undefined || typeof passphrase === 'string';
  check(isValidType, 'passphrase', 'expected a string');
  try {
    return createPrivateKey({ key: text, passphrase: passphrase ?? '' });
  } catch {
    check(!text.includes('ENCRYPTED'), 'passphrase', 'is missing or does not decrypt tls.key');
    throw new InvalidOptionError('tls.key', notPemMessage('private key'));
  }
}

const notPemMessage = (content: string): string =>
  `contains no valid ${content} in PEM format; pass the contents of the file, not its path`;

function textOf(option: string, pem: unknown): string {
  const problem = pem === undefined ? 'is required' : 'expected a string or Buffer in PEM format';
  check(typeof pem === 'string' || pem instanceof Uint8Array, option, problem);
  return decodeText(`tls.${option}`, pem);
}

function parseCertificates(option: string, pem: unknown): X509Certificate[] {
  // Split at the BEGIN lines only, so that a truncated certificate fails instead of being skipped.
  const [, ...blocks] = textOf(option, pem).split('-----BEGIN CERTIFICATE-----');
  check(blocks.length > 0, option, notPemMessage('certificate'));
  try {
    return blocks.map((block) => new X509Certificate(`-----BEGIN CERTIFICATE-----${block}`));
  } catch {
    throw new InvalidOptionError(`tls.${option}`, 'contains a damaged or incomplete certificate');
  }
}

const listOf = (value: unknown): readonly unknown[] => (value === undefined ? [] : [value].flat());

function parseTrust({ ca, clients, members }: TlsOptions, nowMs: number): Trust {
  const authorities = listOf(ca).flatMap((pem) => parseCertificates('ca', pem));
  const hasValidCa = authorities.some((authority) => nowMs < expiryOf(authority));
  check(authorities.length === 0 || hasValidCa, 'ca', 'every CA has expired');
  const member = parseRules('members', members, (key) => {
    const id = Number(key);
    check(isMemberId(id), 'members', 'expected member IDs from 1 to 65535 as keys');
    return { kind: 'member', id };
  });
  const client = parseRules('clients', clients, (name, { role }) => {
    const problem = 'expected read-only, read-write or admin';
    check(role === undefined || isRole(role), `clients.${name}.role`, problem);
    return { kind: 'client', name, role };
  });
  if (authorities.length === 0) {
    const all = [...(member ?? []), ...(client ?? [])];
    const hasOnlyFingerprints =
      all.length > 0 && all.every(({ subjects }) => subjects.length === 0);
    check(
      hasOnlyFingerprints,
      'ca',
      'is required, unless tls.members and tls.clients list only fingerprints',
    );
  }
  return { authorities, rules: { member, client } };
}

function parseRules(
  option: 'clients' | 'members',
  matches: Readonly<Record<string, ClientCertificateMatch>> | undefined,
  identityOf: (key: string, match: ClientCertificateMatch) => TlsIdentity,
): IdentityRule[] | undefined {
  if (matches === undefined) return undefined;
  const isRecord = typeof matches === 'object' && matches !== null && !(Symbol.iterator in matches);
  check(isRecord, option, 'expected an object whose values are { subject } or { fingerprint }');
  const names = { subject: true, fingerprint: true, ...(option === 'clients' && { role: true }) };
  return Object.entries(matches).map(([key, match]) => {
    const path = `${option}.${key}`;
    checkOptionNames(match, names, `tls.${path}.`);
    const subjects = listOf(match.subject).map((text) => {
      const subject = typeof text === 'string' ? parseSubject(text, ',') : undefined;
      check(subject !== undefined, `${path}.subject`, "expected attributes such as 'CN=db1'");
      return subject;
    });
    const fingerprints = listOf(match.fingerprint).map((text) => {
      const digits = typeof text === 'string' ? text.replaceAll(':', '').toUpperCase() : '';
      check(
        /^[\dA-F]{64}$/.test(digits),
        `${path}.fingerprint`,
        'expected 64 hex digits (SHA-256)',
      );
      // Insert colons between the bytes, as in Node's `fingerprint256`.
      return digits.replaceAll(/..(?!$)/g, '$&:');
    });
    check(subjects.length + fingerprints.length > 0, path, 'needs a subject or a fingerprint');
    return { identity: identityOf(key, match), subjects, fingerprints };
  });
}

/** Checks our certificate as a peer with the same settings would. Skips the `authorize` hook. */
export function checkOwnChain(
  settings: TlsSettings,
  nowMs: number,
): Verified | TlsProblem | undefined {
  const [certificate, ...intermediates] = settings.chain;
  if (certificate === undefined) return undefined;
  return checkChain({ certificate, intermediates, opensslError: undefined }, settings, nowMs);
}

/** Throws RSL_INVALID_OPTION if peers with the `next` settings would stop accepting this member. */
export function checkRotation(previous: TlsSettings, next: TlsSettings, nowMs: number): void {
  // Check the previous certificate as of a time before its expiry. Otherwise, once it has expired,
  // this function would return early and accept any new certificate.
  const before = checkOwnChain(previous, Math.min(nowMs, earliestExpiry(previous.chain) - 1));
  const after = checkOwnChain(next, nowMs);
  // A result has a `reason` if peers would refuse the certificate.
  if (before === undefined || after === undefined || 'reason' in before) return;
  if ('reason' in after) {
    const advice = 'keep trusting the CA or fingerprint of every certificate in use';
    const problem = `peers would refuse this member, because ${after.detail}; ${advice}`;
    throw new InvalidOptionError('tls.cert', problem);
  }
  if (next.hasAuthorizeHook || !hasMemberIdentity(before.identities)) return;
  const isSameMember = before.identities.some(
    (old) => old.kind === 'member' && hasMemberIdentity(after.identities, old.group, old.id),
  );
  const [newName, oldName] = [after, before].map(({ identities }) =>
    describeIdentities(identities),
  );
  check(
    isSameMember,
    'cert',
    `identifies ${newName}, but the certificate in use identifies ${oldName}`,
  );
}

const earliestExpiry = (certificates: readonly X509Certificate[]): number =>
  Math.min(...certificates.map(expiryOf));

export function tlsStatusOf({ authorities, chain, mode }: TlsSettings): TlsStatus {
  const [expiresAt, caExpiresAt] = [chain, authorities].map((certificates) =>
    certificates.length === 0 ? undefined : new Date(earliestExpiry(certificates)),
  );
  return { mode, fingerprint: chain[0]?.fingerprint256, expiresAt, caExpiresAt };
}

/** Only ciphers with forward secrecy and authenticated encryption, the fastest first. */
const ciphers =
  'TLS_AES_128_GCM_SHA256:TLS_AES_256_GCM_SHA384:TLS_CHACHA20_POLY1305_SHA256:' +
  'ECDHE+AESGCM:ECDHE+CHACHA20';

export function createSecureContextFor({ authorities, chain, key }: TlsSettings): SecureContext {
  return createSecureContext({
    ...(key && { key: key.export({ type: 'pkcs8', format: 'pem' }), cert: chain.join('') }),
    // Pass the list even if it is empty, so that the system's root CAs are never trusted.
    ca: authorities.map(String),
    allowPartialTrustChain: true,
    minVersion: 'TLSv1.2',
    ciphers,
    honorCipherOrder: true,
    sessionIdContext: 'rsl',
    // Disable session tickets, because a resumed session presents no certificate. Disable
    // renegotiation, which could present a different certificate.
    secureOptions: constants.SSL_OP_NO_TICKET | constants.SSL_OP_NO_RENEGOTIATION,
  });
}
