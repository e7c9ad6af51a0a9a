/**
 * Helpers that the other `@rsl` packages share. Applications and third-party adapters must not
 * import them. Removing or changing a helper is nevertheless a breaking change, because the `@rsl`
 * packages are released independently.
 */
export type { MulticallTarget } from './api/multicall-target.ts';
export { nameOfCall, readChannel, trace } from './api/diagnostics.ts';
export { ReplicaEventQueue } from './api/events.ts';
export { ImageStream } from './application/image-stream.ts';
export { createEmptyImage, toInitialStateImage } from './application/image.ts';
export { checkUnchangedSinceSaveBegan, currentChangeStamp } from './application/late-freeze.ts';
export { OfflineState, openEmpty } from './application/offline-state.ts';
export { TimerMonitor } from './application/timer-monitor.ts';
export { rawCodec } from './assembly/raw-codec.ts';
export type { ReplicaParts } from './assembly/running-replica.ts';
export { startReplicaWith } from './assembly/start-replica.ts';
export { decodeMessage, encodeMessage, wireCodes } from './codec/any-message.ts';
export { BatchReader } from './codec/batch.ts';
export { channels } from './codec/frame.ts';
export { applicationVersionMax } from './codec/group-settings.ts';
export {
  createStopValue,
  decodeStopValue,
  fingerprintOf,
  membershipCookieBytesMax,
} from './codec/membership-codec.ts';
export { membershipToJsonObject, parseMembership } from './codec/membership-json.ts';
export {
  checkSubBatch,
  checkSubBatches,
  commandOffsetsOf,
  encodeSubBatch,
  iterateCommands,
  type Placement,
  type SubBatchFields,
  type SubBatchSession,
  SubBatchWriter,
} from './codec/sub-batch.ts';
export { asRslError } from './errors/as-rsl-error.ts';
export { checkNoDuplicateCore } from './errors/duplicate-core.ts';
export {
  alwaysFitsBytes,
  clientConnectionLimitsOf,
  defaultPrimaryLimits,
  frameOverheadBytes,
  highestLimits,
} from './limits.ts';
export { applyMigration, checkLogIsUsable } from './migration/migrated-log.ts';
export { createOpenContext } from './migration/migration-options.ts';
export { checkInteger } from './options/check-integer.ts';
export {
  callOptionNames,
  checkCallOptions,
  checkGroup,
  checkLease,
  derivedLimitsKey,
  leaseRangeOf,
  mergeWithDefaults,
  noOptions,
  optionValueMax,
  type ResolvedOptions,
} from './options/options.ts';
export {
  checkOptionNames,
  type OptionNames,
  suggestName,
  withInternalOptions,
} from './options/suggest.ts';
export { SendWindow } from './paxos/links/send-window.ts';
export { TransferTimer } from './paxos/links/transfer-timer.ts';
export { sameInitialState } from './paxos/membership.ts';
export { Quorum } from './paxos/quorum.ts';
export { callListener, guardLogger } from './ports/guarded-logger.ts';
export { startHelperProcess } from './ports/helper-process.ts';
export { LogSink } from './ports/log-sink.ts';
export { checkRole, hasRole, isRole, roles } from './ports/roles.ts';
export { resolveLogger } from './ports/stderr-logger.ts';
export { systemClock } from './ports/system-clock.ts';
export { systemRandom } from './ports/system-random.ts';
export { resolveWorkerModule, workerEntryOf } from './ports/worker-entry.ts';
export { GuardedResultListener } from './proposals/guarded-results.ts';
export { ProposalApi, type ProposalSink } from './proposals/proposal-api.ts';
export { ProposalQueue } from './proposals/proposal-queue.ts';
export type { SessionRef } from './proposals/proposal-ring.ts';
export { decodeSessionKey, encodeSessionKey } from './sessions/control.ts';
export { parseSessionId, sessionIdOf, type SessionKey } from './sessions/session-key.ts';
export { EngineWorker } from './worker/engine-worker.ts';
export { startWorkerEngine } from './worker/start-worker-engine.ts';
export { transferListOf } from './worker/transfer-list.ts';
export { WorkerHandle } from './worker/worker-handle.ts';
