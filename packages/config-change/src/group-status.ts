/** Builds the public `GroupStatus` from the `GroupView` that the protocol reports periodically. */
import type { Member, ReplicaId, Slot } from '@rsl/core';
import type { GroupMember, GroupStatus } from './api.ts';
import type { GroupView, PeerStatus } from './messages.ts';

interface LocalState {
  readonly self: ReplicaId;
  readonly executedThrough: Slot;
  /** How long ago the protocol reported the view. Add it to each age in the view. */
  readonly viewAgeMs: number;
}

export function buildGroupStatus(view: GroupView, local: LocalState): GroupStatus {
  const { change, peers, waitingFor } = view;
  const { cookie, firstSlot, initialState, members, number } = view.membership;
  const peersById = new Map(peers.map((peer) => [peer.id, peer]));
  const ids = new Set(members.map(({ id }) => id));
  const nonMembers = peers
    .filter(({ id, store }) => store !== undefined && !ids.has(id))
    .map(({ id, store = '' }) => ({ id, store, role: 'non-member', addresses: {} }) as const);
  const replicas = [...members, ...nonMembers];
  return {
    number,
    firstSlot,
    initialSlot: initialState?.slot ?? 0,
    members: replicas.map((member) => toGroupMember(member, peersById.get(member.id), local)),
    cookie,
    waitingFor,
    change: change && {
      members: change.target.members.map(({ id }) => id),
      lagging: change.lagging,
    },
  };
}

function toGroupMember(
  { addresses, id, role, store }: Omit<Member, 'role'> & Pick<GroupMember, 'role'>,
  peer: PeerStatus | undefined,
  { executedThrough, self, viewAgeMs }: LocalState,
): GroupMember {
  const member = { id, role, store, addresses };
  if (id === self) return { ...member, through: executedThrough, silentMs: 0 };
  const silentMs = peer && Math.round(peer.lastContactAgeMs + viewAgeMs);
  return { ...member, through: peer?.availableThrough ?? 0, silentMs };
}
