/** Hands a client's `admin` requests, such as those of the `rsl` command, to the node. */
import { InvalidOptionError, OverloadedError, type Replica, type Role } from '@rsl/core';
import { parseJsonObject } from '../protocol/client-messages.ts';

/** One operation that an authenticated client has asked for. Its role is not checked yet. */
export interface AdminRequest {
  readonly operation: string;
  /** The client's JSON object, which is not validated yet. */
  readonly args: Readonly<Record<string, unknown>>;
  readonly timeoutMs: number;
  /** The name of the user or certificate. Undefined if the listener authenticates nobody. */
  readonly user: string | undefined;
  readonly role: Role;
  /** True if the client has the certificate of a replica that was removed, or has yet to join. */
  readonly isNonMember: boolean;
  /** Aborts when the connection closes. All requests of a connection have the same signal. */
  readonly signal: AbortSignal;
}

/** Runs an operation. A `Uint8Array` is sent to the client as it is, and anything else as JSON. */
export type Administer = (request: AdminRequest) => Promise<unknown>;

/** Enough for the longest list of members, or for a membership's cookie. */
const argumentBytesMax = 64 * 1024;
const pendingRequestsMax = 8;

/**
 * True if the client has a member's certificate, but none of its IDs is in the group. Until the
 * replica has a group, every such certificate is accepted.
 */
export function hasNonMemberCertificate(
  { memberIds }: { readonly memberIds?: readonly number[] },
  replica: Pick<Replica, 'status'>,
): boolean {
  if (memberIds === undefined) return false;
  const { members, self } = replica.status();
  const ids = [self, ...members.map(({ id }) => id)];
  return members.length > 0 && !memberIds.some((id) => ids.includes(id));
}

/** `pendingCount` is the number of the connection's requests, including this one. */
export async function answerAdminRequest(
  administer: Administer | undefined,
  request: Omit<AdminRequest, 'args'>,
  { bytes, pendingCount }: { readonly bytes: Uint8Array; readonly pendingCount: number },
): Promise<Uint8Array> {
  if (administer === undefined) {
    const problem = 'this replica cannot be administered remotely';
    throw new InvalidOptionError('operation', `${problem}; start it with startNode`);
  }
  if (pendingCount > pendingRequestsMax) {
    const reason = `a connection may run ${pendingRequestsMax} operations at a time`;
    throw new OverloadedError('pendingRequestsMax', `${reason}; wait for the earlier ones`);
  }
  if (bytes.length > argumentBytesMax) {
    const reason = `expected at most ${argumentBytesMax} bytes of JSON, got ${bytes.length}`;
    throw new InvalidOptionError('args', reason);
  }
  const result = await administer({ ...request, args: parseJsonObject(bytes) });
  return result instanceof Uint8Array ? result : Buffer.from(JSON.stringify(result ?? null));
}
