/**
 * Gathers the evidence that members can vote, and turns it into the group's health. Each replica
 * keeps evidence about itself: its last durable write, and the peers to which it has delivered a
 * full-size packet. A leader adds which members fall behind its proposals. Status replies carry the
 * evidence to every member, so a verdict needs no quorum. See docs/guide/monitoring.md.
 */
import { type GroupHealth, stoppedHealth, unavailableHealth } from '../../api/health.ts';
import type { Evidence, Obstacle } from '../../codec/status-codec.ts';
import { RslError } from '../../errors/errors.ts';
import { electionTimeoutOf, stallTimeoutOf, voteTimeoutOf } from '../../paxos/links/timeouts.ts';
import type { Member, ReplicaId } from '../../paxos/membership.ts';
import type { ReplicaView } from '../../paxos/protocol.ts';
import type { Unfitness } from '../../ports/optional-parts.ts';
import type { Agreement } from '../agreement/agreement.ts';
import type { Component } from '../component.ts';
import type { EngineContext } from '../engine-context.ts';
import { explainMissingLeader } from '../leadership/election-report.ts';
import type { ReleaseMonitor } from '../members/release-monitor.ts';
import type { StatusPoller } from '../members/status-poller.ts';
import type { StatusResponder } from '../members/status-responder.ts';
import { exchangePackets, executionLagMsMax, judgeHealth, type MemberFacts } from './verdict.ts';

/** The shortest time after which a write, a vote or a status reply is overdue. */
const overdueMsMin = 2_000;
/** A write is also not overdue until it has taken this many times as long as usual. */
const overdueWriteFactor = 4;
/** The bounds on how long a check waits for new evidence. */
const checkMsMin = 2_000;
const checkMsMax = 20_000;

const obstacleTexts: Readonly<Record<Obstacle, string>> = {
  waiting: 'is still starting, and cannot vote yet',
  'non-voter': 'is not voting',
  'log-full': 'has a full log',
  'disk-stalled': 'has a disk that does not complete its writes',
};

const renewalText = 'runs with another log, and does not vote until it is renewed';
const unjoinedText = 'runs with another log, and has not joined the group; see its alarms';

interface HealthMonitorDeps extends EngineContext {
  readonly poller: StatusPoller;
  readonly agreement: Pick<Agreement, 'runtimesDiffer' | 'status'>;
  readonly responder: StatusResponder;
  readonly releases: ReleaseMonitor;
}

/** The calls of `check` that share one round of new evidence. */
interface Check {
  readonly result: Promise<GroupHealth>;
  readonly resolve: (health: GroupHealth | Promise<never>) => void;
  startedAtMs: number;
  deadlineMs: number;
}

/** How far the group had got at one time, as far as this replica knew. */
interface Mark {
  readonly atMs: number;
  readonly proposedThrough: number;
  readonly knownThrough: number;
}

const noMark: Mark = { atMs: -Infinity, proposedThrough: 0, knownThrough: 0 };

const rejectAsClosed = (): Promise<never> =>
  Promise.reject(new RslError('RSL_CLOSED', 'the replica stopped before checkHealth completed'));

export class HealthMonitor implements Component {
  readonly #deps: HealthMonitorDeps;
  /** The running check, and the one for the calls that were made after it had started. */
  readonly #checks: Check[] = [];
  /**
   * At least two marks, oldest first and `#overdueMs` apart. A member should have voted up to the
   * last but one, and executed up to the first, which is at least `executionLagMsMax` old.
   */
  readonly #marks = [noMark, noMark];
  #probedAtMs = -Infinity;
  #askedAtMs = -Infinity;
  /** True soon after a request for new evidence, which needs regular ticks. */
  #isRenewing = false;
  #hasDiskAlarm = false;

  constructor(deps: HealthMonitorDeps) {
    this.#deps = deps;
  }

  get isIdle(): boolean {
    return this.#checks.length === 0 && !this.#isRenewing;
  }

  /** The health according to the evidence of the last few seconds. */
  get health(): GroupHealth {
    return this.#judge(undefined);
  }

