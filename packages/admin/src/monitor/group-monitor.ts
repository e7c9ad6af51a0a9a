/**
 * Keeps one member's view of the whole group. Once per second, it announces this member's state to
 * the peers, reads their announcements, and records a sample for the charts. Announcements are
 * attached to the replicas' status replies, so they need no quorum and no extra connections.
 */
import type {
  GroupHealth,
  Logger,
  MemberStatus,
  PeerReport,
  ReplicaHistograms,
  ReplicaId,
  ReplicaStatus,
} from '@rsl/core';
import type { AdminTarget } from '../api.ts';
import { coalesce } from '../coalesce.ts';
import type { GroupOverview, Measurements, MemberOverview, Sample } from '../overview.ts';
import { type Announcement, parseAnnouncement } from './announcement.ts';
import { checkHealth, recentHealth, tryRead, worsenHealth } from './health.ts';
import { computeMeasurements } from './measurements.ts';
import { lagSlotsOf, ownReportOf } from './own-report.ts';
import { Timeline } from './timeline.ts';

const sampleIntervalMs = 1_000;
const samplesMax = 300;
/** A healthy peer renews its announcement every second. One unchanged for this long is stale. */
const unchangedMsMax = 4_000;
/** A member is catching up if it has not yet executed a slot decided this many samples ago. */
const catchUpSamples = 3;
const noReplicaId = 0;

/** The latest information about one replica, local or remote. */
interface ReplicaRecord extends PeerReport {
  readonly announcement: Announcement | undefined;
  /** When `announcement` arrived, on the monotonic clock. */
  readonly announcedAtMs: number;
}

type ListedReplica = Pick<MemberStatus, 'connected' | 'id'> & Partial<MemberStatus>;

export class GroupMonitor {
  readonly timeline: Timeline;
  /** The samples for the charts, oldest first. */
  readonly samples: Sample[] = [];
  version: string | undefined;
  readonly #target: AdminTarget;
  readonly #startedAtMs = Date.now();
  #records = new Map<ReplicaId, ReplicaRecord>();
  #measurements: Measurements = { commandsPerSecond: 0 };
  #lastReading: { readonly atMs: number; readonly histograms: ReplicaHistograms };
  /** The group's highest decided slot at each of the last few samples, oldest first. */
  #recentlyDecided: readonly number[] = [];
  /** The result of the previous `#refresh`. */
  #members: readonly MemberOverview[] = [];

  /** Starts sampling until the replica stops. The timer does not keep the process alive. */
  constructor(target: AdminTarget, version: string | undefined, logger: Logger) {
    const { replica } = target;
    this.#target = target;
    this.version = version;
    this.timeline = new Timeline(replica);
    this.#lastReading = { atMs: performance.now(), histograms: replica.histograms() };
    const sample = (): void => {
      if (replica.ended.aborted) return;
      void this.#sample()
        .catch((err: unknown) => logger.error({ err }, 'failed to sample the state of the group'))
        .then(() => setTimeout(sample, sampleIntervalMs).unref());
    };
    sample();
  }

  /** The group according to a read and to new evidence. */
  readonly overview: () => Promise<GroupOverview> = coalesce(async () => {
    const { replica } = this.#target;
    // Read first, because a read waits for an election to end.
    const readError = await tryRead(replica);
    return this.#createOverview(readError ? undefined : await checkHealth(replica), readError);
  });

  /** The group according to the evidence of the last few seconds. It waits for no slow member. */
  readonly recentOverview: () => Promise<GroupOverview> = coalesce(async () =>
    this.#createOverview(await recentHealth(this.#target.replica)),
  );

  /** The verdict in `status`, combined with the members' latest reports. */
  healthOf(status: ReplicaStatus): GroupOverview['health'] {
    return worsenHealth(status, this.#members);
  }

  async #createOverview(verdict?: GroupHealth, readError?: Error): Promise<GroupOverview> {
    const { members, status } = await this.#refresh(verdict);
    const { configuration, group, leader, self, state, timeouts } = status;
    const [atMs, health] = [Date.now(), worsenHealth(status, members, readError)];
    const effects = status.effects.map(({ backlogMax, name, oldestTimeMs, pending, setAside }) => {
      return { name, pending, setAside, backlogMax, oldestAtMs: oldestTimeMs };
    });
    const { active, failed, next, waitsFor = [] } = status.release ?? {};
    const release = status.release && { active, failed, next, waitsFor };
    const rest = { release, members, effects, timers: status.timers };
    return { group, self, state, atMs, health, timeouts, leader, configuration, ...rest };
  }

