/** Describes this replica's connections, for its status and for calls that have timed out. */
import type { PeerStatus } from '../../api/replica-status.ts';
import type { EngineStatus } from '../../boundary.ts';
import type { ReplicaId } from '../../paxos/membership.ts';

/** Returns one indented line for each replica. Every line starts with a line break. */
export function listConnections(peers: readonly PeerStatus[], self: ReplicaId): string {
  const lines = peers.map(({ id, addresses, connected, lastError }) => {
    // Omit the client address, which replicas never dial.
    const dialed = Object.entries(addresses).filter(([name]) => name !== 'client');
    const texts = dialed.map(([name, text]) => (dialed.length === 1 ? text : `${name} ${text}`));
    const where = texts.length === 0 ? '' : ` at ${texts.join(', ')}`;
    const outcome = connected ? 'connected' : (lastError ?? 'not connected');
    return `\n  replica ${id}${where}: ${id === self ? 'this replica' : outcome}`;
  });
  return lines.join('');
}

/** Returns sentences that say whether the group exists and which replicas are connected. */
export function describeConnections(status: EngineStatus, self: ReplicaId): string {
  const { alarms, members, noLeaderReason, peers } = status;
  const alarm = alarms.find(({ kind }) => kind === 'unknown-members' || kind === 'not-admitted');
  if (alarm !== undefined) return `This replica cannot reach its group: ${alarm.message}`;
  const reason =
    noLeaderReason === undefined ? '' : `There is no leader, because ${noLeaderReason}. `;
  if (members.length > 0) return `${reason}The members are:${listConnections(members, self)}`;
  const problem =
    'This replica has no group yet. If the group has never existed, create it once, with ' +
    'createGroup() or `rsl create-group`';
  if (peers.length === 0) return problem;
  return `${problem}. This replica has tried:${listConnections(peers, self)}`;
}
