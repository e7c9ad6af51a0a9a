/** `rsl-server join`: gets a group's member list, and starts a replica that waits to be added. */
import { InvalidOptionError, type PeerAddress, type ReplicaStatus } from '@rsl/core';
import { formatAddress } from '@rsl/transport-tcp';
import { type ServerAddress, withAdminClient } from '../cli-common/admin-client.ts';
import { withReplicaCredentials } from '../cli-common/credential-options.ts';
import { hasLog } from './log-store.ts';
import type { JoinSettings } from './start-settings.ts';
import { startServer } from './start.ts';

export async function joinGroup({ member, ...settings }: JoinSettings): Promise<void> {
  const server = { ...withReplicaCredentials(member, settings), group: settings.group };
  const members = await fetchMembers(server, settings);
  await startServer({ ...settings, members });
}

/**
 * Fetches the list of the other members. If that fails on a restart, returns [], because the
 * replica can use the list in its log.
 */
async function fetchMembers(
  server: ServerAddress,
  { group, id, listen, ...settings }: Omit<JoinSettings, 'member'>,
): Promise<readonly PeerAddress[]> {
  const isRestart = hasLog(settings);
  const status = await fetchStatus(server).catch((error: unknown) => {
    if (isRestart) return undefined;
    throw error;
  });
  if (status === undefined) return [];
  if (status.group !== group) {
    throw new InvalidOptionError('--group', `the member is in group ${status.group}, not ${group}`);
  }
  const members = status.members.map((peer) => ({ id: peer.id, addresses: peer.addresses }));
  const transport = settings.transport === 'rdma' ? 'rdma' : 'tcp';
  const address = members.find((peer) => peer.id === id)?.addresses[transport];
  if (!isRestart && address !== undefined && address !== formatAddress(listen)) {
    throw new InvalidOptionError('--id', `${id} is already a member, at ${address}; use a new ID`);
  }
  // Omit this replica's own entry, which is outdated if `--listen` has changed. The replica then
  // uses `--listen` to update its address in the group's configuration.
  return members.filter((peer) => peer.id !== id);
}

const fetchStatus = (address: ServerAddress): Promise<ReplicaStatus> =>
  withAdminClient(address, (server) => server.requestJson<ReplicaStatus>('RSL.STATUS'));
