/**
 * Lets an idle group *quiesce*: stop its heartbeats, ticks and timers.
 *
 * The leader sends `quiesce` to every connected member. A follower acknowledges and quiesces once
 * it is idle and has executed every decided slot. The leader quiesces when all have acknowledged.
 * From then on, only the transport detects failures: a replica wakes whenever one of its
 * connections goes up or down.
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
import type { Counters } from '../metrics/counters.ts';
import { type Ballot, sameBallot } from '../paxos/ballot.ts';
import type { Input } from '../paxos/input.ts';
import { electionTimeoutOf, type TimeoutSources } from '../paxos/links/timeouts.ts';
import { type Membership, memberOf, type ReplicaId } from '../paxos/membership.ts';
import type { MessageKind } from '../paxos/messages.ts';
import type { Protocol } from '../paxos/protocol.ts';
import { Quorum } from '../paxos/quorum.ts';
import type { Clock } from '../ports/clock.ts';
import type { PeerIdentity } from '../ports/transport.ts';
import type { PeerTable } from './admission/peer-table.ts';
import type { SendEngineMessage } from './forwarding.ts';
import type { Inbox } from './inbox.ts';
import type { Lifecycle } from './lifecycle.ts';
import type { TickTimer } from './tick-timer.ts';

interface QuiescenceDeps extends TimeoutSources {
  readonly self: ReplicaId;
  readonly clock: Clock;
  readonly timings: Pick<Timings, 'electionTimeoutMsMin' | 'quiesceAfterMs'>;
  readonly counters: Counters;
  readonly lifecycle: Pick<Lifecycle, 'isStopped' | 'protocol'>;
  readonly inbox: Pick<Inbox, 'push' | 'scheduleTurn'>;
  readonly timer: Pick<TickTimer, 'start' | 'tick'>;
  readonly peers: Pick<PeerTable, 'authorized'>;
  readonly send: SendEngineMessage;
}

/** These messages cause no work of their own, so they do not count as activity. */
const passiveKinds: ReadonlySet<MessageKind> = new Set([
  'heartbeat-reply',
  '2b',
  'lease-grant',
  'subscribe',
]);

/** A leader has sent `quiesce`. Its ticks pause until all have acknowledged, or until `untilMs`. */
interface Asking {
  readonly kind: 'asking';
  readonly ballot: Ballot;
  /** The sequence number of this attempt, which followers echo in their acknowledgements. */
  readonly round: number;
  readonly untilMs: number;
  readonly unacked: Set<ReplicaId>;
}

/** A follower has received `quiesce`. It acknowledges when ready, or declines at `untilMs`. */
interface Asked {
  readonly kind: 'asked' | 'asked-while-quiescent';
  readonly request: QuiesceRequest;
  readonly untilMs: number;
}

/**
 * A leader goes from `awake` through `asking` to `quiescent`, and a follower through `asked`.
 * Activity makes a replica `awake`, whatever its state.
 */
type State = { readonly kind: 'awake' | 'quiescent' } | Asking | Asked;

const awake: State = { kind: 'awake' };
const quiescent: State = { kind: 'quiescent' };

const isAsked = (state: State): state is Asked =>
  state.kind === 'asked' || state.kind === 'asked-while-quiescent';

export class Quiescence {
  readonly #deps: QuiescenceDeps;
  #state = awake;
  #lastActiveMs: number;
  #attemptCount = 0;

  constructor(deps: QuiescenceDeps) {
    this.#deps = deps;
    this.#lastActiveMs = deps.clock.nowMs();
  }

