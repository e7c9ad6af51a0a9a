/** Checks a client's user name and password, and decides where the client may send them. */
import { InvalidOptionError } from '@rsl/core';
import type { ClientConnector } from '@rsl/core/protocol';
import {
  type Credentials,
  isValidPassword,
  isValidUsername,
  passwordFormatText,
  usernameFormatText,
} from '../../protocol/credentials.ts';

export interface CredentialOptions {
  readonly auth?: Credentials | undefined;
  readonly allowPlaintext?: boolean | undefined;
  readonly connector: ClientConnector;
}

/** False if dialing `address` would expose the client's password to the network. */
export function isSafeToDial(address: string, options: CredentialOptions): boolean {
  const { allowPlaintext, auth, connector } = options;
  if (auth === undefined || allowPlaintext === true) return true;
  return connector.isConfidential?.(address) === true;
}

/**
 * Throws InvalidOptionError if `auth` is invalid or would expose the password to the network. Error
 * messages never quote `auth`, in case the caller put the password in the wrong field.
 */
export function checkCredentials(addresses: readonly string[], options: CredentialOptions): void {
  const { allowPlaintext = false, auth } = options;
  if (typeof allowPlaintext !== 'boolean')
    throw new InvalidOptionError('allowPlaintext', 'expected true or false');
  if (auth === undefined) return;
  const isObject = typeof auth === 'object' && auth !== null;
  if (!isObject || Object.keys(auth).sort().join() !== 'password,username')
    throw new InvalidOptionError('auth', 'expected { username, password }');
  if (typeof auth.username !== 'string' || !isValidUsername(auth.username))
    throw new InvalidOptionError('auth.username', `expected ${usernameFormatText}`);
  if (typeof auth.password !== 'string' || !isValidPassword(Buffer.from(auth.password)))
    throw new InvalidOptionError('auth.password', `expected a string of ${passwordFormatText}`);
  const exposed = addresses.find((address) => !isSafeToDial(address, options));
  if (exposed !== undefined) throw exposedPasswordError(exposed);
}

export function exposedPasswordError(address: string): InvalidOptionError {
  return new InvalidOptionError(
    'auth',
    `the password would travel unencrypted to ${address}, which is not a loopback address. ` +
      'Use TLS, or pass allowPlaintext: true if the network is trusted',
  );
}
