/** Groups, their members and their configurations. */
import type { Slot } from './slot.ts';

/** Identifies a replica within its group: 1 … 65,535. Zero means no replica. */
export type ReplicaId = number;

/**
 * Identifies a store (a replica's log): 16 random lower-case hex digits. A wiped log gets
 * a new ID.
 */
export type StoreId = string;

/** Identifies a group: 16 lower-case hex digits, a hash of its name and initial members. */
export type GroupId = string;

/** A replica's addresses by transport name, for example `{ tcp: 'db1.example:7001' }`. */
export type Addresses = Readonly<Record<string, string>>;

/** A replica and the addresses at which it can be reached. */
export interface PeerAddress {
  readonly id: ReplicaId;
  readonly addresses: Addresses;
}

/**
 * An entry in a configuration, identified by both its replica ID and the ID of its store (its log).
 * A replica whose store was wiped, replaced or copied may have forgotten promises, so it is no
 * longer the same member and must not promise or vote.
 */
export interface Member {
  readonly id: ReplicaId;
  readonly store: StoreId;
  readonly role: 'voter' | 'observer';
  readonly addresses: Addresses;
}

/** A configuration of a group: the members that decide the slots from `firstSlot` on. */
export interface Membership {
  readonly group: GroupId;
  /** 1 for the first configuration; 0 if no configuration is known. */
  readonly number: number;
  readonly firstSlot: Slot;
  readonly members: readonly Member[];
  /** The members of the previous configuration, who can serve the slots before `firstSlot`. */
  readonly previous: readonly Member[];
  /** Application data that every replica receives: at most 8 KiB of UTF-8. */
  readonly cookie?: string;
  /** The snapshot that the group started from, if any. The same in every configuration. */
  readonly initialState?: InitialState;
}

/** The snapshot that a group is created from. All initial members must have the same one. */
export interface InitialState {
  /** The last slot that the state reflects. The group's log starts at the next slot. */
  readonly slot: Slot;
  /** SHA-256 of the snapshot's content, as 64 lower-case hex digits. */
  readonly digest: string;
  /** The ID of the group in which the snapshot was taken, if known. */
  readonly from?: GroupId;
}

/** True if the slots and digests match, or if both states are absent. */
export const sameInitialState = (
  a: InitialState | undefined,
  b: InitialState | undefined,
): boolean => a?.slot === b?.slot && a?.digest === b?.digest;

/** The placeholder group ID that a replica uses until it has a group. */
export const noGroup: GroupId = '0000000000000000';

/** The membership of a replica that knows no configuration yet and so cannot learn or vote. */
export const emptyMembership: Membership = {
  group: noGroup,
  number: 0,
  firstSlot: 1,
  members: [],
  previous: [],
};

/** Returns the members that have the voter role. */
export const votersOf = (membership: Membership): readonly Member[] =>
  membership.members.filter((m) => m.role === 'voter');

/** True if this replica ID and store ID belong to a voter, which may promise, vote and campaign. */
export const isVoter = (
  membership: Membership,
  { self, store }: { readonly self: ReplicaId; readonly store: StoreId },
): boolean => memberOf(membership, self, store)?.role === 'voter';

/** Returns the IDs of all members except `self`. */
export const peerIdsOf = (members: readonly Member[], self: ReplicaId): readonly ReplicaId[] =>
  members.map(({ id }) => id).filter((id) => id !== self);

/** Finds the member with this ID and store. The ID alone does not identify a member. */
export function memberOf(
  membership: Membership,
  id: ReplicaId,
  store: StoreId,
): Member | undefined {
  return membership.members.find((m) => m.id === id && m.store === store);
}

/**
 * True if a replica with this store may wait for another member's snapshot to replace a state that
 * its state machine left on disk. An initial member may not: all initial members may have such a
 * state, and would then wait for each other forever.
 */
export const mayPeersReplaceState = ({ members, number }: Membership, store: StoreId): boolean =>
  !members.some((member) => member.store === store) || (number > 1 && members.length > 1);

/** Returns the configuration that follows `current`, which a stop has ended in `slot`. */
export function membershipAfterStop(
  current: Membership,
  slot: Slot,
  {
    cookie,
    members,
  }: { readonly cookie?: string | undefined; readonly members: readonly Member[] },
): Membership {
  const { group, initialState, members: previous, number } = current;
  return {
    group,
    number: number + 1,
    firstSlot: slot + 1,
    members,
    previous,
    ...(cookie === undefined ? {} : { cookie }),
    ...(initialState === undefined ? {} : { initialState }),
  };
}
