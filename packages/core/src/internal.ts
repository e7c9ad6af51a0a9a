/**
 * Helpers that the other `@rsl` packages share. Applications and third-party adapters must not
 * import them. Removing or changing a helper is nevertheless a breaking change, because the `@rsl`
 * packages are released independently.
 */
export { createEmptyImage, type ImageChanges, toInitialStateImage } from './application/image.ts';
export { OfflineState, openEmpty } from './application/offline-state.ts';
export {
  fingerprintOf,
  membershipCookieBytesMax,
  decodeStopValue,
  createStopValue,
  type Stop,
} from './codec/membership-codec.ts';
export { membershipToJsonObject, parseMembership } from './codec/membership-json.ts';
export { advanceToSnapshot } from './engine/recovery.ts';
export { checkNoDuplicateCore } from './errors/duplicate-core.ts';
export { applyMigration, checkLogIsUsable } from './migration/migrated-log.ts';
export { createOpenContext } from './migration/migration-options.ts';
export { checkLease } from './options/options.ts';
export { zeroDelayLinks } from './paxos/links/link-view.ts';
export { SendWindow } from './paxos/links/send-window.ts';
export { TransferTimer } from './paxos/links/transfer-timer.ts';
export { sameInitialState } from './paxos/membership.ts';
export { MultiPaxos } from './paxos/multi-paxos.ts';
export { emptyRestoredState } from './paxos/protocol.ts';
export { Quorum } from './paxos/quorum.ts';
export type { PaxosSettings } from './paxos/settings.ts';
export { batchKindByte } from './paxos/value.ts';
export { callListener, guardLogger } from './ports/guarded-logger.ts';
export { startHelperProcess } from './ports/helper-process.ts';
export { LogSink, type LogSinkOptions } from './ports/log-sink.ts';
export { resolveLogger } from './ports/stderr-logger.ts';
export { checkOptionNames, type OptionNames, suggestName } from './options/suggest.ts';
export { workerEntryOf, resolveWorkerModule } from './ports/worker-entry.ts';
export { crc32 } from './codec/crc32.ts';

export { nameOfCall, readChannel, trace, commandChannel } from './api/diagnostics.ts';
export { ImageStream } from './application/image-stream.ts';
export { LocalReplicatedState } from './application/replicated-state.ts';
export { type SnapshotSource, restoreStateMachine } from './application/restore.ts';
export { StateMachineRunner } from './application/state-machine-runner.ts';
export { TimerMonitor } from './application/timer-monitor.ts';
export { rawCodec } from './assembly/raw-codec.ts';
export { startReplicaWithInProcessWorker } from './assembly/start-replica.ts';
export { batchHeaderBytes, sealBatch } from './codec/batch.ts';
export { plainViewOf, copyBytes, copyTo, put32, u32At, ByteReader } from './codec/bytes.ts';
export { sealValue } from './codec/checksum.ts';
export {
  type EngineMessage,
  engineMessageKinds,
  readEngineMessage,
  writeEngineMessage,
  type EngineMessageKind,
} from './codec/engine-codec.ts';
export { channels, type WireCode } from './codec/frame.ts';
export { applicationVersionMax } from './codec/group-settings.ts';
export { readMessage, messageKinds, writeMessage } from './codec/message-codec.ts';
export {
  checkSegment,
  commandOffsetsOf,
  type SegmentSession,
  checkSegments,
  encodeSegment,
  iterateCommands,
  type Placement,
  type SegmentFields,
  SegmentWriter,
  placementOf,
} from './codec/segment.ts';
export { allocateFromSlab } from './codec/slab.ts';
export { asRslError } from './errors/as-rsl-error.ts';
export {
  clientConnectionLimitsOf,
  alwaysFitsBytes,
  frameOverheadBytes,
  payloadBytesMaxOf,
  defaultPrimaryLimits,
  deriveLimits,
  highestLimits,
} from './limits.ts';
export {
  checkInteger,
  callOptionNames,
  checkGroup,
  mergeWithDefaults,
  optionValueMax,
  checkCallOptions,
  noOptions,
  proposeOptionNames,
  derivedLimitsKey,
} from './options/options.ts';
export { leaseMsMax, leaseMsMin } from './paxos/reads/lease.ts';
export { isRole, roles, checkRole, hasRole } from './ports/roles.ts';
export { systemClock } from './ports/system-clock.ts';
export { systemRandom } from './ports/system-random.ts';
export { GuardedResultListener } from './proposals/guarded-results.ts';
export { ProposalApi, type ProposalSink } from './proposals/proposal-api.ts';
export { ProposalQueue } from './proposals/proposal-queue.ts';
export { type SessionRef } from './proposals/proposal-ring.ts';
export { encodeSessionKey, decodeSessionKey, encodeControl } from './sessions/control.ts';
export { type SessionKey, sessionIdOf, parseSessionId } from './sessions/session-key.ts';
export type { BundleTarget } from './api/bundle-target.ts';
export { checkUnchangedSinceSaveBegan, currentChangeStamp } from './application/late-freeze.ts';
