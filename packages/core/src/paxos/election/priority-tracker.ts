/**
 * Decides when a leader hands over to a voter with a higher priority. Elections ignore priorities,
 * to keep failover fast.
 *
 * Before a handover, the voter must stay healthy and caught up for a probation period. The period
 * doubles each time the voter becomes leader or is offered the leadership (a *promotion*), so a
 * voter that keeps crashing takes over less and less often.
 */
import type { FollowerProgress } from '../follower-progress.ts';
import { voteTimeoutOf } from '../links/timeouts.ts';
import type { ReplicaId } from '../membership.ts';
import type { Proposer } from '../proposer.ts';
import type { PaxosSettings } from '../settings.ts';
import type { Slot } from '../slot.ts';

/** The shortest and longest probation periods, in vote timeouts. */
const probationTimeoutsMin = 3;
const probationTimeoutsMax = 200;
/** After this many vote timeouts without a promotion, probation returns to the minimum. */
const resetAfterTimeouts = 1_000;
const firstHeartbeatRound = 1;

/** What this replica remembers about a peer across changes of leader. */
interface History {
  probationTimeouts: number;
  lastPromotedAtMs: number;
  priority: number | undefined;
}

export class PriorityTracker {
  readonly #settings: PaxosSettings;
  readonly #proposer: Proposer;
  readonly #histories: ReadonlyMap<ReplicaId, History>;
  readonly #healthySinceMs = new Map<ReplicaId, number>();
  /**
   * The peers that must not take over, because an operator chose this leader. Each peer maps to its
   * priority, if known, so that the exclusion can end when that priority changes.
   */
  readonly #excludedPeers = new Map<ReplicaId, number | undefined>();
  /**
   * The last two samples of the leader's `dispatchedThrough` (the last slot passed to its state
   * machine), taken one election timeout apart. A follower is caught up if it has executed up to
   * the older sample.
   */
  #samples = { older: 0 as Slot, newer: 0 as Slot, atMs: -Infinity };
  #lastLeader: ReplicaId | undefined;
  /**
   * True while a voter with a higher priority is waiting to take over. The leader must keep its
   * timer running meanwhile, even if the group is idle.
   */
  hasWaitingSuccessor = false;

  constructor(settings: PaxosSettings, proposer: Proposer, peers: readonly ReplicaId[]) {
    this.#settings = settings;
    this.#proposer = proposer;
    const history = { probationTimeouts: 0, lastPromotedAtMs: -Infinity, priority: undefined };
    this.#histories = new Map(peers.map((id) => [id, { ...history }]));
  }

  onElected(): void {
    this.#lastLeader = this.#settings.self;
    this.#healthySinceMs.clear();
    // All slots before `base`, the first slot that this leader proposes in, are decided.
    this.#samples = { older: 0, newer: this.#proposer.base - 1, atMs: -Infinity };
  }

