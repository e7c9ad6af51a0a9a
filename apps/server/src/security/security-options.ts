/** The TLS and authentication options of `start` and `join`, and the rules for combining them. */
import { InvalidOptionError } from '@rsl/core';
import { formatAddress, type HostPort, isLoopback, type TlsMode } from '@rsl/transport-tcp';
import { type Command, Option } from 'commander';
import { type TlsFiles, usesTls } from 'rsl/internal';

export interface SecuritySettings extends TlsFiles {
  /** Defaults to `tls-only`. */
  readonly tlsMode?: TlsMode;
  /** Defaults to `required`. */
  readonly tlsClientCerts?: 'required' | 'optional';
  readonly usersFile?: string;
  /** Allows unencrypted connections from other machines, and from other accounts. */
  readonly allowPlaintext: boolean;
}

export function addSecurityOptions(command: Command): void {
  const modeHelp = 'for moving a running group to TLS in stages (default: tls-only)';
  const clientCertsHelp =
    '"optional" also accepts clients with only a password (default: required)';
  command
    .option('--tls-cert <path>', 'certificate of this member; enables TLS on every port')
    .option('--tls-key <path>', 'private key of --tls-cert')
    .option('--tls-ca <path>', 'certificates of the trusted CAs')
    .option('--tls-identities <path>', 'JSON file of subject names or pinned fingerprints')
    .addOption(
      new Option('--tls-mode <mode>', modeHelp).choices(['dial-plaintext', 'dial-tls', 'tls-only']),
    )
    .addOption(
      new Option('--tls-client-certs <rule>', clientCertsHelp).choices(['required', 'optional']),
    )
    .option('--users-file <path>', 'users, roles and password hashes; see `rsl-server users`')
    .option('--allow-plaintext', 'admit other machines and accounts without TLS', false);
}

export const acceptsPlaintext = (settings: SecuritySettings): boolean =>
  !usesTls(settings) || (settings.tlsMode ?? 'tls-only') !== 'tls-only';

/**
 * Throws RSL_INVALID_OPTION if the settings conflict, or would expose a plaintext port without
 * `--allow-plaintext`. `addresses` maps option names to TCP listen addresses.
 */
export function checkSecuritySettings(
  settings: SecuritySettings,
  addresses: Readonly<Record<string, HostPort | undefined>>,
): void {
  const { tlsCert, tlsClientCerts, tlsMode, usersFile } = settings;
  const hasTlsOption = usesTls(settings) || tlsMode !== undefined || tlsClientCerts !== undefined;
  if (hasTlsOption && tlsCert === undefined) {
    throw new InvalidOptionError('--tls-cert', 'required by the other --tls options');
  }
  if (tlsClientCerts === 'optional' && usersFile === undefined) {
    const reason = '"optional" requires --users-file, to authenticate clients with no certificate';
    throw new InvalidOptionError('--tls-client-certs', reason);
  }
  if (settings.allowPlaintext || !acceptsPlaintext(settings)) return;
  for (const [option, address] of Object.entries(addresses)) {
    if (address === undefined || isLoopback(address.host)) continue;
    const problem = usesTls(settings)
      ? `--tls-mode ${tlsMode} still accepts plaintext. Pass --allow-plaintext with this mode`
      : 'TLS is off. Run `rsl-server certs`, and pass the options that it prints; or, on a fully ' +
        'trusted network, pass --allow-plaintext';
    const reason = `${formatAddress(address)} can be reached from other machines, but ${problem}`;
    throw new InvalidOptionError(option, reason);
  }
}
