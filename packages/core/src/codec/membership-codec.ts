/**
 * Encodes member lists and *stops*: the Paxos values that end one configuration of a group. Each
 * object is encoded as a *row*, a MessagePack array of its fields.
 */
import { Packr } from 'msgpackr/pack';
import { Unpackr } from 'msgpackr/unpack';
import { crc32 } from '@rsl/bytes';
import { frameError } from '../errors/errors.ts';
import type { InitialState, Member, Membership, ReplicaId } from '../paxos/membership.ts';
import { stopKindByte, type Value } from '../paxos/value.ts';
import { digest64, sealValue } from './checksum.ts';

const packr = new Packr({ useRecords: false });
const unpackr = new Unpackr({ useRecords: false });

/** Encodes a membership canonically: equal memberships yield equal bytes. */
export function encodeMembership(membership: Membership): Uint8Array {
  const { cookie, firstSlot, group, initialState, members, number, previous } = membership;
  const row: unknown[] = [group, number, firstSlot, rowsOf(members), rowsOf(previous)];
  // The last two fields are optional. If there is only a cookie, the initial state is an empty row.
  if (initialState !== undefined || cookie !== undefined) row.push(initialStateRowOf(initialState));
  if (cookie !== undefined) row.push(packedCookieOf(cookie));
  return packr.pack(row);
}

const rowsOf = (members: readonly Member[]): unknown[] =>
  members.map(({ id, store, role, addresses }) => {
    const entries = Object.entries(addresses).sort(([a], [b]) => (a < b ? -1 : 1));
    return [id, store, role, entries];
  });

/**
 * The highest replica ID, which also limits the length of a decoded member list. Decoding
 * ignores the local `membersMax`, so that a replica can still read a larger membership and report
 * that its limit is too low.
 */
const replicaIdMax = 65_535;
const addressesPerMemberMax = 16;

/** Decodes a membership. Throws RSL_FRAME_INVALID if it is malformed. */
export function decodeMembership(bytes: Uint8Array): Membership {
  const row = unpack(bytes);
  if (!Array.isArray(row) || row.length < 5 || row.length > 7) {
    throw frameError('malformed membership');
  }
  const [group, number, firstSlot, members, previous, state = [], cookie] = row as unknown[];
  const hasState = toList(state, /* max */ 3).length > 0;
  return {
    group: toId(group),
    number: toInteger(number, 1, 2 ** 32 - 1),
    firstSlot: toInteger(firstSlot, 1, Number.MAX_SAFE_INTEGER),
    members: toUniqueMembers(members),
    previous: toList(previous, replicaIdMax).map(toMember),
    ...(cookie === undefined ? {} : { cookie: toCookie(cookie) }),
    ...(hasState ? { initialState: toInitialState(state) } : {}),
  };
}

function toUniqueMembers(rows: unknown): readonly Member[] {
  const members = toList(rows, replicaIdMax).map(toMember);
  const ids = new Set(members.map(({ id }) => id));
  if (ids.size === 0 || ids.size < members.length) {
    throw frameError('member list is empty or has duplicate IDs');
  }
  return members;
}

/** The content of a stop value: the next configuration, which starts in the slot after the stop. */
export interface Stop {
  readonly members: readonly Member[];
  /** The member that campaigns right after the stop: the leader, if it remains a voter. */
  readonly nextLeader: ReplicaId;
  /** The application data for the next configuration; see `Membership.cookie`. */
  readonly cookie: string | undefined;
}

/** Encodes a stop as a checksummed Paxos value, for the last slot of a configuration. */
export function createStopValue({ cookie, nextLeader, members }: Stop): Value {
  const cookies = cookie === undefined ? [] : [packedCookieOf(cookie)];
  const row = packr.pack([rowsOf(members), nextLeader, ...cookies]);
  return sealValue(Uint8Array.from([stopKindByte, ...row]));
}

/** Decodes a stop. Throws RSL_FRAME_INVALID if the value is not a valid stop. */
export function decodeStopValue({ bytes }: Pick<Value, 'bytes'>): Stop {
  if (bytes[0] !== stopKindByte) throw frameError('value is not a stop');
  const [members, nextLeader, cookie] = toList(unpack(bytes.subarray(1)), 3);
  return {
    members: toUniqueMembers(members),
    nextLeader: toInteger(nextLeader, 0, replicaIdMax),
    cookie: cookie === undefined ? undefined : toCookie(cookie),
  };
}

