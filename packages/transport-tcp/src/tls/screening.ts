/** Checks an inbound connection against the port's TLS settings, once its protocol is known. */
import { createClientRefusal } from '../client-handshake.ts';
import type { Inbound, Protocol, Refusal } from '../protocol-detector.ts';
import { createPeerRefusal } from '../refuse-peer.ts';
import type { TlsContext } from './context.ts';
import { tlsFirstByte } from './handshakes.ts';
import { decodeRefusalNotice, describeTlsRefusal } from './refusals.ts';

/** Returns the buffered bytes of a paused stream without consuming them. */
function peek({ stream }: Inbound): Buffer {
  const bytes = (stream.read() as Buffer | null) ?? Buffer.alloc(0);
  stream.unshift(bytes);
  return bytes;
}

const tlsMajorVersion = 3;

const line = (text: string): Uint8Array => Buffer.from(`${text}\r\n`);

/**
 * Refuses a TLS handshake on a port without TLS. The refusal is a line of text, from which the
 * other end's OpenSSL can detect that the port uses plaintext.
 */
export function screenPlaintextPort(protocol: Protocol, inbound: Inbound): Refusal | undefined {
  if (protocol !== 'unknown') return undefined;
  // A TLS record starts with its type and major version. If only one byte has arrived,
  // decide by the type alone.
  const [type, majorVersion = tlsMajorVersion] = peek(inbound);
  if (type !== tlsFirstByte || majorVersion !== tlsMajorVersion) return undefined;
  const detail = 'it uses TLS, but this port does not; set the tls option here too';
  return { reason: 'tls-not-enabled', detail, reply: line('this RSL port does not use TLS') };
}

/**
 * Checks a connection to a port with TLS, and returns a refusal if it is not allowed. `clientGroup`
 * is the group whose clients the port serves, or '' if it serves none or many.
 */
export function screenTlsPort(
  tls: TlsContext,
  protocol: Protocol,
  inbound: Inbound,
  clientGroup: string,
): Refusal | undefined {
  const session = inbound.stream.security;
  if (session === undefined) throw new Error('a connection bypassed the TLS handshake');
  if (protocol === 'unknown') {
    // If the other end refused our certificate, it sends a notice with the reason.
    const notice = session.isEncrypted ? decodeRefusalNotice(peek(inbound)) : undefined;
    if (notice !== undefined) {
      const detail = describeTlsRefusal(notice);
      tls.report('refused by', inbound.remote, { reason: notice, detail });
      return { reason: 'refused-our-certificate', isAlreadyLogged: true, reply: new Uint8Array(0) };
    }
    const reason = session.checkConnection()?.reason;
    const text = reason === undefined ? 'not an RSL handshake' : describeTlsRefusal(reason);
    return { reason: reason ?? 'not-rsl', reply: line(`refused by an RSL port: ${text}`) };
  }
  session.isClient = protocol === 'client';
  const checkClient = () =>
    clientGroup === ''
      ? session.checkClientIgnoringGroup()
      : session.checkClientOrMember(clientGroup);
  const problem = session.isClient ? checkClient() : session.checkMember();
  if (problem === undefined) return undefined;
  tls.report('refused', inbound.remote, problem);
  return {
    ...(session.isClient ? createClientRefusal : createPeerRefusal)(problem.reason),
    isAlreadyLogged: true,
  };
}
