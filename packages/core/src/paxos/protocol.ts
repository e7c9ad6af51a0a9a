/** The interface through which the engine, which does all of the I/O, drives the protocol. */
import type { Ballot, LeaderView } from './ballot.ts';
import type { Effect } from './effect.ts';
import type { FollowerView } from './follower-progress.ts';
import type { Input } from './input.ts';
import type { SlotRange } from './learning/slot-ranges.ts';
import type { Membership, ReplicaId, StoreId } from './membership.ts';
import type { Message } from './messages.ts';
import type { Slot } from './slot.ts';
import type { Value } from './value.ts';
import type { Vote } from './vote.ts';

/**
 * Implemented by `MultiPaxos` and by the optional parts that wrap it. A protocol does no I/O
 * and is deterministic: the same inputs at the same times produce the same effects.
 */
export interface Protocol {
  /**
   * Handles one input and returns effects that must be performed in order. `nowMs` is monotonic
   * time, read after the input was dequeued.
   */
  step(input: Input, nowMs: number): readonly Effect[];
  readonly view: ReplicaView;
  /** True if the replica knows a leader (or is one) and has no work, so regular ticks can stop. */
  readonly isIdle: boolean;
}

/** A `pre-candidate` collects pre-votes. A candidate is in `phase1`, and a leader in `phase2`. */
export type Role = 'follower' | 'pre-candidate' | 'phase1' | 'phase2';

/** The protocol state that the engine can read. Valid until the next `step`. */
export interface ReplicaView {
  readonly role: Role;
  /** The ballot in which this replica is campaigning or leading, or else the last one it used. */
  readonly ballot: Ballot;
  readonly promised: Ballot;
  /** False if this replica may not vote, in which case it only learns and executes. */
  readonly isVoter: boolean;
  readonly leader: LeaderView | undefined;
  readonly membership: Membership;
  /** The first slot that has not been truncated from the log. */
  readonly firstSlot: Slot;
  /** The last slot passed to the state machine. */
  readonly dispatchedThrough: Slot;
  /** The last slot known to be decided, even if this replica lacks its value or earlier ones. */
  readonly knownThrough?: Slot;
  /** The last slot that the state machine has reported as executed. */
  readonly executedThrough: Slot;
  /** The last slot that this leader proposed; 0 if the replica is not the leader. */
  readonly proposedThrough: Slot;
  /** The number of slots that may be proposed now; 0 if the replica is not the leader. */
  readonly freeSlots: number;
  /** True if the protocol may have deferred work until the next `turn-end` input. */
  readonly needsTurnEnd?: boolean;
  /** While the protocol is idle, it needs no `tick` before this time. */
  readonly idleDeadlineMs?: number;
  /** The other members, while this replica leads. */
  readonly followers?: ReadonlyMap<ReplicaId, FollowerView>;
  /** Returns the message that announces all dispatched slots, if this replica leads. */
  readonly createDecisionNotice?: () => Message | undefined;
}

/**
 * The state that a protocol starts from: recovered from the log at startup, or carried over from
 * the previous configuration.
 */
export interface RestoredState {
  readonly promised: Ballot;
  /** The latest vote in each slot above `decidedThrough`. */
  readonly votes: ReadonlyMap<Slot, Vote>;
  /** The decided slots above `decidedThrough` whose values are in memory. */
  readonly decided: ReadonlyMap<Slot, Value>;
  /** The decided slots above `decidedThrough` whose values are only in the log. */
  readonly backlog?: readonly SlotRange[];
  /** For each vote whose value can no longer be read from the log, the ballot of that vote. */
  readonly lost: ReadonlyMap<Slot, Ballot>;
  readonly firstSlot: Slot;
  /** Every slot up to this one is decided and has been passed to the state machine. */
  readonly decidedThrough: Slot;
  /** The last slot that the state machine has executed. Defaults to `decidedThrough`. */
  readonly executedThrough?: Slot;
  /** The longest lease ever granted, in milliseconds; 0 if none. */
  readonly leaseMs: number;
  /**
   * True if a membership change has just made this replica a voter, and its log might be an old
   * backup. The replica must not promise or vote until peers confirm that the log is current. The
   * `rollback-check-passed` input delivers that confirmation.
   */
  readonly isAwaitingRollbackCheck?: boolean;
  /**
   * Set if there is a gap between the restored state and the log: for example, the log starts at
   * slot 100 and there is no snapshot. Also set if the state machine holds a state from another
   * log. In both cases, a snapshot must be loaded before any slot executes.
   */
  readonly isAwaitingSnapshot?: true;
}

/** Identifies an acceptor. `store` is a random ID that each new log receives. */
export interface Identity {
  readonly id: ReplicaId;
  readonly store: StoreId;
}

/** Creates the protocol for one configuration from the recovered state. */
export type ProtocolFactory = (membership: Membership, restored: RestoredState) => Protocol;
