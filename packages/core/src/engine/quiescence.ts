/**
 * Lets an idle group *quiesce*: stop its heartbeats, ticks and timers (docs/decisions/0021). The
 * leader sends `quiesce` to every connected member. A follower acknowledges and quiesces once it is
 * idle and has executed every decided slot. The leader quiesces when all have acknowledged. From
 * then on, only the transport detects failures: a replica wakes whenever one of its connections
 * goes up or down.
 *
 * Quiescence cannot affect safety, because a quiescent replica still handles every message as
 * usual. A follower that wakes notifies the leader, which at once sends a heartbeat to wake the
 * other followers. The group then stays awake for at least `quiesceAfterMs`.
 *
 * IDs such as (L1) refer to rules in docs/internals/protocol.md.
 */
import { requires, unreachable } from '@rsl/contracts';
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
import type { EngineContext } from './engine-context.ts';

export type QuiescenceContext = Pick<
  EngineContext,
  | 'clock'
  | 'connectedAuthorizedPeers'
  | 'flushStoreVersions'
  | 'isIdle'
  | 'onQuiesce'
  | 'onQuiescenceEnded'
  | 'protocol'
  | 'self'
  | 'send'
>;

type QuiescenceTimings = Pick<Timings, 'electionTimeoutMsMin' | 'quiesceAfterMs'>;

/** These messages cause no work of their own, so they do not count as activity. */
const passiveKinds: ReadonlySet<MessageKind> = new Set([
  'heartbeat-reply',
  '2b',
  'lease-grant',
  'subscribe',
]);

/** One attempt by the leader to quiesce the group. */
interface Attempt {
  readonly ballot: Ballot;
  /** The sequence number of this attempt, which followers echo in their acknowledgements. */
  readonly round: number;
  readonly untilMs: number;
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
  #lastActiveMs: number;
  #attemptCount = 0;
  /** On the leader: the attempt in progress. Ticks pause until it completes or times out. */
  #attempt: Attempt | undefined;
  /** On a follower: the leader's `quiesce` request, until it is acknowledged or expires. */
  #pendingRequest: PendingRequest | undefined;

  constructor(context: QuiescenceContext, timings: QuiescenceTimings) {
    this.#context = context;
    this.#timings = timings;
    this.#lastActiveMs = context.clock.nowMs();
  }

