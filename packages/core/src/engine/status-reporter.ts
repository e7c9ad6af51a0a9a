/** Builds the engine's status and counters from the protocol and the engine's components. */
import type { MemberStatus } from '../api/api.ts';
import type { EngineStatus, ExecutionProgress } from '../boundary.ts';
import type { Counters } from '../metrics/counters.ts';
import { zeroBallot } from '../paxos/ballot.ts';
import { type Member, noGroup, type ReplicaId } from '../paxos/membership.ts';
import type { ReplicaView } from '../paxos/protocol.ts';
import type { UserData } from '../paxos/settings.ts';
import type { Slot } from '../paxos/slot.ts';
import type { Clock } from '../ports/clock.ts';
import type { LogStore } from '../ports/log-store.ts';
import type { PeerTable } from './admission/peer-table.ts';
import type { GroupCommit } from './group-commit.ts';
import type { DelayMonitor } from './health/delay-monitor.ts';
import type { HealthMonitor } from './health/health-monitor.ts';
import { explainMissingLeader } from './leadership/election-report.ts';
import type { Lifecycle } from './lifecycle.ts';
import { memberProgressOf } from './members/member-progress.ts';
import type { MemberMonitor } from './members/member-monitor.ts';
import type { MembershipTracker } from './membership-tracker.ts';
import type { Outbound } from './outbound.ts';
import type { Quiescence } from './quiescence.ts';

interface StatusReporterDeps {
  readonly self: ReplicaId;
  readonly clock: Clock;
  readonly membersMax: number;
  readonly userData: UserData;
  readonly skippedSlots: readonly Slot[];
  readonly log: Pick<LogStore, 'info'>;
  readonly counters: Counters;
  readonly progress: Pick<ExecutionProgress, 'executedThrough'>;
  readonly lifecycle: Lifecycle;
  readonly tracker: MembershipTracker;
  readonly peers: PeerTable;
  readonly outbound: Pick<Outbound, 'framesDropped' | 'framesSent'>;
  readonly quiescence: Pick<Quiescence, 'isQuiescent'>;
  readonly groupCommit: Pick<GroupCommit, 'appends'>;
  readonly memberMonitor: MemberMonitor;
  readonly delays: Pick<DelayMonitor, 'status'>;
  readonly health: Pick<HealthMonitor, 'health'>;
}

export class StatusReporter {
  readonly #deps: StatusReporterDeps;

  constructor(deps: StatusReporterDeps) {
    this.#deps = deps;
  }

  status(): EngineStatus {
    const { lifecycle, log, memberMonitor, peers, progress, quiescence, tracker } = this.#deps;
    const { mode, bytesUsed, bytesFree, firstSlot } = log.info();
    const view = lifecycle.protocol?.view;
    const { failure } = lifecycle;
    const { membership } = tracker;
    const members = membership.members.map((member) => this.#memberStatus(member, view));
    const isConfigurationKnown = membership.members.length > 0;
    const isLeader = view?.role === 'phase2';
    const dispatchedThrough = view?.dispatchedThrough ?? progress.executedThrough;
    return {
      state: lifecycle.isStopped ? 'stopped' : stateOf(view),
      reason: failure === undefined ? undefined : { code: failure.code, message: failure.message },
      alarms: memberMonitor.alarms,
      health: this.#deps.health.health,
      release: memberMonitor.releases.status,
      timeouts: this.#deps.delays.status,
      isQuiescent: quiescence.isQuiescent,
      leader: view?.leader?.id,
      leaderCookie: isLeader ? this.#deps.userData.leaderCookie : view?.leader?.cookie,
      noLeaderReason: view?.leader === undefined ? explainMissingLeader(members) : undefined,
      election: memberMonitor.ownElectionStatus,
      ballot: view?.promised ?? zeroBallot,
      groupId: membership.group === noGroup ? undefined : membership.group,
      restoredFrom: membership.initialState?.from,
      configuration: membership.number,
      members,
      peers: (isConfigurationKnown ? [] : tracker.seeds)
        .slice(0, this.#deps.membersMax) // Limits the size of the status.
        .map((peer) => peers.statusOf(peer)),
      firstSlot: view?.firstSlot ?? firstSlot,
      proposedThrough: Math.max(dispatchedThrough, view?.proposedThrough ?? 0),
      dispatchedThrough,
      skippedSlots: this.#deps.skippedSlots,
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
    const { clock, lifecycle, memberMonitor, peers, progress, self, userData } = this.#deps;
    const { release, supported } = memberMonitor.capabilitiesOf(id) ?? {};
    const { applicationVersion, memoryBytesMax } = supported ?? {};
    const election = memberMonitor.electionStatusOfMember(id);
    // In Node 20, `{ ...a, b }` is 30 times slower, and callers may poll the status.
    const details = { store, role, applicationVersion, memoryBytesMax, release, election };
    const status = Object.assign(peers.statusOf(member), details);
    // Only a leader reports the progress of members.
    if (view?.role !== 'phase2' || lifecycle.isStopped) return status;
    const own = { executedThrough: progress.executedThrough, votePayload: userData.votePayload };
    const reported = id === self ? own : memberMonitor.lastReplyOf(id);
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
