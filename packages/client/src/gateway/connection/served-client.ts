/** A client that has logged in, and the checks that the handlers of its messages share. */
import { OverloadedError, RslError, type Span } from '@rsl/core';
import { checkRole, publishSpan } from '@rsl/core/internal';
import type { Principal } from '../access/access-control.ts';
import type { ConnectionLoad } from './connection-load.ts';
import type { GatewayContext } from './gateway-context.ts';
import type { Outbox } from './outbox.ts';
import type { Replies } from './replies.ts';

export interface ServedClient {
  readonly context: GatewayContext;
  readonly principal: Principal;
  readonly load: ConnectionLoad;
  readonly outbox: Outbox;
  readonly replies: Replies;
  /** Aborts when the connection closes. */
  readonly signal: AbortSignal;
}

/** Throws unless the client may write and may use this session. */
export function checkSession({ context, principal }: ServedClient, session: string): void {
  const { name, owner, role } = principal;
  checkRole(role, 'read-write', 'a command');
  if (name === undefined) return; // Authentication is off.
  const { access, connection, replica } = context;
  const found = replica.relay.lookUp(session);
  if (found === 'unknown')
    throw new RslError(
      'RSL_NOT_LEADER',
      'this replica has not yet executed the opening of the session',
    );
  if (found === 'ended' || found.owner === owner) return;
  access.logRefusal('foreign-session', connection.remote, { user: name, session });
  // Report the session as expired, so that the client opens a new one.
  throw new RslError('RSL_SESSION_EXPIRED', 'the session belongs to another user; open a new one');
}

/** Throws unless the client has the role that the query needs. */
export function checkQueryRole({ context, principal }: ServedClient, query: Uint8Array): void {
  const { access, connection, queryRole } = context;
  if (queryRole === undefined || principal.role === 'admin') return;
  try {
    checkRole(principal.role, queryRole(query) ?? 'read-only', 'this query');
  } catch (error) {
    access.logIfDenied(error, connection.remote, principal);
    throw error;
  }
}

/** Publishes a span from `startMs` until now. Call it only if `spanChannel` has subscribers. */
export function publishSpanSince({ context }: ServedClient, startMs: number, span: Span): void {
  const durationMs = context.share.requests.clock.nowMs() - startMs;
  publishSpan({ group: context.group, replica: context.replica.id }, span, durationMs);
}

const timeoutMsMax = 2 ** 31 - 1;

export const clampTimeout = (timeoutMs: number): number =>
  Math.min(timeoutMsMax, Math.max(1, timeoutMs));

/** Counts `count` calls for the alarm and the metric, if `error` refuses them for overload. */
export function countIfOverloaded({ replica }: GatewayContext, error: unknown, count = 1): void {
  if (error instanceof OverloadedError) replica.relay.load.onRefused(count, error);
}

/** Throws RSL_OVERLOADED if the user's closed connections still hold too much memory. */
export function checkAbandoned({ context, load }: ServedClient, count: number): void {
  try {
    load.account.checkAbandoned();
  } catch (error) {
    countIfOverloaded(context, error, count);
    throw error;
  }
}
