/**
 * The JSON documents that describe a whole group, as one member sees it. The dashboard's browser
 * code shares these types, so this file imports nothing. A field named `atMs` or ending in `AtMs`
 * is a Unix time in milliseconds. A field is absent if its value is unknown.
 */

/** The state of a replica; see `ReplicaStatus.state`. */
export type ReplicaState =
  'waiting' | 'non-voter' | 'follower' | 'candidate' | 'leader' | 'stopped';

/** What `rsl status --json` prints, and the body of `GET /status`. */
export interface GroupOverview {
  readonly group: string;
  /** Distinguishes the group from others of the same name. */
  readonly groupId?: string | undefined;
  /** The member that produced this document. `state` is its state, and `atMs` is its clock. */
  readonly self: number;
  readonly state: ReplicaState;
  readonly atMs: number;
  /** The verdict; see `GroupHealth`. */
  readonly health: {
    readonly kind: 'healthy' | 'degraded' | 'unavailable';
    readonly failuresTolerated: number;
    readonly message: string;
  };
  /** The timeouts in effect on `self`; see `ReplicaStatus.timeouts`. */
  readonly timeouts: Readonly<Record<'electionMs' | 'roundTripMs' | 'voteMs' | 'writeMs', number>>;
  readonly leader?: number | undefined;
  /** The number of the configuration, which grows with each membership change. */
  readonly configuration: number;
  /** Absent for a byte-level machine. */
  readonly release?: ReleaseOverview | undefined;
  /** The members, by ascending ID. Without a group, the replicas that `self` is waiting for. */
  readonly members: readonly MemberOverview[];
  /** The machine's side effects, as far as `self` has executed the log. */
  readonly effects: readonly EffectOverview[];
  /** The machine's timers, likewise. */
  readonly timers: readonly TimerOverview[];
}

/** The releases (the hashes of the machine's code), as far as `self` has executed the log. */
export interface ReleaseOverview {
  /** The release that executes the slots. Absent until the group's first slot. */
  readonly active?: string | undefined;
  /** The release whose switch was undone. The alarm `release-failed` says why. */
  readonly failed?: string | undefined;
  /** The release that is being deployed, and the voters that have yet to start with it. */
  readonly next?: string | undefined;
  readonly waitsFor: readonly number[];
}

/** The pending side effects of one kind. */
export interface EffectOverview {
  readonly name: string;
  readonly pending: number;
  /** The pending effects with a failed attempt. */
  readonly failing: number;
  /** The effects that wait for an operator to retry or drop them. Not counted in `pending`. */
  readonly setAside: number;
  /** The number of pending effects at which a command that records another one fails. */
  readonly backlogMax: number;
  /** When the oldest pending effect was recorded. */
  readonly oldestAtMs?: number | undefined;
}

/** The timers of one command, or the failed calls of the `sessionEnded` hook. */
export interface TimerOverview {
  readonly name: string;
  readonly pending: number;
  /** The timers that wait for an operator to retry or drop them. Not counted in `pending`. */
  readonly setAside: number;
  /** When the first pending timer is or was due. */
  readonly dueAtMs?: number | undefined;
}

/** One replica of the group. */
export interface MemberOverview {
  readonly id: number;
  /** The role is `non-member` if the replica has not been added yet, or has just been removed. */
  readonly role: 'voter' | 'observer' | 'non-member';
  /** The address at which peers reach the member. */
  readonly address?: string | undefined;
  /** The member's part in the verdict; see `MemberHealth`. A non-member is not voting. */
  readonly isVoting: boolean;
  readonly problem?: string | undefined;
  /** Whether the member is connected to `GroupOverview.self`. */
  readonly isReachable: boolean;
  /** Why the member is unreachable. */
  readonly lastError?: string | undefined;
  readonly applicationVersion?: number | undefined;
  /** The release that the member was last started with. */
  readonly release?: string | undefined;
  readonly executedThrough?: number | undefined;
  /** The number of decided slots that the member has not executed. */
  readonly lagSlots?: number | undefined;
  /**
   * The progress of catch-up, which began at `fromSlot`. Present while the member is reachable but
   * far behind.
   */
  readonly catchUp?: { readonly fromSlot: number; readonly targetSlot: number } | undefined;
  /** The member's latest report. Absent if it has never answered a request from `self` for one. */
  readonly report?: MemberReport | undefined;
  /** The time since `report` arrived. `isStale` is true if the report is too old to rely on. */
  readonly reportAgeMs?: number | undefined;
  readonly isStale: boolean;
}

