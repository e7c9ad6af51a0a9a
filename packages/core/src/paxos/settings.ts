/** The settings that all Paxos roles of a replica share. */
import type { Limits, Timings } from '../limits.ts';
import type { ElectionPolicy } from './election/policy.ts';
import type { LinkView } from './links/link-view.ts';
import type { ReplicaId, StoreId } from './membership.ts';
import type { Random } from './random.ts';
import type { LeaseTerms } from './reads/lease.ts';
import type { Slot } from './slot.ts';
import type { Value } from './value.ts';

/** Values that the user may change at any time. Paxos sends them, but does not interpret them. */
export interface UserData {
  /** Text for the followers, such as the leader's address. Sent in every 1a and heartbeat. */
  readonly leaderCookie: string | undefined;
  /** A number that the application reports to the leader. Sent in every 2b. */
  readonly votePayload: bigint;
}

/** Keeps a replica from executing what its state machine cannot. The replica still votes. */
export interface ExecutionGate {
  /** If this returns false, no slot is dispatched until a snapshot covers `slot`. */
  tryAdmit(slot: Slot, value: Value): boolean;
  readonly mayLead: boolean;
}

/** The identity, tuning and source of randomness of a `MultiPaxos` instance. */
export interface PaxosSettings {
  readonly self: ReplicaId;
  readonly store: StoreId; // Distinguishes the replica's current log from its earlier logs.
  readonly limits: Limits;
  readonly timings: Timings;
  readonly random: Random;
  readonly userData?: UserData;
  /**
   * The state of the connections to peers, used to distinguish slow messages from lost messages. If
   * unset, every late message is treated as lost.
   */
  readonly links?: LinkView;
  readonly gate?: ExecutionGate;
  /** The lease to request when leading. A replica grants leases to others even if this is unset. */
  readonly lease?: LeaseTerms;
  /** The initial election policy. By default, any voter may lead and has priority 0. */
  readonly policy?: Omit<ElectionPolicy, 'electionTimeoutMsMin'>;
}
