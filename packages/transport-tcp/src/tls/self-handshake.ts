/**
 * Finds out whether others would refuse our certificate, by a TLS handshake with ourselves in
 * memory. OpenSSL then applies all its rules, such as those on key usage, key sizes and names.
 */
import { Duplex } from 'node:stream';
import { connect, TLSSocket } from 'node:tls';
import { InvalidOptionError } from '@rsl/core';
import { checkChain, readChain } from './certificate-check.ts';
import { type CertificateUse, createSecureContextFor, type TlsSettings } from './settings.ts';

/**
 * Rejects with RSL_INVALID_OPTION if an end with the same settings would refuse our certificate.
 * An unknown issuer passes, because the clients of a server may trust other CAs than it does.
 */
export async function checkBySelfHandshake(
  settings: TlsSettings,
  use: CertificateUse,
): Promise<void> {
  // Deno and Bun have TLS stacks of their own, in which a failure in memory would prove nothing.
  if (use === 'client' || 'deno' in process.versions || 'bun' in process.versions) return;
  const problem = await findProblem(settings, use);
  if (problem === undefined) return;
  const refusal = use === 'member' ? 'peers would refuse this member' : 'clients would refuse it';
  const usages = use === 'member' ? 'serverAuth and clientAuth' : 'serverAuth';
  const advice = `use a certificate that is valid for ${usages}, such as one from \`rsl certs\``;
  throw new InvalidOptionError('tls.cert', `${refusal}, because ${problem}; ${advice}`);
}

async function findProblem(
  settings: TlsSettings,
  use: CertificateUse,
): Promise<string | undefined> {
  const options = { secureContext: createSecureContextFor(settings), rejectUnauthorized: false };
  const [left, right] = createStreamPair();
  const acceptor = new TLSSocket(left, { ...options, isServer: true, requestCert: true });
  const dialer = connect({ ...options, socket: right, checkServerIdentity: () => undefined });
  try {
    await Promise.all([secured(acceptor, 'secure'), secured(dialer, 'secureConnect')]);
    if (use === 'member' && dialer.getProtocol() !== 'TLSv1.3') return 'it cannot use TLS 1.3';
    // Each end has checked the certificate for the role of the other.
    for (const end of use === 'member' ? [dialer, acceptor] : [dialer]) {
      const chain = readChain(end);
      if (chain === undefined) return 'OpenSSL does not present its certificate';
      const result = checkChain(chain, settings, Date.now());
      if ('reason' in result && result.reason !== 'certificate-untrusted') return result.detail;
    }
    return undefined;
  } catch (error) {
    const { code, message } = error as NodeJS.ErrnoException;
    return `a TLS handshake with its certificate fails (${code ?? message})`;
  } finally {
    dialer.destroy();
    acceptor.destroy();
  }
}

const secured = (socket: TLSSocket, event: string): Promise<void> =>
  new Promise((resolve, reject) => {
    // Without a `tls.Server`, Node reports some failures only through `_tlsError`.
    socket.once(event, resolve).on('error', reject).on('_tlsError', reject);
  });

/** Returns two streams, each of which reads what is written to the other. */
function createStreamPair(): readonly [Duplex, Duplex] {
  const createEnd = (other: () => Duplex): Duplex =>
    new Duplex({
      read() {},
      write(bytes: Buffer, _, done) {
        queueMicrotask(() => {
          other().push(bytes);
          done();
        });
      },
    });
  const left: Duplex = createEnd(() => right);
  const right: Duplex = createEnd(() => left);
  return [left, right];
}
