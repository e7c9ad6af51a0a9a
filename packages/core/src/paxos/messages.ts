/**
 * The messages that replicas of one configuration exchange.
 *
 *   candidate                acceptors      leader                   followers
 *      │ ── pre-vote ─────────▶ │              │ ── 2a (slot 17) ─────▶ │
 *      │ ◀─ pre-vote-granted ── │              │ ── 2a (slot 18) ─────▶ │ persist votes
 *      │ persist own promise    │              │ ◀─ 2b (through 18) ─── │
 *      │ ── 1a ───────────────▶ │ persist      │ quorum: 17, 18 decided │
 *      │ ◀─ 1b or nack ──────── │              │ ── 2a or heartbeat ──▶ │ execute
 *      ▼ quorum: lead                          │ ◀─ heartbeat-reply ─── │
 *
 * A replica that missed slots can send a learn-request to any other replica.
 */
import type { Ballot } from './ballot.ts';
import type { Eligibility } from './election/policy.ts';
import type { ReplicaId } from './membership.ts';
import type { Slot } from './slot.ts';
import type { Value } from './value.ts';

/** What an acceptor knows about one slot at the time of its promise. */
export type SlotReport =
  | { readonly slot: Slot; readonly state: 'voted'; readonly ballot: Ballot; readonly value: Value }
  | { readonly slot: Slot; readonly state: 'decided'; readonly value: Value }
  /** The acceptor voted in `ballot`, but the value is corrupt in its log. */
  | { readonly slot: Slot; readonly state: 'lost'; readonly ballot: Ballot }
  /** The slots from `slot` to `through` are decided. Their values must be fetched separately. */
  | { readonly slot: Slot; readonly state: 'logged'; readonly through: Slot };

/** The last slot that `report` covers. */
export const lastSlotOf = (report: SlotReport): Slot =>
  report.state === 'logged' ? report.through : report.slot;

/** Prepare: requests a promise for `ballot` and a report on the slots from `fromSlot` on. */
export interface Phase1a {
  readonly kind: '1a';
  readonly ballot: Ballot;
  /** The first slot that the proposer does not know to be decided. */
  readonly fromSlot: Slot;
  /**
   * In a leadership transfer, the old leader's ballot. Acceptors may ignore any lease that they
   * granted for that ballot. Outside a transfer, this is `zeroBallot`.
   */
  readonly releasedLeaseBallot: Ballot;
  /** Limits the total size of the values in one 1b. The first value may exceed the limit. */
  readonly bytesMax: number;
  /** Optional text that the application has set on the sender. Paxos does not interpret it. */
  readonly cookie?: string | undefined;
}

/** A promise. A large one is split into parts and counts only when all parts have arrived. */
export interface Phase1b {
  readonly kind: '1b';
  readonly ballot: Ballot;
  /** The first slot that this part covers, as requested in the 1a. */
  readonly fromSlot: Slot;
  /** The first slot whose report did not fit, if any. The proposer requests the rest from there. */
  readonly nextSlot: Slot | undefined;
  /** The acceptor's first retained slot. Earlier slots are decided, but have been truncated. */
  readonly firstSlot: Slot;
  /** All slots up to this one are decided. The acceptor can serve those from `firstSlot` on. */
  readonly decidedThrough: Slot;
  /**
   * A report for each slot in which the acceptor has a vote or decision. The reports start at
   * max(fromSlot, decidedThrough + 1), and end before `nextSlot` if that is set.
   */
  readonly reports: readonly SlotReport[];
}

/**
 * Accepted: the sender has a durable vote or decided value for every slot from `Phase2a.base` to
 * `through`.
 */
export interface Phase2b {
  readonly kind: '2b';
  readonly ballot: Ballot;
  readonly through: Slot;
  /** 64 bits that the application sets with `setVotePayload`. Paxos does not interpret them. */
  readonly payload: bigint;
}

/**
 * Grants the lease that heartbeat `round` requested. For `leaseMs` after receiving that heartbeat,
 * the sender will neither campaign nor promise another proposer's ballot, even across a restart.
 */
export interface LeaseGrant {
  readonly kind: 'lease-grant';
  readonly ballot: Ballot;
  readonly round: number;
}

/** Messages that report persistent state, and so are sent only after that state is durable. */
export type DurableMessage = Phase1a | Phase1b | Phase2b | LeaseGrant;

/** Accept: requests a vote for `value` in `slot`. Also resets the receiver's election timer. */
export interface Phase2a {
  readonly kind: '2a';
  readonly ballot: Ballot;
  /**
   * The first slot in which the leader needs the receiver's vote. All earlier slots are decided. It
   * starts as the ballot's first proposed slot, and may be raised for a receiver that lags.
   */
  readonly base: Slot;
  readonly slot: Slot;
  readonly value: Value;
  readonly decidedThrough: Slot;
}

/** Rejects a message because the acceptor has promised a higher ballot. */
export interface Nack {
  readonly kind: 'nack';
  /** The rejected ballot. */
  readonly ballot: Ballot;
  readonly promised: Ballot;
}

