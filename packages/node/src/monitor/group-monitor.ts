/**
 * Describes the whole group as one member sees it. The member asks its peers for their reports only
 * when it is asked itself, so a group that nobody looks at has no timers and sends no messages.
 */
import type { GroupHealth, MemberStatus, PeerReport, ReplicaId, ReplicaStatus } from '@rsl/core';
import type { ReportChannel } from '@rsl/core/internal';
import { Measurer } from './measurements.ts';
import { createReport, type MonitorTarget, parseReport } from './member-report.ts';
import type { GroupOverview, MemberOverview, MemberReport } from './overview.ts';

/** How long to wait for reports, unless the links are slow. The next overview shows a late one. */
const reportWaitMs = 1_000;
const staleAfterMs = 4_000;
/** A check takes up to 2 s, or far longer if the timeouts have grown. That would stall a page. */
const confirmationMsMax = 2_500;
/** For this long, a verdict that has been returned needs no further confirmation. */
const confirmedForMs = 10_000;
const severities = { healthy: 0, degraded: 1, unavailable: 2 };

type ListedReplica = Pick<MemberStatus, 'connected' | 'id'> & Partial<MemberStatus>;

/** What is known about a replica that has answered a status request, or about this one. */
interface ReplicaRecord extends Pick<PeerReport, 'executedThrough' | 'unansweredMs'> {
  report?: MemberReport;
  /** When `report` arrived, on the monotonic clock. */
  reportedAtMs?: number;
  catchUp?: MemberOverview['catchUp'];
}

/** A member that was silent or unreachable may have restarted with other versions. */
const withoutVersions = (report: MemberReport): MemberReport => ({
  ...report,
  versions: undefined,
});

/** A member that needs renewal does not count as connected, but it answers. */
const isReachable = ({ connected, needsRenewal = false }: ListedReplica): boolean =>
  connected || needsRenewal;

const monitors = new WeakMap<object, GroupMonitor>();

/** Returns the replica's monitor. From the first call on, the replica reports to its peers. */
export function groupMonitorOf(target: MonitorTarget): GroupMonitor {
  const monitor = monitors.get(target.replica) ?? new GroupMonitor(target);
  monitors.set(target.replica, monitor);
  return monitor;
}

export class GroupMonitor {
  /** The version of the program, in ASCII. */
  version: string | undefined;
  readonly #target: MonitorTarget;
  readonly #channel: ReportChannel;
  readonly #measurer = new Measurer();
  readonly #startedAtMs = Date.now();
  #records = new Map<ReplicaId, ReplicaRecord>();
  /** The round of requests in progress, which concurrent callers share. */
  #gathering: Promise<void> | undefined;
  #onReport: ((from: ReplicaId) => void) | undefined;
  #lastVerdict = { severity: 0, atMs: -Infinity };

