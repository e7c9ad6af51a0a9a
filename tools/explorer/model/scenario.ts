/** The bounds of one exploration: the replicas, where they start, and what may happen to each. */
import type { MembersEdit } from '@rsl/config-change';
import type { Limits, ReplicaId } from '@rsl/core';

/** One event at one replica, such as `[2, 'campaign']` or `[3, 'receive 1a from 2']`. */
export type Step = readonly [replica: ReplicaId, event: string];

/** How often each event may happen at one replica. The default is never. */
export interface Budget {
  /** Starts phase 1, as after an election timeout and a successful pre-vote. */
  readonly campaign?: number;
  /** The campaigns that the protocol may start by itself, for example after a nack. */
  readonly ownCampaign?: number;
  /** Proposes a new command, if the replica leads. */
  readonly propose?: number;
  /** Starts a linearizable read, after any replica has executed a slot. */
  readonly read?: number;
  /** Requests the scenario's membership change. */
  readonly change?: number;
  /** Asks the leader to hand over to a voter of its choice. */
  readonly transfer?: number;
  /** Lets enough time pass for a heartbeat, a retransmission or a request for missing slots. */
  readonly tick?: number;
  /** Lets enough time pass for an election timeout. */
  readonly timeout?: number;
  /** Loses the writes that are not durable, and restarts from the log. */
  readonly crash?: number;
  /** Like `crash`, and the newest vote in one slot becomes unreadable. */
  readonly damage?: number;
  /** Restarts with an empty log that has a new store ID, and so may not vote. */
  readonly wipe?: number;
  /** Asks the protocol to drop the decided slots from the log, as after a snapshot. */
  readonly truncate?: number;
}

export interface ReplicaBounds extends Budget {
  /** The default is `voter`. A `joiner` is not in the first configuration. */
  readonly role?: 'voter' | 'observer' | 'joiner';
  /**
   * The replica takes other events while up to this many writes are pending. Each write completes
   * in a `sync` event. If unset, a write is durable within the event that causes it.
   */
  readonly pendingWritesMax?: number;
  /** If true, decided slots wait for an `execute` event. */
  readonly executesLate?: boolean;
}

export interface Scenario {
  readonly name: string;
  /** The bounds of replica 1, replica 2, and so on. */
  readonly replicas: readonly ReplicaBounds[];
  /** A leader proposes no command beyond this slot. */
  readonly slotsMax: number;
  /**
   * The steps that lead to the first state. They use no budget, their writes are durable at once,
   * and their messages are gone afterwards. An event may be abbreviated to a prefix.
   */
  readonly setup?: readonly Step[];
  /** The kinds of message that never arrive after the setup. */
  readonly lost?: readonly string[];
  /** If set, the replicas run @rsl/config-change, and `change` requests this edit. */
  readonly change?: { readonly edit: MembersEdit; readonly isForced: boolean };
  /** Leaders request leases. No replica may then have a `tick` or a `timeout`, so none expires. */
  readonly usesLeases?: boolean;
  readonly limits?: Partial<Limits>;
}

export const replicaIdsOf = ({ replicas }: Scenario): ReplicaId[] => replicas.map((_, i) => i + 1);
