/**
 * Requests the status of every connected peer at an interval. Uses the replies to check the local
 * clock against the peers' clocks, to detect divergence, and to compare versions, limits and
 * optional parts (such as snapshots). The leader's batcher reads its timestamps and limits from
 * here. See docs/decisions/0042.
 *
 * A *difference* is a mismatch between the checksums of this replica and another member. It is
 * *unresolved* until a quorum agrees with one side. The *verdict* then says which side diverged.
 */
import type { Alarm } from '../../ports/alarm.ts';
import type { PeerReport } from '../../api/api.ts';
import type { Application } from '../../boundary.ts';
import { type GroupSettings, protocolVersion } from '../../codec/group-settings.ts';
import type {
  Capabilities,
  Evidence,
  HeapReport,
  StatusReply,
  StatusRequest,
} from '../../codec/status-codec.ts';
import type { ElectionStatus } from '../../paxos/election/policy.ts';
import { DivergedError, type DivergenceFinding, RslError } from '../../errors/errors.ts';
import { type Limits, payloadBytesMaxOf, type Timings } from '../../limits.ts';
import type { Support } from '../../options/options.ts';
import {
  emptyMembership,
  type GroupId,
  type Membership,
  noGroup,
  type ReplicaId,
} from '../../paxos/membership.ts';
import { electionTimeoutOf, type TimeoutSources } from '../../paxos/links/timeouts.ts';
import { Quorum } from '../../paxos/quorum.ts';
import type { UserData } from '../../paxos/settings.ts';
import type { Slot } from '../../paxos/slot.ts';
import type { Clock } from '../../ports/clock.ts';
import type { LogStore } from '../../ports/log-store.ts';
import type { Logger } from '../../ports/logger.ts';
import type { PeerTable } from '../admission/peer-table.ts';
import type { GroupView } from '../batcher.ts';
import type { SendEngineMessage } from '../forwarding.ts';
import { RecentDelay } from '../health/recent-delay.ts';
import type { Inbox } from '../inbox.ts';
import type { ElectionState } from '../leadership/election-control.ts';
import { electionStatusOf } from '../leadership/election-report.ts';
import type { Quiescence } from '../quiescence.ts';
import type { RollbackDetector } from '../startup/rollback-detector.ts';
import type { DiskSpaceMonitor } from '../space/disk-space-monitor.ts';
import type { TickTimer } from '../tick-timer.ts';
import { AlarmList } from '../health/alarm-list.ts';
import { Compatibility, type PeerStatus } from './compatibility.ts';
import { type Divergence, DivergenceDetector } from '../divergence/divergence-detector.ts';
import type { DivergenceRecord } from '../divergence/divergence-record.ts';
import { QuorumClock, readWallMs } from './quorum-clock.ts';
import { ReleaseMonitor } from './release-monitor.ts';

interface MemberMonitorDeps extends TimeoutSources {
  readonly self: ReplicaId;
  /** The random ID that this replica chose at startup. */
  readonly runId: number;
  readonly support: Support;
  readonly userData: UserData;
  readonly election: Pick<ElectionState, 'policy'>;
  readonly limits: Limits;
  readonly timings: Timings;
  readonly timer: Pick<TickTimer, 'slowdown'>;
  readonly clock: Clock;
  readonly logger: Logger;
  readonly log: Pick<LogStore, 'info'>;
  readonly application: Application;
  readonly inbox: Pick<Inbox, 'push'>;
  readonly peers: Pick<PeerTable, 'classesOf'>;
  readonly send: SendEngineMessage;
  readonly quiescence: Pick<Quiescence, 'wake'>;
  readonly disk: Pick<DiskSpaceMonitor, 'isLow'>;
  readonly rollbackDetector: Pick<RollbackDetector, 'isCheckComplete'>;
  readonly divergenceRecord: DivergenceRecord;
}

