import type { Member, ReplicaId, Slot } from '@rsl/core/protocol';
import type { GroupMember, GroupStatus } from './api.ts';
import type { GroupView, PeerStatus } from './messages.ts';

/** Of the replica that tells. */
interface Here {
  readonly self: ReplicaId;
  readonly executedThrough: Slot;
  /** How old what is known is. */
  readonly sinceMs: number;
}

/** For people and programs. */
export function buildGroupStatus(
  { waitingFor, change, membership, peers }: GroupView,
  here: Here,
): GroupStatus {
  const { cookie, firstSlot, members, number } = membership;
  const heard = new Map(peers.map((one) => [one.id, one]));
  const ids = new Set(members.map(({ id }) => id));
  const newcomers = peers.filter(({ id, store }) => store !== undefined && !ids.has(id));
  return {
    number,
    firstSlot,
    members: [
      ...members.map((member) => memberStatus(member, heard.get(member.id), here)),
      ...newcomers.map((one) => memberStatus(newcomer(one), one, here)),
    ],
    cookie,
    waitingFor,
    change: change && {
      members: change.target.members.map(({ id }) => id),
      lagging: change.lagging,
    },
  };
}

const newcomer = ({
  id,
  store = '',
}: PeerStatus): Omit<Member, 'role'> & { role: 'non-member' } => {
  return { id, store, role: 'non-member', addresses: {} };
};

function memberStatus(
  { addresses, id, role, store }: Omit<Member, 'role'> & Pick<GroupMember, 'role'>,
  seen: PeerStatus | undefined,
  { executedThrough, self, sinceMs }: Here,
): GroupMember {
  const is = { id, role, store, addresses };
  if (id === self) return { ...is, through: executedThrough, silentMs: 0 };
  const silentMs = seen && Math.round(seen.lastContactAgeMs + sinceMs);
  return { ...is, through: seen?.through ?? 0, silentMs };
}