  /**
   * Suspends handovers by priority, because an operator chose this replica as leader. The
   * suspension ends for a peer if it becomes unreachable or unable to lead, or if its priority
   * changes. It ends for all peers if this replica's priority changes.
   */
  onChosenByOperator(): void {
    for (const id of this.#histories.keys()) this.#excludedPeers.set(id, undefined);
  }

  forgetOperatorChoice(): void {
    this.#excludedPeers.clear();
  }

  onDisconnected(id: ReplicaId): void {
    this.#excludedPeers.delete(id);
    this.#healthySinceMs.delete(id);
  }

  /** Called on a follower for each heartbeat of its leader. */
  onHeartbeat(leader: ReplicaId, nowMs: number): void {
    // Another replica now leads, so an operator's choice of this replica no longer applies.
    if (this.#excludedPeers.size > 0) this.forgetOperatorChoice();
    if (leader !== this.#lastLeader) this.#recordPromotion(leader, nowMs);
    this.#lastLeader = leader;
  }

  /** Records a promotion of peer `id`, which doubles the peer's probation period. */
  #recordPromotion(id: ReplicaId, nowMs: number): void {
    const history = this.#histories.get(id);
    if (history === undefined) return;
    const elapsedTimeouts = (nowMs - history.lastPromotedAtMs) / this.#timeoutMs;
    // An offer of leadership and the election right after it count as one promotion.
    if (elapsedTimeouts < probationTimeoutsMin) return;
    const timeouts = 2 * this.#probationTimeouts(history, nowMs);
    history.probationTimeouts = Math.min(probationTimeoutsMax, timeouts);
    history.lastPromotedAtMs = nowMs;
  }

  /**
   * Returns the voter to hand over to, if any. Called on each tick of the leader. `healthy` lists
   * the voters that could take over, best first.
   */
  choose(
    healthy: readonly FollowerProgress[],
    leader: { readonly priority: number; readonly dispatchedThrough: Slot },
    nowMs: number,
  ): ReplicaId | undefined {
    if (nowMs - this.#samples.atMs >= this.#timeoutMs)
      this.#samples = { older: this.#samples.newer, newer: leader.dispatchedThrough, atMs: nowMs };
    this.#updatePrioritiesAndExclusions(nowMs);
    const preferred = healthy.filter(
      ({ id, eligibility }) =>
        eligibility.priority > leader.priority && !this.#excludedPeers.has(id),
    );
    this.hasWaitingSuccessor = preferred.length > 0;
    const ready = preferred.filter(({ executedThrough }) => executedThrough >= this.#samples.older);
    for (const id of this.#healthySinceMs.keys())
      if (!ready.some((progress) => progress.id === id)) this.#healthySinceMs.delete(id);
    for (const { id } of ready)
      if (!this.#healthySinceMs.has(id)) this.#healthySinceMs.set(id, nowMs);
    const chosen = ready.find(({ id }) => this.#hasPassedProbation(id, nowMs))?.id;
    if (chosen === undefined) return undefined;
    this.#healthySinceMs.delete(chosen);
    this.#recordPromotion(chosen, nowMs);
    return chosen;
  }

  #updatePrioritiesAndExclusions(nowMs: number): void {
    // `reads` tracks the replies to all heartbeats, not only those sent for reads.
    for (const [id, history] of this.#histories) {
      const progress = this.#proposer.progressOf(id);
      const silentMs = nowMs - (this.#proposer.reads?.lastContactMs(id) ?? -Infinity);
      if (silentMs >= this.#timeoutMs || progress?.eligibility.canLead === false)
        this.#excludedPeers.delete(id);
      // A peer's priority is unknown until it has replied to a heartbeat.
      const hasReplied = this.#proposer.reads?.hasReplied(id, firstHeartbeatRound) === true;
      if (progress === undefined || !hasReplied) continue;
      const { priority } = progress.eligibility;
      // Reset the probation period when the priority changes, so that the change takes effect soon.
      if (history.priority !== undefined && history.priority !== priority)
        history.probationTimeouts = 0;
      history.priority = priority;
      if (!this.#excludedPeers.has(id)) continue;
      const priorityWhenExcluded = this.#excludedPeers.get(id);
      if (priorityWhenExcluded === undefined || priorityWhenExcluded === priority)
        this.#excludedPeers.set(id, priority);
      else this.#excludedPeers.delete(id);
    }
  }

  #hasPassedProbation(id: ReplicaId, nowMs: number): boolean {
    const history = this.#histories.get(id);
    const healthyMs = nowMs - (this.#healthySinceMs.get(id) ?? nowMs);
    if (history === undefined) return false;
    return healthyMs >= this.#probationTimeouts(history, nowMs) * this.#timeoutMs;
  }

  #probationTimeouts({ lastPromotedAtMs, probationTimeouts }: History, nowMs: number): number {
    const isRecent = nowMs - lastPromotedAtMs < resetAfterTimeouts * this.#timeoutMs;
    return Math.max(probationTimeoutsMin, isRecent ? probationTimeouts : 0);
  }

  get #timeoutMs(): number {
    return voteTimeoutOf(this.#settings);
  }
}
