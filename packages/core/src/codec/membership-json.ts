/** Stores memberships as JSON, so that they are readable on disk. Parsing validates every field. */
import type { Addresses, InitialState, Member, Membership } from '../paxos/membership.ts';
import { isDigest } from './membership-codec.ts';

const nameLengthMax = 128;
const replicaIdMax = 65_535;

/** Encodes a membership as UTF-8 JSON. The names of its properties are thus part of the formats. */
export const membershipToJson = (membership: Membership): Uint8Array =>
  Buffer.from(JSON.stringify(membership), 'utf8');

/** Decodes UTF-8 JSON. Returns undefined unless the bytes hold a valid membership. */
export function membershipFromJson(bytes: Uint8Array): Membership | undefined {
  let parsed: unknown;
  try {
    parsed = JSON.parse(new TextDecoder('utf-8', { fatal: true }).decode(bytes));
  } catch {
    return undefined;
  }
  return parseMembership(parsed);
}

function parseMembership(parsed: unknown): Membership | undefined {
  if (!isObject(parsed)) return undefined;
  const { cookie, group, number, firstSlot } = parsed;
  if (!isName(group)) return undefined;
  if (!isNonNegativeInteger(number) || !isNonNegativeInteger(firstSlot)) return undefined;
  const members = parseMembers(parsed['members']);
  const previous = parseMembers(parsed['previous']);
  if (members === undefined || previous === undefined) return undefined;
  if (cookie !== undefined && typeof cookie !== 'string') return undefined;
  const cookieField = cookie === undefined ? {} : { cookie };
  const membership = { group, number, firstSlot, members, previous, ...cookieField };
  if (parsed['initialState'] === undefined) return membership;
  const initialState = parseInitialState(parsed['initialState']);
  return initialState && { ...membership, initialState };
}

function parseInitialState(value: unknown): InitialState | undefined {
  if (!isObject(value)) return undefined;
  const { slot, digest, from } = value;
  if (!isNonNegativeInteger(slot) || slot === 0 || !isDigest(digest)) return undefined;
  if (from === undefined) return { slot, digest };
  return isName(from) ? { slot, digest, from } : undefined;
}

function parseMembers(value: unknown): Member[] | undefined {
  if (!Array.isArray(value)) return undefined;
  const members = value.map(parseMember);
  return members.every((member) => member !== undefined) ? members : undefined;
}

function parseMember(value: unknown): Member | undefined {
  if (!isObject(value)) return undefined;
  const { id, store, role } = value;
  if (!isNonNegativeInteger(id) || id > replicaIdMax) return undefined;
  if (!isName(store)) return undefined;
  if (role !== 'voter' && role !== 'observer') return undefined;
  const addresses = parseAddresses(value['addresses']);
  return addresses && { id, store, role, addresses };
}

function parseAddresses(value: unknown): Addresses | undefined {
  if (!isObject(value)) return undefined;
  // Do not copy the object. With a key such as "1000", a copy would have room for 1,000 items.
  const isValid = Object.values(value).every((address) => typeof address === 'string');
  return isValid ? (value as Addresses) : undefined;
}

const isName = (value: unknown): value is string =>
  typeof value === 'string' && value.length > 0 && value.length <= nameLengthMax;

const isObject = (value: unknown): value is Record<string, unknown> =>
  typeof value === 'object' && value !== null && !Array.isArray(value);

const isNonNegativeInteger = (value: unknown): value is number =>
  Number.isSafeInteger(value) && (value as number) >= 0 && !Object.is(value, -0);
