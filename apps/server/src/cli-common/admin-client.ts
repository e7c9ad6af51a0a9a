/** A minimal RESP client for the subcommands that manage a running server. */
import { connect, type Socket } from 'node:net';
import { setTimeout as sleep } from 'node:timers/promises';
import { ConnectError, silentLogger } from '@rsl/core';
import {
  dialTls,
  formatAddress,
  type HostPort,
  type TlsOptions,
  withHostLookup,
} from '@rsl/transport-tcp';
import { UnacknowledgedOutputMonitor } from '../connection/unacknowledged-output.ts';
import { toFlagError } from '../security/tls-files.ts';
import type { Credentials } from '../server-commands/command-types.ts';
import { parseJsonReply, parseReply } from './admin-reply.ts';

/** Where a server accepts Redis clients, and how to authenticate to it. */
export interface ServerAddress extends HostPort {
  readonly tls?: TlsOptions;
  /** With `tls`, the group that the server must belong to. Defaults to any group. */
  readonly group?: string;
  readonly credentials?: Credentials;
  /** With `tls`, whether the certificate with these IDs is known not to belong to a member. */
  readonly isNonMember?: (memberIds: readonly number[]) => boolean;
}

const replyTimeoutMs = 5_000;
/** Allows for connecting, TLS, a login and one request, with round trips of 2 s. */
const exchangeTimeoutMs = 10_000;
/** While a slow command runs, the server's machine must show this often that it still exists. */
const keepAliveMs = 10_000;
const noTimeout = 0;
const pollIntervalMs = 250;

/** The connection failed or closed, or the server did not reply in time. */
class NoReplyError extends Error {}

type ServerSocket = Socket & { readonly memberIds?: readonly number[] };
type RequestArgs = readonly (string | number)[];

/** Supports one request at a time. A reply is a simple string, an integer or a bulk string. */
export class AdminClient {
  /** The IDs in the server's certificate. Empty without TLS. */
  readonly memberIds: readonly number[];
  readonly #address: string;
  readonly #socket: Socket;
  #chunks: Buffer[] = [];
  #bufferedBytes = 0;
  /** The reply cannot be complete until this many bytes are buffered. */
  #neededBytes = 1;
  #pending: { resolve: (reply: Buffer) => void; reject: (error: Error) => void } | undefined;
  #failure: Error | undefined;

  constructor(address: HostPort, socket: ServerSocket) {
    this.memberIds = socket.memberIds ?? [];
    this.#address = formatAddress(address);
    this.#socket = socket;
    this.#socket.setNoDelay(true).setKeepAlive(true, keepAliveMs);
    this.#socket.on('data', (chunk) => this.#onData(chunk));
    this.#socket.on('error', (error: NodeJS.ErrnoException) => {
      // The message is empty if Node tried several addresses for the host name.
      this.#fail(error.message || String(error.code));
    });
    this.#socket.on('close', () => this.#fail('connection closed'));
    this.#socket.on('timeout', () => this.#fail(`no reply within ${replyTimeoutMs} ms`));
  }

  get isDisconnected(): boolean {
    return this.#failure !== undefined;
  }

  /** Sends a command and returns its reply. Rejects on an error reply, timeout or disconnect. */
  request(...args: RequestArgs): Promise<Buffer> {
    return this.#send(args, replyTimeoutMs);
  }

  async requestJson<T>(...args: RequestArgs): Promise<T> {
    return parseJsonReply(await this.request(...args)) as T;
  }

  /** For slow commands: waits until the server replies or the connection is lost. */
  requestWithoutClientTimeout(...args: RequestArgs): Promise<Buffer> {
    const monitor = new UnacknowledgedOutputMonitor({
      sockets: () => [this.#socket],
      timeoutMs: keepAliveMs,
      onTimeout: () => this.#fail(`the request was not acknowledged within ${keepAliveMs} ms`),
    });
    return this.#send(args, noTimeout).finally(() => monitor.close());
  }

  close(): void {
    this.#failure ??= new Error('connection closed');
    this.#socket.destroy();
  }

  #send(args: RequestArgs, timeoutMs: number): Promise<Buffer> {
    if (this.#failure !== undefined) return Promise.reject(this.#failure);
    this.#socket.setTimeout(timeoutMs);
    const bulks = args.map((arg) => `$${Buffer.byteLength(String(arg))}\r\n${arg}\r\n`);
    return new Promise((resolve, reject) => {
      this.#pending = { resolve, reject };
      this.#socket.write(`*${args.length}\r\n${bulks.join('')}`);
    });
  }

  #onData(chunk: Buffer): void {
    this.#chunks.push(chunk);
    this.#bufferedBytes += chunk.length;
    if (this.#bufferedBytes < this.#neededBytes) return;
    const buffered = Buffer.concat(this.#chunks);
    this.#chunks = [buffered];
    const reply = parseReply(buffered);
    if (reply === undefined) return this.#fail('the reply is not from an rsl-server', Error);
    if (typeof reply === 'number') {
      this.#neededBytes = reply;
      return;
    }
    this.#chunks = [];
    this.#bufferedBytes = 0;
    this.#neededBytes = 1;
    const pending = this.#pending;
    this.#pending = undefined;
    this.#socket.setTimeout(noTimeout);
    // A server that refuses the connection sends its reason without waiting for a request.
    if (reply instanceof Error && pending === undefined) this.#failure ??= reply;
    else if (reply instanceof Error) pending?.reject(reply);
    else pending?.resolve(reply);
  }

  #fail(reason: string, errorClass: new (message: string) => Error = NoReplyError): void {
    const message = `${this.#address}: ${reason}; pass the --client address of a running server`;
    this.#failure ??= new errorClass(message);
    this.#socket.destroy();
    this.#pending?.reject(this.#failure);
    this.#pending = undefined;
  }
}

