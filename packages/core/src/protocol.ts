/**
 * The types and interfaces needed to implement a store or a transport, and those that
 * @rsl/snapshot and @rsl/config-change implement.
 * Those that applications also use, such as `Slot` and `Factory`, are in `@rsl/core`.
 *
 * @module @rsl/core/protocol
 */
export { type Frame, FrameWriter, readFrame } from './codec/frame.ts';
export { decodeMembership, encodeMembership } from './codec/membership-codec.ts';
export { membershipFromJson, membershipToJson } from './codec/membership-json.ts';
export { imageLayout } from './application/image.ts';
export { LogClock, type LogTime } from './application/log-clock.ts';
export type { Capabilities } from './codec/status-codec.ts';
export { OutcomeCollector } from './codec/recorded-outcomes.ts';
export { coreModuleUrl } from './errors/duplicate-core.ts';
export { LogLimit, type LogLimitOptions } from './errors/log-limit.ts';
export {
  abortedError,
  commandTooLargeError,
  commandUnreadableError,
  frameError,
  listenError,
  messageOf,
  snapshotGoneError,
} from './errors/errors.ts';
export { newerFormatError } from './errors/newer-format.ts';
export { copiedLogError } from './errors/copied-log.ts';
export { olderFormatError } from './errors/older-format.ts';
export {
  zeroBallot,
  compareBallots,
  sameBallot,
  higherBallot,
  formatBallot,
} from './paxos/ballot.ts';
export type { Effect } from './paxos/effect.ts';
export type { ReadId, Input } from './paxos/input.ts';
export type { Delays, LinkView } from './paxos/links/link-view.ts';
export { electionTimeoutOf, type TimeoutSources, voteTimeoutOf } from './paxos/links/timeouts.ts';
export type {
  LogRecord,
  OutcomesRecord,
  RecordedDivergence,
  StoreVersion,
} from './paxos/log-record.ts';
export {
  type InitialState,
  noGroup,
  emptyMembership,
  votersOf,
  isVoter,
  peerIdsOf,
  memberOf,
  sameInitialState,
} from './paxos/membership.ts';
export type { Phase1b, Phase2b, Message, MessageKind } from './paxos/messages.ts';
export {
  type PeerClasses,
  type MessageAccess,
  trustedSourceClasses,
  logReaderClasses,
  type ExtraPeer,
} from './paxos/peer-class.ts';
export type { Protocol, ReplicaView, RestoredState, ProtocolFactory } from './paxos/protocol.ts';
export { type Value, noOp, valueKindOf, sameValue } from './paxos/value.ts';
export type { Vote } from './paxos/vote.ts';
export type {
  ClientIdentity,
  ClientConnectionEvents,
  ClientConnection,
  ClientListener,
  ClientConnector,
  ClientTransportLimits,
} from './ports/client-transport.ts';
export type { DecidedLog, SlotRecord } from './ports/decided-log.ts';
export type { ProcessContext, OpenContext } from './ports/factory.ts';
export { EffectBuffer } from './api/effect-buffer.ts';
export type {
  SnapshotsPart,
  ConfigChangePart,
  ProtocolWrapper,
  WrapperContext,
  DivergenceRequest,
  Repair,
  LogUsage,
  WrapperCodec,
  SnapshotAlarm,
  SnapshotsServiceContext,
  SnapshotsService,
  ConfigChangeServiceContext,
  ConfigChangeService,
  ReplicatedState,
  Unfitness,
} from './ports/optional-parts.ts';
export type { VoteBounds, LogInfo, StoredValue, LogStore } from './ports/log-store.ts';
export type {
  SnapshotDescriptor,
  SnapshotMeta,
  SnapshotKey,
  SnapshotStore,
  SnapshotFootprint,
  SnapshotWriter,
  SnapshotReader,
} from './ports/snapshot-store.ts';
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
export { StreamEndPacer } from './system/stream-end-pacer.ts';
export { hasRole, roles } from './api/roles.ts';
export { createOpenContext } from './options/open-context.ts';
export { checkInteger } from './options/check-integer.ts';
export { checkPath } from './options/check-path.ts';
export { decodeText } from './options/decode-text.ts';
export { argumentOf, errorForLog, withArgument } from './errors/error-for-log.ts';
export { jsRuntime } from './system/js-runtime.ts';
export { checkRealTimers, realTimers } from './system/real-timers.ts';
export { resolveLogger } from './system/stderr-logger.ts';
export { systemClock } from './system/system-clock.ts';
export { encodeCheckedJson, parseCheckedJson } from './system/checked-json.ts';
export { checkOptionNames, type OptionNames } from './options/suggest.ts';
export { resolveWorkerModule } from './system/worker-entry.ts';
