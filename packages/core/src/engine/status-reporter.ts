/** Builds the engine's status and counters from the protocol and the engine's components. */
import type { MemberStatus, PeerStatus } from '../api/api.ts';
import type { EngineStatus } from '../boundary.ts';
import type { RslError } from '../errors/errors.ts';
import { zeroBallot } from '../paxos/ballot.ts';
import { type Member, noGroup } from '../paxos/membership.ts';
import type { ReplicaView } from '../paxos/protocol.ts';
import type { Slot } from '../paxos/slot.ts';
import type { Endpoint, PeerAddress } from '../ports/transport.ts';
import type { EngineComponents } from './components.ts';
import type { LocalEngineOptions } from './engine-options.ts';
import { explainMissingLeader } from './leadership/election-report.ts';
import { peerStatusOf } from './members/connection-report.ts';
import { memberHealthOf } from './members/member-health.ts';

/** The engine state that the reporter reads. */
interface StatusHost {
  /** Undefined while the protocol is not running. */
  view(): ReplicaView | undefined;
  endpoint(): Endpoint | undefined;
  isStopped(): boolean;
  /** The error that stopped the engine, if any. */
  failure(): RslError | undefined;
}

export class StatusReporter {
  readonly #components: EngineComponents;
  readonly #options: LocalEngineOptions;
  readonly #host: StatusHost;

  constructor(components: EngineComponents, options: LocalEngineOptions, host: StatusHost) {
    this.#components = components;
    this.#options = options;
    this.#host = host;
  }

  status(): EngineStatus {
    const { memberMonitor, membershipTracker, quiescence } = this.#components;
    const { mode, bytesUsed, bytesFree, firstSlot } = this.#options.log.info();
    const view = this.#host.view();
    const failure = this.#host.failure();
    const { membership } = membershipTracker;
    const members = membership.members.map((member) => this.#memberStatus(member, view));
    const isConfigurationKnown = membership.members.length > 0;
    const isLeader = view?.role === 'phase2';
    const dispatchedThrough = view?.dispatchedThrough ?? this.#executedThrough;
    return {
      state: this.#host.isStopped() ? 'stopped' : stateOf(view),
      reason: failure === undefined ? undefined : { code: failure.code, message: failure.message },
      alarms: memberMonitor.alarms,
      isQuiescent: quiescence.isQuiescent,
      leader: view?.leader?.id,
      leaderCookie: isLeader ? this.#options.userData.leaderCookie : view?.leader?.cookie,
      noLeaderReason: view?.leader === undefined ? explainMissingLeader(members) : undefined,
      election: memberMonitor.ownElectionStatus,
      ballot: view?.promised ?? zeroBallot,
      groupId: membership.group === noGroup ? undefined : membership.group,
      restoredFrom: membership.initialState?.from,
      configuration: membership.number,
      members,
      peers: (isConfigurationKnown ? [] : membershipTracker.seeds)
        .slice(0, this.#options.limits.membersMax) // Limits the size of the status.
        .map((peer) => this.peerStatus(peer)),
      firstSlot: view?.firstSlot ?? firstSlot,
      proposedThrough: Math.max(dispatchedThrough, view?.proposedThrough ?? 0),
      dispatchedThrough,
      skippedSlots: this.#options.recovered.skippedSlots,
      log: { mode, bytesUsed, bytesFree },
      counters: this.counters(),
    };
  }

  peerStatus(peer: PeerAddress | Member): PeerStatus {
    const { admission } = this.#components;
    return peerStatusOf(peer, this.#options.self, admission, this.#host.endpoint());
  }

  counters(): Record<string, number> {
    const { framesSent, framesDropped } = this.#components.outbound;
    const { appends } = this.#components.groupCommit;
    return Object.assign({}, this.#options.counters.counts, { framesSent, framesDropped, appends });
  }

  #memberStatus(member: Member, view: ReplicaView | undefined): MemberStatus {
    const { memberMonitor } = this.#components;
    const { id, role, store } = member;
    const { clock, self, userData } = this.#options;
    const applicationVersion = memberMonitor.capabilitiesOf(id)?.supported.applicationVersion;
    const election = memberMonitor.electionStatusOfMember(id);
    // In Node 20, `{ ...a, b }` is 30 times slower, and callers may poll the status.
    const details = { store, role, applicationVersion, election };
    const status = Object.assign(this.peerStatus(member), details);
    // Only a leader reports the health of members.
    if (view?.role !== 'phase2' || this.#host.isStopped()) return status;
    const own = { executedThrough: this.#executedThrough, votePayload: userData.votePayload };
    const reported = id === self ? own : memberMonitor.lastReplyOf(id);
    const sources = { view, endpoint: this.#host.endpoint(), reported, nowMs: clock.nowMs() };
    return Object.assign(status, { health: memberHealthOf(member, sources) });
  }

  get #executedThrough(): Slot {
    return this.#options.application.progress.executedThrough;
  }
}

function stateOf(view: ReplicaView | undefined): EngineStatus['state'] {
  if (view === undefined) return 'waiting';
  if (!view.isVoter) return 'non-voter';
  if (view.role === 'phase2') return 'leader';
  return view.role === 'follower' ? 'follower' : 'candidate';
}
