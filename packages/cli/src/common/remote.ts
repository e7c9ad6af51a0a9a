/** The options of every subcommand that connects to a running node, and the connection itself. */
import { setTimeout as sleep } from 'node:timers/promises';
import { InvalidOptionError, isRslError, RslError, silentLogger } from '@rsl/core';
import { type AdminConnection, connectAdmin } from '@rsl/node';
import type { ConnectAdminOptions } from '@rsl/node/internal';
import { formatAddress, type HostPort, isLoopback, type TlsMode } from '@rsl/transport-tcp';
import { type Command, InvalidArgumentError, Option } from 'commander';
import { parseGroupName, parseHostPort, parseReplicaId } from './option-parsers.ts';
import { readLoginPassword } from './read-secret.ts';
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
  /** Only a `nodeCommand` has this option. */
  readonly node?: number;
}

/** The options of a `remoteCommand` that has a `timeoutOption`. */
export type TimedFlags = RemoteFlags & { readonly timeout: number };

const addressesMax = 64;
/** How often to dial again, in case a load balancer then picks the wanted member. */
const redialsMax = 32;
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

/** Adds a subcommand that uses `withOneNode`. */
export const nodeCommand = (parent: Command, usage: string): Command =>
  remoteCommand(parent, usage).option(
    '--node <id>',
    'the member to act on (default: the one whose own address is --address)',
    parseReplicaId,
  );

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

/** The operations that change nothing, so that a lost connection leaves no outcome in doubt. */
const readingOperations = /\.(identity|status|overview|can-stop|list|read|open-\w+)$/;

export async function connectTo(options: ConnectAdminOptions): Promise<AdminConnection> {
  const node = await connectAdmin(options).catch((error) => Promise.reject(toFlagError(error)));
  const call: AdminConnection['call'] = (name, ...rest) =>
    node.call(name, ...rest).catch((cause: unknown) => {
      if (!isRslError(cause, 'RSL_OUTCOME_UNKNOWN') || !readingOperations.test(name)) throw cause;
      throw new RslError('RSL_UNREACHABLE', cause.message, { cause });
    });
  return { ...node, call };
}

/**
 * Calls `use` with the first node at `--address` that is in the group and answers, for an operation
 * on the whole group. With `waitMs`, keeps trying for that long, unless waiting cannot help.
 */
export async function withAnyNode<T>(
  flags: RemoteFlags,
  use: (node: AdminConnection) => Promise<T>,
  { waitMs = 0 } = {},
): Promise<T> {
  const deadlineMs = performance.now() + waitMs;
  const targets = flags.address.map((address) => connectOptionsOf(address, flags));
  while (true) {
    let isUsed = false;
    try {
      return await withConnection(await chooseTarget(targets), (node) => {
        isUsed = true;
        return use(node);
      });
    } catch (error) {
      const isTimeUp = performance.now() + pollIntervalMs >= deadlineMs;
      if (isUsed || isTimeUp || !mayBeStarting(error)) throw error;
    }
    await sleep(pollIntervalMs);
  }
}

/**
 * Prefers a node that knows a leader, because another may be cut off, or not be a member. After
 * such a node has answered, only the members that it lists get the password.
 */
export async function chooseTarget(
  targets: readonly ConnectAdminOptions[],
): Promise<ConnectAdminOptions> {
  if (targets.length === 1) return targets[0] as ConnectAdminOptions;
  const errors: Error[] = [];
  const addressByGroupId = new Map<unknown, string>();
  let [best, fallback]: (ConnectAdminOptions | undefined)[] = [];
  for (const target of targets) {
    try {
      // The remaining nodes are asked only to compare groups, which is not worth a long wait.
      const options = best ? { ...best, address: target.address, timeoutMs: 1_000 } : target;
      const status = await withConnection(options, (node) => node.call('node.status'));
      if (status.groupId) addressByGroupId.set(status.groupId, target.address);
      const ids: number[] = [status.self, ...status.members.map(({ id }) => id)];
      if (status.leader !== undefined) best ??= { ...target, memberIds: target.auth ? ids : [] };
      fallback ??= target;
    } catch (error) {
      if (best === undefined) errors.push(requireUnavailable(error));
    }
  }
  if (addressByGroupId.size > 1) {
    const problem = `${[...addressByGroupId.values()].join(' and ')} are in different groups`;
    throw new InvalidOptionError('--address', `${problem} of the same name; list only one group`);
  }
  return best ?? fallback ?? Promise.reject(noNodeError(errors));
}

