/** What a replica reports about itself and its peers at one instant. */
import type { Alarm } from '../ports/alarm.ts';
import type { GroupSettings } from '../codec/group-settings.ts';
import type { Ballot } from '../paxos/ballot.ts';
import type { ElectionStatus } from '../paxos/election/policy.ts';
import type { GroupId, ReplicaId, StoreId } from '../paxos/membership.ts';
import type { Slot } from '../paxos/slot.ts';
import type { EffectBacklog, TimerBacklog } from '../ports/state-machine.ts';
import type { GroupHealth, ReleaseStatus, TimeoutStatus } from './health.ts';

/** The connection to another replica, as this replica sees it. */
export interface PeerStatus {
  readonly id: ReplicaId;
  readonly addresses: Readonly<Record<string, string>>;
  /** Whether this replica is connected to the peer. Always true in the replica's own entry. */
  readonly connected: boolean;
  /** Why the peer is not connected, if known, such as `connection refused (ECONNREFUSED)`. */
  readonly lastError?: string;
}

/** A member of the configuration, as seen by one replica. */
export interface MemberStatus extends PeerStatus {
  readonly store: StoreId; // The store ID: the random ID of the member's log.
  /**
   * The addresses in the configuration, if the replica avoids them because of `expectedAddresses`.
   * `addresses` then has those from `peers`, so that no client follows a clone to its original.
   */
  readonly avoidedAddresses?: PeerStatus['addresses'];
  /** The role in the configuration. `GroupHealth` says whether a voter is actually voting. */
  readonly role: 'voter' | 'observer';
  /**
   * True if the member runs with a log that the group does not list, and so does not vote until it
   * is renewed. Such a peer does not count as `connected`.
   */
  readonly needsRenewal: boolean;
  /** The highest version that the member allows (`groupVersionMax`). Undefined until it replies. */
  readonly applicationVersion: number | undefined;
  /** The member's offer for `settings.memoryBytesMax`. Undefined until it replies. */
  readonly memoryBytesMax: number | undefined;
  /** The release that the member was last started with, if its machine has releases. */
  readonly release: string | undefined;
  /** The member's election settings, up to 500 ms old. Undefined until it replies. */
  readonly election: ElectionStatus | undefined;
  /** Present only in the status of the leader. */
  readonly progress?: MemberProgress;
}

/**
 * How well a member keeps up, as the leader sees it. In the leader's own entry, only
 * `executedThrough` and `votePayload` are meaningful, and the counts are 0.
 */
export interface MemberProgress {
  /**
   * The number of lost connections and failed connection attempts since the member was last
   * connected. Not every transport counts them.
   */
  readonly connectionFailures: number;
  /** The time since the last of those failures. */
  readonly lastFailureAgeMs: number | undefined;
  /** The bytes that wait in the leader's send queues for the member. */
  readonly queuedBytes: number;
  /** The number of slots that the leader has sent to this voter and that still await its vote. */
  readonly slotsOutstanding: number;
  /** The highest slot sent to the member, and how long ago the leader last sent it a proposal. */
  readonly lastSend: { readonly slot: Slot; readonly ageMs: number } | undefined;
  /** The highest slot that the member acknowledged to the leader, and how long ago it did so. */
  readonly lastVote: { readonly slot: Slot; readonly ageMs: number } | undefined;
  /** The last slot that the member reported as executed. Undefined until it has replied. */
  readonly executedThrough: Slot | undefined;
  /** The member's latest `setVotePayload` value, in decimal. Undefined until it has replied. */
  readonly votePayload: string | undefined;
}

/** A peer's last reply to the status requests that are sent every 500 ms. */
export interface PeerReport {
  readonly id: ReplicaId;
  /** The time since the reply arrived. An idle group may suspend requests; see `quiesceAfterMs`. */
  readonly ageMs: number;
  /** How long the peer has left a newer request unanswered, or 0 if no request is pending. */
  readonly unansweredMs: number;
  readonly executedThrough: Slot;
}

