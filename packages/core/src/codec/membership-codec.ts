/**
 * Encodes member lists and *stops*: the Paxos values that end one configuration of a group. Each
 * object is encoded as a *row*, a MessagePack array of its fields.
 */
import { Packr } from 'msgpackr/pack';
import { crc32 } from '@rsl/bytes';
import { frameError } from '../errors/errors.ts';
import type { InitialState, Member, Membership, ReplicaId } from '../paxos/membership.ts';
import { stopKindByte, type Value } from '../paxos/value.ts';
import { digest64, sealValue } from './checksum.ts';
import { RowReader } from './row-reader.ts';

const packr = new Packr({ useRecords: false });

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
const addressLengthMax = 1_024;

/** Decodes a membership. Throws RSL_FRAME_INVALID if it is malformed. */
export function decodeMembership(bytes: Uint8Array): Membership {
  const reader = new RowReader(bytes);
  const length = reader.row(5, 7);
  const membership = {
    group: readId(reader),
    number: reader.integer(1, 2 ** 32 - 1),
    firstSlot: reader.integer(1, Number.MAX_SAFE_INTEGER),
    members: readUniqueMembers(reader),
    previous: readMembers(reader),
  };
  const initialState = length > 5 ? readInitialState(reader) : undefined;
  const cookie = length > 6 ? { cookie: readCookie(reader) } : {};
  reader.end();
  return { ...membership, ...cookie, ...(initialState && { initialState }) };
}

const readMembers = (reader: RowReader): Member[] =>
  reader.list(replicaIdMax, () => readMember(reader));

function readUniqueMembers(reader: RowReader): readonly Member[] {
  const members = readMembers(reader);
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
  const reader = new RowReader(bytes.subarray(1));
  const hasCookie = reader.row(2, 3) === 3;
  const stop = {
    members: readUniqueMembers(reader),
    nextLeader: reader.integer(0, replicaIdMax),
    cookie: hasCookie ? readCookie(reader) : undefined,
  };
  reader.end();
  return stop;
}

/** The maximum size of a membership's cookie (opaque application data), in bytes of UTF-8. */
export const membershipCookieBytesMax = 8_192;

/** Returns the cookie, or its UTF-16 code units if it has a lone surrogate, which UTF-8 lacks. */
const packedCookieOf = (cookie: string): string | Uint8Array =>
  /\p{Surrogate}/u.test(cookie) ? Buffer.from(cookie, 'utf16le') : cookie;

function readCookie(reader: RowReader): string {
  const cookie = reader.textOrCodeUnits();
  if (Buffer.byteLength(cookie) <= membershipCookieBytesMax) return cookie;
  throw frameError(`expected a cookie of at most ${membershipCookieBytesMax} bytes`);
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

function readInitialState(reader: RowReader): InitialState | undefined {
  const length = reader.row(0, 3);
  if (length === 0) return undefined;
  const slot = reader.integer(1, Number.MAX_SAFE_INTEGER - 1);
  const digest = length > 1 ? reader.text() : undefined;
  if (!isDigest(digest)) throw frameError('expected a SHA-256 digest');
  return length === 3 ? { slot, digest, from: readId(reader) } : { slot, digest };
}

/** Returns true if `value` is a SHA-256 digest in lowercase hexadecimal. */
export const isDigest = (value: unknown): value is string =>
  typeof value === 'string' && /^[0-9a-f]{64}$/.test(value);

function readMember(reader: RowReader): Member {
  reader.row(4);
  const id = reader.integer(1, replicaIdMax);
  const store = readId(reader);
  const role = reader.text();
  if (role !== 'voter' && role !== 'observer') throw frameError('expected "voter" or "observer"');
  const entries = reader.list(addressesPerMemberMax, () => {
    reader.row(2);
    return [reader.text(), reader.text()] as const;
  });
  const problem = findAddressProblem(entries);
  if (problem !== undefined) throw frameError(`the member ${problem}`);
  return { id, store, role, addresses: Object.fromEntries(entries) };
}

/** Takes a member's `[transport, address]` pairs. Returns a phrase if they cannot be decoded. */
export function findAddressProblem(
  entries: readonly (readonly [string, unknown])[],
): string | undefined {
  if (entries.length > addressesPerMemberMax)
    return `has ${entries.length} addresses; the limit is ${addressesPerMemberMax}`;
  const isText = (text: unknown): boolean =>
    typeof text === 'string' && text.length <= addressLengthMax && !/\p{Surrogate}/u.test(text);
  if (!entries.every(([transport, address]) => isText(transport) && isText(address)))
    return `has an address or transport that is not text of at most ${addressLengthMax} characters`;
  // With a key such as "1000", an object has room for 1,000 items.
  const numeric = entries.find(([transport]) => /^\d+$/.test(transport));
  return numeric && `has the number ${numeric[0]} in place of a transport's name, such as "tcp"`;
}

function readId(reader: RowReader): string {
  const id = reader.text();
  if (/^[0-9a-f]{16}$/.test(id)) return id;
  throw frameError('expected an ID of 16 hexadecimal digits');
}