/** The maximum size of a membership's cookie (opaque application data), in bytes of UTF-8. */
export const membershipCookieBytesMax = 8_192;

/**
 * Returns the cookie itself, or its UTF-16 code units if MessagePack text could change it. The
 * decoder takes a leading U+FEFF for a byte order mark, and UTF-8 has no lone surrogates.
 */
const packedCookieOf = (cookie: string): string | Uint8Array =>
  /^\uFEFF|\p{Surrogate}/u.test(cookie) ? Buffer.from(cookie, 'utf16le') : cookie;

function toCookie(packed: unknown): string {
  const value = packed instanceof Uint8Array ? Buffer.from(packed).toString('utf16le') : packed;
  if (typeof value === 'string' && Buffer.byteLength(value) <= membershipCookieBytesMax)
    return value;
  throw frameError(`expected a cookie of at most ${membershipCookieBytesMax} bytes`);
}

function unpack(bytes: Uint8Array): unknown {
  try {
    return unpackr.unpack(bytes);
  } catch (error) {
    throw frameError(`malformed membership: ${String(error)}`, { cause: error });
  }
}

/** A checksum for telling apart configurations with the same number. It ignores addresses. */
export function fingerprintOf(membership: Membership): number {
  const members = membership.members.map(({ id, store, role }) => [id, store, role]);
  return crc32(packr.pack([membership.group, membership.number, membership.firstSlot, members]));
}

/** Derives a group ID from the group's name, initial members and initial snapshot, if any. */
export function groupIdOf(name: string, members: readonly Member[], state?: InitialState): string {
  const sorted = [...members].sort((a, b) => a.id - b.id).map((m) => [m.id, m.store]);
  return digest64(JSON.stringify([name, sorted, ...initialStateRowOf(state)]));
}

function initialStateRowOf(initialState: InitialState | undefined): readonly (number | string)[] {
  if (initialState === undefined) return [];
  const { digest, from, slot } = initialState;
  return [slot, digest, ...(from === undefined ? [] : [from])];
}

/** Returns true for the group's first membership, from which the group ID was derived. */
export const isInitialMembership = (name: string, membership: Membership): boolean =>
  groupIdOf(name, membership.members, membership.initialState) === membership.group &&
  membership.firstSlot === (membership.initialState?.slot ?? 0) + 1;

function toInitialState(row: unknown): InitialState {
  const [slot, digest, from] = toList(row, 3);
  if (!isDigest(digest)) throw frameError('expected a SHA-256 digest');
  const source = from === undefined ? {} : { from: toId(from) };
  return { slot: toInteger(slot, 1, Number.MAX_SAFE_INTEGER - 1), digest, ...source };
}

/** Returns true if `value` is a SHA-256 digest in lowercase hexadecimal. */
export const isDigest = (value: unknown): value is string =>
  typeof value === 'string' && /^[0-9a-f]{64}$/.test(value);

function toMember(row: unknown): Member {
  if (!Array.isArray(row) || row.length !== 4) throw frameError('malformed member');
  const [id, store, role, pairs] = row as unknown[];
  if (role !== 'voter' && role !== 'observer') throw frameError('unknown member role');
  const entries = toList(pairs, addressesPerMemberMax).map((pair): [string, string] => {
    const [name, address] = Array.isArray(pair) ? (pair as unknown[]) : [];
    return [toText(name), toText(address)];
  });
  const addresses = Object.fromEntries(entries);
  return { id: toInteger(id, 1, replicaIdMax), store: toId(store), role, addresses };
}

function toList(value: unknown, max: number): unknown[] {
  if (Array.isArray(value) && value.length <= max) return value;
  throw frameError(`expected a list of at most ${max} items`);
}

function toInteger(value: unknown, min: number, max: number): number {
  const isValid = typeof value === 'number' && Number.isSafeInteger(value);
  if (isValid && value >= min && value <= max) return value;
  throw frameError(`expected an integer from ${min} to ${max}`);
}

function toId(value: unknown): string {
  if (typeof value === 'string' && /^[0-9a-f]{16}$/.test(value)) return value;
  throw frameError('expected an ID of 16 hexadecimal digits');
}

function toText(value: unknown): string {
  if (typeof value === 'string' && value.length <= 1_024) return value;
  throw frameError('expected a string of at most 1,024 characters');
}