/** Asserts leadership in `ballot`. A voter responds with a heartbeat-reply and a 2b. */
export interface Heartbeat {
  readonly kind: 'heartbeat';
  readonly ballot: Ballot;
  /** See `Phase2a.base`. */
  readonly base: Slot;
  readonly decidedThrough: Slot;
  /** An increasing number that heartbeat-replies and lease-grants echo. */
  readonly round: number;
  /** The requested lease duration in milliseconds, or 0 for no lease. */
  readonly leaseMs: number;
  /** Optional text that the application has set on the leader. Paxos does not interpret it. */
  readonly cookie?: string | undefined;
}

/** Announces decisions between heartbeats, so that followers execute promptly. Gets no reply. */
export interface DecidedMessage {
  readonly kind: 'decided';
  readonly ballot: Ballot;
  /** See `Phase2a.base`. */
  readonly base: Slot;
  readonly decidedThrough: Slot;
}

/** Asks the leader to announce each decision immediately, for the next second. Gets no reply. */
export interface Subscribe {
  readonly kind: 'subscribe';
}

/** Confirms that the sender had promised no higher ballot when it received heartbeat `round`. */
export interface HeartbeatReply {
  readonly kind: 'heartbeat-reply';
  readonly ballot: Ballot;
  readonly round: number;
  readonly executedThrough: Slot;
  /** The sender has no space for new values, so leadership must not be transferred to it. */
  readonly isDiskFull: boolean;
  /** The sender's eligibility to lead. Omitted if it equals `defaultEligibility`. */
  readonly eligibility?: Eligibility;
}

/** Asks whether the receiver would promise a ballot above `ballot`. */
export interface PreVoteRequest {
  readonly kind: 'pre-vote';
  readonly ballot: Ballot;
}
/** Grants a pre-vote: the sender has not heard from a leader recently. This is not a promise. */
export interface PreVoteGranted {
  readonly kind: 'pre-vote-granted';
  readonly ballot: Ballot;
}

/** Transfers leadership: the leader of `ballot` asks the receiver to campaign immediately. */
export interface TimeoutNow {
  readonly kind: 'timeout-now';
  readonly ballot: Ballot;
  /** Present if an operator requested the transfer. Election priorities must not reverse it. */
  readonly isOperatorChoice?: true;
}

/**
 * Asks the leader of `ballot` to transfer leadership to `to`, or to a voter of its choice. A member
 * that is told to campaign sends this instead of a 1a, because only the leader can end its lease.
 */
export interface TransferRequest {
  readonly kind: 'transfer-request';
  readonly ballot: Ballot;
  readonly to: ReplicaId | undefined;
}

/** Why a leader did not hand over. With `timeout`, the target may still take over. */
export type TransferFailure =
  | 'not-a-member'
  | 'not-a-voter'
  | 'no-other-voter'
  | 'disconnected'
  | 'unwilling'
  | 'behind'
  | 'timeout';

/** Answers a transfer-request that caused no change of leader. */
export interface TransferReply {
  readonly kind: 'transfer-reply';
  readonly ballot: Ballot;
  readonly to: ReplicaId | undefined;
  /** `leading` means that the requested target is already the leader. */
  readonly outcome: TransferFailure | 'leading';
}

/** Requests the decided values from `fromSlot` on. May be sent to any replica. */
export interface LearnRequest {
  readonly kind: 'learn-request';
  readonly fromSlot: Slot;
  /** Limits the total size of the values in the reply. The first value may exceed the limit. */
  readonly bytesMax: number;
}
/**
 * The response to a learn-request. It carries only decided values, so it is valid across ballots
 * and configurations.
 */
export interface LearnReply {
  readonly kind: 'learn-reply';
  readonly fromSlot: Slot;
  /** The decided values of consecutive slots, starting at `fromSlot`. */
  readonly values: readonly Value[];
  /** The first slot that the sender can serve. Slot `firstSlot - 1` is truncated or unreadable. */
  readonly firstSlot: Slot;
  readonly decidedThrough: Slot;
  /** Those of the slots that the group skips, if any. The engines set and read this. */
  readonly skips?: readonly Slot[];
}

/**
 * Asks the leader for a read index: the slot that the sender must execute before it runs the reads
 * that began before this request.
 */
export interface ReadRequest {
  readonly kind: 'read-request';
  readonly number: number;
}
/** The response to the read-request with the same `number`. */
export interface ReadReply {
  readonly kind: 'read-reply';
  readonly number: number;
  /** Reads may run once this slot has been executed. Undefined if the requester must retry. */
  readonly slot: Slot | undefined;
}

/** Messages that do not depend on a pending log write, and so are sent immediately. */
export type VolatileMessage =
  | Phase2a
  | Nack
  | Heartbeat
  | DecidedMessage
  | HeartbeatReply
  | PreVoteRequest
  | PreVoteGranted
  | TimeoutNow
  | TransferRequest
  | TransferReply
  | LearnRequest
  | LearnReply
  | Subscribe
  | ReadRequest
  | ReadReply;

/** Any message between replicas of one configuration. */
export type Message = DurableMessage | VolatileMessage;
/** The discriminant of `Message`, as listed in the wire format documentation. */
export type MessageKind = Message['kind'];