/** The status of a replica at one instant, as a JSON-serializable object. */
export interface ReplicaStatus {
  readonly group: string;
  readonly self: ReplicaId;
  /**
   * The random ID of this replica's log. The replica votes only if the membership lists this ID.
   */
  readonly store: StoreId;
  /**
   * - `waiting`: has no configuration yet (call `createGroup`), or is checking with a majority of
   *   the members that its log has not been replaced by an older copy.
   * - `non-voter`: replicates without voting, because no voter has this replica's `store`. As an
   *   exception, a voter reports `non-voter` while it fetches a snapshot to replace its lost state.
   *   Such a voter still votes, but cannot lead.
   * - `stopped`: see `reason`.
   */
  readonly state: 'waiting' | 'non-voter' | 'follower' | 'candidate' | 'leader' | 'stopped';
  readonly reason: { readonly code: string; readonly message: string } | undefined;
  /** The active alarms. Normally empty. */
  readonly alarms: readonly Alarm[];
  /**
   * The group's health, from the evidence of the last few seconds. A quiescent group gathers no
   * evidence, so it soon counts as `unavailable` here; use `checkHealth` for it.
   */
  readonly health: GroupHealth;
  readonly timeouts: TimeoutStatus;
  /** The group's protocol version, application version and payload limit at `executedThrough`. */
  readonly settings: GroupSettings;
  /** Undefined unless the machine has releases, as one from `defineMachine` does. */
  readonly release: ReleaseStatus | undefined;
  /** Whether heartbeats are suspended because the group is idle; see `quiesceAfterMs`. */
  readonly isQuiescent: boolean;
  readonly leader: ReplicaId | undefined;
  /** The leader's application-defined text, if any. Undefined until this replica is a member. */
  readonly leaderCookie: string | undefined;
  /**
   * Set while there is no leader because `ElectionControls` keep some members from leading or from
   * voting. The text lists those members.
   */
  readonly noLeaderReason: string | undefined;
  /** This replica's election settings, including the values that its election hooks returned. */
  readonly election: ElectionStatus;
  readonly ballot: Ballot;
  /** Distinguishes the group from others of the same name. Undefined until it is known. */
  readonly groupId: GroupId | undefined;
  /** The `groupId` of the group from whose backup this group started, if any. */
  readonly restoredFrom: GroupId | undefined;
  /** The group's own slots follow this one, which is 0 unless it started from a given state. */
  readonly initialSlot: Slot;
  /** The sequence number of the current configuration. It grows with each membership change. */
  readonly configuration: number;
  readonly members: readonly MemberStatus[];
  /**
   * The replicas from `peers` or `createGroup`, which are contacted until a configuration is known.
   */
  readonly peers: readonly PeerStatus[];
  /** The oldest slot that is still in the log. */
  readonly firstSlot: Slot;
  /** On a leader, the last slot proposed. On other replicas, equal to `dispatchedThrough`. */
  readonly proposedThrough: Slot;
  /** The last slot that was decided and handed to the state machine. Execution may lag behind. */
  readonly dispatchedThrough: Slot;
  readonly executedThrough: Slot;
  /** The slots that this replica does not execute, in ascending order; see the `skip` option. */
  readonly skippedSlots: readonly Slot[];
  /** Replicated time (Unix ms, from the leaders' clocks) as of `executedThrough`; initially 0. */
  readonly timeMs: number;
  /** The number and total size of commands proposed on this replica that await a result. */
  readonly pendingCommands: number;
  readonly pendingBytes: number;
  readonly effects: readonly EffectBacklog[]; // One for each of the machine's side effects.
  readonly timers: readonly TimerBacklog[]; // One for each command that can be scheduled.
  readonly log: {
    readonly mode: string; // How the log writes, such as `file, O_DSYNC, writer thread`.
    readonly bytesUsed: number;
    readonly bytesFree: number;
  };
  /** Event counts since the replica started, by name. */
  readonly counters: Readonly<Record<string, number>>;
}
