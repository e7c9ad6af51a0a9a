/**
 * The types and interfaces needed to implement a store, a transport or a protocol extension.
 *
 * @module @rsl/core/protocol
 */
export { type Envelope, type Frame, FrameWriter, readFrame } from './codec/frame.ts';
export type { GroupSettings } from './codec/group-settings.ts';
export { decodeMembership, encodeMembership } from './codec/membership-codec.ts';
export { membershipFromJson, membershipToJson } from './codec/membership-json.ts';
export type { Capabilities } from './codec/status-codec.ts';
export { coreModuleUrl } from './errors/duplicate-core.ts';
export {
  abortedError,
  commandExceptionError,
  commandUnreadableError,
  frameError,
  listenError,
  snapshotGoneError,
} from './errors/errors.ts';
export {
  type Ballot,
  zeroBallot,
  compareBallots,
  sameBallot,
  higherBallot,
  formatBallot,
} from './paxos/ballot.ts';
export type { Send, Effect } from './paxos/effect.ts';
export type { ReadId, Input } from './paxos/input.ts';
export type { LinkDirection, LinkView } from './paxos/links/link-view.ts';
export type {
  LogRecord,
  LogMigration,
  RecordedDivergence,
  StoreVersion,
  LogRecordKind,
} from './paxos/log-record.ts';
export {
  type ReplicaId,
  type StoreId,
  type GroupId,
  type Addresses,
  type PeerAddress,
  type Member,
  type Membership,
  type InitialState,
  noGroup,
  emptyMembership,
  votersOf,
  isVoter,
  peerIdsOf,
  memberOf,
} from './paxos/membership.ts';
export type {
  Phase1a,
  Phase1b,
  Phase2b,
  LeaseGrant,
  DurableMessage,
  Phase2a,
  Heartbeat,
  Message,
  MessageKind,
} from './paxos/messages.ts';
export {
  type PeerClass,
  type PeerClasses,
  type MessageAccess,
  trustedSourceClasses,
  logReaderClasses,
  type ExtraPeer,
} from './paxos/peer-class.ts';
export type {
  Protocol,
  Role,
  ReplicaView,
  RestoredState,
  Identity,
  ProtocolFactory,
} from './paxos/protocol.ts';
export type { Slot } from './paxos/slot.ts';
export { type Value, type ValueKind, noOp, valueKindOf, sameValue } from './paxos/value.ts';
export type { Vote } from './paxos/vote.ts';
export type {
  ClientIdentity,
  ClientConnectionEvents,
  ClientConnection,
  ClientListener,
  ClientConnector,
  ClientTransportLimits,
} from './ports/client-transport.ts';
export type { Clock } from './ports/clock.ts';
export type { DecidedLog } from './ports/decided-log.ts';
export type { ProcessContext, OpenContext, Factory } from './ports/factory.ts';
export { LayerOutbox } from './api/layer-outbox.ts';
export type {
  Layer,
  EngineLayer,
  LayerContext,
  LogUsage,
  LayerMessage,
  LayerRequest,
  LayerResponse,
  LayerCodec,
  LayerAlarm,
  ApplicationLayerContext,
  ApplicationLayer,
  ReplicatedState,
} from './ports/layer.ts';
export type { VoteBounds, LogInfo, StoredValue, LogStore } from './ports/log-store.ts';
export type { Logger } from './ports/logger.ts';
export { silentLogger } from './system/silent-logger.ts';
export type { Random } from './ports/random.ts';
export type {
  SnapshotDescriptor,
  SnapshotMeta,
  SnapshotKey,
  SnapshotStore,
  SnapshotFootprint,
  SnapshotWriter,
  SnapshotReader,
} from './ports/snapshot-store.ts';
export type {
  SlotContext,
  StoredPosition,
  Batch,
  BatchResults,
  StateMachine,
  CommandCodec,
} from './ports/state-machine.ts';
export {
  guestFrameBytesMax,
  guestQueueBytesMax,
  type Lane,
  type LocalIdentity,
  type PeerIdentity,
  type ConnectedPeer,
  type TransportEvents,
  type Transport,
  type Endpoint,
} from './ports/transport.ts';
export { hasRole, roles } from './api/roles.ts';
