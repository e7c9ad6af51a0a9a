/** Finds the running servers of the group, and reads their status and clocks. */
import type { PeerAddress, ReplicaStatus } from '@rsl/core';
import { formatAddress, type HostPort, parseAddress } from '@rsl/transport-tcp';
import { type AdminClient, withAdminClient } from '../cli-common/admin-client.ts';
import { withReplicaCredentials } from '../cli-common/credential-options.ts';
import { peerHostOf } from '../members/member-list.ts';
import type { DoctorSettings } from './finding.ts';

export const networkTimeoutMs = 3_000;

interface ServerStatus extends ReplicaStatus {
  readonly server: {
    readonly clockMs: number;
    /** `limit` is null if unlimited. `reserve` is the number of files that clients may not use. */
    readonly openFiles: { readonly limit: number | null; readonly reserve: number };
  };
}

export interface RunningServer {
  readonly status: ServerStatus;
  /** How far the server's clock is ahead of this machine's, give or take `uncertaintyMs`. */
  readonly offsetMs: number;
  readonly uncertaintyMs: number;
}

export interface RunningServers {
  /** The server at `--client`, if it is the member that the settings describe. */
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

export async function findRunningServers(settings: DoctorSettings): Promise<RunningServers> {
  const { client, id } = settings;
  const [local, memberAnswer] = await Promise.all([
    queryServer(client, settings, id),
    queryServer(settings.member, settings),
  ]);
  const knownStatus = (local.server ?? memberAnswer.server)?.status;
  const members = knownStatus?.members.length ? knownStatus.members : (settings.members ?? []);
  const self = id ?? local.server?.status.self;
  const peers = members.filter((peer) => peer.id !== self);
  // The leader's client port is in `leaderCookie`. The other members' client ports are unknown, so
  // try the port of `--client`.
  const peerQueries = peers.map(async (peer) => {
    if (peer.id === memberAnswer.server?.status.self) return memberAnswer;
    const host = peerHostOf(peer);
    const leaderAddress = peer.id === knownStatus?.leader ? knownStatus.leaderCookie : undefined;
    const port = (parseAddress(leaderAddress ?? '') ?? client)?.port;
    return queryServer(host && port ? { host, port } : undefined, settings, peer.id);
  });
  const others = [...new Set([memberAnswer, ...(await Promise.all(peerQueries))])]
    .flatMap(({ server }) => server ?? [])
    .filter(({ offsetMs, status }) => status.self !== self && Number.isFinite(offsetMs));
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
): Promise<{ readonly server?: RunningServer; readonly error?: Error }> {
  if (address === undefined) return {};
  try {
    const target = withReplicaCredentials(address, settings);
    const server = await withAdminClient(target, readStatus, { timeoutMs: networkTimeoutMs });
    const { group, self } = server.status;
    const hasExpectedId = id === undefined || self === id;
    if (group === settings.group && hasExpectedId) return { server };
    return { error: new Error(`${formatAddress(address)} is member ${self} of group ${group}`) };
  } catch (error) {
    return { error: error as Error };
  }
}

async function readStatus(client: AdminClient): Promise<RunningServer> {
  // The first round trip includes the time to connect, so only the second is measured.
  await client.request('RSL.STATUS');
  const sentAtMs = Date.now();
  const status = await client.requestJson<ServerStatus>('RSL.STATUS');
  const uncertaintyMs = Math.ceil((Date.now() - sentAtMs + 1) / 2);
  const roundTripMidpointMs = sentAtMs + uncertaintyMs;
  return { status, offsetMs: status.server.clockMs - roundTripMidpointMs, uncertaintyMs };
}
