/**
 * Keeps a slow link from causing elections. A large promise (1b) can take longer than an election
 * timeout to arrive, and heartbeats can queue in the network behind a large value.
 */
import type { Election } from '../election/election.ts';
import type { ReplicaId } from '../membership.ts';
import type { Proposer } from '../proposer.ts';
import type { Quorum } from '../quorum.ts';
import type { PaxosSettings } from '../settings.ts';
import { zeroDelayLinks, type LinkDirection, type LinkView } from './link-view.ts';
import { electionTimeoutOf } from './timeouts.ts';

/** The maximum number of election timeouts to wait for a heartbeat on a congested link. */
const congestionTimeoutsMax = 32;

export class ElectionHold {
  readonly #settings: PaxosSettings;
  readonly #links: LinkView;
  readonly #election: Election;
  readonly #proposer: Proposer;
  readonly #quorum: Quorum;
  /** The latest candidate, which may be this replica. Cleared when a leader makes contact. */
  #candidate: ReplicaId | undefined;
  /** When this replica last sent or received a 1a or 1b. */
  #phase1AtMs = 0;
  #leaderContactMs = -Infinity;

  constructor(
    settings: PaxosSettings,
    roles: { readonly election: Election; readonly proposer: Proposer },
    quorum: Quorum,
  ) {
    this.#settings = settings;
    this.#links = settings.links ?? zeroDelayLinks;
    this.#election = roles.election;
    this.#proposer = roles.proposer;
    this.#quorum = quorum;
  }

  /**
   * Called when this replica answers a 1a from `candidate`. If this replica is the candidate,
   * called when it resends a 1a or receives a 1b.
   */
  onPhase1Message(candidate: ReplicaId, nowMs: number): void {
    this.#candidate = candidate;
    this.#phase1AtMs = nowMs;
  }

  onLeaderContact(nowMs: number): void {
    this.#candidate = undefined;
    this.#leaderContactMs = nowMs;
  }

  /** The earliest time at which `onTick` checks for a slow link. No election is due before then. */
  get firstCheckAtMs(): number {
    return this.#leaderContactMs + electionTimeoutOf(this.#settings) / 2;
  }

  /** On a non-leader, postpones elections while a slow link delays a heartbeat or a promise. */
  onTick(leader: ReplicaId | undefined, nowMs: number): void {
    const { electionTimeoutMsMin } = this.#settings.timings;
    const halfTimeoutMs = electionTimeoutOf(this.#settings) / 2;
    if (nowMs - Math.max(this.#leaderContactMs, this.#phase1AtMs) < halfTimeoutMs) return;
    const isLeaderDelayed =
      leader !== undefined &&
      nowMs - this.#leaderContactMs < congestionTimeoutsMax * electionTimeoutMsMin &&
      this.#links.isCongested(leader);
    if (isLeaderDelayed || this.#pollPromiseTransit(nowMs))
      this.#election.hold(halfTimeoutMs, nowMs);
  }

  /**
   * True if this leader is in contact with a quorum, counting voters whose links are congested.
   * Always false after `congestionTimeoutsMax` election timeouts without replies from a quorum.
   */
  hasQuorumCountingCongested(nowMs: number): boolean {
    const { self, timings } = this.#settings;
    const { electionTimeoutMsMin } = timings;
    const contactTracker = this.#proposer.reads; // It records when each peer last replied.
    if (!this.#proposer.hasQuorum(congestionTimeoutsMax * electionTimeoutMsMin, nowMs))
      return false;
    const isInContact = (id: ReplicaId): boolean =>
      id === self ||
      nowMs - (contactTracker?.lastContactMs(id) ?? -Infinity) <
        electionTimeoutOf(this.#settings) ||
      this.#links.isCongested(id);
    return this.#quorum.isMetBy(new Set(this.#quorum.voters.filter(isInContact)));
  }

  #pollPromiseTransit(nowMs: number): boolean {
    const candidate = this.#candidate;
    if (candidate === undefined) return false;
    const [links, sentAtMs] = [this.#links, this.#phase1AtMs];
    // `links.pollTransit` stays true forever on a connection that drops everything. After
    // `waitMsMax`, also require `isCongested`, which means that data is slow but still moving.
    const waitMsMax = congestionTimeoutsMax * this.#settings.timings.electionTimeoutMsMin;
    const pollTransit = (peer: ReplicaId, direction: LinkDirection): boolean =>
      links.pollTransit(peer, direction, sentAtMs) &&
      (nowMs - sentAtMs < waitMsMax || links.isCongested(peer));
    if (candidate !== this.#settings.self)
      return pollTransit(candidate, 'outbound') && !links.isSilent(candidate);
    // Use `filter`, not `some`: each `pollTransit` call also starts probing that peer's link.
    const awaited = this.#proposer.awaitedPromisers;
    return awaited.filter((id) => pollTransit(id, 'inbound')).length > 0;
  }
}
