/**
 * Makes a leader hand over or step down in three cases: it is no longer allowed to lead (it is
 * *vetoed*), a voter has a higher priority, or its oldest proposal stays undecided.
 */
import { stallTimeoutOf, voteTimeoutOf } from '../links/timeouts.ts';
import { type Membership, peerIdsOf } from '../membership.ts';
import type { Outbox } from '../outbox.ts';
import { Quorum } from '../quorum.ts';
import type { Roles } from '../roles.ts';
import type { PaxosSettings } from '../settings.ts';
import type { LeadershipTransfer } from './leadership-transfer.ts';
import { PriorityTracker } from './priority-tracker.ts';
import { StallDetector } from './stall-detector.ts';

/** A vetoed leader looks for a successor for this many vote timeouts, then steps down. */
const vetoGraceTimeouts = 2;

export class Succession {
  readonly priorities: PriorityTracker;
  readonly #settings: PaxosSettings;
  readonly #roles: Roles;
  readonly #transfer: LeadershipTransfer;
  readonly #stallDetector: StallDetector;
  #vetoedSinceMs: number | undefined;

  constructor(
    settings: PaxosSettings,
    membership: Membership,
    roles: Roles,
    transfer: LeadershipTransfer,
  ) {
    this.#settings = settings;
    this.#roles = roles;
    this.#transfer = transfer;
    const peers = peerIdsOf(membership.members, settings.self);
    this.priorities = new PriorityTracker(settings, roles.proposer, peers);
    this.#stallDetector = new StallDetector(settings, roles.proposer, new Quorum(membership));
  }

  /** True while the leader is waiting to hand over to a voter with a higher priority. */
  get isHandoverPending(): boolean {
    return this.#roles.proposer.isLeading && this.priorities.hasWaitingSuccessor;
  }

  onElected(): void {
    this.#vetoedSinceMs = undefined;
    this.priorities.onElected();
  }

  /** Called on each tick of the leader. Returns true if the leader must step down immediately. */
  onTick(isDiskFull: boolean, nowMs: number, out: Outbox): boolean {
    const { learner, willingness } = this.#roles;
    if (this.#pollStall(isDiskFull, nowMs)) {
      this.#abandonTerm(nowMs, out);
      return true;
    }
    if (!willingness.canLead) return this.#onVetoedTick(nowMs, out);
    this.#vetoedSinceMs = undefined;
    if (!this.#transfer.isIdle) return false;
    const leader = { priority: willingness.priority, dispatchedThrough: learner.dispatchedThrough };
    const preferred = this.priorities.choose(this.#transfer.healthyVoters(nowMs), leader, nowMs);
    if (preferred !== undefined) this.#transfer.initiate(preferred, nowMs, out);
    return false;
  }

  #pollStall(isDiskFull: boolean, nowMs: number): boolean {
    const logStalledMs = this.#roles.proposer.localLogStalledMs(nowMs);
    const isLogResponsive = logStalledMs < stallTimeoutOf(this.#settings) / 2;
    const canWrite = !isDiskFull && isLogResponsive;
    return this.#stallDetector.pollStall(canWrite, nowMs);
  }

  /**
   * Tells a successor to campaign at once, before this stalled leader can be elected again. A
   * regular transfer would not work, because it waits until all proposals are decided. The caller
   * must step down immediately, which also ends the lease.
   */
  #abandonTerm(nowMs: number, out: Outbox): void {
    const { proposer, willingness } = this.#roles;
    const demotedUntilMs = this.#stallDetector.onSteppedDown(nowMs);
    willingness.demote(demotedUntilMs); // Until then, this replica ranks last as a candidate.
    const [successor] = this.#transfer.willingVoters(nowMs);
    const stalledSlot = proposer.oldestUndecided?.[0] ?? 0; // The pair is [slot, value].
    out.add({ kind: 'stalled', slot: stalledSlot });
    if (successor) out.send(successor.id, { kind: 'timeout-now', ballot: proposer.ballot });
  }

  #onVetoedTick(nowMs: number, out: Outbox): boolean {
    this.#vetoedSinceMs ??= nowMs;
    const graceMs = vetoGraceTimeouts * voteTimeoutOf(this.#settings);
    if (nowMs - this.#vetoedSinceMs >= graceMs) return true;
    // With no target, `initiate` chooses the best voter.
    if (this.#transfer.isIdle) this.#transfer.initiate(undefined, nowMs, out);
    return false;
  }
}
