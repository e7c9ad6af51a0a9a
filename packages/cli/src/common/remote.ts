/** The options of every subcommand that connects to a running node, and the connection itself. */
import { setTimeout as sleep } from 'node:timers/promises';
import { InvalidOptionError, isRslError, RslError, silentLogger } from '@rsl/core';
import { type AdminConnection, type ConnectAdminOptions, connectAdmin } from '@rsl/node';
import { formatAddress, type HostPort, isLoopback, type TlsMode } from '@rsl/transport-tcp';
import { type Command, InvalidArgumentError, Option } from 'commander';
import { parseGroupName, parseHostPort } from './option-parsers.ts';
import { readPasswordFile } from './read-secret.ts';
import { readTlsFiles, type TlsFiles, toFlagError, usesTls } from './tls-files.ts';

export interface PasswordFlags {
  readonly user?: string;
  readonly passwordFile?: string;
}

export interface CredentialFlags extends PasswordFlags, TlsFiles {
  readonly group: string;
  readonly allowPlaintext?: boolean;
}

/** The parsed options of a `remoteCommand`. */
export interface RemoteFlags extends CredentialFlags {
  readonly address: readonly HostPort[];
  readonly json: boolean;
}

/** The options of a `remoteCommand` that has a `timeoutOption`. */
export type TimedFlags = RemoteFlags & { readonly timeout: number };

const addressesMax = 64;
const pollIntervalMs = 250;
/** A node that is loading a large state may be silent for a long time. */
export const pollOptions = { timeoutMs: 60_000 };

/** Adds a subcommand with the options in `RemoteFlags`. */
export function remoteCommand(parent: Command, usage: string, { isDefault = false } = {}): Command {
  const addressHelp = 'addresses of nodes, as their clients use them: HOST:PORT,…; repeatable';
  const command = parent
    .command(usage, { isDefault })
    .addOption(
      new Option('--address <list>', addressHelp).argParser(collectAddresses).makeOptionMandatory(),
    )
    .option('--group <name>', 'name of the group', parseGroupName, 'default')
    .option('--tls-ca <path>', 'connect with TLS, and trust the CAs in this file')
    .option('--tls-cert <path>', 'certificate of this client')
    .option('--tls-key <path>', 'private key of --tls-cert')
    .option('--tls-identities <path>', "JSON file that identifies the members' certificates")
    .option('--allow-plaintext', 'allow sending a password to another machine without TLS');
  return addPasswordOptions(command);
}

export const addPasswordOptions = (command: Command): Command =>
  command
    .option('--user <name>', 'user name (default: "default")')
    .option('--password-file <path>', 'file with the password (default: $RSL_PASSWORD)');

function collectAddresses(text: string, previous: readonly HostPort[] = []): readonly HostPort[] {
  const addresses = [...previous, ...text.split(',').map((part) => parseHostPort(part.trim()))];
  if (addresses.length <= addressesMax) return addresses;
  throw new InvalidArgumentError(`Expected at most ${addressesMax} addresses.`);
}

/** Connects to one node, calls `use` and disconnects. */
export async function withConnection<T>(
  options: ConnectAdminOptions,
  use: (node: AdminConnection) => Promise<T>,
): Promise<T> {
  const node = await connectTo(options);
  return use(node).finally(() => node.close());
}

const connectTo = (options: ConnectAdminOptions): Promise<AdminConnection> =>
  connectAdmin(options).catch((error: unknown) => Promise.reject(toFlagError(error)));

/**
 * Calls `use` with the first node at `--address` that is in the group and answers, for an operation
 * on the whole group. With `waitMs`, keeps trying for that long, unless waiting cannot help.
 */
export async function withAnyNode<T>(
  flags: RemoteFlags,
  use: (node: AdminConnection) => Promise<T>,
  { waitMs = 0 } = {},
): Promise<T> {
  const node = await findNode(flags, performance.now() + waitMs);
  return use(node).finally(() => node.close());
}

async function findNode(flags: RemoteFlags, deadlineMs: number): Promise<AdminConnection> {
  const targets = flags.address.map((address) => connectOptionsOf(address, flags));
  while (true) {
    const errors: RslError[] = [];
    // A node that knows no leader may be cut off, or may not be a member. It is the last resort.
    let fallback: AdminConnection | undefined;
    for (const target of targets) {
      try {
        const node = await connectTo(target);
        const isUsable = targets.length === 1 || (await knowsLeader(node));
        (isUsable ? fallback : fallback && node)?.close();
        if (isUsable) return node;
        fallback ??= node;
      } catch (error) {
        if (!mayBeStarting(error) && !isRslError(error, 'RSL_CLIENT_REFUSED')) {
          fallback?.close();
          throw error;
        }
        errors.push(error as RslError);
      }
    }
    if (fallback !== undefined) return fallback;
    if (!errors.some(mayBeStarting) || performance.now() + pollIntervalMs >= deadlineMs) {
      const code = errors.some(mayBeStarting) ? 'RSL_UNREACHABLE' : 'RSL_CLIENT_REFUSED';
      throw new RslError(code, errors.map(({ message }) => message).join('; '));
    }
    await sleep(pollIntervalMs);
  }
}

