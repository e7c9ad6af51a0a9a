/** Describes the members of a group and their progress, for operators. */
import type { ConfigChange, GroupMember, GroupStatus, LaggingMember } from '@rsl/config-change';

export interface MembersState extends GroupStatus {
  readonly members: readonly (GroupMember & { readonly lagSlots: number })[];
  /** The members that must catch up before the pending membership change can take effect. */
  readonly changeBlockers: readonly LaggingMember[];
}

/** Returns undefined until the node is in a group. */
export function membersStateOf({ group }: Pick<ConfigChange, 'group'>): MembersState | undefined {
  if (group === undefined) return undefined;
  // `through` is the member's reported progress: it has all slots up to that one.
  const highestSlot = Math.max(0, ...group.members.map(({ through }) => through));
  const members = group.members.map((member) => ({
    ...member,
    lagSlots: Math.max(0, highestSlot - Math.max(member.through, group.initialSlot)),
  }));
  return { ...group, members, changeBlockers: group.change?.lagging ?? [] };
}
