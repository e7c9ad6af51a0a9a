/** Applies an edit to a membership, and checks the rules that make a change legal. */
import { membershipCookieBytesMax } from '@rsl/core/internal';
import type { Member, Membership, ReplicaId, StoreId } from '@rsl/core';
import {
  decodeMembership,
  encodeMembership,
  memberOf,
  noGroup,
  votersOf,
} from '@rsl/core/protocol';
import type { MembersEdit, NewMember } from '../api.ts';

/** A placeholder for a new member's store ID (the random ID of its log). The leader fills it in. */
export const placeholderStoreId: StoreId = '0000000000000000';

/**
 * The rules for a change. docs/guide/reconfiguration.md explains what to do when one is broken.
 *
 * - To *move* a member is to change its addresses.
 * - To *renew* a member is to record its new store ID, after its log was lost or rolled back.
 * - The *cookie* is opaque application data.
 */
export const changeRules = {
  'known-member': 'only members can be removed, promoted, demoted, moved or renewed',
  'new-id': 'an added ID must not be a member already',
  'has-address': 'an added or moved member must have an address',
  'valid-members': 'each member must have a valid ID, role and addresses',
  'has-voter': 'a configuration must have at least one voter',
  'members-max': 'a configuration has at most membersMax members',
  'cookie-size': 'a cookie has at most 8 KiB of UTF-8',
  'is-change': 'the new configuration must differ from the current one',
  'needs-renewal': 'a member that runs with the store that is listed cannot be renewed',
  'follows-the-newest': 'a change must be based on the latest configuration',
  'from-member': 'only a member can request a change, but a replica may request its own renewal',
  'one-at-a-time': 'only one change can be in progress at a time',
  'members-compatible': 'members must have the options, limits and versions that the change needs',
  'quorum-is-up': 'a quorum of the next configuration must be able to vote, unless forced',
} as const;

/** The name of a rule, as reported in the `rule` field of an RSL_ILLEGAL_CHANGE error. */
export type ChangeRule = keyof typeof changeRules;

export interface Refusal {
  readonly rule: ChangeRule;
  readonly reason: string;
}

export const isRefusal = (result: Membership | Refusal): result is Refusal => 'rule' in result;

/**
 * Returns the edited membership, or a refusal if the edit breaks a rule. In the result, `group` and
 * `firstSlot` are placeholders, and added or renewed members have the store ID
 * `placeholderStoreId`.
 */
export function applyEdit(
  current: Membership,
  edit: MembersEdit,
  membersMax: number,
): Membership | Refusal {
  const members = new Map(current.members.map((member) => [member.id, member]));
  const refusal =
    removeMembers(members, edit.remove ?? []) ??
    addMembers(members, edit.add ?? []) ??
    updateMembers(members, edit.promote ?? [], () => ({ role: 'voter' })) ??
    updateMembers(members, edit.demote ?? [], () => ({ role: 'observer' })) ??
    moveMembers(members, edit.move ?? []) ??
    updateMembers(members, edit.renew ?? [], () => ({ store: placeholderStoreId }));
  if (refusal !== undefined) return refusal;
  const cookie = edit.cookie ?? current.cookie;
  const target: Membership = {
    group: noGroup,
    number: current.number + 1,
    firstSlot: 1,
    members: [...members.values()].sort((a, b) => a.id - b.id),
    previous: [],
    ...(cookie === undefined ? {} : { cookie }),
  };
  const hasNewStore = target.members.some(({ store }) => store === placeholderStoreId);
  const isChanged = hasNewStore || !isEquivalentMembership(current, target);
  return validateMembership(target, membersMax) ?? (isChanged ? target : noChangeRefusal);
}

