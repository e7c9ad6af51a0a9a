/** The leader's view of one follower in the current ballot, with go-back-N retransmission. */
import { ensures, old, requires } from '@rsl/contracts';
import { defaultEligibility } from './election/policy.ts';
import type { ReplicaId } from './membership.ts';
import type { Slot } from './slot.ts';

const resendMsMax = 2_000;

/** What the leader knows about one follower, for its status. Times are monotonic. */
export interface FollowerView {
  readonly acceptedThrough: Slot;
  /** When `acceptedThrough` last advanced. Undefined if it has not in this ballot. */
  readonly acceptedAtMs: number | undefined;
  /** The highest slot that was sent, and when the last 2a was sent, even if it was a resend. */
  readonly sentThrough: Slot;
  readonly sentAtMs: number | undefined;
  readonly executedThrough: Slot;
  /** The vote payload in the latest 2b, if one has arrived in this ballot. */
  readonly payload: bigint | undefined;
}

export class FollowerProgress implements FollowerView {
  readonly id: ReplicaId;
  /** The follower's watermark: it has durably accepted this ballot's proposals up to this slot. */
  acceptedThrough: Slot;
  acceptedAtMs: number | undefined;
  /** The first slot in which the leader needs the follower's vote. Earlier slots are decided. */
  base: Slot;
  nextSlot: Slot; // The next slot to send.
  sentThrough: Slot = 0;
  sentAtMs: number | undefined;
  executedThrough: Slot = 0;
  isDiskFull = false;
  eligibility = defaultEligibility;
  /** Whether the follower has replied in this ballot. Nothing is resent until it has. */
  hasReplied = false;
  payload: bigint | undefined;
  readonly #resendMsMin: number;
  #resendTimeoutMs: number;
  #resendTimerStartMs: number;
  /** When the leader began to wait for the next 2b. A resend does not reset this time. */
  #outstandingSinceMs: number | undefined;

  /** `base` is the first slot that the leader proposes in this ballot. */
  constructor(id: ReplicaId, base: Slot, resendMsMin: number, nowMs: number) {
    this.id = id;
    this.base = base;
    this.acceptedThrough = base - 1;
    this.nextSlot = base;
    this.#resendMsMin = resendMsMin;
    this.#resendTimeoutMs = resendMsMin;
    this.#resendTimerStartMs = nowMs;
  }

  on2b(through: Slot, nowMs: number): void {
    this.hasReplied = true;
    if (through <= this.acceptedThrough) return;
    const before = old(() => this.acceptedThrough);
    this.acceptedThrough = through;
    this.acceptedAtMs = nowMs;
    ensures(() => this.acceptedThrough > before, 'progress-5 the watermark only increases (P6)');
    this.nextSlot = Math.max(this.nextSlot, through + 1);
    this.#resendTimeoutMs = this.#resendMsMin;
    this.#resendTimerStartMs = nowMs;
    this.#outstandingSinceMs = this.nextSlot === through + 1 ? undefined : nowMs;
    ensures(
      () => this.nextSlot > this.acceptedThrough,
      'progress-1 acknowledged slots are not sent again',
    );
  }

  markSent(slot: Slot, nowMs: number): void {
    requires(() => slot === this.nextSlot, 'progress-2 slots are sent in order (P6)');
    if (this.nextSlot === this.acceptedThrough + 1) this.#resendTimerStartMs = nowMs;
    this.#outstandingSinceMs ??= nowMs;
    this.nextSlot = slot + 1;
    if (slot > this.sentThrough) this.sentThrough = slot;
    this.sentAtMs = nowMs;
  }

  /** How long the leader has waited for the watermark to advance, or 0 if it is not waiting. */
  ackStalledMs(nowMs: number): number {
    return this.#outstandingSinceMs === undefined ? 0 : nowMs - this.#outstandingSinceMs;
  }

  /**
   * If the follower has made no progress within the timeout, rewinds `nextSlot` to its first
   * missing slot, doubles the timeout up to a limit, and returns true.
   */
  rewindIfTimedOut(nowMs: number): boolean {
    if (this.nextSlot === this.acceptedThrough + 1 || !this.hasReplied) return false;
    if (nowMs - this.#resendTimerStartMs < this.#resendTimeoutMs) return false;
    ensures(() => this.hasReplied, 'progress-3 nothing is resent before the first reply (L6)');
    this.nextSlot = this.acceptedThrough + 1;
    this.#resendTimerStartMs = nowMs;
    this.#resendTimeoutMs = Math.min(resendMsMax, 2 * this.#resendTimeoutMs);
    ensures(() => this.#resendTimeoutMs <= resendMsMax, 'progress-4 the backoff is bounded (L6)');
    return true;
  }
}