  async #sample(): Promise<void> {
    const { replica } = this.#target;
    const before = this.#lastReading;
    const now = { atMs: performance.now(), histograms: replica.histograms() };
    this.#lastReading = now;
    this.#measurements = computeMeasurements(
      before.histograms,
      now.histograms,
      now.atMs - before.atMs,
    );
    const { decidedThrough, members, status } = await this.#refresh();
    replica.setMetadata(JSON.stringify(this.#records.get(status.self)?.announcement));
    this.#recentlyDecided = [...this.#recentlyDecided, decidedThrough].slice(-catchUpSamples);
    const measured: Record<number, Measurements> = {};
    for (const { id, isStale, reportAgeMs = Infinity } of members) {
      const measurements = this.#records.get(id)?.announcement?.measurements;
      if (measurements && !isStale && reportAgeMs < unchangedMsMax) measured[id] = measurements;
    }
    const atMs = Date.now();
    // If the wall clock was set back, drop the later samples, because charts need ascending times.
    while ((this.samples.at(-1)?.atMs ?? -Infinity) >= atMs) this.samples.pop();
    this.samples.push({ atMs, leader: status.leader, members: measured });
    if (this.samples.length > samplesMax) this.samples.shift();
  }

  /** `health` replaces the verdict in the replica's status. */
  async #refresh(health?: GroupHealth) {
    const { replica } = this.#target;
    // Ignore a failure. It only means that the replica is closing, which `status` also shows.
    const reports = await replica.peerReports().catch(() => []);
    const status = { ...replica.status(), ...(health && { health }) };
    this.timeline.onAlarms(status.alarms);
    const records = [this.#ownRecord(status), ...reports.map((report) => this.#peerRecord(report))];
    this.#records = new Map(records.map((record) => [record.id, record]));
    const memberSlots = status.members.map(({ id }) => this.#records.get(id)?.executedThrough ?? 0);
    const decidedThrough = Math.max(status.dispatchedThrough, ...memberSlots);
    const listed = new Map<ReplicaId, ListedReplica>();
    for (const { id } of records) listed.set(id, { id, connected: true });
    for (const peer of [...status.peers, ...status.members]) listed.set(peer.id, peer);
    const members = [...listed.values()]
      .toSorted((a, b) => a.id - b.id)
      .map((member) => ({
        ...this.#describe(member, status.health),
        ...this.#progressOf(member, status, decidedThrough),
      }));
    this.#members = members;
    this.timeline.onMembers(members);
    return { decidedThrough, members, status };
  }

  #ownRecord(status: ReplicaStatus): ReplicaRecord {
    const { executedThrough, self: id } = status;
    const announcedAtMs = performance.now();
    const processInfo = { version: this.version, startedAtMs: this.#startedAtMs };
    const announcement = {
      uptimeMs: Math.round(announcedAtMs),
      report: { ...ownReportOf(this.#target, status), ...processInfo },
      measurements: this.#measurements,
      events: this.timeline.announced,
      lagSlots: lagSlotsOf(status),
    };
    const report = { id, ageMs: 0, unansweredMs: 0, executedThrough, metadata: undefined };
    return { ...report, announcement, announcedAtMs };
  }

  #peerRecord(report: PeerReport): ReplicaRecord {
    const previous = this.#records.get(report.id);
    if (previous !== undefined && previous.metadata === report.metadata)
      return { ...previous, ...report };
    const announcement = parseAnnouncement(report.metadata);
    if (announcement)
      this.timeline.onAnnouncement(announcement, previous?.announcement, report.ageMs);
    return { ...report, announcement, announcedAtMs: performance.now() - report.ageMs };
  }

  #describe(member: ListedReplica, health: GroupHealth): MemberOverview {
    const { addresses = {}, applicationVersion, connected, id, role = 'non-member' } = member;
    const record = this.#records.get(id);
    const { isVoting = false, problem } = health.members.find((other) => other.id === id) ?? {};
    const reportAgeMs =
      record?.announcement && Math.round(performance.now() - record.announcedAtMs);
    // How long the member has repeated the same announcement: the age of the announcement, minus
    // the age of the member's latest reply.
    const unchangedMs = (reportAgeMs ?? 0) - (record?.ageMs ?? 0);
    return {
      id,
      role,
      address: addresses.tcp ?? addresses.rdma ?? Object.values(addresses)[0],
      isVoting,
      problem,
      isReachable: connected,
      lastError: member.lastError,
      applicationVersion,
      release: member.release,
      report: record?.announcement?.report,
      reportAgeMs,
      isStale: !connected || Math.max(unchangedMs, record?.unansweredMs ?? 0) > unchangedMsMax,
    };
  }

  #progressOf(
    member: ListedReplica,
    { leader = noReplicaId }: ReplicaStatus,
    decidedThrough: number,
  ): Pick<MemberOverview, 'catchUp' | 'executedThrough' | 'lagSlots'> {
    const record = this.#records.get(member.id);
    if (record === undefined) return {};
    const { ageMs, executedThrough, id } = record;
    const gap = Math.max(0, decidedThrough - executedThrough);
    if (!member.connected) return { executedThrough, lagSlots: gap };
    const previousCatchUp = this.#members.find((other) => other.id === id)?.catchUp;
    // An old reply makes any member seem to lag, so require a recent reply before first reporting a
    // member as catching up.
    const canJudgeLag = ageMs < sampleIntervalMs || previousCatchUp !== undefined;
    // Just after startup, there is no sample old enough to compare with. Judge only the local
    // member then: it is catching up if it lags by more than `slotsInFlightMax`.
    const { id: self, limits } = this.#target.replica;
    const startupThresholdSlot = id === self ? decidedThrough - limits.slotsInFlightMax : 0;
    const thresholdSlot = this.#recentlyDecided.at(-catchUpSamples) ?? startupThresholdSlot;
    if (canJudgeLag && executedThrough < thresholdSlot) {
      const fromSlot = Math.min(previousCatchUp?.fromSlot ?? Infinity, executedThrough);
      return { executedThrough, lagSlots: gap, catchUp: { fromSlot, targetSlot: decidedThrough } };
    }
    // Prefer the lag that the leader measured. `gap` overstates the lag, because it includes slots
    // that were decided after the member's reply.
    const measured = this.#records.get(leader)?.announcement?.lagSlots[id];
    return { executedThrough, lagSlots: Math.min(gap, measured ?? gap) };
  }
}