/** The polling state of a connected peer. */
interface Poll {
  readonly connectedAtMs: number;
  requestedAtMs: number;
  /** When the oldest unanswered request was sent. */
  unansweredSinceMs: number | undefined;
  /** Whether the peer has requested a status since it connected. */
  hasPeerAsked: boolean;
  readonly roundTrip: RecentDelay;
  /** The longest wait between two requests, as of the last reply. */
  intervalMs: number;
}

/** What a peer has replied on its current connection, and how promptly. */
export interface Contact extends Pick<Poll, 'intervalMs' | 'unansweredSinceMs'> {
  readonly reply: StatusReply;
  readonly roundTripMs: number;
}

/** The components that raise alarms through this class. */
type AlarmSource = 'admission' | 'clocks' | 'disk' | 'release' | 'space' | 'timeouts';

/** A reading of a peer's clock is used for this many status intervals. */
const readingLifetimeIntervals = 10;
/** Reads and commands are refused if a difference is unresolved for this many status intervals. */
const verdictWaitIntervals = 2;
/** Replicated time may be this many times `clockSkewMsMax` ahead of the clocks without an alarm. */
const timeAheadFactor = 10;

export class MemberMonitor implements GroupView {
  readonly #deps: MemberMonitorDeps;
  readonly #capabilities: Capabilities;
  readonly #polls = new Map<ReplicaId, Poll>();
  readonly #statuses = new Map<ReplicaId, PeerStatus & { readonly receivedAtMs: number }>();
  /** The group IDs of the connected peers that belong to another group of the same name. */
  readonly #otherGroups = new Map<ReplicaId, GroupId>();
  readonly #quorumClock: QuorumClock;
  readonly #divergenceDetector: DivergenceDetector;
  readonly #compatibility: Compatibility;
  readonly #alarms: AlarmList;
  readonly releases: ReleaseMonitor;
  /** Sent to the members with each reply; see `Replica.setMetadata`. */
  metadata: Uint8Array | undefined;
  #heapReport: HeapReport | undefined;
  #membership: Membership = emptyMembership;
  #quorum = new Quorum(emptyMembership);
  #divergence: Divergence | undefined;
  /** When the current unresolved difference was found, if there is one. */
  #unresolvedSinceMs: number | undefined;
  #refusesCalls = false;
  /** True once a quorum disagrees with this replica, which records the verdict and stops. */
  #isStopping = false;
  #skewedMembers: readonly ReplicaId[] = [];
  /**
   * The reason why this replica, which is not yet a member, cannot join. The replica waits one
   * status interval before it stops, so that the leader can still read its status.
   */
  #joinProblem: { readonly problem: string; readonly foundAtMs: number } | undefined;
  #divergenceCheckedAtMs = -Infinity;
  readonly #alarmsBySource = new Map<AlarmSource, readonly Alarm[]>();
  /** The connected members whose last status reported a full log. */
  readonly #membersWithFullLog = new Set<ReplicaId>();
  #clocksCheckedAtMs = -Infinity;
  /** How far the last batch timestamp was ahead of the local wall clock and monotonic clock. */
  #wallOffsetMs = 0;
  #monotonicOffsetMs = 0;
  /** True if no quorum of clocks agreed on the time in the last call of `timestampMs`. */
  isTimeDisputed = false;

