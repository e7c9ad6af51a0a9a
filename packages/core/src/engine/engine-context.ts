/** The services that `LocalEngine` offers its components. Each component picks those it needs. */
import type { EngineMessage } from '../codec/engine-codec.ts';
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
  /** The store's version as recovered from the log, before this start was recorded. */
  readonly versionAtStart: StoreVersion;
  /** The count and nonce of this start, with the log's current durable position. */
  currentVersion(): StoreVersion;
  /** Undefined until the replica has been admitted to its group, and after a rollback. */
  protocol(): Protocol | undefined;
  connectedPeers(): Iterable<PeerIdentity>;
  /** Replaces the set of peers that the transport stays connected to. */
  connect(peers: readonly PeerAddress[]): void;
  readonly send: (to: ReplicaId, message: EngineMessage) => void;
  /** Sends a Paxos message, possibly to this replica. Any write it depends on must be durable. */
  deliver(to: ReplicaId, message: Message): void;
  /** Appends a record at once, bypassing group commit. `then` runs when it is durable. */
  persist(record: LogRecord, then: () => void): void;
  /** Queues an input for the protocol, without scheduling a turn. */
  pushInput(input: Input): void;
  /** Schedules a turn that includes a tick. */
  scheduleTick(): void;
  /** Leaves quiescence if necessary and schedules a turn. */
  wake(): void;
  /** False when disk space is low, so optional writes should be skipped. */
  hasFreeSpace(): boolean;
  /** True if no caller, input, write or forwarded command is pending. */
  isIdle(): boolean;
  /** True once the rollback check has passed and this start is recorded in the log. */
  isAdmitted(): boolean;
  /** The rollback check has passed: records this start, then joins the group. */
  admit(): void;
  /** Sends and persists the store versions that would otherwise wait for a tick. */
  flushStoreVersions(): void;
  /** The replica's configuration is known and durable. */
  onBootstrapped(membership: Membership): void;
  /** The store has lost writes. `position` is how far a peer saw it get, if known. */
  onRollbackDetected(position?: number): void;
  /** Stops the ticks. */
  onQuiesce(): void;
  /** Resumes the ticks. The protocol receives `woken` and then an immediate tick. */
  onWake(): void;
}
