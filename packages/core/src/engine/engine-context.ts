/**
 * The services that `LocalEngine` offers its components. A *turn* is one pass of the engine's loop.
 *
 * A *store version* records how many times the replica has started and how far its log is written.
 * Peers remember this version. In the *rollback check* at each start, they use it to confirm that
 * the replica's log was not replaced by an older copy, such as a backup.
 */
import type { PeerStatus } from '../api/api.ts';
import type { EngineMessage, RefusalReason } from '../codec/engine-codec.ts';
import type { Instrumentation } from '../metrics/instrumentation.ts';
import type { Input } from '../paxos/input.ts';
import type { LogRecord, StoreVersion } from '../paxos/log-record.ts';
import type { Membership, ReplicaId } from '../paxos/membership.ts';
import type { Message } from '../paxos/messages.ts';
import type { Identity, Protocol } from '../paxos/protocol.ts';
import type { Clock } from '../ports/clock.ts';
import type { Logger } from '../ports/logger.ts';
import type { LogStore } from '../ports/log-store.ts';
import type { PeerAddress, PeerIdentity } from '../ports/transport.ts';

export interface EngineContext extends Instrumentation {
  readonly groupName: string;
  readonly self: Identity;
  readonly clock: Clock;
  readonly logger: Logger;
  readonly log: LogStore;
  /** The store version found in the log at startup, before this start was recorded. */
  readonly versionAtStartup: StoreVersion;
  /** The current store version, counting only durable writes. */
  currentVersion(): StoreVersion;
  /** Returns the protocol, or undefined before the replica joins and after a detected rollback. */
  protocol(): Protocol | undefined;
  /** The connected peers that may read the log. */
  connectedAuthorizedPeers(): Iterable<PeerIdentity>;
  /** Every connected peer, including those that may not read the log. */
  allConnectedPeers(): Iterable<PeerIdentity>;
  /** True if both the peer's replica ID and the ID of its log match those of a member. */
  isMember(id: ReplicaId): boolean;
  /** Why the peer denies this replica access, if it has sent a refusal recently. */
  refusalReceivedFrom(id: ReplicaId): RefusalReason | undefined;
  /**
   * True if an untrusted peer has recently sent a message from a configuration that this replica
   * does not know. This suggests that a group already exists, with this replica as a member.
   */
  mayGroupAlreadyExist(): boolean;
  peerStatus(peer: PeerAddress): PeerStatus;
  /** Replaces the peers that are trusted to report the group's configuration. */
  setSeeds(peers: readonly PeerAddress[]): void;
  readonly send: (to: ReplicaId, message: EngineMessage) => void;
  /**
   * Sends a Paxos message, possibly to this replica. Call this only after the writes that the
   * message depends on are durable.
   */
  deliver(to: ReplicaId, message: Message): void;
  /**
   * Appends a record at once, without batching it with the turn's other records. Calls `then` once
   * the record is durable, and stops the replica if `then` throws.
   */
  persist(record: LogRecord, then: () => void): void;
  /** Queues an input for the protocol, without scheduling a turn. */
  pushInput(input: Input): void;
  /** Schedules a turn in which the periodic timer work runs. */
  scheduleTick(): void;
  /** Schedules a turn, and restarts the ticks if they were stopped because the group was idle. */
  wake(): void;
  /** False when disk space is low, so optional writes should be skipped. */
  hasFreeSpace(): boolean;
  /** True if no API call, input, write or forwarded command is pending. */
  isIdle(): boolean;
  /** True once the rollback check has passed and this start is recorded in the log. */
  hasPassedRollbackCheck(): boolean;
  /** Called when the rollback check passes. Records this start, then joins the group. */
  onRollbackCheckPassed(): void;
  /** Sends and persists store versions immediately, instead of at a later tick. */
  flushStoreVersions(): void;
  /** Called once the replica's configuration is known and durable. */
  onBootstrapped(membership: Membership): void;
  /** Called if the log has lost writes. `position` is the log position that a peer remembers. */
  onRollbackDetected(position?: number): void;
  /** Called when the group becomes idle. Stops the ticks. */
  onQuiesce(): void;
  /** Called when the group is no longer idle. Resumes the ticks at once, and tells the protocol. */
  onQuiescenceEnded(): void;
}