  #isEnabled(): boolean {
    return this.#deps.timings.quiesceAfterMs > 0;
  }

  get isQuiescent(): boolean {
    return this.#state === quiescent || this.#state.kind === 'asked-while-quiescent';
  }

  /** Records activity, and schedules a turn (one pass of the engine's event loop) for `input`. */
  wake(input?: Input): void {
    const { inbox, lifecycle } = this.#deps;
    if (lifecycle.isStopped) return;
    this.recordActivity();
    if (input !== undefined) inbox.push(input);
    inbox.scheduleTurn();
  }

  /** Leaves quiescence, or postpones it. `source` is the peer that caused the activity. */
  recordActivity(source?: ReplicaId): void {
    if (!this.#isEnabled()) return;
    this.#lastActiveMs = this.#deps.clock.nowMs();
    const wasQuiescent = this.isQuiescent;
    this.#state = awake;
    if (wasQuiescent) this.#resume(source);
  }

  /** Records a message as activity if needed. Call before the protocol receives the message. */
  onPaxosMessage(from: ReplicaId, kind: MessageKind): void {
    if (!this.#isEnabled() || passiveKinds.has(kind)) return;
    // A heartbeat does not count as activity on a follower that is awake. However, it shows that
    // the leader has given up any attempt to quiesce, so drop the pending request.
    if (kind !== 'heartbeat' || this.isQuiescent) this.recordActivity(from);
    else this.#dropRequest();
  }

  #dropRequest(): void {
    if (isAsked(this.#state)) this.#state = this.isQuiescent ? quiescent : awake;
  }

  /** Restarts the ticks, and wakes the leader too, unless the leader caused this wakeup. */
  #resume(source: ReplicaId | undefined): void {
    const { counters, inbox, lifecycle, self, send, timer } = this.#deps;
    counters.increment('wakes');
    timer.start();
    inbox.push({ kind: 'woken' });
    timer.tick();
    const leader = lifecycle.protocol?.view.leader;
    if (leader === undefined || leader.id === self || leader.id === source) return;
    send(leader.id, { kind: 'wake', ballot: leader.ballot });
  }

  /**
   * Returns whether to tick the protocol. While a leader is trying to quiesce, its ticks are
   * skipped so that it sends no heartbeats.
   */
  onTick(nowMs: number): boolean {
    if (this.#state.kind !== 'asking') return !this.isQuiescent;
    if (nowMs < this.#state.untilMs) return false;
    // The attempt timed out. The next heartbeat wakes the followers that acknowledged.
    this.recordActivity();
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

  /** True if a handshake is in progress or should begin. The turn must then end with `advance`. */
  isHandshakeDue(protocol: Protocol): boolean {
    if (!this.#isEnabled()) return false;
    if (this.#state !== awake) return this.#state !== quiescent;
    const { clock, timings } = this.#deps;
    if (clock.nowMs() - this.#lastActiveMs < timings.quiesceAfterMs) return false;
    return protocol.view.role === 'phase2' && protocol.isIdle;
  }

  /** True if `advance` is about to begin an attempt or acknowledge one, after which ticks stop. */
  isAboutToPause(protocol: Protocol, isEngineIdle: boolean): boolean {
    const state = this.#state;
    if (!isAsked(state)) return state === awake;
    return !this.#hasExpired(state) && this.#canAck(state.request, protocol, isEngineIdle);
  }

  /** Takes the next step of a handshake that is due. Returns true if this replica quiesced. */
  advance(protocol: Protocol, isEngineIdle: boolean): boolean {
    const wasQuiescent = this.isQuiescent;
    if (this.#state === awake && this.#canQuiesce(protocol, isEngineIdle)) this.#ask(protocol);
    const state = this.#state;
    if (isAsked(state)) this.#tryAck(state, protocol, isEngineIdle);
    else if (state.kind === 'asking' && state.unacked.size === 0)
      this.#onAllAcked(protocol, isEngineIdle);
    return this.isQuiescent && !wasQuiescent;
  }

  /** Asks the connected members to quiesce. A member that connects later wakes the leader. */
  #ask(protocol: Protocol): void {
    const { clock } = this.#deps;
    const { ballot, membership, dispatchedThrough } = protocol.view;
    const unacked = this.#connectedMembers(membership);
    unacked.delete(this.#deps.self);
    this.#attemptCount += 1;
    const round = this.#attemptCount;
    // Time out well before a follower that missed the request would start an election.
    const untilMs = clock.nowMs() + electionTimeoutOf(this.#deps) / 3;
    // An idle leader has dispatched every decided slot to the state machine.
    const request = { ballot, round, decidedThrough: dispatchedThrough };
    for (const to of unacked) this.#deps.send(to, { kind: 'quiesce', ...request });
    this.#state = { kind: 'asking', ballot, round, untilMs, unacked };
  }

  #onAllAcked(protocol: Protocol, isEngineIdle: boolean): void {
    if (this.#canQuiesce(protocol, isEngineIdle)) this.#quiesce(protocol, isEngineIdle);
    else this.recordActivity();
  }

  #onRequest(from: PeerIdentity, request: QuiesceRequest): void {
    const nowMs = this.#deps.clock.nowMs();
    const { quiesceAfterMs } = this.#deps.timings;
    if (request.ballot.proposer !== from.id) return;
    const wasRecentlyActive = !this.isQuiescent && nowMs - this.#lastActiveMs < quiesceAfterMs / 2;
    if (!this.#isEnabled() || wasRecentlyActive) return this.#decline(request);
    const kind = this.isQuiescent ? 'asked-while-quiescent' : 'asked';
    this.#state = { kind, request, untilMs: nowMs + electionTimeoutOf(this.#deps) / 3 };
  }

  /**
   * Declines a `quiesce` request, so that the leader resumes heartbeats now. Otherwise this
   * replica's election timer could expire while the leader waits for an acknowledgement.
   */
  #decline({ ballot }: QuiesceRequest): void {
    this.#dropRequest();
    this.#deps.send(ballot.proposer, { kind: 'wake', ballot });
  }

  /**
   * Acknowledges the request and quiesces, if this follower is ready. Called on each turn until the
   * request expires, because log writes may still be pending.
   */
  #tryAck(asked: Asked, protocol: Protocol, isEngineIdle: boolean): void {
    if (this.#hasExpired(asked)) return this.#decline(asked.request);
    if (!this.#canAck(asked.request, protocol, isEngineIdle)) return;
    const { ballot, round } = asked.request;
    this.#dropRequest();
    this.#deps.send(ballot.proposer, { kind: 'quiesce-ack', ballot, round });
    if (!this.isQuiescent) this.#quiesce(protocol, isEngineIdle);
  }

  #hasExpired({ untilMs }: Asked): boolean {
    return this.#deps.clock.nowMs() >= untilMs;
  }

  #canAck(request: QuiesceRequest, protocol: Protocol, isEngineIdle: boolean): boolean {
    const { executedThrough, leader } = protocol.view;
    if (leader === undefined || !sameBallot(leader.ballot, request.ballot)) return false;
    return executedThrough === request.decidedThrough && this.#canQuiesce(protocol, isEngineIdle);
  }

  /** Records an ack. Ignores acks for earlier attempts, whose senders may have woken since. */
  #onAck({ id }: PeerIdentity, { ballot, round }: QuiesceAck): void {
    const state = this.#state;
    if (state.kind !== 'asking' || state.round !== round) return;
    if (sameBallot(state.ballot, ballot)) state.unacked.delete(id);
  }

  /** On the leader: wakes up, because a follower is awake and needs heartbeats. */
  #onFollowerWake({ ballot }: WakeMessage): void {
    const view = this.#deps.lifecycle.protocol?.view;
    if (view === undefined || !sameBallot(view.ballot, ballot)) return;
    if (this.isQuiescent || this.#state.kind === 'asking') this.recordActivity();
  }

  /**
   * True if this replica is idle and would notice a failure without heartbeats. For that, a
   * follower must be connected to its leader, and a leader must be connected to a quorum.
   */
  #canQuiesce(protocol: Protocol, isEngineIdle: boolean): boolean {
    if (!protocol.isIdle || !isEngineIdle) return false;
    const { leader, membership } = protocol.view;
    const connected = this.#connectedMembers(membership);
    if (leader?.id !== this.#deps.self) return leader !== undefined && connected.has(leader.id);
    return new Quorum(membership).isMetBy(connected);
  }

  /** Returns this replica and the members that it is connected to. */
  #connectedMembers(membership: Membership): Set<ReplicaId> {
    const connected = new Set([this.#deps.self]);
    for (const { id, store } of this.#deps.peers.authorized.values()) {
      if (memberOf(membership, id, store) !== undefined) connected.add(id);
    }
    return connected;
  }

  #quiesce(protocol: Protocol, isEngineIdle: boolean): void {
    requires(
      () => this.#canQuiesce(protocol, isEngineIdle),
      'quiescence-1: a quiescing replica is idle and connected to its leader or quorum (L1, L6)',
    );
    this.#state = quiescent;
    this.#deps.counters.increment('quiescences');
  }
}
