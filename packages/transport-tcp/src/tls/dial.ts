/** Opens a TLS connection, and checks that a member answered. */
import { isIP, type OnReadOpts, type Socket } from 'node:net';
import { connect } from 'node:tls';
import { DialError, type HostPort, lingerMs, withHostLookup } from '@rsl/peering';
import type { TlsContext } from './context.ts';
import { encodeRefusalNotice, type TlsProblem } from './refusals.ts';
import type { TlsSession } from './session.ts';

export interface TlsDial {
  readonly target: HostPort;
  /** The address to show in errors and logs. */
  readonly remote: string;
  /** The group that the other end must be a member of. Undefined allows any group. */
  readonly group: string | undefined;
  /** Node's socket option for reading into a reusable buffer. */
  readonly onread?: OnReadOpts;
  /** Whether to send the other end the reason if we refuse its certificate. */
  readonly sendsRefusalReason: boolean;
  onSecured(session: TlsSession): void;
  /**
   * Called if we refuse the other end's certificate. The socket then closes by itself. Other
   * failures are emitted as `error` events on the socket.
   */
  onRefused(error: DialError): void;
}

export function dialMember(tls: TlsContext, dial: TlsDial): Socket {
  const { group, onread, remote, target } = dial;
  const { settings, socketOptions } = tls;
  const socket = withHostLookup((lookup) =>
    connect({
      ...target,
      lookup,
      ...socketOptions,
      ...(onread && { onread }),
      ...(isIP(target.host) === 0 && { servername: target.host }),
      // Skip the host name check. A certificate identifies a member, not a host.
      checkServerIdentity: () => undefined,
    }),
  );
  const refuse = (problem: TlsProblem): void => {
    tls.report('refused', remote, problem);
    socket.end(dial.sendsRefusalReason ? encodeRefusalNotice(problem.reason) : '');
    socket.resume(); // Discard incoming data until the socket closes.
    setTimeout(() => socket.destroy(), lingerMs).unref();
    // A failure of the user's `authorize` hook may be temporary. Report it as a closed connection
    // instead of a TLS error, so that a client retries.
    const reason = problem.reason === 'authorize-failed' ? 'closed' : 'tls';
    dial.onRefused(new DialError(reason, `TLS verification failed: ${problem.detail}`));
  };
  const onVerified = (session: TlsSession): void => {
    if (socket.destroyed) return;
    const problem = session.checkMember(group);
    if (problem === undefined) dial.onSecured(session);
    else refuse(problem);
  };
  socket.once('secureConnect', () => {
    tls.verify(socket, remote, settings).then(onVerified, (error: Error) => socket.destroy(error));
  });
  return socket;
}

const plaintextReplyCodes = /^ERR_SSL_(WRONG_VERSION_NUMBER|PACKET_LENGTH_TOO_LONG)$/;
/**
 * The codes with which a certificate is rejected, such as `CERT_SIGNATURE_FAILURE`. If the other
 * end's signature of the handshake is invalid, Deno reports one of these instead of an `ERR_SSL_`
 * code. Which one depends on what else is wrong with the certificate.
 */
const certificateCodes =
  /CERT|^INVALID_(CA|PURPOSE)$|LEAF_SIGNATURE|PATH_LENGTH_EXCEEDED|UNHANDLED_CRITICAL_EXTENSION/;

/** Replaces an OpenSSL error with a readable error. Returns other errors unchanged. */
export function explainTlsError(error: NodeJS.ErrnoException): Error {
  const { code = '' } = error;
  if (!code.startsWith('ERR_SSL_') && !certificateCodes.test(code)) return error;
  const description = plaintextReplyCodes.test(code)
    ? 'the other end answered the TLS handshake in plaintext; set the tls option on both ends'
    : `TLS failed (${code})`;
  return new DialError('tls', description, { cause: error });
}
