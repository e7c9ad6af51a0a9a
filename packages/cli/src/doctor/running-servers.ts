/** Finds the running nodes of the group, and reads their status and clocks. */
import type { PeerAddress, ReplicaStatus } from '@rsl/core';
import type { AdminConnection } from '@rsl/node';
import type { OperationResult } from '@rsl/node/internal';
import { formatAddress, type HostPort, parseAddress } from '@rsl/transport-tcp';
import { memberConnectOptionsOf, withConnection } from '../common/remote.ts';
import type { DoctorSettings } from './finding.ts';

export const networkTimeoutMs = 3_000;

export interface RunningServer extends OperationResult<'node.identity'> {
  /** How far the node's clock is ahead of this machine's, give or take `uncertaintyMs`. */
  readonly offsetMs: number;
  readonly uncertaintyMs: number;
  /** This and `openFiles` are read only from the node that is being checked. */
  readonly status?: ReplicaStatus;
  readonly openFiles?: OperationResult<'node.open-files'>;
}

export interface RunningServers {
  /** The node at the listen address, if it is the member that the settings describe. */
  readonly local: RunningServer | undefined;
  /** Why `local` is undefined. */
  readonly localError: Error | undefined;
  /** Why the request to the address given by the `--member` flag failed. */
  readonly memberError: Error | undefined;
  /** The addresses of all other members, whether or not they are running. */
  readonly peers: readonly PeerAddress[];
  /** The other members that answered and reported their time. */
  readonly others: readonly RunningServer[];
}

const clientAddressOf = (member: PeerAddress | undefined): HostPort | undefined =>
  parseAddress(member?.addresses.client ?? member?.addresses.tcp ?? '');

export const listenAddressOf = ({ id, listen, members }: DoctorSettings): HostPort | undefined =>
  listen ?? clientAddressOf(members?.find((member) => member.id === id));

export async function findRunningServers(settings: DoctorSettings): Promise<RunningServers> {
  const { id } = settings;
  const [local, memberAnswer] = await Promise.all([
    queryServer(listenAddressOf(settings), settings, id, readLocalNode),
    queryServer(settings.member, settings),
  ]);
  const known = local.server ?? memberAnswer.server;
  const members = known?.members.length ? known.members : (settings.members ?? []);
  const self = id ?? local.server?.self;
  const peers = members.filter((peer) => peer.id !== self);
  const peerQueries = peers.map(async (peer) =>
    peer.id === memberAnswer.server?.self
      ? memberAnswer
      : queryServer(clientAddressOf(peer), settings, peer.id),
  );
  const others = [...new Set([memberAnswer, ...(await Promise.all(peerQueries))])]
    .flatMap(({ server }) => server ?? [])
    .filter((server) => server.self !== self && Number.isFinite(server.offsetMs));
  return {
    local: local.server,
    localError: local.error,
    memberError: memberAnswer.error,
    peers,
    others,
  };
}

async function queryServer(
  address: HostPort | undefined,
  settings: DoctorSettings,
  id?: number,
  read = readClock,
): Promise<{ readonly server?: RunningServer; readonly error?: Error }> {
  if (address === undefined) return {};
  try {
    const options = { ...memberConnectOptionsOf(address, settings), timeoutMs: networkTimeoutMs };
    const server = await withConnection(options, read);
    if (id === undefined || server.self === id) return { server };
    const { group, self } = server;
    return { error: new Error(`${formatAddress(address)} is member ${self} of group ${group}`) };
  } catch (error) {
    return { error: error as Error };
  }
}

async function readClock(node: AdminConnection): Promise<RunningServer> {
  const sentAtMs = Date.now();
  const identity = await node.call('node.identity', {}, { timeoutMs: networkTimeoutMs });
  const uncertaintyMs = Math.ceil((Date.now() - sentAtMs + 1) / 2);
  const roundTripMidpointMs = sentAtMs + uncertaintyMs;
  return { ...identity, offsetMs: identity.clockMs - roundTripMidpointMs, uncertaintyMs };
}

const readLocalNode = async (node: AdminConnection): Promise<RunningServer> => ({
  ...(await readClock(node)),
  status: await node.call('node.status'),
  openFiles: await node.call('node.open-files'),
});
