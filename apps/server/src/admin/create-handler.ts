/** Adapts the server's node to @rsl/admin. */
import { isIP } from 'node:net';
import { type AdminHandler, adminHandler } from '@rsl/admin';
import { type Addresses, InvalidOptionError, type Logger } from '@rsl/core';
import type { MemberAddresses, RslNode } from '@rsl/node';
import { parseMember } from 'rsl/internal';
import type { StartSettings } from '../cli/start-settings.ts';
import type { ServerSecurity } from '../security/server-security.ts';
import { serverVersion } from '../version.ts';
import type { AdminServer } from './admin-server.ts';

/**
 * Creates the admin handler. Every server needs one, even without `--admin`, because the handler
 * also reports this server's version to the other members.
 */
export function createAdminHandler(
  { members, replica, snapshots }: Pick<RslNode, 'members' | 'replica' | 'snapshots'>,
  { tlsAcceptor, users }: Pick<ServerSecurity, 'tlsAcceptor' | 'users'>,
  { admin, adminHost: allowedHosts }: Pick<StartSettings, 'admin' | 'adminHost'>,
  adminServer: AdminServer | undefined,
  logger: Logger,
): AdminHandler {
  const add: typeof members.add = (added, addOptions) =>
    members.add(parseAddresses(added), addOptions);
  const listenHost = admin?.host ?? 'localhost';
  const isHostName = isIP(listenHost) === 0;
  const hosts = [...allowedHosts, ...(isHostName ? [listenHost] : [])];
  const { authenticate, onAuthenticated } = adminServer ?? {};
  return adminHandler(
    { replica, snapshots, members: { ...members, add }, users, tlsStatus: tlsAcceptor?.tlsStatus },
    { authenticate, onAuthenticated, hosts, logger, version: serverVersion.rsl },
  );
}

/** Converts addresses from the dashboard, which use `--members` syntax, to `startNode` format. */
function parseAddresses(members: MemberAddresses): MemberAddresses {
  const parsed: Record<string, Addresses> = {};
  try {
    for (const [id, address] of Object.entries(members))
      parsed[id] =
        typeof address === 'string' ? parseMember(`${id}=${address}`).addresses : address;
  } catch (error) {
    throw new InvalidOptionError('address', (error as Error).message);
  }
  return parsed;
}
