/** Defines the access levels that commands require, and determines a client's initial level. */
import type { ReplicaStatus, Role } from '@rsl/core';
import type { Users } from '@rsl/client';
import type { AcceptedConnection } from '@rsl/transport-tcp';

/**
 * The levels, from lowest to highest. `anyone` needs no credentials. `member` stands for a group
 * member's TLS certificate, which lets a client connect but allows no more commands than `anyone`.
 */
export type AccessLevel = 'anyone' | 'member' | Role;

const ranks: Readonly<Record<AccessLevel, number>> = {
  anyone: 0,
  member: 1,
  'read-only': 2,
  'read-write': 3,
  admin: 4,
};

export const isLevelAtLeast = (held: AccessLevel, needed: AccessLevel): boolean =>
  ranks[held] >= ranks[needed];

/** The user on whose behalf a connection runs commands. */
export interface Principal {
  readonly name: string;
  readonly level: AccessLevel;
  /** At the level `member`, the IDs in the certificate. */
  readonly memberIds?: readonly number[];
}

/** Whether the client is a *guest*: it has no role yet, and may do little except authenticate. */
export const isGuest = ({ level }: Principal): boolean => !isLevelAtLeast(level, 'read-only');

/**
 * Whether the client has the certificate of a replica that is not in the group. The server cannot
 * tell a replica that was removed from one that is about to join. Until the server has a group,
 * nobody is an outsider.
 */
export function isOutsider(
  { memberIds }: Principal,
  {
    members,
    self,
  }: Pick<ReplicaStatus, 'self'> & { readonly members: readonly { readonly id: number }[] },
): boolean {
  if (memberIds === undefined || members.length === 0) return false;
  return !memberIds.includes(self) && !members.some(({ id }) => memberIds.includes(id));
}

/** A client that has presented no credentials to a server that requires them. */
export const anonymous: Principal = { name: 'default', level: 'anyone' };
/** A client that connects without TLS to a server that has no users configured. */
export const unrestricted: Principal = { name: 'default', level: 'admin' };

/** The name under which a client shares memory, or '' if it has not authenticated. */
export const budgetUserOf = (principal: Principal): string =>
  principal === unrestricted || isGuest(principal) ? '' : principal.name;

/** The TLS-related fields of an `AcceptedConnection`, for a server without TLS. */
export const plaintextConnectionFields = {
  identity: undefined,
  isEncrypted: false,
  memberIds: [],
};

/** Returns a connection's initial principal, which applies until the client sends a password. */
export function principalOf(connection: AcceptedConnection, users: Users | undefined): Principal {
  const { identity, isEncrypted, memberIds } = connection;
  if (identity?.role !== undefined) return { name: identity.name, level: identity.role };
  if (memberIds.length > 0) return { name: 'member', level: 'member', memberIds };
  return isEncrypted || users !== undefined ? anonymous : unrestricted;
}
