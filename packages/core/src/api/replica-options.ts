/** The options of `startReplica`. */
import type { ElectionOptions } from './election-api.ts';
import type { PrimaryLimits, PrimaryTimings, SlowThresholds } from '../limits.ts';
import type { ReplicaId } from '../paxos/membership.ts';
import type { Slot } from '../paxos/slot.ts';
import type { Clock } from '../ports/clock.ts';
import type { Heap } from '../ports/heap.ts';
import type { Logger } from '../ports/logger.ts';
import type { ConfigChangePart, SnapshotsPart } from '../ports/optional-parts.ts';
import type { LogStore } from '../ports/log-store.ts';
import type { Factory } from '../ports/factory.ts';
import type { Random } from '../ports/random.ts';
import type { RecentOutcomes } from '../ports/recent-outcomes.ts';
import type { CommandCodec, StateMachine } from '../ports/state-machine.ts';
import type { PeerAddress, Transport } from '../ports/transport.ts';

/** Options for `startReplica`. Only the first five are required. */
export interface ReplicaOptions<C, R> extends ElectionOptions {
  /** The name of the group, 1 to 128 bytes of UTF-8. Must be the same on every member. */
  readonly group: string;
  /** The ID of this replica, 1 to 65,535. Must be unique within the group. */
  readonly self: ReplicaId;
  /** `defineMachine({…}).create()`, or a raw `StateMachine`, for which C and R are Uint8Array. */
  readonly stateMachine: StateMachine & { readonly codec?: CommandCodec<C, R> };
  /** Factories for the log and the transport, such as `fileLog(directory)` and `tcp(address)`. */
  readonly log: Factory<LogStore>;
  readonly transport: Factory<Transport>;
  /** Must be absent. To share a transport between groups, use `SharedTransportReplicaOptions`. */
  readonly sharedTransport?: undefined;
  /**
   * The replicas to ask for the group's configuration (membership) if this replica has none, or
   * cannot reach the members that it knows. Their answers are trusted. A new replica with no
   * `peers` trusts the first group that contacts it. This list never changes the membership.
   *
   * If a member is unreachable at the address stored in the configuration, the replica also tries
   * the address listed here, so a group can restart after its addresses have changed. To store the
   * new addresses, use `change({ move })` from @rsl/config-change.
   */
  readonly peers?: readonly PeerAddress[];
  /**
   * The addresses at which the operator expects the members, including this replica. If the
   * configuration in the log has none of them, the group has moved, or the disk is a clone whose
   * original group runs elsewhere. The replica then dials `peers`, but no address of that
   * configuration. Without this option, it dials both.
   */
  readonly expectedAddresses?: readonly string[];
  readonly limits?: Partial<PrimaryLimits>;
  readonly timings?: Partial<PrimaryTimings>;
  /** Operations that exceed these thresholds log a warning, at most once per second per kind. */
  readonly slow?: Partial<SlowThresholds>;
  /**
   * Up to 1,024 slots to skip, as with `Replica.skipSlot`, for a replica that fails before it can
   * be asked. Every member needs the request. The replica stays out of its group, with the alarm
   * `skip-unconfirmed`, until they agree or one of them refuses. If its own data shows that it has
   * executed a slot, startup fails with RSL_INVALID_OPTION. An agreed skip outlasts this option.
   */
  readonly skip?: readonly Slot[];
  /**
   * Members whose proof `skip` goes without. What they alone acknowledged is lost. A quorum must
   * still be started with the skip, whether or not its members are listed here.
   */
  readonly skipWithout?: readonly ReplicaId[];
  /**
   * The slot of an RSL_REPLAY_MISMATCH, or of a refused `skip`, to accept as a last resort: history
   * then changes from that slot on. A mismatch in another slot is still refused. See
   * docs/guide/upgrades.md.
   */
  readonly acceptMismatchAt?: Slot;
  /**
   * Extends the replay check to the last slots before a crash, while this replica is the only voter
   * and its state is in memory. `startNode` passes a file in its data directory.
   */
  readonly recentOutcomes?: RecentOutcomes | undefined;
  /** From @rsl/snapshot. All members or none need it; to add it, see docs/guide/upgrades.md. */
  readonly snapshots?: SnapshotsPart | undefined;
  /** From @rsl/config-change. Like `snapshots`, it is needed on all members or on none. */
  readonly configChange?: ConfigChangePart | undefined;
  /**
   * Keeps the group at or below this application version, so that an upgrade can be rolled back.
   * Defaults to `stateMachine.version`, which the group adopts as soon as all voters support it.
   */
  readonly groupVersionMax?: number;
  /**
   * Text that the other members see while this replica leads, such as the address of its service:
   * at most 1,024 bytes of UTF-8. See `setLeaderCookie`.
   */
  readonly leaderCookie?: string;
  /** Lets the leader serve linearizable reads without a quorum round trip. Off by default. */
  readonly lease?: LeaseOptions;
  /**
   * Where the protocol, log and transport run. Defaults to `inline`, the calling thread. With
   * `thread` they run on a worker thread, so a blocked state machine or caller delays neither votes
   * nor heartbeats. The worker must then be able to recreate the log and transport factories from
   * their `remote` field, which `fileLog` and `tcp` set.
   *
   * With `thread`, `status()` can be 20 ms old, and the protocol's metrics 200 ms. A command counts
   * as sent once the worker has it, so a timeout is more often RSL_OUTCOME_UNKNOWN.
   */
  readonly isolation?: 'inline' | 'thread';
  /** Pass `processHeap()` to refuse commands with RSL_HEAP_FULL before a voter's heap runs out. */
  readonly heap?: Heap | undefined;
  /** Defaults to `stderrLogger`, which prints warnings and errors. */
  readonly logger?: Logger;
  /** For tests: simulated time and randomness. Not allowed with `isolation: 'thread'`. */
  readonly clock?: Clock;
  readonly random?: Random;
}

/**
 * Options for leader leases. Leases are safe only if no clock drifts by more than `drift`, and if a
 * host's wall clock keeps advancing while the host is paused. Read docs/decisions/leases.md
 * before use.
 */
export interface LeaseOptions {
  /**
   * How long a member refuses to help elect another leader after granting a lease. Must be at most
   * 4,000 ms, less than `electionTimeoutMsMin`, and long enough to span a heartbeat interval. Each
   * member grants only leases that are shorter than its own `electionTimeoutMsMin`.
   */
  readonly durationMs: number;
  /** The maximum rate error of any member's monotonic clock, as a fraction: 0.00001 to 0.25. */
  readonly drift: number;
}
