/**
 * Transfers leadership to a healthier member when the leader's log is stalled or full, when its
 * clock is skewed, or when it cannot learn the decided slots below `base`, the first slot that it
 * proposes in. The leader keeps leading in case the transfer fails, but does not campaign against
 * its successor.
 */
import { ensures } from '@rsl/contracts';
import type { ReplicaId } from '../membership.ts';
import type { Outbox } from '../outbox.ts';
import type { Proposer } from '../proposer.ts';
import type { Slot } from '../slot.ts';

const backoffMsMax = 60_000;

export class LeadershipTransfer {
  readonly #proposer: Proposer;
  readonly #stallMsMax: number;
  /** The minimum time between transfer attempts, doubled after each one. */
  #backoffMs: number;
  #attemptedAtMs = -Infinity;

  constructor(proposer: Proposer, stallMsMax: number) {
    this.#proposer = proposer;
    this.#stallMsMax = stallMsMax;
    this.#backoffMs = stallMsMax;
  }

  /** True for a while after an attempt. A higher ballot then probably belongs to the successor. */
  isInProgress(nowMs: number): boolean {
    return nowMs - this.#attemptedAtMs < this.#backoffMs;
  }

  /** Called on the leader only. `skewed` lists the members whose clocks disagree with a quorum. */
  onTick(isDiskFull: boolean, skewed: readonly ReplicaId[], nowMs: number, out: Outbox): void {
    const isLogStalled = this.#proposer.localLogStalledMs(nowMs) > this.#stallMsMax;
    const cannotLearn = this.#proposer.learnStalledMs(nowMs) > this.#stallMsMax;
    const cannotWork = isLogStalled || isDiskFull || cannotLearn;
    if (!cannotWork && !skewed.includes(this.#proposer.ballot.proposer)) return;
    if (this.isInProgress(nowMs)) return;
    const candidates = this.#rankCandidates(cannotLearn ? this.#proposer.base - 1 : 0, nowMs);
    // A leader with a skewed clock still uses the quorum's time, so it is better than no progress.
    const nextLeader =
      candidates.find((id) => !skewed.includes(id)) ?? (cannotWork ? candidates[0] : undefined);
    if (nextLeader === undefined) return;
    if (this.#attemptedAtMs > -Infinity)
      this.#backoffMs = Math.min(backoffMsMax, 2 * this.#backoffMs);
    this.#attemptedAtMs = nowMs;
    // Give up the lease first: followers stop honoring it once they receive the next leader's 1a.
    this.#proposer.reads?.lease.relinquish();
    out.send(nextLeader, { kind: 'timeout-now', ballot: this.#proposer.ballot });
    ensures(() => this.isInProgress(nowMs), 'transfer-1 one transfer runs at a time (L6)');
  }

  /** Lists the voters that have disk space and executed `executedThroughMin`, fastest first. */
  #rankCandidates(executedThroughMin: Slot, nowMs: number): ReplicaId[] {
    const eligible = this.#proposer
      .transferCandidates(nowMs)
      .filter(({ executedThrough }) => executedThrough >= executedThroughMin)
      .filter(({ standing }) => standing.canLead)
      .map((progress) => ({ progress, ms: progress.ackStalledMs(nowMs) }))
      .filter(({ progress, ms }) => !progress.isDiskFull && ms < this.#stallMsMax / 2);
    eligible.sort((a, b) => a.ms - b.ms || b.progress.acceptedThrough - a.progress.acceptedThrough);
    return eligible.map(({ progress }) => progress.id);
  }
}