  constructor(target: MonitorTarget) {
    this.#target = target;
    this.#channel = target.replica.internals.reports;
    this.#channel.listen(({ from, text }) => {
      if (text === undefined) return this.#channel.send(from, JSON.stringify(this.#report()));
      this.#store(from, parseReport(text));
      this.#onReport?.(from);
    });
  }

  /**
   * Has the verdict of `checkHealth` for `new` evidence. For `recent` evidence it has the verdict
   * of `status`, unless that has just become worse, or the group is quiescent and so has gathered
   * no evidence. Never rejects.
   */
  async overview(evidence: 'new' | 'recent'): Promise<GroupOverview> {
    const { replica } = this.#target;
    const mustCheck = evidence === 'new' || replica.status().isQuiescent;
    // The check fails only if the replica stops, which the verdict in its status then says.
    let checked = mustCheck ? await replica.checkHealth().catch(() => undefined) : undefined;
    await (this.#gathering ??= this.#gather().finally(() => (this.#gathering = undefined)));
    checked ??= await this.#confirmDecline();
    const status = replica.status();
    const { configuration, group, groupId, leader, self, state, timeouts, timers } = status;
    const health = checked ?? status.health;
    this.#lastVerdict = { severity: severities[health.kind], atMs: performance.now() };
    const effects = status.effects.map((backlog) => {
      const { backlogMax, failing, name, oldestTimeMs, pending, setAside } = backlog;
      return { name, pending, failing, setAside, backlogMax, oldestAtMs: oldestTimeMs };
    });
    const { active, failed, next, waitsFor = [] } = status.release ?? {};
    const release = status.release && { active, failed, next, waitsFor };
    const [atMs, members] = [Date.now(), this.#describeMembers(status, health)];
    const rest = { leader, configuration, release, members, effects, timers };
    return { group, groupId, self, state, atMs, health, timeouts, ...rest };
  }

  /**
   * Returns the verdict from new evidence if the one at hand is worse than the last one returned.
   * After a change of the leader or the members, the evidence at hand is outdated for up to a
   * second, although the group works.
   */
  async #confirmDecline(): Promise<GroupHealth | undefined> {
    const { replica } = this.#target;
    const { atMs, severity } = this.#lastVerdict;
    const confirmed = performance.now() - atMs < confirmedForMs ? severity : severities.healthy;
    if (severities[replica.status().health.kind] <= confirmed) return undefined;
    let timer: NodeJS.Timeout | undefined;
    const checked = await new Promise<GroupHealth | undefined>((resolve) => {
      timer = setTimeout(() => resolve(undefined), confirmationMsMax);
      replica.checkHealth().then(resolve, () => resolve(undefined));
    });
    clearTimeout(timer);
    return checked;
  }

  #report(): MemberReport {
    const measurements = this.#measurer.measure(this.#target.replica.histograms());
    const { version } = this;
    return { ...createReport(this.#target), version, startedAtMs: this.#startedAtMs, measurements };
  }

  /** Ignores a replica that was not asked, which bounds the records. */
  #store(id: ReplicaId, report: MemberReport | undefined): void {
    const record = this.#records.get(id);
    if (record === undefined || report === undefined) return;
    const { executedThrough } = report.slots;
    Object.assign(record, { report, executedThrough, reportedAtMs: performance.now() });
  }

  async #gather(): Promise<void> {
    const { replica } = this.#target;
    // A failure only means that the replica is closing, which the overview also shows.
    const peers = await replica.peerReports().catch(() => []);
    const { executedThrough, members, self, timeouts } = replica.status();
    const listed = [{ id: self, executedThrough, unansweredMs: 0 }, ...peers];
    const previous = this.#records;
    this.#records = new Map(listed.map((peer) => [peer.id, { ...previous.get(peer.id), ...peer }]));
    for (const record of this.#records.values()) record.report &&= withoutVersions(record.report);
    // The last report of a member that has come back with another log may still show a voter.
    for (const { id, needsRenewal } of members)
      if (needsRenewal) delete this.#records.get(id)?.report;
    this.#store(self, this.#report());
    const awaited = new Set(peers.map(({ id }) => id));
    for (const member of members) if (!isReachable(member)) awaited.delete(member.id);
    if (awaited.size === 0) return;
    let timer: NodeJS.Timeout | undefined;
    await new Promise<void>((resolve) => {
      timer = setTimeout(resolve, Math.max(reportWaitMs, timeouts.electionMs));
      this.#onReport = (from) => awaited.delete(from) && awaited.size === 0 && resolve();
      for (const id of awaited) this.#channel.send(id);
    });
    clearTimeout(timer);
  }

  #describeMembers(status: ReplicaStatus, health: GroupHealth): MemberOverview[] {
    const listed = new Map<ReplicaId, ListedReplica>();
    for (const id of this.#records.keys()) listed.set(id, { id, connected: true });
    for (const peer of [...status.peers, ...status.members]) listed.set(peer.id, peer);
    // Compare only slots that were read at about the same time, or every member would seem to lag.
    const decidedThrough = Math.max(
      this.#records.get(status.self)?.report?.slots.decidedThrough ?? 0,
      ...status.members.map(({ id }) => this.#records.get(id)?.executedThrough ?? 0),
    );
    return [...listed.values()]
      .toSorted((a, b) => a.id - b.id)
      .map((member) => this.#describe(member, health, status.initialSlot, decidedThrough));
  }

  #describe(
    member: ListedReplica,
    health: GroupHealth,
    initialSlot: number,
    targetSlot: number,
  ): MemberOverview {
    const { addresses = {}, id, role = 'non-member' } = member;
    const connected = isReachable(member);
    const { isVoting = false, problem } = health.members.find((other) => other.id === id) ?? {};
    const record: Partial<ReplicaRecord> = this.#records.get(id) ?? {};
    const { executedThrough, report, reportedAtMs, unansweredMs = 0 } = record;
    const reportAgeMs = report && Math.round(performance.now() - (reportedAtMs ?? 0));
    const reachedSlot = Math.max(executedThrough ?? targetSlot, initialSlot);
    const lagSlots = Math.max(0, targetSlot - reachedSlot);
    // A member that the verdict finds in order lags only for a moment.
    const isBehind = connected && (problem !== undefined || role === 'non-member');
    const fromSlot = Math.min(record.catchUp?.fromSlot ?? Infinity, reachedSlot);
    const isFarBehind = isBehind && lagSlots > this.#target.replica.limits.slotsInFlightMax;
    record.catchUp = isFarBehind ? { fromSlot, targetSlot } : undefined;
    return {
      id,
      role,
      address: addresses.tcp ?? addresses.rdma ?? Object.values(addresses)[0],
      isVoting,
      problem,
      isReachable: connected,
      lastError: member.lastError,
      applicationVersion: member.applicationVersion,
      release: member.release,
      executedThrough,
      lagSlots: executedThrough === undefined ? undefined : lagSlots,
      catchUp: record.catchUp,
      report: connected ? report : report && withoutVersions(report),
      reportAgeMs,
      isStale: !connected || Math.max(reportAgeMs ?? 0, unansweredMs) > staleAfterMs,
    };
  }
}
