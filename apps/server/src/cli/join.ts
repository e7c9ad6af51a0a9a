import { InvalidOptionError, type PeerAddress, type ReplicaStatus } from '@rsl/core';
import { formatAddress, type HostPort } from '@rsl/transport-tcp';
import { hasLog } from './log-store.ts';
import { withAdminClient } from './admin-client.ts';
import type { JoinSettings } from './start-settings.ts';
import { startServer } from './start.ts';

/** `rsl-server join`: starts a replica that follows a group, until a change makes it a member. */
export async function joinGroup({ member, ...settings }: JoinSettings): Promise<void> {
  await startServer({ ...settings, bootstrap: false, members: await membersAt(member, settings) });
}

/** Whom to follow. Once this store has been in a group it knows by itself. */
async function membersAt(
  member: HostPort,
  { group, id, listen, ...settings }: Omit<JoinSettings, 'member'>,
): Promise<readonly PeerAddress[]> {
  const isKnown = hasLog(settings);
  const status = await statusAt(member).catch((error: unknown) => {
    if (isKnown) return undefined;
    throw error;
  });
  if (status === undefined) return [];
  if (status.group !== group) {
    throw new InvalidOptionError('--group', `the member is of group ${status.group}, not ${group}`);
  }
  const members = status.members.map(({ addresses, id: other }) => ({ id: other, addresses }));
  const first = settings.transport === 'rdma' ? 'rdma' : 'tcp';
  const taken = members.find((other) => other.id === id)?.addresses[first];
  if (!isKnown && taken !== undefined && taken !== formatAddress(listen)) {
    const why = `${id} is a member already, at ${taken}; take a number that nobody has`;
    throw new InvalidOptionError('--id', why);
  }
  return members;
}

async function statusAt(member: HostPort): Promise<ReplicaStatus> {
  const text = await withAdminClient(member, (server) => server.request('RSL.STATUS'));
  return JSON.parse(text.toString()) as ReplicaStatus;
}
