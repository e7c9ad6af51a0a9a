/**
 * ioredis, configured to send each command at most once. A client that resends commands would hide
 * what the server did with them.
 */
import type { Credentials } from '@rsl/certificates';
import { Redis, type RedisOptions } from 'ioredis';

export interface Endpoint {
  readonly host: string;
  readonly port: number;
  /** The client's certificate, if the server requires TLS. */
  readonly tls?: Credentials;
}

/** A RESP2 reply; null is nil. */
export type Reply = string | number | null | ErrorReply | readonly Reply[];

/** The server replied with an error, whose first word is its code. */
export class ErrorReply {
  readonly text: string;
  readonly code: string;

  constructor(text: string) {
    this.text = text;
    this.code = text.split(' ', 1)[0] ?? '';
  }
}

/** The connection was already closed, so the command was certainly not executed. */
export class NotSentError extends Error {
  override readonly name = 'NotSentError';
}

/** The connection closed before the reply arrived, so the command may have been executed. */
export class ReplyLostError extends Error {
  override readonly name = 'ReplyLostError';
}

export const atMostOnceOptions = {
  enableOfflineQueue: false,
  autoResendUnfulfilledCommands: false,
  maxRetriesPerRequest: 0,
  // No HELLO, CLIENT SETINFO or INFO: the server sees only the commands of the test.
  protocol: 2,
  disableClientInfo: true,
  enableReadyCheck: false,
  // A stopped or partitioned server never closes its side of the connection.
  disconnectTimeout: 0,
} satisfies RedisOptions;

/** Opens a connection that stays closed once it is lost. */
export async function connect(endpoint: Endpoint, timeoutMs: number): Promise<Redis> {
  const { host, port } = endpoint;
  const once = { ...atMostOnceOptions, retryStrategy: null, lazyConnect: true };
  const redis = new Redis({ ...once, ...endpoint, connectTimeout: timeoutMs });
  // connect() rejects with a generic message; the reason arrives only as an event.
  let reason = 'the connection was closed';
  redis.on('error', (error: Error) => (reason = error.message));
  await redis.connect().catch(() => {
    throw new NotSentError(`Cannot connect to ${host}:${port}: ${reason}`);
  });
  return redis;
}

export const isOpen = (redis: Redis): boolean => redis.status === 'ready' && redis.stream.writable;

/**
 * Sends one command, and closes the connection if there is no reply after `timeoutMs`. Rejects with
 * NotSentError or ReplyLostError; any other rejection means that the reply was not valid RESP.
 */
export async function send(
  redis: Redis,
  [command = '', ...args]: readonly string[],
  timeoutMs: number,
): Promise<Reply> {
  if (!isOpen(redis)) throw new NotSentError(`${command} was not sent: the connection is closed`);
  const timer = setTimeout(() => redis.disconnect(), timeoutMs);
  try {
    return (await redis.call(command, args)) as Reply;
  } catch (error) {
    const { name, message } = error as Error;
    if (name === 'ReplyError') return new ErrorReply(message);
    if (message !== 'Connection is closed.') throw error;
    throw new ReplyLostError(`The connection closed before the reply to ${command} arrived`);
  } finally {
    clearTimeout(timer);
  }
}

/** Sends one command on a new connection, which is closed afterwards. */
export async function connectAndSend(
  endpoint: Endpoint,
  args: readonly string[],
  timeoutMs: number,
): Promise<Reply> {
  const redis = await connect(endpoint, timeoutMs);
  try {
    return await send(redis, args, timeoutMs);
  } finally {
    redis.disconnect();
  }
}
