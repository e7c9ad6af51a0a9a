/** Replaces a wildcard listen address, such as 0.0.0.0, with one that clients can connect to. */
import { hostname } from 'node:os';
import type { PeerAddress, Replica } from '@rsl/core';
import { formatAddress, type HostPort, parseAddress } from '@rsl/transport-tcp';
import { peerHostOf } from 'rsl/internal';
import type { StartSettings } from './start-settings.ts';

const isWildcard = (host: string): boolean => host === '0.0.0.0' || host === '::';

/**
 * Returns the address that clients should use for the listen address `bound`. A wildcard host is
 * replaced by one of the following, in order of preference:
 * 1. This server's host in `currentMembers`.
 * 2. This server's host in `--members`.
 * 3. The machine's host name.
 */
export function toAdvertisedAddress(
  bound: string,
  { id, members }: StartSettings,
  currentMembers: readonly PeerAddress[],
): string {
  const { host, port } = parseAddress(bound) as HostPort;
  const entries = [...currentMembers, ...members].filter((member) => member.id === id);
  const usable = [host, ...entries.map(peerHostOf)].find((name) => name && !isWildcard(name));
  return formatAddress({ host: usable ?? hostname(), port });
}

/**
 * Publishes this server's client address as its leader cookie, a string that a leader sends with
 * its heartbeats. Every member can then show where the leader serves clients.
 */
export function advertiseClientAddress(
  replica: Replica,
  bound: string,
  settings: StartSettings,
): void {
  const update = (members: readonly PeerAddress[]): void =>
    replica.setLeaderCookie(toAdvertisedAddress(bound, settings, members));
  update(replica.status().members);
  replica.on('configuration', ({ membership }) => update(membership.members));
}