const knowsLeader = (node: AdminConnection): Promise<boolean> =>
  node.call('node.status').then(
    ({ leader }) => leader !== undefined,
    () => false,
  );

/** Like `withAnyNode`, for an operation that concerns the node itself. */
export function withOneNode<T>(
  flags: RemoteFlags,
  use: (node: AdminConnection) => Promise<T>,
): Promise<T> {
  if (flags.address.length === 1) return withAnyNode(flags, use);
  const reason = `expected one address, because this command concerns a single node`;
  return Promise.reject(new InvalidOptionError('--address', reason));
}

/** Whether the error may go away once the node, or its group on a host, has started. */
export function mayBeStarting(error: unknown): boolean {
  if (isRslError(error, 'RSL_CLOSED') || isRslError(error, 'RSL_OVERLOADED')) return true;
  return isRslError(error, 'RSL_UNREACHABLE');
}

/** Calls `poll` periodically until `work` settles. An error of `poll` only ends the polling. */
export async function withPolling<T>(work: Promise<T>, poll: () => Promise<void>): Promise<T> {
  const controller = new AbortController();
  const pollForever = async (): Promise<never> => {
    while (true) await sleep(pollIntervalMs, undefined, { signal: controller.signal }).then(poll);
  };
  const polling = pollForever().catch(() => {});
  try {
    return await work;
  } finally {
    controller.abort();
    await polling;
  }
}

/**
 * Replaces a wildcard host, such as 0.0.0.0, with the loopback address, so that a local node's
 * listen address can be dialed.
 */
export function toDialAddress({ host, port }: HostPort): HostPort {
  if (host === '0.0.0.0') return { host: '127.0.0.1', port };
  return { host: host === '::' ? '::1' : host, port };
}

/**
 * Returns the options with which a node that has these settings asks another for its status. The
 * node's certificate suffices for that. The password is then left out, because the address may come
 * from an outdated list, and lead to a removed member.
 */
export function memberConnectOptionsOf(
  address: HostPort,
  settings: CredentialFlags & { readonly tlsMode?: TlsMode | undefined },
): ConnectAdminOptions {
  // `dial-plaintext` is the first step of moving a group to TLS, in which some members may still
  // accept only plaintext.
  const dialsTls = settings.tlsMode !== 'dial-plaintext';
  const { auth, ...options } = connectOptionsOf(address, settings, { dialsTls });
  return auth && options.tls?.cert === undefined ? { ...options, auth } : options;
}

/**
 * Returns the address to dial, with the TLS settings and password that `flags` specify. Ignores the
 * TLS flags if `dialsTls` is false, as with `--tls-mode dial-plaintext`. Throws RSL_INVALID_OPTION
 * if the flags are invalid or would expose the password.
 */
export function connectOptionsOf(
  givenAddress: HostPort,
  flags: CredentialFlags,
  { dialsTls = true } = {},
): ConnectAdminOptions {
  const address = toDialAddress(givenAddress);
  const tls = dialsTls && usesTls(flags) ? readTlsFiles(flags) : undefined;
  const auth = readCredentials(flags);
  if (auth && !tls && !flags.allowPlaintext && !isLoopback(address.host)) {
    const exposure = `the password would reach ${formatAddress(address)} unencrypted`;
    const advice = 'on a fully trusted network, pass --allow-plaintext instead';
    if (dialsTls) throw new InvalidOptionError('--tls-ca', `required, or ${exposure}; ${advice}`);
    throw new InvalidOptionError('--tls-mode', `must dial TLS, or ${exposure}; ${advice}`);
  }
  const { allowPlaintext = false, group } = flags;
  const options = { address: formatAddress(address), group, allowPlaintext, logger: silentLogger };
  return { ...options, ...(tls && { tls }), ...(auth && { auth }) };
}

function readCredentials({ passwordFile, user }: PasswordFlags): ConnectAdminOptions['auth'] {
  const { RSL_PASSWORD: envPassword = '' } = process.env;
  const password = passwordFile === undefined ? envPassword : readPasswordFile(passwordFile);
  if (password !== '') return { username: user ?? 'default', password };
  if (user === undefined && passwordFile === undefined) return undefined;
  const reason = 'the password is missing; put it in this file, or set RSL_PASSWORD';
  throw new InvalidOptionError('--password-file', reason);
}
