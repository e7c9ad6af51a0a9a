/** Parses the member lists that users write, such as `{ 1: 'db1:7001' }`. */
import { describeValue, isRecord, parseHostPort } from '@rsl/client/internal';
import { type Addresses, InvalidOptionError, type PeerAddress, type ReplicaId } from '@rsl/core';
import { formatAddress } from '@rsl/transport-tcp';

/**
 * Where a member is reached: `host:port` for both peers and clients, or one address for each
 * transport, as in `{ rdma: '10.0.0.1:7001', client: 'db1:7001' }`.
 */
export type MemberAddress = string | Addresses;

/** The addresses of members, by ID. */
export type MemberAddresses = Readonly<Record<ReplicaId, MemberAddress>>;

const idMax = 65_535;
/** The maximum number of addresses that a configuration can store for one member. */
const addressesMax = 16;

export function checkId(option: string, id: unknown): asserts id is ReplicaId {
  if (typeof id === 'number' && Number.isInteger(id) && id >= 1 && id <= idMax) return;
  const reason = `expected an ID, which is a number from 1 to ${idMax}, got ${describeValue(id)}`;
  throw new InvalidOptionError(option, reason);
}

/** Returns the members in ascending order of ID. Throws RSL_INVALID_OPTION. */
export function parseMembers(option: string, members: unknown): readonly PeerAddress[] {
  if (!isRecord(members)) {
    const expected = "addresses by ID, such as { 1: '127.0.0.1:7001' }";
    throw new InvalidOptionError(option, `expected ${expected}, got ${describeValue(members)}`);
  }
  const parsed = Object.entries(members).map(([key, address]) => {
    const id = /^[1-9]\d*$/.test(key) ? Number(key) : key;
    checkId(option, id);
    return { id, addresses: parseMemberAddress(`${option}.${id}`, address) };
  });
  for (const { id, addresses } of parsed) {
    const first = parsed.find((other) => other.addresses.tcp === addresses.tcp);
    if (addresses.tcp === undefined || first?.id === id) continue;
    const reason = `members ${first?.id} and ${id} have the same address, ${addresses.tcp}`;
    throw new InvalidOptionError(option, reason);
  }
  return parsed;
}

function parseMemberAddress(option: string, address: unknown): Addresses {
  if (!isRecord(address)) {
    const { host, port } = parseHostPort(option, address);
    const text = formatAddress({ host, port });
    if (port !== 0 && host !== '0.0.0.0' && host !== '::') return { tcp: text, client: text };
    const advice = 'list an address that they can reach, and pass the bind address as `listen`';
    throw new InvalidOptionError(option, `other nodes cannot connect to ${text}; ${advice}`);
  }
  const entries = Object.entries(address);
  if (entries.length === 0 || entries.length > addressesMax) {
    const reason = `expected 1 to ${addressesMax} addresses, got ${entries.length}`;
    throw new InvalidOptionError(option, reason);
  }
  for (const [name, text] of entries) {
    if (name === 'tcp') parseHostPort(`${option}.tcp`, text);
    if (typeof text === 'string') continue;
    throw new InvalidOptionError(
      `${option}.${name}`,
      `expected a string, got ${describeValue(text)}`,
    );
  }
  return { ...address } as Addresses;
}

export const haveSameAddresses = (a: Addresses, b: Addresses): boolean =>
  Object.keys({ ...a, ...b }).every((name) => a[name] === b[name]);

/** The address at which peers reach a member, preferring TCP. */
export const peerAddressOf = (addresses: Addresses): string =>
  addresses.tcp ?? Object.entries(addresses).find(([name]) => name !== 'client')?.[1] ?? '';