/** Checks the rules that do not depend on the current configuration. */
export function validateMembership(target: Membership, membersMax: number): Refusal | undefined {
  const { cookie = '', members } = target;
  if (votersOf(target).length === 0) return refuse('has-voter', 'no voter would remain');
  if (members.length > membersMax) {
    return refuse('members-max', `${members.length} members exceed the limit of ${membersMax}`);
  }
  const addressless = members.find(({ addresses }) => Object.keys(addresses).length === 0);
  if (addressless !== undefined)
    return refuse('has-address', `member ${addressless.id} has no address`);
  const cookieBytes = Buffer.byteLength(cookie);
  if (cookieBytes > membershipCookieBytesMax)
    return refuse('cookie-size', `the cookie has ${cookieBytes} bytes; the limit is 8 KiB`);
  // Every replica must be able to decode the members, once the group has decided on them.
  for (const member of members) {
    try {
      decodeMembership(encodeMembership({ ...target, members: [member] }));
    } catch (error) {
      return refuse('valid-members', `member ${member.id} is invalid: ${(error as Error).message}`);
    }
  }
  return undefined;
}

/**
 * True if `next` is the membership that `target` requested. `placeholderStoreId` in `target` asks
 * for a new store ID, so it matches any ID except the one that the member has in `current`.
 */
export function matchesTarget(next: Membership, target: Membership, current: Membership): boolean {
  const members = target.members.map((member) => {
    const { id, store } = member;
    const nextStore = next.members.find((other) => other.id === id)?.store ?? placeholderStoreId;
    const isResolved =
      store === placeholderStoreId && memberOf(current, id, nextStore) === undefined;
    return isResolved ? { ...member, store: nextStore } : member;
  });
  return isEquivalentMembership(next, { ...target, members });
}

/** True if `target` differs from `current` only in giving member `id` a new store ID. */
export function changesOnlyStoreIdOf(
  id: ReplicaId,
  target: Membership,
  current: Membership,
): boolean {
  const renewed = applyEdit(current, { renew: [id] }, /* membersMax */ Infinity);
  return !isRefusal(renewed) && isEquivalentMembership(renewed, target);
}

/** True if the cookies and the members are equal, including the members' addresses. */
export const isEquivalentMembership = (a: Membership, b: Membership): boolean =>
  a.cookie === b.cookie &&
  a.members.length === b.members.length &&
  b.members.every((member) => a.members.some((other) => isSameMember(other, member)));

const isSameMember = (a: Member, b: Member): boolean =>
  a.role === b.role && a.store === b.store && haveSameIdAndAddresses(a, b);

/** True if both entries describe the same server, even if its log has been replaced. */
export const isSameServer = (a: Member, b: Member): boolean =>
  haveSameIdAndAddresses(a, b) || (a.id === b.id && a.store === b.store);

const haveSameIdAndAddresses = (a: Member, b: Member): boolean =>
  a.id === b.id &&
  Object.keys({ ...a.addresses, ...b.addresses }).every((k) => a.addresses[k] === b.addresses[k]);

export const isEmptyEdit = ({ cookie, ...lists }: MembersEdit): boolean =>
  cookie === undefined && Object.values(lists).every((list?: readonly unknown[]) => !list?.length);

type Members = Map<ReplicaId, Member>;

const refuse = (rule: ChangeRule, reason: string): Refusal => ({ rule, reason });
const noChangeRefusal = refuse('is-change', 'the edit changes nothing');
const notAMember = (id: ReplicaId): Refusal => refuse('known-member', `${id} is not a member`);

function removeMembers(members: Members, ids: readonly ReplicaId[]): Refusal | undefined {
  for (const id of ids) if (!members.delete(id)) return notAMember(id);
  return undefined;
}

function addMembers(members: Members, additions: readonly NewMember[]): Refusal | undefined {
  for (const { addresses, id, role = 'voter' } of additions) {
    if (members.has(id)) return refuse('new-id', `${id} is already a member`);
    members.set(id, { id, store: placeholderStoreId, role, addresses });
  }
  return undefined;
}

function moveMembers(members: Members, moves: readonly Pick<NewMember, 'addresses' | 'id'>[]) {
  const addressesById = new Map(moves.map(({ addresses, id }) => [id, addresses]));
  return updateMembers(members, [...addressesById.keys()], (id) => ({
    addresses: addressesById.get(id) ?? {},
  }));
}

function updateMembers(
  members: Members,
  ids: readonly ReplicaId[],
  update: (id: ReplicaId) => Partial<Member>,
): Refusal | undefined {
  for (const id of ids) {
    const member = members.get(id);
    if (member === undefined) return notAMember(id);
    members.set(id, { ...member, ...update(id) });
  }
  return undefined;
}
