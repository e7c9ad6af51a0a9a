/** Helpers for the other `@rsl` packages. Applications and adapters must not import them. */
export type { Multicall, MulticallTarget } from './api/multicall-target.ts';
export type { ReplicaInternals, ReportChannel } from './api/replica-internals.ts';
export { checkRole } from './api/roles.ts';
export { publishSpan, spanChannel } from './api/spans.ts';
export { readConfirmed } from './calls/reads/confirmed-read.ts';
export { ImageStream } from './application/image-stream.ts';
export { createEmptyImage, ImageReader, toInitialStateImage } from './application/image.ts';
export { OfflineState } from './application/offline-state.ts';
export { encodeSessionId } from './calls/sessions/session-relay.ts';
export { incompleteResetHistory } from './application/stored-state.ts';
export { TimerMonitor } from './application/timer-monitor.ts';
export { startReplicaWithInProcessWorker } from './assembly/start-replica.ts';
export { FairQueue, turnMs } from './calls/fair-queue.ts';
export { shareOf, type WorkLane, WorkShare, workSliceMs } from './calls/work-share.ts';
export { decodeMessage, encodeMessage, wireCodes } from './codec/any-message.ts';
export { BatchReader } from './codec/batch.ts';
export { applicationVersionMax, defaultMemoryBytesMax } from './codec/group-settings.ts';
export {
  createStopValue,
  decodeStopValue,
  fingerprintOf,
  membershipCookieBytesMax,
} from './codec/membership-codec.ts';
export { SubBatchWriter } from './codec/sub-batch.ts';
export { checkNoDuplicateCore, checkSameCopy } from './errors/duplicate-core.ts';
export { slotNotReachedError } from './errors/errors.ts';
export { highestLimits } from './limits.ts';
export {
  callOptionNames,
  checkGroup,
  checkLease,
  leaseRangeOf,
  proposeOptionNames,
  skippedSlotsMax,
} from './options/options.ts';
export {
  suggestName,
  withInternalOptions,
} from './options/suggest.ts';
export { SendWindow } from './paxos/links/send-window.ts';
export { TransferTimer } from './paxos/links/transfer-timer.ts';
export { membershipAfterStop } from './paxos/membership.ts';
export { Quorum } from './paxos/quorum.ts';
export { decodeSubBatch } from './proposals/command-list.ts';
export {
  canShareDeadline,
  lateCallLimit,
  LateCalls,
  type WaitingCall,
} from './proposals/late-calls.ts';
export { timeoutOf } from './proposals/proposal-api.ts';
export { SendGate } from './proposals/send-gate.ts';
export { SessionSender } from './proposals/session-sender.ts';
export { slotResultBytesMaxOf, smallResultBytes } from './sessions/session-limits.ts';
export { AbortListeners } from './system/abort-listeners.ts';
export { callListener } from './system/guarded-logger.ts';
export { systemRandom } from './system/system-random.ts';
export { checkWorkerModule } from './system/worker-entry.ts';
export { resolveNumericOptions } from './options/numeric-options.ts';
export { describePlace } from './engine/skips/stuck-slot.ts';
export { releaseSwitchedToBy } from './sessions/control.ts';
