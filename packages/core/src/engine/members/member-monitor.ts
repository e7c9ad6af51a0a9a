/**
 * Has the status of every connected peer polled at an interval, and passes the replies to the
 * components that compare the members. See docs/decisions/member-status.md.
 */
import type { StatusReply } from '../../codec/status-codec.ts';
import type { ReplicaId } from '../../paxos/membership.ts';
import type { Agreement } from '../agreement/agreement.ts';
import type { Component } from '../component.ts';
import type { DivergenceMonitor } from '../divergence/divergence-monitor.ts';
import type { RepairMonitor } from '../divergence/repair.ts';
import type { EngineContext } from '../engine-context.ts';
import type { SkipAgreement } from '../skips/skip-agreement.ts';
import type { LogSpace } from '../space/log-space.ts';
import type { ClockMonitor } from './clock-monitor.ts';
import type { Compatibility } from './compatibility.ts';
import { readWallMs } from './quorum-clock.ts';
import type { ReleaseMonitor } from './release-monitor.ts';
import type { StatusPoller } from './status-poller.ts';

interface MemberMonitorDeps extends EngineContext {
  readonly poller: StatusPoller;
  readonly agreement: Pick<Agreement, 'distrusts' | 'onStatusReply'>;
  readonly clocks: ClockMonitor;
  readonly compatibility: Compatibility;
  readonly divergence: DivergenceMonitor;
  readonly repair: RepairMonitor;
  readonly logSpace: LogSpace;
  readonly releases: ReleaseMonitor;
  readonly skipAgreement: Pick<SkipAgreement, 'onReply'>;
}

export class MemberMonitor implements Component {
  readonly #deps: MemberMonitorDeps;

  constructor(deps: MemberMonitorDeps) {
    this.#deps = deps;
  }

  /** Polls a peer more often while its status or clock reading is missing, or its log is full. */
  onTick(nowMs: number): void {
    const { clock, clocks, divergence, logSpace, poller, timer, timings } = this.#deps;
    const { heartbeatMs, statusIntervalMs } = timings;
    const wallMs = readWallMs(clock);
    const slowdown = divergence.hasUnresolvedDifference ? 1 : timer.slowdown;
    poller.requestIfDue(nowMs, (id) => {
      // If replies are this late, more polls would only queue behind them. On a congested link they
      // would keep every clock reading too old, so the urgency would never end.
      const roundTripMs = poller.contactWith(id)?.roundTripMs ?? 0;
      if (roundTripMs >= statusIntervalMs) return slowdown * statusIntervalMs;
      const isUpToDate = poller.hasStatusOf(id) && !clocks.needsReading(id, nowMs, wallMs);
      const isUrgent = !isUpToDate || logSpace.hasReportedFullLog(id);
      return slowdown * (isUrgent ? Math.min(heartbeatMs, statusIntervalMs) : statusIntervalMs);
    });
  }

  /** Throws if the status shows that this replica must stop. */
  onReply(from: ReplicaId, reply: StatusReply): void {
    const { clocks, compatibility, divergence, logSpace, peers, poller, releases } = this.#deps;
    if (!poller.tryRecord(from, reply)) return;
    this.#deps.skipAgreement.onReply(from, reply);
    this.#deps.application.onPeerExecuted(reply.executedThrough);
    compatibility.update();
    this.#deps.agreement.onStatusReply(from, reply);
    if (!peers.isMember(from)) return;
    logSpace.onMemberReply(from, reply);
    clocks.onMemberReply(from, reply);
    if (!compatibility.tryAccept(reply)) return;
    releases.onMemberReply(reply);
    const isDistrusted = this.#deps.agreement.distrusts(reply);
    divergence.onMemberReply(from, isDistrusted ? { ...reply, checksums: undefined } : reply);
    this.#deps.repair.onMemberReply(from, reply);
  }
}