  constructor(deps: MemberMonitorDeps) {
    const { application, clock, logger, self, timings } = deps;
    const { applicationVersion } = deps.support;
    const capabilities = capabilitiesOf(deps);
    this.#capabilities = capabilities;
    this.#deps = deps;
    const intervalMs = Math.max(timings.statusIntervalMs, timings.electionTimeoutMsMin);
    this.#quorumClock = new QuorumClock({
      self,
      clock,
      skewMsMax: timings.clockSkewMsMax,
      readingAgeMsMax: readingLifetimeIntervals * intervalMs,
    });
    this.#divergenceDetector = new DivergenceDetector(self);
    this.#compatibility = new Compatibility(self, capabilities, applicationVersion, this.#statuses);
    this.#alarms = new AlarmList(logger, application.emit);
    this.releases = new ReleaseMonitor(deps, this);
  }

  // ---- what the batcher and the wrappers need

  /** Returns the timestamp for a new batch, or undefined if clock readings are missing. */
  timestampMs(): number | undefined {
    const { clock } = this.#deps;
    const nowMs = clock.nowMs();
    const wallMs = readWallMs(clock);
    let timeMs: number | undefined = wallMs;
    this.isTimeDisputed = false;
    if (!this.#quorumClock.isLocalClockConfirmed(this.#quorum, nowMs, wallMs)) {
      this.isTimeDisputed = !this.#quorumClock.hasQuorumInSync(this.#quorum, nowMs, wallMs);
      if (this.#isAwaitingReadings(nowMs, wallMs)) return undefined;
      timeMs = this.#quorumClock.quorumTimeMs(this.#quorum, nowMs, wallMs);
      if (timeMs === undefined) return undefined;
    }
    this.#wallOffsetMs = timeMs - wallMs;
    this.#monotonicOffsetMs = timeMs - nowMs;
    return timeMs;
  }

  /**
   * True if a connected voter's clock reading is missing and not yet overdue. The reading is worth
   * waiting for, because the only peer that has replied so far may have a wrong clock.
   */
  #isAwaitingReadings(nowMs: number, wallMs: number): boolean {
    return this.#quorum.voters.some((id) => {
      const poll = this.#polls.get(id);
      if (poll === undefined || !this.#needsReading(id, nowMs, wallMs)) return false;
      return nowMs - (poll.unansweredSinceMs ?? nowMs) < electionTimeoutOf(this.#deps);
    });
  }

  #needsReading(id: ReplicaId, nowMs: number, wallMs: number): boolean {
    return this.#isMember(id) && !this.#quorumClock.hasRecentReading(id, nowMs, wallMs);
  }

  /**
   * Extrapolates the last timestamp with both local clocks. Returns the later result, because the
   * wall clock can go back and the monotonic clock can pause.
   */
  estimateTimeMs(): number {
    const { clock } = this.#deps;
    return Math.max(
      readWallMs(clock) + this.#wallOffsetMs,
      clock.nowMs() + this.#monotonicOffsetMs,
    );
  }

  isConnected(id: ReplicaId): boolean {
    return this.#polls.has(id);
  }

  /** True if the peer has replied on its current connection. */
  hasStatusOf(id: ReplicaId): boolean {
    return this.#statuses.get(id)?.isCurrent === true;
  }

  targetSettings(current: GroupSettings): GroupSettings {
    return this.#compatibility.targetSettings(current);
  }

  get hasUnknownLimits(): boolean {
    return !this.#compatibility.haveAllMembersReported;
  }

  /** What a peer supported when it last replied. */
  capabilitiesOf(id: ReplicaId): Capabilities | undefined {
    if (id === this.#deps.self) return this.#capabilities;
    return this.#statuses.get(id)?.reply;
  }

  get ownElectionStatus(): ElectionStatus {
    const { election, userData } = this.#deps;
    const self = { id: this.#deps.self, leaderCookie: userData.leaderCookie };
    const status = electionStatusOf(election.policy, self, this.#membership);
    return this.releases.mayLead ? status : { ...status, canLead: false };
  }

  /** A member's election settings, as of its last reply. */
  electionStatusOfMember(id: ReplicaId): ElectionStatus | undefined {
    return id === this.#deps.self ? this.ownElectionStatus : this.lastReplyOf(id)?.election;
  }

  lastReplyOf(id: ReplicaId): StatusReply | undefined {
    return this.#statuses.get(id)?.reply;
  }

  get quorum(): Quorum {
    return this.#quorum;
  }

  contactWith(id: ReplicaId): Contact | undefined {
    const [poll, status] = [this.#polls.get(id), this.#statuses.get(id)];
    if (poll === undefined || status?.isCurrent !== true) return undefined;
    const { intervalMs, roundTrip, unansweredSinceMs } = poll;
    return { reply: status.reply, roundTripMs: roundTrip.ms, intervalMs, unansweredSinceMs };
  }

  peerReports(): PeerReport[] {
    const nowMs = this.#deps.clock.nowMs();
    return [...this.#statuses].map(([id, { receivedAtMs, reply }]) => ({
      id,
      ageMs: wholeMs(nowMs - receivedAtMs),
      unansweredMs: wholeMs(nowMs - (this.#polls.get(id)?.unansweredSinceMs ?? nowMs)),
      executedThrough: reply.executedThrough,
      metadata: reply.metadata && Buffer.from(reply.metadata).toString(),
    }));
  }

  get alarms(): readonly Alarm[] {
    return this.#alarms.active;
  }

  setAlarms(source: AlarmSource, alarms: readonly Alarm[]): void {
    if (alarms.length + (this.#alarmsBySource.get(source)?.length ?? 0) === 0) return;
    this.#alarmsBySource.set(source, alarms);
    this.#updateAlarms();
  }

  setHeapReport(report: HeapReport, isUrgent: boolean): void {
    this.#heapReport = report;
    if (isUrgent) this.requestAllStatuses();
  }

  /** True if member `id` has reported a full log. Without `id`, true if any other member has. */
  hasReportedFullLog(id?: ReplicaId): boolean {
    return id === undefined ? this.#membersWithFullLog.size > 0 : this.#membersWithFullLog.has(id);
  }

  /** True if some voter's log is full, and the other reachable voters do not form a quorum. */
  isQuorumOutOfSpace(isOwnLogFull: boolean): boolean {
    if (!isOwnLogFull && this.#membersWithFullLog.size === 0) return false;
    const self = this.#deps.self;
    const isFull = (id: ReplicaId): boolean =>
      id === self ? isOwnLogFull : this.hasReportedFullLog(id);
    const { size, voters } = this.#quorum;
    const votersWithSpace = voters.filter(
      (id) => !isFull(id) && (id === self || this.#polls.has(id)),
    );
    return votersWithSpace.length < size && voters.some(isFull);
  }

  /**
   * Whether ticks may be suspended. During an unresolved difference, ticks must continue until the
   * wait for a verdict times out and the replica starts to refuse calls.
   */
  get isIdle(): boolean {
    return this.#unresolvedSinceMs === undefined || this.#refusesCalls;
  }

  // ---- polling

  onMembership(membership: Membership): void {
    const formerVoters = this.#quorum.voters;
    this.#membership = membership;
    this.#quorum = new Quorum(membership);
    for (const id of formerVoters)
      if (!this.#quorum.voters.includes(id)) this.#deps.application.onHeapNews(id, 'not-a-voter');
    this.#forgetFormerPeers();
    this.requestAllStatuses();
  }

  onConnection(id: ReplicaId, isUp: boolean): void {
    const status = this.#statuses.get(id);
    if (status !== undefined) status.isCurrent = false;
    this.#polls.delete(id);
    this.#membersWithFullLog.delete(id);
    if (!isUp && this.#hasMemberId(id)) this.#deps.application.onHeapNews(id, 'disconnected');
    if (this.#otherGroups.delete(id)) this.#updateAlarms();
    if (isUp) {
      const connectedAtMs = wholeMs(this.#deps.clock.nowMs());
      const poll: Poll = {
        connectedAtMs,
        requestedAtMs: -Infinity,
        unansweredSinceMs: undefined,
        hasPeerAsked: false,
        roundTrip: new RecentDelay(),
        intervalMs: Infinity,
      };
      this.#polls.set(id, poll);
      this.#request(id, poll);
    }
    this.#forgetFormerPeers();
  }

  /** Sends the requests and runs the checks that are due. Throws if this replica must stop. */
  onTick(nowMs: number): void {
    const { heartbeatMs, statusIntervalMs } = this.#deps.timings;
    if (this.#joinProblem && nowMs - this.#joinProblem.foundAtMs >= statusIntervalMs) {
      throw new RslError('RSL_INCOMPATIBLE', this.#joinProblem.problem);
    }
    const wallMs = readWallMs(this.#deps.clock);
    const slowdown = this.hasUnresolvedDifference ? 1 : this.#deps.timer.slowdown;
    for (const [id, poll] of this.#polls) {
      const isUpToDate = this.hasStatusOf(id) && !this.#needsReading(id, nowMs, wallMs);
      const isUrgent = this.hasReportedFullLog(id);
      const intervalMs =
        isUpToDate && !isUrgent ? statusIntervalMs : Math.min(heartbeatMs, statusIntervalMs);
      if (nowMs - poll.requestedAtMs >= Math.min(slowdown * intervalMs, poll.intervalMs))
        this.#request(id, poll);
    }
    const hadSkewed = this.#skewedMembers.length > 0;
    // Wait for missing clock readings, as after an idle period, before updating the clock alarms.
    const isClockCheckDue = nowMs - this.#clocksCheckedAtMs >= slowdown * statusIntervalMs;
    if (isClockCheckDue && !this.#isAwaitingReadings(nowMs, wallMs)) {
      this.#clocksCheckedAtMs = nowMs;
      this.#alarmsBySource.set('clocks', this.#checkClocks());
      this.#updateAlarms();
    }
    // Report skew on every tick, because a configuration change creates a new protocol instance
    // that does not know about the skew.
    const skewed = this.#skewedMembers;
    if (hadSkewed || skewed.length > 0) this.#deps.inbox.push({ kind: 'clock-skew', skewed });
  }

  /** Compares the checksums once per status interval. */
  checkDivergenceIfDue(nowMs: number): void {
    if (nowMs - this.#divergenceCheckedAtMs < this.#deps.timings.statusIntervalMs) return;
    this.#divergenceCheckedAtMs = nowMs;
    this.checkDivergence(nowMs);
    this.#updateAlarms();
  }

  requestAllStatuses(): void {
    for (const [id, poll] of this.#polls) this.#request(id, poll);
  }

  /** Polls each peer that has answered the last request, optionally for new evidence of voting. */
  requestUnlessPending(wantsNewEvidence = false): void {
    for (const [id, poll] of this.#polls)
      if (poll.unansweredSinceMs === undefined) this.#request(id, poll, wantsNewEvidence);
  }

  #request(to: ReplicaId, poll: Poll, wantsNewEvidence = false): void {
    if (this.#membership === emptyMembership) return;
    const { clock, send } = this.#deps;
    const [nowMs, sentAtWallMs] = [clock.nowMs(), readWallMs(clock)];
    poll.requestedAtMs = nowMs;
    poll.unansweredSinceMs ??= nowMs;
    const id = { runId: this.#deps.runId, sentAtMs: wholeMs(nowMs), sentAtWallMs };
    const checksumsThrough = this.hasStatusOf(to) ? this.#divergenceDetector.knownThrough(to) : 0;
    send(to, {
      kind: 'status-request',
      id,
      checksumsThrough,
      heap: this.#heapReport,
      wantsNewEvidence,
    });
  }

  onRequest(
    from: ReplicaId,
    { id, checksumsThrough, heap }: StatusRequest,
    evidence: Evidence,
  ): void {
    const { application, runId, userData } = this.#deps;
    const { checksums, executedThrough, settings } = application.progress;
    // The group does not depend on an observer, so an observer's heap must not stop commands.
    if (heap !== undefined && this.#isMember(from) && this.#quorum.voters.includes(from))
      application.onHeapNews(from, heap);
    // A joining peer ignores status requests until it has a configuration. Its first request shows
    // that it has one now, so repeat ours at once. If the peer is incompatible, it will soon shut
    // down, and could not answer a later request.
    const poll = this.#polls.get(from);
    if (poll?.hasPeerAsked === false) {
      poll.hasPeerAsked = true;
      if (!this.hasStatusOf(from)) this.#request(from, poll);
    }
    this.#deps.send(from, {
      kind: 'status-reply',
      ...this.#capabilities,
      missingRelease: this.releases.missing,
      requestId: id,
      runId,
      wallMs: readWallMs(this.#deps.clock),
      settings,
      firstSlot: this.#deps.log.info().firstSlot,
      executedThrough,
      isLogFull: this.#deps.disk.isLow,
      votePayload: userData.votePayload,
      election: this.#hasMemberId(from) ? this.ownElectionStatus : undefined,
      checksums: checksums.through === checksumsThrough ? undefined : checksums,
      metadata: this.#hasMemberId(from) ? this.metadata : undefined,
      evidence,
      jsRuntime: this.#deps.support.jsRuntime,
    });
  }

  /** Processes a peer's status. Throws if the status shows that this replica must stop. */
  onReply(from: ReplicaId, reply: StatusReply): void {
    const poll = this.#polls.get(from);
    if (poll === undefined || reply.requestId.runId !== this.#deps.runId) return;
    // Ignore replies to requests from an earlier connection, because the peer may since have
    // restarted with different capabilities.
    if (reply.requestId.sentAtMs < poll.connectedAtMs) return;
    poll.unansweredSinceMs = undefined;
    poll.intervalMs = this.#deps.timer.slowdown * this.#deps.timings.statusIntervalMs;
    const receivedAtMs = this.#deps.clock.nowMs();
    // After a pause of either process, the replies that piled up arrive together. Count only the
    // last of them, or one pause would look like a lasting delay.
    const sinceLastMs = receivedAtMs - (this.#statuses.get(from)?.receivedAtMs ?? -Infinity);
    const isBurst = sinceLastMs < this.#deps.timings.heartbeatMs / 2;
    poll.roundTrip.add(Math.max(0, receivedAtMs - reply.requestId.sentAtMs), isBurst);
    this.#statuses.set(from, { reply, isCurrent: true, receivedAtMs });
    if (this.#hasMemberId(from)) this.#compatibility.update(this.#membership);
    // Ignore the rest of a non-member's reply.
    if (!this.#isMember(from)) return;
    if (reply.isLogFull) this.#membersWithFullLog.add(from);
    else this.#membersWithFullLog.delete(from);
    this.#quorumClock.record(from, reply.requestId, reply.wallMs);
    const problem = this.#compatibility.checkReply(reply, this.#membership);
    if (problem !== undefined) {
      if (this.#hasMemberId(this.#deps.self)) throw new RslError('RSL_INCOMPATIBLE', problem);
      this.#joinProblem ??= { problem, foundAtMs: this.#deps.clock.nowMs() };
      return;
    }
    this.releases.onMemberReply(reply);
    this.#divergenceDetector.record(from, reply.runId, reply.checksums);
    this.checkDivergence();
  }

  /** True if a peer connected within the last status interval and has not replied yet. */
  get awaitsStatus(): boolean {
    const sinceMs = this.#deps.clock.nowMs() - this.#deps.timings.statusIntervalMs;
    return [...this.#polls].some(
      ([id, { connectedAtMs }]) => !this.hasStatusOf(id) && connectedAtMs > sinceMs,
    );
  }

  /**
   * Throws if every member that has replied has truncated `slot`. Called when a peer has truncated
   * the slot and this replica cannot fetch a snapshot.
   */
  onSnapshotNeeded(slot: Slot): void {
    if (!this.#compatibility.isTruncatedEverywhere(slot, this.#membership)) return;
    const problem = `this replica needs slot ${slot}, which the other members have truncated`;
    throw new RslError('RSL_INCOMPATIBLE', `${problem}; add the snapshots option to this replica`);
  }

  /**
   * Handles a frame from a later configuration. Throws if the sender is a member with the
   * `configChange` option and this replica lacks that option.
   */
  onLaterConfiguration(from: ReplicaId, configuration: number): void {
    const hasOption = (id: ReplicaId) => this.capabilitiesOf(id)?.hasConfigChange;
    if (hasOption(this.#deps.self) || !this.#hasMemberId(from) || !hasOption(from)) return;
    const problem = `member ${from} has moved to configuration ${configuration}`;
    throw new RslError(
      'RSL_INCOMPATIBLE',
      `${problem}; add the configChange option to this replica`,
    );
  }

  /** Raises an alarm about a frame from another group with the same name. */
  onFrameFromOtherGroup(from: ReplicaId, group: GroupId): void {
    if (group === noGroup || this.#otherGroups.has(from)) return;
    this.#otherGroups.set(from, group);
    this.#updateAlarms();
  }

  /** True if both the peer's replica ID and the ID of its log match those of a member. */
  #isMember(id: ReplicaId): boolean {
    return this.#deps.peers.classesOf(id).has('member');
  }

  /** True if this replica ID is in the membership, even if that replica has since lost its log. */
  #hasMemberId(id: ReplicaId): boolean {
    return this.#membership.members.some((member) => member.id === id);
  }

  #forgetFormerPeers(): void {
    for (const id of this.#statuses.keys()) {
      if (this.#hasMemberId(id)) continue;
      this.#divergenceDetector.forget(id);
      if (this.#polls.has(id)) continue;
      this.#statuses.delete(id);
      this.#quorumClock.forget(id);
    }
    this.#compatibility.update(this.#membership);
  }

  // ---- verdicts and alarms

  get hasUnresolvedDifference(): boolean {
    return this.#unresolvedSinceMs !== undefined || this.#isStopping;
  }

  /** Compares the local checksums with those that the peers have reported. */
  checkDivergence(nowMs = this.#deps.clock.nowMs()): void {
    if (this.#isStopping) return;
    const { application, divergenceRecord, timings } = this.#deps;
    const divergence = this.#divergenceDetector.check(application.progress.checksums, this.#quorum);
    const isChanged = divergence?.verdict !== this.#divergence?.verdict;
    this.#divergence = divergence;
    if (divergence?.verdict === 'this-replica') return this.#stop(divergence);
    if (divergence?.verdict !== 'unknown') this.#unresolvedSinceMs = undefined;
    else if (this.#unresolvedSinceMs === undefined) {
      this.#unresolvedSinceMs = nowMs;
      this.#deps.quiescence.wake();
      this.requestAllStatuses();
    }
    if (isChanged) this.#updateAlarms();
    if (divergence?.verdict !== 'unknown') this.#recheckEarlierDifference();
    const unresolvedMs = nowMs - (this.#unresolvedSinceMs ?? Infinity);
    const mustRefuse = unresolvedMs >= verdictWaitIntervals * timings.statusIntervalMs;
    if (mustRefuse === this.#refusesCalls) return;
    this.#refusesCalls = mustRefuse;
    divergenceRecord.set('checksums', mustRefuse ? divergence : undefined);
    if (divergenceRecord.fromEarlierRun !== undefined) return; // Calls are already refused.
    application.setDivergence(mustRefuse && divergence ? this.#errorOf(divergence) : undefined);
  }

  /**
   * Checks whether a difference recorded before the last restart has been resolved. If so, tells
   * the application to accept calls, which it has been refusing since startup.
   */
  #recheckEarlierDifference(): void {
    const { application, divergenceRecord: record, rollbackDetector } = this.#deps;
    if (record.fromEarlierRun === undefined || !rollbackDetector.isCheckComplete) return;
    record.clearIfResolved(
      (suspectAfter, slot) =>
        application.progress.checksums.through >= slot &&
        this.#divergenceDetector.quorumAgreesOnRange({ suspectAfter, slot }, this.#quorum),
    );
    if (record.fromEarlierRun === undefined) application.setDivergence(undefined);
  }

  /** Records or clears a divergence of state digests. See `Engine.onStateDivergence`. */
  onStateDivergence(finding: DivergenceFinding | undefined): void {
    if (this.#isStopping) return;
    const difference = finding && { ...finding, suspectAfter: Math.max(0, finding.slot - 1) };
    if (difference?.verdict === 'this-replica') this.#stop(difference);
    else this.#deps.divergenceRecord.set('digests', difference);
  }

  /**
   * Records the verdict in the log, and then stops the replica by throwing. The record must be
   * durable first, because the application may exit as soon as the replica stops.
   */
  #stop(finding: DivergenceFinding & { readonly suspectAfter: Slot }): void {
    const suspects = this.#deps.application.describeSlotsAfter?.(finding.suspectAfter);
    const error = this.#errorOf({ ...finding, suspects });
    this.#isStopping = true;
    this.#deps.application.setDivergence(error);
    this.#deps.divergenceRecord.set('verdict', finding, () => {
      throw error;
    });
  }

  #errorOf(finding: DivergenceFinding): DivergedError {
    const runtimeDifference = this.runtimeDifferenceTo(finding.others);
    return new DivergedError({ ...finding, runtimeDifference });
  }

  /** See `WrapperContext.runtimeDifferenceTo`. */
  runtimeDifferenceTo(members: readonly ReplicaId[]): string | undefined {
    const own = this.#deps.support.jsRuntime;
    const others = members.flatMap((id) => {
      const other = this.lastReplyOf(id)?.jsRuntime ?? own;
      return other === own ? [] : `replica ${id} on ${other}`;
    });
    if (others.length === 0) return undefined;
    return `This replica runs on ${own}, but ${others.join(' and ')}`;
  }

  #updateAlarms(): void {
    const alarms = [...this.#alarmsBySource.values()].flat();
    const divergence = this.#divergence;
    if (divergence?.verdict === 'other-replica') {
      const { message } = this.#errorOf(divergence);
      for (const member of divergence.others) alarms.push({ kind: 'diverged', member, message });
    }
    for (const [member, problem] of this.#compatibility.partMismatches(this.#membership)) {
      const message = `${problem}; give all members the same ones`;
      alarms.push({ kind: 'options-differ', member, message });
    }
    for (const [member, group] of this.#otherGroups) {
      const message =
        `two groups have the same name: replica ${member} belongs to ${group}, and this replica ` +
        `to ${this.#membership.group}. They share no data, and clients may reach either. If one ` +
        'was created by mistake, stop its members, move their data away, and start them with ' +
        'the member list of the other group. If they are unrelated, correct their addresses';
      alarms.push({ kind: 'other-group', member, message });
    }
    this.#alarms.replace(alarms);
  }

  /** Finds the members whose clocks are skewed, and returns the clock alarms. */
  #checkClocks(): Alarm[] {
    const { application, timings } = this.#deps;
    const ids = this.#membership.members.map(({ id }) => id);
    const { skewed, spreadMs } = this.#quorumClock.report(ids, this.#quorum);
    this.#skewedMembers = [...skewed.keys()];
    const alarms = [...skewed].map(([member, aheadMs]): Alarm => {
      const distance = `${Math.abs(aheadMs)} ms ${aheadMs > 0 ? 'ahead of' : 'behind'}`;
      const message = `the clock of member ${member} is ${distance} a quorum; correct that clock`;
      return { kind: 'clock-skew', member, message };
    });
    if (spreadMs !== undefined) {
      const problem = `the members' clocks differ by up to ${spreadMs} ms, and no quorum agrees`;
      alarms.push({ kind: 'clocks-disagree', message: `${problem}; correct the clocks` });
      return alarms;
    }
    const aheadMs = application.progress.timeMs - (this.timestampMs() ?? Infinity);
    if (aheadMs > timeAheadFactor * timings.clockSkewMsMax) {
      const problem = `replicated time is ${aheadMs} ms ahead of the clocks, so timers do not fire`;
      const advice = 'if the clocks are right, call resetTime or run `rsl reset-time`';
      alarms.push({ kind: 'time-ahead', message: `${problem}; ${advice}` });
    }
    return alarms;
  }
}

function capabilitiesOf({ limits, support }: MemberMonitorDeps): Capabilities {
  const { groupVersionMax: applicationVersion, memoryBytesMax, releases } = support;
  const { hasConfigChange, hasSnapshots } = support;
  const payloadBytesMax = payloadBytesMaxOf(limits);
  const supported = { protocolVersion, applicationVersion, payloadBytesMax, memoryBytesMax };
  const { membersMax } = limits;
  return { supported, membersMax, hasSnapshots, hasConfigChange, release: releases?.own };
}

const wholeMs = (ms: number): number => Math.max(0, Math.floor(ms));
