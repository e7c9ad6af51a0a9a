/** Parses and formats member addresses in the syntax of `--members`. */
import type { Addresses, PeerAddress } from '@rsl/core';
import { formatAddress, parseAddress } from '@rsl/transport-tcp';
import { InvalidArgumentError } from 'commander';

const membersMax = 31;

/**
 * Parses `ID=HOST:PORT,…`. An entry may end in `/HOST:PORT`, if the member serves clients at
 * another address than its peers.
 */
export function parseMemberList(text: string): readonly PeerAddress[] {
  const members = splitMemberList(text).map(parseMember);
  const hasDuplicates = (values: readonly unknown[]): boolean =>
    new Set(values).size < values.length;
  if (hasDuplicates(members.map(({ id }) => id))) {
    throw new InvalidArgumentError('Two members have the same ID.');
  }
  if (hasDuplicates(members.flatMap(({ addresses }) => [...new Set(Object.values(addresses))]))) {
    throw new InvalidArgumentError('Two members have the same address.');
  }
  return members;
}

/** Splits a list that has one entry per member. Throws InvalidArgumentError if it is too long. */
export function splitMemberList(text: string): readonly string[] {
  const parts = text.split(',');
  if (parts.length <= membersMax) return parts;
  throw new InvalidArgumentError(`Expected at most ${membersMax} members, got ${parts.length}.`);
}

export function parseMember(part: string): PeerAddress {
  const [, id = '', peerText = '', clientText] = /^(\d{1,5})=([^/]+)(?:\/(.+))?$/.exec(part) ?? [];
  const isRdma = peerText.startsWith('rdma:');
  const peer = normalizeAddress(isRdma ? peerText.slice('rdma:'.length) : peerText);
  const client = clientText === undefined ? peer : normalizeAddress(clientText);
  if (peer === undefined || client === undefined || Number(id) < 1 || Number(id) > 65_535) {
    throw new InvalidArgumentError(
      `'${part}' is not ID=HOST:PORT or ID=HOST:PORT/HOST:PORT (IDs and ports are 1 to 65535).`,
    );
  }
  return { id: Number(id), addresses: { [isRdma ? 'rdma' : 'tcp']: peer, client } };
}

/** Returns the canonical form, or undefined if the address is invalid or has port 0. */
function normalizeAddress(text: string): string | undefined {
  const parsed = parseAddress(text);
  return parsed === undefined || parsed.port === 0 ? undefined : formatAddress(parsed);
}

/** Formats the address at which peers reach a replica, preferring TCP. Returns '' if none. */
export function formatReplicaAddress({ rdma, tcp }: Addresses): string {
  return tcp ?? (rdma === undefined ? '' : `rdma:${rdma}`);
}

/** Returns the host at which peers reach the given member. */
export const peerHostOf = ({ addresses }: PeerAddress): string | undefined =>
  parseAddress(addresses['tcp'] ?? addresses['rdma'] ?? '')?.host;
