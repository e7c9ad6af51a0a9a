/** Answers a client's requests other than queries: for its session, the status, and `admin`. */
import { unreachable } from '@rsl/contracts';
import { checkRole, encodeSessionId } from '@rsl/core/internal';
import {
  type ClientRequest,
  pingIntervalMs,
  type Pong,
  type RequestBody,
} from '../../protocol/client-messages.ts';
import { answerAdminRequest, hasNonMemberCertificate } from '../admin-requests.ts';
import {
  checkAbandoned,
  checkSession,
  clampTimeout,
  countIfOverloaded,
  type ServedClient,
} from './served-client.ts';

type Body = Exclude<RequestBody, { readonly what: 'queries' | 'ping' }>;

/** The heap that a request takes, including the barrier of a request for queries. */
export const requestOverheadBytes = 4_096;
const emptyBytes = new Uint8Array(0);

export function answerPing(
  { context, load, replies }: ServedClient,
  queries: { readonly isAwaitingTurn: boolean; refuseLate(): void },
  number: number,
  refusedCount: number,
): void {
  const replicaLoad = context.replica.relay.load;
  if (refusedCount > 0) replicaLoad.onRefused(refusedCount);
  const pong: Pong = {
    roundTripMs: replicaLoad.roundTripMs(),
    isAnswering: queries.isAwaitingTurn || replicaLoad.sinceLastResultMs() <= pingIntervalMs,
    wasHeld: load.takeHasPaused(),
  };
  // Among many clients, the turn of these queries may come only after their deadlines.
  queries.refuseLate();
  replies.send({ kind: 'response', number, slot: 0, bytes: Buffer.from(JSON.stringify(pong)) });
}

export async function answerRequest(
  client: ServedClient,
  request: ClientRequest,
  body: Body,
): Promise<void> {
  const { load, replies } = client;
  const { number } = request;
  const chargedBytes = requestOverheadBytes + request.bytes.length;
  load.addPendingBytes(chargedBytes, requestOverheadBytes);
  load.requestCount += 1;
  try {
    // Allow one request at a time regardless, so that the user's sessions stay alive.
    if (load.requestCount > 1) checkAbandoned(client, /* count */ 1);
    const bytes = await runRequest(client, request, body);
    replies.send({ kind: 'response', number, slot: 0, bytes });
  } catch (error) {
    // The replica itself counts the refusals of the other requests.
    if (body.what === 'admin') countIfOverloaded(client.context, error);
    replies.deny(number, error);
  }
  load.addPendingBytes(-chargedBytes, -requestOverheadBytes);
  load.requestCount -= 1;
  load.update();
}

async function runRequest(
  client: ServedClient,
  { bytes, timeoutMs }: ClientRequest,
  body: Body,
): Promise<Uint8Array> {
  const { context, load, outbox, principal, signal } = client;
  const { relay } = context.replica;
  const { name: user, owner, role } = principal;
  const options = { timeoutMs: clampTimeout(timeoutMs) };
  if ('session' in body) checkSession(client, body.session);
  switch (body.what) {
    case 'open': {
      checkRole(role, 'read-write', 'opening a session');
      const openOptions = owner === undefined ? options : { ...options, owner };
      return encodeSessionId(await relay.open(body.ttlMs, openOptions));
    }
    case 'use':
      await relay.keepAlive(body.session, body.acknowledged, options);
      return emptyBytes;
    case 'close':
      await relay.close(body.session, options);
      // Send the last results first, because the client disconnects when it gets this response.
      outbox.flush(() => false, { isLast: true });
      return emptyBytes;
    case 'admin': {
      const isNonMember = hasNonMemberCertificate(principal, context.replica);
      const request = { ...options, operation: body.operation, user, role, isNonMember, signal };
      const input = { bytes, pendingCount: load.requestCount };
      return await answerAdminRequest(context.administer, request, input);
    }
    case 'status':
      return Buffer.from(JSON.stringify(context.replica.status()));
    default:
      return unreachable(body);
  }
}
