/** The settings that all roles of a replica share. */
import type { Limits, Timings } from '../limits.ts';
import type { ReplicaId, StoreId } from './membership.ts';
import type { Random } from './random.ts';
import type { LeaseTerms } from './reads/lease.ts';

/** The identity, tuning and source of randomness of a `MultiPaxos` instance. */
export interface PaxosSettings {
  readonly self: ReplicaId;
  readonly store: StoreId;
  readonly limits: Limits;
  readonly timings: Timings;
  readonly random: Random;
  /** The lease to request as leader. If unset, the replica still grants leases to other leaders. */
  readonly lease?: LeaseTerms;
}
