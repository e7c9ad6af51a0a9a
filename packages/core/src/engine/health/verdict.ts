/** Judges the health of a group from the evidence that its members report. Pure. */
import type { GroupHealth, MemberHealth } from '../../api/health.ts';
import type { AnswerMode } from '../../codec/agreement-codec.ts';
import type { Condition } from '../../codec/status-codec.ts';
import type { ReplicaId } from '../../paxos/membership.ts';

/**
 * The default timeout of a call. A member must catch up before it leads, and callers wait out a
 * shorter pause. Less lag cannot be demanded: while the group executes at full speed, a member that
 * has restarted stays behind by the time that its restart took.
 */
export const executionLagMsMax = 10_000;

/** What is known about one member. Evidence that is too old has already been left out. */
export interface MemberFacts {
  readonly id: ReplicaId;
  readonly isVoter: boolean;
  /** Why the member cannot vote, whatever its links are like. */
  readonly obstacle: string | undefined;
  /** True if the obstacle is that it is unreachable, silent, or runs without its data. */
  readonly isMissing?: boolean;
  readonly canLead: boolean;
  readonly condition?: Condition;
  /** The release without which it votes, but neither executes nor leads. */
  readonly missingRelease?: string | undefined;
  /** True if it has yet to execute slots that were decided `executionLagMsMax` ago. */
  readonly isExecutionBehind?: boolean;
  readonly answerMode?: AnswerMode | undefined;
  /** The members to which it has delivered a full-size packet. */
  readonly reaches: readonly ReplicaId[];
  readonly withholdsVotesFrom: readonly ReplicaId[];
}

export interface GroupFacts {
  readonly members: readonly MemberFacts[];
  /** The leader, if it has confirmed that it leads, and the members that do not keep up. */
  readonly leader:
    | { readonly id: ReplicaId; readonly lateMembers: readonly ReplicaId[] }
    | undefined;
  /** Set if the election settings keep every connected voter from leading. */
  readonly noLeaderReason?: string | undefined;
  /** True while the voters' runtimes differ, so that answers need a quorum that executes. */
  readonly runtimesDiffer?: boolean;
}

/** Says why `a` cannot work with `b`, if it cannot. */
function linkProblemOf(a: MemberFacts, b: MemberFacts): string | undefined {
  if (a === b) return undefined;
  if (!exchangePackets(a, b)) return `does not exchange full-size packets with member ${b.id}`;
  if (a.withholdsVotesFrom.includes(b.id)) return `withholds its votes from member ${b.id}`;
  return undefined;
}

/** True if each of the two has delivered a full-size packet to the other. */
export const exchangePackets = (a: MemberFacts, b: MemberFacts): boolean =>
  a.reaches.includes(b.id) && b.reaches.includes(a.id);

const areLinked = (a: MemberFacts, b: MemberFacts): boolean =>
  linkProblemOf(a, b) === undefined && linkProblemOf(b, a) === undefined;

/**
 * Drops the worst-connected members until the rest are all linked with each other. This may drop
 * more than necessary, which errs on the safe side.
 */
function fullyLinked(members: readonly MemberFacts[]): readonly MemberFacts[] {
  const gaps = members.map((a) => members.filter((b) => !areLinked(a, b)).length);
  const gapsMax = Math.max(0, ...gaps);
  return gapsMax === 0 ? members : fullyLinked(members.toSpliced(gaps.indexOf(gapsMax), 1));
}

/** Says why a member that may be voting serves no callers, and so would be of no use as leader. */
function impairmentOf(member: MemberFacts): string | undefined {
  const { condition, isExecutionBehind, missingRelease } = member;
  if (missingRelease) return `lacks release ${missingRelease}, so it only votes`;
  if (condition?.isBlocked) return 'has a blocked main thread';
  if (condition?.refusesCalls) return 'refuses all calls';
  return isExecutionBehind ? `executes over ${executionLagMsMax / 1_000} s behind` : undefined;
}

/**
 * Says why no member should stop now. The stopped member could be the only one that knows which
 * results were acknowledged. A member that lacks its release can only be helped by more restarts.
 */
function unsettledProblemOf({
  isVoter,
  missingRelease,
  answerMode,
}: MemberFacts): string | undefined {
  if (!isVoter || missingRelease) return undefined;
  if (answerMode === 'disputed')
    return 'has other results than a member, and no quorum has decided';
  if (answerMode !== 'probation') return undefined;
  return 'may have changed its runtime, and has yet to compare its results with the voters';
}

/** True if a quorum of `voting` can confirm results. A deploy must be able to pass its release. */
const canConfirm = (voting: readonly MemberFacts[], quorumSize: number): boolean =>
  voting.filter((member) => member.missingRelease || !impairmentOf(member)).length >= quorumSize;