  /** Resolves with the health according to evidence that is newer than the call. */
  check(): Promise<GroupHealth> {
    if (this.#deps.lifecycle.isStopped) return rejectAsClosed();
    const waiting = this.#checks.find(({ startedAtMs }) => startedAtMs === Infinity);
    if (waiting !== undefined) return waiting.result;
    let resolve: Check['resolve'] = () => {};
    const result = new Promise<GroupHealth>((resolveResult) => (resolve = resolveResult));
    this.#checks.push({ result, resolve, startedAtMs: Infinity, deadlineMs: Infinity });
    return result;
  }

  /** See `WrapperContext.pollUnfitness`. */
  pollUnfitness(id: ReplicaId): Unfitness | undefined {
    const { clock, poller, timings } = this.#deps;
    const unfitness = this.#findUnfitness(id);
    const nowMs = clock.nowMs();
    if (unfitness?.kind === 'unproven' && nowMs - this.#askedAtMs >= timings.heartbeatMs) {
      this.#askedAtMs = nowMs;
      this.renewOwnEvidence();
      poller.requestUnlessPending(/* wantsNewEvidence */ true);
    }
    return unfitness;
  }

  #findUnfitness(id: ReplicaId): Unfitness | undefined {
    const { peers, tracker } = this.#deps;
    const { members, number } = tracker.membership;
    const evidence = this.#reportOf(id, undefined)?.evidence;
    // Evidence about the disk and the links outlasts a configuration, but the role does not.
    const member = members.find((other) => other.id === id && peers.statusOf(other).connected);
    const role =
      member !== undefined && evidence?.configuration === number ? member.role : 'observer';
    const facts = this.#factsOf({ id, role }, undefined);
    const kind = evidence?.obstacle;
    if (kind === 'disk-stalled') return { kind, problem: obstacleTexts[kind] };
    const problem =
      (kind === 'log-full' ? undefined : facts.obstacle) ?? this.#linkProblemOf(facts);
    if (problem !== undefined) return { kind: 'unproven', problem };
    return kind === 'log-full' ? { kind, problem: obstacleTexts[kind] } : undefined;
  }

  /** Blames a broken link on the peer, unless only this replica is cut off from the members. */
  #linkProblemOf(facts: MemberFacts): string | undefined {
    const { self, tracker } = this.#deps;
    const own = this.#factsOf({ id: self, role: 'observer' }, undefined);
    if (exchangePackets(facts, own)) return undefined;
    const others = tracker.membership.members
      .filter(({ id }) => id !== self)
      .map((member) => this.#factsOf(member, undefined));
    const reachesOthers = (a: MemberFacts): boolean => others.some((b) => exchangePackets(a, b));
    const isCutOff = !reachesOthers(own) && others.some(reachesOthers);
    if (facts.id === self)
      return isCutOff ? 'does not exchange full-size packets with any member' : undefined;
    if (isCutOff && reachesOthers(facts)) return undefined;
    return `does not exchange full-size packets with member ${self}`;
  }