  #isEnabled(): boolean {
    return this.#timings.quiesceAfterMs > 0;
  }

  get isQuiescent(): boolean {
    return this.#isQuiescent;
  }

  /** Records activity and leaves quiescence. `source` is the peer that caused the activity. */
  wake(source?: ReplicaId): void {
    if (!this.#isEnabled()) return;
    this.#lastActiveMs = this.#context.clock.nowMs();
    this.#attempt = undefined;
    this.#pendingRequest = undefined;
    if (this.#isQuiescent) this.#resume(source);
  }

  /** Records a message as activity if needed. Call before the protocol receives the message. */
  onPaxosMessage(from: ReplicaId, kind: MessageKind): void {
    if (!this.#isEnabled() || passiveKinds.has(kind)) return;
    // A heartbeat does not count as activity on a follower that is awake. However, it shows that
    // the leader has given up any attempt to quiesce, so drop the pending request.
    if (kind !== 'heartbeat' || this.#isQuiescent) this.wake(from);
    else this.#pendingRequest = undefined;
  }

  /** Leaves quiescence, and wakes the leader too, unless the leader caused this wakeup. */
  #resume(source: ReplicaId | undefined): void {
    this.#isQuiescent = false;
    const leader = this.#context.protocol()?.view.leader;
    this.#context.onQuiescenceEnded();
    if (leader === undefined || leader.id === this.#context.self.id || leader.id === source) return;
    this.#context.send(leader.id, { kind: 'wake', ballot: leader.ballot });
  }

  /**
   * Returns whether to tick the protocol. While a leader is trying to quiesce, its ticks are
   * skipped so that it sends no heartbeats.
   */
  onTick(nowMs: number): boolean {
    if (this.#isQuiescent) return false;
    if (this.#attempt === undefined) return true;
    if (nowMs < this.#attempt.untilMs) return false;
    // The attempt timed out. The next heartbeat wakes the followers that acknowledged.
    this.wake();
    return true;
  }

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

  /** Called after each turn, which is one pass of the engine's event loop. */
  onTurnEnd(): void {
    const protocol = this.#context.protocol();
    if (!this.#isEnabled() || protocol === undefined) return;
    const nowMs = this.#context.clock.nowMs();
    if (this.#pendingRequest !== undefined) this.#tryAck(this.#pendingRequest, protocol, nowMs);
    else if (this.#attempt !== undefined) this.#quiesceIfAllAcked(this.#attempt, protocol);
    else this.#startAttemptIfDue(protocol, nowMs);
  }

  /** Asks the connected members to quiesce. A member that connects later wakes the leader. */
  #startAttemptIfDue(protocol: Protocol, nowMs: number): void {
    const { electionTimeoutMsMin, quiesceAfterMs } = this.#timings;
    if (this.#isQuiescent || nowMs - this.#lastActiveMs < quiesceAfterMs) return;
    const { ballot, membership, dispatchedThrough, role } = protocol.view;
    if (role !== 'phase2' || !protocol.isIdle) return;
    // Report this replica's store version (how far its log has advanced) now, because ticks are
    // about to stop. Peers use it to detect a log that was replaced by an older copy.
    this.#context.flushStoreVersions();
    if (!this.#canQuiesce(protocol)) return;
    const unacked = this.#connectedMembers(membership);
    unacked.delete(this.#context.self.id);
    this.#attemptCount += 1;
    const round = this.#attemptCount;
    // Time out well before a follower that missed the request would start an election.
    this.#attempt = { ballot, round, untilMs: nowMs + electionTimeoutMsMin / 3, unacked };
    // An idle leader has dispatched every decided slot to the state machine.
    const request = { ballot, round, decidedThrough: dispatchedThrough };
    for (const to of unacked) this.#context.send(to, { kind: 'quiesce', ...request });
    this.#quiesceIfAllAcked(this.#attempt, protocol);
  }

  #quiesceIfAllAcked({ unacked }: Attempt, protocol: Protocol): void {
    if (unacked.size > 0) return;
    if (!this.#canQuiesce(protocol)) return this.wake();
    this.#attempt = undefined;
    this.#quiesce(protocol);
  }

  #onRequest(from: PeerIdentity, request: QuiesceRequest): void {
    const nowMs = this.#context.clock.nowMs();
    const { electionTimeoutMsMin, quiesceAfterMs } = this.#timings;
    if (request.ballot.proposer !== from.id) return;
    const wasRecentlyActive = !this.#isQuiescent && nowMs - this.#lastActiveMs < quiesceAfterMs / 2;
    if (!this.#isEnabled() || wasRecentlyActive) return this.#decline(request);
    this.#pendingRequest = { request, untilMs: nowMs + electionTimeoutMsMin / 3 };
  }

  /**
   * Declines a `quiesce` request, so that the leader resumes heartbeats now. Otherwise this
   * replica's election timer could expire while the leader waits for an acknowledgement.
   */
  #decline({ ballot }: QuiesceRequest): void {
    this.#pendingRequest = undefined;
    this.#context.send(ballot.proposer, { kind: 'wake', ballot });
  }

  /**
   * Acknowledges the request and quiesces, if this follower is ready. Called on each turn until the
   * request expires, because log writes may still be pending.
   */
  #tryAck({ request, untilMs }: PendingRequest, protocol: Protocol, nowMs: number): void {
    if (nowMs >= untilMs) return this.#decline(request);
    const { executedThrough, leader } = protocol.view;
    const { ballot, round, decidedThrough } = request;
    if (leader === undefined || !sameBallot(leader.ballot, ballot)) return;
    if (executedThrough !== decidedThrough || !this.#canQuiesce(protocol)) return;
    this.#pendingRequest = undefined;
    this.#context.flushStoreVersions();
    this.#context.send(leader.id, { kind: 'quiesce-ack', ballot, round });
    if (!this.#isQuiescent) this.#quiesce(protocol);
  }

  /** Records an ack. Ignores acks for earlier attempts, whose senders may have woken since. */
  #onAck({ id }: PeerIdentity, { ballot, round }: QuiesceAck): void {
    if (this.#attempt?.round !== round || !sameBallot(this.#attempt.ballot, ballot)) return;
    this.#attempt.unacked.delete(id);
  }

  /** On the leader: wakes up, because a follower is awake and needs heartbeats. */
  #onFollowerWake({ ballot }: WakeMessage): void {
    const view = this.#context.protocol()?.view;
    if (view === undefined || !sameBallot(view.ballot, ballot)) return;
    if (this.#isQuiescent || this.#attempt !== undefined) this.wake();
  }

  /**
   * True if this replica is idle and would notice a failure without heartbeats. For that, a
   * follower must be connected to its leader, and a leader must be connected to a quorum.
   */
  #canQuiesce(protocol: Protocol): boolean {
    if (!protocol.isIdle || !this.#context.isIdle()) return false;
    const { leader, membership } = protocol.view;
    const connected = this.#connectedMembers(membership);
    if (leader?.id !== this.#context.self.id)
      return leader !== undefined && connected.has(leader.id);
    return new Quorum(membership).isMetBy(connected);
  }

  /** Returns this replica and the members that it is connected to. */
  #connectedMembers(membership: Membership): Set<ReplicaId> {
    const connected = new Set([this.#context.self.id]);
    for (const { id, store } of this.#context.connectedAuthorizedPeers()) {
      if (memberOf(membership, id, store) !== undefined) connected.add(id);
    }
    return connected;
  }

  #quiesce(protocol: Protocol): void {
    requires(
      () => this.#canQuiesce(protocol),
      'quiescence-1: a quiescing replica is idle and connected to its leader or quorum (L1, L6)',
    );
    this.#isQuiescent = true;
    this.#context.onQuiesce();
  }
}