/** How many of `voting` may fail, whichever they are. Negative if they cannot work as they are. */
function marginOf(voting: readonly MemberFacts[], quorumSize: number): number {
  const linked = fullyLinked(voting);
  const candidates = linked.filter((member) => member.canLead && !impairmentOf(member));
  return Math.min(linked.length - quorumSize, candidates.length - 1);
}

export function judgeHealth(facts: GroupFacts): GroupHealth {
  const { leader, members } = facts;
  const voters = members.filter(({ isVoter }) => isVoter);
  const quorumSize = Math.floor(voters.length / 2) + 1;
  const leaderFacts = members.find(({ id }) => id === leader?.id);
  const obstacleOf = (member: MemberFacts): string | undefined => {
    if (member.obstacle !== undefined || leaderFacts === undefined) return member.obstacle;
    const isLate = leader?.lateMembers.includes(member.id) === true;
    const lag = member === leaderFacts ? 'is still fetching decided slots' : 'is behind the leader';
    return linkProblemOf(member, leaderFacts) ?? (isLate ? lag : undefined);
  };
  const voting = voters.filter((member) => obstacleOf(member) === undefined);
  const outage = findLostQuorum(voters, quorumSize) ?? findOutage(facts, voting, quorumSize);
  const isAvailable = outage === undefined;
  const margin = marginOf(voting, quorumSize);
  const isSettled = !members.some((member) => !member.obstacle && unsettledProblemOf(member));
  const judged = members.map((member): MemberHealth => {
    const isVoting = voting.includes(member);
    const others = voting.filter((other) => other !== member);
    const linkProblems = isVoting ? others.map((other) => linkProblemOf(member, other)) : [];
    const keepsAnswers = isSettled && (!facts.runtimesDiffer || canConfirm(others, quorumSize));
    return {
      id: member.id,
      isVoting,
      canStop: isAvailable && keepsAnswers && (margin > 0 || marginOf(others, quorumSize) >= 0),
      problem:
        obstacleOf(member) ??
        linkProblems.find(Boolean) ??
        impairmentOf(member) ??
        unsettledProblemOf(member),
      alarms: (member.condition?.alarms ?? []) as MemberHealth['alarms'],
    };
  });
  const problems = judged.flatMap(({ alarms, id, problem }) => [
    ...(problem ? [`Member ${id} ${problem}.`] : []),
    ...alarms.map((kind) => `Member ${id} has the alarm ${kind}.`),
  ]);
  const failuresTolerated = isAvailable ? Math.max(0, margin) : 0;
  const count = `Voting: ${voting.length} of ${voters.length}, with ${quorumSize} needed.`;
  const summary = outage ?? describeMargin(failuresTolerated);
  return {
    kind: !isAvailable ? 'unavailable' : problems.length > 0 ? 'degraded' : 'healthy',
    failuresTolerated,
    message: [summary, count, ...problems, ...describePartialHold(voters)].join(' '),
    members: judged,
  };
}

/** Only the leader attempts side effects, so they are held only if every voter holds them. */
function describePartialHold(voters: readonly MemberFacts[]): string[] {
  const holders = voters.filter(({ condition }) => condition?.alarms.includes('effects-held'));
  if (holders.length === 0) return [];
  return voters
    .filter((member) => member.condition !== undefined && !holders.includes(member))
    .map(({ id }) => `Member ${id} lacks holdEffects, and sends the effects whenever it leads.`);
}

const describeMargin = (failures: number): string =>
  failures === 0
    ? 'The group works, but may not survive a failure.'
    : `The group works, and can survive ${failures} ${failures === 1 ? 'failure' : 'failures'}.`;

/** Says what to do if so many voters are missing that the others cannot form a quorum. */
function findLostQuorum(voters: readonly MemberFacts[], quorumSize: number): string | undefined {
  const ids = voters.filter(({ isMissing }) => isMissing).map(({ id }) => id);
  const shortfall = quorumSize - (voters.length - ids.length);
  if (shortfall <= 0) return undefined;
  const share = shortfall < ids.length ? `at least ${shortfall} of ` : '';
  const members =
    ids.length === 1 ? `member ${ids[0]} with its` : `members ${ids.join(', ')} with their`;
  return (
    `The quorum is lost. Start ${share}${members} data. If enough members are running, check ` +
    'their hosts and the network. If the data is gone for good, see ' +
    'docs/guide/backup.md#a-majority-is-permanently-lost.'
  );
}

/** Says why a group that has enough members is unavailable, if it is. */
function findOutage(
  { leader, noLeaderReason }: GroupFacts,
  voting: readonly MemberFacts[],
  quorumSize: number,
): string | undefined {
  if (leader === undefined)
    return `The group has no known leader${noLeaderReason ? `: ${noLeaderReason}` : ''}.`;
  if (leader.lateMembers.includes(leader.id)) return 'The leader cannot execute commands yet.';
  if (voting.length < quorumSize) return 'The group has no voting quorum.';
  const isRefusing = voting.every(({ condition }) => condition?.refusesCalls);
  return isRefusing ? 'Every voting member refuses calls.' : undefined;
}
