import { Packr } from 'msgpackr/pack';
import { Unpackr } from 'msgpackr/unpack';
import { FrameError } from '../errors/errors.ts';
import type {
  Addresses,
  InitialState,
  Member,
  Membership,
  ReplicaId,
} from '../paxos/membership.ts';
import { stopByte, type Value } from '../paxos/value.ts';
import { crc32, digest64 } from './checksum.ts';

const packr = new Packr({ useRecords: false });
const unpackr = new Unpackr({ useRecords: false });

/** Rare, so msgpack; a fixed order of fields, so that equal memberships give equal bytes. */
export function encodeMembership(m: Membership): Uint8Array {
  const founding = stateOf(m.initialState);
  const rest = m.cookie === undefined ? [founding] : [founding, m.cookie];
  const lists = [rowsOf(m.members), rowsOf(m.previous)];
  const isPlain = m.initialState === undefined && m.cookie === undefined;
  return packr.pack([m.group, m.number, m.firstSlot, ...lists, ...(isPlain ? [] : rest)]);
}

const rowsOf = (members: readonly Member[]): unknown[] =>
  members.map((one) => [
    one.id,
    one.store,
    one.role,
    Object.entries(one.addresses).sort(([a], [b]) => (a < b ? -1 : 1)),
  ]);

/** FrameError for anything that is no membership. */
export function decodeMembership(bytes: Uint8Array, membersMax: number): Membership {
  const row = unpacked(bytes);
  if (!Array.isArray(row) || row.length < 5 || row.length > 7) {
    throw new FrameError('no membership');
  }
  const [group, number, firstSlot, members, previous, began = [], cookie] = row as unknown[];
  const isFounded = list(began, 3).length > 0;
  return {
    group: hex(group),
    number: integer(number, 1, 2 ** 32 - 1),
    firstSlot: integer(firstSlot, 1, Number.MAX_SAFE_INTEGER),
    members: setOf(members, membersMax),
    previous: list(previous, membersMax).map(member),
    ...(cookie === undefined ? {} : { cookie: cookieOf(cookie) }),
    ...(isFounded ? { initialState: founding(began) } : {}),
  };
}

/** Each id once, and at least one. */
function setOf(rows: unknown, membersMax: number): readonly Member[] {
  const members = list(rows, membersMax).map(member);
  const ids = new Set(members.map(({ id }) => id));
  if (ids.size === 0 || ids.size < members.length) throw new FrameError('no set of members');
  return members;
}

/** What a stop decides: the next configuration, but for its place (R9). */
export interface Stop {
  readonly members: readonly Member[];
  /** Who stands first in it, at once: the leader of this one, if it stays (R10). */
  readonly nextLeader: ReplicaId;
  readonly cookie: string | undefined;
}

/** The value of the slot that ends a configuration. */
export function sealStop({ cookie, nextLeader, members }: Stop): Value {
  const row = packr.pack([rowsOf(members), nextLeader, ...(cookie === undefined ? [] : [cookie])]);
  const bytes = Uint8Array.from([stopByte, ...row]);
  return { bytes, checksum: crc32(bytes) };
}

/** FrameError for anything that is no stop. */
export function readStop({ bytes }: Pick<Value, 'bytes'>, membersMax: number): Stop {
  if (bytes[0] !== stopByte) throw new FrameError('no stop');
  const row = list(unpacked(bytes.subarray(1)), 3);
  const [members, heir, cookie] = row;
  return {
    members: setOf(members, membersMax),
    nextLeader: integer(heir, 0, 65_535),
    cookie: cookie === undefined ? undefined : cookieOf(cookie),
  };
}

/** Of UTF-8. */
export const membershipCookieBytesMax = 8_192;

function cookieOf(value: unknown): string {
  if (typeof value === 'string' && Buffer.byteLength(value) <= membershipCookieBytesMax)
    return value;
  throw new FrameError(`no cookie of up to ${membershipCookieBytesMax} bytes`);
}

function unpacked(bytes: Uint8Array): unknown {
  try {
    return unpackr.unpack(bytes);
  } catch (error) {
    throw new FrameError(`no membership: ${String(error)}`);
  }
}

/** Tells configurations of the same number apart, in every frame (S10); addresses may differ. */
export function fingerprintOf(m: Membership): number {
  const members = m.members.map(({ id, store, role }) => [id, store, role]);
  return crc32(packr.pack([m.group, m.number, m.firstSlot, members]));
}

/** The id of a group: a hash of its name, first members, sorted, and what it began with (S10). */
export function groupIdOf(name: string, members: readonly Member[], began?: InitialState): string {
  const sorted = [...members].sort((a, b) => a.id - b.id).map((m) => [m.id, m.store]);
  return digest64(JSON.stringify([name, sorted, ...stateOf(began)]));
}

function stateOf(founding: InitialState | undefined): readonly (number | string)[] {
  if (founding === undefined) return [];
  const { digest, from, slot } = founding;
  return [slot, digest, ...(from === undefined ? [] : [from])];
}

/** It is what its group id says that the group with this name began as (S10). */
export const isInitialMembership = (name: string, m: Membership): boolean =>
  groupIdOf(name, m.members, m.initialState) === m.group &&
  m.firstSlot === (m.initialState?.slot ?? 0) + 1;

function founding(row: unknown): InitialState {
  const [slot, digest, from] = list(row, 3);
  if (!isDigest(digest)) throw new FrameError('no digest');
  const known = from === undefined ? {} : { from: hex(from) };
  return { slot: integer(slot, 1, Number.MAX_SAFE_INTEGER - 1), digest, ...known };
}

/** SHA-256, in hexadecimal digits. */
export const isDigest = (value: unknown): value is string =>
  typeof value === 'string' && /^[0-9a-f]{64}$/.test(value);

function member(row: unknown): Member {
  if (!Array.isArray(row) || row.length !== 4) throw new FrameError('no member');
  const [id, store, role, addresses] = row as unknown[];
  if (role !== 'voter' && role !== 'observer') throw new FrameError('a member of no known role');
  const entries = list(addresses, 16).map((pair): [string, string] => {
    const [name, address] = Array.isArray(pair) ? (pair as unknown[]) : [];
    return [text(name), text(address)];
  });
  const known: Addresses = Object.fromEntries(entries);
  return { id: integer(id, 1, 65_535), store: hex(store), role, addresses: known };
}

function list(value: unknown, max: number): unknown[] {
  if (!Array.isArray(value) || value.length > max) throw new FrameError(`no list of up to ${max}`);
  return value;
}

function integer(value: unknown, min: number, max: number): number {
  const ok = Number.isSafeInteger(value) && (value as number) >= min && (value as number) <= max;
  if (!ok) throw new FrameError('an integer out of range');
  return value as number;
}

function hex(value: unknown): string {
  if (typeof value !== 'string' || !/^[0-9a-f]{16}$/.test(value)) throw new FrameError('no id');
  return value;
}

function text(value: unknown): string {
  if (typeof value !== 'string' || value.length > 1_024) throw new FrameError('no text');
  return value;
}
