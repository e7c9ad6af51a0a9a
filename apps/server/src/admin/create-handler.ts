/** Adapts the server's node to @rsl/admin. */
import { isIP } from 'node:net';
import { type AdminHandler, adminHandler } from '@rsl/admin';
import type { Logger } from '@rsl/core';
import type { RslNode } from '@rsl/node';
import { parseMemberAddresses } from 'rsl/internal';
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
    members.add(parseMemberAddresses(added), addOptions);
  const listenHost = admin?.host ?? 'localhost';
  const isHostName = isIP(listenHost) === 0;
  const hosts = [...allowedHosts, ...(isHostName ? [listenHost] : [])];
  const { authenticate, onAuthenticated } = adminServer ?? {};
  return adminHandler(
    { replica, snapshots, members: { ...members, add }, users, tlsStatus: tlsAcceptor?.tlsStatus },
    { authenticate, onAuthenticated, hosts, logger, version: serverVersion.rsl },
  );
}
