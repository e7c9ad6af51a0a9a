import { ensures } from '@rsl/contracts';
import type { ReplicaId } from '../membership.ts';
import type { Outbox } from '../outbox.ts';
import type { Proposer } from '../proposer.ts';
import type { Slot } from '../slot.ts';

const pauseMsMax = 60_000;

/**
 * A leader whose own log is stalled, or full, or that cannot learn what was decided before it led,
 * gives its place to a member that is better off (L3, S5); if there is none it stays. It goes on
 * leading until it hears from its heir, so that nothing is lost if that one does not come; but it
 * does not stand against it.
 */
export class LeadershipTransfer {
  readonly #proposer: Proposer;
  readonly #stallMs: number;
  /** How long it waits before it offers its place again, doubled each time. */
  #pauseMs: number;
  #offeredAtMs = -Infinity;

  constructor(proposer: Proposer, stallMs: number) {
    this.#proposer = proposer;
    this.#stallMs = stallMs;
    this.#pauseMs = stallMs;
  }

  /** True while an heir may be on its way: whoever stood above is left in peace. */
  isInProgress(nowMs: number): boolean {
    return nowMs - this.#offeredAtMs < this.#pauseMs;
  }

  /** For a leader, now and then. */
  onTick(full: boolean, nowMs: number, out: Outbox): void {
    const isStalled = this.#proposer.ownOutstandingMs(nowMs) > this.#stallMs;
    const isBehind = this.#proposer.learnStalledMs(nowMs) > this.#stallMs;
    if ((!isStalled && !full && !isBehind) || this.isInProgress(nowMs)) return;
    const heir = this.#heir(isBehind ? this.#proposer.base - 1 : 0, nowMs);
    if (heir === undefined) return;
    if (this.#offeredAtMs > -Infinity) this.#pauseMs = Math.min(pauseMsMax, 2 * this.#pauseMs);
    this.#offeredAtMs = nowMs;
    // From here on the heir, and whoever it tells, owes this ballot's lease nothing (L4).
    this.#proposer.reads?.lease.relinquish();
    out.send(heir, { kind: 'timeout-now', ballot: this.#proposer.ballot });
    ensures(
      () => this.isInProgress(nowMs),
      'hand-over-1 one offer at a time, ever more rarely (L6)',
    );
  }

  /** Whoever is quickest: it has room, answers, has executed so far, and its log keeps up. */
  #heir(executedThroughMin: Slot, nowMs: number): ReplicaId | undefined {
    const fit = this.#proposer
      .transferCandidates(nowMs)
      .filter(({ executedThrough }) => executedThrough >= executedThroughMin)
      .map((progress) => ({ progress, ms: progress.outstandingMs(nowMs) }))
      .filter(({ progress, ms }) => !progress.isDiskFull && ms < this.#stallMs / 2);
    fit.sort((a, b) => a.ms - b.ms || b.progress.through - a.progress.through);
    return fit[0]?.progress.id;
  }
}
