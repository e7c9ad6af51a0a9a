/** Builds the engine's status and counters from the protocol and the engine's components. */
import type { MemberStatus } from '../api/replica-status.ts';
import type { EngineStatus } from '../boundary.ts';
import { zeroBallot } from '../paxos/ballot.ts';
import { type Member, noGroup } from '../paxos/membership.ts';
import type { ReplicaView } from '../paxos/protocol.ts';
import type { AddressChooser } from './admission/address-chooser.ts';
import type { EngineContext } from './engine-context.ts';
import type { DelayMonitor } from './health/delay-monitor.ts';
import type { HealthMonitor } from './health/health-monitor.ts';
import { explainMissingLeader } from './leadership/election-report.ts';
import type { Compatibility } from './members/compatibility.ts';
import { memberProgressOf } from './members/member-progress.ts';
import type { ReleaseMonitor } from './members/release-monitor.ts';
import type { StatusPoller } from './members/status-poller.ts';
import type { StatusResponder } from './members/status-responder.ts';
import type { SkipAgreement } from './skips/skip-agreement.ts';

interface StatusReporterDeps extends EngineContext {
  readonly addressChooser: AddressChooser;
  readonly poller: StatusPoller;
  readonly responder: StatusResponder;
  readonly compatibility: Compatibility;
  readonly releases: ReleaseMonitor;
  readonly skipAgreement: Pick<SkipAgreement, 'agreedSlots'>;
  readonly delays: Pick<DelayMonitor, 'status'>;
  readonly health: Pick<HealthMonitor, 'health'>;
}

export class StatusReporter {
  readonly #deps: StatusReporterDeps;

  constructor(deps: StatusReporterDeps) {
    this.#deps = deps;
  }

  status(): EngineStatus {
    const { application, lifecycle, log, peers, quiescence, tracker } = this.#deps;
    const { mode, bytesUsed, bytesFree, firstSlot } = log.info();
    const view = lifecycle.protocol?.view;
    const { failure } = lifecycle;
    const { membership } = tracker;
    const members = membership.members.map((member) => this.#memberStatus(member, view));
    const isConfigurationKnown = membership.members.length > 0;
    const isLeader = view?.role === 'phase2';
    const dispatchedThrough = view?.dispatchedThrough ?? application.progress.executedThrough;
    return {
      state: lifecycle.isStopped ? 'stopped' : stateOf(view),
      reason: failure === undefined ? undefined : { code: failure.code, message: failure.message },
      alarms: this.#deps.alarms.active,
      health: this.#deps.health.health,
      release: this.#deps.releases.status,
      timeouts: this.#deps.delays.status,
      isQuiescent: quiescence.isQuiescent,
      leader: view?.leader?.id,
      leaderCookie: isLeader ? this.#deps.userData.leaderCookie : view?.leader?.cookie,
      noLeaderReason: view?.leader === undefined ? explainMissingLeader(members) : undefined,
      election: this.#deps.responder.ownElectionStatus,
      ballot: view?.promised ?? zeroBallot,
      groupId: membership.group === noGroup ? undefined : membership.group,
      restoredFrom: membership.initialState?.from,
      initialSlot: membership.initialState?.slot ?? 0,
      configuration: membership.number,
      members,
      peers: (isConfigurationKnown ? [] : tracker.seeds)
        .slice(0, this.#deps.limits.membersMax) // Limits the size of the status.
        .map((peer) => peers.statusOf(peer)),
      firstSlot: view?.firstSlot ?? firstSlot,
      proposedThrough: Math.max(dispatchedThrough, view?.proposedThrough ?? 0),
      dispatchedThrough,
      skippedSlots: this.#deps.skipAgreement.agreedSlots,
      log: { mode, bytesUsed, bytesFree },
      counters: this.counters(),
    };
  }

  counters(): Record<string, number> {
    const { framesSent, framesDropped } = this.#deps.outbound;
    const { appends } = this.#deps.groupCommit;
    return Object.assign({}, this.#deps.counters.counts, { framesSent, framesDropped, appends });
  }

  #memberStatus(member: Member, view: ReplicaView | undefined): MemberStatus {
    const { id, role, store } = member;
    const { application, clock, lifecycle, peers, poller, self, userData } = this.#deps;
    const { release, supported } = this.#deps.compatibility.capabilitiesOf(id) ?? {};
    const { applicationVersion, memoryBytesMax } = supported ?? {};
    const election = this.#deps.responder.electionStatusOf(id);
    // In Node 20, `{ ...a, b }` is 30 times slower, and callers may poll the status.
    const details = { store, role, applicationVersion, memoryBytesMax, release, election };
    const needsRenewal = peers.needsRenewal(id);
    const status = Object.assign(peers.statusOf(member), details, { needsRenewal });
    const { addressChooser } = this.#deps;
    if (addressChooser.isAvoided(member))
      Object.assign(status, addressChooser.choose(member), { avoidedAddresses: member.addresses });
    // Only a leader reports the progress of members.
    if (view?.role !== 'phase2' || lifecycle.isStopped) return status;
    const { executedThrough } = application.progress;
    const own = { executedThrough, votePayload: userData.votePayload };
    const reported = id === self ? own : poller.lastReplyOf(id);
    const sources = { view, endpoint: peers.endpoint, reported, nowMs: clock.nowMs() };
    return Object.assign(status, { progress: memberProgressOf(member, sources) });
  }
}

function stateOf(view: ReplicaView | undefined): EngineStatus['state'] {
  if (view === undefined) return 'waiting';
  if (!view.isVoter) return 'non-voter';
  if (view.role === 'phase2') return 'leader';
  return view.role === 'follower' ? 'follower' : 'candidate';
}
