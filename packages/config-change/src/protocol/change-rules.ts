import {
  type Addresses,
  type Member,
  type Membership,
  memberOf,
  membershipCookieBytesMax,
  noGroup,
  type ReplicaId,
  type StoreId,
  votersOf,
} from '@rsl/core/protocol';

/** Of a member that is to come, whose store is the one that it has when it comes. */
export const anyStore: StoreId = '0000000000000000';

/** A member that is to come. */
export interface NewMember {
  readonly id: ReplicaId;
  readonly addresses: Addresses;
  /** `voter` unless given. An `observer` replicates and answers reads, and never counts. */
  readonly role?: Member['role'];
}

/**
 * What is to be another in the next configuration. Taken in this order: who is removed may come
 * again in the same change, as somebody new.
 */
export interface MembersEdit {
  readonly remove?: readonly ReplicaId[];
  readonly add?: readonly NewMember[];
  /** Observers that are to vote. */
  readonly promote?: readonly ReplicaId[];
  /** Voters that are to be observers. */
  readonly demote?: readonly ReplicaId[];
  /** Members that can be reached elsewhere from now on. */
  readonly move?: readonly Pick<NewMember, 'addresses' | 'id'>[];
  /** Members that have lost their store, or had an older copy put back, and have a new one (S2). */
  readonly renew?: readonly ReplicaId[];
  /** In place of the one that the configuration has: at most 8 KiB of UTF-8. */
  readonly cookie?: string;
}

/** Why a change is refused: docs/guide/reconfiguration.md says what to do. */
export const changeRules = {
  'known-member': 'only members can be removed, promoted, demoted, moved or renewed',
  'new-id': 'who is added is no member yet',
  'has-address': 'who is added or moved has an address',
  'has-voter': 'somebody votes in every configuration',
  'members-max': 'a configuration has at most membersMax members',
  'cookie-size': 'a cookie has at most 8 KiB of UTF-8',
  'is-change': 'something is another than before',
  'follows-the-newest': 'a change is of the newest configuration',
  'one-at-a-time': 'one change is made after the other',
  'quorum-is-up': 'a quorum of the next configuration is up and has everything, unless forced',
} as const;

/** The name of each rule, which an error carries. */
export type ChangeRule = keyof typeof changeRules;

/** Nothing changes. */
export interface Refusal {
  readonly rule: ChangeRule;
  readonly reason: string;
}

export const isRefusal = (of: Membership | Refusal): of is Refusal => 'rule' in of;

/** The configuration that is wanted after `current`; its first slot and new stores are open. */
export function applyEdit(
  current: Membership,
  edit: MembersEdit,
  membersMax: number,
): Membership | Refusal {
  const members = new Map(current.members.map((member) => [member.id, member]));
  const why =
    removed(members, edit.remove ?? []) ??
    added(members, edit.add ?? []) ??
    changed(members, edit.promote ?? [], () => ({ role: 'voter' })) ??
    changed(members, edit.demote ?? [], () => ({ role: 'observer' })) ??
    moved(members, edit.move ?? []) ??
    changed(members, edit.renew ?? [], () => ({ store: anyStore }));
  if (why !== undefined) return why;
  const cookie = edit.cookie ?? current.cookie;
  const wanted: Membership = {
    group: noGroup,
    number: current.number + 1,
    firstSlot: 1,
    members: [...members.values()].sort((a, b) => a.id - b.id),
    previous: [],
    ...(cookie === undefined ? {} : { cookie }),
  };
  const isNew = wanted.members.some(({ store }) => store === anyStore);
  const isOther = isNew || !isEquivalentMembership(current, wanted);
  return validateMembership(wanted, membersMax) ?? (isOther ? wanted : unchanged);
}

/** What is wrong with a configuration by itself, whoever wants it. */
export function validateMembership(wanted: Membership, membersMax: number): Refusal | undefined {
  const { cookie = '', members } = wanted;
  if (votersOf(wanted).length === 0) return no('has-voter', 'nobody would vote');
  if (members.length > membersMax) {
    return no('members-max', `${members.length} members are more than ${membersMax}`);
  }
  const bare = members.find(({ addresses }) => Object.keys(addresses).length === 0);
  if (bare !== undefined) return no('has-address', `member ${bare.id} has no address`);
  const cookieBytes = Buffer.byteLength(cookie);
  if (cookieBytes <= membershipCookieBytesMax) return undefined;
  return no('cookie-size', `a cookie of ${cookieBytes} bytes`);
}

/**
 * `made` is what was wanted in place of `current`: whoever was to come has come, with a store that
 * was no member before.
 */
export function matchesTarget(made: Membership, wanted: Membership, current: Membership): boolean {
  const members = wanted.members.map((member) => {
    const { id, store } = member;
    const own = made.members.find((one) => one.id === id)?.store ?? anyStore;
    const hasCome = store === anyStore && memberOf(current, id, own) === undefined;
    return hasCome ? { ...member, store: own } : member;
  });
  return isEquivalentMembership(made, { ...wanted, members });
}

/** The same members, in the same roles and places. */
export const isEquivalentMembership = (of: Membership, wanted: Membership): boolean =>
  of.cookie === wanted.cookie &&
  of.members.length === wanted.members.length &&
  wanted.members.every((member) => of.members.some((other) => isLike(other, member)));

function isLike(one: Member, wanted: Member): boolean {
  const places = (addresses: Addresses): string =>
    JSON.stringify(Object.entries(addresses).sort(([a], [b]) => (a < b ? -1 : 1)));
  const { id, role, store } = wanted;
  if (one.id !== id || one.role !== role) return false;
  return one.store === store && places(one.addresses) === places(wanted.addresses);
}

type Members = Map<ReplicaId, Member>;

const no = (rule: ChangeRule, reason: string): Refusal => ({ rule, reason });
const unchanged = no('is-change', 'the members are like that already');
const stranger = (id: ReplicaId): Refusal => no('known-member', `${id} is no member`);

function removed(members: Members, ids: readonly ReplicaId[]): Refusal | undefined {
  for (const id of ids) if (!members.delete(id)) return stranger(id);
  return undefined;
}

function added(members: Members, news: readonly NewMember[]): Refusal | undefined {
  for (const { addresses, id, role = 'voter' } of news) {
    if (members.has(id)) return no('new-id', `${id} is a member already`);
    members.set(id, { id, store: anyStore, role, addresses });
  }
  return undefined;
}

function moved(members: Members, to: readonly Pick<NewMember, 'addresses' | 'id'>[]) {
  const places = new Map(to.map(({ addresses, id }) => [id, addresses]));
  return changed(members, [...places.keys()], (id) => ({ addresses: places.get(id) ?? {} }));
}

function changed(
  members: Members,
  ids: readonly ReplicaId[],
  how: (id: ReplicaId) => Partial<Member>,
): Refusal | undefined {
  for (const id of ids) {
    const member = members.get(id);
    if (member === undefined) return stranger(id);
    members.set(id, { ...member, ...how(id) });
  }
  return undefined;
}
