/**
 * Stops heartbeats, ticks and timers in an idle group (docs/decisions/0021). The leader sends
 * `quiesce` to every connected member. A follower acknowledges once it has executed everything and
 * is idle, and the leader quiesces when all have. Failure detection is then left to the transport:
 * any connection change wakes the replica.
 *
 * This affects only liveness. A quiescent replica has promised nothing and handles every message as
 * usual. A follower that wakes notifies the leader, whose immediate heartbeat wakes the rest. In an
 * idle group such a spurious wakeup happens at most once per `quiesceAfterMs`.
 */
import { requires } from '@rsl/contracts';
import type {
  QuiesceAck,
  WakeMessage,
  QuiescenceMessage,
  QuiesceRequest,
} from '../codec/engine-codec.ts';
import type { Timings } from '../limits.ts';
import { type Ballot, sameBallot } from '../paxos/ballot.ts';
import { type Membership, memberOf, type ReplicaId } from '../paxos/membership.ts';
import type { MessageKind } from '../paxos/messages.ts';
import type { Protocol } from '../paxos/protocol.ts';
import { Quorum } from '../paxos/quorum.ts';
import type { PeerIdentity } from '../ports/transport.ts';
import { unreachable } from '../unreachable.ts';
import type { EngineContext } from './engine-context.ts';

export type QuiescenceContext = Pick<
  EngineContext,
  | 'clock'
  | 'connectedPeers'
  | 'flushStoreVersions'
  | 'isIdle'
  | 'onQuiesce'
  | 'onWake'
  | 'protocol'
  | 'self'
  | 'send'
>;

type QuiescenceTimings = Pick<Timings, 'electionTimeoutMsMin' | 'quiesceAfterMs'>;

/** Replies to earlier messages, which do not count as activity. */
const replyKinds: ReadonlySet<MessageKind> = new Set(['heartbeat-reply', '2b', 'lease-grant']);

interface Round {
  readonly ballot: Ballot;
  readonly round: number;
  readonly untilMs: number;
  /** Members that have not acknowledged yet. */
  readonly unacked: Set<ReplicaId>;
}

interface PendingRequest {
  readonly request: QuiesceRequest;
  readonly untilMs: number;
}

export class Quiescence {
  readonly #context: QuiescenceContext;
  readonly #timings: QuiescenceTimings;
  #isQuiescent = false;
  #activeAtMs: number;
  #roundCount = 0;
  /** On the leader: the round in progress. Ticks pause until it completes or times out. */
  #round: Round | undefined;
  /** On a follower: the leader's request, to be acknowledged as soon as possible. */
  #pending: PendingRequest | undefined;

  constructor(context: QuiescenceContext, timings: QuiescenceTimings) {
    this.#context = context;
    this.#timings = timings;
    this.#activeAtMs = context.clock.nowMs();
  }

