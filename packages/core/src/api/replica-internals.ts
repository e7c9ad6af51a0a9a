/** What the other `@rsl` packages need from a replica beyond its public methods. */
import type { Membership, ReplicaId } from '../paxos/membership.ts';
import type { Slot } from '../paxos/slot.ts';
import type { Value } from '../paxos/value.ts';
import type { CallOptions, ReadLevel } from './call-types.ts';
import type { MulticallTarget } from './multicall-target.ts';

/** See `Replica.internals`. */
export interface ReplicaInternals {
  /** The state machine that the replica was started with. */
  readonly stateMachine: object;
  readonly multicalls: MulticallTarget;
  readonly reports: ReportChannel;
  /**
   * Calls `listener` once, when a command is next queued on this replica, in place of any earlier
   * listener. It must not propose, but a microtask may, and that command then shares the slot.
   */
  onNextCommand(listener: () => void): void;
  /**
   * Like `Replica.barrier`, but then runs `query` in its turn, and resolves with its result.
   * Unless `level` is `local`, the result or error first waits for `Replica.confirm`.
   * Rejects with RSL_OVERLOADED if too many queries wait for their turn.
   */
  query<T>(level: ReadLevel, options: CallOptions, query: () => T): Promise<T>;
  /**
   * Reads slots that have executed, once their values and outcomes are durable. Rejects with
   * RSL_LOG_TRUNCATED, with RSL_LOG_CORRUPT, or like a read while the replica may have diverged.
   */
  readLog(range: LogRange): Promise<LogExcerpt>;
}

/** The slots to read. Only the first may take their values beyond `bytesMax`. */
export interface LogRange {
  readonly from: Slot;
  readonly through: Slot;
  readonly bytesMax: number;
}

/** One or more consecutive slots, with what a replay needs to execute and verify them. */
export interface LogExcerpt {
  /** The replica's latest configuration. */
  readonly membership: Membership;
  /** The group's first configuration, if the replica knows it. */
  readonly firstMembership?: Membership;
  readonly slots: readonly {
    readonly slot: Slot;
    readonly value: Value;
    /** The checksum of what the slot has produced, or 0 if that is unknown. */
    readonly outcomes: number;
    /** The runtime that produced `outcomes`. */
    readonly runtime: string;
    readonly isSkipped: boolean;
  }[];
}

/**
 * Lets `@rsl/node` ask its peers for reports about themselves. The replica only carries the texts.
 * They need no quorum, and do not wake a quiescent group.
 */
export interface ReportChannel {
  /**
   * Sends a report of up to 16 KiB of ASCII, or without `text`, a request for one. It may be lost,
   * and is dropped unless the requester is a member.
   */
  send(to: ReplicaId, text?: string): void;
  listen(listener: (event: ReportEvent) => void): void;
}

/** A peer has sent a report, or a request for one. */
export interface ReportEvent {
  readonly from: ReplicaId;
  readonly text: string | undefined;
}
