/** Derives facts about members from the overview: broken links, and the quorum after a change. */
import type { GroupOverview, MemberOverview, MemberReport } from '../src/overview.ts';
import { formatCount } from './format.ts';

const reportDelayMsMax = 3_000;

/** Returns the member's report, unless it may no longer be true. */
export function currentReport(member: MemberOverview): MemberReport | undefined {
  return member.isStale || !member.isReachable ? undefined : member.report;
}

/**
 * Returns the running peers that `member` is not connected to. Such a peer indicates a
 * partial partition. Only links to voters count, because other members need none among themselves.
 */
export function findBrokenLinks(member: MemberOverview, overview: GroupOverview): number[] {
  const report = currentReport(member);
  if (report === undefined || member.role === 'non-member') return [];
  return overview.members
    .filter(
      ({ id, role }) => role === 'voter' && id !== member.id && !report.connectedTo.includes(id),
    )
    .filter((peer) => peer.isReachable || findConnectedPeers(peer, overview).length > 0)
    .map(({ id }) => id);
}

/** Returns the members that still have a connection to an unreachable `member`. */
export function findConnectedPeers(member: MemberOverview, overview: GroupOverview): number[] {
  // A report from just before a crash also lists the connection, so only later reports count.
  const ageMsMax = (member.reportAgeMs ?? Infinity) - reportDelayMsMax;
  return overview.members
    .filter(({ id, reportAgeMs = 0 }) => id !== overview.self && reportAgeMs < ageMsMax)
    .filter((peer) => currentReport(peer)?.connectedTo.includes(member.id))
    .map(({ id }) => id);
}

/** Describes the quorum of a group that would consist of `members`. */
export function predictQuorum(members: readonly Pick<MemberOverview, 'role' | 'isReachable'>[]): {
  isAtRisk: boolean;
  text: string;
} {
  const voters = members.filter(({ role }) => role === 'voter');
  if (voters.length === 0) return { isAtRisk: true, text: 'A group needs at least one voter.' };
  const needed = Math.floor(voters.length / 2) + 1;
  const reachable = voters.filter(({ isReachable }) => isReachable).length;
  const spare = reachable - needed;
  let effect = `it will tolerate ${formatCount(spare, 'failure')}`;
  if (spare === 0) effect = 'one more failure will stop it';
  if (spare < 0) effect = 'it would have no quorum';
  const size = `The group will have ${formatCount(voters.length, 'voter')} and need ${needed}`;
  return {
    isAtRisk: spare <= 0,
    text: `${size} for a quorum. With ${reachable} reachable, ${effect}.`,
  };
}