/**
 * Connects, authenticates, calls `use` and disconnects. `timeoutMs` limits the whole exchange,
 * including requests that have no timeout of their own. `use` can add to that time.
 */
export async function withAdminClient<T>(
  address: ServerAddress,
  use: (client: AdminClient, extendTimeout: (ms: number) => void) => Promise<T>,
  { timeoutMs }: { readonly timeoutMs?: number } = {},
): Promise<T> {
  const startMs = performance.now();
  const socket = await openSocket(address, timeoutMs);
  const adminClient = new AdminClient(address, socket);
  let timer: NodeJS.Timeout | undefined;
  const extendTimeout = (extraMs: number): void => {
    if (!timeoutMs) return;
    const limitMs = timeoutMs + extraMs;
    const expire = (): void => void socket.destroy(new Error(`no reply within ${limitMs} ms`));
    clearTimeout(timer);
    timer = setTimeout(expire, Math.max(1, startMs + limitMs - performance.now()));
  };
  extendTimeout(0);
  try {
    const { credentials, isNonMember } = address;
    const { memberIds } = adminClient;
    if (isNonMember?.(memberIds) === true) {
      const problem = `the other servers do not list member ${memberIds.join(' or ')}`;
      throw new Error(`${problem}, so this server did not get the password; check --client`);
    }
    if (credentials) await adminClient.request('AUTH', credentials.username, credentials.password);
    return await use(adminClient, extendTimeout);
  } finally {
    clearTimeout(timer);
    adminClient.close();
  }
}

/**
 * Waits until a server replies at `address`. Rejects with the last failure once `timeoutMs` has
 * passed, and at once if waiting cannot help, as with a wrong password or certificate.
 */
export async function waitForServer(address: ServerAddress, timeoutMs: number): Promise<void> {
  const deadlineMs = performance.now() + timeoutMs;
  while (true) {
    try {
      // A proxy accepts the connection even if the server is down, so require a reply.
      const limit = { timeoutMs: Math.min(exchangeTimeoutMs, timeoutMs) };
      return void (await withAdminClient(address, (server) => server.request('PING'), limit));
    } catch (error) {
      if (!mayBeStarting(error) || performance.now() + pollIntervalMs >= deadlineMs) throw error;
    }
    await sleep(pollIntervalMs);
  }
}

export const mayBeStarting = (error: unknown): boolean =>
  error instanceof NoReplyError ||
  (error instanceof ConnectError &&
    ['refused', 'dns', 'unreachable', 'timeout', 'closed'].includes(error.reason));

/**
 * Calls `run`, and calls `poll` periodically on a separate connection until `run` finishes. A
 * polling error ends the polling, but is otherwise ignored.
 */
export async function withPolling<T>(
  address: ServerAddress,
  poll: (client: AdminClient) => Promise<void>,
  run: () => Promise<T>,
): Promise<T> {
  const controller = new AbortController();
  const polling = withAdminClient(address, async (client) => {
    while (true) {
      await sleep(pollIntervalMs, undefined, { signal: controller.signal });
      await poll(client);
    }
  }).catch(() => undefined);
  try {
    return await run();
  } finally {
    controller.abort();
    await polling;
  }
}

async function openSocket(
  { group, host, port, tls }: ServerAddress,
  handshakeTimeoutMs = replyTimeoutMs,
): Promise<ServerSocket> {
  if (tls === undefined)
    return withHostLookup((lookup) => connect({ host, port, lookup, timeout: replyTimeoutMs }));
  const options = { tls, group, logger: silentLogger, handshakeTimeoutMs };
  return dialTls({ host, port }, options).catch((error: unknown) => {
    throw toFlagError(error);
  });
}
