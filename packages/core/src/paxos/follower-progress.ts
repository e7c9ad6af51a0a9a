/**
 * The leader's view of one follower in the current ballot, with go-back-N retransmission.
 * IDs such as (P6) refer to rules in docs/internals/protocol.md.
 */
import { ensures, old, requires } from '@rsl/contracts';
import { defaultEligibility } from './election/policy.ts';
import { zeroDelayLinks } from './links/link-view.ts';
import { SendWindow } from './links/send-window.ts';
import { TransferTimer } from './links/transfer-timer.ts';
import type { ReplicaId } from './membership.ts';
import type { Slot } from './slot.ts';

/** What the leader knows about one follower, for its status. Times are monotonic. */
export interface FollowerView {
  readonly acceptedThrough: Slot;
  /** When `acceptedThrough` last advanced. Undefined until it first advances in this ballot. */
  readonly acceptedAtMs: number | undefined;
  /** The highest slot that was sent. */
  readonly sentThrough: Slot;
  /** When the last 2a was sent or resent. */
  readonly sentAtMs: number | undefined;
  readonly executedThrough: Slot;
  /**
   * The number that the follower's application passed to `Replica.setVotePayload`, as of the latest
   * 2b. Undefined until a 2b arrives.
   */
  readonly payload: bigint | undefined;
}

/**
 * Whether the leader sends and resends 2as to a follower. The idea of naming these states is from
 * `tracker/progress.go` in etcd's Raft.
 *
 * - `probing`: the follower has not replied in this ballot, and may be down. Each 2a is sent once.
 * - `replicating`: it has replied. A 2a that goes unacknowledged is resent.
 * - `reconnected`: it has a new connection, and has not replied on it. No 2a is sent, because a
 *   follower that is still starting would ignore it.
 * - `awaiting-2b`: it has since answered a heartbeat. Only a 2b says where to resume, so still no
 *   2a is sent.
 */
type State = 'probing' | 'replicating' | 'reconnected' | 'awaiting-2b';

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
  /** The highest slot announced as decided in any message to the follower. */
  announcedThrough: Slot = 0;
  /** Defined while the follower is told of each decision at once. A later tick clears it. */
  subscribedUntilMs: number | undefined;
  isDiskFull = false;
  /** What the follower has reported about its fitness to be the next leader. */
  eligibility = defaultEligibility;
  payload: bigint | undefined;
  #state: State = 'probing';
  readonly #resendMsMin: number;
  readonly #resendTimer: TransferTimer;
  /** Limits the bytes in flight: the slots after `acceptedThrough`, up to `sentThrough`. */
  readonly #window: SendWindow;
  /** The number of resends since the watermark last advanced. */
  #resendCount = 0;
  /** When the leader began to wait for the next 2b. A resend does not reset this time. */
  #outstandingSinceMs: number | undefined;

  /**
   * `base` is the first slot that the leader proposes in this ballot. `links` reports the progress
   * of the connections. `bytesMax` limits the bytes in flight.
   */
  constructor(
    id: ReplicaId,
    base: Slot,
    resendMsMin: number,
    { links = zeroDelayLinks, bytesMax = Infinity } = {},
  ) {
    this.id = id;
    this.base = base;
    this.acceptedThrough = base - 1;
    this.nextSlot = base;
    this.#resendMsMin = resendMsMin;
    this.#resendTimer = new TransferTimer(links, 'outbound');
    this.#window = new SendWindow(bytesMax);
  }

  /** Whether the follower has replied in this ballot, on its current connection. */
  get hasReplied(): boolean {
    return this.#state === 'replicating' || this.#state === 'awaiting-2b';
  }

  get #isPaused(): boolean {
    return this.#state === 'reconnected' || this.#state === 'awaiting-2b';
  }

  onHeartbeatReply(): void {
    this.#state = this.#isPaused ? 'awaiting-2b' : 'replicating';
  }

  on2b(through: Slot, nowMs: number): void {
    // After a reconnection, the first 2b starts the resend of the slots in flight.
    if (this.#isPaused) this.#window.onResend(nowMs);
    this.#state = 'replicating';
    if (through <= this.acceptedThrough) return;
    const before = old(() => this.acceptedThrough);
    this.#window.acknowledge(through - this.acceptedThrough, nowMs);
    this.acceptedThrough = through;
    this.acceptedAtMs = nowMs;
    ensures(() => this.acceptedThrough > before, 'progress-5: the watermark only increases (P6)');
    this.nextSlot = Math.max(this.nextSlot, through + 1);
    this.#resendCount = 0;
    this.#resendTimer.start(nowMs, this.sentAtMs);
    this.#outstandingSinceMs = this.nextSlot === through + 1 ? undefined : nowMs;
    ensures(
      () => this.nextSlot > this.acceptedThrough,
      'progress-1: acknowledged slots are not sent again',
    );
  }

  /** True if the next slot may be sent now, given that its value has `bytes` bytes. */
  hasRoomFor(bytes: number): boolean {
    if (this.#isPaused) return false;
    return this.nextSlot <= this.sentThrough || this.#window.hasRoomFor(bytes);
  }

  /** Treats all slots in flight as lost. Sending resumes after the follower's next 2b. */
  onReconnected(): void {
    this.#state = 'reconnected';
    this.nextSlot = this.acceptedThrough + 1;
    this.#resendCount = 0;
  }

  markSent(slot: Slot, nowMs: number, bytes = 0): void {
    requires(() => slot === this.nextSlot, 'progress-2: slots are sent in order (P6)');
    if (this.nextSlot === this.acceptedThrough + 1) this.#resendTimer.start(nowMs);
    this.#outstandingSinceMs ??= nowMs;
    this.nextSlot = slot + 1;
    this.sentAtMs = nowMs;
    if (slot <= this.sentThrough) return;
    this.sentThrough = slot;
    this.#window.add(bytes, nowMs);
  }

  /** How long the leader has waited for the watermark to advance, or 0 if it is not waiting. */
  ackStalledMs(nowMs: number): number {
    return this.#outstandingSinceMs === undefined ? 0 : nowMs - this.#outstandingSinceMs;
  }

  /**
   * If the follower has made no progress within the timeout, rewinds `nextSlot` to its first
   * missing slot, doubles the timeout up to a limit, and returns true. The timeout is extended
   * while a slow connection is still delivering the 2a.
   */
  rewindIfTimedOut(nowMs: number): boolean {
    if (this.nextSlot === this.acceptedThrough + 1 || !this.hasReplied) return false;
    // Do not resend a slot that the follower has executed. The follower already has the value, and
    // will send the 2b when its disk write completes.
    if (this.executedThrough > this.acceptedThrough) return false;
    const timeoutMs = this.#window.resendTimeoutMs(this.#resendMsMin, this.#resendCount);
    if (!this.#resendTimer.pollExpiry(this.id, timeoutMs, nowMs)) return false;
    ensures(() => this.hasReplied, 'progress-3: nothing is resent before the first reply (L6)');
    this.#window.onResend(nowMs);
    this.nextSlot = this.acceptedThrough + 1;
    this.#resendCount += 1;
    return true;
  }
}
