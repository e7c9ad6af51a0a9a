/** Gives the same TLS and password options to every subcommand that connects to a server. */
import { InvalidOptionError } from '@rsl/core';
import { formatAddress, type HostPort, isLoopback, type TlsMode } from '@rsl/transport-tcp';
import type { Command } from 'commander';
import { readTlsFiles, type TlsFiles, usesTls } from '../security/tls-files.ts';
import type { Credentials } from '../server-commands/command-types.ts';
import type { ServerAddress } from './admin-client.ts';
import { ServerOption } from './option-parsers.ts';
import { readPasswordFile } from './read-secret.ts';

export interface PasswordFlags {
  readonly user?: string;
  readonly passwordFile?: string;
}

export interface CredentialFlags extends PasswordFlags, TlsFiles {
  readonly allowPlaintext?: boolean;
}

type ClientFlag = { readonly client: HostPort | readonly HostPort[] };

/**
 * Adds the TLS and password options to `command` and its subcommands, if they connect to a server
 * (that is, if they have a `ServerOption`). The command's action then finds the TLS settings and
 * the password in its `client` option, next to the host and port.
 */
export function addCredentialOptions(command: Command): void {
  for (const subcommand of command.commands) addCredentialOptions(subcommand);
  if (!command.options.some((option) => option instanceof ServerOption)) return;
  command
    .option('--tls-ca <path>', 'connect with TLS, and trust the CAs in this file')
    .option('--tls-cert <path>', 'certificate of this client')
    .option('--tls-key <path>', 'private key of --tls-cert')
    .option('--tls-identities <path>', "JSON file that identifies the members' certificates");
  addPasswordOptions(command)
    .option('--allow-plaintext', 'allow sending a password to another machine without TLS')
    .hook('preAction', () => {
      const { client, ...flags } = command.opts<CredentialFlags & ClientFlag>();
      const toServerAddress = (address: HostPort): ServerAddress => withCredentials(address, flags);
      command.setOptionValue(
        'client',
        'host' in client ? toServerAddress(client) : client.map(toServerAddress),
      );
    });
}

export const addPasswordOptions = (command: Command): Command =>
  command
    .option('--user <name>', 'user name (default: "default")')
    .option('--password-file <path>', 'file with the password (default: $RSL_PASSWORD)');

/**
 * Replaces a wildcard host, such as 0.0.0.0, with the loopback address, so that a local server's
 * listen address can be dialed.
 */
export function toDialAddress({ host, port }: HostPort): HostPort {
  if (host === '0.0.0.0') return { host: '127.0.0.1', port };
  return { host: host === '::' ? '::1' : host, port };
}

/**
 * Returns the address at which a replica that has these settings asks a server for its status. The
 * replica's certificate suffices for that. The password is then left out, because the address may
 * come from an outdated list, and lead to a removed member.
 */
export function withReplicaCredentials(
  address: HostPort,
  settings: CredentialFlags & { readonly tlsMode?: TlsMode | undefined },
): ServerAddress {
  // `dial-plaintext` is the first step of moving a group to TLS, in which some members may still
  // accept only plaintext.
  const dialsTls = settings.tlsMode !== 'dial-plaintext';
  const { credentials, ...server } = withCredentials(address, settings, { dialsTls });
  return credentials && server.tls?.cert === undefined ? { ...server, credentials } : server;
}

/**
 * Returns the address to dial, with the TLS settings and password that `flags` specify. Ignores the
 * TLS flags if `dialsTls` is false, as with `--tls-mode dial-plaintext`. Throws RSL_INVALID_OPTION
 * if the flags are invalid or would expose the password.
 */
function withCredentials(
  givenAddress: HostPort,
  flags: CredentialFlags,
  { dialsTls = true } = {},
): ServerAddress {
  const address = toDialAddress(givenAddress);
  const tls = dialsTls && usesTls(flags) ? readTlsFiles(flags) : undefined;
  const credentials = readCredentials(flags);
  if (credentials && !tls && !flags.allowPlaintext && !isLoopback(address.host)) {
    const exposure = `the password would reach ${formatAddress(address)} unencrypted`;
    const advice = 'on a fully trusted network, pass --allow-plaintext instead';
    if (dialsTls) throw new InvalidOptionError('--tls-ca', `required, or ${exposure}; ${advice}`);
    throw new InvalidOptionError('--tls-mode', `must dial TLS, or ${exposure}; ${advice}`);
  }
  return { ...address, ...(tls && { tls }), ...(credentials && { credentials }) };
}

function readCredentials({ passwordFile, user }: PasswordFlags): Credentials | undefined {
  const { RSL_PASSWORD: envPassword = '' } = process.env;
  const password = passwordFile === undefined ? envPassword : readPasswordFile(passwordFile);
  if (password !== '') return { username: user ?? 'default', password };
  if (user === undefined && passwordFile === undefined) return undefined;
  const reason = 'the password is missing; put it in this file, or set RSL_PASSWORD';
  throw new InvalidOptionError('--password-file', reason);
}
