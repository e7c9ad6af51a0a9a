/** `rsl-server join`: starts a replica that trusts a group's members, and waits to be added. */
import { InvalidOptionError, type PeerAddress, type ReplicaStatus } from '@rsl/core';
import { formatAddress, type HostPort } from '@rsl/transport-tcp';
import { withAdminClient } from '../cli-common/admin-client.ts';
import { hasLog } from './log-store.ts';
import type { JoinSettings } from './start-settings.ts';
import { startServer } from './start.ts';

export async function joinGroup({ member, ...settings }: JoinSettings): Promise<void> {
  const members = await fetchMembers(member, settings);
  await startServer({ ...settings, bootstrap: false, members });
}

/** Fetches the member list. If that fails on a restart, returns []: the log has the list too. */
async function fetchMembers(
  member: HostPort,
  { group, id, listen, ...settings }: Omit<JoinSettings, 'member'>,
): Promise<readonly PeerAddress[]> {
  const isRestart = hasLog(settings);
  const status = await fetchStatus(member).catch((error: unknown) => {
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
  return members;
}

export const fetchStatus = (address: HostPort): Promise<ReplicaStatus> =>
  withAdminClient(address, (server) => server.requestJson<ReplicaStatus>('RSL.STATUS'));