/** Returns the error if another address may do better, and throws it otherwise. */
function requireUnavailable(error: unknown): Error {
  if (mayBeStarting(error) || isRslError(error, 'RSL_CLIENT_REFUSED')) return error as Error;
  throw error;
}

function noNodeError(errors: readonly Error[]): RslError {
  const code = errors.some(mayBeStarting) ? 'RSL_UNREACHABLE' : 'RSL_CLIENT_REFUSED';
  return new RslError(code, [...new Set(errors.map(({ message }) => message))].join('; '));
}

/**
 * Like `withAnyNode`, for an operation that concerns the node itself. Unless `flags.node` names it,
 * the address must be the node's own, because a load balancer leads to a random node.
 */
export async function withOneNode<T>(
  flags: RemoteFlags,
  use: (node: AdminConnection, self: number) => Promise<T>,
  idUsage = '--node ID',
): Promise<T> {
  const targets = flags.address.map((address) => connectOptionsOf(address, flags));
  if (flags.node !== undefined) return withMember(flags.node, targets, use);
  const advice = `this command concerns one node, so name it with ${idUsage}`;
  if (targets.length > 1) throw new InvalidOptionError('--address', `has several nodes; ${advice}`);
  const { host, port } = toDialAddress(flags.address[0] as HostPort);
  return withAnyNode(flags, async (node) => {
    const { members, self } = await node.call('node.identity');
    const own = Object.values(members.find(({ id }) => id === self)?.addresses ?? {});
    const isOwn = (address: string): boolean =>
      isLoopback(host) ? address.endsWith(`:${port}`) : address === node.address;
    if (members.length < 2 || own.length === 0 || own.some(isOwn)) return use(node, self);
    const problem = `${node.address} led to member ${self}, but is not its own address`;
    throw new InvalidOptionError('--address', `${problem}; ${advice}`);
  });
}

/**
 * Calls `use` with member `id`: at one of `targets`, or at the address that they have for it. Dials
 * no further address once `signal` has aborted.
 */
export async function withMember<T>(
  id: number,
  targets: readonly ConnectAdminOptions[],
  use: (node: AdminConnection, self: number) => Promise<T>,
  signal?: AbortSignal,
): Promise<T> {
  const queue = [...targets];
  const isFull = (): boolean => queue.length >= targets.length + redialsMax;
  const errors: Error[] = [new RslError('RSL_UNREACHABLE', `cannot find member ${id}`)];
  let known: { memberIds: number[] } | undefined; // Keeps the password from a removed member.
  for (const target of queue) {
    if (signal?.aborted) break;
    let node: AdminConnection | undefined;
    let isUsed = false;
    try {
      node = await connectTo({ ...target, ...known });
      const { members, self } = await node.call('node.identity');
      isUsed = self === id;
      if (isUsed) return await use(node, self);
      errors.push(new Error(`${target.address} led to member ${self}`));
      const address = members.find((member) => member.id === id)?.addresses['client'];
      if (address !== undefined) known = { memberIds: members.map((member) => member.id) };
      if (address !== undefined && !isFull() && queue.every((other) => other.address !== address))
        queue.push({ ...target, address });
    } catch (error) {
      if (isUsed) throw error;
      errors.push(requireUnavailable(error));
      if (known === undefined || mayBeStarting(error)) continue;
    } finally {
      node?.close();
    }
    if (!isFull()) queue.push(target);
  }
  throw noNodeError(errors);
}

/** Whether the error may go away once the node, or its group on a host, has started. */
export const mayBeStarting = (error: unknown): boolean =>
  isRslError(error) && ['RSL_CLOSED', 'RSL_OVERLOADED', 'RSL_UNREACHABLE'].includes(error.code);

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
  // `::` accepts IPv4 too, and unlike `::1`, 127.0.0.1 exists even where IPv6 is turned off.
  return { host: host === '0.0.0.0' || host === '::' ? '127.0.0.1' : host, port };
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
  const password = readLoginPassword(passwordFile);
  if (password !== '') return { username: user ?? 'default', password };
  if (user === undefined && passwordFile === undefined) return undefined;
  const reason = 'the password is missing; put it in this file, or set RSL_PASSWORD';
  throw new InvalidOptionError('--password-file', reason);
}