  #isEnabled(): boolean {
    return this.#timings.quiesceAfterMs > 0;
  }

  get isQuiescent(): boolean {
    return this.#isQuiescent;
  }

  // ---- waking

  /** Records activity and leaves quiescence. `by` is the peer that caused it, if any. */
  wake(by?: ReplicaId): void {
    if (!this.#isEnabled()) return;
    this.#activeAtMs = this.#context.clock.nowMs();
    this.#round = undefined;
    this.#pending = undefined;
    if (this.#isQuiescent) this.#resume(by);
  }

  /** Must be called before the protocol receives the message. */
  onPaxosMessage(from: ReplicaId, kind: MessageKind): void {
    if (!this.#isEnabled() || replyKinds.has(kind)) return;
    // A heartbeat is not activity. It only shows that the leader is awake.
    if (kind !== 'heartbeat' || this.#isQuiescent) this.wake(from);
    else this.#pending = undefined;
  }

  /** Also wakes the leader, unless the leader caused the wakeup. */
  #resume(by: ReplicaId | undefined): void {
    this.#isQuiescent = false;
    const leader = this.#context.protocol()?.view.leader;
    this.#context.onWake();
    if (leader === undefined || leader.id === this.#context.self.id || leader.id === by) return;
    this.#context.send(leader.id, { kind: 'wake', ballot: leader.ballot });
  }

  // ---- quiescing

  /** Returns whether to tick the protocol. A leader sends no heartbeats during a round. */
  onTick(nowMs: number): boolean {
    if (this.#isQuiescent) return false;
    if (this.#round === undefined) return true;
    if (nowMs < this.#round.untilMs) return false;
    // The round timed out. The next heartbeat wakes the followers that acknowledged.
    this.wake();
    return true;
  }

  /** These messages are not activity, except that a follower's `wake` wakes its leader. */
  onQuiescenceMessage(from: PeerIdentity, message: QuiescenceMessage): void {
    switch (message.kind) {
      case 'quiesce':
        return this.#onRequest(from, message);
      case 'quiesce-ack':
        return this.#onAck(from, message);
      case 'wake':
        return this.#onFollowerWake(message);
      default:
        return unreachable(message);
    }
  }

  onTurnEnd(): void {
    const protocol = this.#context.protocol();
    if (!this.#isEnabled() || protocol === undefined) return;
    const nowMs = this.#context.clock.nowMs();
    if (this.#pending !== undefined) this.#tryAck(this.#pending, protocol, nowMs);
    else if (this.#round !== undefined) this.#quiesceIfAcked(this.#round, protocol);
    else this.#startRoundIfDue(protocol, nowMs);
  }

  /** Asks the connected members to quiesce. A member that connects later wakes the leader. */
  #startRoundIfDue(protocol: Protocol, nowMs: number): void {
    const { electionTimeoutMsMin, quiesceAfterMs } = this.#timings;
    if (this.#isQuiescent || nowMs - this.#activeAtMs < quiesceAfterMs) return;
    const { ballot, membership, dispatchedThrough, role } = protocol.view;
    if (role !== 'phase2' || !protocol.isIdle) return;
    this.#context.flushStoreVersions();
    if (!this.#canQuiesce(protocol)) return;
    const unacked = this.#connectedMembers(membership);
    unacked.delete(this.#context.self.id);
    this.#roundCount += 1;
    const round = this.#roundCount;
    // Well below the election timeout, so a round that fails does not trigger an election.
    this.#round = { ballot, round, untilMs: nowMs + electionTimeoutMsMin / 3, unacked };
    const request = { ballot, round, decidedThrough: dispatchedThrough };
    for (const to of unacked) this.#context.send(to, { kind: 'quiesce', ...request });
    this.#quiesceIfAcked(this.#round, protocol);
  }

  #quiesceIfAcked({ unacked }: Round, protocol: Protocol): void {
    if (unacked.size > 0) return;
    if (!this.#canQuiesce(protocol)) return this.wake();
    this.#round = undefined;
    this.#quiesce(protocol);
  }

  #onRequest(from: PeerIdentity, request: QuiesceRequest): void {
    const nowMs = this.#context.clock.nowMs();
    const { electionTimeoutMsMin, quiesceAfterMs } = this.#timings;
    if (!this.#isEnabled() || request.ballot.proposer !== from.id) return;
    // Ignore the request if this replica was active recently.
    if (!this.#isQuiescent && nowMs - this.#activeAtMs < quiesceAfterMs / 2) return;
    this.#pending = { request, untilMs: nowMs + electionTimeoutMsMin / 3 };
  }

  /** Retried every turn until the request expires, since writes may have to finish first. */
  #tryAck({ request, untilMs }: PendingRequest, protocol: Protocol, nowMs: number): void {
    if (nowMs >= untilMs) {
      this.#pending = undefined;
      return;
    }
    const { executedThrough, leader } = protocol.view;
    const { ballot, round, decidedThrough } = request;
    if (leader === undefined || !sameBallot(leader.ballot, ballot)) return;
    if (executedThrough !== decidedThrough || !this.#canQuiesce(protocol)) return;
    this.#pending = undefined;
    this.#context.flushStoreVersions();
    this.#context.send(leader.id, { kind: 'quiesce-ack', ballot, round });
    if (!this.#isQuiescent) this.#quiesce(protocol);
  }

  /** Ignores acks from earlier rounds, whose senders have been woken since. */
  #onAck({ id }: PeerIdentity, { ballot, round }: QuiesceAck): void {
    if (this.#round?.round !== round || !sameBallot(this.#round.ballot, ballot)) return;
    this.#round.unacked.delete(id);
  }

  /** A follower is awake and needs heartbeats. */
  #onFollowerWake({ ballot }: WakeMessage): void {
    const view = this.#context.protocol()?.view;
    if (view === undefined || !sameBallot(view.ballot, ballot)) return;
    if (this.#isQuiescent || this.#round !== undefined) this.wake();
  }

  /** A follower must be connected to its leader, and a leader to a quorum, to detect failures. */
  #canQuiesce(protocol: Protocol): boolean {
    if (!protocol.isIdle || !this.#context.isIdle()) return false;
    const { leader, membership } = protocol.view;
    const connected = this.#connectedMembers(membership);
    if (leader?.id !== this.#context.self.id)
      return leader !== undefined && connected.has(leader.id);
    return new Quorum(membership).isMetBy(connected);
  }

  /** Includes this replica. */
  #connectedMembers(membership: Membership): Set<ReplicaId> {
    const connected = new Set([this.#context.self.id]);
    for (const { id, store } of this.#context.connectedPeers()) {
      if (memberOf(membership, id, store) !== undefined) connected.add(id);
    }
    return connected;
  }

  #quiesce(protocol: Protocol): void {
    requires(
      () => this.#canQuiesce(protocol),
      'quiescence-1 a replica quiesces only if idle and connected to its leader or quorum (L1, L6)',
    );
    this.#isQuiescent = true;
    this.#context.onQuiesce();
  }
}
