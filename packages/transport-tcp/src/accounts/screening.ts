/** Keeps the other accounts of this machine from a port that has neither TLS nor a login. */
import type { Socket } from 'node:net';
import { createClientRefusal } from '../client-handshake.ts';
import type { Check, Inbound, Protocol } from '../protocol-detector.ts';
import { createPeerRefusal } from '../refuse-peer.ts';
import type { Security } from '../security-options.ts';
import { isFromOtherAccount } from './other-account.ts';

/** Whether a port serves clients at the moment, and whether they must log in. */
export type ClientAccess = 'not-serving' | 'with-login' | 'without-login';

const detail =
  'it comes from another account of this machine, or has closed already; ' +
  'to admit other accounts, use tls or allowPlaintext, or for clients, users';

/** Returns undefined if the connection needs no check. */
export function screenAccount(
  { isPrivate, tls }: Security,
  clients: ClientAccess | undefined,
  protocol: Protocol,
  { stream }: Inbound,
): Check | undefined {
  const isCheckedByTls = stream.security?.isEncrypted === true || tls?.settings.mode === 'tls-only';
  if (isPrivate !== true || isCheckedByTls || protocol === 'unknown') return undefined;
  if (protocol === 'client') {
    if (clients === undefined || clients === 'with-login') return undefined;
    // It is not known yet whether the listener will ask for a login.
    if (clients === 'not-serving') return () => Promise.resolve(createClientRefusal('not-serving'));
  }
  const createRefusal = protocol === 'client' ? createClientRefusal : createPeerRefusal;
  return async () => {
    const isOther = await isFromOtherAccount(stream as Socket);
    return isOther ? { ...createRefusal('other-account'), detail } : undefined;
  };
}