  /** What this replica tells its peers about itself. */
  ownEvidence(): Evidence {
    const { application, clock, lifecycle, links, tracker, writes } = this.#deps;
    const view = lifecycle.protocol?.view;
    const { alarms, isBlocked, refusesCalls } = application.condition;
    return {
      alarms: [...new Set([...alarms, ...this.#deps.alarms.active.map(({ kind }) => kind)])],
      isBlocked,
      refusesCalls,
      configuration: tracker.membership.number,
      obstacle: this.#ownObstacle(view),
      writeMs: writes.writeMs,
      writeAgeMs: clock.nowMs() - writes.durableAtMs,
      deliveryAges: links.deliveryAges(),
      lateMembers: view?.role === 'phase2' ? this.#lateMembers(view) : undefined,
    };
  }

  /** Probes the disk and the links now, but at most once per heartbeat interval. */
  renewOwnEvidence(): void {
    const { clock, links, quiescence, timings, writes } = this.#deps;
    const nowMs = clock.nowMs();
    if (nowMs - this.#probedAtMs < timings.heartbeatMs) return;
    this.#probedAtMs = nowMs;
    this.#isRenewing = true;
    writes.requestProbe();
    links.requestDeliveryProbes();
    quiescence.wake();
  }

  onTick(nowMs: number): void {
    this.#isRenewing &&= nowMs - this.#probedAtMs < this.#deps.timings.heartbeatMs;
    this.#updateMarks(nowMs);
    if (this.#isDiskStalled !== this.#hasDiskAlarm) this.#toggleDiskAlarm();
    if (this.#checks[0] !== undefined) this.#advanceCheck(this.#checks[0], nowMs);
  }

  #updateMarks(nowMs: number): void {
    const marks = this.#marks;
    if (nowMs - (marks.at(-1) ?? noMark).atMs < this.#overdueMs) return;
    const { knownThrough = 0, proposedThrough = 0 } = this.#deps.lifecycle.protocol?.view ?? {};
    marks.push({ atMs: nowMs, proposedThrough, knownThrough });
    while (nowMs - (marks[1] ?? noMark).atMs >= executionLagMsMax) marks.shift();
  }

  /** Call once the replica has stopped. */
  close(): void {
    for (const { resolve } of this.#checks.splice(0)) resolve(rejectAsClosed());
  }

  get #overdueMs(): number {
    return Math.max(overdueMsMin, stallTimeoutOf(this.#deps), electionTimeoutOf(this.#deps));
  }

  /**
   * Compares with this disk's completed writes only. The timeouts grow with pending writes, so they
   * would excuse the disks of a majority that hang together.
   */
  get #isDiskStalled(): boolean {
    const { pendingMs, usualMs } = this.#deps.writes;
    return pendingMs > Math.max(overdueMsMin, overdueWriteFactor * usualMs);
  }

  #toggleDiskAlarm(): void {
    const { alarms, self, timings, writes } = this.#deps;
    this.#hasDiskAlarm = !this.#hasDiskAlarm;
    const message =
      `a write to the log has been pending for over ${Math.floor(writes.pendingMs)} ms, so this ` +
      `replica cannot vote; check its disk. The replica stops after ${timings.diskStallMsMax} ms`;
    const alarm = { kind: 'disk-stalled', member: self, message } as const;
    alarms.set(this, this.#hasDiskAlarm ? [alarm] : []);
  }

  #ownObstacle(view: ReplicaView | undefined): Obstacle | undefined {
    if (this.#isDiskStalled) return 'disk-stalled';
    if (this.#deps.disk.isLow) return 'log-full';
    if (view === undefined) return 'waiting';
    return view.isVoter ? undefined : 'non-voter';
  }

  /**
   * The voters that have not voted in this ballot, or whose votes are overdue. The leader is late
   * while it fetches decided slots, because they may exist on one other replica.
   */
  #lateMembers(view: ReplicaView): ReplicaId[] {
    const { dispatchedThrough, followers, knownThrough = 0, membership, proposedThrough } = view;
    const mark = this.#marks.at(-2) ?? noMark;
    // The mark may be from an earlier ballot, whose last proposals were never decided.
    const votedThroughMin = Math.min(mark.proposedThrough, proposedThrough);
    const isLate = ({ id, role }: Member): boolean => {
      if (id === this.#deps.self) return dispatchedThrough < knownThrough;
      const follower = followers?.get(id);
      if (role !== 'voter' || follower === undefined) return false;
      const { acceptedThrough, executedThrough, payload } = follower;
      const hasVoted = payload !== undefined && acceptedThrough >= votedThroughMin;
      // After a forced change, no quorum of this configuration need have the earlier slots.
      const mayLackEarlierSlots = executedThrough < membership.firstSlot - 1;
      return !hasVoted || (mayLackEarlierSlots && this.#missingReleaseOf(id) === undefined);
    };
    return membership.members.filter(isLate).map(({ id }) => id);
  }

  #isExecutionBehind(id: ReplicaId): boolean {
    const { application, poller, self } = this.#deps;
    const { atMs, knownThrough } = this.#marks[0] ?? noMark;
    if (id === self) return application.progress.executedThrough < knownThrough;
    const reply = poller.contactWith(id)?.reply;
    const isRecent = reply !== undefined && reply.requestId.sentAtMs > atMs;
    return isRecent && reply.executedThrough < knownThrough;
  }

  #missingReleaseOf(id: ReplicaId): string | undefined {
    const { poller, releases, self } = this.#deps;
    return id === self ? releases.missing : poller.contactWith(id)?.reply.missingRelease;
  }

  /** Ends the check once all connected members are in order, or else at its deadline. */
  #advanceCheck(check: Check, nowMs: number): void {
    const { poller, peers, tracker } = this.#deps;
    if (check.startedAtMs === Infinity) {
      check.startedAtMs = nowMs;
      const waitMs = Math.max(checkMsMin, 2 * voteTimeoutOf(this.#deps));
      check.deadlineMs = nowMs + Math.min(checkMsMax, waitMs);
    }
    const health = this.#judge(check.startedAtMs);
    const isSettled = (member: Member, i: number): boolean =>
      health.members[i]?.problem === undefined || !peers.statusOf(member).connected;
    const isDone = health.kind !== 'unavailable' && tracker.membership.members.every(isSettled);
    if (isDone || nowMs >= check.deadlineMs) return this.#checks.shift()?.resolve(health);
    this.renewOwnEvidence();
    poller.requestUnlessPending(/* wantsNewEvidence */ true);
  }

  /** Uses the evidence from `sinceMs` on, or by default the evidence that is not overdue. */
  #judge(sinceMs: number | undefined): GroupHealth {
    const { clock, lifecycle, peers, poller, responder, self, tracker } = this.#deps;
    const { members, number } = tracker.membership;
    if (lifecycle.isStopped) return stoppedHealth(self, lifecycle.failure);
    if (members.length === 0)
      return unavailableHealth(`Replica ${self} is waiting to create or join the group.`);
    const facts = members.map((member): MemberFacts => {
      const { connected, lastError } = peers.statusOf(member);
      const found = this.#factsOf(member, sinceMs);
      const evidence = this.#reportOf(member.id, sinceMs)?.evidence;
      if (peers.needsRenewal(member.id)) {
        const hasJoined = member.id === self || poller.hasStatusOf(member.id);
        return { ...found, isMissing: true, obstacle: hasJoined ? renewalText : unjoinedText };
      }
      if (!connected) {
        // A member that refuses this replica is running, and may well have a quorum.
        const isMissing = peers.refusalReceivedFrom(member.id) === undefined;
        return {
          ...found,
          isMissing,
          obstacle: `is unreachable${lastError ? `: ${lastError}` : ''}`,
        };
      }
      if (evidence === undefined) {
        // A quiescent group has no evidence either, but its members have answered every request.
        const unansweredMs = poller.unansweredMsOf(member.id, clock.nowMs()) ?? 0;
        return { ...found, isMissing: unansweredMs > electionTimeoutOf(this.#deps) };
      }
      const { configuration } = evidence;
      if (configuration === number) return found;
      return { ...found, obstacle: `is in configuration ${configuration}, not ${number}` };
    });
    const id = lifecycle.protocol?.view.leader?.id;
    const lateMembers = id && this.#reportOf(id, sinceMs)?.evidence.lateMembers;
    const electionOf = (member: Member) => ({
      ...member,
      connected: peers.statusOf(member).connected,
      election: responder.electionStatusOf(member.id),
    });
    return judgeHealth({
      noLeaderReason: id === undefined ? explainMissingLeader(members.map(electionOf)) : undefined,
      members: facts,
      runtimesDiffer: this.#deps.agreement.runtimesDiffer,
      leader: id && lateMembers ? { id, lateMembers } : undefined,
    });
  }

  /** A replica's evidence, unless it is too old. Its ages count back from `atMs` or later. */
  #reportOf(id: ReplicaId, sinceMs: number | undefined) {
    const { clock, poller, self } = this.#deps;
    const nowMs = clock.nowMs();
    if (id === self) return { evidence: this.ownEvidence(), atMs: nowMs };
    const { intervalMs = 0, reply } = poller.contactWith(id) ?? {};
    const { evidence, requestId } = reply ?? {};
    const oldestMs = sinceMs ?? nowMs - intervalMs - this.#overdueMs;
    if (evidence === undefined || requestId === undefined || requestId.sentAtMs < oldestMs)
      return undefined;
    return { evidence, atMs: requestId.sentAtMs };
  }

  #factsOf({ id, role }: Pick<Member, 'id' | 'role'>, sinceMs: number | undefined): MemberFacts {
    const { agreement, poller, responder, self, timings } = this.#deps;
    const { canLead = false, withholdsVotesFrom = [] } = responder.electionStatusOf(id) ?? {};
    const isVoter = role === 'voter';
    const report = this.#reportOf(id, sinceMs);
    if (report === undefined)
      return { id, isVoter, canLead, withholdsVotesFrom, reaches: [], obstacle: 'does not reply' };
    const { atMs, evidence } = report;
    // The ages are on another clock. Halving the time since `sinceMs` allows for any drift.
    const ageMsMax =
      sinceMs === undefined ? timings.probeIntervalMs + this.#overdueMs : (atMs - sinceMs) / 2;
    const reaches = evidence.deliveryAges.filter(([, ms]) => ms <= ageMsMax).map(([to]) => to);
    // A slow disk that still completes its writes has longer gaps between them.
    const slackMs = sinceMs === undefined ? overdueWriteFactor * evidence.writeMs : 0;
    const hasWritten = evidence.writeAgeMs <= ageMsMax + slackMs;
    const reported = evidence.obstacle === 'non-voter' && !isVoter ? undefined : evidence.obstacle;
    const unproven = hasWritten ? undefined : 'has not made a write durable recently';
    const obstacle = reported === undefined ? unproven : obstacleTexts[reported];
    const missingRelease = this.#missingReleaseOf(id);
    const facts = { id, isVoter, canLead, missingRelease, withholdsVotesFrom, reaches, obstacle };
    return Object.assign(facts, {
      condition: evidence,
      answerMode: (id === self ? agreement.status : poller.contactWith(id)?.reply.agreement)
        ?.answerMode,
      isExecutionBehind: this.#isExecutionBehind(id),
    });
  }
}
