/** `rsl-server join`: gets a group's member list, and starts a replica that waits to be added. */
import { InvalidOptionError, type PeerAddress } from '@rsl/core';
import type { ConnectAdminOptions } from '@rsl/node/internal';
import { formatAddress } from '@rsl/transport-tcp';
import { memberConnectOptionsOf, withConnection } from 'rsl/internal';
import { hasLog } from './log-store.ts';
import type { JoinSettings } from './start-settings.ts';
import { startServer } from './start.ts';

export async function joinGroup({ member, ...settings }: JoinSettings): Promise<void> {
  const members = await fetchMembers(memberConnectOptionsOf(member, settings), settings);
  await startServer({ ...settings, members });
}

/**
 * Fetches the list of the other members. If that fails on a restart, returns [], because the
 * replica can use the list in its log.
 */
async function fetchMembers(
  member: ConnectAdminOptions,
  { id, listen, ...settings }: Omit<JoinSettings, 'member'>,
): Promise<readonly PeerAddress[]> {
  const isRestart = hasLog(settings);
  const status = await withConnection(member, (node) => node.call('node.identity')).catch(
    (error: unknown) => {
      if (isRestart) return undefined;
      throw error;
    },
  );
  if (status === undefined) return [];
  const { members } = status;
  const transport = settings.transport === 'rdma' ? 'rdma' : 'tcp';
  const address = members.find((peer) => peer.id === id)?.addresses[transport];
  if (!isRestart && address !== undefined && address !== formatAddress(listen)) {
    throw new InvalidOptionError('--id', `${id} is already a member, at ${address}; use a new ID`);
  }
  // Omit this replica's own entry, which is outdated if `--listen` has changed. The replica then
  // uses `--listen` to update its address in the group's configuration.
  return members.filter((peer) => peer.id !== id);
}