/** What a member reports about itself when it is asked. */
export interface MemberReport {
  readonly state: ReplicaState;
  /** The version of the program that the member runs. */
  readonly version?: string | undefined;
  /**
   * Absent unless the member is reachable and has answered the latest request for a report, because
   * it may have restarted with other versions since an earlier one.
   */
  readonly versions?: MemberVersions | undefined;
  readonly startedAtMs: number;
  readonly slots: SlotWindow;
  /** The space that the member's log uses, and the space that is left for the log. */
  readonly disk: { readonly usedBytes: number; readonly freeBytes: number };
  /** The earliest expiry of the member's certificate and trusted CAs. Absent without TLS. */
  readonly certificateExpiresAtMs?: number | undefined;
  readonly newestSnapshot?: { readonly slot: number; readonly bytes: number } | undefined;
  readonly snapshotOperations: readonly SnapshotActivity[];
  /** Up to 6 of the active alarms, with their messages cut to 1,000 characters. */
  readonly alarms: readonly { readonly kind: string; readonly message: string }[];
  /** Absent unless the member has made another report in the last ten seconds. */
  readonly measurements?: Measurements | undefined;
}

/** The software that a member's process has loaded. */
export interface MemberVersions {
  /** The JavaScript runtime, such as `Node 22.11.0`, `Bun 1.2.0` or `Deno 2.1.4`. */
  readonly runtime: string;
  /**
   * The versions of `@rsl/node` and of the RSL packages that it requires, such as
   * `{ '@rsl/core': '1.2.0', '@rsl/log-file': '1.0.3', … }`. Empty if RSL is part of a bundle.
   *
   * Each package has its own version. The one that is shown as "the version of RSL" is that of
   * `@rsl/core`, which holds the protocol between members. An upgrade may leave `@rsl/core` as it
   * is, so any other package is shown too while the members differ in its version.
   */
  readonly packages: Readonly<Record<string, string>>;
}

/** The positions in one member's log. `executedThrough <= decidedThrough <= proposedThrough`. */
export interface SlotWindow {
  /** The oldest slot that is still in the log. */
  readonly first: number;
  readonly executedThrough: number;
  readonly decidedThrough: number;
  /** Exceeds `decidedThrough` only on the leader, by at most `inFlightMax`. */
  readonly proposedThrough: number;
  readonly inFlightMax: number;
}

/** A snapshot that is being saved, copied from a peer, or loaded. A save has no `bytesTotal`. */
export interface SnapshotActivity {
  readonly kind: 'saving' | 'copying' | 'loading';
  readonly slot: number;
  readonly bytes: number;
  readonly bytesTotal?: number | undefined;
}

/** Percentiles of durations, in milliseconds. */
export interface Percentiles {
  readonly p50: number;
  readonly p90: number;
  readonly p99: number;
}

/** One member's measurements since its previous report. A field without samples is absent. */
export interface Measurements {
  /** The execution rate. Every member executes every command, so do not sum it across members. */
  readonly commandsPerSecond: number;
  /** The mean number of commands in a slot. */
  readonly batchCommands?: number | undefined;
  /** On the leader: the time from proposing a slot until it is decided. */
  readonly decideMs?: Percentiles | undefined;
  /** The time from a log append until it is durable. */
  readonly fsyncMs?: Percentiles | undefined;
}
