/** Derives facts from the overview: which reports are current, and the quorum after a change. */
import type { GroupOverview, MemberOverview, MemberReport } from './data.ts';
import { formatCount } from './format.ts';

/** Returns the member's report, unless it may no longer be true. */
export function currentReport(member: MemberOverview): MemberReport | undefined {
  return member.isStale || !member.isReachable ? undefined : member.report;
}

/** False if the replica that provides the overview has stopped, or is not in the configuration. */
export function isRunningMember({ members, self, state }: GroupOverview): boolean {
  return (
    state !== 'stopped' && members.some(({ id, role }) => id === self && role !== 'non-member')
  );
}

/** Describes the quorum of a group that would consist of `members`. */
export function predictQuorum(members: readonly Pick<MemberOverview, 'role' | 'isVoting'>[]): {
  hasQuorum: boolean;
  isAtRisk: boolean;
  text: string;
} {
  const voters = members.filter(({ role }) => role === 'voter');
  if (voters.length === 0)
    return { hasQuorum: false, isAtRisk: true, text: 'A group needs at least one voter.' };
  const needed = Math.floor(voters.length / 2) + 1;
  const voting = voters.filter(({ isVoting }) => isVoting).length;
  const spare = voting - needed;
  let effect = `it will tolerate ${formatCount(spare, 'failure')}`;
  if (spare === 0) effect = 'one more failure will stop it';
  if (spare < 0) effect = 'it would have no quorum';
  const size = `The group will have ${formatCount(voters.length, 'voter')} and need ${needed}`;
  return {
    hasQuorum: spare >= 0,
    isAtRisk: spare <= 0,
    text: `${size} for a quorum. With ${voting} voting, ${effect}.`,
  };
}
