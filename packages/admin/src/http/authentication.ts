/** Identifies the sender of a request, by a password or by the application's hook. */
import type { IncomingMessage, ServerResponse } from 'node:http';
import { RslError } from '@rsl/core';
import { roles } from '@rsl/core/protocol';
import type { RslNode } from '@rsl/node';
import { isFromOtherAccount } from '@rsl/transport-tcp';
import type { AdminOptions, AdminTarget, AdminUser } from '../api.ts';
import { HttpError } from './reply.ts';

const challenge = { 'www-authenticate': 'Basic realm="RSL", charset="UTF-8"' };

/** Returns the sender's name and role. Rejects with an HttpError if authentication fails. */
export async function authenticateRequest(
  request: IncomingMessage,
  response: ServerResponse,
  target: AdminTarget,
  { authenticate }: AdminOptions,
): Promise<AdminUser> {
  const { users } = target;
  const [, basic] = /^basic +(\S+)$/i.exec(request.headers.authorization ?? '') ?? [];
  if (users !== undefined && basic !== undefined)
    return checkPassword(users, Buffer.from(basic, 'base64'), request, response);
  if (authenticate === undefined && users === undefined) {
    if (target.tlsStatus?.() === undefined) return admitAnonymous(request, target);
    const advice = 'Pass `users` to startNode, or `authenticate` to adminHandler.';
    throw new HttpError(401, `The node uses TLS, so requests need credentials. ${advice}`);
  }
  const user = await authenticate?.(request);
  const headers = users === undefined ? undefined : challenge;
  if (!user) throw new HttpError(401, 'The request needs credentials.', headers);
  if (typeof user.name === 'string' && roles.includes(user.role))
    return { name: user.name, role: user.role };
  throw new TypeError(`authenticate must return undefined, or a name and one of ${roles.join()}`);
}

async function admitAnonymous(
  { socket }: IncomingMessage,
  { allowPlaintext }: AdminTarget,
): Promise<AdminUser> {
  if (allowPlaintext === true || !(await isFromOtherAccount(socket)))
    return { name: 'anonymous', role: 'read-only' };
  const advice =
    'Pass `users` or `allowPlaintext` to startNode, or `authenticate` to adminHandler.';
  throw new HttpError(403, `Without a login, only the node's account and root may read. ${advice}`);
}

async function checkPassword(
  users: NonNullable<RslNode['users']>,
  credentials: Buffer,
  { socket }: IncomingMessage,
  response: ServerResponse,
): Promise<AdminUser> {
  const colon = credentials.indexOf(':');
  const name = credentials.toString('utf8', 0, Math.max(0, colon));
  const abandoned = new AbortController();
  response.once('close', () => abandoned.abort());
  const remote = `${socket.remoteAddress}:${socket.remotePort}`;
  try {
    const options = { remote, signal: abandoned.signal };
    const user = await users.authenticate(name, credentials.subarray(colon + 1), options);
    const isRevoked = user.revoked.aborted;
    if (!isRevoked) return { name, role: user.role };
  } catch (error) {
    if (!(error instanceof RslError)) throw error;
    if (error.code === 'RSL_OVERLOADED') throw new HttpError(429, error.message);
  }
  throw new HttpError(401, 'The user name or the password is wrong.', challenge);
}
